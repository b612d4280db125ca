package io.floe.multijvm.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The kills during a repair and during a roll pause their victim first.
@Tag("full")
final class KillingMultiJvmTest {
  @TempDir Path directory;

  @Test
  void provesTheKillOfAPausedNodeThatRequiresALogin() throws Exception {
    try (TestCluster cluster =
        new TestCluster(Networks.loopback(), directory, ClusterOptions.of(1).secured())) {
      cluster.form(1);
      cluster.pause(1);

      Proof proof = Killing.of(cluster, Set.of(1));

      assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
      assertThat(cluster.ids()).isEmpty();
    }
  }
}
