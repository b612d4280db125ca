package io.floe.actors.partition;

import io.floe.actors.metadata.MetadataProtocol;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.ReplicaExchange;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.storage.StoreException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What a segment writer is told.
sealed interface SegmentWriterCommand
    permits PartitionCommand.Append, PartitionCommand.Confirm, SegmentWriterCommand.Own {

  /// All but appends, which the router passes on as they are.
  sealed interface Own extends SegmentWriterCommand {}

  /// The store synced everything below `endOffset`.
  record Durable(long endOffset) implements Own {}

  /// The store has room again.
  enum Space implements Own {
    SPACE
  }

  /// The store failed.
  record Failed(StoreException cause) implements Own {}

  /// The segment is old enough to be rolled.
  enum AgeReached implements Own {
    AGE_REACHED
  }

  /// The metadata log answered the proposed roll, or nobody knows (failure).
  record RollAnswered(MetadataProtocol.@Nullable Outcome outcome, @Nullable Throwable failure)
      implements Own {}

  /// Time to look up what became of a roll of unknown outcome.
  enum ReadRoll implements Own {
    READ_ROLL
  }

  record SettingsChanged(PartitionSettings settings) implements Own {}

  /// The router passes nothing more on: give back what is queued and end.
  enum HandOver implements Own {
    HAND_OVER
  }

  /// Tell the router when nothing is in flight any more.
  enum Drain implements Own {
    DRAIN
  }

  /// A follower, or the way to it, has news.
  record Followed(NodeId from, FollowerEvent event) implements Own {}

  /// A follower answered a tenure check.
  record LeadershipAnswered(NodeId from, ReplicationMessage.LeadershipReply reply) implements Own {}

  /// Something that the writer left for itself.
  record Run(Runnable action) implements Own {}

  /// Frames for what was appended since.
  enum SendFrames implements Own {
    SEND_FRAMES
  }

  enum Tick implements Own {
    TICK
  }

  /// The next segment would have better places, or another writer.
  ///
  /// @param writer who is to write it, or null for whoever is best
  /// @param exchange of a copy, when the writer stays; or null
  record Roll(String reason, @Nullable NodeId writer, @Nullable ReplicaExchange exchange)
      implements Own {}

  /// Someone else seals the segment, or did: nothing more is written.
  record Stop(CompletableFuture<Boolean> stopped) implements Own {}

  /// The topic is gone: answer everybody and end.
  enum Delete implements Own {
    DELETE
  }
}
