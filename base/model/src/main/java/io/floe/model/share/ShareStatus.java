package io.floe.model.share;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The records that a share partition tracks, for an operator. Each is counted once.
///
/// @param startOffset all offsets below it are durably finished
/// @param available those that a member could acquire now
/// @param blocked those that wait for an earlier record with their key
/// @param archiving those whose dead letter is not written yet
/// @param isFull whether no further record is read until one of these is finished
/// @param blockers at most [#BLOCKERS_MAX]: first those whose delivery has failed or that are given
///   up, then those that block the most records
public record ShareStatus(
    long startOffset,
    int available,
    int acquired,
    int delayed,
    int blocked,
    int archiving,
    boolean isFull,
    List<Blocker> blockers) {
  public static final int BLOCKERS_MAX = 10;

  public ShareStatus {
    blockers = List.copyOf(blockers);
  }

  /// The oldest unfinished record of a key for which later records wait.
  ///
  /// @param memberId the holder of its lock, if it is acquired
  /// @param remainingMillis until its lock or its delay ends; 0 in other states
  public record Blocker(
      long offset,
      RecordState state,
      int deliveryCount,
      @Nullable String memberId,
      long remainingMillis,
      int blockedCount) {}

  static ShareStatus of(ShareWindow window, long startOffset, boolean isFull, long nowMillis) {
    Map<Long, Integer> headOfKey = new HashMap<>();
    int[] followers = new int[window.size()];
    Map<RecordState, Integer> counts = new EnumMap<>(RecordState.class);
    int blocked = 0;
    for (int slot = 0; slot < window.size(); slot++) {
      long key = window.key(slot);
      Integer head = key == ScannedRecords.NO_KEY ? null : headOfKey.putIfAbsent(key, slot);
      if (head != null && window.state(slot) == RecordState.AVAILABLE) {
        followers[head]++;
        blocked++;
      } else {
        counts.merge(window.state(slot), 1, Integer::sum);
      }
    }
    List<Blocker> blockers =
        IntStream.range(0, window.size())
            .filter(slot -> followers[slot] > 0)
            .mapToObj(slot -> blocker(window, slot, followers[slot], nowMillis))
            .sorted(
                Comparator.comparing(ShareStatus::isProgressing)
                    .thenComparingInt(blocker -> -blocker.blockedCount()))
            .limit(BLOCKERS_MAX)
            .toList();
    return new ShareStatus(
        startOffset,
        counts.getOrDefault(RecordState.AVAILABLE, 0),
        counts.getOrDefault(RecordState.ACQUIRED, 0),
        counts.getOrDefault(RecordState.DELAYED, 0),
        blocked,
        counts.getOrDefault(RecordState.ARCHIVING, 0),
        isFull,
        blockers);
  }

  private static boolean isProgressing(Blocker blocker) {
    return switch (blocker.state()) {
      case AVAILABLE -> blocker.deliveryCount() == 0;
      case ACQUIRED -> blocker.deliveryCount() == 1;
      case DELAYED, ARCHIVING -> false;
      case FINISHED -> true;
    };
  }

  private static Blocker blocker(ShareWindow window, int slot, int blockedCount, long nowMillis) {
    LockOwner owner = window.owner(slot);
    return new Blocker(
        window.offset(slot),
        window.state(slot),
        window.deliveries(slot),
        owner == null ? null : owner.memberId(),
        window.hasDeadline(slot) ? Math.max(0, window.deadlineMillis(slot) - nowMillis) : 0,
        blockedCount);
  }
}
