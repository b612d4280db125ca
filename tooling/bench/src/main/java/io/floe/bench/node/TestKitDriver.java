package io.floe.bench.node;

import io.floe.bench.BenchException;
import io.floe.client.testkit.FloeTestKit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Starts the node of a user's test, twice: the first start of a JVM loads all classes. Runs in a
/// JVM of its own.
public final class TestKitDriver {
  private static final String RESULT = "STARTED ";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private TestKitDriver() {}

  /// Runs this class in a new JVM.
  ///
  /// @param moreFlags of that JVM, beside those that every node needs
  /// @return seconds of the first start and of the second
  static double[] measure(Path home, List<String> moreFlags, Path log)
      throws IOException, InterruptedException {
    List<String> flags = new ArrayList<>(moreFlags);
    flags.add("@" + home.resolve("config/jvm.options"));
    List<String> output =
        JavaProcess.start(
                "FloeTestKit",
                flags,
                ClassPaths.own(),
                TestKitDriver.class.getName(),
                List.of(),
                log)
            .awaitSuccess(LIMIT);
    String[] result =
        output.stream()
            .filter(line -> line.startsWith(RESULT))
            .map(line -> line.substring(RESULT.length()).split(" ", -1))
            .findFirst()
            .orElseThrow(() -> new BenchException("TestKitDriver printed no result: " + output));
    return new double[] {Long.parseLong(result[0]) / 1e9, Long.parseLong(result[1]) / 1e9};
  }

  public static void main(String[] arguments) {
    long first = startNanos();
    System.out.println(RESULT + first + " " + startNanos());
  }

  private static long startNanos() {
    long beganNanos = System.nanoTime();
    try (FloeTestKit kit = FloeTestKit.start()) {
      kit.createTopic("t", 1);
      return System.nanoTime() - beganNanos;
    }
  }
}
