package io.floe.storage.format;

import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.io.AlignedMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// What the two files of a journal say of each segment, and how certain that is.
///
/// The newest generation with a first frame has the end of every unsealed segment. The generation
/// before it can only contribute images, and only to segments whose files depended on it then. What
/// is lost there is therefore found as damage in the segments, and leaves no doubt about their
/// ends.
///
/// Thread-safety: none, except that any thread may ask for records and flags.
public final class TailJournalReader {
  /// Receives bytes that a data file may lack.
  @FunctionalInterface
  public interface ImageVisitor {
    /// The buffer is valid only during the call.
    void image(SegmentSpec segment, long position, ByteBuffer bytes)
        throws StoreException, IOException;
  }

  @FunctionalInterface
  private interface RecordVisitor {
    void record(TailRecord record, ByteBuffer image) throws StoreException, IOException;
  }

  /// @param filedPosition the data file is known to have the bytes before it
  private record Known(TailRecord last, long filedPosition) {}

  private final Map<Long, Known> known = new HashMap<>();

  /// The last group that released each segment.
  private final Map<Long, Long> releases = new HashMap<>();

  /// The generations whose records count, oldest first.
  private final List<JournalGeneration> generations = new ArrayList<>();

  /// The segments whose files lacked bytes when the newest generation began. Earlier images of any
  /// other segment may be stale: a recovery may have given their place to other batches.
  private final Set<Long> inherited = new HashSet<>();

  /// The generation that has those bytes, or null.
  private @Nullable JournalGeneration previous;

  private final long generation;
  private final int currentFile;
  private final boolean isAmbiguous;
  private final boolean isDamaged;
  private boolean hasGap;
  private long lastGroup;

  /// @throws StoreException UNSUPPORTED_VERSION for a record of an unknown kind
  public TailJournalReader(JournalFile zero, JournalFile one) throws StoreException, IOException {
    int newestFile = one.newestGeneration() > zero.newestGeneration() ? 1 : 0;
    JournalGeneration newest = new JournalGeneration(newestFile == 0 ? zero : one);
    JournalGeneration other = new JournalGeneration(newestFile == 0 ? one : zero);
    generation = newest.number();
    boolean isAFileLost = zero.blockCount() == 0 || one.blockCount() == 0;
    if (generation == 0) {
      // A new store, or one whose only group was torn.
      currentFile = newestFile;
      isAmbiguous = !zero.garbagePositions().isEmpty() || !one.garbagePositions().isEmpty();
      isDamaged = isAFileLost;
    } else if (newest.hasFirstFrame()) {
      currentFile = newestFile;
      // Garbage at the start of the other file may be the first frame of the next generation.
      isAmbiguous = newest.isAmbiguous() || other.file.isGarbage(0);
      isDamaged = newest.isDamaged() || isAFileLost;
      take(newest);
      if (!inherited.isEmpty() && other.number() == generation - 1) {
        previous = other;
      }
    } else {
      // A crash tore the first frame, unless more frames follow.
      currentFile = 1 - newestFile;
      boolean hasOther = other.number() > 0;
      isAmbiguous = newest.isAmbiguous() || (hasOther && other.isAmbiguous());
      isDamaged =
          !newest.frames.isEmpty()
              || newest.isDamaged()
              || other.isDamaged()
              || (!hasOther && generation > 1);
      take(other);
      take(newest);
    }
  }

  private void take(JournalGeneration each) throws StoreException, IOException {
    generations.add(each);
    hasGap |= each.hasGap();
    for (JournalGeneration.Frame frame : each.frames) {
      lastGroup = Math.max(lastGroup, frame.group());
      visit(
          each,
          frame,
          (record, _) -> {
            long segment = record.spec().id().value();
            if (frame.block() == 0 && !known.containsKey(segment) && isCarriedDirty(record)) {
              inherited.add(segment);
            }
            known.put(segment, new Known(record, filedPosition(known.get(segment), record)));
          },
          segment -> {
            releases.put(segment, frame.group());
            known.remove(segment);
          });
    }
  }

  /// Whether a segment's first record in a generation says that its file lacks earlier bytes.
  private static boolean isCarriedDirty(TailRecord first) {
    return first.kind() == TailRecord.Kind.JOURNALED && first.imageBytes() == 0;
  }

