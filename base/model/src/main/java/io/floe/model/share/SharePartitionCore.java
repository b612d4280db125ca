package io.floe.model.share;

import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.OffsetGaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// One share group's progress in one partition, on the partition's leader: which records are
/// unfinished, who holds their locks, and what must be stored before a member is answered.
///
/// The core tracks a *window* of unfinished records. The shell fills it by scanning the log
/// ([#beginScan], [#admit]). Every offset below the scan offset that is not in the window is
/// finished, so a record that stays unfinished costs one slot and stops no other.
///
/// [RecordLifecycle] changes the states of its records, and [Acquisitions] chooses those that a
/// member gets.
///
/// Each write is the whole [ShareState], and one is in flight at a time. Nothing is ever rolled
/// back: a write with an unknown outcome is replaced by the next one. When the coordinator refuses
/// a write for good, the shell discards the core.
///
/// Units: milliseconds of a monotonic clock. Thread-safety: none.
///
/// Source: KIP-932, KIP-1191, `docs/internals/share-groups.md`.
public final class SharePartitionCore {
  /// The most offsets that a state may span while release 0.3.0 could load it.
  static final long SPAN_MAX = 1L << 30;

  /// No deadline.
  public static final long NEVER = Long.MAX_VALUE;

  private final ShareRules rules;
  private final ShareWindow window = new ShareWindow();
  private final RecordLifecycle records;
  private final Acquisitions acquisitions;
  private final ScanPosition scan;

  /// The first write after each session began.
  private final Map<LockOwner, Long> members = new HashMap<>();

  /// The offset after the last record that is known to have been delivered.
  private long deliveredEnd;

  private long committedStart;
  private long writtenStart;
  private long lastWrite;
  private long committedWrite;
  private boolean isWriting;
  private boolean isSpanLimited = true;

  /// @param stored as read with this leader's epoch, with a start offset
  /// @param counter told what has happened to how many records
  public SharePartitionCore(
      ShareState stored,
      SharePolicy policy,
      ShareRules rules,
      ObjLongConsumer<ShareOutcome> counter) {
    this.rules = rules;
    records = new RecordLifecycle(window, policy, rules, counter);
    acquisitions = new Acquisitions(window, records, rules);
    committedStart = rules.startOnLoad(stored.startOffset());
    scan = new ScanPosition(committedStart, stored.ranges());
    writtenStart = committedStart;
    List<ShareState.Range> ranges = stored.ranges();
    deliveredEnd =
        ranges.isEmpty() ? committedStart : ranges.get(ranges.size() - 1).lastOffset() + 1;
  }

  public SharePolicy policy() {
    return records.policy();
  }

  /// Applies changed configs. Running locks and delays keep their deadlines.
  ///
  /// @return false if the partition must be loaded again, because its keys are not known
  public boolean configure(SharePolicy changed) {
    if (changed.isOrderedByKey() != policy().isOrderedByKey()) {
      return false;
    }
    records.configure(changed);
    return true;
  }

  /// Lets the window span any number of offsets, so that unfinished records before a gap do not
  /// hold up those after it.
  public void liftSpanLimit() {
    isSpanLimited = false;
  }

  // ---- sessions

  /// Begins a session, if it has not begun. It may acquire once the next write is committed.
  public void join(LockOwner member) {
    if (members.putIfAbsent(member, lastWrite + 1) == null) {
      records.setChanged(true);
    }
  }

  /// Makes a session wait for another write, because its group may have been reset while it was
  /// silent.
  public void verifyAgain(LockOwner member) {
    if (members.replace(member, lastWrite + 1) != null) {
      records.setChanged(true);
    }
  }

  /// Ends a session, and releases its records.
  public void leave(LockOwner member, long nowMillis) {
    members.remove(member);
    for (int slot = 0; slot < window.size(); slot++) {
      if (member.equals(window.owner(slot))) {
        records.endLock(slot, ShareOutcome.RELEASED, nowMillis);
      }
    }
  }

