package io.floe.consensus.replication.core;

import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Checks that this process is still the partition's writer. Requests are batched into rounds.
///
/// A round asks every follower whether it is fenced. If an ack quorum of replicas is unfenced
/// *after* a request arrived, then no recovery quorum was fenced before it, so no other writer can
/// have taken over. A request that arrives during a round waits for the next round, because the
/// responses of the current one may predate it.
final class LeadershipChecks {
  private static final int REQUESTS_MAX = 10_000;

  private final int ackQuorum;
  private final int ownReplica;
  private final WriterSettings settings;
  private final boolean[] hasConfirmed;
  private final ArrayDeque<Long> waiting = new ArrayDeque<>();
  private final List<Long> inRound = new ArrayList<>();
  private long nonce;

  /// The time of the last tick; -1 before the first.
  private long nowNanos = -1;

  private long roundStartNanos;
  private long sentNanos;

  LeadershipChecks(SegmentRecord segment, WriterSettings settings) {
    ackQuorum = segment.ackQuorum();
    this.settings = settings;
    hasConfirmed = new boolean[segment.replicas().size()];
    int own = -1;
    for (int i = 0; i < hasConfirmed.length; i++) {
      if (segment.replicas().get(i).node().equals(segment.writer().node())) {
        own = i;
      }
    }
    ownReplica = own;
  }

  int count() {
    return waiting.size() + inRound.size();
  }

  void request(long token, long highWatermark, boolean mayConfirm, WriterEffects effects) {
    if (count() == REQUESTS_MAX) {
      effects.leadershipUnknown(token);
      return;
    }
    waiting.add(token);
    if (inRound.isEmpty()) {
      startRound(highWatermark, mayConfirm, effects);
    }
  }

  private void startRound(long highWatermark, boolean mayConfirm, WriterEffects effects) {
    inRound.addAll(waiting);
    waiting.clear();
    nonce++;
    roundStartNanos = nowNanos;
    sentNanos = nowNanos;
    Arrays.fill(hasConfirmed, false);
    if (ownReplica >= 0) {
      // A fence of the local replica would have stopped the writer first.
      hasConfirmed[ownReplica] = true;
    }
    if (hasConfirmed.length > 1) {
      effects.checkLeadership(nonce);
    }
    completeIfConfirmed(highWatermark, mayConfirm, effects);
  }

  void confirmedBy(
      int replica, long round, long highWatermark, boolean mayConfirm, WriterEffects effects) {
    if (round == nonce && !inRound.isEmpty()) {
      hasConfirmed[replica] = true;
      completeIfConfirmed(highWatermark, mayConfirm, effects);
    }
  }

  private void completeIfConfirmed(long highWatermark, boolean mayConfirm, WriterEffects effects) {
    int confirmations = 0;
    for (boolean isConfirmed : hasConfirmed) {
      confirmations += isConfirmed ? 1 : 0;
    }
    // Once a roll is proposed, another writer may have started without any replica being fenced.
    if (confirmations < ackQuorum || !mayConfirm) {
      return;
    }
    inRound.forEach(token -> effects.leadershipHeld(token, highWatermark));
    inRound.clear();
    if (!waiting.isEmpty()) {
      startRound(highWatermark, true, effects);
    }
  }

  void tick(long now, long highWatermark, boolean mayConfirm, WriterEffects effects) {
    if (nowNanos < 0) {
      roundStartNanos = now;
      sentNanos = now;
    }
    nowNanos = now;
    if (inRound.isEmpty()) {
      return;
    }
    if (now - roundStartNanos >= settings.leadershipTimeoutNanos()) {
      inRound.forEach(effects::leadershipUnknown);
      inRound.clear();
      if (!waiting.isEmpty()) {
        startRound(highWatermark, mayConfirm, effects);
      }
    } else if (now - sentNanos >= settings.leadershipResendNanos()) {
      sentNanos = now;
      effects.checkLeadership(nonce);
    }
  }

  /// Passes the token of every pending check to `onToken`, because the writer is ending.
  void end(Consumer<Long> onToken) {
    inRound.forEach(onToken);
    inRound.clear();
    waiting.forEach(onToken);
    waiting.clear();
  }
}
