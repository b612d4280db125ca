package io.floe.consensus.replication.core;

/// What the sender to one follower wants done. The calls of one step are the effects in their
/// order. None may call the sender again.
public interface FollowerEffects {

  /// Offer one frame: whole batches of the segment from `fromOffset` on, as many as fit in
  /// `maxBytes`, one in any case. Then [FollowerEvent.Sent] or [FollowerEvent.NotSent], now or
  /// later; nothing else is asked for until then.
  void send(long fromOffset, int maxBytes);

  /// Send `AskStanding`.
  void askStatus();

  /// Send the high watermark alone; may be merged with those of other segments.
  void sendHighWatermark(long highWatermark);

  /// To the writer: [WriterEvent.DurableEnd].
  void durableEnd(long endOffset);

  /// To the writer: [WriterEvent.ReplicaRejoined]; replaces what was known, even if it is less.
  void rejoined(long endOffset, long doubtEnd);

  /// To the writer: [WriterEvent.FencedBy].
  void fenced(long attempt);

  /// To the writer: [WriterEvent.Lagging].
  void lagging(boolean isLagging);
}