  public boolean isVerified(LockOwner member) {
    Long write = members.get(member);
    return write != null && rules.isVerified(write, committedWrite);
  }

  /// Whether nothing would be lost or left undone if the core were discarded.
  public boolean isIdle() {
    return members.isEmpty() && !records.isChanged() && !isWriting && deadLetters(1).isEmpty();
  }

  // ---- scanning the log

  /// The first offset that has not been examined.
  public long scanOffset() {
    return scan.offset();
  }

  public boolean hasRoom() {
    return window.size() < policy().unfinishedMax() && scan.offset() < spanEnd();
  }

  private long spanEnd() {
    return isSpanLimited && window.size() > 0 ? window.offset(0) + SPAN_MAX : Long.MAX_VALUE;
  }

  /// Prepares the scan of as many records as the window has room for.
  ///
  /// @param endOffset of what can be read
  public ScannedRecords beginScan(long endOffset) {
    long wanted = Math.min(policy().unfinishedMax() - window.size(), endOffset - scan.offset());
    return new ScannedRecords(scan.offset(), (int) Math.max(1, wanted), policy().isOrderedByKey());
  }

  /// Adds scanned records to the window, as far as it has room.
  ///
  /// Errors: `IllegalArgumentException` for a scan that begins beyond the scan offset. Another core
  /// began it, and the records in between would be lost.
  public void admit(ScannedRecords scanned, long nowMillis) {
    if (scanned.fromOffset() > scan.offset()) {
      throw new IllegalArgumentException(
          "a scan from offset %d is beyond the scan offset %d"
              .formatted(scanned.fromOffset(), scan.offset()));
    }
    for (int index = 0; index < scanned.size(); index++) {
      long offset = scanned.offset(index);
      skipTo(offset, false);
      // Otherwise it was finished before the load, or passed since this scan began.
      if (offset >= scan.offset()) {
        if (!hasRoom()) {
          return;
        }
        int slot = track(scanned.key(index), scanned.endsBatch(index));
        if (window.state(slot) == RecordState.AVAILABLE && window.deliveries(slot) > 0) {
          records.delay(slot, nowMillis);
        }
      }
    }
    skipTo(scanned.nextOffset(), false);
    storeSkippedOffsets();
  }

  /// Adds the record at the scan offset to the window, in the state that was loaded for it.
  private int track(long key, boolean endsBatch) {
    ShareState.Range known = scan.loadedRange();
    int deliveries = known == null ? 0 : known.deliveryCount();
    int slot =
        window.add(
            scan.offset(),
            rules.keyOnAdmission(key, known != null),
            deliveries,
            endsBatch,
            policy().unfinishedMax());
    scan.next();
    if (deliveries > 0) {
      // The state does not say how those deliveries ended.
      window.markSuspect(slot);
    }
    if (known != null && known.state() == RecordState.ARCHIVING) {
      records.giveUp(slot, deliveries < policy().deliveriesMax());
    }
    records.setMayHaveEligible(true);
    return slot;
  }

  /// Finishes the offsets below `target`, which have no record, unless the window runs out of room.
  /// One that was loaded as archiving enters the window, so that its dead letter is still written.
  private void skipTo(long target, boolean hadRecords) {
    while (scan.offset() < target) {
      records.count(ShareOutcome.REMOVED, scan.skipTo(Math.min(target, spanEnd()), hadRecords));
      if (scan.offset() >= target || !hasRoom()) {
        return;
      }
      track(ScannedRecords.NO_KEY, false);
    }
  }

  /// With an empty window, no acknowledgement will store the offsets that a scan has passed, and
  /// the lag would never reach 0.
  private void storeSkippedOffsets() {
    if (window.size() == 0 && scan.offset() > writtenStart) {
      records.setChanged(true);
    }
  }

