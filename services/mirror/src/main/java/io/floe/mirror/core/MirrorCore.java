package io.floe.mirror.core;

import io.floe.mirror.core.BatchConverter.Copy;
import io.floe.model.batch.BatchHeader;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorPartition.Epoch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Copies one partition from its source, for as long as one node leads it.
///
/// ```
///   UNCHECKED ──the last copied epoch reaches the copy's end──▶ COPYING
///   UNCHECKED ──only an older epoch does──▶ PROBING ──its last batch has that epoch or a later──▶ COPYING
///   COPYING, PROBING ──offset out of range──▶ LOCATING ──the source begins at or after it──▶ COPYING
///   PROBING ──compaction may have removed that batch, and a verification is required──▶ COPYING
///   COPYING ──nothing at the position──▶ TAIL ──nor at the last offset, and the same──▶ COPYING
///   COPYING ──a jump is proposed──▶ UNCHECKED, until the log has jumped
///   any ──new source leader, any error, a failed append──▶ UNCHECKED
///   any ──truncation, a lasting fault──▶ FAILED
/// ```
///
/// The log end is the only checkpoint. Before the first batch of a source epoch, the appends are
/// drained and the epoch is committed to the metadata, so every leader knows the source epoch of
/// the last copied offset. Each request names the source leader's epoch, so nothing is read from a
/// leader that was not checked.
///
/// The shell asks for the [#next] request, so that it can batch those of many partitions.
///
/// Thread-safety: none. No method of the host may call back. Source: `docs/internals/mirroring.md`.
public final class MirrorCore {
  /// The source leader's epoch while the source has no known leader.
  public static final int NO_LEADER = Integer.MIN_VALUE;

  private static final long BACKOFF_NANOS = 200_000_000;

  /// A batch may have been damaged on its way.
  private static final int READS_OF_A_FAULT = 3;

  /// Fetches that must find nothing below the source's end before its last offset is fetched.
  private static final int READS_OF_NOTHING = 4;

  /// What the core needs from its node.
  public interface Host {
    MirrorPartition stored();

    /// The local log end, or -1 while an append with an unknown outcome may still change it.
    long logEnd();

    /// Answered by [MirrorCore#appended].
    void append(ByteBuffer batch);

    /// Whether the metadata lets the log jump over a gap.
    boolean mayJump();

    boolean isCompacted();

    /// Whether an offset for which the source returns nothing can have lost its batch to
    /// compaction. Not if the source may be reading it from remote storage, which can look the
    /// same.
    boolean mayLackBatches();

    /// Proposes a `MirrorChange.RequireVerification`. Answered by [MirrorCore#verificationRequired]
    /// or [MirrorCore#verificationImpossible].
    void requireVerification(String reason);

    /// Proposes a `MirrorChange.EpochStart`. Answered by [MirrorCore#epochProposed].
    void beginEpoch(Epoch expected, Epoch next, long skippedTo);

    /// Stops the topic. The core does nothing more until [MirrorCore#retry].
    void fail(String reason, boolean hasDiverged);
  }

  /// What is asked of the source.
  public enum Kind {
    /// Where the epoch `value` ends.
    EPOCH_END,
    LOG_START,
    /// The batches from the offset `value`.
    FETCH
  }

  /// One question to the source.
  ///
  /// @param number tells a response to it from those to requests that were given up
  public record Request(Kind kind, long number, int leaderEpoch, long value) {}

  private enum Phase {
    UNCHECKED,
    PROBING,
    LOCATING,
    TAIL,
    COPYING,
    FAILED
  }

  private final Host host;
  private final MirrorRules rules;
  private final AppendWindow window = new AppendWindow();
  private Phase phase = Phase.UNCHECKED;
  private int leaderEpoch = NO_LEADER;

  /// The end of the log, with the batches in the window.
  private long position;

  /// The source epoch of the offset before `position`, as of the check.
  private int lastEpoch;

