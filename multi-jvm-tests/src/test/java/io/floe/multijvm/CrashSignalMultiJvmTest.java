package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Failovers whose cause the logs name. The timeouts are long, so that they cannot come first.
@Tag("full")
final class CrashSignalMultiJvmTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String SIGNAL = "crash signal: a peer closed its connection";

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  /// The nodes use TLS, whose handshake the watching connections never begin.
  @Test
  void theSignalReplacesAKilledMetadataLeaderAndItsWriters() throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(3)
                .secured()
                // On a busy machine, an election timeout of 1 s can end before the signal arrives.
                .with("floe.metadata.tick", "500ms")
                .with("floe.replication.peer-timeout", "1m")
                .with("pekko.cluster.failure-detector.acceptable-heartbeat-pause", "1h"));
    cluster.form(3);
    LogWorkload workload = new LogWorkload(100);
    try (History history = History.to(fixture.directory().resolve("history.ndjson"))) {
      Workload.Running load = workload.start(cluster, history, 1);
      load.awaitAcknowledged(60, LIMIT);
      int victim;
      try (NodeView view = new NodeView(cluster.endpoint(1), LIMIT)) {
        eventually(() -> assertThat(view.quorum().voters()).hasSize(3));
        eventually(() -> assertThat(view.writers()).containsKeys(1, 2, 3));
        victim = view.quorum().leader();
      }
      List<Integer> survivors = List.of(victim % 3 + 1, (victim + 1) % 3 + 1);
      for (int id : survivors) {
        eventually(() -> assertThat(log(cluster, id)).contains("is up member=" + victim));
        assertThat(log(cluster, id)).doesNotContain(SIGNAL);
      }

      cluster.kill(victim);

      try (NodeView view = new NodeView(cluster.endpoint(survivors.getFirst()), LIMIT)) {
        eventually(() -> assertThat(view.writers()).containsOnlyKeys(survivors));
      }
      load.awaitAcknowledged(60, LIMIT);
      for (int id : survivors) {
        assertThat(log(cluster, id))
            .containsOnlyOnce(SIGNAL)
            .contains("cause=crash signal")
            .doesNotContain("silent for");
      }
      assertThat(survivors)
          .anyMatch(id -> log(cluster, id).contains("starting a pre-vote after a crash signal"));
      cluster.launch(victim).awaitReady(LIMIT);
      assertThat(load.finish()).isEmpty();
      assertThat(workload.check(history.events())).isEmpty();
    }
    assertThat(cluster.deaths()).isNull();
  }

  private static String log(TestCluster cluster, int id) {
    try {
      return Files.readString(cluster.log(id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
