package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuccessorPlannerTest {
  private static final PartitionId P = partition(1, 0);

  private static NextSegment next(NextPlacement placement) {
    assertThat(placement).isInstanceOf(NextSegment.class);
    return (NextSegment) placement;
  }

  private static NextPlacement.None none(NextPlacement placement) {
    assertThat(placement).isInstanceOf(NextPlacement.None.class);
    return (NextPlacement.None) placement;
  }

  private static NextPlacement onRoll(PlacementCluster cluster) {
    return new SuccessorPlanner(cluster.livenessView()).onRoll(P, cluster.last(P).replicas());
  }

  private static NextPlacement onFailure(PlacementCluster cluster) {
    return new SuccessorPlanner(cluster.livenessView()).onFailure(P, cluster.last(P).replicas());
  }

  @Test
  void plannedRollKeepsWriterEpochAndReplicas() {
    PlacementCluster cluster = PlacementCluster.of(5);
    cluster.topic(1, 1, 3);
    SegmentRecord last = cluster.last(P);
    NextSegment next = next(onRoll(cluster));
    assertThat(next.writer()).isEqualTo(last.writer());
    assertThat(next.keepsEpoch()).isTrue();
    assertThat(next.replicas()).containsExactlyInAnyOrderElementsOf(last.replicas());
    assertThat(next.ackQuorum()).isEqualTo(2);
    cluster.seal(P, next, 10, last.replicas());
    assertThat(cluster.last(P).epoch()).isEqualTo(last.epoch());
  }

  @Test
  void oneOfThreeDownGivesTheTwoLiveAndStillTwoAcks() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(2);
    NextSegment next = next(onRoll(cluster));
    assertThat(next.replicas())
        .extracting(replica -> replica.node())
        .containsExactly(node(0), node(1));
    assertThat(next.ackQuorum()).isEqualTo(2);
  }

  @Test
  void twoOfThreeDownGiveNothing() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(1);
    cluster.stop(2);
    assertThat(none(onRoll(cluster)).reason()).isEqualTo(NextPlacement.Reason.TOO_FEW_LIVE);
    assertThat(none(onFailure(cluster)).message())
        .isEqualTo("only 1 live nodes can hold a replica, fewer than the ack quorum 2 of topic t1");
  }

  @Test
  void nextRollGoesBackToTheWishWhenNodesReturnOrJoin() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(2);
    cluster.roll(P, 10);
    assertThat(cluster.nodesOf(P)).containsExactlyInAnyOrder(0, 1);
    cluster.start(2);
    cluster.roll(P, 10);
    assertThat(cluster.nodesOf(P)).containsExactlyInAnyOrder(0, 1, 2);

    PlacementCluster grown = PlacementCluster.of(1);
    grown.topic(1, 1, 3);
    assertThat(grown.last(P).ackQuorum()).isEqualTo(1);
    grown.register(1, 101, 1, null);
    grown.roll(P, 10);
    assertThat(grown.nodesOf(P)).containsExactlyInAnyOrder(0, 1);
    assertThat(grown.last(P).ackQuorum()).isEqualTo(2);
    grown.register(2, 102, 1, null);
    grown.roll(P, 10);
    assertThat(grown.nodesOf(P)).containsExactlyInAnyOrder(0, 1, 2);
    assertThat(grown.last(P).ackQuorum()).isEqualTo(2);
  }

  private static NextSegment onRollSparing(PlacementCluster cluster, Integer... deprioritized) {
    List<NodeId> nodes = Stream.of(deprioritized).map(PlacementCluster::node).toList();
    return next(
        new SuccessorPlanner(cluster.livenessView().sparing(nodes))
            .onRoll(P, cluster.last(P).replicas()));
  }

  private static List<Integer> nodes(NextSegment next) {
    return next.replicas().stream().map(replica -> replica.node().value()).toList();
  }

  @Test
  void whoIsToBeSparedIsLeftOutUnlessTheAckQuorumNeedsIt() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.stop(3);
    cluster.topic(1, 1, 3);
    int writer = cluster.writerOf(P);
    List<Integer> others = new ArrayList<>(List.of(0, 1, 2));
    others.remove(Integer.valueOf(writer));
    int slow = others.getFirst();
    int good = others.getLast();
    assertThat(nodes(onRollSparing(cluster, slow))).containsExactlyInAnyOrder(writer, good);
    assertThat(onRollSparing(cluster, slow).ackQuorum()).isEqualTo(2);
    assertThat(nodes(onRollSparing(cluster, slow, good))).hasSize(2).startsWith(writer);
    cluster.live.add(node(3));
    assertThat(nodes(onRollSparing(cluster, slow))).containsExactlyInAnyOrder(writer, good, 3);
    assertThat(nodes(onRollSparing(cluster, slow, good, 3)))
        .as("the one that the last segment did without has had time to recover")
        .containsExactly(writer, 3);
  }

  @Test
  void aSlowNodeCompletesTheAckQuorumBeforeOneThatTakesNothing() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 2);
    List<Integer> copies = cluster.nodesOf(P);
    int slow = copies.getLast();
    int full = 3 - copies.getFirst() - slow;
    LivenessView livenessView =
        cluster.livenessView().sparing(List.of(node(slow))).withExcluded(List.of(node(full)));
    NextSegment next =
        next(new SuccessorPlanner(livenessView).onRoll(P, cluster.last(P).replicas()));
    assertThat(nodes(next))
        .as("though the last segment did without the full one")
        .containsExactlyElementsOf(copies);
  }

  @Test
  void aWriterThatIsToBeSparedGivesWayToAnotherHolder() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    int full = cluster.writerOf(P);
    NextSegment next = onRollSparing(cluster, full);
    assertThat(next.writer().node()).isNotEqualTo(node(full));
    assertThat(nodes(next)).hasSize(2).doesNotContain(full);
    assertThat(onRollSparing(cluster, 0, 1, 2).writer().node())
        .as("nobody is better off")
        .isEqualTo(node(full));
  }

  private static NextSegment onRollWithFull(PlacementCluster cluster, Integer... full) {
    List<NodeId> nodes = Stream.of(full).map(PlacementCluster::node).toList();
    // All others are slow.
    LivenessView livenessView = cluster.livenessView().sparing(cluster.live).withExcluded(nodes);
    return next(new SuccessorPlanner(livenessView).onRoll(P, cluster.last(P).replicas()));
  }

  @Test
  void aWriterLeavesAFullDiskForSlowNodesButNotForAQuorumThatIsFullToo() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    int full = cluster.writerOf(P);
    NextSegment next = onRollWithFull(cluster, full);
    assertThat(next.writer().node()).isNotEqualTo(node(full));
    assertThat(nodes(next)).hasSize(2).doesNotContain(full);
    assertThat(onRollWithFull(cluster, full, (full + 1) % 3).writer().node())
        .as("one node with room acknowledges nothing alone")
        .isEqualTo(node(full));
  }

  @Test
  void theOnlyCopyLeavesAFullDiskInTwoRolls() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 1);
    int full = cluster.writerOf(P);
    List<NodeId> excluded = List.of(node(full));
    List<ReplicaId> first = cluster.last(P).replicas();
    NextSegment second =
        next(new SuccessorPlanner(cluster.livenessView().withExcluded(excluded)).onRoll(P, first));
    assertThat(nodes(second)).hasSize(2).startsWith(full);
    cluster.seal(P, second, 10, first);
    NextSegment third =
        next(
            new SuccessorPlanner(cluster.livenessView().withExcluded(excluded))
                .onRoll(P, cluster.last(P).replicas()));
    assertThat(nodes(third)).hasSize(1).doesNotContain(full);
  }

  @Test
  void theOnlyCopyLeavesAFullDiskForASlowNodeIfAllOthersAreSlow() {
    PlacementCluster cluster = PlacementCluster.of(2);
    cluster.topic(1, 1, 1);
    int full = cluster.writerOf(P);
    LivenessView livenessView =
        cluster.livenessView().sparing(List.of(node(1 - full))).withExcluded(List.of(node(full)));
    NextSegment next =
        next(new SuccessorPlanner(livenessView).onRoll(P, cluster.last(P).replicas()));
    assertThat(nodes(next)).containsExactly(full, 1 - full);
  }

  @Test
  void minInsyncReplicasIsNeverLoweredForWhoIsDown() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3, "min.insync.replicas", "3");
    assertThat(next(onRoll(cluster)).ackQuorum()).isEqualTo(3);
    cluster.stop(2);
    assertThat(none(onRoll(cluster)).reason()).isEqualTo(NextPlacement.Reason.TOO_FEW_LIVE);
  }

  @Test
  void leadersOfADeadNodeSpreadOverTheOthers() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 400, 3);
    cluster.stop(0);
    SuccessorPlanner planner = new SuccessorPlanner(cluster.livenessView());
    TreeMap<Integer, Integer> taken = new TreeMap<>();
    for (int i = 0; i < 400; i++) {
      SegmentRecord last = cluster.last(partition(1, i));
      if (last.writer().node().equals(node(0))) {
        NextSegment next = next(planner.onFailure(partition(1, i), last.replicas()));
        assertThat(next.keepsEpoch()).isFalse();
        assertThat(last.replicas()).as("holds the data").contains(next.replicas().getFirst());
        taken.merge(next.writer().node().value(), 1, Integer::sum);
      }
    }
    assertThat(taken.keySet()).containsExactly(1, 2, 3);
    assertThat(taken.values()).allMatch(count -> count >= 32 && count <= 35);
  }

  @Test
  void plannersThatKnowNothingOfEachOtherSpreadLeadersToo() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 300, 3);
    cluster.stop(0);
    TreeMap<Integer, Integer> taken = new TreeMap<>();
    for (int i = 0; i < 300; i++) {
      SegmentRecord last = cluster.last(partition(1, i));
      if (last.writer().node().equals(node(0))) {
        NextSegment next =
            next(
                new SuccessorPlanner(cluster.livenessView())
                    .onFailure(partition(1, i), last.replicas()));
        taken.merge(next.writer().node().value(), 1, Integer::sum);
      }
    }
    assertThat(taken.values()).allMatch(count -> count >= 30 && count <= 70);
  }

  @Test
  void writerAfterAFailureHoldsTheData() {
    PlacementCluster cluster = PlacementCluster.of(5);
    cluster.topic(1, 1, 3);
    cluster.stop(0);
    List<ReplicaId> holders = cluster.last(P).replicas().subList(1, 2);
    NextSegment next = next(new SuccessorPlanner(cluster.livenessView()).onFailure(P, holders));
    assertThat(next.replicas().getFirst()).isEqualTo(holders.getFirst());
    assertThat(next.replicas()).hasSize(3);
    cluster.stop(holders.getFirst().node().value());
    assertThat(none(new SuccessorPlanner(cluster.livenessView()).onFailure(P, holders)).reason())
        .isEqualTo(NextPlacement.Reason.NO_LIVE_HOLDER);
  }

  @Test
  void wipedStoreIsNoHolder() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(0);
    cluster.register(1, 999, 1, null);
    List<ReplicaId> holders = cluster.last(P).replicas();
    NextSegment next = next(new SuccessorPlanner(cluster.livenessView()).onFailure(P, holders));
    assertThat(next.writer().node()).isEqualTo(node(2));
    assertThat(next.replicas()).contains(cluster.record(1).replica());
  }

  @Test
  void restartedWriterNeverRollsAndNeverKeepsTheEpoch() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.start(0);
    assertThat(none(onRoll(cluster)).reason()).isEqualTo(NextPlacement.Reason.WRITER_UNFIT);
    cluster.apply(new BeginSeal(P, cluster.last(P).id(), node(1)));
    NextSegment next = next(new SuccessorPlanner(cluster.livenessView()).onHandOver(P, node(0)));
    assertThat(next.keepsEpoch()).isFalse();
    cluster.seal(P, next, 5, cluster.last(P).replicas());
  }

  @Test
  void drainingWriterHandsOverAndItsNodeIsLeft() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 1, 3);
    cluster.apply(new SetDraining(node(0), true));
    cluster.roll(P, 10);
    assertThat(cluster.nodesOf(P)).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(cluster.writerOf(P)).isIn(1, 2);
  }

  @Test
  void drainingNodeIsKeptWhenTheAckQuorumNeedsIt() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.apply(new SetDraining(node(0), true));
    cluster.stop(1);
    // Two take copies, so two must ack; of them only one is live.
    NextSegment next = next(onRoll(cluster));
    assertThat(next.replicas())
        .extracting(replica -> replica.node().value())
        .containsExactlyInAnyOrder(0, 2);
    assertThat(next.ackQuorum()).isEqualTo(2);
  }

  @Test
  void copiesGoToAllRacksAndStayWhereTheyAreOtherwise() {
    PlacementCluster cluster = PlacementCluster.ofRacks("a", "a", "b", "b", "c", "c");
    cluster.topic(1, 60, 3);
    cluster.stop(4);
    cluster.stop(5);
    for (int i = 0; i < 60; i++) {
      if (cluster.writerOf(partition(1, i)) < 4) {
        cluster.roll(partition(1, i), 10);
        assertThat(racks(cluster, i)).containsExactly("a", "b");
      }
    }
    cluster.start(4);
    cluster.start(5);
    int moved = 0;
    for (int i = 0; i < 60; i++) {
      if (cluster.writerOf(partition(1, i)) < 4) {
        List<Integer> before = cluster.nodesOf(partition(1, i));
        cluster.roll(partition(1, i), 10);
        assertThat(racks(cluster, i)).containsExactly("a", "b", "c");
        moved += before.containsAll(cluster.nodesOf(partition(1, i)).subList(0, 1)) ? 0 : 1;
      }
    }
    assertThat(moved).as("writers").isZero();
  }

  private static SortedSet<String> racks(PlacementCluster cluster, int index) {
    TreeSet<String> racks = new TreeSet<>();
    for (int node : cluster.nodesOf(partition(1, index))) {
      racks.add(String.valueOf(cluster.record(node).rack()));
    }
    return racks;
  }

  @Test
  void neverPlacesOnNodesThatAreDown() {
    PlacementCluster cluster = PlacementCluster.of(6);
    cluster.topic(1, 50, 3);
    cluster.stop(3);
    cluster.stop(4);
    SuccessorPlanner planner = new SuccessorPlanner(cluster.livenessView());
    int placed = 0;
    for (int i = 0; i < 50; i++) {
      NextPlacement placement =
          planner.onFailure(partition(1, i), cluster.last(partition(1, i)).replicas());
      if (placement instanceof NextSegment next) {
        placed++;
        assertThat(next.replicas())
            .extracting(replica -> replica.node().value())
            .doesNotContain(3, 4)
            .hasSize(3);
      }
    }
    assertThat(placed).isGreaterThan(40);
  }
}