  private long requestNumber;
  private boolean isRequesting;
  private boolean isProposing;
  private boolean isProposingJump;
  private boolean isBackingOff;
  private long backoffEndNanos;
  private int faults;
  private int emptyReads;

  /// The source's end, in the phase TAIL.
  private long tailEnd;

  /// Where the log is to jump once the window is drained.
  private long jumpOffset = BatchConverter.NO_JUMP;

  /// What follows once a verification is required, unless a reset comes first.
  private @Nullable Runnable unproven;

  public MirrorCore(Host host, MirrorRules rules) {
    this.host = host;
    this.rules = rules;
  }

  /// The source's epoch against which the copy was checked, or [#NO_LEADER].
  public int checkedEpoch() {
    return phase == Phase.COPYING ? leaderEpoch : NO_LEADER;
  }

  /// The offset from which it fetches next, once it is checked.
  public long position() {
    return position;
  }

  /// Whether it will have a request as soon as the node has answered.
  public boolean isBusy() {
    return window.first() != null;
  }

  /// The source partition has this leader epoch now; [#NO_LEADER] also stops the copy.
  public void sourceLeader(int epoch) {
    if (epoch != leaderEpoch) {
      leaderEpoch = epoch;
      reset();
    }
  }

  /// Tries again if it has failed.
  public void retry() {
    if (phase == Phase.FAILED) {
      phase = Phase.UNCHECKED;
      faults = 0;
    }
  }

  /// The request to send now, or null. Nothing is expected of it until [#sent].
  public @Nullable Request next(long nowNanos) {
    isBackingOff &= nowNanos - backoffEndNanos < 0;
    advance();
    if (leaderEpoch == NO_LEADER
        || isRequesting
        || isBackingOff
        || isBusy()
        || isProposing
        || jumpOffset != BatchConverter.NO_JUMP) {
      return null;
    }
    return switch (phase) {
      case UNCHECKED -> check();
      case PROBING -> request(Kind.FETCH, position - 1);
      case LOCATING -> request(Kind.LOG_START, 0);
      case TAIL -> request(Kind.FETCH, tailEnd - 1);
      case COPYING -> request(Kind.FETCH, position);
      case FAILED -> null;
    };
  }

  private @Nullable Request check() {
    long end = window.isDrained() && !isProposing ? host.logEnd() : -1;
    if (end < 0) {
      return null;
    }
    if (host.stored().continuation(end) > end) {
      // The change makes the leader roll, which it may have been unable to do.
      proposeJump(host.stored().latest().offset());
      return null;
    }
    position = end;
    lastEpoch = host.stored().epochBefore(end);
    if (rules.checksEpoch(lastEpoch)) {
      return request(Kind.EPOCH_END, lastEpoch);
    }
    phase = Phase.COPYING;
    return request(Kind.FETCH, position);
  }

  private Request request(Kind kind, long value) {
    return new Request(kind, requestNumber, leaderEpoch, value);
  }

  public void sent() {
    isRequesting = true;
  }

  private boolean answers(Request request) {
    if (request.number() != requestNumber) {
      return false;
    }
    requestNumber++;
    isRequesting = false;
    return true;
  }

  /// Takes the response to [Kind#EPOCH_END].
  ///
  /// @param epoch the source's latest epoch up to the one that was asked for; -1 if it knows none
  public void epochEnds(Request request, int epoch, long endOffset) {
    if (!answers(request)) {
      return;
    }
    if (epoch >= 0 && endOffset < position) {
      fail(
          "the source has truncated its log to offset %s, and the copy ends at %s"
              .formatted(endOffset, position),
          true);
    } else {
      // A Floe source merges epochs when it compacts, so an older one is no proof of truncation.
      phase = epoch != lastEpoch && rules.probesOlderEpoch() ? Phase.PROBING : Phase.COPYING;
    }
  }

