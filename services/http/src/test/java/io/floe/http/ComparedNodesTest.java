package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.ClusterHealth;
import io.floe.testcluster.InProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ComparedNodesTest {
  private volatile boolean isThirdWrong;

  private final class Cluster extends InProcessCluster {
    Cluster() {
      super(3, ComparedNodesTest.this::settings);
      form();
    }
  }

  private Config settings(int id, Path files) throws IOException {
    boolean isWrong = isThirdWrong && id == 3;
    Path key = Files.writeString(files.resolve("key"), (isWrong ? "x" : "k").repeat(32));
    return ConfigFactory.parseMap(
        Map.of(
            "floe.replication.authentication",
            "hmac-sha256",
            "floe.replication.key-file",
            key.toString(),
            "floe.gateway.default-partitions",
            isWrong ? 2 : 1));
  }

  @Test
  void everyNodeNamesTheOneThatIsStoppedAndThenReturnsWithOtherSettings() {
    try (Cluster cluster = new Cluster()) {
      cluster.stop(3);
      awaitOnAll(cluster, "node 3 is stopped: nothing listens at 127.0.0.1:");

      isThirdWrong = true;
      cluster.start(3);
      awaitOnAll(
          cluster,
          "node 3 is running, but cannot replicate with nodes 1 and 2: their data keys do not match",
          "the data key of node 3 does not match that of nodes 1 and 2",
          "floe.gateway.default-partitions has one value on nodes 1 and 2, and another on node 3");
    }
  }

  @Test
  void nodesThatHaveRestartedStillSayWhyAnAbsentOneIsDown() {
    try (Cluster cluster = new Cluster()) {
      cluster.stop(3);
      for (int id : List.of(1, 2)) {
        cluster.stop(id);
        cluster.start(id);
      }

      awaitOnAll(cluster, "node 3 is stopped: nothing listens at 127.0.0.1:");
    }
  }

  private static void awaitOnAll(Cluster cluster, String... beginnings) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              List<ClusterHealth> reports =
                  cluster.running().stream()
                      .map(id -> cluster.node(id).admin().health(Caller.NODE))
                      .map(report -> report.toCompletableFuture().join())
                      .toList();
              assertThat(reports).containsOnly(reports.getFirst());
              for (String beginning : beginnings) {
                assertThat(reports.getFirst().findings())
                    .anyMatch(finding -> finding.what().startsWith(beginning));
              }
            });
  }
}
