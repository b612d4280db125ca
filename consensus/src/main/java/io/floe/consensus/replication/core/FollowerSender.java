package io.floe.consensus.replication.core;

import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.Nack;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;

/// The writer's side of one follower of an open segment: what is sent when, and what the follower's
/// answers mean.
///
/// Live appends and catch-up are the same: a next offset that runs behind the writer's end, frames
/// of whole batches from there, and a window of bytes that are sent and not acked. Loss shows as a
/// NACK for the frame behind, or as silence, after which the follower is asked where it stands.
///
/// What it holds to:
/// - Only the incarnation that the segment names is listened to.
/// - Acks of an older incarnation of the follower's store are dropped; in a new incarnation nothing
///   is assumed before its standing is told, which replaces what was known, even if it is less.
///   Within one incarnation a durable end never shrinks.
/// - A NACK is never an ack.
///
/// Thread-safety: none. Source: `docs/internals/replication.md`.
public final class FollowerSender {
  /// The longest pause between two repetitions of a high watermark is the resend time, so often
  /// doubled.
  private static final int HIGH_WATERMARK_DOUBLINGS_MAX = 6;

  /// A follower that says for so many resend times that it takes nothing is left behind.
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

  /// Its last word was that it takes nothing: not for want of room, but as it is.
  private boolean saysUnready;

  private long unreadySinceNanos = -1;
  private boolean isUseless;
  private boolean isFenced;
  private boolean isSending;
  private boolean isBlocked;
  private boolean isStepping;

  /// The follower's incarnation that is listened to; 0 before the first.
  private long incarnation;

  private long endOffset;
  private long nextOffset;
  private long ackedEnd;

  /// Where the follower stood at its last status, if it lacked frames that were not sent again.
  private long missingFrom = NOTHING_MISSING;