  /// Takes the response to [Kind#FETCH].
  ///
  /// @param release is run once, when the bytes are not needed any more
  public void fetched(Request request, FetchedBatches response, Runnable release, long nowNanos) {
    if (!answers(request)) {
      release.run();
    } else if (!response.batches().hasRemaining()) {
      release.run();
    } else if (phase == Phase.PROBING) {
      probe(response.batches());
      release.run();
    } else if (phase == Phase.TAIL) {
      phase = Phase.COPYING;
      emptyReads = 0;
      release.run();
    } else {
      BatchConverter.Result result =
          BatchConverter.convert(response, position, host.mayJump(), rules);
      accept(result, release);
      if (result.fault() != null && result.copies().isEmpty()) {
        fault(result.fault(), nowNanos);
      }
    }
  }

  private void accept(BatchConverter.Result result, Runnable release) {
    faults = result.endOffset() > position ? 0 : faults;
    emptyReads = 0;
    position = result.endOffset();
    jumpOffset = result.jumpOffset();
    window.add(result.copies(), release);
    advance();
  }

  private void probe(ByteBuffer batches) {
    int at = batches.position();
    boolean isLegacy =
        batches.remaining() > BatchHeader.MAGIC && LegacyMessages.isLegacy(batches, at);
    if (!isLegacy && batches.remaining() < BatchHeader.SIZE_BYTES) {
      return;
    }
    int epoch = isLegacy ? Epoch.UNKNOWN : BatchHeader.epoch(batches, at);
    if (epoch == lastEpoch
        || (epoch > lastEpoch && BatchHeader.baseOffset(batches, at) < position)) {
      phase = Phase.COPYING;
    } else if (epoch > lastEpoch && host.isCompacted()) {
      continueWithoutLastBatch();
    } else {
      fail(
          "the source has lost its epoch %s, from which offset %s was copied"
              .formatted(lastEpoch, position - 1),
          true);
    }
  }

  /// A replica that was rebuilt after a compaction knows only the epochs of the remaining batches.
  private void continueWithoutLastBatch() {
    continueUnproven(
        "the source has neither its epoch %s nor a batch at offset %s"
            .formatted(lastEpoch, position - 1),
        () -> {});
  }

  private void continueUnproven(String reason, Runnable then) {
    emptyReads = 0;
    if (rules.verifiesWithoutProof()) {
      unproven = then;
      isProposing = true;
      host.requireVerification(reason);
    } else {
      phase = Phase.COPYING;
      then.run();
    }
  }

  public void verificationRequired(boolean isCommitted, long nowNanos) {
    Runnable then = unproven;
    unproven = null;
    isProposing = false;
    if (then != null && isCommitted) {
      phase = Phase.COPYING;
      then.run();
    } else {
      reset();
      backOff(nowNanos);
    }
  }

  /// The cluster cannot record the need for a verification yet. The topic can be resumed once it
  /// can.
  public void verificationImpossible(String reason) {
    isProposing = false;
    fail(reason, false);
  }

  /// Takes a response to [Kind#FETCH] that has no batch, although the request was below the
  /// source's end, and neither a size limit, a quota nor an open transaction has held one back.
  ///
  /// Before 4.0, Kafka's cleaner can remove a log's last batch (KAFKA-17076).
  public void foundNothing(Request request, long sourceEnd, long nowNanos) {
    if (!answers(request)) {
      return;
    }
    if (phase == Phase.TAIL && sourceEnd != tailEnd) {
      reset();
    } else if (++emptyReads < READS_OF_NOTHING || !host.mayLackBatches()) {
      backOff(nowNanos);
    } else if (phase == Phase.PROBING) {
      continueWithoutLastBatch();
    } else if (phase == Phase.TAIL) {
      // The leader's epoch is at least that of the removed batches, so it ends after them.
      continueUnproven(
          "the source returns no batch for offsets %s to %s".formatted(position, sourceEnd - 1),
          () -> pass(sourceEnd, leaderEpoch, false));
    } else {
      phase = Phase.TAIL;
      tailEnd = sourceEnd;
    }
  }

