package io.floe.storage.write;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// The segments whose files lack journaled bytes, oldest first, and when the oldest is due.
///
/// The *checkpoint* flushes those that depend on the journal's previous generation, so that its
/// file is free when the active one is full. It keeps pace with the journal: when the active file
/// is 40% full, half of them are done. Waiting longer would save no write, since each segment is
/// flushed once for each generation either way, and appends would stall at the end.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none; it reads no clock and does no I/O.
final class DirtySegments<T> {
  /// How full the active file is when the checkpoint should end.
  private static final double CHECKPOINT_END = 0.8;

  private record Since(long generation, long nanos) {}

  private final long ageNanosMax;
  private final SequencedMap<T, Since> dirty = new LinkedHashMap<>();
  private long generation;
  private long generationNanos;

  /// How many depended on earlier generations when this one began, and how many still do.
  private int inherited;

  private int behind;

  DirtySegments(long ageNanosMax, long generation, long nowNanos) {
    this.ageNanosMax = ageNanosMax;
    this.generation = generation;
    this.generationNanos = nowNanos;
  }

  /// Returns how many segments the new checkpoint flushes earlier than their age would.
  int generationBegan(long next, long nowNanos) {
    boolean wasShort = nowNanos - generationNanos < ageNanosMax;
    generation = next;
    generationNanos = nowNanos;
    inherited = dirty.size();
    behind = inherited;
    return wasShort ? inherited : 0;
  }

  /// How many segments the running checkpoint had to flush when it began.
  int inherited() {
    return inherited;
  }

  /// Has no effect on a segment that is dirty already.
  void add(T segment, long nowNanos) {
    if (!dirty.containsKey(segment)) {
      dirty.put(segment, new Since(generation, nowNanos));
    }
  }

  /// Returns the oldest generation that the segment depends on; the present one if it was clean.
  long remove(T segment) {
    Since since = dirty.remove(segment);
    if (since == null) {
      return generation;
    }
    if (since.generation < generation) {
      behind--;
    }
    return since.generation;
  }

  boolean isEmpty() {
    return dirty.isEmpty();
  }

  /// There must be one.
  T oldest() {
    return dirty.sequencedKeySet().getFirst();
  }

  List<T> oldest(int count) {
    return dirty.keySet().stream().limit(count).toList();
  }

  /// Whether a segment depends on this generation or an older one.
  boolean needs(long wanted) {
    Map.Entry<T, Since> oldest = dirty.firstEntry();
    return oldest != null && oldest.getValue().generation <= wanted;
  }

  /// How long the oldest segment can wait, at most `maxNanos`. There must be one.
  ///
  /// @param filled the part of the active journal file that is written, from 0 to 1
  long nanosUntilDue(double filled, long nowNanos, long maxNanos) {
    if (behind > 0 && behind > Math.ceil(inherited * (1 - filled / CHECKPOINT_END))) {
      return 0;
    }
    long ageNanos = nowNanos - dirty.firstEntry().getValue().nanos;
    return Math.clamp(ageNanosMax - ageNanos, 0, maxNanos);
  }
}
