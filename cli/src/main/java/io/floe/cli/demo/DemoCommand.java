package io.floe.cli.demo;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ProduceOptions;
import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteProducer;
import io.floe.adminclient.RemoteRecord;
import io.floe.adminclient.RemoteRecords;
import io.floe.adminclient.TopicDescription.PartitionDescription;
import io.floe.cli.check.History;
import io.floe.cli.check.Verdict;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.NodeProcessException;
import io.floe.cli.process.ReadyLine;
import io.floe.model.FileTrees;
import io.floe.model.TemporaryDirectories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe demo`: three nodes of its own, one killed in the middle of a stream, and the count
/// afterwards.
@Command(
    name = "demo",
    description = "Start three nodes, kill one under load and check that no record is lost.",
    footer = {
      "",
      "Examples:",
      "  floe demo",
      "  floe demo --seconds 60 --partitions 12",
      "  floe demo --keep",
      "",
      "Everything happens in a temporary directory on free ports of this machine and",
      "is removed afterwards. Exit code 0: nothing lost, duplicated or out of order.",
      "--keep prints the id of a process; killing it, or deleting the directory,",
      "stops the cluster.",
    })
public final class DemoCommand implements Callable<Integer> {
  @Mixin HelpOption help = new HelpOption();

  private static final String TOPIC = "orders";
  private static final int COPIES = 3;
  private static final Duration READY_LIMIT = Duration.ofMinutes(3);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(15);
  private static final long ON_ITS_WAY_NANOS = 20_000_000;
  private static final Duration FAIL_OVER_LIMIT = Duration.ofSeconds(60);

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "8",
      description = "How long to stream, half of it before the kill (default: ${DEFAULT-VALUE}).")
  int seconds;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      defaultValue = "4",
      description = "Partitions of the topic (default: ${DEFAULT-VALUE}).")
  int partitions;

  @Option(
      names = "--record-bytes",
      paramLabel = "N",
      defaultValue = "512",
      description = "Size of a record (default: ${DEFAULT-VALUE}).")
  int recordBytes;

  @Option(
      names = "--keep",
      description =
          "Keep the files, leave the cluster running in the background with traffic, and print the"
              + " console's address. With --json, the same as --keep-files.")
  boolean isKept;

  @Option(
      names = "--background",
      hidden = true,
      description = "Be the process that --keep leaves running.")
  boolean isBackground;

  @Option(
      names = "--keep-files",
      description = "Keep the data directories and the nodes' logs, and print their location.")
  boolean keepsFiles;

  @Option(names = "--json", description = "Print the outcome as one JSON object at the end.")
  boolean isJson;

  private final Terminal terminal = Terminal.standardError();

  private volatile boolean isServing;

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (seconds < 2 || seconds > 600) {
      throw CommandFailure.usage("--seconds " + seconds + ": must be between 2 and 600");
    }
    if (partitions < 1 || partitions > 1000) {
      throw CommandFailure.usage("--partitions " + partitions + ": must be between 1 and 1000");
    }
    if (recordBytes < DemoRecord.BYTES_MIN || recordBytes > 500_000) {
      throw CommandFailure.usage(
          "--record-bytes "
              + recordBytes
              + ": must be between "
              + DemoRecord.BYTES_MIN
              + " and 500000");
    }
    if (isKept && !isJson && !isBackground) {
      return BackgroundDemo.run(
          List.of(
              "--background",
              "--seconds=" + seconds,
              "--partitions=" + partitions,
              "--record-bytes=" + recordBytes));
    }
    Path directory = TemporaryDirectories.create("floe-demo-");
    // Ctrl-C runs this too: no node and no gigabyte stays behind.
    DemoCluster cluster = new DemoCluster(Launcher.find(), directory);
    Thread cleanUp = new Thread(() -> cleanUp(cluster, directory), "floe-demo-clean-up");
    Runtime.getRuntime().addShutdownHook(cleanUp);
    try {
      return run(directory, cluster);
    } catch (NodeProcessException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), e);
    }
  }

  private int run(Path directory, DemoCluster cluster) throws InterruptedException {
    say("1. Three nodes start in " + directory + ".");
    cluster.start(READY_LIMIT);
    say(
        String.format(
            Locale.ROOT,
            "   The cluster was formed after %.1f s and writes with %s; clients connect to %s.",
            seconds(cluster.startTime()),
            cluster.ready().getFirst().io(),
            cluster.bootstrap()));
    History history = new History(partitions);
    say(
        String.format(
            Locale.ROOT,
            "2. An idempotent producer streams records of %d bytes to %d partitions; each counts"
                + " once two of three disks have it synced.",
            recordBytes,
            partitions));
    DemoStream stream = new DemoStream(history, partitions, recordBytes);
    int killed;
    Duration failOver;
    try (ClusterConnection remote = ClusterConnection.connect(cluster.bootstrap())) {
      remote.topics().create(TOPIC, partitions, COPIES, Map.of());
      // Longer than any fail-over: what is in flight at the kill is sent again, not given up.
      try (RemoteProducer producer =
          remote.producer(ProduceOptions.defaults().withTimeout(Duration.ofSeconds(60)))) {
        Thread sending = Thread.ofPlatform().daemon().start(() -> stream.send(producer, TOPIC));
        watch(history, stream, Duration.ofSeconds(seconds).dividedBy(2));
        List<PartitionDescription> before = awaitLeader(remote);
        killed = before.getFirst().leader();
        long ackedAtKill = history.acknowledgedCount();
        long sentAtKill = stream.sent();
        NodeProcess victim = cluster.node(killed);
        victim.kill();
        long killNanos = System.nanoTime();
        List<Integer> affected =
            before.stream()
                .filter(partition -> partition.leader() == killed)
                .map(PartitionDescription::index)
                .toList();
        say(
            String.format(
                Locale.ROOT,
                "3. kill -9 %d: node %d, which wrote partitions %s, after %,d acknowledged records,"
                    + " with %,d more on their way.",
                victim.pid(),
                killed,
                affected,
                ackedAtKill,
                sentAtKill - ackedAtKill));
        failOver = awaitAcks(stream, affected, killNanos);
        say(
            String.format(
                Locale.ROOT,
                "   Another node sealed and took over: each of them acknowledged again within %.1f"
                    + " s.",
                seconds(failOver)));
        watch(history, stream, Duration.ofSeconds(seconds).dividedBy(2));
        stream.stop();
        sending.join();
        producer.flush();
        stream.awaitFates();
      }
    }
    RemoteException failure = stream.firstFailure();
    say(
        String.format(
            Locale.ROOT,
            "   %,d records sent, %,d acknowledged, %,d failed; %.0f MB/s with the gap.",
            stream.sent(),
            history.acknowledgedCount(),
            stream.failed(),
            history.acknowledgedCount() * (double) recordBytes / 1e6 / seconds));
    if (failure != null) {
      say("   The first failure: " + failure.getMessage());
    }

    say("4. Everything is read back from the two that are left, and compared.");
    long beganNanos = System.nanoTime();
    long damaged = readBack(cluster.bootstrap(), history);
    double readSeconds = (System.nanoTime() - beganNanos) / 1e9;
    Verdict verdict = history.verdict();
    say(
        String.format(
            Locale.ROOT,
            "   %,d records in %.1f s (%.0f MB/s).",
            verdict.read(),
            readSeconds,
            verdict.read() * (double) recordBytes / 1e6 / readSeconds));
    List<String> bad = isBackground ? List.of() : cluster.stop(STOP_LIMIT);
    boolean isGood =
        verdict.isClean() && damaged == 0 && bad.isEmpty() && verdict.acknowledged() > 0;
    verdict.details().forEach(detail -> say("   " + detail));
    if (damaged > 0) {
      say(String.format(Locale.ROOT, "   %,d records do not hold what was sent", damaged));
    }
    bad.forEach(ended -> say("   " + ended));
    report(verdict, damaged, failOver, isGood);
    if (isBackground && isGood) {
      keepRunning(cluster, killed, directory);
    } else if (!isJson) {
      say("");
      String floe = Launcher.isArchive() ? "floe" : "./floe";
      say("Go on by hand: " + floe + " start, then in another terminal");
      say(
          "  floe topic create t && seq 10 | floe produce t && floe consume t --until-end"
              .replace("floe", floe));
      say(
          "To start your own cluster, see "
              + Launcher.home().resolve("docs/operating/deploy.md")
              + ".");
    }
    return isGood ? ExitCodes.OK : ExitCodes.FAILURE;
  }

  /// Returns when all nodes have ended or their directory is deleted.
  private void keepRunning(DemoCluster cluster, int killed, Path directory)
      throws InterruptedException {
    say("5. Node " + killed + " starts again, and the cluster keeps running with light traffic.");
    cluster.restart(killed, READY_LIMIT);
    // Stays open for as long as the process.
    DemoTraffic.start(ClusterConnection.connect(cluster.bootstrap()), COPIES);
    for (ReadyLine node : cluster.ready()) {
      say(
          "   Node %s: process %s, Kafka %s, HTTP %s"
              .formatted(
                  node.nodeId(),
                  cluster.node(node.nodeId()).pid(),
                  node.kafka(),
                  Objects.toString(node.http(), "off")));
    }
    say("   The group billing keeps up, analytics lags, and audit has stopped.");
    say("   Kill a node to see what the console shows.");
    say("   To stop the cluster: kill " + ProcessHandle.current().pid());
    say("   Kept: " + directory);
    isServing = true;
    // The lowest port is the default one, if a node has it.
    String console =
        cluster.ready().stream()
            .filter(node -> node.httpUrl() != null)
            .min(
                Comparator.comparingInt(
                    node -> HostPort.parse(Objects.requireNonNull(node.http())).port()))
            .map(ReadyLine::httpUrl)
            .orElseThrow(() -> new CommandFailure("there is no console: floe.http.listen is off"));
    try (StandardOutput out = StandardOutput.open()) {
      out.line(BackgroundDemo.CONSOLE_LINE + console + "/");
    }
    BackgroundDemo.detach();
    while (cluster.isAnyAlive() && Files.exists(directory)) {
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  /// Describes the partitions when the first has a leader. A busy cluster may be replacing it.
  private static List<PartitionDescription> awaitLeader(ClusterConnection remote)
      throws InterruptedException {
    long beganNanos = System.nanoTime();
    while (System.nanoTime() - beganNanos < FAIL_OVER_LIMIT.toNanos()) {
      List<PartitionDescription> described = remote.topics().describe(TOPIC).partitions();
      if (described.getFirst().leader() >= 0) {
        return described;
      }
      Thread.sleep(50);
    }
    throw new CommandFailure("partition 0 has no leader; --keep-files leaves the logs");
  }

  /// Waits until each partition acknowledges again.
  private Duration awaitAcks(DemoStream stream, List<Integer> affected, long killNanos)
      throws InterruptedException {
    long last = killNanos;
    for (int partition : affected) {
      long at;
      // What the killed process had answered may be on its way for a moment.
      while ((at = stream.lastAckNanos(partition)) - killNanos < ON_ITS_WAY_NANOS) {
        RemoteException failure = stream.firstFailure();
        if (failure != null) {
          throw new CommandFailure(
              "a record failed: " + failure.getMessage() + "; --keep-files leaves the logs",
              failure);
        }
        if (System.nanoTime() - killNanos > FAIL_OVER_LIMIT.toNanos()) {
          throw new CommandFailure(
              "partition "
                  + partition
                  + " did not go on within "
                  + FAIL_OVER_LIMIT.toSeconds()
                  + " s after the kill; --keep-files leaves the logs");
        }
        Thread.sleep(5);
      }
      last = Math.max(last, at);
    }
    return Duration.ofNanos(last - killNanos);
  }

  private void report(Verdict verdict, long damaged, Duration failOver, boolean isGood) {
    try (StandardOutput out = StandardOutput.open()) {
      if (isJson) {
        Json.line(
            out,
            json -> {
              json.writeNumberField("sent", verdict.sent());
              json.writeNumberField("acknowledged", verdict.acknowledged());
              json.writeNumberField("read", verdict.read());
              json.writeNumberField("lost", verdict.lost());
              json.writeNumberField("duplicated", verdict.duplicated());
              json.writeNumberField("outOfOrder", verdict.outOfOrder());
              json.writeNumberField("damaged", damaged);
              json.writeNumberField("failOverMillis", failOver.toMillis());
              json.writeBooleanField("isGood", isGood);
            });
      } else {
        out.line(
            String.format(
                Locale.ROOT,
                "%,d acknowledged records, one SIGKILL of three nodes: %s",
                verdict.acknowledged(),
                verdict.summary()));
      }
    }
  }

  private void watch(History history, DemoStream stream, Duration time)
      throws InterruptedException {
    long beganNanos = System.nanoTime();
    long ackedBefore = history.acknowledgedCount();
    long elapsed;
    while ((elapsed = System.nanoTime() - beganNanos) < time.toNanos()) {
      long acked = history.acknowledgedCount();
      terminal.progress(
          String.format(
              Locale.ROOT,
              "   %,d acknowledged, %.0f MB/s",
              acked,
              (acked - ackedBefore) * (double) recordBytes / 1e6 / (elapsed / 1e9)));
      if (stream.firstFailure() != null) {
        return;
      }
      Thread.sleep(50);
    }
  }

  /// Returns how many records do not hold what was sent.
  private long readBack(String bootstrap, History history) {
    long damaged = 0;
    long read = 0;
    try (ClusterConnection remote = ClusterConnection.connect(bootstrap);
        RemoteRecords records = remote.consume(ConsumeOptions.earliest(TOPIC).withUntilEnd(true))) {
      while (records.hasNext()) {
        RemoteRecord record = records.next();
        byte[] value = record.value();
        long number = DemoRecord.number(value);
        history.read(record.partition(), record.offset(), number);
        if (!DemoRecord.isIntact(value, record.partition(), number, recordBytes)) {
          damaged++;
        }
        if ((++read & 0xfff) == 0) {
          terminal.progress(String.format(Locale.ROOT, "   %,d read", read));
        }
      }
    }
    return damaged;
  }

  private void say(String line) {
    terminal.say(line);
  }

  private void cleanUp(DemoCluster cluster, Path directory) {
    if (isServing) {
      stopQuietly(cluster);
    }
    cluster.close();
    if (keepsFiles || isKept || isBackground) {
      terminal.say("   Kept: " + directory);
    } else {
      delete(directory);
    }
  }

  /// A node that is killed leaves its buffers in shared memory.
  private static void stopQuietly(DemoCluster cluster) {
    try {
      cluster.stop(STOP_LIMIT);
    } catch (InterruptedException | NodeProcessException _) {
      // The caller kills what is left.
    }
  }

  private void delete(Path directory) {
    try {
      FileTrees.delete(directory);
    } catch (IOException e) {
      terminal.say("   Not everything could be deleted in " + directory + ": " + e.getMessage());
    }
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1e3;
  }

  /// A record of the demo: `order 000000000042 of shop 3: ` and letters that follow from both
  /// numbers, so that a byte at a wrong place shows.
  public static final class DemoRecord {
    private static final int NUMBER_AT = "order ".length();
    private static final int NUMBER_DIGITS = 12;
    static final int BYTES_MIN = 40;

    private DemoRecord() {}

    public static byte[] bytes(int partition, long number, int length) {
      byte[] bytes = new byte[length];
      byte[] head =
          ("order 000000000000 of shop " + partition + ": ").getBytes(StandardCharsets.US_ASCII);
      System.arraycopy(head, 0, bytes, 0, head.length);
      long rest = number;
      for (int i = NUMBER_AT + NUMBER_DIGITS - 1; i >= NUMBER_AT; i--) {
        bytes[i] = (byte) ('0' + rest % 10);
        rest /= 10;
      }
      int letter = (int) ((number * 31 + partition) % 26);
      for (int i = head.length; i < length; i++) {
        bytes[i] = (byte) ('a' + letter);
        letter = letter == 25 ? 0 : letter + 1;
      }
      return bytes;
    }

    /// The number in a record, or -1 when there is none.
    public static long number(byte @Nullable [] value) {
      if (value == null || value.length < BYTES_MIN) {
        return -1;
      }
      long number = 0;
      for (int i = NUMBER_AT; i < NUMBER_AT + NUMBER_DIGITS; i++) {
        if (value[i] < '0' || value[i] > '9') {
          return -1;
        }
        number = 10 * number + value[i] - '0';
      }
      return number;
    }

    public static boolean isIntact(
        byte @Nullable [] value, int partition, long number, int length) {
      return number >= 0 && java.util.Arrays.equals(value, bytes(partition, number, length));
    }
  }
}
