package io.floe.model.share;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// One share group's progress in one partition, on the partition's leader: which records are
/// unfinished, who holds their locks, and what must be stored before a member is answered.
///
/// The core tracks a *window* of unfinished records. The shell fills it by scanning the log
/// ([#beginScan], [#admit]). Every offset below the scan offset that is not in the window is
/// finished, so a record that stays unfinished costs one slot and stops no other.
///
/// ```
///   AVAILABLE -> ACQUIRED     acquire
///   ACQUIRED  -> FINISHED     accept; also a reject or a failed last delivery, without dead letters
///   ACQUIRED  -> ARCHIVING    reject, or a failed last delivery
///   ACQUIRED  -> DELAYED      release, lock timeout or end of the session
///   ACQUIRED  -> AVAILABLE    the same without backoff; or the record was not sent
///   DELAYED   -> AVAILABLE    the backoff ends
///   ARCHIVING -> FINISHED     the dead letter is committed
///   AVAILABLE, DELAYED, ACQUIRED -> FINISHED    the log no longer has the record
/// ```
///
/// Each write is the whole [ShareState], and one is in flight at a time. Nothing is ever rolled
/// back: a write with an unknown outcome is replaced by the next one. When the coordinator refuses
/// a write for good, the shell discards the core.
///
/// Units: milliseconds of a monotonic clock. Thread-safety: none.
///
/// Source: KIP-932, KIP-1191, `docs/internals/share-groups.md`.
public final class SharePartitionCore {
  /// The finished offsets above the start offset are stored as a count of 32 bits.
  static final long SPAN_MAX = 1L << 30;

  /// No deadline.
  public static final long NEVER = Long.MAX_VALUE;

  private final ShareRules rules;
  private final ObjLongConsumer<ShareOutcome> counter;
  private final ShareWindow window = new ShareWindow();
  private final KeySet heldKeys = new KeySet();

  /// What the loaded state says about offsets from `scanOffset` on.
  private final ArrayDeque<ShareState.Range> loaded;

  /// The first write after each session began.
  private final Map<LockOwner, Long> members = new HashMap<>();

  private SharePolicy policy;
  private long scanOffset;

  /// The offset after the last record that is known to have been delivered.
  private long deliveredEnd;

  private long committedStart;
  private long writtenStart;
  private long lastWrite;
  private long committedWrite;
  private boolean isWriting;
  private boolean isChanged;

  /// False only if the window is known to have no record that can be acquired.
  private boolean mayHaveEligible;

  /// No lock or delay ends before it.
  private long nextDeadlineMillis = NEVER;

  /// @param stored as read with this leader's epoch, with a start offset
  /// @param counter told what has happened to how many records
  public SharePartitionCore(
      ShareState stored,
      SharePolicy policy,
      ShareRules rules,
      ObjLongConsumer<ShareOutcome> counter) {
    this.policy = policy;
    this.rules = rules;
    this.counter = counter;
    loaded = new ArrayDeque<>(stored.ranges());
    scanOffset = stored.startOffset();
    committedStart = scanOffset;
    deliveredEnd = loaded.isEmpty() ? scanOffset : loaded.getLast().lastOffset() + 1;
    skipTo(scanOffset);
  }

  public SharePolicy policy() {
    return policy;
  }

  /// Applies changed configs. Running locks and delays keep their deadlines.
  ///
  /// @return false if the partition must be loaded again, because its keys are not known
  public boolean configure(SharePolicy changed) {
    if (changed.isOrderedByKey() != policy.isOrderedByKey()) {
      return false;
    }
    policy = changed;
    for (int slot = 0; slot < window.size() && !policy.hasDeadLetters(); slot++) {
      if (window.state(slot) == RecordState.ARCHIVING) {
        finish(slot);
      }
    }
    return true;
  }

  // ---- sessions

  /// Begins a session, if it has not begun. It may acquire once the next write is committed.
  public void join(LockOwner member) {
    if (members.putIfAbsent(member, lastWrite + 1) == null) {
      isChanged = true;
    }
  }

