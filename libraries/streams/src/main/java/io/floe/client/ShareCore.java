package io.floe.client;

import io.floe.client.ShareAcknowledgement.Outcome;
import io.floe.model.PartitionId;
import io.floe.model.share.Acknowledgement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The decisions of a share source: where to acquire how many records, and when to let go. Pure:
/// events in, effects out, in order. [ShareLocks] decides about the records once they are held.
///
/// Each assigned partition has a cursor, and each leader a session.
///
/// ```
///   (opening) <--no session-- (ready) --demand--> (fetching) --no records--> (waiting)
///                                ^                     |                         |
///                                +-- records, opened, woken, or after a backoff -+
/// ```
///
/// A fetch never waits, and a wait acquires nothing. An idle partition therefore reserves no part
/// of the limit, and records are acquired only while the stream has asked for one and the buffer is
/// empty. The size of a fetch follows the stream's speed, so that a slow member leaves the queue to
/// the others.
///
/// Units: nanoseconds on a monotonic clock that starts at 0. Thread-safety: none.
final class ShareCore {
  static final long NEVER = Long.MAX_VALUE;

  /// A stream that empties the buffer within this time gets twice as many records next; a slower
  /// one gets half as many.
  static final long BRISK_NANOS = 100_000_000;

  /// After so many wake-ups in a row without a record, a cursor backs off. Other members are
  /// faster, or the node cannot read the records.
  static final int EMPTY_FETCHES_MAX = 16;

  /// How long a stopped source waits for its fetches, so that it can return their records.
  static final long LAST_FETCHES_NANOS = 5_000_000_000L;

  /// @param fetchesMax fetches in flight, which bounds the bytes in the buffer
  record Limits(
      int unacknowledgedMax,
      int fetchesMax,
      long processingNanosMax,
      long backoffNanos,
      long unavailableNanosMax) {}

  /// An assigned partition.
  ///
  /// @param leader null while it has none
  record Route(PartitionId id, TopicPartition name, @Nullable ShareLeader leader) {}

  /// A record for the stream.
  record Buffered(HeldRecord held, FetchedRecord content) {}

  sealed interface Effect {}

  /// Report [#opened] or [#sessionEnded].
  record Open(Session session) implements Effect {}

  /// Report [#fetched] or [#fetchFailed].
  record Fetch(Session session, Cursor cursor, int recordsMax, long sentNanos) implements Effect {}

  /// Report [#woken].
  record Await(Session session, Cursor cursor) implements Effect {}

  /// Report [#acknowledged] or [#acknowledgeFailed].
  record Acknowledge(ShareLocks locks, List<HeldRecord> records, boolean isRenewal, long sentNanos)
      implements Effect {}

  record Close(Session session) implements Effect {}

  /// Call [#tick] at this time.
  record TickAt(long nanos) implements Effect {}

  /// Call [#poll] again.
  record Available() implements Effect {}

  /// The outcome of a decision.
  record Resolved(HeldRecord record, Outcome outcome) implements Effect {}

  record Expired(TopicPartition partition, int records) implements Effect {}

  /// The partition has failed for too long.
  record Unavailable(TopicPartition partition, String cause) implements Effect {}

  /// Every session is closed, and the member may leave.
  record Finished() implements Effect {}

  /// The member's session on one leader.
  static final class Session {
    final ShareLeader leader;
    final TreeMap<PartitionId, ShareLocks> locks = new TreeMap<>();
    final long createdNanos;
    boolean isOpen;
    boolean hasEnded;
    int fetches;

    Session(ShareLeader leader, long createdNanos) {
      this.leader = leader;
      this.createdNanos = createdNanos;
    }
  }

  private enum State {
    READY,
    OPENING,
    FETCHING,
    WAITING,
    BACKING_OFF,
    DROPPED
  }

  /// One partition on one leader.
  static final class Cursor {
    final Route route;
    private State state = State.READY;
    private long resumeNanos;
    private int emptyFetches;

    /// The time spent in failed attempts since the last success. Time without demand is not in it.
    private long failingNanos;

    Cursor(Route route) {
      this.route = route;
    }
  }

  private final Limits limits;
  private final ShareLocks.Owner owner = new LockEvents();
  private final ArrayDeque<Effect> effects = new ArrayDeque<>();
  private final TreeMap<PartitionId, Cursor> cursors = new TreeMap<>();
  private final ArrayDeque<Cursor> ready = new ArrayDeque<>();
  private final List<Session> sessions = new ArrayList<>();
  private final ArrayDeque<Buffered> buffer = new ArrayDeque<>();

  /// Records that are acquired and have no outcome.
  private int heldCount;

  /// Those of them that have a decision.
  private int decidedCount;

  /// Records that the fetches in flight may bring.
  private int reservedCount;

