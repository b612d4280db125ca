package io.floe.consensus.metadata.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/// How many final replicas a segment with an ack quorum of 2 needs.
class SealDecisionTest {
  private final MetadataFixture fixture = MetadataFixture.ofNodes(3);
  private final PartitionId partition = new PartitionId(fixture.createTopic(1, "t", 1, 3).id(), 0);
  private final SegmentRecord segment = fixture.partition(partition).last();

  private void raiseTo(FeatureLevel level) {
    fixture.accept(RaiseFeatureLevel.supportedByAll(fixture.state, level));
  }

  private void beginSeal() {
    fixture.accept(
        new BeginSeals(
            segment.writer().node(), List.of(new BeginSealItem(partition, segment.id(), 0))));
  }

  private MetadataCommand seal(long attempt, int finalReplicas) {
    return fixture.seal(
        new SealAndOpenItem(
            partition,
            segment.id(),
            attempt,
            5,
            99,
            false,
            segment.replicas().subList(0, finalReplicas),
            false,
            segment.writer(),
            segment.replicas(),
            segment.ackQuorum()));
  }

  @Test
  void aSealOnFailureNeedsOneFinalReplicaFromFeatureLevel6() {
    raiseTo(FeatureLevel.CLUSTER_SETTINGS);
    beginSeal();
    assertThat(fixture.refuse(seal(1, 0)).message()).contains("fewer than the 1");
    fixture.accept(seal(1, 1));
    assertThat(fixture.partition(partition).chain().getFirst().holders())
        .isEqualTo(segment.replicas().subList(0, 1));
  }

  @Test
  void aSealOnFailureNeedsTheAckQuorumBelowFeatureLevel6() {
    raiseTo(FeatureLevel.COMPACTION);
    beginSeal();
    assertThat(fixture.refuse(seal(1, 1)).message()).contains("fewer than the 2");
  }

  @Test
  void aPlannedRollAlwaysNeedsTheAckQuorum() {
    raiseTo(FeatureLevel.CLUSTER_SETTINGS);
    assertThat(fixture.refuse(seal(0, 1)).message()).contains("fewer than the 2");
  }
}
