package io.floe.storage.write;

import io.floe.storage.SegmentSpec;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.TailRecord;
import io.floe.storage.format.TailRecord.Kind;
import io.floe.storage.io.AlignedMemory;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Where the bytes of a segment are, and which journal records and file writes come next.
///
/// Appended bytes become durable by one of two routes. Small appends go into a journal record, and
/// a later *flush* writes them to the data file. Large ones *bypass* the journal: a flush writes
/// them at once, and only then a record names the new end.
///
/// A flush rewrites the file's last block, and a torn write can destroy the bytes that were there.
/// So the first record of a segment in each generation of the journal has an image of that block.
///
/// A busy segment that is synced later is *streaming*: its appends of more than a block bypass the
/// journal too, except while its file is being synced. Their records have no image, because the
/// block has nothing synced to lose. After a sync, an image comes before the next write.
///
/// Thread-safety: guarded by the lock of the owning [SegmentTail]. The store thread may read the
/// ends without it, and any thread [#durable()].
final class CommitState {
  /// An image of older bytes is synced before their block is rewritten.
  static final long IMAGE_DELAY_NANOS = 100_000_000;

  private final SegmentSpec spec;

  /// Reported to the listener: synced or, for a segment that is synced later, written.
  private volatile SegmentEnd durable;

  /// The last end whose journal record is synced.
  private SegmentEnd journalSynced;

  /// The last end whose last block the journal has, and the last of those whose record is synced.
  private SegmentEnd imaged;

  private SegmentEnd imageSynced;

  private SegmentEnd written;
  private SegmentEnd fileSynced;

  /// The bytes before this end have a route.
  private SegmentEnd routed;

  /// Whether the bytes after [#routed] wait for a flush that bypasses the journal.
  private boolean wantsBypass;

  /// Whether they are too many for a record.
  private boolean needsBypass;

  private boolean isStreaming;

  /// The end of the running flush, if any.
  private @Nullable SegmentEnd flushEnd;

  private boolean isBypassing;

  /// The generation of the last record, not counting carried ones.
  private long recordedGeneration = -1;

  private long recordedNanos;

  /// Whether a caller relies on a last block that has no image yet.
  private volatile boolean isSettled;

  // The running commit group. It may put a base record, which has the last block at `groupStart`,
  // and then a record of the bytes up to `groupEnd`.
  private @Nullable SegmentEnd groupEnd;
  private SegmentEnd groupStart;
  private boolean hasBaseRecord;
  private boolean hasImage;

  CommitState(SegmentSpec spec, SegmentEnd start) {
    this.spec = spec;
    durable = start;
    journalSynced = start;
    imaged = start;
    imageSynced = start;
    written = start;
    fileSynced = start;
    groupStart = start;
    routed = start;
  }

  SegmentEnd durable() {
    return durable;
  }

  long writtenPosition() {
    return written.position();
  }

  /// The durable bytes before this position are synced in the data file.
  long syncedPosition() {
    return Math.min(fileSynced.position(), durable.position());
  }

  /// The durable bytes that only the journal has.
  long journaledBytes() {
    return Math.max(0, durable.position() - written.position());
  }

  /// Memory before this position is needed only by readers.
  long evictablePosition() {
    return Math.min(written.position(), durable.position());
  }

  /// Whether the data file depends on the journal: it lacks bytes, or is not synced.
  boolean isDirty() {
    return fileSynced.position() < furthest().position();
  }

  /// A caller waits for what is durable to survive a power loss, so the next image is synced.
  void settle() {
    isSettled = imaged.position() < durable.position();
  }

  /// Whether durable bytes are neither in the journal nor synced in the file.
  boolean hasUnsyncedWrites() {
    return fileSynced.position() < written.position();
  }

  boolean isInGroup() {
    return groupEnd != null;
  }

  boolean isFlushing() {
    return flushEnd != null;
  }