  private int fetches;
  private int fetchSize = 1;
  private boolean wasFetchFull;
  private long filledNanos;
  private long lastEmittedNanos;
  private long nextTickNanos = NEVER;
  private long lastFetchesEndNanos = NEVER;
  private boolean hasDemand;
  private boolean isStopped;
  private boolean isShutdown;
  private boolean isFinished;

  ShareCore(Limits limits) {
    this.limits = limits;
  }

  /// The oldest effect that has not been taken, or null.
  @Nullable Effect nextEffect() {
    return effects.poll();
  }

  // ---- partitions and sessions

  /// Sets the assigned partitions. Records of a partition that is no longer assigned stay held.
  void route(List<Route> routes, long nowNanos) {
    if (isStopped) {
      return;
    }
    Set<PartitionId> assigned = new HashSet<>();
    for (Route route : routes) {
      assigned.add(route.id());
      Cursor known = cursors.get(route.id());
      if (known == null || !Objects.equals(known.route.leader(), route.leader())) {
        replace(known, new Cursor(route));
      }
    }
    for (Cursor cursor : List.copyOf(cursors.values())) {
      if (!assigned.contains(cursor.route.id())) {
        drop(cursor);
      }
    }
    closeUnusedSessions();
    advance(nowNanos);
  }

  private void replace(@Nullable Cursor known, Cursor next) {
    if (known != null) {
      next.failingNanos = known.failingNanos;
      drop(known);
    }
    ShareLeader leader = next.route.leader();
    for (Session session : sessions) {
      ShareLocks locks = session.locks.get(next.route.id());
      // A partition has no leader for a moment during a segment roll, which keeps the locks.
      if (locks != null && leader != null && !leader.equals(session.leader)) {
        locks.loseUpTo(NEVER);
      }
    }
    cursors.put(next.route.id(), next);
    makeReady(next);
  }

  private void drop(Cursor cursor) {
    cursor.state = State.DROPPED;
    cursors.remove(cursor.route.id());
    ready.remove(cursor);
  }

  private void closeUnusedSessions() {
    for (Session session : List.copyOf(sessions)) {
      session.locks.values().removeIf(ShareLocks::isIdle);
      if (session.locks.isEmpty() && session.fetches == 0 && cursorsOf(session).isEmpty()) {
        end(session);
      }
    }
  }

  private List<Cursor> cursorsOf(Session session) {
    return cursors.values().stream()
        .filter(cursor -> session.leader.equals(cursor.route.leader()))
        .toList();
  }

  private Session session(ShareLeader leader, long nowNanos) {
    for (Session session : sessions) {
      if (session.leader.equals(leader)) {
        return session;
      }
    }
    Session session = new Session(leader, nowNanos);
    sessions.add(session);
    effects.add(new Open(session));
    return session;
  }

  void opened(Session session, long nowNanos) {
    if (session.hasEnded) {
      return;
    }
    session.isOpen = true;
    for (Cursor cursor : cursorsOf(session)) {
      if (cursor.state == State.OPENING) {
        makeReady(cursor);
      }
    }
    advance(nowNanos);
  }

  /// The session could not be opened, or the node has closed it. Its requests still report.
  void sessionEnded(Session session, String cause, long nowNanos) {
    if (session.hasEnded) {
      return;
    }
    end(session);
    for (Cursor cursor : cursorsOf(session)) {
      if (cursor.state == State.OPENING) {
        failed(cursor, cause, session.createdNanos, nowNanos);
      }
    }
    advance(nowNanos);
  }

  private void end(Session session) {
    session.hasEnded = true;
    sessions.remove(session);
    session.locks.values().forEach(locks -> locks.loseUpTo(NEVER));
    effects.add(new Close(session));
  }

  // ---- acquiring

  /// The next record for the stream. After null, [Available] says when to ask again.
  @Nullable Buffered poll(long nowNanos) {
    for (Buffered next = buffer.poll(); next != null; next = buffer.poll()) {
      HeldRecord held = next.held();
      if (!held.hasEnded && held.expiredNanos <= nowNanos) {
        held.locks.expire(List.of(held), nowNanos);
      }
      if (!held.hasEnded && held.decision == null) {
        emitted(held, nowNanos);
        return next;
      }
    }
    hasDemand = true;
    advance(nowNanos);
    return null;
  }

  private void emitted(HeldRecord held, long nowNanos) {
    held.emittedNanos = nowNanos;
    lastEmittedNanos = nowNanos;
    // Its renewals may have stopped while the stream stood still.
    tickAt(held.renewalNanos);
    if (!buffer.isEmpty()) {
      return;
    }
    if (nowNanos - filledNanos > BRISK_NANOS) {
      fetchSize = Math.max(1, fetchSize / 2);
    } else if (wasFetchFull) {
      fetchSize = Math.min(limits.unacknowledgedMax(), 2 * fetchSize);
    }
  }

