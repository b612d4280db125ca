package io.floe.consensus.placement;

import static io.floe.consensus.placement.BalancePlan.Settings.AUTOMATIC;
import static io.floe.consensus.placement.BalancePlan.Settings.BY_HAND;
import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicNames;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The leaders of a user's topic stay spread beside many more internal partitions.
final class LeaderCountsTest {
  private static final int OFFSETS = 1;
  private static final int ORDERS = 2;

  private final PlacementCluster cluster = PlacementCluster.of(3);

  private void createTopics(FeatureLevel level) {
    cluster.apply(RaiseFeatureLevel.supportedByAll(cluster.state, level));
    cluster.topic(OFFSETS, TopicNames.GROUP_OFFSETS, 48, 3);
    cluster.topic(ORDERS, "orders", 12, 3);
  }

  private List<PartitionId> partitions(int topic) {
    int count = cluster.state.topic(PlacementCluster.topicId(topic)).partitions().size();
    return IntStream.range(0, count).mapToObj(index -> partition(topic, index)).toList();
  }

  private List<PartitionId> allPartitions() {
    return List.of(OFFSETS, ORDERS).stream().flatMap(each -> partitions(each).stream()).toList();
  }

  private List<Integer> leaders(int topic) {
    List<Integer> writers = partitions(topic).stream().map(cluster::writerOf).toList();
    return cluster.state.nodes().stream()
        .map(node -> (int) writers.stream().filter(each -> each == node.id().value()).count())
        .toList();
  }

  private void fail(int node) {
    cluster.stop(node);
    SuccessorPlanner planner = new SuccessorPlanner(cluster.livenessView());
    for (PartitionId id : allPartitions()) {
      if (cluster.writerOf(id) == node) {
        SegmentRecord last = cluster.last(id);
        List<ReplicaId> live =
            last.replicas().stream().filter(cluster.livenessView()::isGood).toList();
        cluster.seal(id, planner.onFailure(id, live), last.baseOffset() + 1, live);
      }
    }
  }

  private void restart(int node) {
    fail(node);
    cluster.start(node);
    allPartitions().forEach(id -> cluster.roll(id, 1));
  }

  private void balance(BalancePlan.Settings settings) {
    for (int round = 0; round < 50; round++) {
      List<BalancePlan.Move> moves = BalancePlan.plan(cluster.livenessView(), settings).moves();
      if (moves.isEmpty()) {
        return;
      }
      for (BalancePlan.Move move : moves) {
        SegmentRecord last = cluster.last(move.partition());
        if (last.id().equals(move.segment())) {
          cluster.seal(move.partition(), move.next(), last.baseOffset() + 1, last.replicas());
        }
      }
    }
    throw new AssertionError("balancing does not end");
  }

  @Test
  void aRestartedNodeGetsOnlyItsShareOfTheUsersLeaders() {
    createTopics(FeatureLevel.HIGHEST);
    restart(0);
    balance(BY_HAND);
    assertThat(leaders(ORDERS)).containsExactly(4, 4, 4);
    assertThat(leaders(OFFSETS)).containsExactly(0, 24, 24);
  }

  @Test
  void theyAreSpreadAfterEachStepOfARollingRestart() {
    createTopics(FeatureLevel.HIGHEST);
    for (int node = 0; node < 3; node++) {
      restart(node);
      balance(AUTOMATIC);
      assertThat(leaders(ORDERS)).allMatch(count -> count >= 3 && count <= 5);
    }
  }

  @Test
  void aFailoverSpreadsBothKindsOverTheSurvivors() {
    createTopics(FeatureLevel.HIGHEST);
    restart(0);
    balance(BY_HAND);
    fail(1);
    assertThat(leaders(ORDERS)).containsExactly(6, 0, 6);
    assertThat(leaders(OFFSETS)).containsExactly(24, 0, 24);
  }

  @Test
  void aDrainSpreadsBothKindsOverTheOtherNodes() {
    createTopics(FeatureLevel.HIGHEST);
    restart(0);
    balance(BY_HAND);
    cluster.apply(new SetDraining(node(1), true));
    balance(BY_HAND);
    assertThat(leaders(ORDERS)).containsExactly(6, 0, 6);
    assertThat(leaders(OFFSETS)).containsExactly(24, 0, 24);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 6, 12})
  void newNodesGetAboutTheirShareOfTheUsersLeaders(int nodes) {
    createTopics(FeatureLevel.HIGHEST);
    for (int node = 3; node < nodes; node++) {
      cluster.register(node, 100 + node, 1, null);
    }
    balance(BY_HAND);
    assertThat(leaders(ORDERS)).allMatch(count -> Math.abs(count - 12 / nodes) <= 1);
  }

  @Test
  void theCountIsCommonWhileAnOlderReleaseMayBeAMember() {
    createTopics(FeatureLevel.RELEASE_0_4);
    restart(0);
    balance(BY_HAND);
    assertThat(leaders(ORDERS)).containsExactly(12, 0, 0);

    cluster.apply(RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.RELEASE_0_5));
    balance(BY_HAND);
    assertThat(leaders(ORDERS)).containsExactly(4, 4, 4);
  }
}