  boolean wantsBypass() {
    return wantsBypass;
  }

  private SegmentEnd furthest() {
    return written.position() > durable.position() ? written : durable;
  }

  /// Chooses the bypass if more bytes lack a route than a record may have, or more offsets than
  /// recovery doubts for a lost frame. Returns whether that is news.
  boolean appended(long offset, long position, int recordBytesMax) {
    long sizeBytes = position - routed.position();
    needsBypass |=
        sizeBytes > recordBytesMax || offset - routed.offset() > SegmentTail.UNSYNCED_RECORDS_MAX;
    boolean isSyncing = isFlushing() && !isBypassing;
    boolean isStreamed = isStreaming && !isSyncing && sizeBytes > Disk.BLOCK_BYTES;
    boolean isNews = (needsBypass || isStreamed) && !wantsBypass;
    wantsBypass |= isNews;
    return isNews;
  }

  /// Only for a segment that is synced later, in the write-ahead format.
  void streaming(boolean isOn) {
    isStreaming = isOn;
  }

  // Commit groups.

  /// The size of the records that [#beginGroup] would lead to; 0 if there are none.
  int recordBytes(long appendedPosition, long generation) {
    long start = furthest().position();
    long newBytes = takesAppends() ? appendedPosition - start : 0;
    long sizeBytes = newBytes == 0 ? 0 : TailRecord.HEADER_BYTES + newBytes;
    if (needsBaseRecord(newBytes, generation)) {
      sizeBytes += TailRecord.HEADER_BYTES;
      sizeBytes += needsImage(newBytes, generation) ? start % Disk.BLOCK_BYTES : 0;
    }
    return (int) sizeBytes;
  }

  /// Whether new bytes go into the journal, and so wait for no flush.
  boolean takesAppends() {
    return !wantsBypass && !isBypassing;
  }

  private boolean needsBaseRecord(long newBytes, long generation) {
    return written.position() > durable.position()
        || ((newBytes > 0 || wantsBypass) && !hasLastBlockIn(generation))
        || (newBytes > 0 && imaged.position() < durable.position())
        || (wantsBypass && isSyncedWithoutImage());
  }

  /// Whether a base record needs the last block.
  private boolean needsImage(long newBytes, long generation) {
    long blockStart = AlignedMemory.roundDown(written.position(), Disk.BLOCK_BYTES);
    return !isStreaming
        || newBytes > 0
        || !hasLastBlockIn(generation)
        || durable.position() > blockStart
        || isSyncedWithoutImage();
  }

  private boolean isSyncedWithoutImage() {
    return spec.isSyncedLater() && fileSynced.position() > imaged.position();
  }

  private boolean hasLastBlockIn(long generation) {
    return recordedGeneration == generation || durable.position() == 0;
  }

  void beginGroup(SegmentEnd appended, long generation) {
    groupStart = furthest();
    SegmentEnd end = takesAppends() ? appended : groupStart;
    long newBytes = end.position() - groupStart.position();
    hasBaseRecord = needsBaseRecord(newBytes, generation);
    hasImage = !hasBaseRecord || needsImage(newBytes, generation);
    groupEnd = end;
    if (end.position() > routed.position()) {
      routed = end;
    }
  }

  /// Whether the group may be acknowledged before the journal is synced. The image of a last block
  /// must be synced before that block is rewritten.
  boolean mayBeSyncedLater(long generation, long nowNanos) {
    boolean isImageLate =
        imaged.position() < durable.position()
            && hasImage
            && groupStart.position() == durable.position()
            && (isSettled || nowNanos - recordedNanos > IMAGE_DELAY_NANOS);
    return spec.isSyncedLater()
        && hasLastBlockIn(generation)
        && !isImageLate
        && Objects.requireNonNull(groupEnd).offset() - journalSynced.offset()
            < SegmentTail.UNSYNCED_RECORDS_MAX;
  }