  private void startFetches(long nowNanos) {
    int parts = Math.max(1, Math.min(ready.size(), limits.fetchesMax()));
    int share = (fetchSize + parts - 1) / parts;
    while (hasDemand && !ready.isEmpty() && fetches < limits.fetchesMax() && freeCount() > 0) {
      Cursor cursor = ready.remove();
      ShareLeader leader = cursor.route.leader();
      if (leader == null) {
        failed(cursor, RemoteCalls.NO_WRITER, nowNanos, nowNanos);
        continue;
      }
      Session session = session(leader, nowNanos);
      if (!session.isOpen) {
        cursor.state = State.OPENING;
        continue;
      }
      int recordsMax = Math.min(share, freeCount());
      cursor.state = State.FETCHING;
      reservedCount += recordsMax;
      fetches++;
      session.fetches++;
      effects.add(new Fetch(session, cursor, recordsMax, nowNanos));
    }
  }

  private int freeCount() {
    return limits.unacknowledgedMax() - heldCount - reservedCount;
  }

  void fetched(Fetch fetch, List<FetchedRecord> records, long lockNanos, long nowNanos) {
    Cursor cursor = fetch.cursor();
    completed(fetch);
    if (!records.isEmpty() && !fetch.session().hasEnded) {
      hold(fetch, records, lockNanos, nowNanos);
    }
    if (cursor.state == State.FETCHING) {
      cursor.failingNanos = 0;
      cursor.emptyFetches = records.isEmpty() ? cursor.emptyFetches + 1 : 0;
      if (!records.isEmpty() || fetch.session().hasEnded) {
        makeReady(cursor);
      } else if (cursor.emptyFetches > EMPTY_FETCHES_MAX) {
        cursor.emptyFetches = 0;
        backOff(cursor, nowNanos);
      } else {
        cursor.state = State.WAITING;
        effects.add(new Await(fetch.session(), cursor));
      }
    }
    advance(nowNanos);
  }

  private void hold(Fetch fetch, List<FetchedRecord> records, long lockNanos, long nowNanos) {
    Route route = fetch.cursor().route;
    ShareLocks locks =
        fetch
            .session()
            .locks
            .computeIfAbsent(
                route.id(), id -> new ShareLocks(fetch.session(), id, route.name(), owner));
    if (buffer.isEmpty()) {
      filledNanos = nowNanos;
      wasFetchFull = false;
    }
    wasFetchFull |= records.size() >= fetch.recordsMax();
    for (FetchedRecord record : records) {
      HeldRecord held = new HeldRecord(locks, record.offset(), record.deliveryCount(), nowNanos);
      held.locked(fetch.sentNanos(), nowNanos, lockNanos);
      heldCount++;
      locks.add(held);
      buffer.add(new Buffered(held, record));
      tickAt(held.renewalNanos);
    }
    if (isStopped) {
      returnBuffer(nowNanos);
    } else if (hasDemand) {
      hasDemand = false;
      effects.add(new Available());
    }
  }

  /// @param areLocksLost whether the session has lost its locks in the partition
  void fetchFailed(Fetch fetch, boolean areLocksLost, String cause, long nowNanos) {
    completed(fetch);
    ShareLocks locks = fetch.session().locks.get(fetch.cursor().route.id());
    if (areLocksLost && locks != null) {
      locks.loseUpTo(fetch.sentNanos());
    }
    if (fetch.cursor().state == State.FETCHING) {
      failed(fetch.cursor(), cause, fetch.sentNanos(), nowNanos);
    }
    advance(nowNanos);
  }

  private void completed(Fetch fetch) {
    reservedCount -= fetch.recordsMax();
    fetches--;
    fetch.session().fetches--;
  }

  /// A wait has ended.
  ///
  /// @param hasFailed the cursor then backs off, and its next fetch finds the cause
  void woken(Await await, boolean hasFailed, long nowNanos) {
    Cursor cursor = await.cursor();
    if (cursor.state != State.WAITING) {
      return;
    }
    if (hasFailed) {
      backOff(cursor, nowNanos);
    } else {
      makeReady(cursor);
      advance(nowNanos);
    }
  }

  private void failed(Cursor cursor, String cause, long attemptNanos, long nowNanos) {
    cursor.failingNanos += nowNanos - attemptNanos;
    if (cursor.failingNanos > limits.unavailableNanosMax()) {
      effects.add(new Unavailable(cursor.route.name(), cause));
    }
    cursor.failingNanos += limits.backoffNanos();
    backOff(cursor, nowNanos);
  }

