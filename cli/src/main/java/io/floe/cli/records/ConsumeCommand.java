package io.floe.cli.records;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.adminclient.ConsumedRecords;
import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteRecord;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.ConsumeFrom;
import io.floe.cli.options.FilterOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.NormalEnd;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.http.filter.RecordFilter;
import io.floe.model.transaction.Isolation;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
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
      "  floe consume orders --partition 2 --from 1500 --to 1600",
      "  floe consume orders --last 10",
      "  floe consume orders --key u-42 --last 1    # its newest record",
      "  floe consume orders --field customer.name=Ada --from 2h --to 1h",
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

  @Option(
      names = "--to",
      paramLabel = "WHERE",
      description =
          "Stop before this offset or time, or at the end if that comes first. Written like --from.")
  @Nullable ConsumeFrom to;

  @Option(
      names = "--last",
      paramLabel = "N",
      description =
          "Print only the newest N records of all partitions together, oldest first, and stop. It searches backward, no further than --from.")
  @Nullable Integer last;

  @Mixin FilterOptions filters = new FilterOptions();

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
    RecordFilter filter = filters.filter();
    checkRange(filter != null);
    RecordSearch search = new RecordSearch(node, filter);
    Function<ClusterConnection, ConsumedRecords> source =
        shareGroup == null ? partitionSource(search, filter != null) : shareSource(shareGroup);
    try (search;
        NormalEnd end = NormalEnd.install();
        StandardOutput out = StandardOutput.open();
        ClusterConnection log = node.connect();
        DecodedFields decoded = new DecodedFields(node, decodesKeys, decodesValues);
        ConsumedRecords records = source.apply(log)) {
      end.stopBy(records::stop);
      RecordPrinter printer = new RecordPrinter(out, printedFields(), isJson);
      for (long printed = 0; printed != count; ) {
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
        if (last != null || search.test(record)) {
          search.clearProgress();
          printer.print(record, decoded.key(record), decoded.value(record));
          printed++;
        }
      }
      out.flush();
      records.processed();
      if ((isUntilEnd || last != null)
          && to == null
          && count == -1
          && isolation != Isolation.READ_UNCOMMITTED) {
        search.clearProgress();
        noteOpenTransactions(log);
      }
    }
  }

  private void checkRange(boolean hasFilter) {
    String option = last != null ? "--last" : to != null ? "--to" : hasFilter ? "a filter" : null;
    if (option != null && (group != null || shareGroup != null)) {
      throw CommandFailure.usage(
          option + " cannot be used with a group, which would skip records for good");
    }
    if (last != null && (last < 0 || count != -1)) {
      throw CommandFailure.usage(
          last < 0
              ? "--last " + last + ": must not be negative"
              : "--last cannot be used with --count");
    }
    if (from != null && to != null && isAfter(from.start(), to.start())) {
      throw CommandFailure.usage("--to " + to.text() + " is before --from " + from.text());
    }
  }

  private static boolean isAfter(Start one, Start other) {
    return (one instanceof Start.Offset(long from)
            && other instanceof Start.Offset(long to)
            && from > to)
        || (one instanceof Start.Timestamp(long since)
            && other instanceof Start.Timestamp(long until)
            && since > until);
  }

  private void noteOpenTransactions(ClusterConnection log) {
    SortedSet<Integer> held;
    try {
      held = log.offsets().heldBack(topic, partitions);
    } catch (RemoteException _) {
      // All records are printed, so the command has not failed.
      return;
    }
    if (!held.isEmpty()) {
      Terminal.standardError()
          .note(
              "an open transaction hides the last records of "
                  + Nouns.counted(held.size(), "partition")
                  + ", such as "
                  + topic
                  + "-"
                  + held.first()
                  + "; --isolation-level read_uncommitted prints them");
    }
  }

  private List<RecordPrinter.Field> printedFields() {
    return decodesKeys && !fields.contains(RecordPrinter.Field.KEY)
        ? Stream.concat(fields.stream(), Stream.of(RecordPrinter.Field.KEY)).toList()
        : fields;
  }

  private Function<ClusterConnection, ConsumedRecords> partitionSource(
      RecordSearch search, boolean hasFilter) {
    ConsumeFrom where = from == null ? ConsumeFrom.parse("earliest") : from;
    if (isFromBeginning && !(where.start() instanceof ConsumeOptions.Start.Earliest)) {
      throw CommandFailure.usage("--from-beginning contradicts --from " + where.text());
    }
    Isolation level = isolation == null ? Isolation.READ_COMMITTED : isolation;
    ConsumeOptions options =
        new ConsumeOptions(
            topic,
            group,
            partitions,
            where.start(),
            hasFilter ? -1 : count,
            isUntilEnd || to != null || last != null,
            level,
            to == null ? null : to.start());
    where.echo("--from", Terminal.standardError());
    if (to != null) {
      to.echo("--to", Terminal.standardError());
    }
    return log -> last == null ? log.consume(options) : log.consumeLast(options, last, search);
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
