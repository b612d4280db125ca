package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The cluster of one test. Its directory, with the data, the logs and the history, stays in
/// `target/node-logs` when the test fails, and goes otherwise.
final class ClusterFixture implements BeforeEachCallback, AfterEachCallback {
  private Path directory = Path.of("target");
  private String test = "";
  private @Nullable TestCluster cluster;

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    StartupCache.await();
    test =
        context.getRequiredTestClass().getSimpleName()
            + "."
            + context.getRequiredTestMethod().getName();
    directory =
        Path.of(System.getProperty("floe.test.logs", "target/node-logs"))
            .resolve(test)
            .toAbsolutePath();
    delete(directory);
    Files.createDirectories(directory);
  }

  /// Where the test may keep what is to be looked at when it fails.
  Path directory() {
    return directory;
  }

  /// A cluster with a network that can lose packets. Skips the test, and says so, where the kernel
  /// forbids that; fails it where only a program is missing.
  TestCluster withPartitions(ClusterOptions options) throws IOException {
    TestCluster made = open(Networks.open(), options);
    if (!made.network().canDrop()) {
      System.out.println("SKIPPED " + test + ": " + made.network().describe());
      Assumptions.abort(made.network().describe());
    }
    return made;
  }

  /// A cluster on loopback.
  TestCluster onLoopback(ClusterOptions options) throws IOException {
    return open(Networks.loopback(), options);
  }

  private TestCluster open(Network network, ClusterOptions options) throws IOException {
    TestCluster made = new TestCluster(network, directory, options);
    cluster = made;
    return made;
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    TestCluster made = cluster;
    if (made != null) {
      made.close();
    }
    if (context.getExecutionException().filter(e -> !isSkip(e)).isPresent()) {
      System.out.println("NOTE logs, data and history of " + test + ": " + directory);
    } else {
      delete(directory);
    }
  }

  private static boolean isSkip(Throwable end) {
    return end instanceof org.opentest4j.TestAbortedException;
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      List<Path> files;
      try (Stream<Path> walk = Files.walk(directory)) {
        files = walk.sorted(Comparator.reverseOrder()).toList();
      }
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }
}
