package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The clients that load a server: each run is a JVM of its own, the same for every server.
///
/// Thread-safety: none.
final class Clients {
  private static final List<String> FLAGS =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "-XX:+UseG1GC",
          "-Dfloe.log.level=OFF",
          "-Dfloe.log.libraries=OFF");
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final double MIB = 1 << 20;

  /// The last summary of ProducerPerformance: of the records after the warm-up.
  private static final Pattern SUMMARY =
      Pattern.compile(
          "(\\d+)(?: steady state)? records sent, ([\\d.]+) records/sec \\(([\\d.]+) MB/sec\\), "
              + "[\\d.]+ ms avg latency, [\\d.]+ ms max latency, (\\d+) ms 50th, .*?(\\d+) ms 99th.*");

  private final Path logs;
  private int runs;

  Clients(Path logs) {
    this.logs = logs;
  }

  /// @param p50Millis mostly time in the producer's buffer when nothing throttles it
  record Produced(
      double recordsPerSecond, double mibPerSecond, double p50Millis, double p99Millis) {}

  /// @param leftSeconds from the leaving of some until the others had their partitions
  /// @param joinedAtRestSeconds from the start of as many others in a group at rest until all had
  ///   their shares
  /// @param leftAtRestSeconds as `leftSeconds`, of a group at rest
  record Rebalanced(
      double formedSeconds,
      double leftSeconds,
      double joinedAtRestSeconds,
      double leftAtRestSeconds) {}

  /// @param mibPerSecond of values, to all groups together
  /// @param cpuSeconds of the server's process, for a GiB of values
  record FannedOut(double mibPerSecond, double cpuSeconds) {}

  /// @param cpuSeconds of the reader's process, for a GiB of values
  record Streamed(double mibPerSecond, double cpuSeconds) {}

  /// Kafka's ProducerPerformance, as fast as it goes. The first tenth is its warm-up.
  Produced produce(Target target, String topic, int recordBytes, long records)
      throws IOException, InterruptedException {
    List<String> output =
        tool(
            "org.apache.kafka.tools.ProducerPerformance",
            target,
            topic,
            records,
            List.of(
                "--warmup-records",
                Long.toString(records / 10),
                "--record-size",
                Integer.toString(recordBytes),
                "--throughput",
                "-1",
                "--command-property",
                "acks=all",
                "linger.ms=5",
                "batch.size=131072",
                "buffer.memory=134217728"));
    return summary(output);
  }

  /// What the tool printed last: its summary of the records after the warm-up.
  static Produced summary(List<String> output) {
    for (String line : output.reversed()) {
      Matcher summary = SUMMARY.matcher(line);
      if (summary.matches()) {
        return new Produced(
            Double.parseDouble(summary.group(2)),
            Double.parseDouble(summary.group(3)),
            Double.parseDouble(summary.group(4)),
            Double.parseDouble(summary.group(5)));
      }
    }
    throw new BenchException("ProducerPerformance printed no summary: " + output);
  }

  /// A group forms, shrinks, grows and shrinks again, by [RebalanceDriver].
  Rebalanced rebalance(
      Target target, String topic, int partitions, int members, int leaving, Duration rest)
      throws IOException, InterruptedException {
    String[] result =
        drive(
            RebalanceDriver.class,
            RebalanceDriver.RESULT,
            target,
            List.of(
                target.server().bootstrap(),
                topic,
                Integer.toString(partitions),
                Integer.toString(members),
                Integer.toString(leaving),
                rest.toString()));
    return new Rebalanced(
        Long.parseLong(result[0]) / 1e9,
        Long.parseLong(result[1]) / 1e9,
        Long.parseLong(result[2]) / 1e9,
        Long.parseLong(result[3]) / 1e9);
  }

  /// Several groups read a whole topic at the same time, by [FanOutDriver].
  FannedOut fanOut(Target target, String topic, int groups)
      throws IOException, InterruptedException {
    long pid = target.server().pid();
    Duration before = ProcessFigures.cpu(pid);
    String[] result =
        drive(
            FanOutDriver.class,
            FanOutDriver.RESULT,
            target,
            List.of(target.server().bootstrap(), topic, Integer.toString(groups)));
    double cpuSeconds = ProcessFigures.cpu(pid).minus(before).toNanos() / 1e9;
    double mib = Long.parseLong(result[0]) / MIB;
    return new FannedOut(mib / (Long.parseLong(result[1]) / 1e9), cpuSeconds / (mib / 1024));
  }

  /// Reads a topic by a driver that ends with [Streams#measure].
  ///
  /// @param flags more JVM flags
  Streamed stream(Class<?> driver, String reader, List<String> flags, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(FLAGS);
    all.addAll(flags);
    String[] result = drive(driver, Streams.RESULT, reader, all, arguments);
    long bytes = Long.parseLong(result[0]);
    double seconds = Long.parseLong(result[1]) / 1e9;
    double cpuSeconds = Long.parseLong(result[2]) / 1e9;
    return new Streamed(bytes / MIB / seconds, cpuSeconds / (bytes / MIB / 1024));
  }

  /// Starts the node of a user's test, in a new JVM.
  ///
  /// @param moreFlags of that JVM, beside those that every node needs
  /// @return seconds of the first start and of the second
  double[] startTestKit(Path home, List<String> moreFlags)
      throws IOException, InterruptedException {
    List<String> flags = new ArrayList<>(moreFlags);
    flags.add("@" + home.resolve("config/jvm.options"));
    String[] result =
        drive(TestKitDriver.class, TestKitDriver.RESULT, "a test's JVM", flags, List.of());
    return new double[] {Long.parseLong(result[0]) / 1e9, Long.parseLong(result[1]) / 1e9};
  }

  /// What one of Kafka's performance tools prints.
  private List<String> tool(
      String tool, Target target, String topic, long records, List<String> more)
      throws IOException, InterruptedException {
    String name = tool.substring(tool.lastIndexOf('.') + 1);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--bootstrap-server",
                target.server().bootstrap(),
                "--topic",
                topic,
                "--num-records",
                Long.toString(records)));
    arguments.addAll(more);
    return JavaProcess.start(
            name + " on " + target.name(),
            FLAGS,
            ClassPaths.kafka(),
            tool,
            arguments,
            nextLog(name))
        .awaitSuccess(LIMIT);
  }

  private String[] drive(
      Class<?> driver, String resultPrefix, Target target, List<String> arguments)
      throws IOException, InterruptedException {
    return drive(driver, resultPrefix, target.name(), FLAGS, arguments);
  }

  private String[] drive(
      Class<?> driver,
      String resultPrefix,
      String subject,
      List<String> flags,
      List<String> arguments)
      throws IOException, InterruptedException {
    List<String> output =
        JavaProcess.start(
                driver.getSimpleName() + " on " + subject,
                flags,
                ClassPaths.own(),
                driver.getName(),
                arguments,
                nextLog(driver.getSimpleName()))
            .awaitSuccess(LIMIT);
    return output.stream()
        .filter(line -> line.startsWith(resultPrefix))
        .map(line -> line.substring(resultPrefix.length()).split(" ", -1))
        .findFirst()
        .orElseThrow(
            () -> new BenchException(driver.getSimpleName() + " printed no result: " + output));
  }

  private Path nextLog(String what) {
    return logs.resolve(++runs + "-" + what + ".log");
  }
}
