package io.floe.consensus.replication.core;

import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.Nack;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;

/// The writer's state for one follower of an open segment. It decides what to send and when, and
/// interprets the follower's responses.
///
/// Live appends and catch-up use the same mechanism. The sender keeps a next offset that trails the
/// writer's end offset, sends frames of whole batches from there, and bounds the unacknowledged
/// bytes by a window. It detects a lost frame by the NACK for the following frame, or by a timeout
/// after which it requests the follower's status.
///
/// Invariants:
/// - Only responses from the store incarnation in the segment's replica set count.
/// - Acks from an earlier process incarnation of the follower are dropped. Nothing is assumed about
///   a new incarnation until its status arrives. That status replaces the known durable end, even
///   with a lower one. Within one incarnation the durable end never decreases.
/// - A NACK never counts as an ack.
///
/// Thread-safety: none. Source: `docs/internals/replication.md`.
public final class FollowerSender {
  /// The interval between repetitions of a high watermark starts at the resend timeout, and doubles
  /// at most this many times.
  private static final int HIGH_WATERMARK_DOUBLINGS_MAX = 6;

  /// A follower that is behind and reports for this many resend timeouts that it is not ready
  /// counts as lagging.
  private static final int UNREADY_RESENDS = 20;

  private static final long NOTHING_MISSING = -1;

  private final SegmentId segment;
  private final ReplicaId follower;
  private final FollowerSettings settings;
  private final SentFrames sent = new SentFrames();
  private final LagMeter lag;

  private boolean isSessionOpen;
  private boolean isStatusKnown;
  private boolean isReady;

  /// Whether the follower's last status said that it accepts no appends. A NACK, such as one for
  /// lack of space, does not set this.
  private boolean isReportedUnready;

  private long unreadySinceNanos = -1;
  private boolean isUnreadyTooLong;
  private boolean isFenced;
  private boolean isSending;
  private boolean isBlocked;
  private boolean isStepping;

  /// The follower's process incarnation whose responses count; 0 before its first status.
  private long processIncarnation;

  private long endOffset;
  private long nextOffset;
  private long ackedEnd;

  /// The follower's accepted end in its last status, if it lacked frames that have not been resent.
  private long missingFrom = NOTHING_MISSING;

  private long highWatermark;
  private long sentHighWatermark;
  private int highWatermarkRepeats;
  private long nowNanos;
  private long silentSinceNanos;
  private long sentNanos;

  private boolean hasSentSinceTick;

  /// The time of the first tick after the last frame. Ticks are rare while nothing is outstanding,
  /// so the tick before it may be much older than the frame.
  private long lastFrameNanos;

  public FollowerSender(
      SegmentId segment, long baseOffset, ReplicaId follower, FollowerSettings settings) {
    this.segment = segment;
    this.follower = follower;
    this.settings = settings;
    lag = new LagMeter(settings.lagBytesMax());
    endOffset = baseOffset;
    nextOffset = baseOffset;
    ackedEnd = baseOffset;
    highWatermark = baseOffset;
    sentHighWatermark = baseOffset;
  }

  /// The next offset to send.
  public long nextOffset() {
    return nextOffset;
  }

  /// The durable end that the follower has acknowledged.
  public long ackedEnd() {
    return ackedEnd;
  }

  /// The bytes that were sent and are not yet acknowledged.
  public long unackedBytes() {
    return sent.bytes();
  }

  public boolean isLagging() {
    return lag.isLagging() || isUnreadyTooLong;
  }

  /// Whether a tick would send the follower a newer high watermark, unless a frame carries it
  /// first.
  public boolean hasUntoldHighWatermark() {
    return isSessionOpen && !isFenced && isStatusKnown && highWatermark > sentHighWatermark;
  }

  /// Whether a response from the follower is outstanding, so that a tick may have to request its
  /// status.
  public boolean isWaiting() {
    return isSessionOpen && !isFenced && (!isStatusKnown || !isReady || ackedEnd < nextOffset);
  }

  /// Handles one event and emits its effects.
  public void step(FollowerEvent event, FollowerEffects effects) {
    if (isStepping) {
      throw new IllegalStateException("an effect called the sender");
    }
    isStepping = true;
    switch (event) {
      case FollowerEvent.Appended e -> appended(e, effects);
      case FollowerEvent.Sent e -> sent(e);
      case FollowerEvent.NotSent e -> {
        isSending = false;
        isBlocked = true;
      }
      case FollowerEvent.Writable e -> isBlocked = false;
      case FollowerEvent.SessionOpened e -> sessionOpened(effects);
      case FollowerEvent.SessionClosed e -> isSessionOpen = false;
      case FollowerEvent.Acked e -> acked(e.store(), e.incarnation(), e.endOffset(), effects);
      case FollowerEvent.Nacked e -> nacked(e.nack(), effects);
      case FollowerEvent.StatusTold e -> status(e.status(), effects);
      case FollowerEvent.FencedTold e -> fenced(e.fenced(), effects);
      case FollowerEvent.HighWatermarkAdvanced e -> {
        highWatermark = Math.max(highWatermark, e.highWatermark());
        highWatermarkRepeats = 0;
      }
      case FollowerEvent.Tick e -> tick(e.nowNanos(), e.inTransitNanos(), effects);
    }
    sendNext(effects);
    isStepping = false;
  }

