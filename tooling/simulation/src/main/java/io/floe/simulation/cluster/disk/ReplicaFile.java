package io.floe.simulation.cluster.disk;

import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.batch.ChainDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A segment's file in a store, with its tail journal, marks, fence and footer: what was written,
/// and how much of that is synced.
public final class ReplicaFile {
  public final SegmentDescription segment;

  /// Whether it is the output of a rewrite.
  public final boolean isRewritten;

  public final List<StoredBatch> batches = new ArrayList<>();

  /// Base offsets of batches whose bytes are torn or flipped.
  public final TreeSet<Long> bad = new TreeSet<>();

  /// Those of them that a loss of power tore before their sync had ended.
  public final TreeSet<Long> torn = new TreeSet<>();

  /// Batches that are durable: on the disk for good, or, of a segment that is synced later,
  /// written.
  public int synced;

  /// Of those, what a loss of power leaves for certain.
  int safe;

  /// Whether the power went and the store was not opened since.
  public boolean wasPowerLost;

  /// Batches of the group that is on its way.
  int group;

  /// The tail journal: end of the last group that it names, and where that group began.
  public long journalEnd;

  long journalGroupBase;

  /// The producer table at the base; of a rewritten segment, that at the end.
  public byte @Nullable [] table;

  public boolean isTableSynced;
  boolean isNamed;

  /// Attempt of the fence: on the disk, and asked for.
  public long fence;

  public long fenceWanted;
  boolean isFenceInGroup;
  boolean isTableInGroup;

  /// Persistent marks: [E, recordedEnd) was perhaps acked.
  public long recordedEnd;

  public List<OffsetRange> damaged = List.of();
  public List<OffsetRange> inDoubt = List.of();

  /// Footer, when there is one.
  public long sealedEnd = -1;

  public ReplicaFile(SegmentDescription segment, boolean isRewritten) {
    this.isRewritten = isRewritten;
    this.segment = segment;
    journalEnd = segment.baseOffset();
    journalGroupBase = segment.baseOffset();
    recordedEnd = segment.baseOffset();
  }

  public boolean isSealed() {
    return sealedEnd >= 0;
  }

  public long endOf(int count) {
    return count == 0 ? segment.baseOffset() : batches.get(count - 1).endOffset();
  }

  public long endOffset() {
    return endOf(batches.size());
  }

  public long syncedEnd() {
    return endOf(synced);
  }

  public long digestOf(int count) {
    long digest = ChainDigest.start(segment.id().value());
    for (int i = 0; i < count; i++) {
      digest = batches.get(i).digestAfter(digest);
    }
    return digest;
  }

  /// Batches that end at or before an offset.
  public int countTo(long offset) {
    int count = 0;
    while (count < batches.size() && batches.get(count).endOffset() <= offset) {
      count++;
    }
    return count;
  }

  /// End of what is synced and can be read from the base on.
  public long readableSyncedEnd() {
    int count = 0;
    while (count < synced && !bad.contains(batches.get(count).baseOffset())) {
      count++;
    }
    return endOf(count);
  }

  public long sizeBytes() {
    long bytes = 0;
    for (StoredBatch batch : batches) {
      bytes += batch.info().sizeBytes();
    }
    return bytes;
  }

  public void cut(int count) {
    batches.subList(count, batches.size()).clear();
    synced = Math.min(synced, count);
    safe = Math.min(safe, count);
    group = Math.min(group, count);
    long end = endOffset();
    bad.removeIf(offset -> offset >= end);
    torn.retainAll(bad);
  }

  /// Producer table at an offset of this file, replayed from the one at its base. A rewritten
  /// segment has only that at its end.
  public ProducerState tableAt(long offset) {
    if (table == null) {
      throw new AssertionError("no table in " + this);
    }
    ProducerState at = ProducerState.decode(table);
    if (isRewritten) {
      return at;
    }
    for (StoredBatch batch : batches) {
      if (batch.endOffset() <= offset) {
        at.replay(batch.info(), batch.baseOffset());
      }
    }
    return at;
  }

  /// The table in the footer, or null if this replica is not sealed and sound.
  public byte @Nullable [] tableAtEnd() {
    return isSealed() && table != null && bad.isEmpty() ? tableAt(sealedEnd).encode() : null;
  }

  @Override
  public String toString() {
    return "file of "
        + segment.id()
        + " ["
        + segment.baseOffset()
        + ", "
        + endOffset()
        + ") synced "
        + syncedEnd()
        + " journal "
        + journalEnd
        + (bad.isEmpty() ? "" : " bad " + bad)
        + (isSealed() ? " sealed " + sealedEnd : "");
  }
}
