package io.floe.actors.partition;

import io.floe.actors.transit.Passage;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogReadException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.replication.core.MirrorGate;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.VersionClaim;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.ReplicaExchange;
import io.floe.model.ClusterClock;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Marker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// What a partition's router is told.
sealed interface PartitionCommand {

  /// Append one validated batch; `onResult` is called once.
  ///
  /// @param isOverload whether it comes when too much is in flight already, or was refused by an
  ///   edge: it is to be refused, but by the core, which then knows that the producer's next batch
  ///   must not pass as its first; `batch` is empty then
  /// @param connection as in [WriterEvent.Append]
  /// @param logAppendTime the time that [#timestamped] has given the batch, else -1
  record Append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      boolean isOverload,
      long logAppendTime,
      AppendKind kind,
      Appender onResult)
      implements PartitionCommand, SegmentWriterCommand {
    Append(
        ByteBuffer batch, BatchInfo info, long connection, boolean isOverload, Appender onResult) {
      this(batch, info, connection, isOverload, AppendKind.Plain.PLAIN, onResult);
    }

    Append(
        ByteBuffer batch,
        BatchInfo info,
        long connection,
        boolean isOverload,
        AppendKind kind,
        Appender onResult) {
      this(batch, info, connection, isOverload, AppendResult.Acked.NO_TIME, kind, onResult);
    }

    static Append of(Marker marker, ClusterClock clock, Appender onResult) {
      ByteBuffer batch = batchOf(marker, clock);
      AppendKind kind = new AppendKind.TransactionEnd(marker.number());
      return new Append(batch, BatchInfo.of(batch, 0), 0, false, kind, onResult);
    }

    static ByteBuffer batchOf(Marker marker, ClusterClock clock) {
      return MarkerBatch.build(
          marker.producer().id(),
          marker.producer().epoch(),
          marker.isCommit(),
          marker.coordinatorEpoch(),
          clock.now().latestMillis());
    }

    /// Sets the time of a batch that is marked `LogAppendTime`. The writer does it as it assigns
    /// offsets, so that timestamps follow the order of offsets whichever connections are writing.
    Append timestamped(ClusterClock clock) {
      int position = batch.position();
      if (!batch.hasRemaining()
          || kind instanceof AppendKind.Mirrored
          || !BatchHeader.isLogAppendTime(batch, position)) {
        return this;
      }
      long now = clock.now().latestMillis();
      if (BatchHeader.maxTimestamp(batch, position) != now) {
        BatchHeader.setMaxTimestamp(batch, position, now);
      }
      return new Append(
          batch, BatchInfo.of(batch, position), connection, isOverload, now, kind, onResult);
    }

    long expectedOffset() {
      return kind instanceof AppendKind.Mirrored(long offset) ? offset : MirrorGate.FROM_CLIENT;
    }

    WriterEvent event(long token) {
      return switch (kind) {
        case AppendKind.Plain _ -> new WriterEvent.Append(token, info, connection);
        case AppendKind.Mirrored _ -> new WriterEvent.Append(token, info);
        case AppendKind.Versioned(VersionClaim claim) ->
            new WriterEvent.AppendVersioned(token, info, connection, claim);
        case AppendKind.Transactional(TransactionalWrite write) ->
            new WriterEvent.AppendTransactional(
                token, info, connection, write.transactionalId(), write.addsPartition());
        case AppendKind.TransactionEnd(int number) ->
            new WriterEvent.AppendMarker(token, info, number);
      };
    }

    /// What is left to wait for the result once nobody here needs the bytes.
    Append taken() {
      onResult.taken();
      return new Append(
          AppendLimiter.EMPTY, info, connection, isOverload, logAppendTime, kind, onResult);
    }

    /// The same with a batch of its own, while there is memory for that. Whoever waits for long
    /// must not keep the request that brought it: that may be much larger, and others could not be
    /// received meanwhile.
    Append copied() {
      int sizeBytes = batch.remaining();
      if (!CopiedBatches.take(sizeBytes)) {
        return this;
      }
      ByteBuffer copy = ByteBuffer.allocate(sizeBytes).put(batch.duplicate()).flip();
      onResult.copied(() -> CopiedBatches.give(sizeBytes));
      return new Append(copy, info, connection, isOverload, logAppendTime, kind, onResult);
    }
  }

  /// Whoever waits for the result of an append.
  interface Appender extends Consumer<AppendResult> {
    /// How the batch is to reach the followers in other racks.
    default Passage passage() {
      return Passage.DIRECT;
    }

    /// The batch's bytes are not needed any more.
    default void taken() {}

    /// The batch was copied: its own bytes are not needed any more, those of the copy until
    /// [#taken()] or the result.
    ///
    /// @param onCopyTaken called once when they are not needed either
    default void copied(Runnable onCopyTaken) {
      taken();
      onCopyTaken.run();
    }
  }

  /// The producer table at the open segment's base was read, or cannot be.
  ///
  /// @param segment that was the open one when the look-up began
  record ProducersLoaded(
      SegmentId segment, @Nullable ProducerState producers, @Nullable Throwable failure)
      implements PartitionCommand {}

  /// The metadata log changed this partition.
  record ChainChanged(PartitionRecord partition) implements PartitionCommand {}

  /// The topic's settings changed.
  record SettingsChanged(PartitionSettings settings) implements PartitionCommand {}

  /// The writer's segment is sealed and its successor is open; it queues what still comes.
  record Closing(ActorRef<SegmentWriterCommand> writer, SegmentRecord next)
      implements PartitionCommand {}

  /// The writer is done without a successor: someone else seals its segment.
  record Ended(ActorRef<SegmentWriterCommand> writer, SegmentId segment)
      implements PartitionCommand {}

  /// The writer has ended and gives back what it queued, in order.
  ///
  /// @param core of the sealed segment; its successor goes on from it
  /// @param wasFilled whether the segment was rolled because it was full: its successor will be
  ///   busy too
  record HandedOver(List<Append> queued, WriterCore core, boolean wasFilled)
      implements PartitionCommand {
    public HandedOver {
      queued = List.copyOf(queued);
    }
  }

  /// Stops all writes to a segment that is about to be fenced.
  ///
  /// @param stopped completed when the segment's writer, if there is one, has ended
  record StopWriter(SegmentId segment, CompletableFuture<Boolean> stopped)
      implements PartitionCommand {}

  /// The next segment would have better places, or another writer.
  ///
  /// @param writer who is to write it, or null for whoever is best
  /// @param exchange of a copy, when the writer stays; or null
  record Roll(
      SegmentId segment, String reason, @Nullable NodeId writer, @Nullable ReplicaExchange exchange)
      implements PartitionCommand {
    /// Whether it names the node that gets the leadership or a replica.
    boolean isMove() {
      return writer != null || exchange != null;
    }
  }

  /// The router's reminder of a move, which it repeats until the segment has a successor.
  record RepeatMove(Roll move, int attempts) implements PartitionCommand {}

  /// The writer is about to propose a roll that gives the next segment to another node; comes
  /// before the metadata can say so.
  ///
  /// @param next null when the writer stays after all
  record HandingOver(@Nullable NodeId next) implements PartitionCommand {}

  /// Ask the followers whether this node still is the writer.
  ///
  /// @param answer completed with false when nobody knows
  record Confirm(CompletableFuture<Boolean> answer)
      implements PartitionCommand, SegmentWriterCommand {}

  /// A message about transactions for whichever writer the partition has when it arrives.
  sealed interface OfTransactions extends PartitionCommand, SegmentWriterCommand {
    /// The future of the caller that waits, if there is one.
    @Nullable CompletableFuture<?> result();

    /// No writer can handle the message.
    default void fail(String message) {
      CompletableFuture<?> result = result();
      if (result != null) {
        result.completeExceptionally(new LogReadException(message));
      }
    }

    /// A coordinator has answered.
    ///
    /// @param result of the [Resolve] that caused the request, or null
    record Answered(
        long producerId,
        WriterEvent.OfTransactions event,
        @Nullable CompletableFuture<Boolean> result)
        implements OfTransactions {}

    /// Asks the coordinator about the producer's open transaction.
    ///
    /// @param result whether a transaction is still open afterwards
    record Resolve(long producerId, CompletableFuture<Boolean> result) implements OfTransactions {}

    record ListProducers(CompletableFuture<List<ActiveProducer>> result)
        implements OfTransactions {}
  }

  /// Another node writes the partition now: answer everybody.
  enum Leave implements PartitionCommand {
    LEAVE
  }

  /// The topic was deleted: answer everybody, forget everything.
  enum Delete implements PartitionCommand {
    DELETE
  }

  /// The node stops: no new appends; `drained` completes when nothing is in flight.
  record Drain(CompletableFuture<Boolean> drained) implements PartitionCommand {}

  /// The writer has nothing in flight any more.
  enum WriterDrained implements PartitionCommand {
    WRITER_DRAINED
  }
}