  /// Ends a session, and releases its records.
  public void leave(LockOwner member, long nowMillis) {
    members.remove(member);
    for (int slot = 0; slot < window.size(); slot++) {
      if (member.equals(window.owner(slot))) {
        fail(slot, ShareOutcome.RELEASED, nowMillis);
      }
    }
  }

  public boolean isVerified(LockOwner member) {
    Long write = members.get(member);
    return write != null && rules.isVerified(write, committedWrite);
  }

  /// Whether nothing would be lost or left undone if the core were discarded.
  public boolean isIdle() {
    return members.isEmpty() && !isChanged && !isWriting && deadLetters(1).isEmpty();
  }

  // ---- scanning the log

  /// The first offset that has not been examined.
  public long scanOffset() {
    return scanOffset;
  }

  public boolean hasRoom() {
    return window.size() < policy.unfinishedMax() && scanOffset < spanEnd();
  }

  private long spanEnd() {
    return window.size() == 0 ? Long.MAX_VALUE : window.offset(0) + SPAN_MAX;
  }

  /// Prepares the scan of as many records as the window has room for.
  ///
  /// @param endOffset of what can be read
  public ScannedRecords beginScan(long endOffset) {
    long wanted = Math.min(policy.unfinishedMax() - window.size(), endOffset - scanOffset);
    return new ScannedRecords(
        scanOffset, (int) Math.max(1, wanted), policy.isOrderedByKey(), rules);
  }

  /// Adds scanned records to the window, as far as it has room.
  public void admit(ScannedRecords scanned, long nowMillis) {
    long before = scanOffset;
    int index = 0;
    for (; index < scanned.size(); index++) {
      long offset = scanned.offset(index);
      skipTo(offset);
      // A record that was finished since the scan began, or before the load.
      if (offset < scanOffset && offset >= scanned.fromOffset()) {
        continue;
      }
      if (!hasRoom()) {
        break;
      }
      admit(offset, scanned.key(index), scanned.endsBatch(index), nowMillis);
    }
    if (index == scanned.size()) {
      skipTo(scanned.nextOffset());
    }
    // No acknowledgement will store this progress, and the lag would never reach 0.
    isChanged |= window.size() == 0 && scanOffset > before;
  }

  private void admit(long offset, long key, boolean endsBatch, long nowMillis) {
    ShareState.Range known = loaded.peek();
    if (known != null && known.firstOffset() > offset) {
      known = null;
    }
    int deliveries = known == null ? 0 : known.deliveryCount();
    int slot =
        window.add(
            offset,
            rules.keyOnAdmission(key, known != null),
            deliveries,
            endsBatch,
            policy.unfinishedMax());
    scanOffset = offset + 1;
    if (known != null && known.state() == RecordState.ARCHIVING) {
      giveUp(slot, deliveries < policy.deliveriesMax());
    } else if (deliveries > 0) {
      delay(slot, nowMillis);
    }
    mayHaveEligible = true;
    skipTo(scanOffset);
  }

  /// Finishes the offsets up to `target`, which have no record, and passes those after it that were
  /// finished before the load.
  private void skipTo(long target) {
    long from = scanOffset;
    scanOffset = Math.max(scanOffset, Math.min(target, spanEnd()));
    for (ShareState.Range range = loaded.peek();
        range != null && range.firstOffset() <= scanOffset;
        range = loaded.peek()) {
      if (range.state() == RecordState.FINISHED) {
        scanOffset = Math.max(scanOffset, range.lastOffset() + 1);
      } else {
        long end = Math.min(scanOffset, range.lastOffset() + 1);
        count(ShareOutcome.REMOVED, end - Math.max(from, range.firstOffset()));
        if (range.lastOffset() >= scanOffset) {
          return;
        }
      }
      loaded.remove();
    }
  }

