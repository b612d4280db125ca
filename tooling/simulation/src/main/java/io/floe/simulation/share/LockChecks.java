package io.floe.simulation.share;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.LockOwner;
import io.floe.model.share.SharePolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The locks and delays that one loaded core has promised, kept apart from the core.
final class LockChecks {
  static final String LOCK_LASTS = "a lock is respected for as long as it is renewed";
  static final String HOLDER_ONLY = "only the holder of a lock acknowledges its record";
  static final String BACKOFF = "a released record waits for its backoff";
  static final String RETURN_IS_FREE = "a returned record keeps its deliveries";
  static final String ISOLATION = "after a lost lock, a record's last delivery is made alone";

  private record Held(LockOwner holder, int deliveryCount, long untilMillis) {}

  private final ShareChecks checks;
  private final SharePolicy policy;
  private final int stateEpoch;
  private final NavigableMap<Long, Held> locks = new TreeMap<>();
  private final Map<Long, Long> delayedUntilMillis = new HashMap<>();

  /// The delivery count with which each record was returned.
  private final Map<Long, Integer> returned = new HashMap<>();

  /// Records whose lock has ended without an acknowledgement.
  private final Set<Long> abandoned = new HashSet<>();

  LockChecks(ShareChecks checks, SharePolicy policy, int stateEpoch) {
    this.checks = checks;
    this.policy = policy;
    this.stateEpoch = stateEpoch;
  }

  void delivered(
      LockOwner member, long offset, int deliveryCount, boolean isAlone, long nowMillis) {
    Held before =
        locks.put(offset, new Held(member, deliveryCount, nowMillis + policy.lockMillis()));
    ShareChecks.require(
        before == null || before.untilMillis() <= nowMillis, LOCK_LASTS, offset, "is taken away");
    ShareChecks.require(
        delayedUntilMillis.getOrDefault(offset, 0L) <= nowMillis, BACKOFF, offset, "is too early");
    Integer returnedCount = returned.remove(offset);
    ShareChecks.require(
        returnedCount == null || returnedCount == deliveryCount,
        RETURN_IS_FREE,
        offset,
        "has delivery " + deliveryCount);
    if (before != null) {
      abandoned.add(offset);
    }
    ShareChecks.require(
        isAlone || deliveryCount < policy.deliveriesMax() || !abandoned.contains(offset),
        ISOLATION,
        offset,
        "is sent with others");
  }

  void left(LockOwner member) {
    locks.keySet().stream().filter(offset -> holds(member, offset)).forEach(abandoned::add);
    locks.values().removeIf(held -> held.holder().equals(member));
  }

  void applied(LockOwner member, List<Acknowledgement> acknowledgements, long nowMillis) {
    for (Acknowledgement each : acknowledgements) {
      for (long offset = each.firstOffset(); offset <= each.lastOffset(); offset++) {
        // The core ignores offsets below its start offset.
        if (!checks.isFinished(stateEpoch, offset) || holds(member, offset)) {
          apply(member, each.type(), offset, nowMillis);
        }
      }
    }
  }

  private boolean holds(LockOwner member, long offset) {
    Held held = locks.get(offset);
    return held != null && held.holder().equals(member);
  }

  private void apply(LockOwner member, Acknowledgement.Type type, long offset, long nowMillis) {
    ShareChecks.require(
        holds(member, offset), HOLDER_ONLY, offset, "gets " + type + " from " + member);
    int deliveries = Objects.requireNonNull(locks.remove(offset)).deliveryCount();
    checks.applied(stateEpoch, type, offset);
    if (type == Acknowledgement.Type.RENEW) {
      locks.put(offset, new Held(member, deliveries, nowMillis + policy.lockMillis()));
    } else if (type == Acknowledgement.Type.RETURN) {
      returned.put(offset, deliveries);
    } else if (type == Acknowledgement.Type.RELEASE) {
      long delayMillis =
          Math.min(policy.backoffMillis() << (deliveries - 1), policy.backoffMaxMillis());
      delayedUntilMillis.put(offset, nowMillis + delayMillis);
    }
  }

  /// A refusal needs a malformed range, or a record whose lock the member does not hold.
  void refused(LockOwner member, List<Acknowledgement> acknowledgements, long nowMillis) {
    long previous = -1;
    for (Acknowledgement each : acknowledgements) {
      if (each.firstOffset() <= previous || each.lastOffset() < each.firstOffset()) {
        return;
      }
      previous = each.lastOffset();
      for (long offset = each.firstOffset(); offset <= each.lastOffset(); offset++) {
        Held held = locks.get(offset);
        if (held == null || !held.holder().equals(member) || held.untilMillis() <= nowMillis) {
          return;
        }
      }
    }
    throw new BrokenInvariant(LOCK_LASTS, member + " is refused " + acknowledgements);
  }
}
