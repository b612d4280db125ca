package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.log.AppendResult;
import io.floe.api.log.KeyReadException;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.transaction.Isolation;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Appends to and reads a partition through its writer's native listener.
///
/// A writer change or a lost connection yields a retriable error or an unknown outcome. The stages
/// retry, and each call looks up the writer again.
///
/// Thread-safety: any thread; nothing blocks.
final class RemoteCalls {
  static final String NO_WRITER =
      "the partition has no reachable writer; a node started with --native off is not reachable";

  private final Connections connections;
  private final Function<PartitionId, @Nullable HostPort> writers;
  private final Predicate<PartitionId> exists;

  /// Runs when a call did not reach the partition's writer.
  private final Runnable misrouted;

  RemoteCalls(
      Connections connections,
      Function<PartitionId, @Nullable HostPort> writers,
      Predicate<PartitionId> exists,
      Runnable misrouted) {
    this.connections = connections;
    this.writers = writers;
    this.exists = exists;
    this.misrouted = misrouted;
  }

  // ---- appends

  void append(
      PartitionId id,
      @Nullable String transactionalId,
      ByteBuffer batch,
      Consumer<AppendOutcome> onOutcome) {
    HostPort writer = writers.apply(id);
    if (writer == null) {
      misrouted.run();
      onOutcome.accept(
          exists.test(id)
              ? refused(AppendResult.Reason.NOT_WRITER, NO_WRITER)
              : refused(AppendResult.Reason.UNKNOWN_PARTITION, "there is no such partition"));
      return;
    }
    var unused =
        connections
            .ask(writer, new Request.Produce(id, transactionalId, batch))
            .whenComplete(
                (reply, failure) ->
                    onOutcome.accept(reply == null ? lost(failure) : outcome(reply)));
  }

  private AppendOutcome lost(Throwable failure) {
    ClientSecurityException refusal = ClientErrors.refusal(failure);
    if (refusal != null) {
      return new AppendOutcome.Denied(refusal);
    }
    misrouted.run();
    return ClientErrors.unwrap(failure) instanceof ConnectionLostException lost && !lost.isSent()
        ? refused(AppendResult.Reason.NOT_WRITER, String.valueOf(lost.getMessage()))
        : unknown(String.valueOf(failure.getMessage()));
  }

  private AppendOutcome outcome(Reply reply) {
    if (reply instanceof Reply.Appended appended) {
      return new AppendOutcome.Of(
          new AppendResult.Acked(
              appended.baseOffset(),
              appended.logStartOffset(),
              appended.isDuplicate(),
              appended.logAppendTime()));
    } else if (reply instanceof Reply.Conflict refused) {
      return new AppendOutcome.Of(new AppendResult.Refused(refused.conflict()));
    } else if (reply instanceof Reply.AppendUnknown unknown) {
      return unknown(unknown.message());
    } else if (reply instanceof Reply.AppendRefused failed) {
      return refused(failed);
    } else if (reply instanceof Reply.TransactionRefused failed) {
      return new AppendOutcome.Of(
          new AppendResult.Refused(
              AppendResult.Reason.NOT_VERIFIED, failed.message(), failed.error()));
    }
    return unknown("unexpected reply to an append: " + reply);
  }

  private AppendOutcome refused(Reply.AppendRefused failed) {
    AppendResult.Reason reason =
        switch (failed.reason()) {
          case OUT_OF_ORDER_SEQUENCE -> AppendResult.Reason.OUT_OF_ORDER_SEQUENCE;
          case PRODUCER_FENCED -> AppendResult.Reason.PRODUCER_FENCED;
          case NOT_WRITER -> AppendResult.Reason.NOT_WRITER;
          case UNKNOWN_PARTITION -> AppendResult.Reason.UNKNOWN_PARTITION;
          case OVERLOADED -> AppendResult.Reason.OVERLOADED;
          case NO_SPACE -> AppendResult.Reason.NO_SPACE;
          case STORE_FAILED -> AppendResult.Reason.STORE_FAILED;
          case INVALID -> null;
        };
    if (reason == AppendResult.Reason.NOT_WRITER
        || reason == AppendResult.Reason.UNKNOWN_PARTITION) {
      misrouted.run();
    }
    return reason == null
        ? new AppendOutcome.Invalid(failed.message())
        : refused(reason, failed.message());
  }

  private static AppendOutcome refused(AppendResult.Reason reason, String message) {
    return new AppendOutcome.Of(new AppendResult.Refused(reason, message));
  }

  private static AppendOutcome unknown(String message) {
    return new AppendOutcome.Of(new AppendResult.Unknown(message));
  }

  // ---- reads

  CompletionStage<StartAt> pinned(PartitionId id, StartAt start, Isolation isolation) {
    return locate(id, start, isolation)
        .thenApply(reply -> reply instanceof Reply.Located at ? position(at) : start)
        .exceptionally(failure -> start);
  }

  CompletionStage<PartitionReader.Outcome> read(
      AssignedPartition assigned,
      StartAt from,
      Isolation isolation,
      int bytesMax,
      Executor computing) {
    CompletableFuture<PartitionReader.Outcome> outcome =
        from instanceof StartAt.Offset at
            ? fetch(assigned, at, isolation, bytesMax, computing)
            : locate(assigned.id(), from, isolation)
                .thenCompose(
                    reply ->
                        reply instanceof Reply.Located located
                            ? fetch(assigned, position(located), isolation, bytesMax, computing)
                            : CompletableFuture.completedFuture(notRead(assigned, -1, reply)));
    return outcome.exceptionally(
        failure -> {
          if (ClientErrors.unwrap(failure) instanceof Error error) {
            throw error;
          }
          ClientSecurityException refusal = ClientErrors.refusal(failure);
          if (refusal != null) {
            return new PartitionReader.Denied(
                ClientErrors.about(assigned.name().toString(), refusal));
          }
          misrouted.run();
          return new PartitionReader.TryAgain(
              String.valueOf(ClientErrors.unwrap(failure).getMessage()));
        });
  }