  private void appended(FollowerEvent.Appended event, FollowerEffects effects) {
    if (endOffset == ackedEnd) {
      silentSinceNanos = nowNanos; // The response timeout starts now.
    }
    endOffset = event.endOffset();
    lag.appended(endOffset, event.logBytes());
    updateLag(effects);
  }

  private void updateLag(FollowerEffects effects) {
    boolean wasLagging = isLagging();
    boolean _ = lag.judge();
    if (isLagging() != wasLagging) {
      effects.lagging(!wasLagging);
    }
  }

  /// Reports a follower that stays unready as lagging, which makes the segment roll. A damaged
  /// replica accepts no appends until the segment is sealed and the replica is repaired, so the
  /// segment would otherwise stay open and under-replicated indefinitely.
  private void updateUnready(FollowerEffects effects) {
    boolean wasLagging = isLagging();
    boolean mayAccept = isStatusKnown && !isReportedUnready;
    if (mayAccept || ackedEnd >= endOffset) {
      unreadySinceNanos = -1;
      isUnreadyTooLong = false;
    } else if (isReportedUnready && unreadySinceNanos < 0) {
      unreadySinceNanos = nowNanos;
    } else if (unreadySinceNanos >= 0
        && nowNanos - unreadySinceNanos >= UNREADY_RESENDS * settings.resendNanos()) {
      isUnreadyTooLong = true;
    }
    if (isLagging() != wasLagging) {
      effects.lagging(!wasLagging);
    }
  }

  private void sendNext(FollowerEffects effects) {
    boolean maySend = isSessionOpen && isStatusKnown && isReady && !isFenced;
    if (!maySend || isSending || isBlocked || nextOffset >= endOffset) {
      return;
    }
    long window = settings.windowBytes() - sent.bytes();
    if (window <= 0 && !sent.isEmpty()) {
      return;
    }
    isSending = true;
    effects.send(nextOffset, Math.clamp(window, 1, settings.frameBytesMax()));
  }

  private void sent(FollowerEvent.Sent event) {
    isSending = false;
    hasSentSinceTick = true;
    sentNanos = nowNanos;
    sentHighWatermark = Math.max(sentHighWatermark, highWatermark);
    // The offsets differ if the next offset was reset while the frame was being read.
    if (event.fromOffset() == nextOffset) {
      nextOffset = event.nextOffset();
      sent.add(event.nextOffset(), event.sizeBytes());
    }
  }

  private void sessionOpened(FollowerEffects effects) {
    isSessionOpen = true;
    isStatusKnown = false;
    isReportedUnready = false;
    unreadySinceNanos = -1;
    isBlocked = false;
    sent.clear();
    requestStatus(effects);
  }

  private void requestStatus(FollowerEffects effects) {
    silentSinceNanos = nowNanos;
    effects.askStatus();
  }

  /// Whether a response comes from the expected store and process incarnation. A newer incarnation
  /// triggers a status request.
  private boolean isCurrent(
      StoreIncarnation store, long reportedIncarnation, FollowerEffects effects) {
    if (!store.equals(follower.incarnation()) || reportedIncarnation < processIncarnation) {
      return false;
    }
    if (reportedIncarnation > processIncarnation) {
      // The follower has restarted, and may have less than it acknowledged.
      if (isStatusKnown) {
        isStatusKnown = false;
        requestStatus(effects);
      }
      return false;
    }
    return true;
  }

  private void acked(
      StoreIncarnation store, long reportedIncarnation, long end, FollowerEffects effects) {
    if (!isCurrent(store, reportedIncarnation, effects)) {
      return;
    }
    silentSinceNanos = nowNanos;
    if (end > ackedEnd) {
      ackedEnd = end;
      sent.ackedTo(end);
      nextOffset = Math.max(nextOffset, end);
      lag.acked(end, end == endOffset);
      updateLag(effects);
      effects.durableEnd(end);
    }
  }

