package io.floe.client;

import io.floe.client.ShareAcknowledgement.Outcome;
import io.floe.model.PartitionId;
import io.floe.model.share.Acknowledgement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The records that one session holds in one partition: sends their acknowledgements, renews their
/// locks, and decides their outcomes. A pure part of [ShareCore].
///
/// At most one acknowledgement and one renewal are in flight. They are separate requests, because
/// an acknowledgement waits for a commit, and because a group may forbid renewals.
///
/// Thread-safety: none.
final class ShareLocks {
  /// Before a renewal that failed is repeated.
  private static final long RENEWAL_BACKOFF_NANOS = 200_000_000;

  /// What the locks need from their core.
  interface Owner {
    void send(ShareCore.Acknowledge request);

    /// The record is no longer held. Without a decision, its outcome is always a lost lock.
    void ended(HeldRecord record, Outcome outcome);

    void expired(TopicPartition partition, int records);

    boolean mayRenew(HeldRecord record, long nowNanos);

    /// So many buffered records have got the decision to return them.
    void returning(int records);
  }

  /// Why a request failed.
  enum Failure {
    /// It had no effect, because at least one of its records is not held.
    NOT_HELD,

    /// It had no effect, and the session has lost its locks in the partition.
    LOCKS_LOST,

    UNKNOWN
  }

  final ShareCore.Session session;
  final PartitionId id;
  final TopicPartition name;
  private final Owner owner;

  /// By offset, without those whose decision is in flight.
  private final TreeMap<Long, HeldRecord> held = new TreeMap<>();

  /// Those of `held` that have a decision.
  private final TreeMap<Long, HeldRecord> decided = new TreeMap<>();

  private boolean isAcknowledging;
  private boolean isRenewing;

  ShareLocks(ShareCore.Session session, PartitionId id, TopicPartition name, Owner owner) {
    this.session = session;
    this.id = id;
    this.name = name;
    this.owner = owner;
  }

  boolean isIdle() {
    return held.isEmpty() && !isAcknowledging && !isRenewing;
  }

  void add(HeldRecord record) {
    HeldRecord earlier = held.get(record.offset);
    if (earlier != null) {
      // Its acknowledgement would apply to the new delivery.
      end(earlier, Outcome.LOCK_LOST);
    }
    held.put(record.offset, record);
  }

  /// Queues a decision; [#flush] sends it.
  void decide(HeldRecord record, Acknowledgement.Type decision) {
    record.decision = decision;
    decided.put(record.offset, record);
  }

  /// Sends the queued decisions, unless a request is in flight.
  void flush(long nowNanos) {
    if (isAcknowledging) {
      return;
    }
    // The node confirms an acknowledgement of a record that another member has finished since.
    expire(decided.values(), nowNanos);
    List<HeldRecord> records = together(decided.values());
    if (records.isEmpty()) {
      return;
    }
    for (HeldRecord record : records) {
      decided.remove(record.offset);
      held.remove(record.offset);
    }
    isAcknowledging = true;
    owner.send(new ShareCore.Acknowledge(this, records, false, nowNanos));
  }

  /// The candidates that may share the next request.
  private static List<HeldRecord> together(Collection<HeldRecord> candidates) {
    List<HeldRecord> records = new ArrayList<>();
    for (HeldRecord record : candidates) {
      if (record.isSentAlone) {
        return List.of(record);
      }
      records.add(record);
    }
    return records;
  }

  /// Ends expired locks, renews those that are due, and returns the buffered records whose locks
  /// would expire.
  ///
  /// @return when to call this again, or [ShareCore#NEVER]
  long tick(long nowNanos) {
    expire(held.values(), nowNanos);
    returnUnseen(nowNanos);
    List<HeldRecord> renewable = new ArrayList<>();
    boolean isDue = false;
    long nextNanos = ShareCore.NEVER;
    for (HeldRecord record : held.values()) {
      nextNanos = Math.min(nextNanos, record.expiredNanos);
      if (!isRenewable(record, nowNanos)) {
        continue;
      }
      if (record.renewalNanos <= nowNanos) {
        isDue = true;
        renewable.add(record);
      } else {
        nextNanos = Math.min(nextNanos, record.renewalNanos);
        if (!record.isSentAlone) {
          // Early, so that a partition needs one request for all its locks.
          renewable.add(record);
        }
      }
    }
    if (isDue && !isRenewing) {
      isRenewing = true;
      owner.send(new ShareCore.Acknowledge(this, together(renewable), true, nowNanos));
    }
    return nextNanos;
  }