  private static long filedPosition(@Nullable Known before, TailRecord record) {
    if (record.kind() == TailRecord.Kind.SYNCED) {
      return record.imagePosition();
    }
    if (record.kind() == TailRecord.Kind.JOURNALED || record.spec().isSyncedLater()) {
      // A torn write may have destroyed the synced bytes in that block.
      return AlignedMemory.roundDown(record.from().position(), TailJournal.BLOCK_BYTES);
    }
    if (before == null) {
      return 0;
    }
    // Only a later group proves that the file has what an earlier one wrote.
    return before.last.kind() == TailRecord.Kind.WRITTEN
        ? before.last.imagePosition()
        : before.filedPosition;
  }

  private static void visit(
      JournalGeneration each,
      JournalGeneration.Frame frame,
      RecordVisitor onRecord,
      LongConsumer onRelease)
      throws StoreException, IOException {
    ByteBuffer payload = each.file.payload(frame.block(), frame.count());
    while (payload.hasRemaining()) {
      int at = payload.position();
      byte kind = payload.get(at);
      if (kind == TailRecord.KIND_RELEASED) {
        onRelease.accept(payload.getLong(at + 8));
        payload.position(at + TailRecord.RELEASED_BYTES);
        continue;
      }
      TailRecord record = TailRecord.getHeader(payload, frame.group());
      if (record == null) {
        throw StoreException.unsupported(
            each.file.path(), TailJournal.VERSION.undefined("record kind " + kind));
      }
      onRecord.record(record, payload.slice(payload.position(), record.imageBytes()));
      payload.position(payload.position() + record.imageBytes());
    }
  }

  /// Shows the images that the data files may lack, in the order in which they were written.
  public void replay(ImageVisitor visitor) throws StoreException, IOException {
    if (previous != null) {
      replay(previous, inherited, visitor);
    }
    for (JournalGeneration each : generations) {
      replay(each, known.keySet(), visitor);
    }
  }

  private void replay(JournalGeneration each, Set<Long> segments, ImageVisitor visitor)
      throws StoreException, IOException {
    RecordVisitor onRecord =
        (record, image) -> {
          if (segments.contains(record.spec().id().value())) {
            replay(record, image, visitor);
          }
        };
    for (JournalGeneration.Frame frame : each.frames) {
      visit(each, frame, onRecord, _ -> {});
    }
  }

  private void replay(TailRecord record, ByteBuffer image, ImageVisitor visitor)
      throws StoreException, IOException {
    long segment = record.spec().id().value();
    Known now = known.get(segment);
    if (now == null || record.group() <= releases.getOrDefault(segment, -1L)) {
      return;
    }
    long from = Math.max(record.imagePosition(), now.filedPosition);
    if (from < record.end().position()) {
      visitor.image(record.spec(), from, image.position((int) (from - record.imagePosition())));
    }
  }

  /// The last record of a segment, or null.
  public @Nullable TailRecord last(long segment) {
    Known now = known.get(segment);
    return now == null ? null : now.last;
  }

  /// Whether the images begin at the segment's first byte, so that they can replace its file.
  public boolean hasAllOf(long segment) {
    Known now = known.get(segment);
    return now != null && now.filedPosition == 0;
  }

  public Set<Long> segments() {
    return known.keySet();
  }

  /// Whether the segment's last record releases it.
  public boolean isReleased(long segment) {
    return releases.containsKey(segment) && !known.containsKey(segment);
  }

  /// The largest generation that was seen.
  public long generation() {
    return generation;
  }

  /// The last group whose frame is whole.
  public long lastGroup() {
    return lastGroup;
  }

  /// The file that the next generation must not overwrite.
  public int currentFile() {
    return currentFile;
  }

  /// Whether a last group may have been acknowledged whose records cannot be read.
  public boolean isAmbiguous() {
    return isAmbiguous;
  }

  /// Whether records of groups that were durable cannot be read.
  public boolean isDamaged() {
    return isDamaged;
  }

  /// Whether a frame is missing before a whole one. If that is no damage, the frame named only
  /// segments that are synced later.
  public boolean hasGap() {
    return hasGap;
  }
}
