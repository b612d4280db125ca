package io.floe.mirror.core;

import io.floe.mirror.core.BatchConverter.Copy;
import io.floe.model.batch.BatchHeader;
import io.floe.model.mirror.MirrorLimits;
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

  /// What the core needs from its node.
  public interface Host {
    MirrorPartition stored();

    /// The local log end, or -1 while an append with an unknown outcome may still change it.
    long logEnd();

    /// Answered by [MirrorCore#appended].
    void append(ByteBuffer batch);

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
  private boolean isBackingOff;
  private long backoffEndNanos;
  private int faults;

  public MirrorCore(Host host, MirrorRules rules) {
    this.host = host;
    this.rules = rules;
  }

  /// The source's epoch against which the copy was checked, or [#NO_LEADER].
  public int checkedEpoch() {
    return phase == Phase.COPYING ? leaderEpoch : NO_LEADER;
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
    if (leaderEpoch == NO_LEADER || isRequesting || isBackingOff || isBusy()) {
      return null;
    }
    return switch (phase) {
      case UNCHECKED -> check();
      case PROBING -> request(Kind.FETCH, position - 1);
      case LOCATING -> request(Kind.LOG_START, 0);
      case COPYING -> request(Kind.FETCH, position);
      case FAILED -> null;
    };
  }

  private @Nullable Request check() {
    long end = window.isDrained() && !isProposing ? host.logEnd() : -1;
    if (end < 0) {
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
    } else if (phase == Phase.PROBING) {
      probe(response.batches());
      release.run();
    } else {
      BatchConverter.Result result = BatchConverter.convert(response, position, rules);
      faults = result.endOffset() > position ? 0 : faults;
      position = result.endOffset();
      window.add(result.copies(), release);
      if (result.fault() != null && result.copies().isEmpty()) {
        fault(result.fault(), nowNanos);
      }
      advance();
    }
  }

  private void probe(ByteBuffer batches) {
    if (batches.remaining() < BatchHeader.SIZE_BYTES) {
      return;
    }
    int at = batches.position();
    if (BatchHeader.baseOffset(batches, at) < position
        && BatchHeader.epoch(batches, at) >= lastEpoch) {
      phase = Phase.COPYING;
    } else {
      fail(
          "the source has lost its epoch %s, from which offset %s was copied"
              .formatted(lastEpoch, position - 1),
          true);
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
    } else if (logStart - position > MirrorLimits.GAP_MAX) {
      fail(
          "the source begins at offset %s, more than 2^42 after the copy's end".formatted(logStart),
          false);
    } else {
      window.add(BatchConverter.skip(position, logStart), () -> {});
      position = logStart;
      phase = Phase.COPYING;
      advance();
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
    if (first != null && needsEpoch(first, host.stored())) {
      backOff(nowNanos);
    }
    advance();
  }

  private void advance() {
    if (!isBusy() || isProposing || isBackingOff) {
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

  private static boolean needsEpoch(Copy copy, MirrorPartition stored) {
    return copy.sourceEpoch() != stored.latest().number() || copy.skippedTo() > stored.skippedTo();
  }

  /// Forgets what was fetched and not sent, since the source may have lost it.
  private void reset() {
    phase = phase == Phase.FAILED ? Phase.FAILED : Phase.UNCHECKED;
    window.dropQueued();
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
