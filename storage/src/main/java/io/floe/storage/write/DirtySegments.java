package io.floe.storage.write;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.ToLongFunction;

/// The segments whose files lack journaled bytes, oldest first, and when the oldest is due.
///
/// The *checkpoint* flushes those that depend on the journal's previous generation, so that its
/// file is free when the active one is full. It keeps pace with the journal: when the active file
/// is 40% full, half of them are done. Waiting longer would save no write, since each segment is
/// flushed once for each generation either way, and appends would stall at the end.
///
/// A round flushes little more than the checkpoint is behind. A sync of the journal waits for the
/// writes that the disk has in hand, so a large round would delay every acknowledgement.
///
/// Segments that have been dirty for a given time are flushed at an even pace too, within as much
/// time again. A burst that made many dirty at once would otherwise return as a burst of flushes.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none; it reads no clock and does no I/O.
final class DirtySegments<T> {
  /// How full the active file is when the checkpoint should end.
  private static final double CHECKPOINT_END = 0.8;

  /// A round of the checkpoint is filled up to this size, so that small segments share it.
  private static final long ROUND_BYTES_MIN = 512 << 10;

  /// The aged segments are spread over so many rounds.
  private static final int AGED_ROUNDS = 300;

  private record Since(long generation, long nanos) {}

  private final long agedNanos;
  private final ToLongFunction<T> bytesOf;
  private final SequencedMap<T, Since> dirty = new LinkedHashMap<>();
  private long generation;

  /// How many depended on earlier generations when this one began, and how many still do.
  private int inherited;

  private int behind;

  /// The most segments that were dirty during the present series of rounds for aged ones.
  private int aged;

  private long nextAgedRoundNanos;

  /// @param bytesOf how much a flush of the segment would write
  DirtySegments(long agedNanos, ToLongFunction<T> bytesOf, long generation, long nowNanos) {
    this.bytesOf = bytesOf;
    this.agedNanos = agedNanos;
    this.generation = generation;
    this.nextAgedRoundNanos = nowNanos;
  }

  void generationBegan(long next) {
    generation = next;
    inherited = dirty.size();
    behind = inherited;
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

  /// How long the next round can wait, at most `maxNanos`. There must be a segment.
  ///
  /// @param filled the part of the active journal file's planned size that is written, from 0 to 1
  long nanosUntilDue(double filled, long nowNanos, long maxNanos) {
    if (deficit(filled) > 0 || isOverdue(nowNanos)) {
      return 0;
    }
    long untilAged = agedNanos - ageNanos(nowNanos);
    return Math.clamp(Math.max(untilAged, nextAgedRoundNanos - nowNanos), 0, maxNanos);
  }

  /// The segments of a round that is due, at most `count`.
  List<T> nextRound(int count, double filled, long nowNanos) {
    if (isOverdue(nowNanos)) {
      return oldest(count);
    }
    int deficit = deficit(filled);
    if (deficit > 0) {
      return checkpointRound(deficit, Math.min(count, behind));
    }
    long pauseNanos = agedNanos / AGED_ROUNDS;
    boolean isContinued = nowNanos - nextAgedRoundNanos <= pauseNanos;
    aged = Math.max(dirty.size(), isContinued ? aged : 0);
    int share = Math.ceilDiv(aged, AGED_ROUNDS);
    nextAgedRoundNanos = nowNanos + pauseNanos / Math.ceilDiv(share, count);
    return oldest(Math.min(share, count));
  }

  private List<T> checkpointRound(int deficit, int countMax) {
    List<T> round = new ArrayList<>();
    long bytes = 0;
    for (T segment : dirty.keySet()) {
      if (round.size() == countMax || (round.size() >= deficit && bytes >= ROUND_BYTES_MIN)) {
        break;
      }
      round.add(segment);
      bytes += bytesOf.applyAsLong(segment);
    }
    return round;
  }

  /// How many segments the checkpoint is behind its pace; not positive if it keeps up.
  private int deficit(double filled) {
    return behind - (int) Math.max(0, Math.ceil(inherited * (1 - filled / CHECKPOINT_END)));
  }

  private boolean isOverdue(long nowNanos) {
    return ageNanos(nowNanos) / 2 >= agedNanos;
  }

  private long ageNanos(long nowNanos) {
    return nowNanos - dirty.firstEntry().getValue().nanos;
  }
}