  /// Finishes the records that retention has removed. A member may still acknowledge one that it
  /// holds, and a dead letter is still written.
  public void logStartsAt(long logStartOffset) {
    for (int slot = 0; slot < window.size() && window.offset(slot) < logStartOffset; slot++) {
      RecordState state = window.state(slot);
      if (state == RecordState.AVAILABLE || state == RecordState.DELAYED) {
        finish(slot);
        count(ShareOutcome.REMOVED, 1);
      }
    }
    long end = Math.min(logStartOffset, spanEnd());
    if (scanOffset < end) {
      long neverDelivered = end - scanOffset;
      for (ShareState.Range range : loaded) {
        long from = Math.max(scanOffset, range.firstOffset());
        neverDelivered -= Math.max(0, Math.min(end, range.lastOffset() + 1) - from);
      }
      count(ShareOutcome.REMOVED, neverDelivered);
      skipTo(end);
      isChanged = true;
    }
  }

  // ---- acquiring

  /// How many records could be acquired now, counted up to `countMax`.
  public int eligibleCount(int countMax) {
    if (!mayHaveEligible) {
      return 0;
    }
    beginPass();
    int count = 0;
    for (int slot = 0; slot < window.size() && count < countMax; slot++) {
      if (isEligible(slot)) {
        count++;
      }
    }
    mayHaveEligible = count > 0;
    return count;
  }

  private void beginPass() {
    if (policy.isOrderedByKey()) {
      heldKeys.clear(window.size());
    }
  }

  /// Call it for each slot in order, after [#beginPass].
  private boolean isEligible(int slot) {
    RecordState state = window.state(slot);
    long key = window.key(slot);
    if (key != ScannedRecords.NO_KEY) {
      if (heldKeys.contains(key)) {
        return false;
      }
      if (rules.holdsKey(state)) {
        heldKeys.add(key);
      }
    }
    return state == RecordState.AVAILABLE;
  }

  /// Locks the oldest eligible records. A record's last delivery is made alone, so that a record
  /// which kills its consumer does not use up its neighbours' deliveries.
  ///
  /// @param completesBatch whether to exceed `recordsMax` up to the end of a batch
  /// @return null if there is nothing to acquire
  public @Nullable Delivery acquire(
      LockOwner member, int recordsMax, boolean completesBatch, int bytesMax, long nowMillis) {
    if (!mayHaveEligible || !isVerified(member)) {
      return null;
    }
    List<AcquiredRange> ranges = new ArrayList<>();
    long deadlineMillis = nowMillis + policy.lockMillis();
    beginPass();
    int count = 0;
    int runStart = 0;
    int runEnd = 0;
    for (int slot = 0; slot < window.size(); slot++) {
      if (isEligible(slot)) {
        boolean isLast = window.deliveries(slot) + 1 >= policy.deliveriesMax();
        if (isLast && count > 0) {
          break;
        }
        window.lock(slot, member, deadlineMillis);
        if (runEnd == runStart || !continues(runEnd - 1, slot)) {
          addRun(ranges, runStart, runEnd);
          runStart = slot;
        }
        runEnd = slot + 1;
        count++;
        if (isLast) {
          break;
        }
      }
      if (count >= recordsMax && (!completesBatch || window.endsBatch(slot))) {
        break;
      }
    }
    addRun(ranges, runStart, runEnd);
    if (count == 0) {
      mayHaveEligible = false;
      return null;
    }
    deliveredEnd = Math.max(deliveredEnd, window.offset(runEnd - 1) + 1);
    nextDeadlineMillis = Math.min(nextDeadlineMillis, deadlineMillis);
    return new Delivery(member, ranges, bytesMax);
  }

  private boolean continues(int previous, int slot) {
    return window.offset(previous) + 1 == window.offset(slot)
        && window.deliveries(previous) == window.deliveries(slot);
  }

  private void addRun(List<AcquiredRange> ranges, int start, int end) {
    if (end > start) {
      ranges.add(
          new AcquiredRange(
              window.offset(start), window.offset(end - 1), window.deliveries(start)));
    }
  }