  /// Finishes the records that retention has removed. A member may still acknowledge one that it
  /// holds, and a dead letter is still written.
  ///
  /// @param gaps their offsets do not count as removed records
  public void logStartsAt(long logStartOffset, OffsetGaps gaps) {
    for (int slot = 0; slot < window.size() && window.offset(slot) < logStartOffset; slot++) {
      RecordState state = window.state(slot);
      if (state == RecordState.AVAILABLE || state == RecordState.DELAYED) {
        records.finish(slot);
        records.count(ShareOutcome.REMOVED, 1);
      }
    }
    long before = scan.offset();
    for (ForcedGap gap : gaps.gaps()) {
      skipTo(Math.min(gap.fromOffset(), logStartOffset), true);
      skipTo(Math.min(gap.toOffset(), logStartOffset), false);
    }
    skipTo(logStartOffset, true);
    if (scan.offset() > before) {
      records.setChanged(true);
    }
  }

  // ---- acquiring

  /// How many records could be acquired now, counted up to `countMax`.
  public int eligibleCount(int countMax) {
    return acquisitions.eligibleCount(countMax);
  }

  /// What a fetch of so many records could acquire now, or null if there is nothing.
  public @Nullable EligibleRecords eligible(int recordsMax) {
    int count = eligibleCount(recordsMax);
    if (count == 0) {
      return null;
    }
    boolean isLimited = count >= recordsMax || !hasRoom();
    return new EligibleRecords(
        count,
        acquisitions.firstEligibleOffset(),
        isLimited ? EligibleRecords.LOG_END : scan.offset());
  }

  /// Locks the oldest eligible records.
  ///
  /// @param completesBatch whether to exceed `recordsMax` up to the end of a batch
  /// @return null if there is nothing to acquire
  public @Nullable Delivery acquire(
      LockOwner member, int recordsMax, boolean completesBatch, int bytesMax, long nowMillis) {
    if (recordsMax <= 0 || !records.mayHaveEligible() || !isVerified(member)) {
      return null;
    }
    List<AcquiredRange> ranges = acquisitions.lock(member, recordsMax, completesBatch, nowMillis);
    if (ranges.isEmpty()) {
      return null;
    }
    deliveredEnd = Math.max(deliveredEnd, ranges.get(ranges.size() - 1).lastOffset() + 1);
    return new Delivery(member, ranges, bytesMax);
  }

  /// Ends an acquisition. Records that the log no longer has are finished, and those that are not
  /// sent become available as if they had not been acquired.
  ///
  /// @param isLeaderConfirmed by a check that began after the member's request arrived
  /// @return the records to send; their locks start now
  public List<AcquiredRange> settle(Delivery delivery, boolean isLeaderConfirmed, long nowMillis) {
    return acquisitions.settle(delivery, isLeaderConfirmed, nowMillis);
  }

  /// Whether records may be waiting for this member's acknowledgements.
  public boolean isHeldUpBy(LockOwner member) {
    return acquisitions.isHeldUpBy(member, !hasRoom());
  }

  // ---- acknowledging

  /// Applies all of a member's acknowledgements, or none. As in Kafka, offsets below the start
  /// offset are ignored.
  public AcknowledgeResult acknowledge(
      LockOwner member, List<Acknowledgement> acknowledgements, long nowMillis) {
    AcknowledgeResult refusal = malformation(acknowledgements);
    for (int i = 0; refusal == null && i < acknowledgements.size(); i++) {
      Acknowledgement each = acknowledgements.get(i);
      // As in Kafka, this overlap counts as the acknowledgement of a lock that has just ended.
      refusal =
          i > 0 && each.firstOffset() == acknowledgements.get(i - 1).lastOffset()
              ? new AcknowledgeResult.NotHeld(
                  "offset " + each.firstOffset() + " is acknowledged twice")
              : refusal(member, each);
    }
    if (refusal != null) {
      return refusal;
    }
    boolean isStored = false;
    for (Acknowledgement each : acknowledgements) {
      int slot = window.ceiling(Math.max(committedStart, each.firstOffset()));
      int from = slot;
      for (; slot < window.size() && window.offset(slot) <= each.lastOffset(); slot++) {
        records.apply(slot, each.type(), nowMillis);
        isStored |=
            each.type() != Acknowledgement.Type.RENEW && each.type() != Acknowledgement.Type.RETURN;
      }
      if (each.type() == Acknowledgement.Type.ACCEPT) {
        records.count(ShareOutcome.ACCEPTED, slot - from);
      }
    }
    return new AcknowledgeResult.Applied(isStored ? lastWrite + 1 : 0);
  }

