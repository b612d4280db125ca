package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SealTriggersTest {
  private static final PartitionId P = partition(1, 0);
  private static final long STEP = 1_000;
  private static final long STALL = 50_000;
  private static final SealTriggers.Settings SETTINGS = new SealTriggers.Settings(STEP, STALL);

  private static List<SealTrigger> plan(PlacementCluster cluster, int self) {
    return SealTriggers.plan(cluster.livenessView(), node(self), SETTINGS, _ -> false, Set.of());
  }

  private static SealTrigger only(List<SealTrigger> triggers) {
    assertThat(triggers).hasSize(1);
    return triggers.getFirst();
  }

  @Test
  void healthySegmentsAreLeftAlone() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 20, 3);
    for (int self = 0; self < 3; self++) {
      assertThat(plan(cluster, self)).isEmpty();
    }
    cluster.stop(cluster.nodesOf(P).get(1));
    assertThat(plan(cluster, cluster.writerOf(P)))
        .as("a follower that is down stops nobody")
        .noneMatch(trigger -> trigger.partition().equals(P));
  }

  private static List<SealTrigger> planWithDamage(PlacementCluster cluster, int self) {
    return SealTriggers.plan(
        cluster.livenessView(), node(self), SETTINGS, _ -> false, Set.of(cluster.last(P).id()));
  }

  @Test
  void aDamagedFollowerSealsItsSegmentFromFeatureLevel6() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    int damaged = cluster.nodesOf(P).get(1);
    cluster.apply(RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.COMPACTION));
    assertThat(planWithDamage(cluster, damaged)).isEmpty();

    cluster.apply(RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.CLUSTER_SETTINGS));
    SealTrigger afterARoll = only(planWithDamage(cluster, damaged));
    assertThat(afterARoll.reason()).isEqualTo(SealTrigger.Reason.REPLICA_DAMAGED);
    assertThat(afterARoll.delayNanos()).as("the writer may still roll").isEqualTo(4 * STALL);

    cluster.stop(cluster.nodesOf(P).get(2));
    assertThat(only(planWithDamage(cluster, damaged)).delayNanos()).isZero();
  }

  @Test
  void aWriterGivesItsSegmentUpOnlyWhereTheNextOneCanHaveAQuorum() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 2);
    SegmentRecord last = cluster.last(P);
    List<ReplicaId> follower = last.replicas().subList(1, 2);
    assertThat(SealTriggers.isQuorumElsewhere(cluster.livenessView(), P, follower)).isTrue();
    assertThat(SealTriggers.isQuorumElsewhere(cluster.livenessView(), P, List.of()))
        .as("all of them take records, slowly")
        .isFalse();
    assertThat(SealTriggers.isQuorumElsewhere(cluster.livenessView(), P, last.replicas()))
        .as("the writer's own disk hangs as well")
        .isFalse();
    int third = 3 - cluster.nodesOf(P).get(0) - cluster.nodesOf(P).get(1);
    LivenessView slow = cluster.livenessView().sparing(List.of(node(third)));
    assertThat(SealTriggers.isQuorumElsewhere(slow, P, follower))
        .as("the third node could not keep up a while ago")
        .isTrue();
    LivenessView full = cluster.livenessView().withExcluded(List.of(node(third)));
    assertThat(SealTriggers.isQuorumElsewhere(full, P, follower))
        .as("the third disk is full, too")
        .isFalse();
    cluster.stop(third);
    assertThat(SealTriggers.isQuorumElsewhere(cluster.livenessView(), P, follower)).isFalse();
  }

  @Test
  void aWriterThatStillHasItsQuorumGivesNothingUp() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 1, 3);
    List<ReplicaId> one = cluster.last(P).replicas().subList(1, 2);
    assertThat(SealTriggers.isQuorumElsewhere(cluster.livenessView(), P, one)).isFalse();
    cluster.stop(cluster.nodesOf(P).get(2));
    assertThat(SealTriggers.isQuorumElsewhere(cluster.livenessView(), P, one))
        .as("one is down and one takes nothing")
        .isTrue();
  }

  @Test
  void oneNodeBeginsAtOnceAndTheOthersAStepLaterEach() {
    PlacementCluster cluster = PlacementCluster.of(5);
    cluster.topic(1, 200, 3);
    cluster.stop(0);
    TreeMap<PartitionId, TreeMap<Long, Integer>> turns = new TreeMap<>();
    TreeMap<Integer, Integer> firsts = new TreeMap<>();
    for (int self = 1; self < 5; self++) {
      for (SealTrigger trigger : plan(cluster, self)) {
        assertThat(trigger.reason()).isEqualTo(SealTrigger.Reason.WRITER_UNREACHABLE);
        assertThat(trigger.expectedAttempt()).isZero();
        turns
            .computeIfAbsent(trigger.partition(), _ -> new TreeMap<>())
            .put(trigger.delayNanos() / STEP, self);
        if (trigger.delayNanos() == 0) {
          firsts.merge(self, 1, Integer::sum);
          assertThat(cluster.nodesOf(trigger.partition())).as("holds it").contains(self);
        }
      }
    }
    assertThat(turns).hasSize(40);
    turns.values().forEach(turn -> assertThat(turn.keySet()).containsExactly(0L, 1L, 2L, 3L));
    assertThat(firsts.values()).as("spread").allMatch(count -> count >= 3 && count <= 20);
  }

  @Test
  void restartedWriterIsSealedAtOnceAlsoByItsOwnNode() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 30, 3);
    cluster.start(1);
    int triggered = 0;
    int own = 0;
    for (int self = 0; self < 3; self++) {
      for (SealTrigger trigger : plan(cluster, self)) {
        assertThat(trigger.reason()).isEqualTo(SealTrigger.Reason.WRITER_RESTARTED);
        assertThat(cluster.writerOf(trigger.partition())).isEqualTo(1);
        triggered += trigger.delayNanos() == 0 ? 1 : 0;
        own += trigger.delayNanos() == 0 && self == 1 ? 1 : 0;
      }
    }
    assertThat(triggered).isEqualTo(10);
    assertThat(own).isGreaterThan(0);
  }

  @Test
  void wipedStoreThatCountsItsProcessesAnewIsNotTheWriter() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.register(0, 777, 1, null);
    assertThat(cluster.record(0).writer()).isEqualTo(cluster.last(P).writer());
    assertThat(plan(cluster, 1)).hasSize(1);
    assertThat(plan(cluster, 1).getFirst().reason()).isEqualTo(SealTrigger.Reason.WRITER_RESTARTED);
  }

  @Test
  void nothingIsBegunThatCouldNotBeFinished() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.stop(3);
    cluster.topic(1, 1, 3);
    cluster.live.add(node(3));
    cluster.stop(0);
    cluster.stop(1);
    assertThat(plan(cluster, 2)).as("the recovery quorum is two").isEmpty();
    cluster.live.add(node(1));
    assertThat(plan(cluster, 2)).hasSize(1);

    PlacementCluster pair = PlacementCluster.of(2);
    pair.topic(1, 1, 2);
    pair.stop(0);
    assertThat(plan(pair, 1)).as("no successor with two acks").isEmpty();
    pair.register(2, 102, 1, null);
    assertThat(plan(pair, 1)).hasSize(1);
  }

  @Test
  void wipedStoresCountInNoRecoveryQuorum() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(0);
    assertThat(plan(cluster, 2)).hasSize(1);
    cluster.register(1, 999, 1, null);
    assertThat(plan(cluster, 2)).isEmpty();
  }

  @Test
  void writerWithoutItsQuorumSealsItselfWhenOthersAreThere() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.stop(2);
    cluster.topic(1, 1, 3);
    assertThat(cluster.nodesOf(P)).containsExactly(0, 1);
    cluster.stop(1);
    assertThat(plan(cluster, 0)).isEmpty();
    cluster.live.add(node(2));
    SealTrigger trigger = only(plan(cluster, 0));
    assertThat(trigger.reason()).isEqualTo(SealTrigger.Reason.QUORUM_UNREACHABLE);
    assertThat(trigger.delayNanos()).isEqualTo(STALL);
    assertThat(plan(cluster, 2)).as("the writer lives").isEmpty();
  }

  @Test
  void onlyCopyIsSealedByItsOwnNodeWhenItStarts() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 1);
    cluster.start(0);
    for (int self = 0; self < 3; self++) {
      assertThat(plan(cluster, self)).isEmpty();
    }
  }

  @Test
  void forgottenSealIsTakenUpAgainBySomebodyElseOnlyWhenTheSealerIsGoneOrSlow() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(0);
    cluster.apply(new BeginSeal(P, cluster.last(P).id(), node(1)));
    SealTrigger forgotten = only(plan(cluster, 1));
    assertThat(forgotten.reason()).isEqualTo(SealTrigger.Reason.SEAL_FORGOTTEN);
    assertThat(forgotten.expectedAttempt()).isEqualTo(1);
    assertThat(
            SealTriggers.plan(
                cluster.livenessView(),
                node(1),
                SETTINGS,
                id -> id.equals(cluster.last(P).id()),
                Set.of()))
        .as("it works on it")
        .isEmpty();
    SealTrigger slow = only(plan(cluster, 2));
    assertThat(slow.reason()).isEqualTo(SealTrigger.Reason.SEALER_SLOW);
    assertThat(slow.delayNanos()).isBetween(4 * STALL, 5 * STALL);
    cluster.start(0);
    cluster.stop(1);
    SealTrigger unreachable = only(plan(cluster, 2));
    assertThat(unreachable.reason()).isEqualTo(SealTrigger.Reason.SEALER_UNREACHABLE);
    assertThat(unreachable.delayNanos()).isLessThan(2 * STEP);
  }

  @Test
  void anUnreachableSealerGetsMoreTimeAfterManyAttempts() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(0);
    List<Long> stalls = new ArrayList<>();
    for (int attempt = 1; attempt <= 10; attempt++) {
      cluster.apply(new BeginSeal(P, cluster.last(P).id(), node(0)));
      stalls.add(only(plan(cluster, 1)).delayNanos() / STALL);
    }
    assertThat(stalls).containsExactly(0L, 0L, 0L, 0L, 0L, 1L, 2L, 3L, 4L, 4L);
  }

  @Test
  void eachAttemptHasAnotherOrder() {
    PlacementCluster cluster = PlacementCluster.of(5);
    cluster.topic(1, 1, 5);
    cluster.stop(0);
    TreeSet<Integer> firsts = new TreeSet<>();
    for (int attempt = 0; attempt < 20; attempt++) {
      for (int self = 1; self < 5; self++) {
        for (SealTrigger trigger : plan(cluster, self)) {
          if (trigger.delayNanos() % STALL < STEP / 2) {
            firsts.add(self);
          }
        }
      }
      cluster.apply(new BeginSeal(P, cluster.last(P).id(), node(0)));
    }
    assertThat(firsts).hasSize(4);
  }

  /// The seals that the nodes begin when some links are cut and the others whole.
  private static List<SealTrigger> agreed(PlacementCluster cluster, int[]... cuts) {
    Map<NodeId, Set<NodeId>> heard = new HashMap<>();
    for (NodeId id : cluster.live) {
      heard.put(id, new TreeSet<>(cluster.live));
    }
    for (int[] cut : cuts) {
      Objects.requireNonNull(heard.get(node(cut[0]))).remove(node(cut[1]));
      Objects.requireNonNull(heard.get(node(cut[1]))).remove(node(cut[0]));
    }
    List<SealTrigger> begun = new ArrayList<>();
    heard.forEach(
        (self, live) -> {
          LivenessView livenessView = LivenessView.of(cluster.state, live);
          Map<NodeId, Set<NodeId>> told = new HashMap<>(heard);
          told.keySet().retainAll(live);
          for (SealTrigger trigger :
              SealTriggers.plan(livenessView, self, SETTINGS, _ -> false, Set.of())) {
            if (SealTriggers.isAgreed(livenessView, self, trigger, told)) {
              begun.add(trigger);
            }
          }
        });
    return begun;
  }

  @Test
  void oneBrokenLinkMovesNoLeader() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 30, 3);
    assertThat(agreed(cluster, new int[] {0, 1})).isEmpty();
    assertThat(agreed(cluster, new int[] {0, 1}, new int[] {0, 2}))
        .as("who has lost both others writes nothing any more")
        .isNotEmpty()
        .allMatch(trigger -> cluster.writerOf(trigger.partition()) == 0);
    cluster.stop(0);
    assertThat(agreed(cluster))
        .as("two of three are enough")
        .filteredOn(trigger -> trigger.delayNanos() == 0)
        .hasSize(10);
  }

  @Test
  void brokenLinkToTheSealerPreemptsNobody() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 1, 3);
    int writer = cluster.writerOf(P);
    int sealer = (writer + 1) % 4;
    cluster.apply(new BeginSeal(P, cluster.last(P).id(), node(sealer)));
    assertThat(agreed(cluster, new int[] {sealer, (writer + 2) % 4}))
        .noneMatch(trigger -> trigger.reason() == SealTrigger.Reason.SEALER_UNREACHABLE);
    cluster.stop(sealer);
    assertThat(agreed(cluster))
        .anyMatch(trigger -> trigger.reason() == SealTrigger.Reason.SEALER_UNREACHABLE);
  }

  @Test
  void whomPekkoLostAndTheDataPlaneHearsNobodyIsAskedAbout() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    int writer = cluster.writerOf(P);
    int self = (writer + 1) % 3;
    cluster.stop(writer);
    SealTrigger trigger = only(plan(cluster, self));
    Map<NodeId, Set<NodeId>> heard = new HashMap<>(Map.of(node(self), Set.of(node(writer))));
    assertThat(SealTriggers.isAgreed(cluster.livenessView(), node(self), trigger, heard)).isTrue();
    heard.put(node(self), Set.of());
    assertThat(SealTriggers.isAgreed(cluster.livenessView(), node(self), trigger, heard))
        .as("nobody else said anything")
        .isFalse();
  }

  @Test
  void commandsHoldAThousandSegmentsEach() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 4_000, 3);
    cluster.stop(0);
    List<SealTrigger> due = new ArrayList<>(plan(cluster, 1));
    due.addAll(plan(cluster, 2).stream().filter(trigger -> trigger.delayNanos() == 0).toList());
    due = due.subList(0, 1_900);
    List<BeginSeals> commands = SealTriggers.commands(node(1), due);
    assertThat(commands).extracting(command -> command.items().size()).containsExactly(1_000, 900);
    List<SealTrigger> first =
        plan(cluster, 1).stream().filter(trigger -> trigger.delayNanos() == 0).toList();
    SealTriggers.commands(node(1), first).forEach(cluster::apply);
    for (SealTrigger trigger : first) {
      SegmentRecord last = cluster.last(trigger.partition());
      assertThat(last.state().toString()).contains("attempt=1");
    }
    assertThat(commands.getFirst().sealer()).isEqualTo(new NodeId(1));
    assertThat(SealTriggers.commands(node(1), List.of())).isEmpty();
  }
}
