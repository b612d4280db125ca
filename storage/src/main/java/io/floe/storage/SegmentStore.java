package io.floe.storage;

import io.floe.model.ClusterClock;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The segment replicas of a node or an embedded log, in one directory or in several. What it
/// promises stands in the section "What a store guarantees" of `docs/internals/replication.md`.
///
/// Thread-safety: any thread, none blocks but [#close()]. Errors: after a failed write or sync
/// every stage and every listener fails with [StoreException.Category#FAILED]; only a new opening
/// helps.
public interface SegmentStore extends AutoCloseable {

  StoreIncarnation incarnation();

  /// `io_uring` or `file_channel`.
  String ioName();

  /// Segments without a footer that were found when the store was opened, verified. They take no
  /// appends before [#resume]: they are to be sealed, deleted, completed or followed further.
  List<RecoveredSegment> recovered();

  /// Nobody asks for [#recovered()] any more: their producer tables leave memory.
  default void forgetRecovered() {}

  /// From now on, no segment is sealed with a write time before this clock's. Retention may go by
  /// that time, also after a clock that was behind has been corrected.
  default void dateSealsBy(ClusterClock clock) {}

  /// Lets the store use a newer format for its journal, as soon as it has recorded that. Releases
  /// that lack the format can no longer open the store. Never lowers the format.
  CompletionStage<Void> raiseJournalFormat(JournalFormat format);

  /// Begins a segment. Cheap: nothing is created before the first append.
  ///
  /// @param producerStateAtBase durable with the segment before its first batch is
  OpenSegment open(SegmentSpec spec, byte[] producerStateAtBase, DurabilityListener listener);

  /// Opens a segment again that was found without a footer, or that a fence created: cuts it at its
  /// durable end and goes on from there. For the follower of a segment whose writer lives, or, when
  /// it is fenced, for recovery writes. A segment that is open already is handed out again, with
  /// the new listener; the old one hears nothing more.
  ///
  /// **The writer of a segment must never call it after a restart**: it may have sent batches that
  /// this store does not know of, and would give their offsets to others. Nothing here can know;
  /// whoever calls it follows the metadata (I2).
  ///
  /// A range in doubt loses its mark when it was written again and is durable. Damaged ranges stay:
  /// they need a [SegmentCopy].
  ///
  /// @throws StoreException DAMAGED when data file or descriptor are lost: only a whole copy helps
  /// @throws IllegalArgumentException when the store does not hold it, or it is sealed
  OpenSegment resume(SegmentId segment, DurabilityListener listener) throws StoreException;

  /// Fences segments: from the call on they take no normal appends and no recovery writes of lower
  /// attempts; then what is in flight is settled, and all fences are made durable together. A
  /// segment that the store does not hold is created empty and fenced, so that a later OPEN finds
  /// it so: [#open] refuses it. A higher attempt replaces, an equal one is answered again, a lower
  /// one is refused.
  ///
  /// @param requests at most one per segment
  /// @return the answers in the order of the requests, when every fence is durable. When it fails,
  ///   no fence may be reported; segments that were open stay fenced in memory. NO_SPACE may be
  ///   tried again; any other failure of the disk has failed the store.
  CompletionStage<List<FenceAnswer>> fence(Collection<FenceRequest> requests);

  /// The fences of segments without a footer, in id order; those made durable and those about to
  /// be.
  List<Fence> fences();

  /// How the store stands with a segment without a footer; null when it is sealed or not here.
  @Nullable ReplicaStatus status(SegmentId segment);

  /// Begins to copy a sealed segment into this store. Cheap: the file is made with the first bytes.
  ///
  /// @throws IllegalStateException when a copy of that segment is under way
  SegmentCopy beginCopy(SegmentSpec spec);

