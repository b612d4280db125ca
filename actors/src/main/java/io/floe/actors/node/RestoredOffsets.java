package io.floe.actors.node;

import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.Compression;
import io.floe.model.group.GroupExports;
import io.floe.model.group.OffsetsExport;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// Writes the progress of groups into a new store, as one sealed segment for each partition of the
/// coordinators' topics. The coordinators load them before they serve any group.
final class RestoredOffsets {
  private static final int BATCH_BYTES = 512 << 10;

  private RestoredOffsets() {}

  /// @param state the point's metadata, which the segments follow
  static void write(StoppedStore store, MetadataState state, GroupExports groups, long timestamp)
      throws IOException, StoreException {
    TopicRecord offsets = state.topic(TopicNames.GROUP_OFFSETS);
    TopicRecord shares = state.topic(TopicId.SHARE_GROUP_STATE);
    if (offsets != null) {
      write(store, state, offsets, groups.offsets(), 0, timestamp);
      if (shares != null) {
        write(store, state, shares, groups.shareStates(), offsets.partitions().size(), timestamp);
      }
    }
  }

  /// @param used how many segment ids and epochs are taken
  private static void write(
      StoppedStore store,
      MetadataState state,
      TopicRecord topic,
      Map<Integer, byte[]> exports,
      int used,
      long timestamp)
      throws IOException, StoreException {
    for (PartitionRecord partition : topic.partitions()) {
      int index = partition.index();
      byte[] exported = exports.get(index);
      List<OffsetsExport.Commit> commits =
          exported == null ? List.of() : OffsetsExport.decode(exported);
      if (!commits.isEmpty()) {
        long base = Math.max(partition.logStartOffset(), partition.last().baseOffset());
        SegmentSpec spec =
            new SegmentSpec(
                new SegmentId(state.nextSegmentId() + used + index),
                new PartitionId(topic.id(), index),
                base,
                state.nextEpoch() + used + index,
                false);
        write(store, spec, commits, timestamp);
      }
    }
  }

  private static void write(
      StoppedStore store, SegmentSpec spec, List<OffsetsExport.Commit> commits, long timestamp)
      throws IOException, StoreException {
    List<ByteBuffer> batches = new ArrayList<>();
    long offset = spec.baseOffset();
    long digest = ChainDigest.start(spec.id().value());
    Iterator<OffsetsExport.Commit> left = commits.iterator();
    while (left.hasNext()) {
      BatchBuilder builder =
          new BatchBuilder(Compression.NONE, BATCH_BYTES).begin(offset).epoch(spec.epoch());
      while (left.hasNext() && builder.sizeBytes() < BATCH_BYTES) {
        OffsetsExport.Commit commit = left.next();
        builder.append(timestamp, ByteBuffer.wrap(commit.key()), ByteBuffer.wrap(commit.value()));
      }
      ByteBuffer batch = builder.build().slice();
      digest =
          ChainDigest.next(
              digest, offset, spec.epoch(), batch.remaining(), BatchHeader.crc(batch, 0));
      offset = BatchHeader.nextOffset(batch, 0);
      batches.add(batch);
    }
    ProducerState producers = new ProducerState();
    producers.passOver(offset);
    store.add(spec, batches, offset, digest, producers.encode());
  }
}