  private void pass(long to, int epoch, boolean areDeleted) {
    BatchConverter.Result result =
        BatchConverter.pass(position, to, epoch, areDeleted, host.mayJump());
    if (result.fault() == null) {
      phase = Phase.COPYING;
      accept(result, () -> {});
    } else {
      fail(result.fault(), false);
    }
  }

  /// The source had nothing new for the request.
  public void unchanged(Request request) {
    var _ = answers(request);
  }

  /// The source says that it cannot read its own batch.
  public void corrupt(Request request, long nowNanos) {
    if (answers(request)) {
      fault("the source reports a corrupt batch at offset " + request.value(), nowNanos);
    }
  }

  private void fault(String fault, long nowNanos) {
    if (++faults < READS_OF_A_FAULT) {
      backOff(nowNanos);
    } else {
      fail(fault, false);
    }
  }

  public void outOfRange(Request request) {
    if (answers(request)) {
      phase = Phase.LOCATING;
    }
  }

  public void logStarts(Request request, long logStart, long nowNanos) {
    if (!answers(request)) {
      return;
    }
    if (logStart < position) {
      // A new leader's high watermark may lag. Only the epochs can prove truncation.
      reset();
      backOff(nowNanos);
    } else {
      pass(logStart, Epoch.UNKNOWN, true);
    }
  }

  /// The request got an error, or no response.
  public void requestFailed(Request request, long nowNanos) {
    if (answers(request)) {
      reset();
      backOff(nowNanos);
    }
  }

  public void appended(int sizeBytes, boolean isAcknowledged, long nowNanos) {
    window.answered(sizeBytes);
    if (isAcknowledged) {
      advance();
    } else {
      reset();
      backOff(nowNanos);
    }
  }

  /// Whatever the outcome was, the metadata says whether the epoch has begun.
  public void epochProposed(long nowNanos) {
    isProposing = false;
    Copy first = window.first();
    // After a jump is committed, the leader still has to roll.
    if (isProposingJump || (first != null && needsEpoch(first, host.stored()))) {
      isProposingJump = false;
      backOff(nowNanos);
    }
    advance();
  }

  private void advance() {
    if (isProposing || isBackingOff) {
      return;
    }
    if (!isBusy()) {
      if (jumpOffset != BatchConverter.NO_JUMP && window.isDrained()) {
        proposeJump(jumpOffset);
      }
      return;
    }
    MirrorPartition stored = host.stored();
    for (Copy first = window.first(); first != null && window.hasRoom(); first = window.first()) {
      if (needsEpoch(first, stored)) {
        if (window.isDrained()) {
          isProposing = true;
          Epoch next = new Epoch(first.sourceEpoch(), BatchHeader.baseOffset(first.batch(), 0));
          host.beginEpoch(stored.latest(), next, first.skippedTo());
        }
        return;
      }
      host.append(window.send());
    }
  }

  private void proposeJump(long offset) {
    reset();
    isProposing = true;
    isProposingJump = true;
    Epoch latest = host.stored().latest();
    host.beginEpoch(latest, new Epoch(latest.number(), offset), 0);
  }

  private static boolean needsEpoch(Copy copy, MirrorPartition stored) {
    return copy.sourceEpoch() != stored.latest().number() || copy.skippedTo() > stored.skippedTo();
  }

  /// Forgets what was fetched and not sent, since the source may have lost it.
  private void reset() {
    phase = phase == Phase.FAILED ? Phase.FAILED : Phase.UNCHECKED;
    window.dropQueued();
    jumpOffset = BatchConverter.NO_JUMP;
    unproven = null;
    emptyReads = 0;
    requestNumber++;
    isRequesting = false;
  }

  private void backOff(long nowNanos) {
    isBackingOff = true;
    backoffEndNanos = nowNanos + BACKOFF_NANOS;
  }

  private void fail(String reason, boolean hasDiverged) {
    phase = Phase.FAILED;
    reset();
    host.fail(reason, hasDiverged);
  }
}
