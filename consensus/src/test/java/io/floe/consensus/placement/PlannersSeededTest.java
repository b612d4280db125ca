package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.health.Diagnosis;
import io.floe.consensus.health.Doctor;
import io.floe.consensus.health.Finding;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.consensus.metadata.core.MetadataCommand.UnregisterNode;
import io.floe.consensus.metadata.core.MetadataInvariants;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.NodeLoad;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Clusters that are stopped, started, wiped, drained and grown at random, kept by the planners
/// alone. Throughout: no copy is made from a store that does not have it, none is taken away while
/// too few others have it, and the metadata accepts every plan. In the end, with every node back:
/// everything is writable, has its wished copies, and nothing more is to be done. Rerun one by its
/// seed.
class PlannersSeededTest {
  private static final int SEEDS = Boolean.getBoolean("floe.test.full") ? 60 : 15;
  private static final int EVENTS = 80;
  private static final int NODES_MAX = 7;
  private static final int ROUNDS_MAX = 400;
  private static final SealTriggers.Settings SETTINGS = new SealTriggers.Settings(10, 1_000);
  private static final RepairPlan.Bounds BOUNDS = new RepairPlan.Bounds(2, 3, 10, 5);

  /// What the histories went through, so that none of it is only believed to be tested.
  private final TreeMap<String, Integer> seen = new TreeMap<>();

