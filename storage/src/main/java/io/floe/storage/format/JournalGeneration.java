package io.floe.storage.format;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The whole frames of a journal file's newest generation, and what is wrong between them.
///
/// A frame that lacks a block never became durable, so nothing of its group was acknowledged. A
/// garbage block in the last frame leaves that open: the end is *ambiguous*. A broken frame with a
/// whole one after it was durable once: the generation is *damaged*. The exception is frames that
/// the later one counts as unsynced, which a power loss may take.
///
/// Thread-safety: none.
final class JournalGeneration {
  /// @param block the number of its first block
  record Frame(int block, int count, long group) {}

  final JournalFile file;
  final List<Frame> frames = new ArrayList<>();
  private boolean hasFirstFrame;
  private boolean isAmbiguous;
  private boolean isDamaged;
  private boolean hasGap;

  JournalGeneration(JournalFile file) {
    this.file = file;
    boolean isBroken = false;
    long firstMissing = Long.MAX_VALUE;
    long lastSynced = -1;
    int number = 0;
    while (number < file.blockCount()) {
      JournalFile.Block first = wholeFrameAt(number);
      if (first == null) {
        if (!isBroken) {
          isBroken = true;
          isAmbiguous = isTornByGarbage(number);
        }
        number++;
        continue;
      }
      if (isBroken) {
        firstMissing = Math.min(firstMissing, frames.isEmpty() ? 0 : frames.getLast().group + 1);
        isBroken = false;
        isAmbiguous = false;
        hasGap = true;
      }
      int unsyncedBefore = first.flags() >>> TailJournal.UNSYNCED_SHIFT;
      lastSynced = Math.max(lastSynced, first.group() - unsyncedBefore - 1);
      hasFirstFrame |= number == 0 && (first.flags() & TailJournal.FLAG_FIRST) != 0;
      frames.add(new Frame(number, first.count(), first.group()));
      number += first.count();
    }
    isDamaged = firstMissing <= lastSynced || isTruncated();
  }

  private boolean isTruncated() {
    if (file.blockCount() == 0) {
      return true;
    }
    JournalFile.Block last = file.newest(file.blockCount() - 1);
    return last != null && (last.flags() & TailJournal.FLAG_NOT_AT_END) != 0;
  }

  /// The first block of the frame that begins there, or null unless that frame is whole.
  private JournalFile.@Nullable Block wholeFrameAt(int number) {
    JournalFile.Block first = file.newest(number);
    if (first == null
        || first.index() != 0
        || first.count() < 1
        || first.count() > file.blockCount() - number) {
      return null;
    }
    for (int i = 1; i < first.count(); i++) {
      JournalFile.Block next = file.newest(number + i);
      if (next == null || next.group() != first.group() || next.index() != i) {
        return null;
      }
    }
    return first;
  }

  /// Whether the frame that begins at a block, if one does, may have been whole: no block of it is
  /// missing, but one is garbage.
  private boolean isTornByGarbage(int number) {
    // Garbage at the start says nothing of the length; the blocks after it do if they are there.
    int next = number;
    while (next < file.blockCount() && file.isGarbage(next)) {
      next++;
    }
    JournalFile.Block known = next < file.blockCount() ? file.newest(next) : null;
    // A block of a later frame says nothing about this one.
    int count = known != null && known.index() == next - number ? known.count() : 1;
    boolean hasGarbage = false;
    for (int i = number; i - number < count && i < file.blockCount(); i++) {
      if (file.isGarbage(i)) {
        hasGarbage = true;
      } else if (file.newest(i) == null) {
        return false;
      }
    }
    return hasGarbage;
  }

  long number() {
    return file.newestGeneration();
  }

  boolean hasFirstFrame() {
    return hasFirstFrame;
  }

  boolean isAmbiguous() {
    return isAmbiguous;
  }

  boolean isDamaged() {
    return isDamaged;
  }

  boolean hasGap() {
    return hasGap;
  }
}
