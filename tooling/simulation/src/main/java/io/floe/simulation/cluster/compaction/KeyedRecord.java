package io.floe.simulation.cluster.compaction;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// A record as compaction sees it.
///
/// @param key [#NO_KEY] if it has none
/// @param value unique in the run; [#TOMBSTONE] for a deletion
public record KeyedRecord(long offset, int key, long value) {
  static final int NO_KEY = -1;
  static final long TOMBSTONE = -1;
  static final int SIZE_BYTES = 100;

  /// Half of all records have one of these keys, so most of those are superseded.
  private static final int HOT_KEYS = 4;

  /// The others are rare enough that a value or a tombstone stays the latest for several passes.
  private static final int COLD_KEYS = 60;

  /// The records of a producer's batch. They follow from its content alone, so a repeated batch has
  /// the same ones, and producers make no random draws for them.
  public static List<KeyedRecord> of(long content, long baseOffset, int count) {
    List<KeyedRecord> records = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long value = content * 10 + i;
      SplittableRandom draws = new SplittableRandom(value);
      int key = draws.nextBoolean() ? draws.nextInt(HOT_KEYS) : HOT_KEYS + draws.nextInt(COLD_KEYS);
      records.add(
          new KeyedRecord(
              baseOffset + i,
              draws.nextInt(50) == 0 ? NO_KEY : key,
              draws.nextInt(4) == 0 ? TOMBSTONE : value));
    }
    return records;
  }

  boolean hasKey() {
    return key != NO_KEY;
  }

  public boolean isTombstone() {
    return hasKey() && value == TOMBSTONE;
  }
}