  @Test
  void randomClustersKeepTheirCopiesAndComeToRest() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        new History(seed).run();
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError("seed " + seed, failure);
      }
    }
    System.out.println("planners: " + seen);
    assertThat(seen.keySet())
        .contains(
            "copied REPLICA_LOST",
            "copied TOO_FEW_COPIES",
            "copied DRAINING",
            "removed",
            "removed surplus",
            "rolled MORE_COPIES",
            "rolled DRAINING",
            "rolled RACKS",
            "rolled FEWER_COPIES",
            "copied ONE_RACK",
            "moved DRAINING",
            "moved LEADERS",
            "moved COPIES",
            "sealed WRITER_UNREACHABLE",
            "sealed WRITER_RESTARTED",
            "sealed QUORUM_UNREACHABLE",
            "not writable",
            "unregistered",
            "wiped",
            "stopped what was safe to stop");
  }

  private final class History {
    private final Random random;
    private final Random lateness;
    private final PlacementCluster cluster;

    /// The truth: who has all of which sealed segment.
    private final TreeMap<SegmentId, List<ReplicaId>> whole = new TreeMap<>();

    private int nextTopic = 1;
    private int nextStore = 1_000;
    private int nodes;

    History(long seed) {
      random = new Random(seed);
      lateness = new Random(seed);
      nodes = 3 + random.nextInt(3);
      boolean hasRacks = random.nextBoolean();
      String[] racks = new String[nodes];
      for (int id = 0; id < nodes && hasRacks; id++) {
        racks[id] = "rack-" + id % 3;
      }
      cluster = PlacementCluster.ofRacks(racks);
    }

    void run() {
      topic();
      for (int i = 0; i < EVENTS; i++) {
        event();
        round();
        if (random.nextBoolean()) {
          round();
        }
        MetadataInvariants.checkState(cluster.state);
        checkDoctor();
      }
      for (NodeRecord node : List.copyOf(cluster.state.nodes())) {
        if (!cluster.live.contains(node.id())) {
          cluster.start(node.id().value());
        }
      }
      int rounds = 0;
      while (round()) {
        rounds++;
        assertThat(rounds).as("rounds until nothing is left to do").isLessThan(ROUNDS_MAX);
      }
      checkAtRest();
    }

    private void seen(String what) {
      seen.merge(what, 1, Integer::sum);
    }

    private void topic() {
      int factor = 1 + random.nextInt(3);
      cluster.topic(nextTopic++, 1 + random.nextInt(6), random.nextInt(3) == 0 ? factor : 3);
    }

    private int anyNode() {
      List<NodeRecord> all = List.copyOf(cluster.state.nodes());
      return all.get(random.nextInt(all.size())).id().value();
    }

    private void event() {
      int id = anyNode();
      boolean isLive = cluster.live.contains(node(id));
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> {
          if (isLive && cluster.live.size() > 1) {
            stop(id);
          }
        }
        case 3, 4 -> {
          if (!isLive) {
            cluster.start(id);
          }
        }
        case 5 -> {
          if (!isLive) {
            cluster.gone.add(node(id));
          }
        }
        case 6 -> wipe(id, isLive);
        case 7 -> {
          // A refusal is for the last one that takes copies.
          var _ = cluster.tryApply(new SetDraining(node(id), random.nextInt(3) > 0));
        }
        case 8 -> {
          if (nodes < NODES_MAX) {
            cluster.register(nodes++, nextStore++, 1, random.nextBoolean() ? null : "rack-9");
          }
        }
        case 9 -> {
          if (cluster.state.topicCount() < 5) {
            topic();
          } else {
            cluster.copies(1 + random.nextInt(5), 1 + random.nextInt(3));
          }
        }
        case 10 -> unregister();
        default -> traffic();
      }
    }

    private void stop(int id) {
      fallBehind();
      Diagnosis before = diagnose();
      List<PartitionId> writable = writable();
      cluster.stop(id);
      if (before.safeToStop().contains(node(id))) {
        seen("stopped what was safe to stop");
        List<PartitionId> stuck = new ArrayList<>(stuck());
        stuck.retainAll(writable);
        assertThat(stuck).as("stopped by node %s, which was safe", id).isEmpty();
        forEach(
            (topic, partition, record) -> {
              if (writable.contains(partition)) {
                checkWhole(record.last(), id);
              }
            });
      }
      cluster.late.clear();
    }

    /// One copy of an open segment does not keep up.
    private void fallBehind() {
      List<SegmentRecord> open = new ArrayList<>();
      forEach(
          (topic, id, partition) -> {
            if (isWritten(partition.last())) {
              open.add(partition.last());
            }
          });
      if (!open.isEmpty()) {
        SegmentRecord segment = open.get(lateness.nextInt(open.size()));
        ReplicaId copy = segment.replicas().get(lateness.nextInt(segment.replicas().size()));
        cluster.late.put(copy.node(), new TreeSet<>(List.of(segment.id())));
      }
    }

    /// Without a node that was safe to stop, its segments go on, or can be sealed, with copies that
    /// have everything.
    private void checkWhole(SegmentRecord last, int stopped) {
      LivenessView livenessView = cluster.livenessView();
      int whole = 0;
      boolean isConcerned = false;
      for (ReplicaId copy : last.replicas()) {
        isConcerned |= copy.node().equals(node(stopped));
        whole += livenessView.isGood(copy) && !isLate(last, copy) ? 1 : 0;
      }
      int recoveryQuorum = last.replicas().size() - last.ackQuorum() + 1;
      if (isConcerned) {
        assertThat(whole)
            .as("copies of %s that keep up without node %s", last, stopped)
            .isGreaterThanOrEqualTo(Math.min(last.ackQuorum(), recoveryQuorum));
      }
    }

    private boolean isLate(SegmentRecord segment, ReplicaId copy) {
      SortedSet<SegmentId> late = cluster.late.get(copy.node());
      return late != null && late.contains(segment.id());
    }

    private List<PartitionId> writable() {
      List<PartitionId> writable = new ArrayList<>();
      forEach(
          (topic, id, partition) -> {
            if (isWritten(partition.last())) {
              writable.add(id);
            }
          });
      return writable;
    }

    private boolean isWritten(SegmentRecord last) {
      LivenessView livenessView = cluster.livenessView();
      return last.state() instanceof SegmentState.Open
          && livenessView.isWriterRegistered(last)
          && livenessView.isLive(last.writer().node())
          && livenessView.goodOf(last.replicas()) >= last.ackQuorum();
    }

    private List<PartitionId> stuck() {
      return diagnose().findings().stream()
          .filter(finding -> finding.kind() == Finding.Kind.NOT_WRITABLE)
          .flatMap(finding -> finding.partitions().stream())
          .toList();
    }

    private Diagnosis diagnose() {
      return Doctor.examine(cluster.livenessView(), List.of(), cluster.status());
    }

    /// Only while enough others hold everything: what is wiped beyond that is lost, and no
    /// planner's matter.
    private void wipe(int id, boolean isLive) {
      boolean isNeeded = false;
      for (List<ReplicaId> holders : whole.values()) {
        isNeeded |=
            holders.stream().anyMatch(holder -> holder.node().equals(node(id)))
                && holders.stream().filter(holder -> isSafe(holder, id)).count() < 1;
      }
      for (TopicRecord topic : cluster.state.topics()) {
        for (PartitionRecord partition : topic.partitions()) {
          SegmentRecord last = partition.last();
          int recoveryQuorum = last.replicas().size() - last.ackQuorum() + 1;
          isNeeded |=
              last.replicas().stream().anyMatch(replica -> replica.node().equals(node(id)))
                  && last.replicas().stream().filter(replica -> isSafe(replica, id)).count()
                      < recoveryQuorum;
        }
      }
      if (!isNeeded && !isLive) {
        seen("wiped");
        cluster.gone.remove(node(id));
        cluster.register(id, nextStore++, 1, cluster.record(id).rack());
      }
    }

    private boolean isSafe(ReplicaId replica, int wiped) {
      return !replica.node().equals(node(wiped)) && cluster.livenessView().isRegistered(replica);
    }

    private void unregister() {
      for (NodeRecord node : cluster.state.nodes()) {
        if (node.isDraining() && cluster.state.load(node.id()).equals(NodeLoad.NONE)) {
          if (cluster.tryApply(new UnregisterNode(node.id())) == null) {
            seen("unregistered");
            cluster.live.remove(node.id());
            cluster.gone.remove(node.id());
          }
          return;
        }
      }
    }

    private void traffic() {
      forEach(
          (topic, id, partition) -> {
            if (isWritten(partition.last()) && random.nextInt(3) == 0) {
              roll(id, holders(partition.last()));
            }
          });
    }

    private interface OfPartition {
      void accept(TopicRecord topic, PartitionId id, PartitionRecord partition);
    }

    private void forEach(OfPartition each) {
      for (TopicRecord topic : List.copyOf(cluster.state.topics())) {
        for (PartitionRecord partition : topic.partitions()) {
          each.accept(topic, new PartitionId(topic.id(), partition.index()), partition);
        }
      }
    }

    /// Live replicas; now and then one of them lags.
    private List<ReplicaId> holders(SegmentRecord last) {
      List<ReplicaId> good =
          new ArrayList<>(last.replicas().stream().filter(cluster.livenessView()::isGood).toList());
      if (good.size() > last.ackQuorum() && random.nextInt(4) == 0) {
        good.removeLast();
      }
      return good;
    }

    private boolean roll(PartitionId id, List<ReplicaId> holders) {
      return seal(id, new SuccessorPlanner(cluster.livenessView()).onRoll(id, holders), holders);
    }

    private boolean seal(PartitionId id, NextPlacement next, List<ReplicaId> holders) {
      if (!(next instanceof NextSegment)) {
        return false;
      }
      SegmentRecord last = cluster.last(id);
      long end = last.baseOffset() + random.nextInt(3);
      cluster.seal(id, next, end, holders);
      if (end > last.baseOffset()) {
        whole.put(last.id(), new ArrayList<>(holders));
      }
      return true;
    }

    /// Everybody plans and acts once. Returns whether anything was done.
    private boolean round() {
      boolean isBusy = beginSeals();
      isBusy |= finishSeals();
      isBusy |= repair();
      if (!isBusy) {
        isBusy = balance();
      }
      return isBusy;
    }

    private boolean beginSeals() {
      boolean isBusy = false;
      for (NodeId self : List.copyOf(cluster.live)) {
        List<SealTrigger> due = new ArrayList<>();
        for (SealTrigger trigger :
            SealTriggers.plan(cluster.livenessView(), self, SETTINGS, _ -> true, Set.of())) {
          // Who is slow is not modelled: sealers finish in their round.
          boolean isTurn =
              trigger.delayNanos() == 0
                  || trigger.reason() == SealTrigger.Reason.QUORUM_UNREACHABLE;
          if (isTurn) {
            due.add(trigger);
            seen("sealed " + trigger.reason());
          }
        }
        for (BeginSeals command : SealTriggers.commands(self, due)) {
          cluster.apply(command);
          isBusy = true;
        }
      }
      return isBusy;
    }

    private boolean finishSeals() {
      boolean[] isBusy = {false};
      forEach(
          (topic, id, partition) -> {
            if (partition.last().state() instanceof SegmentState.Sealing sealing
                && cluster.live.contains(sealing.sealer())) {
              isBusy[0] |= finishSeal(id, partition.last());
            } else if (isOnlyCopyBack(partition.last())) {
              // As the node does itself at its start.
              isBusy[0] |=
                  seal(
                      id,
                      new SuccessorPlanner(cluster.livenessView())
                          .onFailure(id, partition.last().replicas()),
                      partition.last().replicas());
            }
          });
      return isBusy[0];
    }

    private boolean isOnlyCopyBack(SegmentRecord last) {
      return last.replicas().size() == 1
          && !cluster.livenessView().isWriterRegistered(last)
          && cluster.livenessView().isGood(last.replicas().getFirst());
    }

    private boolean finishSeal(PartitionId id, SegmentRecord last) {
      List<ReplicaId> good =
          last.replicas().stream().filter(cluster.livenessView()::isGood).toList();
      int recoveryQuorum = last.replicas().size() - last.ackQuorum() + 1;
      if (good.size() < recoveryQuorum) {
        return false;
      }
      SuccessorPlanner planner = new SuccessorPlanner(cluster.livenessView());
      List<ReplicaId> finals = planner.finalReplicas(id, good);
      if (finals.size() < last.ackQuorum()) {
        return false;
      }
      NextPlacement next = planner.onFailure(id, good);
      return seal(id, next, finals);
    }

    private boolean repair() {
      boolean isBusy = false;
      RepairPlan plan = RepairPlan.plan(cluster.livenessView(), BOUNDS, _ -> false);
      TreeSet<SegmentId> touched = new TreeSet<>();
      for (RepairJob job : plan.copies()) {
        assertThat(touched.add(job.segment())).isTrue();
        List<ReplicaId> holders = whole.getOrDefault(job.segment(), new ArrayList<>());
        assertThat(holders).as("sources of %s", job).containsAll(job.sources());
        assertThat(job.sources()).allMatch(cluster.livenessView()::isGood);
        assertThat(holders).doesNotContain(job.target());
        assertThat(cluster.livenessView().isGood(job.target())).isTrue();
        holders.add(job.target());
        cluster.apply(cluster.offer(job));
        holders.remove(job.remove());
        seen("copied " + job.reason());
        isBusy = true;
      }
      for (RepairPlan.Removal removal : plan.removals()) {
        List<ReplicaId> holders =
            whole.getOrDefault(removal.command().segment(), new ArrayList<>());
        boolean couldBeRead =
            removal.command().remove() != null
                && cluster.livenessView().isGood(removal.command().remove());
        cluster.apply(removal.command());
        holders.remove(removal.command().remove());
        int wish =
            java.util.Objects.requireNonNull(
                    cluster.state.topic(removal.command().partition().topic()))
                .copies(cluster.state.takerCount());
        assertThat(holders).hasSizeGreaterThanOrEqualTo(wish);
        if (couldBeRead) {
          assertThat(cluster.livenessView().goodOf(holders)).isGreaterThanOrEqualTo(wish);
        }
        assertThat(cluster.livenessView().isGood(proposerOf(removal, holders))).isTrue();
        seen(removal.isSurplus() ? "removed surplus" : "removed");
        isBusy = true;
      }
      for (RollWanted roll : plan.rolls()) {
        SegmentRecord last = cluster.last(roll.partition());
        assertThat(last.id()).isEqualTo(roll.segment());
        assertThat(roll.writer()).isEqualTo(last.writer().node());
        if (isWritten(last) && roll(roll.partition(), holders(last))) {
          seen("rolled " + roll.why());
          isBusy = true;
        }
      }
      return isBusy;
    }

    private ReplicaId proposerOf(RepairPlan.Removal removal, List<ReplicaId> holders) {
      return holders.stream()
          .filter(holder -> holder.node().equals(removal.proposer()))
          .findFirst()
          .orElseThrow();
    }

    private boolean balance() {
      BalancePlan plan =
          BalancePlan.plan(cluster.livenessView(), new BalancePlan.Settings(2, 20, 4));
      boolean isBusy = false;
      for (BalancePlan.Move move : plan.moves()) {
        SegmentRecord last = cluster.last(move.partition());
        assertThat(last.id()).isEqualTo(move.segment());
        if (isWritten(last)) {
          isBusy |=
              seal(
                  move.partition(),
                  move.next(),
                  last.replicas().stream().filter(cluster.livenessView()::isGood).toList());
          seen("moved " + move.reason());
        }
      }
      return isBusy;
    }

    /// What the doctor says of a partition is what an independent look says.
    private void checkDoctor() {
      TreeSet<PartitionId> stuck = new TreeSet<>(stuck());
      forEach(
          (topic, id, partition) -> {
            if (isWritten(partition.last())) {
              assertThat(stuck).doesNotContain(id);
            } else {
              boolean isTriggered = false;
              for (NodeId self : cluster.live) {
                isTriggered |=
                    SealTriggers.plan(cluster.livenessView(), self, SETTINGS, _ -> false, Set.of())
                        .stream()
                        .anyMatch(trigger -> trigger.partition().equals(id));
              }
              if (stuck.contains(id)) {
                seen("not writable");
                assertThat(isTriggered).as("stuck, and yet to be sealed: %s", id).isFalse();
              } else if (!isOnlyCopyBack(partition.last())) {
                assertThat(isTriggered).as("not stuck, and nobody seals: %s", id).isTrue();
              }
            }
          });
    }

    private void checkAtRest() {
      LivenessView livenessView = cluster.livenessView();
      forEach(
          (topic, id, partition) -> {
            int wish = topic.copies(cluster.state.takerCount());
            SegmentRecord last = partition.last();
            assertThat(isWritten(last)).as("written: %s %s", id, last).isTrue();
            assertThat(last.ackQuorum()).isEqualTo(topic.ackQuorum(cluster.state.takerCount()));
            assertThat(last.replicas()).as("%s", last).hasSize(wish);
            assertThat(last.replicas()).allMatch(livenessView::isGood);
            for (SegmentRecord segment : partition.chain()) {
              if (segment.state() instanceof SegmentState.Sealed sealed) {
                assertThat(sealed.replicas()).hasSize(wish);
                assertThat(sealed.replicas()).allMatch(livenessView::isGood);
                assertThat(whole.get(segment.id())).containsAll(sealed.replicas());
              }
            }
          });
      for (NodeRecord node : cluster.state.nodes()) {
        if (node.isDraining()) {
          assertThat(cluster.state.load(node.id())).isEqualTo(NodeLoad.NONE);
        }
      }
      assertThat(diagnose().isHealthy()).as("%s", diagnose()).isTrue();
      assertThat(diagnose().findings())
          .extracting(Finding::kind)
          .doesNotContain(Finding.Kind.DRAINING);
    }
  }
}