  /// Why acknowledgements are invalid whatever the state is, or null.
  public static AcknowledgeResult.@Nullable Malformed malformation(
      List<Acknowledgement> acknowledgements) {
    long previous = 0;
    for (Acknowledgement each : acknowledgements) {
      if (each.firstOffset() < previous || each.lastOffset() < each.firstOffset()) {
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
      if (holder == null || window.isUnsent(slot) || !rules.holdsLock(holder, member)) {
        return new AcknowledgeResult.NotHeld(
            "the member does not hold the lock of the record at offset " + offset);
      }
    }
    return each.type() == Acknowledgement.Type.RENEW && !policy().mayRenew()
        ? new AcknowledgeResult.NotHeld("the group has share.renew.acknowledge.enable=false")
        : null;
  }

  // ---- time

  /// When [#tick] is next worth calling, or [#NEVER].
  public long nextDeadlineMillis() {
    return records.nextDeadlineMillis();
  }

  /// Ends the locks and delays that are due.
  public void tick(long nowMillis) {
    records.tick(nowMillis);
  }

  // ---- storing

  /// The state to write now, or null if nothing has changed or a write is in flight. The shell
  /// reports its end with [#writeCommitted] or [#writeFailed].
  public @Nullable ShareState beginWrite() {
    if (isWriting || !records.isChanged()) {
      return null;
    }
    isWriting = true;
    records.setChanged(false);
    lastWrite++;
    window.markWritten();
    ShareState state = ShareState.of(window, scan, rules);
    writtenStart = state.startOffset();
    return state;
  }

  public void writeCommitted() {
    isWriting = false;
    committedWrite = lastWrite;
    committedStart = writtenStart;
    window.removeCommitted();
    storeSkippedOffsets();
    records.setMayHaveEligible(true);
  }

  /// The write may or may not be stored, and the next one takes its place.
  public void writeFailed() {
    isWriting = false;
    records.setChanged(true);
  }

  /// Whether the acknowledgements that wait for this write may be confirmed.
  public boolean isCommitted(long write) {
    return rules.isCommitted(write, committedWrite);
  }

  // ---- dead letters

  /// The oldest records whose archiving is committed. They stay until [#deadLettered].
  public List<DeadLetter> deadLetters(int countMax) {
    return deadLetters(0, countMax);
  }

  /// As [#deadLetters(int)], from an offset on.
  public List<DeadLetter> deadLetters(long fromOffset, int countMax) {
    List<DeadLetter> letters = new ArrayList<>(0);
    for (int slot = window.ceiling(fromOffset);
        slot < window.size() && letters.size() < countMax;
        slot++) {
      if (window.isArchivingCommitted(slot)) {
        letters.add(
            new DeadLetter(window.offset(slot), window.deliveries(slot), window.isRejected(slot)));
      }
    }
    if (!rules.awaitsDeadLetter()) {
      deadLettered(letters);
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
        records.finish(slot);
        records.count(ShareOutcome.DEAD_LETTERED, 1);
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
          || offset >= scan.offset()
          || isLocked != (owner != null && members.containsKey(owner))
          || (window.hasDeadline(slot) && window.deadlineMillis(slot) < nextDeadlineMillis())) {
        throw new IllegalStateException(
            "the record at offset %d is %s with owner %s, and the scan offset is %d"
                .formatted(offset, window.state(slot), owner, scan.offset()));
      }
    }
  }
}