  /// Reads a sealed segment, past the page cache where the file system can, and verifies every
  /// batch, their digest, the footer and its index. Damage is marked durably before the stage
  /// completes: reads there fail from then on. Runs on a thread of its own, one segment after the
  /// other.
  ///
  /// @param bytesPerSecond at most so fast, 1 or more
  /// @return fails with IO when the segment is not here, not sealed or went away meanwhile
  CompletionStage<ScrubResult> verify(SegmentId segment, long bytesPerSecond);

  /// Makes a segment immutable at `endOffset`: drops what lies beyond, writes the footer (indexes,
  /// producer table, digest, length), syncs. A segment without a record leaves no file. Idempotent.
  /// The stage completes when the footer is durable; a seal that a crash cuts short is done again
  /// from [#recovered()]. A segment that is short refuses with IO and stays as it is, to be
  /// completed by recovery writes or replaced by a copy. Its fence goes, and its mark of doubt,
  /// once the footer is durable.
  CompletionStage<Void> seal(SegmentId segment, long endOffset, byte[] producerState);

  /// Forgets a segment and recycles or frees its file after the last slice of it was closed.
  /// Idempotent. A copy of it that is on its way fails when it is finished.
  CompletionStage<Void> delete(SegmentId segment);

  /// Producer table that the footer of a sealed segment holds. Reads the disk on the calling
  /// thread. A footer that stays unreadable for some seconds counts as damaged.
  CompletionStage<byte[]> producerState(SegmentId segment);

  /// Producer table of a [#seal] that has not completed yet; null if there is none. A seal may wait
  /// for seconds during a failover.
  default byte @Nullable [] producerStateOfPendingSeal(SegmentId segment) {
    return null;
  }

  /// Producer table at the base of a segment without a footer, as it was given when the segment was
  /// opened, or fenced before that. May read the disk on the calling thread.
  CompletionStage<byte[]> producerStateAtBase(SegmentId segment);

  /// Every segment that the store holds, in id order.
  List<SegmentId> segments();

  /// Whether [#segments()] has it.
  boolean holds(SegmentId segment);

  /// What every segment takes: a sealed one its file, another one the batches that are durable.
  /// Asks the file system: call it on a thread that may block.
  ///
  /// Units: bytes.
  Map<SegmentId, Long> sizes();

  /// One value of [#sizes()]; null if the store does not hold the segment.
  default @Nullable Long size(SegmentId segment) {
    return sizes().get(segment);
  }

  /// Bytes that the disk of [#directory()] can still take. Asks the file system: call it on a
  /// thread that may block.
  long usableBytes() throws IOException;

  /// Why segments that are written to cannot grow, as on a full disk; null while none waits for
  /// room.
  default @Nullable String shortage() {
    return null;
  }

  /// Reads only memory.
  StoreStatistics statistics();

  /// The store's directory. Of several, the one with the most room, which takes the next copy.
  Path directory();

  /// The directory of the journal that belongs to [#directory()], which may be that one.
  default Path journalDirectory() {
    return directory();
  }

  /// Whether a probing write has been in flight for seconds. A store whose journal is on another
  /// volume probes both, because commits do not notice that the segments' volume hangs. Reads only
  /// memory.
  default boolean isProbeOverdue() {
    return false;
  }

  /// Each directory of the store.
  default List<StoreDisk> disks() {
    return List.of(new StoreDisk(this, false));
  }

  /// The directory that holds a segment; [#directory()] if none does.
  default Path directoryOf(SegmentId segment) {
    return disks().stream()
        .map(StoreDisk::store)
        .filter(part -> part.holds(segment))
        .findFirst()
        .orElse(this)
        .directory();
  }

  /// Unsealed segments in a directory that is full or is being emptied, while another has room.
  /// Their writers should roll them.
  default List<SegmentSpec> stranded() {
    return List.of();
  }

  SegmentReads reads();

  /// Finishes what is in flight and closes. Open segments stay without a footer and are found by
  /// the next opening; here they take nothing any more, and their listeners hear that they failed.
  @Override
  void close();
}