  private void backOff(Cursor cursor, long nowNanos) {
    cursor.state = State.BACKING_OFF;
    cursor.resumeNanos = nowNanos + limits.backoffNanos();
    tickAt(cursor.resumeNanos);
  }

  private void makeReady(Cursor cursor) {
    cursor.state = State.READY;
    ready.add(cursor);
  }

  // ---- acknowledging

  /// Takes the stream's decision about a record, once. [Resolved] follows.
  void acknowledge(HeldRecord record, Acknowledgement.Type decision, long nowNanos) {
    if (record.hasEnded) {
      effects.add(new Resolved(record, Outcome.LOCK_LOST));
      return;
    }
    decidedCount++;
    record.locks.decide(record, decision);
    record.locks.flush(nowNanos);
    advance(nowNanos);
  }

  void acknowledged(Acknowledge request, long lockNanos, long nowNanos) {
    request.locks().succeeded(request, lockNanos, nowNanos);
    if (request.isRenewal()) {
      tickAt(request.locks().tick(nowNanos));
    }
    advance(nowNanos);
  }

  void acknowledgeFailed(Acknowledge request, ShareLocks.Failure failure, long nowNanos) {
    request.locks().failed(request, failure, nowNanos);
    tickAt(request.locks().tick(nowNanos));
    advance(nowNanos);
  }

  private final class LockEvents implements ShareLocks.Owner {
    @Override
    public void send(Acknowledge request) {
      effects.add(request);
    }

    @Override
    public void ended(HeldRecord record, Outcome outcome) {
      heldCount--;
      if (record.decision != null) {
        decidedCount--;
        effects.add(new Resolved(record, outcome));
      }
    }

    @Override
    public void expired(TopicPartition partition, int records) {
      effects.add(new Expired(partition, records));
    }

    @Override
    public void returning(int records) {
      decidedCount += records;
    }

    /// A buffered record is kept for as long as the stream makes progress.
    @Override
    public boolean mayRenew(HeldRecord record, long nowNanos) {
      long sinceNanos =
          record.emittedNanos >= 0
              ? record.emittedNanos
              : Math.max(record.acquiredNanos, lastEmittedNanos);
      return nowNanos - sinceNanos < limits.processingNanosMax();
    }
  }

  // ---- time

  void tick(long nowNanos) {
    if (nowNanos >= nextTickNanos) {
      nextTickNanos = NEVER;
    }
    long nextNanos = NEVER;
    for (Cursor cursor : cursors.values()) {
      if (cursor.state == State.BACKING_OFF && cursor.resumeNanos <= nowNanos) {
        makeReady(cursor);
      } else if (cursor.state == State.BACKING_OFF) {
        nextNanos = Math.min(nextNanos, cursor.resumeNanos);
      }
    }
    for (Session session : sessions) {
      for (ShareLocks locks : session.locks.values()) {
        nextNanos = Math.min(nextNanos, locks.tick(nowNanos));
      }
    }
    tickAt(nextNanos);
    advance(nowNanos);
  }

  private void tickAt(long nanos) {
    if (nanos < nextTickNanos) {
      nextTickNanos = nanos;
      effects.add(new TickAt(nanos));
    }
  }

  // ---- ending

  /// Acquires no more, and returns the buffered records. The emitted ones are kept until each has
  /// an outcome, or until [#shutdown].
  void stop(long nowNanos) {
    isStopped = true;
    List.copyOf(cursors.values()).forEach(this::drop);
    returnBuffer(nowNanos);
    lastFetchesEndNanos = Math.min(lastFetchesEndNanos, nowNanos + LAST_FETCHES_NANOS);
    advance(nowNanos);
  }

  private void returnBuffer(long nowNanos) {
    List<HeldRecord> unseen =
        buffer.stream()
            .map(Buffered::held)
            .filter(held -> !held.hasEnded && held.decision == null)
            .toList();
    buffer.clear();
    decidedCount += unseen.size();
    unseen.forEach(held -> held.locks.decide(held, Acknowledgement.Type.RETURN));
    unseen.forEach(held -> held.locks.flush(nowNanos));
  }

  /// Waits only for the decisions that were made, then closes the sessions, which releases the
  /// other records.
  void shutdown(long nowNanos) {
    isShutdown = true;
    stop(nowNanos);
  }

  private void advance(long nowNanos) {
    if (!isStopped) {
      startFetches(nowNanos);
    } else if (!isFinished && (isShutdown ? decidedCount : heldCount) == 0) {
      if (fetches > 0 && nowNanos < lastFetchesEndNanos) {
        tickAt(lastFetchesEndNanos);
        return;
      }
      isFinished = true;
      List.copyOf(sessions).forEach(this::end);
      effects.add(new Finished());
    }
  }
}
