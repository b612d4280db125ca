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

/// The messages of a [SegmentWriter].
sealed interface SegmentWriterCommand
    permits PartitionCommand.Append,
        PartitionCommand.Confirm,
        PartitionCommand.OfTransactions,
        SegmentWriterCommand.Own {

  /// The messages that are not forwarded by the router unchanged.
  sealed interface Own extends SegmentWriterCommand {}

  /// The store synced everything below `endOffset`.
  record Durable(long endOffset) implements Own {}

  /// The store has space again.
  enum Space implements Own {
    SPACE
  }

  /// The store failed.
  record Failed(StoreException cause) implements Own {}

  /// The segment is old enough to be rolled.
  enum AgeReached implements Own {
    AGE_REACHED
  }

  /// The segment is synced, as its proposal requires.
  enum Synced implements Own {
    SYNCED
  }

  /// The metadata log answered the proposed roll.
  ///
  /// @param outcome null after a timeout
  record RollAnswered(MetadataProtocol.@Nullable Outcome outcome) implements Own {}

  /// It is time to check the outcome of an unanswered proposal.
  enum ReadRoll implements Own {
    READ_ROLL
  }

  record SettingsChanged(PartitionSettings settings) implements Own {}

  /// The router forwards nothing more. The writer returns its queued appends and stops.
  enum HandOver implements Own {
    HAND_OVER
  }

  /// Tell the router when nothing is in flight any more.
  enum Drain implements Own {
    DRAIN
  }

  /// A message for the [FollowerLink] to one node.
  sealed interface OfFollower extends Own {
    NodeId from();
  }

  /// An event of a follower or of the session with it.
  record Followed(NodeId from, FollowerEvent event) implements OfFollower {}

  /// A follower answered a leadership check.
  record LeadershipAnswered(NodeId from, ReplicationMessage.LeadershipReply reply)
      implements OfFollower {}

  /// A frame was read from the file and offered to the transport.
  record FrameOffered(NodeId from, FollowerEvent outcome) implements OfFollower {}

  /// A frame could not be read from the file.
  record FrameUnreadable(NodeId from) implements OfFollower {}

  /// Send the followers what was appended since the previous frames.
  enum SendFrames implements Own {
    SEND_FRAMES
  }

  enum Tick implements Own {
    TICK
  }

  /// Comes once a second while a transaction is open.
  enum TransactionTick implements Own {
    TRANSACTION_TICK
  }

  /// Asks for a roll to a better placement or another writer.
  ///
  /// @param writer the next segment's writer, or null to let the planner choose
  /// @param exchange a replica to move while the writer stays, or null
  record Roll(String reason, @Nullable NodeId writer, @Nullable ReplicaExchange exchange)
      implements Own {}

  /// A sealer has taken the segment over. The writer writes nothing more.
  record Stop(CompletableFuture<Boolean> stopped) implements Own {}

  /// The topic was deleted. The writer answers all requests and stops.
  enum Delete implements Own {
    DELETE
  }
}
