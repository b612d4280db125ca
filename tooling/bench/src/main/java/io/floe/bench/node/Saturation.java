package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadResult;
import io.floe.bench.BenchException;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/// Saturates every core without a fault, and counts the failovers that the nodes start anyway. The
/// load generator produces as fast as the nodes allow, and one busy thread per core takes the rest.
final class Saturation {
  /// Bounds the disk space of a long run.
  static final Map<String, String> TOPIC_CONFIGS =
      Map.of("segment.bytes", "33554432", "retention.bytes", "33554432");

  private static final String FAILURE_SEALS = "floe_seals_total{cause=\"failure\"}";
  private static final String TERM = "floe_metadata_term";

  /// What happened during a run.
  ///
  /// @param failovers segments that were sealed after a failure
  /// @param elections how far the term of the metadata quorum rose
  record Result(double failovers, double elections, double recordsPerSecond) {}

  private record Counts(double failureSeals, double term) {}

  private Saturation() {}

  static Result run(TestCluster cluster, String topic, Duration duration)
      throws IOException, InterruptedException {
    Counts before = counts(cluster);
    AtomicBoolean isOver = new AtomicBoolean();
    LoadResult load;
    try (ClusterConnection connection = cluster.connect(1)) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        Thread.ofPlatform().daemon().name("busy-" + i).start(() -> spin(isOver));
      }
      load = connection.loadGenerator(topic).produce(ServerWorkload.WIDE.load, duration, _ -> {});
    } finally {
      isOver.set(true);
    }
    Counts after = counts(cluster);
    return new Result(
        after.failureSeals() - before.failureSeals(),
        after.term() - before.term(),
        load.recordsPerSecond());
  }

  private static void spin(AtomicBoolean isOver) {
    while (!isOver.get()) {
      Thread.onSpinWait();
    }
  }

  private static Counts counts(TestCluster cluster) throws IOException, InterruptedException {
    double seals = 0;
    double term = 0;
    for (int node : cluster.ids()) {
      String url = cluster.node(node).awaitReady(TestCluster.READY_LIMIT).httpUrl() + "/metrics";
      try (InputStream body = URI.create(url).toURL().openStream()) {
        List<String> lines =
            new String(body.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        seals += value(lines, FAILURE_SEALS);
        term = Math.max(term, value(lines, TERM));
      }
    }
    return new Counts(seals, term);
  }

  private static double value(List<String> lines, String series) {
    return lines.stream()
        .filter(line -> line.startsWith(series + " "))
        .map(line -> Double.parseDouble(line.substring(series.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new BenchException("a node does not export " + series));
  }
}
