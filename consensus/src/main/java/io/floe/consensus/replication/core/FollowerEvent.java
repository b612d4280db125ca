package io.floe.consensus.replication.core;

import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.Nack;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.model.StoreIncarnation;

/// What happens between a writer and one of its followers.
public sealed interface FollowerEvent {

  /// The writer gave its own store more.
  ///
  /// @param endOffset first offset not assigned
  /// @param logBytes of the segment up to there
  record Appended(long endOffset, long logBytes) implements FollowerEvent {}

  /// The frame that [FollowerEffects#send] asked for was offered.
  ///
  /// @param nextOffset behind its last batch
  record Sent(long fromOffset, long nextOffset, int sizeBytes) implements FollowerEvent {}

  /// It was not: the channel is full, or the read of the file failed. [Writable] follows.
  record NotSent() implements FollowerEvent {}

  /// The channel takes frames again.
  record Writable() implements FollowerEvent {}

  /// A transport session to the follower's node began. Nothing of an older one is assumed.
  record SessionOpened() implements FollowerEvent {}

  record SessionClosed() implements FollowerEvent {}

  /// One of the segment's entries in an `Acks`.
  record Acked(StoreIncarnation store, long incarnation, long endOffset) implements FollowerEvent {}

  record Nacked(Nack nack) implements FollowerEvent {}

  record StatusTold(Status status) implements FollowerEvent {}

  record FencedTold(Fenced fenced) implements FollowerEvent {}

  /// The writer's high watermark moved.
  record HighWatermarkAdvanced(long highWatermark) implements FollowerEvent {}

  /// Time has passed.
  ///
  /// @param inTransitNanos frames that are younger than this may not have left this node yet
  record Tick(long nowNanos, long inTransitNanos) implements FollowerEvent {}
}
