package io.floe.simulation.cluster.scale;

import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.Snapshot;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// The size of the metadata on one node.
///
/// @param snapshotBytes compressed, as Raft stores and sends it
/// @param heapBytes the growth of the live heap; meaningless while other threads allocate
public record MetadataSize(int segments, int snapshotBytes, long heapBytes) {
  private static final int SEGMENT_RECORDS_MAX = 1_000_000;

  /// The serial collector leaves some garbage in place in three of four full collections.
  private static final int COLLECTIONS = 4;

  /// Measures a node that restores this state from a snapshot and then applies `rolls` rolls of
  /// every partition. The result has one size before the rolls and one after each round.
  public static List<MetadataSize> measure(ReplicatedMetadata.Frozen frozen, int rolls) {
    Payload snapshot = frozen.encode();
    try {
      return measure(frozen, snapshot, rolls);
    } finally {
      // Both count in the heap before, so they must not be collected meanwhile.
      Reference.reachabilityFence(snapshot);
      Reference.reachabilityFence(frozen);
    }
  }

  private static List<MetadataSize> measure(
      ReplicatedMetadata.Frozen frozen, Payload snapshot, int rolls) {
    long heapBefore = liveHeapBytes();
    MetadataState state = restore(frozen.index(), snapshot);
    Random random = new Random(frozen.index());
    List<MetadataSize> sizes = new ArrayList<>();
    for (int round = 0; round <= rolls; round++) {
      if (round > 0) {
        state = rollAll(state, random);
      }
      long heapBytes = liveHeapBytes() - heapBefore;
      var now = new ReplicatedMetadata.Frozen(frozen.index(), frozen.sessions(), state);
      sizes.add(new MetadataSize(state.segmentCount(), now.encode().sizeBytes(), heapBytes));
    }
    return sizes;
  }

  private static MetadataState restore(long index, Payload snapshot) {
    ReplicatedMetadata restored = new ReplicatedMetadata();
    restored.restore(new Snapshot(index, 1, Membership.NONE, snapshot));
    return restored.state();
  }

  /// Sizes, digests and the order of followers are random, so that the snapshot compresses no
  /// better than a real one.
  private static MetadataState rollAll(MetadataState before, Random random) {
    MetadataState state = before;
    for (TopicRecord topic : before.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        SegmentRecord last = partition.last();
        List<ReplicaId> next = new ArrayList<>(last.replicas());
        Collections.shuffle(next.subList(1, next.size()), random);
        var item =
            new SealAndOpenItem(
                new PartitionId(topic.id(), partition.index()),
                last.id(),
                0,
                last.baseOffset() + 1 + random.nextInt(SEGMENT_RECORDS_MAX),
                random.nextLong(),
                false,
                last.replicas(),
                true,
                last.writer(),
                next,
                last.ackQuorum());
        state = apply(state, new MetadataCommand.SealAndOpen(List.of(item)));
      }
    }
    return state;
  }

  /// Decodes the command as a node does, so that the state shares no objects with its proposer.
  private static MetadataState apply(MetadataState before, MetadataCommand command) {
    Decision decision =
        MetadataMachine.decide(before, CommandCodec.decode(CommandCodec.encode(command)));
    if (!(decision instanceof Decision.Accepted accepted)) {
      throw new IllegalStateException(command + ": " + decision);
    }
    MetadataState state = before;
    for (MetadataEvent event : accepted.events()) {
      state = MetadataMachine.apply(state, event);
    }
    return state;
  }

  private static long liveHeapBytes() {
    long bytes = Long.MAX_VALUE;
    for (int i = 0; i < COLLECTIONS; i++) {
      System.gc();
      bytes =
          Math.min(bytes, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
    }
    return bytes;
  }
}
