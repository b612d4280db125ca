package io.floe.cli.records;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ProduceOptions;
import io.floe.adminclient.RemoteHeader;
import io.floe.adminclient.RemoteProducer;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.options.Timeouts;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.NormalEnd;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.schema.EncodingOptions;
import io.floe.cli.schema.RemoteDecoder;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe produce`.
@Command(
    name = "produce",
    description = "Append the lines of standard input to a topic, one record each.",
    footer = {
      "",
      "Examples:",
      "  seq 1000 | floe produce numbers",
      "  printf 'alice:42\\nbob:7\\n' | floe produce scores --key-separator :",
      "  floe produce orders --text < saved-on-windows.csv",
      "  floe consume orders --until-end --json | floe produce copy --from-json",
      "  echo '{\"id\":7}' | floe produce orders --value-schema orders-value",
      "",
      "Without --text, --from-json or a schema, each line is stored byte for byte,",
      "without its line feed.",
      "",
      "With --acks all (the default) the command exits with 0 only when every record",
      "is synced on a quorum of disks (only written, for topics with",
      "floe.durability=written). Records of one key keep their order. Interrupted, it",
      "sends the lines that it has read and says how many were acknowledged.",
    })
public final class ProduceCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Mixin EncodingOptions encoding = new EncodingOptions();

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  String topic = "";

  @Option(
      names = {"-k", "--key-separator"},
      paramLabel = "TEXT",
      description =
          "Split each line at its first TEXT into key and value. Blank lines at the end of the input are skipped.")
  @Nullable String keySeparator;

  @Option(
      names = "--text",
      description =
          "Treat the input as text and store it as UTF-8: accept CRLF and CR as line ends, drop a"
              + " byte order mark, and convert UTF-16.")
  boolean isText;

  @Option(
      names = "--from-json",
      description =
          "Read each line as a record in the format of 'floe consume --json', with its key, value,"
              + " headers and timestamp.")
  boolean isFromJson;

  @Option(
      names = "--keep-partitions",
      description = "With --from-json, write each record to the partition that its line names.")
  boolean keepsPartitions;

  @Option(
      names = "--acks",
      paramLabel = "0|1|all",
      defaultValue = "all",
      description =
          "0: do not wait; 1 and all: wait for the ack quorum (default: ${DEFAULT-VALUE}).")
  String acks = "all";

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      defaultValue = "-1",
      description = "Write all records to this partition (default: by the key's hash, or spread).",
      showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER)
  int partition;

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "A header for every record; may be repeated.")
  List<String> headers = List.of();

  @Option(
      names = "--compression",
      paramLabel = "CODEC",
      defaultValue = "none",
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  ProduceOptions.Compression compression = ProduceOptions.Compression.NONE;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "Delivery timeout of a record, such as 90 or 2m (default: ${DEFAULT-VALUE}).")
  String timeout = "30";

  @Option(names = "--json", description = "Print one JSON object at the end: counts.")
  boolean isJson;

  @Override
  public void run() {
    ProduceOptions.Acks whom = acks();
    Terminal terminal = Terminal.standardError();
    int timeoutSeconds = Timeouts.parseSeconds(timeout, terminal);
    if (keySeparator != null && keySeparator.isEmpty()) {
      throw CommandFailure.usage("--key-separator: must not be empty");
    }
    requireCompatibleOptions();
    List<RemoteHeader> recordHeaders = parsedHeaders();
    ProduceOptions options =
        ProduceOptions.defaults()
            .withAcks(whom)
            .withCompression(compression)
            .withTimeout(Duration.ofSeconds(timeoutSeconds));
    ProduceOutcome outcome = new ProduceOutcome();
    long beganNanos = System.nanoTime();
    try (NormalEnd end = NormalEnd.install();
        ClusterConnection log = node.connect()) {
      // A wrong name or number fails here and at once, not after each record's timeout.
      log.topics().requirePartition(topic, partition);
      if (whom == ProduceOptions.Acks.NONE) {
        log.topics().requireWritable(topic);
      }
      // Unlike System.in, a channel that is closed ends the wait for input.
      FileChannel input = new FileInputStream(FileDescriptor.in).getChannel();
      try (ImportWarnings warnings = warnings(log, terminal);
          RemoteProducer producer = log.producer(options)) {
        end.stopBy(() -> close(input));
        send(producer, records(input, log, warnings, terminal), recordHeaders, outcome, terminal);
        producer.flush();
      }
      terminal.clearProgress();
      report(outcome, terminal, System.nanoTime() - beganNanos);
    }
  }

  private void requireCompatibleOptions() {
    encoding.check(isFromJson || keySeparator != null);
    if (isFromJson && keySeparator != null) {
      throw CommandFailure.usage("--key-separator: with --from-json the lines name their keys");
    }
    if (keepsPartitions && !isFromJson) {
      throw CommandFailure.usage("--keep-partitions: needs --from-json");
    }
    if (keepsPartitions && partition != -1) {
      throw CommandFailure.usage("--keep-partitions: contradicts --partition");
    }
  }

  private ImportWarnings warnings(ClusterConnection log, Terminal terminal) {
    return new ImportWarnings(
        terminal, () -> log.topics().retentionOfTimestamps(topic), () -> new RemoteDecoder(node));
  }

  private ProduceInput records(
      FileChannel input, ClusterConnection log, ImportWarnings warnings, Terminal terminal) {
    ProduceInput lines = lines(input, log, warnings, terminal);
    return encoding.isGiven() ? new EncodedInput(lines, encoding.load(node)) : lines;
  }

  private ProduceInput lines(
      FileChannel input, ClusterConnection log, ImportWarnings warnings, Terminal terminal) {
    InputStream in = Channels.newInputStream(input);
    if (!isFromJson) {
      return new InputRecords(in, isText || encoding.isGiven(), keySeparator, terminal);
    }
    return new JsonInput(
        in,
        keepsPartitions ? number -> log.topics().requirePartition(topic, number) : null,
        (record, line) -> {
          JsonRecord chosen = record.withDecoded(encoding.encodesKeys(), encoding.encodesValues());
          warnings.check(chosen, line);
          return chosen;
        });
  }

  private static void close(FileChannel input) {
    try {
      input.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void send(
      RemoteProducer producer,
      ProduceInput records,
      List<RemoteHeader> recordHeaders,
      ProduceOutcome outcome,
      Terminal terminal) {
    try {
      while (outcome.failure() == null && records.next()) {
        outcome.read++;
        outcome.bytes += records.lineBytes();
        long line = records.lineNumber();
        // Blocks while too much is unsent: memory stays bounded however fast the input is.
        var _ =
            producer
                .send(
                    topic,
                    partition == -1 ? records.partition() : partition,
                    records.key(),
                    records.value(),
                    concat(records.headers(), recordHeaders),
                    records.timestamp())
                .whenComplete((_, failure) -> outcome.add(line, failure));
        if (terminal.isTerminal() && (outcome.read & 0xff) == 0) {
          terminal.progress(
              String.format(
                  Locale.ROOT, "%,d read, %,d acknowledged", outcome.read, outcome.acked()));
        }
      }
      outcome.inputProblem = records.problem();
    } catch (CommandFailure e) {
      outcome.inputProblem = e.getMessage();
    } catch (ClosedChannelException e) {
      outcome.isInterrupted = true;
    } catch (IOException e) {
      throw new CommandFailure("cannot read standard input: " + e.getMessage(), e);
    }
  }

  private static List<RemoteHeader> concat(List<RemoteHeader> first, List<RemoteHeader> second) {
    return first.isEmpty() ? second : Stream.concat(first.stream(), second.stream()).toList();
  }

  private void report(ProduceOutcome outcome, Terminal terminal, long tookNanos) {
    long acked = outcome.acked();
    long failed = outcome.failed();
    if (isJson) {
      try (StandardOutput out = StandardOutput.open()) {
        Json.line(
            out,
            json -> {
              json.writeStringField("topic", topic);
              json.writeNumberField("acknowledged", acked);
              json.writeNumberField("failed", failed);
              if (failed > 0 || outcome.inputProblem != null || outcome.isInterrupted) {
                json.writeNumberField("resumeLine", outcome.resumeLine());
              }
              json.writeNumberField("bytes", outcome.bytes);
              json.writeNumberField("millis", tookNanos / 1_000_000);
            });
      }
    }
    ProduceOutcome.Failure failure = outcome.failure();
    if (outcome.isInterrupted) {
      // Said here, since the process may be gone before an exception is shown.
      terminal.say(
          String.format(Locale.ROOT, "floe: interrupted; %,d records %s", acked, acknowledged())
              + (failure == null
                  ? ""
                  : ", " + failed + " failed: " + failure.describe() + outcome.advice()));
      return;
    }
    if (outcome.inputProblem != null) {
      throw new CommandFailure(
          String.format(
              Locale.ROOT,
              "%s; stopped there, with %,d %s %s%s",
              outcome.inputProblem,
              acked,
              acked == 1 ? "record" : "records",
              acknowledged(),
              failure == null
                  ? ""
                  : ", and " + failed + " failed: " + failure.describe() + outcome.advice()));
    }
    if (failure != null) {
      throw new CommandFailure(
          String.format(
              Locale.ROOT,
              "%,d %s failed and %,d %s acknowledged; the first failure: %s%s",
              failed,
              failed == 1 ? "record" : "records",
              acked,
              acked == 1 ? "was" : "were",
              failure.describe(),
              outcome.advice()),
          failure.cause());
    }
    if (terminal.isTerminal() && !isJson) {
      double seconds = Math.max(1e-3, tookNanos / 1e9);
      terminal.say(
          String.format(
              Locale.ROOT,
              "%,d records %s in %.1f s (%.1f MB/s)",
              acked,
              acknowledged(),
              seconds,
              outcome.bytes / 1e6 / seconds));
    }
  }

  private String acknowledged() {
    return acks.equals("0") ? "sent" : "acknowledged";
  }

  private ProduceOptions.Acks acks() {
    return switch (acks.toLowerCase(Locale.ROOT)) {
      case "0" -> ProduceOptions.Acks.NONE;
      case "1" -> ProduceOptions.Acks.WRITER;
      case "all", "-1" -> ProduceOptions.Acks.QUORUM;
      default -> throw CommandFailure.usage("--acks " + acks + ": is none of 0, 1, all");
    };
  }

  private List<RemoteHeader> parsedHeaders() {
    List<RemoteHeader> parsed = new ArrayList<>();
    for (String header : headers) {
      int equals = header.indexOf('=');
      if (equals < 1) {
        throw CommandFailure.usage("--header " + header + ": is not NAME=VALUE");
      }
      parsed.add(
          new RemoteHeader(
              header.substring(0, equals),
              header.substring(equals + 1).getBytes(StandardCharsets.UTF_8)));
    }
    return parsed;
  }
}
