package io.floe.simulation.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.tiering.Archiver;
import io.floe.consensus.tiering.EvictionPlan;
import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.PointWriter;
import io.floe.consensus.tiering.Sweep;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.TieringRules;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Seals, uploads, evicts and archives a pebibyte of 128 MiB segments, and measures the metadata.
/// The bucket holds the real pages and points, and nothing for a segment.
public final class PebibyteSimulation implements PartitionLeaders {
  public static final long SEGMENT_BYTES = 128L << 20;

  /// 256 partitions seal 1,024 segments in each of 32 rounds.
  public static final Plan FULL = new Plan(256, 1_024, 32);

  private static final int RECORDS = 131_072;
  private static final int ROUNDS_PER_SWEEP = 8;

  /// How much is written.
  ///
  /// @param segments that each partition seals between two restore points
  public record Plan(int partitions, int segments, int rounds) {}

  /// The state after a round.
  ///
  /// @param indexBytes of the pages and points in the bucket
  public record Size(
      long remoteBytes, int chainEntries, int snapshotBytes, int height, long indexBytes) {}

  private final MemoryBucket bucket = new MemoryBucket();
  private final OneNodeMetadata log = new OneNodeMetadata(1, () -> 0, TieringBug.NONE);

  private PebibyteSimulation() {}

  public static void run(Plan plan, Consumer<Size> afterRound) throws TieringException {
    new PebibyteSimulation().fill(plan, afterRound);
  }

  private void fill(Plan plan, Consumer<Size> afterRound) throws TieringException {
    TopicId topic =
        log.create(
            "huge",
            plan.partitions(),
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "0"));
    List<PartitionId> ids =
        IntStream.range(0, plan.partitions())
            .mapToObj(index -> new PartitionId(topic, index))
            .toList();
    PointWriter writer =
        new PointWriter(bucket, log, this, new PointWriter.Settings(1, 1, 1), TieringRules.SAFE);
    for (int round = 1; round <= plan.rounds(); round++) {
      for (PartitionId id : ids) {
        upload(id, plan.segments());
      }
      var _ = writer.write();
      for (PartitionId id : ids) {
        evict(id);
      }
      if (round % ROUNDS_PER_SWEEP == 0) {
        var _ = Sweep.begin(bucket, log, writer, TieringRules.SAFE).delete();
      }
      afterRound.accept(
          new Size(
              ids.stream()
                  .mapToLong(id -> PartitionTiers.of(log.partition(id)).remoteBytes())
                  .sum(),
              log.metadata().segmentCount(),
              log.confirmedMetadata().encodeState().length,
              log.partition(ids.getFirst()).chain().getFirst().remote()
                      instanceof RemoteSegment.Archived root
                  ? root.height()
                  : 0,
              bucket.objects.values().stream().mapToLong(bytes -> bytes.length).sum()));
    }
  }

  private void upload(PartitionId id, int count) throws TieringException {
    List<RemoteSegment.Uploaded> objects = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      log.roll(id, log.partition(id).last().baseOffset() + RECORDS);
      List<SegmentRecord> chain = log.partition(id).chain();
      SegmentRecord segment = chain.get(chain.size() - 2);
      ObjectKey key =
          new ObjectKey(
              log.metadata().clusterId(),
              id,
              segment.id(),
              log.metadata().tiering().sweep(),
              log.random());
      objects.add(
          new RemoteSegment.Uploaded(
              key,
              segment.sealed().digest(),
              SEGMENT_BYTES,
              4_096,
              segment.id().value(),
              segment.id().value(),
              segment.sealed().endOffset(),
              0,
              false));
    }
    for (List<RemoteSegment.Uploaded> batch : TieringCommand.batches(objects)) {
      log.commit(new TieringCommand.CommitUploads(batch));
    }
  }

  private void evict(PartitionId id) throws TieringException {
    MetadataState state = log.metadata();
    List<SegmentRecord> due =
        EvictionPlan.byRetention(
            state,
            Objects.requireNonNull(state.topic(id.topic())),
            log.partition(id),
            new TieringSimulation.HealthyFacts(0),
            TieringRules.SAFE);
    for (List<SegmentRecord> batch : TieringCommand.batches(due)) {
      log.commit(
          new TieringCommand.Evict(
              batch.stream().map(each -> Objects.requireNonNull(each.remote()).key()).toList()));
    }
    var _ = new Archiver(bucket, log, Archiver.Shape.STANDARD).run(id);
  }

  @Override
  public Map<PartitionId, PartitionLeaders.Ends> flush(SortedMap<PartitionId, Long> sealBelow) {
    Map<PartitionId, PartitionLeaders.Ends> ends = new TreeMap<>();
    for (PartitionId id : sealBelow.keySet()) {
      long end = log.partition(id).last().baseOffset();
      ends.put(id, new PartitionLeaders.Ends(end, end));
    }
    return ends;
  }

  @Override
  public byte @Nullable [] groupOffsets(PartitionId partition) {
    return null; // There is no offsets topic.
  }

  @Override
  public void pause() throws TieringException {
    throw new TieringException("a point waits although everything is uploaded");
  }
}
