package io.floe.actors.replication;

import io.floe.actors.transit.ReceivedStubs;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.storage.FenceAnswer;
import io.floe.storage.StoreException;
import io.floe.transport.Received;
import org.jspecify.annotations.Nullable;

/// What the actor of one copy is told.
sealed interface ReplicaCommand {

  /// A message from another node.
  ///
  /// @param bytes to be released; null without
  record Message(NodeId from, ReplicationMessage.OfSegment message, @Nullable Received bytes)
      implements ReplicaCommand {}

  /// A frame of stubs that has left the transport's memory. It never passes the mailbox.
  record Stubs(NodeId from, ReplicationMessage.Append frame, ReceivedStubs stubs)
      implements ReplicaCommand {}

  /// The load of a block has ended.
  enum Loaded implements ReplicaCommand {
    LOADED
  }

  record HighWatermark(long highWatermark) implements ReplicaCommand {}

  /// An event that the core takes as it is.
  record Event(ReplicaEvent event) implements ReplicaCommand {}

  /// The copy was replaced by a whole one.
  enum Replaced implements ReplicaCommand {
    REPLACED
  }

  /// The writer on this node assigns and writes nothing more.
  enum WriterStopped implements ReplicaCommand {
    WRITER_STOPPED
  }

  /// The producer table at the base came, or did not.
  record TableFetched(@SuppressWarnings("ArrayRecordComponent") byte @Nullable [] table)
      implements ReplicaCommand {}

  /// What was asked for to complete the copy.
  ///
  /// @param requestId of the core
  /// @param message null when nothing came
  record RangeFetched(
      long requestId, ReplicationMessage.@Nullable OfSegment message, @Nullable Received bytes)
      implements ReplicaCommand {}

  /// The store answered a fence, or failed to.
  record FenceDone(long attempt, @Nullable FenceAnswer answer, @Nullable Throwable failure)
      implements ReplicaCommand {}

  /// The footer is durable, or why not.
  record FinishDone(@Nullable Throwable failure) implements ReplicaCommand {}

  // From the store.

  record Durable(long endOffset) implements ReplicaCommand {}

  enum Space implements ReplicaCommand {
    SPACE
  }

  record Failed(StoreException cause) implements ReplicaCommand {}

  /// The store had no space for a fence, and it is time to try again.
  record RetryFence(long attempt) implements ReplicaCommand {}
}