  private long highWatermark;
  private long toldHighWatermark;
  private int highWatermarkRepeats;
  private long nowNanos;
  private long newsNanos;
  private long sentNanos;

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
    toldHighWatermark = baseOffset;
  }

  /// What is to be sent next.
  public long nextOffset() {
    return nextOffset;
  }

  /// What the follower said it has synced.
  public long ackedEnd() {
    return ackedEnd;
  }

  /// Bytes that are sent and not acked.
  public long unackedBytes() {
    return sent.bytes();
  }

  public boolean isLagging() {
    return lag.isLagging() || isUseless;
  }

  /// Whether a tick would tell the follower a newer high watermark, unless a frame does so first.
  public boolean hasUntoldHighWatermark() {
    return isSessionOpen && !isFenced && isStatusKnown && highWatermark > toldHighWatermark;
  }

  /// Whether the follower owes an answer, so that a tick may have to ask for it.
  public boolean isWaiting() {
    return isSessionOpen && !isFenced && (!isStatusKnown || !isReady || ackedEnd < nextOffset);
  }

  /// Takes one event and says what is to be done.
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
      case FollowerEvent.Tick e -> tick(e.nowNanos(), effects);
    }
    sendNext(effects);
    isStepping = false;
  }

  private void appended(FollowerEvent.Appended event, FollowerEffects effects) {
    if (endOffset == ackedEnd) {
      newsNanos = nowNanos; // Silence counts from here.
    }
    endOffset = event.endOffset();
    lag.appended(endOffset, event.logBytes());
    judgeLag(effects);
  }

  private void judgeLag(FollowerEffects effects) {
    boolean was = isLagging();
    boolean _ = lag.judge();
    if (isLagging() != was) {
      effects.lagging(!was);
    }
  }

  /// A copy that is damaged takes nothing until the segment is sealed and it is made anew: the
  /// segment must not stay open for ever with one copy less.
  private void judgeUse(FollowerEffects effects) {
    boolean was = isLagging();
    boolean mayTake = isStatusKnown && !saysUnready;
    if (mayTake || ackedEnd >= endOffset) {
      unreadySinceNanos = -1;
      isUseless = false;
    } else if (saysUnready && unreadySinceNanos < 0) {
      unreadySinceNanos = nowNanos;
    } else if (unreadySinceNanos >= 0
        && nowNanos - unreadySinceNanos >= UNREADY_RESENDS * settings.resendNanos()) {
      isUseless = true;
    }
    if (isLagging() != was) {
      effects.lagging(!was);
    }
  }

  private void sendNext(FollowerEffects effects) {
    boolean mayTalk = isSessionOpen && isStatusKnown && isReady && !isFenced;
    if (!mayTalk || isSending || isBlocked || nextOffset >= endOffset) {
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
    sentNanos = nowNanos;
    toldHighWatermark = Math.max(toldHighWatermark, highWatermark);
    // Else it was asked to begin again while the frame was read.
    if (event.fromOffset() == nextOffset) {
      nextOffset = event.nextOffset();
      sent.add(event.nextOffset(), event.sizeBytes());
    }
  }

  private void sessionOpened(FollowerEffects effects) {
    isSessionOpen = true;
    isStatusKnown = false;
    saysUnready = false;
    unreadySinceNanos = -1;
    isBlocked = false;
    sent.clear();
    ask(effects);
  }

  private void ask(FollowerEffects effects) {
    newsNanos = nowNanos;
    effects.askStatus();
  }

  /// Whether what a store says in one of its lives is to be heard now.
  private boolean isCurrent(StoreIncarnation store, long reported, FollowerEffects effects) {
    if (!store.equals(follower.incarnation()) || reported < incarnation) {
      return false;
    }
    if (reported > incarnation) {
      // It was restarted, and may have less than it acked before.
      if (isStatusKnown) {
        isStatusKnown = false;
        ask(effects);
      }
      return false;
    }
    return true;
  }

  private void acked(StoreIncarnation store, long reported, long end, FollowerEffects effects) {
    if (!isCurrent(store, reported, effects)) {
      return;
    }
    newsNanos = nowNanos;
    if (end > ackedEnd) {
      ackedEnd = end;
      sent.ackedTo(end);
      nextOffset = Math.max(nextOffset, end);
      lag.acked(end, end == endOffset);
      judgeLag(effects);
      effects.durableEnd(end);
    }
  }

  private void nacked(Nack nack, FollowerEffects effects) {
    if (!isCurrent(nack.store(), nack.life(), effects)) {
      return;
    }
    newsNanos = nowNanos;
    if (nack.reason() != Nack.Reason.GAP) {
      isReady = false; // It is asked again after a while, or says by itself when it is.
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
    if (!status.store().equals(follower.incarnation()) || status.life() < incarnation) {
      return;
    }
    newsNanos = nowNanos;
    boolean isNewIncarnation = status.life() > incarnation;
    if (status.fencedAttempt() > 0) {
      stop(status.fencedAttempt(), effects);
      return;
    }
    if (isNewIncarnation) {
      incarnation = status.life();
      ackedEnd = status.durableEnd();
      sent.clear();
      nextOffset = status.acceptedEnd();
      missingFrom = NOTHING_MISSING;
      toldHighWatermark = 0; // It has forgotten.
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
    judgeLag(effects);
    isStatusKnown = true;
    isReady = status.isReady();
    saysUnready = !status.isReady();
  }

  /// A status may have overtaken frames that are still queued, and sending those again would add to
  /// the load that delays them. So they count as lost only when a second status shows no progress.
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

  private void tick(long now, FollowerEffects effects) {
    nowNanos = now;
    if (!isSessionOpen || isFenced) {
      return;
    }
    if (isWaiting() && now - newsNanos >= settings.resendNanos()) {
      ask(effects);
    }
    if (isStatusKnown && !isSending) {
      tellHighWatermark(now, effects);
    }
    judgeUse(effects);
  }

  /// Again and again, ever more rarely: nobody says that it arrived.
  private void tellHighWatermark(long now, FollowerEffects effects) {
    boolean isNews = highWatermark > toldHighWatermark;
    long pause =
        isNews
            ? settings.idleNanos()
            : settings.resendNanos()
                << Math.min(highWatermarkRepeats, HIGH_WATERMARK_DOUBLINGS_MAX);
    if (now - sentNanos >= pause) {
      highWatermarkRepeats = isNews ? 0 : highWatermarkRepeats + 1;
      sentNanos = now;
      toldHighWatermark = highWatermark;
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
