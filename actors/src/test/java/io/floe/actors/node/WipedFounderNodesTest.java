package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.admin.SecurityAdmin.Precondition;
import io.floe.api.admin.SecurityAdmin.UserChange;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Node 1 is the only seed. It starts with an empty directory while the others are stopped, so that
/// it serves a second cluster before they reach it.
@Tag("full")
class WipedFounderNodesTest {
  private static final String CONFIG =
      "floe.store.io = file_channel, floe.metadata.replace-wiped-after = 1 s";

  @TempDir Path dir;

  @Test
  void keepsAUsedSecondClusterAndStopsButGivesUpAnUnusedOneAndRejoins() throws Exception {
    try (ThreeNodes three = ThreeNodes.start(dir, CONFIG)) {
      three.awaitFormed();
      String clusterId = node(three, 2).clusterId();
      three.stopAll();
      three.removeSeed(2);
      three.removeSeed(3);

      three.wipe(1);
      three.restart(1, CONFIG);
      TestNode.createTopic(node(three, 1), "stray", 1, Map.of());
      assertThat(failureWhenTheOthersStart(three))
          .isInstanceOf(NodeStartException.class)
          .hasMessageContaining(clusterId);
      assertThatThrownBy(() -> three.restart(1, CONFIG)).hasMessageContaining("To rejoin");
      three.stopAll();
      assertThat(Files.readString(three.dataDir(1).resolve(NodeIdentity.FILE)))
          .as("the second cluster is kept")
          .containsPattern("clusterId=\\S+")
          .doesNotContain(clusterId);

      three.wipe(1);
      three.restart(1, CONFIG);
      createFirstUser(node(three, 1));
      assertThat(failureWhenTheOthersStart(three)).isInstanceOf(NodeRejoinException.class);
      three.restart(1, CONFIG);
      assertThat(node(three, 1).clusterId()).isEqualTo(clusterId);
      three.awaitFormed();
      for (FloeNode node : three.nodes.values()) {
        var _ = eventually(() -> node.isMember() ? node : null);
      }
    }
  }

  /// As a secured node does whenever it founds a cluster.
  private static void createFirstUser(FloeNode node) throws Exception {
    byte[] key = new byte[32];
    var credential = new ScramCredential(ScramMechanism.SHA_256, 4096, key, key, key);
    var change = new UserChange("admin", Precondition.FIRST_USER, List.of(credential), Set.of());
    node.log().admin().security().alterUser(Caller.NODE, change, false).toCompletableFuture().get();
    assertThat(node.log().log().metadata().security().users()).containsKey("admin");
  }

  private static Throwable failureWhenTheOthersStart(ThreeNodes three) throws Exception {
    three.startTogether(List.of(2, 3), CONFIG);
    try (FloeNode wiped = Objects.requireNonNull(three.nodes.remove(1))) {
      return wiped.whenFailed().toCompletableFuture().get(1, TimeUnit.MINUTES);
    }
  }

  private static FloeNode node(ThreeNodes three, int id) {
    return Objects.requireNonNull(three.nodes.get(id));
  }
}
