package io.floe.simulation.cluster.history;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What is wrong with a log is noticed by the sync that commits it, not at the end of a run.
class ClusterHistoryTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);

  private final ClusterHistory history =
      new ClusterHistory(new World<>(1, ClusterFault.class, null), new SegmentTraceWriter(null));
  private MetadataState metadata = MetadataState.EMPTY;
  private SegmentDescription segment;
  private ReplicaFile file;

  @BeforeEach
  void openSegment() {
    run(new MetadataCommand.FoundCluster("test"));
    for (int node = 1; node <= 3; node++) {
      run(
          new MetadataCommand.RegisterNode(
              new NodeRecord(
                  new NodeId(node),
                  new StoreIncarnation(node),
                  new ProcessIncarnation(1),
                  "node",
                  9092,
                  null)));
    }
    run(new MetadataCommand.CreateTopic(PARTITION.topic(), "t", 1, 3, new TreeMap<>()));
    PartitionRecord partition = Objects.requireNonNull(metadata.partition(PARTITION));
    segment = SegmentDescription.of(PARTITION, partition.last());
    file = new ReplicaFile(segment, false);
  }

  private void run(MetadataCommand command) {
    Decision decision = MetadataMachine.decide(metadata, command);
    for (MetadataEvent event : ((Decision.Accepted) decision).events()) {
      MetadataState before = metadata;
      metadata = MetadataMachine.apply(before, event);
      history.entries.metadataChanged(event, before, metadata, List.of());
    }
  }

  /// One record of producer 1.
  private void write(long content, int sequence) {
    StoredBatch batch =
        new StoredBatch(
            content,
            new BatchInfo(BatchHeader.SIZE_BYTES + 10, 1, 0, 1, (short) 0, sequence),
            file.endOffset(),
            segment.epoch());
    history.assigned(segment, segment.writer(), batch);
    file.batches.add(batch);
    file.synced++;
    history.synced(1, new StoreIncarnation(1), file);
  }

  private void syncSecondCopy() {
    history.synced(2, new StoreIncarnation(2), file);
  }

  @Test
  void aSecondCopyOfABatchIsNoticedOnceItIsCommitted() {
    write(7, 0);
    syncSecondCopy();
    write(7, 1);
    assertThatThrownBy(this::syncSecondCopy)
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageStartingWith("I11 NoDuplicate");
  }

  @Test
  void aHighWatermarkAboveTheQuorumIsNoticed() {
    write(7, 0);
    assertThatThrownBy(() -> history.published(segment, 1))
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageStartingWith("I3 AckedOnQuorum");
    syncSecondCopy();
    history.published(segment, 1);
  }

  @Test
  void aMissingSequenceIsNoticedOnceItIsCommitted() {
    write(7, 0);
    write(8, 2);
    assertThatThrownBy(this::syncSecondCopy)
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageStartingWith("I17 ProducerOrder");
  }
}