  private void nacked(Nack nack, FollowerEffects effects) {
    if (!isCurrent(nack.store(), nack.life(), effects)) {
      return;
    }
    silentSinceNanos = nowNanos;
    if (nack.reason() != Nack.Reason.GAP) {
      // Sending resumes after a status, which the sender requests after a timeout or the follower
      // sends when it becomes ready.
      isReady = false;
    } else if (nack.acceptedEnd() < nextOffset && nack.acceptedEnd() >= ackedEnd) {
      rewind(nack.acceptedEnd());
    }
  }

  private void rewind(long offset) {
    sent.rewindTo(offset);
    nextOffset = offset;
    missingFrom = NOTHING_MISSING;
  }

  private void status(Status status, FollowerEffects effects) {
    if (!status.store().equals(follower.incarnation()) || status.life() < processIncarnation) {
      return;
    }
    silentSinceNanos = nowNanos;
    boolean isNewIncarnation = status.life() > processIncarnation;
    if (status.fencedAttempt() > 0) {
      stop(status.fencedAttempt(), effects);
      return;
    }
    if (isNewIncarnation) {
      processIncarnation = status.life();
      ackedEnd = status.durableEnd();
      sent.clear();
      nextOffset = status.acceptedEnd();
      missingFrom = NOTHING_MISSING;
      sentHighWatermark = 0; // A restarted follower has lost its high watermark.
      highWatermarkRepeats = 0;
      effects.rejoined(status.durableEnd(), status.doubtEnd());
    } else {
      if (status.durableEnd() > ackedEnd) {
        ackedEnd = status.durableEnd();
        sent.ackedTo(ackedEnd);
        effects.durableEnd(ackedEnd);
      }
      resendIfLost(Math.max(ackedEnd, status.acceptedEnd()));
    }
    lag.acked(ackedEnd, ackedEnd == endOffset);
    updateLag(effects);
    isStatusKnown = true;
    isReady = status.isReady();
    isReportedUnready = !status.isReady();
  }

  /// Resends frames only if a second status shows no progress. A status may overtake frames that
  /// are still queued, and resending those would add to the load that delays them.
  private void resendIfLost(long acceptedEnd) {
    boolean mayBeQueued = isStatusKnown && isReady && acceptedEnd < nextOffset;
    if (mayBeQueued && acceptedEnd != missingFrom) {
      missingFrom = acceptedEnd;
    } else {
      rewind(acceptedEnd);
    }
  }

  private void fenced(Fenced fenced, FollowerEffects effects) {
    if (fenced.store().equals(follower.incarnation())) {
      stop(fenced.attempt(), effects);
    }
  }

  private void stop(long attempt, FollowerEffects effects) {
    isFenced = true;
    effects.fenced(attempt);
  }

  private void tick(long now, long inTransitNanos, FollowerEffects effects) {
    nowNanos = now;
    if (hasSentSinceTick) {
      hasSentSinceTick = false;
      lastFrameNanos = now;
    }
    if (!isSessionOpen || isFenced) {
      return;
    }
    boolean isOverdue = isWaiting() && now - silentSinceNanos >= settings.resendNanos();
    if (isOverdue && !hasDelayedFrames(inTransitNanos)) {
      requestStatus(effects);
    }
    if (isStatusKnown && !isSending) {
      sendHighWatermarkIfDue(now, effects);
    }
    updateUnready(effects);
  }

  /// Whether a full link holds frames for so long that two status requests could overtake them, and
  /// they would be taken for lost.
  private boolean hasDelayedFrames(long inTransitNanos) {
    return isStatusKnown
        && isReady
        && inTransitNanos >= settings.resendNanos() / 2
        && nowNanos - lastFrameNanos < inTransitNanos;
  }

  /// Sends the high watermark, and repeats it with exponential backoff because the follower does
  /// not acknowledge it.
  private void sendHighWatermarkIfDue(long now, FollowerEffects effects) {
    boolean hasAdvanced = highWatermark > sentHighWatermark;
    long intervalNanos =
        hasAdvanced
            ? settings.idleNanos()
            : settings.resendNanos()
                << Math.min(highWatermarkRepeats, HIGH_WATERMARK_DOUBLINGS_MAX);
    if (now - sentNanos >= intervalNanos) {
      highWatermarkRepeats = hasAdvanced ? 0 : highWatermarkRepeats + 1;
      sentNanos = now;
      sentHighWatermark = highWatermark;
      effects.sendHighWatermark(highWatermark);
    }
  }

  @Override
  public String toString() {
    return "segment "
        + segment
        + " to "
        + follower
        + ": next "
        + nextOffset
        + " of "
        + endOffset
        + ", acked "
        + ackedEnd
        + ", in flight "
        + sent.bytes()
        + " bytes"
        + (isStatusKnown ? "" : ", status unknown")
        + (isReady ? "" : ", not ready")
        + (isBlocked ? ", channel full" : "")
        + (isFenced ? ", fenced" : "");
  }
}