  /// Ends an acquisition. Records that the log no longer has are finished, and those that are not
  /// sent become available as if they had not been acquired.
  ///
  /// @param isLeaderConfirmed by a check that began after the member's request arrived
  /// @return the records to send; their locks start now
  public List<AcquiredRange> settle(Delivery delivery, boolean isLeaderConfirmed, long nowMillis) {
    LockOwner member = delivery.owner();
    if (!rules.mayDeliver(isLeaderConfirmed)) {
      forEachHeld(member, delivery.acquired(), 0, this::unlock);
      return List.of();
    }
    forEachHeld(member, delivery.acquired(), delivery.unreadFrom(), this::unlock);
    count(ShareOutcome.REMOVED, forEachHeld(member, delivery.missing(), 0, this::finish));
    long deadlineMillis = nowMillis + policy.lockMillis();
    int held =
        forEachHeld(member, delivery.found(), 0, slot -> window.setDeadline(slot, deadlineMillis));
    nextDeadlineMillis = Math.min(nextDeadlineMillis, deadlineMillis);
    if (held < delivery.found().stream().mapToInt(AcquiredRange::recordCount).sum()) {
      // Locks ended during the read, and other members may have those records by now.
      forEachHeld(member, delivery.found(), 0, this::unlock);
      return List.of();
    }
    return delivery.found();
  }

  private void unlock(int slot) {
    window.unlock(slot);
    mayHaveEligible = true;
  }

  /// Visits the records from `fromOffset` on that are still locked for this delivery.
  private int forEachHeld(
      LockOwner member, List<AcquiredRange> ranges, long fromOffset, IntConsumer action) {
    int count = 0;
    for (AcquiredRange range : ranges) {
      int slot = window.ceiling(Math.max(fromOffset, range.firstOffset()));
      for (; slot < window.size() && window.offset(slot) <= range.lastOffset(); slot++) {
        if (member.equals(window.owner(slot)) && window.deliveries(slot) == range.deliveryCount()) {
          action.accept(slot);
          count++;
        }
      }
    }
    return count;
  }

  /// Whether records may be waiting for this member's acknowledgements.
  public boolean isHeldUpBy(LockOwner member) {
    boolean holdsLock = false;
    boolean hasWaiting = !hasRoom();
    for (int slot = 0; slot < window.size() && !(holdsLock && hasWaiting); slot++) {
      holdsLock |= member.equals(window.owner(slot));
      hasWaiting |= window.state(slot) == RecordState.AVAILABLE;
    }
    return holdsLock && hasWaiting;
  }

  // ---- acknowledging

  /// Applies all of a member's acknowledgements, or none. As in Kafka, offsets below the start
  /// offset are ignored.
  public AcknowledgeResult acknowledge(
      LockOwner member, List<Acknowledgement> acknowledgements, long nowMillis) {
    AcknowledgeResult refusal = malformation(acknowledgements);
    for (int i = 0; refusal == null && i < acknowledgements.size(); i++) {
      refusal = refusal(member, acknowledgements.get(i));
    }
    if (refusal != null) {
      return refusal;
    }
    boolean isStored = false;
    for (Acknowledgement each : acknowledgements) {
      int slot = window.ceiling(Math.max(committedStart, each.firstOffset()));
      int from = slot;
      for (; slot < window.size() && window.offset(slot) <= each.lastOffset(); slot++) {
        apply(slot, each.type(), nowMillis);
        isStored |= each.type() != Acknowledgement.Type.RENEW;
      }
      if (each.type() == Acknowledgement.Type.ACCEPT) {
        count(ShareOutcome.ACCEPTED, slot - from);
      }
    }
    return new AcknowledgeResult.Applied(isStored ? lastWrite + 1 : 0);
  }

  /// Why acknowledgements are invalid whatever the state is, or null.
  public static AcknowledgeResult.@Nullable Malformed malformation(
      List<Acknowledgement> acknowledgements) {
    long previous = -1;
    for (Acknowledgement each : acknowledgements) {
      if (each.firstOffset() <= previous || each.lastOffset() < each.firstOffset()) {
        return new AcknowledgeResult.Malformed(
            "acknowledged ranges must ascend and not overlap, but one is from offset %d to %d"
                .formatted(each.firstOffset(), each.lastOffset()));
      }
      previous = each.lastOffset();
    }
    return null;
  }

