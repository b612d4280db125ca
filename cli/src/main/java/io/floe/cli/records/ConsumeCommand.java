package io.floe.cli.records;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.RemoteRecords;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.ConsumeFrom;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.NormalEnd;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.model.transaction.Isolation;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe consume`.
@Command(
    name = "consume",
    description = "Print the records of a topic, one per line, until interrupted.",
    footer = {
      "",
      "Examples:",
      "  floe consume orders                    # all, then wait for more",
      "  floe consume orders --until-end --json",
      "  floe consume orders --from latest --print key,offset",
      "  floe consume orders --from 2026-01-31T12:00:00Z --count 10",
      "  floe consume orders --from 1h          # the last hour, then wait for more",
      "  floe consume orders --partition 2 --from 1500",
      "  floe consume orders --group billing    # shares the partitions with others",
      "",
      "Order is kept within each partition. Plain output ends each record with a",
      "line feed, so take --json for values that may hold one. JSON shows bytes that",
      "are not UTF-8 as keyBase64 and valueBase64. 'floe produce --from-json' reads",
      "this JSON back.",
    })
public final class ConsumeCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  String topic = "";

  @Option(
      names = {"-f", "--from"},
      paramLabel = "WHERE",
      description =
          ConsumeFrom.HELP
              + " (default: earliest). With --group only earliest or latest, which apply where"
              + " nothing is committed.")
  @Nullable ConsumeFrom from;

  @Option(names = "--from-beginning", description = "The same as --from earliest.")
  boolean isFromBeginning;

  @Option(
      names = {"-g", "--group"},
      paramLabel = "NAME",
      description = "Join this group, start at its committed offsets, and commit what was printed.")
  @Nullable String group;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      defaultValue = "-1",
      description = "Stop after N records.",
      showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER)
  long count;

  @Option(
      names = {"-e", "--until-end"},
      description = "Stop at the end offsets as of the start.")
  boolean isUntilEnd;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description = "Only this partition; may be repeated. Not with --group.")
  Set<Integer> partitions = Set.of();

  @Option(
      names = "--isolation-level",
      paramLabel = "LEVEL",
      showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER,
      description =
          "read_committed (default) skips aborted records and waits at an open transaction, which"
              + " is also the end for --until-end and --from latest. read_uncommitted prints all"
              + " records.")
  Isolation isolation = Isolation.READ_COMMITTED;

  @Option(
      names = "--print",
      paramLabel = "FIELD",
      split = ",",
      description =
          "Tab-separated fields before the value: key, offset, timestamp, headers, partition.")
  List<RecordPrinter.Field> fields = List.of();

  @Option(names = "--json", description = "Print one JSON object per line, with all fields.")
  boolean isJson;

  @Override
  public void run() {
    if (count < -1) {
      throw CommandFailure.usage("--count " + count + ": must not be negative");
    }
    if (isJson && !fields.isEmpty()) {
      throw CommandFailure.usage("--json has all fields; leave out --print");
    }
    ConsumeFrom where = from == null ? ConsumeFrom.parse("earliest") : from;
    if (isFromBeginning && !(where.start() instanceof ConsumeOptions.Start.Earliest)) {
      throw CommandFailure.usage("--from-beginning contradicts --from " + where.text());
    }
    ConsumeOptions options =
        new ConsumeOptions(topic, group, partitions, where.start(), count, isUntilEnd, isolation);
    where.echo("--from", Terminal.standardError());
    try (NormalEnd end = NormalEnd.install();
        StandardOutput out = StandardOutput.open();
        ClusterConnection log = node.connect();
        RemoteRecords records = log.consume(options)) {
      end.stopBy(records::stop);
      RecordPrinter printer = new RecordPrinter(out, fields, isJson);
      while (true) {
        if (!records.hasBuffered()) {
          // About to wait: whoever reads the pipe wants what is here.
          out.flush();
          records.processed();
        }
        if (!records.hasNext()) {
          break;
        }
        printer.print(records.next());
      }
      out.flush();
      records.processed();
    }
  }
}