  void putRecords(ByteBuffer target, AppendBuffer buffer, boolean isWriteAhead) {
    SegmentEnd end = Objects.requireNonNull(groupEnd);
    if (hasBaseRecord) {
      int imageBytes = hasImage ? (int) (groupStart.position() % Disk.BLOCK_BYTES) : 0;
      if (fileSynced.position() >= groupStart.position()) {
        TailRecord.putHeader(target, Kind.SYNCED, spec, groupStart, groupStart, imageBytes);
      } else {
        Kind kind = isWriteAhead ? Kind.JOURNALED : Kind.WRITTEN;
        TailRecord.putHeader(target, kind, spec, safeEnd(), groupStart, imageBytes);
      }
      buffer.copyTo(target, groupStart.position() - imageBytes, groupStart.position());
    }
    int newBytes = (int) (end.position() - groupStart.position());
    if (newBytes > 0) {
      if (isWriteAhead) {
        TailRecord.putHeader(target, Kind.JOURNALED, spec, safeEnd(), end, newBytes);
      } else {
        TailRecord.putHeader(target, Kind.APPENDED, spec, groupStart, end, newBytes);
      }
      buffer.copyTo(target, groupStart.position(), end.position());
    }
  }

  /// An end before which no power loss can take anything: the file is synced that far, and so is an
  /// image of its last block.
  private SegmentEnd safeEnd() {
    boolean isImageSynced =
        !spec.isSyncedLater() || fileSynced.position() <= imageSynced.position();
    return isImageSynced ? fileSynced : imageSynced;
  }

  /// See [Journaled#putCarried].
  void putCarried(ByteBuffer target) {
    if (durable.position() == 0) {
      return;
    }
    if (isDirty() || isFlushing()) {
      SegmentEnd safe = safeEnd().position() < durable.position() ? safeEnd() : durable;
      TailRecord.putHeader(target, Kind.JOURNALED, spec, safe, durable, 0);
    } else {
      TailRecord.putHeader(target, Kind.SYNCED, spec, durable, durable, 0);
    }
  }

  void endGroup(long generation, long nowNanos) {
    durable = Objects.requireNonNull(groupEnd);
    if (hasImage) {
      imaged = durable;
      isSettled = false;
    }
    recordedNanos = nowNanos;
    groupEnd = null;
    recordedGeneration = generation;
  }

  /// Every record of an ended group is synced.
  void journalSynced() {
    journalSynced = durable;
    imageSynced = imaged;
  }

  // Flushes.

  /// Whether a bypass may begin. If not, a commit group comes first.
  boolean mayBypass(long generation) {
    // Unsynced writes must not overtake the record with the image of their first block.
    boolean awaitsRecord = spec.isSyncedLater() && written.position() > durable.position();
    return wantsBypass && !awaitsRecord && !isSyncedWithoutImage() && hasLastBlockIn(generation);
  }

  /// Whether a bypass up to `end` may be acknowledged before the file is synced.
  boolean mayBypassUnsynced(SegmentEnd end) {
    return spec.isSyncedLater()
        && end.offset() - fileSynced.offset() < SegmentTail.UNSYNCED_RECORDS_MAX;
  }

  /// Begins a flush of everything appended.
  SegmentEnd beginBypass(SegmentEnd appended) {
    wantsBypass = false;
    needsBypass = false;
    isBypassing = true;
    routed = appended;
    flushEnd = appended;
    return appended;
  }

  /// Begins a flush of what is durable. Streamed bytes then take the journal, so that they do not
  /// wait for its sync.
  SegmentEnd beginWriteBack() {
    wantsBypass = needsBypass;
    SegmentEnd end = furthest();
    flushEnd = end;
    return end;
  }

  SegmentEnd endFlush(boolean isSynced) {
    written = Objects.requireNonNull(flushEnd);
    if (isSynced) {
      fileSynced = written;
    }
    flushEnd = null;
    isBypassing = false;
    return written;
  }
}
