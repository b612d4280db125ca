package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static io.floe.consensus.placement.PlacementCluster.topicId;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Three nodes that each lead one partition, seen from the leader of the first.
class SealCandidatesTest {
  private static final PartitionId OWN = partition(1, 0);
  private static final PartitionId OTHER = partition(1, 1);
  private static final PartitionId THIRD = partition(1, 2);

  private final PlacementCluster cluster = PlacementCluster.of(3);
  private final NodeId self = node(0);
  private final SealCandidates candidates = new SealCandidates(self);
  private final Set<SegmentId> damaged = new TreeSet<>();

  @BeforeEach
  void scanAHealthyCluster() {
    cluster.topic(1, 3, 3);
    assertThat(cluster.writerOf(OWN)).isEqualTo(self.value());
    assertThat(find()).isEmpty();
  }

  @Test
  void findsThePartitionsOfANodeThatGoesDownUntilItReturns() {
    cluster.stop(cluster.writerOf(OTHER));
    assertThat(find()).containsExactly(OTHER);
    cluster.live.add(node(cluster.writerOf(OTHER)));
    assertThat(find()).isEmpty();
  }

  @Test
  void findsItsOwnPartitionOnceItHasNoAckQuorum() {
    cluster.stop(cluster.writerOf(OTHER));
    cluster.stop(cluster.writerOf(THIRD));
    assertThat(find()).containsExactly(OWN, OTHER, THIRD);
  }

  @Test
  void findsThePartitionsOfANodeThatRestartsOrIsWipedWithoutGoingDown() {
    var restarted = cluster.record(cluster.writerOf(OTHER));
    var wiped = cluster.record(cluster.writerOf(THIRD));
    cluster.onEntry = candidates::applied;
    cluster.start(restarted.id().value());
    assertThat(find()).containsExactly(OTHER);
    cluster.register(wiped.id().value(), 999, wiped.process().value(), null);
    assertThat(find()).containsExactly(OTHER, THIRD);
  }

  @Test
  void findsADamagedReplica() {
    damaged.add(cluster.last(OTHER).id());
    assertThat(find()).containsExactly(OTHER);
  }

  @Test
  void followsSealsFromTheirBeginningToTheirEnd() {
    cluster.onEntry = candidates::applied;
    cluster.apply(new MetadataCommand.BeginSeal(OTHER, cluster.last(OTHER).id(), self));
    assertThat(find()).containsExactly(OTHER);
    cluster.apply(
        new MetadataCommand.BeginSeals(
            self, List.of(new BeginSealItem(THIRD, cluster.last(THIRD).id(), 0))));
    assertThat(find()).containsExactly(OTHER, THIRD);
    cluster.apply(new MetadataCommand.SealAndOpen(List.of(seal(OTHER, 1, self))));
    assertThat(find()).containsExactly(THIRD);
    cluster.apply(new MetadataCommand.DeleteTopic(topicId(1)));
    assertThat(find()).isEmpty();
  }

  @Test
  void findsNewSegmentsWhoseWriterIsDown() {
    NodeId down = node(cluster.writerOf(OTHER));
    cluster.stop(down.value());
    assertThat(find()).containsExactly(OTHER);
    cluster.onEntry = candidates::applied;

    cluster.apply(new MetadataCommand.SealAndOpen(List.of(seal(OWN, 0, down))));
    assertThat(find()).containsExactly(OWN, OTHER);
    cluster.apply(new MetadataCommand.CreateTopic(topicId(2), "new", 3, 3, new TreeMap<>()));
    assertThat(find()).hasSize(3);
    cluster.apply(new MetadataCommand.CreatePartitions(topicId(2), 3, 6));
    assertThat(find()).hasSize(4);
  }

  @Test
  void scansAgainAfterAnEntryThatItMissed() {
    cluster.apply(new MetadataCommand.BeginSeal(OTHER, cluster.last(OTHER).id(), self));
    cluster.onEntry = candidates::applied;
    cluster.apply(new MetadataCommand.BeginSeal(THIRD, cluster.last(THIRD).id(), self));
    assertThat(find()).containsExactly(OTHER, THIRD);
  }

  @Test
  void scansAgainAfterMoreChangesThanItTracks() {
    cluster.onEntry = candidates::applied;
    cluster.apply(new MetadataCommand.BeginSeal(OTHER, cluster.last(OTHER).id(), self));
    cluster.topic(2, SealCandidates.TRACKED_MAX, 3);
    assertThat(find()).containsExactly(OTHER);
  }

  @Test
  void doesNotScanWhileItHasFollowedEveryEntry() {
    // The events name another partition than the one that changed, which only a scan would notice.
    var unreported = new MetadataCommand.BeginSeal(OTHER, cluster.last(OTHER).id(), self);
    var reported = new MetadataCommand.BeginSeal(THIRD, cluster.last(THIRD).id(), self);
    var events = ((Decision.Accepted) MetadataMachine.decide(cluster.state, reported)).events();
    cluster.apply(unreported);
    candidates.applied(cluster.state, events);
    assertThat(candidates.find(cluster.livenessView(), damaged)).isEmpty();
  }

  private SealAndOpenItem seal(PartitionId id, long attempt, NodeId writer) {
    SegmentRecord last = cluster.last(id);
    List<ReplicaId> replicas = last.replicas();
    return new SealAndOpenItem(
        id,
        last.id(),
        attempt,
        last.baseOffset() + 1,
        7,
        false,
        replicas,
        false,
        cluster.record(writer.value()).writer(),
        replicas,
        2);
  }

  /// Also checks that a scan of all partitions finds the same.
  private Collection<PartitionId> find() {
    Collection<PartitionId> found = candidates.find(cluster.livenessView(), damaged);
    assertThat(found)
        .containsExactlyInAnyOrderElementsOf(
            SealCandidates.scan(cluster.livenessView(), self, damaged));
    return found;
  }
}
