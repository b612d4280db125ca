package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// One partition on three nodes whose writer dies; seen from the node that is the second to act.
class ArmedSealsTest {
  private static final PartitionId P = partition(1, 0);
  private static final SealTriggers.Settings SETTINGS = new SealTriggers.Settings(1_000, 50_000);

  private final PlacementCluster cluster = PlacementCluster.of(3);
  private int writer;
  private NodeId first = node(0);
  private NodeId self = node(0);
  private ArmedSeals armed = new ArmedSeals(self, SETTINGS);

  /// Of the second node in turn, once the others lost the writer.
  private long delay;

  @BeforeEach
  void loseTheWriter() {
    cluster.topic(1, 1, 3);
    writer = cluster.writerOf(P);
    cluster.stop(writer);
    for (NodeId live : cluster.live) {
      SealTrigger trigger =
          SealTriggers.plan(cluster.livenessView(), live, SETTINGS, _ -> false, Set.of())
              .getFirst();
      if (trigger.delayNanos() == 0) {
        first = live;
      } else {
        self = live;
        delay = trigger.delayNanos();
      }
    }
    armed = new ArmedSeals(self, SETTINGS);
  }

  private void plan(long nowNanos) {
    armed.plan(cluster.livenessView(), _ -> false, Set.of(), nowNanos);
  }

  /// Nobody hears the writer.
  private List<SealTrigger> takeDue(long nowNanos) {
    List<SealTrigger> due = armed.takeDue(cluster.livenessView(), Set.of(first), nowNanos);
    if (armed.isWaitingForOthers()) {
      armed.told(first, Set.of(self));
      due = armed.takeDue(cluster.livenessView(), Set.of(first), nowNanos);
    }
    return due;
  }

  @Test
  void beginsWhenItsTurnCameOnceAndCountsFromTheFirstPlan() {
    plan(0);
    plan(delay - 1);
    assertThat(takeDue(delay - 1)).isEmpty();
    assertThat(takeDue(delay))
        .extracting(SealTrigger::reason)
        .containsExactly(SealTrigger.Reason.WRITER_UNREACHABLE);
    assertThat(takeDue(delay)).isEmpty();
    assertThat(armed.isEmpty()).isTrue();
  }

  @Test
  void countsAnewWhenSomebodyElseBegan() {
    plan(0);
    cluster.apply(new BeginSeal(P, cluster.last(P).id(), first));
    plan(delay);
    assertThat(takeDue(delay)).as("the sealer has its time").isEmpty();
    assertThat(armed.isEmpty()).isFalse();
  }

  @Test
  void whatIsWantedNoMoreOrWorkedOnHereIsNotBegun() {
    plan(0);
    armed.plan(cluster.livenessView(), _ -> true, Set.of(), 1);
    assertThat(armed.isEmpty()).isTrue();
    plan(2);
    armed.forget(cluster.last(P).id());
    assertThat(takeDue(delay + 2)).isEmpty();
    plan(3);
    cluster.live.add(node(writer));
    plan(4);
    assertThat(armed.isEmpty()).isTrue();
  }

  @Test
  void waitsForTheWordOfOthersAndForgetsItAfterwards() {
    armed.told(first, Set.of(self));
    plan(0);
    assertThat(armed.takeDue(cluster.livenessView(), Set.of(first), delay))
        .as("what was said before counts for nothing")
        .isEmpty();
    assertThat(armed.isWaitingForOthers()).isTrue();
    armed.told(first, Set.of(self, node(writer)));
    assertThat(armed.takeDue(cluster.livenessView(), Set.of(first), delay)).isEmpty();
    armed.told(first, Set.of(self));
    assertThat(armed.takeDue(cluster.livenessView(), Set.of(first), delay)).hasSize(1);
    assertThat(armed.isWaitingForOthers()).isFalse();
    plan(delay);
    assertThat(armed.takeDue(cluster.livenessView(), Set.of(first), 2 * delay)).isEmpty();
    assertThat(armed.isWaitingForOthers()).isTrue();
  }
}
