package io.floe.cli.records;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ConsumedRecords;
import io.floe.adminclient.RemoteRecord;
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
import java.util.function.Function;
import java.util.stream.Stream;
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
      "  floe consume orders --decode           # records with a schema, as JSON",
      "  floe consume orders --group billing    # shares the partitions with others",
      "  floe consume jobs --share-group workers  # shares the records with others",
      "",
      "Order is kept within each partition. Plain output ends each record with a",
      "line feed, so take --json for values that may hold one. JSON shows bytes that",
      "are not UTF-8 as keyBase64 and valueBase64. 'floe produce --from-json' reads",
      "this JSON back.",
      "",
      "A share group's own settings say where it starts (share.auto.offset.reset, by",
      "default latest) and what it reads (share.isolation.level). Set them with",
      "'floe group alter'.",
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
      names = "--share-group",
      paramLabel = "NAME",
      description =
          "Join this share group, and accept each record that was printed. The others keep all"
              + " their deliveries.")
  @Nullable String shareGroup;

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
  @Nullable Isolation isolation;

  @Option(
      names = "--print",
      paramLabel = "FIELD",
      split = ",",
      description =
          "Tab-separated fields before the value: key, offset, timestamp, headers, partition.")
  List<RecordPrinter.Field> fields = List.of();

  @Option(names = "--json", description = "Print one JSON object per line, with all fields.")
  boolean isJson;

  @Option(
      names = "--decode",
      description =
          "Print values as JSON, decoded with their registered schemas. Others are printed raw, with a warning.")
  boolean decodesValues;

  @Option(names = "--decode-keys", description = "The same for keys, and print them.")
  boolean decodesKeys;

  @Override
  public void run() {
    if (count < -1) {
      throw CommandFailure.usage("--count " + count + ": must not be negative");
    }
    if (isJson && !fields.isEmpty()) {
      throw CommandFailure.usage("--json has all fields; leave out --print");
    }
    Function<ClusterConnection, ConsumedRecords> source =
        shareGroup == null ? partitionSource() : shareSource(shareGroup);
    try (NormalEnd end = NormalEnd.install();
        StandardOutput out = StandardOutput.open();
        ClusterConnection log = node.connect();
        DecodedFields decoded = new DecodedFields(node, decodesKeys, decodesValues);
        ConsumedRecords records = source.apply(log)) {
      end.stopBy(records::stop);
      RecordPrinter printer = new RecordPrinter(out, printedFields(), isJson);
      while (true) {
        // Before a wait, whoever reads the pipe wants what is here. A share group accepts each
        // record on its own, so it must be known which ones a closed or full pipe has taken.
        if (shareGroup != null || !records.hasBuffered()) {
          out.flush();
          records.processed();
        }
        if (!records.hasNext()) {
          break;
        }
        RemoteRecord record = records.next();
        printer.print(record, decoded.key(record), decoded.value(record));
      }
      out.flush();
      records.processed();
    }
  }

  private List<RecordPrinter.Field> printedFields() {
    return decodesKeys && !fields.contains(RecordPrinter.Field.KEY)
        ? Stream.concat(fields.stream(), Stream.of(RecordPrinter.Field.KEY)).toList()
        : fields;
  }

  private Function<ClusterConnection, ConsumedRecords> partitionSource() {
    ConsumeFrom where = from == null ? ConsumeFrom.parse("earliest") : from;
    if (isFromBeginning && !(where.start() instanceof ConsumeOptions.Start.Earliest)) {
      throw CommandFailure.usage("--from-beginning contradicts --from " + where.text());
    }
    Isolation level = isolation == null ? Isolation.READ_COMMITTED : isolation;
    ConsumeOptions options =
        new ConsumeOptions(topic, group, partitions, where.start(), count, isUntilEnd, level);
    where.echo("--from", Terminal.standardError());
    return log -> log.consume(options);
  }

  private Function<ClusterConnection, ConsumedRecords> shareSource(String name) {
    if (name.isBlank()) {
      throw CommandFailure.usage("--share-group: the name must not be blank");
    }
    String start = "the group's share.auto.offset.reset and 'floe group reset' say where it starts";
    refuseWithShareGroup(group != null, "--group", "a consumer is in one group");
    refuseWithShareGroup(from != null, "--from", start);
    refuseWithShareGroup(isFromBeginning, "--from-beginning", start);
    refuseWithShareGroup(!partitions.isEmpty(), "--partition", "the cluster assigns partitions");
    refuseWithShareGroup(
        isUntilEnd, "--until-end", "any record may go to another member; use --count");
    refuseWithShareGroup(
        isolation != null, "--isolation-level", "set the group's share.isolation.level");
    return log -> log.consumeShared(topic, name, count, Terminal.standardError()::warn);
  }

  private static void refuseWithShareGroup(boolean isGiven, String option, String reason) {
    if (isGiven) {
      throw CommandFailure.usage(option + " cannot be used with --share-group: " + reason);
    }
  }
}
