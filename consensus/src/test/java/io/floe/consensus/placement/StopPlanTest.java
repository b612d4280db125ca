package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StopPlanTest {
  @Test
  void theOthersShareWhatANodeWrites() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 12, 3);
    List<StopPlan.Move> moves =
        StopPlan.of(cluster.livenessView(), cluster.record(0).writer(), Set.of());
    TreeMap<NodeId, Integer> taken = new TreeMap<>();
    for (StopPlan.Move move : moves) {
      assertThat(cluster.last(move.partition()).writer().node()).isEqualTo(node(0));
      assertThat(move.segment()).isEqualTo(cluster.last(move.partition()).id());
      taken.merge(move.writer(), 1, Integer::sum);
    }
    assertThat(moves).hasSize(4);
    assertThat(taken).isEqualTo(new TreeMap<>(Map.of(node(1), 2, node(2), 2)));
  }

  @Test
  void whatNobodyElseCanWriteStays() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 3, 3);
    cluster.topic(2, 3, 1);
    assertThat(StopPlan.of(cluster.livenessView(), cluster.record(0).writer(), Set.of()))
        .extracting(StopPlan.Move::partition)
        .allMatch(id -> id.topic().equals(PlacementCluster.topicId(1)))
        .isNotEmpty();
    // One of three is not enough to acknowledge anything.
    cluster.stop(2);
    assertThat(StopPlan.of(cluster.livenessView(), cluster.record(0).writer(), Set.of())).isEmpty();
  }

  @Test
  void aNodeThatAlsoStopsTakesNothing() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 12, 3);
    var writer = cluster.record(0).writer();
    LivenessView bothDeprioritized = cluster.livenessView().sparing(Set.of(node(1), node(2)));

    assertThat(StopPlan.of(bothDeprioritized, writer, Set.of(node(1))))
        .extracting(StopPlan.Move::writer)
        .hasSize(4)
        .containsOnly(node(2));
    assertThat(StopPlan.of(bothDeprioritized, writer, Set.of(node(1), node(2)))).isEmpty();
  }

  /// Pekko also reaches a wiped node that waits for its place.
  @Test
  void whoIsOnlyReachedByPekkoTakesNothing() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 24, 3);
    cluster.stop(3);
    LivenessView now = cluster.livenessView().among(List.of(node(0), node(1), node(2), node(3)));
    assertThat(StopPlan.of(now, cluster.record(0).writer(), Set.of()))
        .extracting(StopPlan.Move::writer)
        .isNotEmpty()
        .isSubsetOf(node(1), node(2));
    assertThat(StopPlan.of(now.among(List.of()), cluster.record(0).writer(), Set.of()))
        .as("nobody is reached")
        .isEmpty();
  }

  @Test
  void anotherLifeOfTheNodeIsNotMeant() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 3, 3);
    var before = cluster.record(0).writer();
    cluster.register(0, 100, 2, null);
    assertThat(StopPlan.of(cluster.livenessView(), cluster.record(0).writer(), Set.of())).isEmpty();
    assertThat(StopPlan.of(cluster.livenessView(), before, Set.of())).hasSize(1);
  }
}