  private @Nullable AcknowledgeResult refusal(LockOwner member, Acknowledgement each) {
    if (each.lastOffset() < committedStart) {
      return null;
    }
    if (each.lastOffset() >= deliveredEnd && deliveredEnd > committedStart) {
      return new AcknowledgeResult.Malformed(
          "offset " + each.lastOffset() + " is beyond the records that were delivered");
    }
    long offset = Math.max(committedStart, each.firstOffset());
    for (int slot = window.ceiling(offset); offset <= each.lastOffset(); slot++, offset++) {
      LockOwner holder =
          slot < window.size() && window.offset(slot) == offset ? window.owner(slot) : null;
      if (holder == null || !rules.holdsLock(holder, member)) {
        return new AcknowledgeResult.NotHeld(
            "the member does not hold the lock of the record at offset " + offset);
      }
    }
    return each.type() == Acknowledgement.Type.RENEW && !policy.mayRenew()
        ? new AcknowledgeResult.NotHeld("the group has share.renew.acknowledge.enable=false")
        : null;
  }

  private void apply(int slot, Acknowledgement.Type type, long nowMillis) {
    switch (type) {
      case ACCEPT -> finish(slot);
      case RELEASE -> fail(slot, ShareOutcome.RELEASED, nowMillis);
      case REJECT -> {
        count(ShareOutcome.REJECTED, 1);
        giveUp(slot, true);
      }
      case RENEW -> {
        long deadlineMillis =
            rules.renewedDeadline(window.deadlineMillis(slot), nowMillis, policy.lockMillis());
        window.setDeadline(slot, deadlineMillis);
        nextDeadlineMillis = Math.min(nextDeadlineMillis, deadlineMillis);
      }
    }
  }

  /// Ends a delivery that was neither accepted nor rejected.
  private void fail(int slot, ShareOutcome cause, long nowMillis) {
    count(cause, 1);
    if (window.deliveries(slot) >= policy.deliveriesMax()) {
      count(ShareOutcome.EXHAUSTED, 1);
      giveUp(slot, false);
    } else {
      delay(slot, nowMillis);
      isChanged = true;
    }
  }

  private void delay(int slot, long nowMillis) {
    long delayMillis = policy.delayMillis(window.deliveries(slot));
    window.become(slot, delayMillis == 0 ? RecordState.AVAILABLE : RecordState.DELAYED);
    if (delayMillis > 0) {
      window.setDeadline(slot, nowMillis + delayMillis);
      nextDeadlineMillis = Math.min(nextDeadlineMillis, nowMillis + delayMillis);
    }
    mayHaveEligible = true;
  }

  private void giveUp(int slot, boolean isRejected) {
    if (policy.hasDeadLetters()) {
      window.archive(slot, isRejected);
      isChanged = true;
    } else {
      finish(slot);
    }
  }

  private void finish(int slot) {
    window.become(slot, RecordState.FINISHED);
    isChanged = true;
    mayHaveEligible |= !rules.holdsKey(RecordState.FINISHED);
  }

  private void count(ShareOutcome outcome, long records) {
    if (records > 0) {
      counter.accept(outcome, records);
    }
  }

  // ---- time

  /// When [#tick] is next worth calling, or [#NEVER].
  public long nextDeadlineMillis() {
    return nextDeadlineMillis;
  }

  /// Ends the locks and delays that are due.
  public void tick(long nowMillis) {
    if (nowMillis < nextDeadlineMillis) {
      return;
    }
    nextDeadlineMillis = NEVER;
    for (int slot = 0; slot < window.size(); slot++) {
      if (!window.hasDeadline(slot)) {
        continue;
      }
      if (window.deadlineMillis(slot) > nowMillis) {
        nextDeadlineMillis = Math.min(nextDeadlineMillis, window.deadlineMillis(slot));
      } else if (window.state(slot) == RecordState.ACQUIRED) {
        fail(slot, ShareOutcome.TIMED_OUT, nowMillis);
      } else {
        window.become(slot, RecordState.AVAILABLE);
        mayHaveEligible = true;
      }
    }
  }

  // ---- storing