  private static StartAt.Offset position(Reply.Located located) {
    return new StartAt.Offset(located.offset(), located.epoch());
  }

  private CompletableFuture<Reply> ask(PartitionId id, Request request) {
    HostPort writer = writers.apply(id);
    return writer == null
        ? CompletableFuture.completedFuture(
            exists.test(id)
                ? Reply.NotRead.of(Reply.ReadError.NOT_SERVED, NO_WRITER)
                : Reply.NotRead.of(Reply.ReadError.UNKNOWN_PARTITION, "there is no such partition"))
        : connections.ask(writer, request);
  }

  private CompletableFuture<Reply> locate(PartitionId id, StartAt start, Isolation isolation) {
    if (start instanceof StartAt.Offset at) {
      return CompletableFuture.completedFuture(new Reply.Located(at.value(), at.epoch()));
    } else if (start instanceof StartAt.Committed committed) {
      throw new IllegalStateException(
          "a committed start must be resolved before reading: " + committed);
    } else if (start instanceof StartAt.Earliest) {
      return ask(id, new Request.Locate(id, Request.Position.EARLIEST, 0, isolation));
    } else if (start instanceof StartAt.Latest) {
      return ask(id, new Request.Locate(id, Request.Position.LATEST, 0, isolation));
    } else if (start instanceof StartAt.Timestamp time) {
      return ask(id, new Request.Locate(id, Request.Position.TIMESTAMP, time.millis(), isolation));
    }
    throw Exhaustive.unhandled(StartAt.class, start);
  }

  private CompletableFuture<PartitionReader.Outcome> fetch(
      AssignedPartition assigned,
      StartAt.Offset from,
      Isolation isolation,
      int bytesMax,
      Executor computing) {
    long offset = from.value();
    return ask(
            assigned.id(),
            new Request.Fetch(assigned.id(), offset, from.epoch(), bytesMax, isolation))
        .thenCompose(
            reply -> {
              if (reply instanceof Reply.Batches found) {
                // Verifying checksums would hold up the thread that reads the socket.
                return CompletableFuture.supplyAsync(
                    () ->
                        PartitionReader.take(
                            assigned.name(),
                            offset,
                            found.bytes(),
                            found.aborts(),
                            found.nextOffset(),
                            false),
                    computing);
              }
              return CompletableFuture.completedFuture(
                  reply instanceof Reply.AtEnd
                      ? new PartitionReader.AtEnd(from)
                      : notRead(assigned, offset, reply));
            });
  }

  private PartitionReader.Outcome notRead(AssignedPartition assigned, long offset, Reply reply) {
    if (reply instanceof Reply.NotRead failed) {
      return switch (failed.error()) {
        case NOT_SERVED -> {
          misrouted.run();
          yield new PartitionReader.TryAgain(failed.message());
        }
        case UNKNOWN_PARTITION -> {
          misrouted.run();
          // The node's metadata may lag behind a new topic.
          yield exists.test(assigned.id())
              ? new PartitionReader.TryAgain(failed.message())
              : new PartitionReader.Failed(
                  new ConsumerException.TopicDeleted(assigned.name(), offset));
        }
        case OUT_OF_RANGE ->
            new PartitionReader.OutOfRange(
                offset, failed.logStartOffset(), failed.endOffset(), failed.logEndOffset());
        case DAMAGED ->
            new PartitionReader.Failed(
                new ConsumerException.Damaged(
                    assigned.name(), offset, failed.logEndOffset(), failed.message()));
        case FAILED -> new PartitionReader.TryAgain(failed.message());
        case EPOCH_ENDED -> new PartitionReader.EpochEnded(offset, failed.logEndOffset());
      };
    }
    return new PartitionReader.TryAgain("unexpected reply to a read: " + reply);
  }

  CompletionStage<KeyPage> readKey(PartitionId id, KeyQuery query) {
    return askKeys(writers.apply(id), new Request.ReadKey(id, query), Reply.KeyRead.class)
        .thenApply(Reply.KeyRead::page);
  }

  <R extends Reply> CompletionStage<R> askKeys(
      @Nullable HostPort node, Request request, Class<R> success) {
    CompletableFuture<Reply> response =
        node == null
            ? CompletableFuture.completedFuture(
                new Reply.KeyNotRead(KeyReadException.Kind.NOT_LEADER, NO_WRITER))
            : connections.ask(node, request);
    return response.handle(
        (reply, failure) -> {
          if (success.isInstance(reply)) {
            return success.cast(reply);
          }
          ClientSecurityException refusal = ClientErrors.refusal(failure);
          if (refusal != null) {
            throw refusal;
          }
          misrouted.run();
          throw reply instanceof Reply.KeyNotRead not
              ? new KeyReadException(not.kind(), not.message())
              : failure == null
                  ? KeyReadException.unavailable("unexpected reply: " + reply)
                  : KeyReadException.from(failure);
        });
  }

  LogClient.Await awaitBeyond(PartitionId id, long offset, Isolation isolation, Runnable wake) {
    HostPort writer = writers.apply(id);
    if (writer == null) {
      wake.run();
      return () -> {};
    }
    return connections.await(writer, new Request.Await(id, offset, isolation), wake);
  }
}
