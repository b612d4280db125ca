package io.floe.consensus.replication.core;

import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Questions whether this writer still is the writer, answered in rounds.
///
/// A round asks all followers whether they are fenced; Qa copies that were not, *after* the
/// question came, prove that no Qr of them were fenced before it, so that no other writer can have
/// followed. Whoever asks while a round is on its way waits for the next one: its answers might be
/// older than the question.
final class LeadershipChecks {
  private static final int QUESTIONS_MAX = 10_000;

  private final int ackQuorum;
  private final int ownReplica;
  private final WriterSettings settings;
  private final boolean[] isHeld;
  private final ArrayDeque<Long> waiting = new ArrayDeque<>();
  private final List<Long> asking = new ArrayList<>();
  private long nonce;

  /// -1 until the first tick.
  private long nowNanos = -1;

  private long begunNanos;
  private long sentNanos;

  LeadershipChecks(SegmentRecord segment, WriterSettings settings) {
    ackQuorum = segment.ackQuorum();
    this.settings = settings;
    isHeld = new boolean[segment.replicas().size()];
    int own = -1;
    for (int i = 0; i < isHeld.length; i++) {
      if (segment.replicas().get(i).node().equals(segment.writer().node())) {
        own = i;
      }
    }
    ownReplica = own;
  }

  int count() {
    return waiting.size() + asking.size();
  }

  void ask(long token, long highWatermark, boolean mayAnswer, WriterEffects effects) {
    if (count() == QUESTIONS_MAX) {
      effects.leadershipUnknown(token);
      return;
    }
    waiting.add(token);
    if (asking.isEmpty()) {
      begin(highWatermark, mayAnswer, effects);
    }
  }

  private void begin(long highWatermark, boolean mayAnswer, WriterEffects effects) {
    asking.addAll(waiting);
    waiting.clear();
    nonce++;
    begunNanos = nowNanos;
    sentNanos = nowNanos;
    Arrays.fill(isHeld, false);
    if (ownReplica >= 0) {
      isHeld[ownReplica] = true; // Its fence would have stopped the writer first.
    }
    if (isHeld.length > 1) {
      effects.checkLeadership(nonce);
    }
    answerWhenHeld(highWatermark, mayAnswer, effects);
  }

  void answered(
      int replica, long round, long highWatermark, boolean mayAnswer, WriterEffects effects) {
    if (round == nonce && !asking.isEmpty()) {
      isHeld[replica] = true;
      answerWhenHeld(highWatermark, mayAnswer, effects);
    }
  }

  private void answerWhenHeld(long highWatermark, boolean mayAnswer, WriterEffects effects) {
    int held = 0;
    for (boolean is : isHeld) {
      held += is ? 1 : 0;
    }
    // After a proposal another writer may have been opened without any fence.
    if (held < ackQuorum || !mayAnswer) {
      return;
    }
    asking.forEach(token -> effects.leadershipHeld(token, highWatermark));
    asking.clear();
    if (!waiting.isEmpty()) {
      begin(highWatermark, true, effects);
    }
  }

  void tick(long now, long highWatermark, boolean mayAnswer, WriterEffects effects) {
    if (nowNanos < 0) {
      begunNanos = now;
      sentNanos = now;
    }
    nowNanos = now;
    if (asking.isEmpty()) {
      return;
    }
    if (now - begunNanos >= settings.leadershipTimeoutNanos()) {
      asking.forEach(effects::leadershipUnknown);
      asking.clear();
      if (!waiting.isEmpty()) {
        begin(highWatermark, mayAnswer, effects);
      }
    } else if (now - sentNanos >= settings.leadershipResendNanos()) {
      sentNanos = now;
      effects.checkLeadership(nonce);
    }
  }

  /// Gives up every unanswered check, because the writer ends.
  void end(Consumer<Long> onToken) {
    asking.forEach(onToken);
    asking.clear();
    waiting.forEach(onToken);
    waiting.clear();
  }
}
