package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;

import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that come back when all were down.
@Tag("full")
class ReturningNodesTest {
  private static final String CONFIG = "floe.store.io = file_channel";

  @TempDir Path dir;

  @Test
  void twoOfThreeAreOneClusterWithoutTheFirstSeedAndItJoinsThem() throws Exception {
    try (ThreeNodes three = ThreeNodes.start(dir, CONFIG)) {
      ThreeNodes.closeAll(three.nodes.values());
      three.nodes.clear();
      var second = three.startLater(2, CONFIG);
      var third = three.startLater(3, CONFIG);
      three.nodes.put(2, second.join());
      three.nodes.put(3, third.join());
      awaitMembers(three, 2);
      three.restart(1, CONFIG);
      awaitMembers(three, 3);
    }
  }

  /// Of Pekko's cluster, as each node sees it.
  private static void awaitMembers(ThreeNodes three, int count) {
    List<Cluster> views =
        three.nodes.values().stream().map(node -> Cluster.get(node.system())).toList();
    var _ =
        eventually(
            () ->
                views.stream().allMatch(view -> view.state().members().size() == count)
                    ? true
                    : null);
  }
}