  /// The state to write now, or null if nothing has changed or a write is in flight. The shell
  /// reports its end with [#writeCommitted] or [#writeFailed].
  public @Nullable ShareState beginWrite() {
    if (isWriting || !isChanged) {
      return null;
    }
    isWriting = true;
    isChanged = false;
    lastWrite++;
    window.markWritten();
    ShareState state = state();
    writtenStart = state.startOffset();
    return state;
  }

  private ShareState state() {
    int slot = 0;
    while (slot < window.size() && rules.mayPass(window.state(slot))) {
      slot++;
    }
    long start = slot < window.size() ? window.offset(slot) : scanOffset;
    ShareState.Builder ranges = new ShareState.Builder();
    long next = start;
    for (; slot < window.size(); slot++) {
      RecordState state = window.state(slot);
      if (state == RecordState.FINISHED) {
        continue;
      }
      long offset = window.offset(slot);
      ranges.add(next, offset - 1, RecordState.FINISHED, 0);
      next = offset + 1;
      int ended = window.deliveries(slot) - (state == RecordState.ACQUIRED ? 1 : 0);
      if (state == RecordState.ARCHIVING) {
        ranges.add(offset, offset, rules.storedWhileArchiving(), ended);
      } else if (ended > 0) {
        ranges.add(offset, offset, RecordState.AVAILABLE, ended);
      }
    }
    ranges.add(next, scanOffset - 1, RecordState.FINISHED, 0);
    for (ShareState.Range range : loaded) {
      long first = Math.max(scanOffset, range.firstOffset());
      ranges.add(first, range.lastOffset(), range.state(), range.deliveryCount());
    }
    return ranges.build(start);
  }

  public void writeCommitted() {
    isWriting = false;
    committedWrite = lastWrite;
    committedStart = writtenStart;
    window.removeCommitted();
    mayHaveEligible = true;
  }

  /// The write may or may not be stored, and the next one takes its place.
  public void writeFailed() {
    isWriting = false;
    isChanged = true;
  }

  /// Whether the acknowledgements that wait for this write may be confirmed.
  public boolean isCommitted(long write) {
    return rules.isCommitted(write, committedWrite);
  }

  // ---- dead letters

  /// The oldest records whose archiving is committed. They stay until [#deadLettered].
  public List<DeadLetter> deadLetters(int countMax) {
    List<DeadLetter> letters = new ArrayList<>(0);
    for (int slot = 0; slot < window.size() && letters.size() < countMax; slot++) {
      if (window.isArchivingCommitted(slot)) {
        letters.add(
            new DeadLetter(window.offset(slot), window.deliveries(slot), window.isRejected(slot)));
      }
    }
    return letters;
  }

  /// Finishes records whose dead letters are committed.
  public void deadLettered(List<DeadLetter> letters) {
    for (DeadLetter letter : letters) {
      int slot = window.ceiling(letter.offset());
      if (slot < window.size()
          && window.offset(slot) == letter.offset()
          && window.state(slot) == RecordState.ARCHIVING) {
        finish(slot);
        count(ShareOutcome.DEAD_LETTERED, 1);
      }
    }
  }

  public ShareStatus status(long nowMillis) {
    return ShareStatus.of(window, committedStart, !hasRoom(), nowMillis);
  }

  /// Checks the invariants of the window.
  ///
  /// Errors: `IllegalStateException`.
  public void checkState() {
    for (int slot = 0; slot < window.size(); slot++) {
      long offset = window.offset(slot);
      LockOwner owner = window.owner(slot);
      boolean isInOrder = slot == 0 || window.offset(slot - 1) < offset;
      boolean isLocked = window.state(slot) == RecordState.ACQUIRED;
      if (!isInOrder
          || offset >= scanOffset
          || isLocked != (owner != null && members.containsKey(owner))
          || (window.hasDeadline(slot) && window.deadlineMillis(slot) < nextDeadlineMillis)) {
        throw new IllegalStateException(
            "the record at offset %d is %s with owner %s, and the scan offset is %d"
                .formatted(offset, window.state(slot), owner, scanOffset));
      }
    }
  }
}