  private boolean isRenewable(HeldRecord record, long nowNanos) {
    return record.renewalNanos != ShareCore.NEVER && owner.mayRenew(record, nowNanos);
  }

  private void returnUnseen(long nowNanos) {
    List<HeldRecord> unseen =
        held.values().stream()
            .filter(record -> record.emittedNanos < 0 && record.decision == null)
            .filter(record -> !isRenewable(record, nowNanos))
            .toList();
    if (!unseen.isEmpty()) {
      owner.returning(unseen.size());
      unseen.forEach(record -> decide(record, Acknowledgement.Type.RETURN));
      flush(nowNanos);
    }
  }

  void expire(Collection<HeldRecord> candidates, long nowNanos) {
    int count = lose(candidates, record -> record.expiredNanos <= nowNanos);
    if (count > 0) {
      owner.expired(name, count);
    }
  }

  /// Ends the locks that were acquired up to a time. A decision in flight gets its own response.
  void loseUpTo(long acquiredNanos) {
    lose(held.values(), record -> record.acquiredNanos <= acquiredNanos);
  }

  private int lose(Collection<HeldRecord> candidates, Predicate<HeldRecord> isLost) {
    List<HeldRecord> lost = candidates.stream().filter(isLost).toList();
    lost.forEach(record -> end(record, Outcome.LOCK_LOST));
    return lost.size();
  }

  void succeeded(ShareCore.Acknowledge request, long lockNanos, long nowNanos) {
    for (HeldRecord record : request.records()) {
      if (request.isRenewal()) {
        record.isSentAlone = false;
        record.locked(request.sentNanos(), nowNanos, lockNanos);
      } else {
        end(
            record,
            request.sentNanos() < record.heldUntilNanos ? Outcome.CONFIRMED : Outcome.UNKNOWN);
      }
    }
    completed(request, nowNanos);
  }

  void failed(ShareCore.Acknowledge request, Failure failure, long nowNanos) {
    boolean isSplit = failure == Failure.NOT_HELD && request.records().size() > 1;
    for (HeldRecord record : request.records()) {
      if (isSplit) {
        splitOff(record, request.isRenewal(), nowNanos);
      } else if (request.isRenewal()) {
        // The lock may last all the same, because the group may forbid renewals.
        record.renewalNanos =
            failure == Failure.NOT_HELD ? ShareCore.NEVER : nowNanos + RENEWAL_BACKOFF_NANOS;
      } else {
        end(record, failure == Failure.UNKNOWN ? Outcome.UNKNOWN : Outcome.LOCK_LOST);
      }
    }
    if (failure == Failure.LOCKS_LOST) {
      loseUpTo(request.sentNanos());
    }
    completed(request, nowNanos);
  }

  private void splitOff(HeldRecord record, boolean isRenewal, long nowNanos) {
    record.isSentAlone = true;
    if (isRenewal) {
      record.renewalNanos = nowNanos;
    } else if (session.hasEnded || held.putIfAbsent(record.offset, record) != null) {
      end(record, Outcome.LOCK_LOST);
    } else {
      decided.put(record.offset, record);
    }
  }

  private void completed(ShareCore.Acknowledge request, long nowNanos) {
    if (request.isRenewal()) {
      isRenewing = false;
    } else {
      isAcknowledging = false;
      flush(nowNanos);
    }
  }

  private void end(HeldRecord record, Outcome outcome) {
    held.remove(record.offset, record);
    decided.remove(record.offset, record);
    record.hasEnded = true;
    owner.ended(record, outcome);
  }

  /// The ranges of a request.
  static List<Acknowledgement> ranges(ShareCore.Acknowledge request) {
    List<Acknowledgement> ranges = new ArrayList<>();
    for (HeldRecord record : request.records()) {
      Acknowledgement.Type type =
          request.isRenewal()
              ? Acknowledgement.Type.RENEW
              : Objects.requireNonNull(record.decision);
      int last = ranges.size() - 1;
      Acknowledgement previous = last < 0 ? null : ranges.get(last);
      if (previous != null
          && previous.type() == type
          && previous.lastOffset() + 1 == record.offset) {
        ranges.set(last, new Acknowledgement(previous.firstOffset(), record.offset, type));
      } else {
        ranges.add(new Acknowledgement(record.offset, record.offset, type));
      }
    }
    return ranges;
  }
}
