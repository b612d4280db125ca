package io.floe.simulation.cluster.history;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.List;
import java.util.Objects;

/// Checks what producers and consumers are told against the [ClusterHistory].
public final class ClientChecks {

  private final ClusterHistory history;
  private int acks;
  private int reads;

  ClientChecks(ClusterHistory history) {
    this.history = history;
  }

  public int acks() {
    return acks;
  }

  public int reads() {
    return reads;
  }

  /// A producer is told that nobody knows whether its content is in the log.
  public void unknown(SegmentDescription segment, long content) {
    history.of(segment.partition()).unknown.put(content, segment.id());
  }

  /// A producer is told that its content is at this offset.
  public void acked(SegmentDescription segment, long content, long baseOffset, int records) {
    acks++;
    long startOffset = history.of(segment.partition()).startOffset;
    if (startOffset > 0 && baseOffset < startOffset) {
      return; // A duplicate of a batch from before the recovery.
    }
    SegmentHistory owner = ownerOf(segment.partition(), baseOffset, segment);
    StoredBatch stored = owner.assigned.get(baseOffset);
    long end = baseOffset + records;
    ClusterHistory.check(
        stored != null && stored.content() == content,
        "I16 AckTruth",
        "content %s is acked at %s, where the log has %s",
        content,
        baseOffset,
        stored);
    SegmentState.Sealed sealed = owner.sealed;
    ClusterHistory.check(
        sealed == null || end <= sealed.endOffset(),
        "I5 NoAckPastSeal",
        "content %s is acked to %s in segment %s that was sealed at %s",
        content,
        end,
        owner.description.id(),
        sealed);
    ClusterHistory.check(
        sealed != null || end <= owner.committed(),
        "I3 AckedOnQuorum",
        "content %s is acked to %s, synced on the quorum is %s of %s",
        content,
        end,
        owner.committed(),
        owner.syncedEnds);
    PartitionHistory partition = history.of(segment.partition());
    Long before = partition.ackedOffsets.get(content);
    if (before != null && before != baseOffset) {
      ClusterHistory.check(
          Objects.requireNonNull(stored).info().producerId() == BatchHeader.NO_PRODUCER_ID,
          "I11 NoDuplicate",
          "content %s is acked at %s and at %s",
          content,
          before,
          baseOffset);
      history.world.count(ClusterFault.RETRY_APPENDED_AGAIN);
    }
    partition.ackedOffsets.put(content, baseOffset);
    SegmentId unknownIn = partition.unknown.remove(content);
    if (unknownIn != null && !unknownIn.equals(segment.id())) {
      history.outcome(ClusterOutcome.UNKNOWN_BATCH_ACKED_LATER);
    }
    owner.ackedEnd = Math.max(owner.ackedEnd, end);
    partition.exposedEnd = Math.max(partition.exposedEnd, end);
  }

  /// Where the log of a partition has a content; -1 when it has not.
  public long placeOf(SegmentDescription newest, long content) {
    // A copy, because ownerOf adds the newest segment if it has no history yet.
    for (SegmentHistory segment : List.copyOf(history.segments.values())) {
      if (segment.description.partition().equals(newest.partition())) {
        for (StoredBatch batch : segment.assigned.values()) {
          // What was assigned past a seal is in no log.
          if (batch.content() == content
              && ownerOf(newest.partition(), batch.baseOffset(), newest) == segment) {
            return batch.baseOffset();
          }
        }
      }
    }
    return -1;
  }

  /// The segment of a partition in which an offset lies: a duplicate may be of an older one.
  private SegmentHistory ownerOf(PartitionId partition, long offset, SegmentDescription newest) {
    SegmentHistory owner = history.of(newest);
    if (offset >= newest.baseOffset()) {
      return owner;
    }
    for (SegmentHistory segment : history.segmentsOf(partition)) {
      SegmentState.Sealed sealed = segment.sealed;
      if (sealed != null
          && offset >= segment.description.baseOffset()
          && offset < sealed.endOffset()) {
        owner = segment;
      }
    }
    return owner;
  }

  public void read(SegmentDescription segment, StoredBatch batch) {
    reads++;
    if (batch.baseOffset() < history.of(segment.partition()).startOffset) {
      return;
    }
    SegmentHistory of = history.of(segment);
    if (of.isOutput) {
      ClusterHistory.check(
          of.isSwappedIn && batch.equals(of.assigned.get(batch.baseOffset())),
          "I9 ReadStable",
          "%s is not of the committed output %s",
          batch,
          segment.id());
      return;
    }
    SegmentState.Sealed sealed = of.sealed;
    long limit = sealed == null ? of.committed() : sealed.endOffset();
    ClusterHistory.check(
        batch.endOffset() <= limit,
        "I10 ReadBelowHW",
        "read to %s of segment %s, committed is %s",
        batch.endOffset(),
        segment.id(),
        limit);
    PartitionHistory partition = history.of(segment.partition());
    partition.log.checkThere("I9 ReadStable", batch.baseOffset(), batch.content());
    Long before = partition.readContents.put(batch.baseOffset(), batch.content());
    ClusterHistory.check(
        before == null || before == batch.content(),
        "I9 ReadStable",
        "offset %s was read as %s and as %s",
        batch.baseOffset(),
        before,
        batch.content());
    of.exposedEnd = Math.max(of.exposedEnd, batch.endOffset());
    partition.exposedEnd = Math.max(partition.exposedEnd, batch.endOffset());
  }

  /// A consumer is told that nothing will ever be at an offset as the log is now.
  public void outOfRange(PartitionId partition, long offset, long exposedWhenAsked) {
    ClusterHistory.check(
        offset > exposedWhenAsked || offset < logStart(partition),
        "I20 ValidOffset",
        "offset %s is out of range, exposed was %s",
        offset,
        exposedWhenAsked);
  }

  private long logStart(PartitionId id) {
    PartitionRecord record = history.newest.partition(id);
    return record == null ? 0 : record.logStartOffset();
  }

  /// A consumer at an offset is told to go on at another one.
  public void crossed(PartitionId id, long offset, long toOffset) {
    ClusterHistory.check(
        Objects.requireNonNull(history.newest.partition(id)).gaps().stream()
            .anyMatch(gap -> MetadataChecks.isIn(gap, offset) && gap.toOffset() == toOffset),
        "I8 ChainContiguous",
        "sent from %s to %s, where no gap is on record",
        offset,
        toOffset);
    history.outcome(ClusterOutcome.CONSUMER_CROSSED_THE_GAP);
  }
}
