package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.model.PartitionId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WipedNodesTest {
  private static final PartitionId P = partition(1, 0);
  private static final long PATIENCE_SECONDS = 20;

  private final WipedNodes wiped = new WipedNodes(TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS));
  private long nowSeconds = 1_000;

  /// What a node hears that has asked every second for so long that time is no reason any more.
  private String askedForLong(PlacementCluster cluster, int... nodes) {
    String answer = "";
    for (int second = 0; second <= PATIENCE_SECONDS; second++) {
      for (int node : nodes) {
        answer = asked(cluster, node, 900 + node, "host-" + node);
      }
      nowSeconds++;
    }
    return answer;
  }

  private String asked(PlacementCluster cluster, int node, long store, String host) {
    return wiped.asked(
        new ReplicaId(node(node), new StoreIncarnation(store)),
        host,
        cluster.livenessView(),
        TimeUnit.SECONDS.toNanos(nowSeconds));
  }

  /// Three nodes, each with a copy of a sealed segment and of the open one behind it.
  private static PlacementCluster filled(int factor) {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, factor);
    cluster.roll(P, 10);
    return cluster;
  }

  @Test
  void takesItsFormerPlaceWhenThatWasSilentForLongEnough() {
    PlacementCluster cluster = filled(3);
    cluster.stop(2);
    for (int second = 0; second < PATIENCE_SECONDS; second++) {
      assertThat(asked(cluster, 2, 902, "host-2")).contains("silent for 20 s");
      nowSeconds++;
    }
    assertThat(asked(cluster, 2, 902, "host-2")).isEmpty();
  }

  @Test
  void timeBeginsAnewWhenTheFormerStoreIsHeardOrTheAskerPausesOrIsAnotherOne() {
    PlacementCluster cluster = filled(3);
    cluster.stop(2);
    assertThat(askedForLong(cluster, 2)).isEmpty();
    wiped.heard(node(2));
    assertThat(asked(cluster, 2, 902, "host-2")).contains("silent");
    assertThat(askedForLong(cluster, 2)).isEmpty();
    assertThat(asked(cluster, 2, 903, "host-2")).as("another store").contains("silent");
    assertThat(askedForLong(cluster, 2)).isEmpty();
    nowSeconds += 50;
    assertThat(asked(cluster, 2, 902, "host-2")).as("its process started over").isEmpty();
    nowSeconds += 61;
    assertThat(asked(cluster, 2, 902, "host-2")).as("a pause").contains("silent");
  }

  @Test
  void nothingIsDecidedBeforeItIsKnownWhoIsThere() {
    for (int second = 0; second < 3 * PATIENCE_SECONDS; second++) {
      assertThat(
              wiped.asked(
                  new ReplicaId(node(2), new StoreIncarnation(902)),
                  "host-2",
                  null,
                  TimeUnit.SECONDS.toNanos(nowSeconds++)))
          .contains("silent");
    }
    PlacementCluster cluster = filled(3);
    cluster.stop(2);
    assertThat(asked(cluster, 2, 902, "host-2")).as("time begins now").contains("silent");
  }

  /// The former process may be cut off there, and come back with its disk.
  @Test
  void atAnotherHostTheNodeMustHaveBeenAwayUntilItsCopiesAreMadeAnewAnyway() {
    PlacementCluster cluster = filled(3);
    cluster.stop(2);
    for (int second = 0; second <= PATIENCE_SECONDS; second++) {
      asked(cluster, 2, 902, "elsewhere");
      nowSeconds++;
    }
    assertThat(asked(cluster, 2, 902, "elsewhere"))
        .contains("host-2", "elsewhere", "cut off", "gone-after")
        .contains("'floe cluster drain 2'", "'floe cluster remove-node 2'");
    cluster.gone.add(node(2));
    assertThat(asked(cluster, 2, 902, "elsewhere")).isEmpty();
  }

  /// Or 'remove-node' would hit the node that has taken the place of the drained one meanwhile.
  @Test
  void aNodeThatDrainsIsLeftToTheOperator() {
    PlacementCluster cluster = filled(3);
    cluster.stop(2);
    cluster.apply(new SetDraining(node(2), true));
    cluster.gone.add(node(2));
    assertThat(askedForLong(cluster, 2))
        .contains("'floe cluster remove-node 2'", "'floe cluster drain 2 --undo'");
    cluster.apply(new SetDraining(node(2), false));
    assertThat(asked(cluster, 2, 902, "host-2")).isEmpty();
  }

  @Test
  void theOnlyCopyIsGivenUpByAnOperatorAlone() {
    PlacementCluster cluster = filled(1);
    int holder = cluster.writerOf(P);
    cluster.stop(holder);
    assertThat(askedForLong(cluster, holder))
        .contains("t1-0", "'floe cluster force-seal --lost-node " + holder + "'");
    int other = (holder + 1) % 3;
    cluster.stop(other);
    assertThat(askedForLong(cluster, other)).as("it holds nothing").isEmpty();
  }

  @Test
  void copiesOnNodesThatAreDownAreAwaited() {
    PlacementCluster cluster = filled(3);
    cluster.stop(1);
    cluster.stop(2);
    // Of the open segment two of three copies must answer, to know what was acknowledged.
    assertThat(askedForLong(cluster, 2)).contains("t1-0", "down: start 1.", "--lost-node 1,2'");
    cluster.live.add(node(1));
    nowSeconds += 3;
    assertThat(asked(cluster, 2, 902, "host-2")).isEmpty();
  }

  @Test
  void aSealedSegmentNeedsOneOtherCopyThatCanBeRead() {
    PlacementCluster cluster = filled(2);
    int writer = cluster.writerOf(P);
    int follower =
        cluster.nodesOf(P).stream().filter(node -> node != writer).findFirst().orElseThrow();
    cluster.stop(follower);
    assertThat(askedForLong(cluster, follower)).isEmpty();
    cluster.stop(writer);
    nowSeconds += 3;
    assertThat(asked(cluster, follower, 900 + follower, "host-" + follower))
        .contains("down: start " + writer);
  }

  /// A copy that lost power does not know what it acknowledged; the former store might.
  @Test
  void aSealThatWaitsThoughEnoughCopiesAreThereKeepsTheStoreOfATopicThatIsSyncedLater() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3, "floe.durability", "written");
    int writer = cluster.writerOf(P);
    cluster.stop(writer);
    assertThat(askedForLong(cluster, writer))
        .as("the seal begins in a moment")
        .contains("the seal of t1-0 waits", "'floe cluster force-seal t1 0'")
        .doesNotContain("--lost-node");
    cluster.apply(new BeginSeal(P, cluster.last(P).id(), node((writer + 1) % 3)));
    assertThat(askedForLong(cluster, writer)).contains("the seal of t1-0 waits");
    List<ReplicaId> left =
        cluster.last(P).replicas().stream().filter(cluster.livenessView()::isGood).toList();
    cluster.seal(P, new SuccessorPlanner(cluster.livenessView()).onFailure(P, left), 10, left);
    assertThat(askedForLong(cluster, writer)).isEmpty();
  }

  @Test
  void aSealThatNothingButTheNodeItselfHoldsUpDoesNotKeepItOut() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3, "floe.durability", "written", "min.insync.replicas", "3");
    int writer = cluster.writerOf(P);
    cluster.stop(writer);
    assertThat(askedForLong(cluster, writer)).as("the next segment needs three nodes").isEmpty();
  }

  /// What is in doubt there was never acknowledged.
  @Test
  void aSealOfATopicThatIsSyncedFirstKeepsNoStore() {
    PlacementCluster cluster = filled(3);
    int writer = cluster.writerOf(P);
    cluster.stop(writer);
    cluster.apply(new BeginSeal(P, cluster.last(P).id(), node((writer + 1) % 3)));
    assertThat(askedForLong(cluster, writer)).isEmpty();
  }

  /// Each is registered with the store that it had: neither may count on the other.
  @Test
  void twoDisksThatWereLostTogetherAreGivenUpTogether() {
    PlacementCluster cluster = filled(2);
    int one = Math.min(cluster.nodesOf(P).get(0), cluster.nodesOf(P).get(1));
    int other = Math.max(cluster.nodesOf(P).get(0), cluster.nodesOf(P).get(1));
    cluster.stop(one);
    cluster.stop(other);
    assertThat(askedForLong(cluster, one, other))
        .contains("nowhere but on the former disk", "--lost-node " + one + "," + other + "'");
  }

  @Test
  void withoutPatienceItIsLeftToOperators() {
    PlacementCluster cluster = filled(3);
    cluster.stop(2);
    assertThat(
            new WipedNodes(0)
                .asked(
                    new ReplicaId(node(2), new StoreIncarnation(902)),
                    "host-2",
                    cluster.livenessView(),
                    1))
        .contains("'floe cluster drain 2'", "'floe cluster remove-node 2'");
  }
}
