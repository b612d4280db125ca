package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.log.IsolatedPartition;
import io.floe.api.log.Log;
import io.floe.api.log.LogRead;
import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.tls.TlsChannel;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.transaction.Isolation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// Reads for one connection, on its writing thread. A local read starts only after the previous
/// response has been written, so a client that stops reading pins one slice. A request that waits
/// for a peer is set aside, and the connection's other requests are served meanwhile.
///
/// Thread-safety: the writing thread only.
final class ReadHandler {
  /// Below this, bytes are copied and leave together with other answers.
  private static final int COPIED_BYTES_MAX = 32 << 10;

  /// Bounds the memory of results from peers. Beyond it, the connection's own thread waits.
  private static final int DEFERRED_MAX = 16;

  /// A step for the writing thread.
  @FunctionalInterface
  interface Job {
    void run() throws IOException;
  }

  private final Caller caller;
  private final Log log;
  private final int fetchBytesMax;
  private final RequestAccess access;
  private final FetchThrottle throttle;
  private final WritableByteChannel channel;
  private final FrameWriter out;
  private final IntConsumer onLarge;
  private final Consumer<Job> writer;
  private final RequestMetrics metrics;
  private final Runnable onAnswered;

  /// The results that deferred jobs wait for.
  private final Map<Job, CompletableFuture<?>> deferred = new HashMap<>();

  /// @param onLarge hears how many bytes are about to be sent at once
  /// @param writer queues a job for the writing thread, from any thread
  /// @param onAnswered called after each response
  ReadHandler(
      Caller caller,
      RequestAccess access,
      FetchThrottle throttle,
      Log log,
      int fetchBytesMax,
      WritableByteChannel channel,
      FrameWriter out,
      IntConsumer onLarge,
      Consumer<Job> writer,
      RequestMetrics metrics,
      Runnable onAnswered) {
    this.metrics = metrics;
    this.writer = writer;
    this.onAnswered = onAnswered;
    this.onLarge = onLarge;
    this.caller = caller;
    this.access = access;
    this.throttle = throttle;
    this.log = log;
    this.fetchBytesMax = fetchBytesMax;
    this.channel = channel;
    this.out = out;
  }

  void fetch(int correlation, long receivedNanos, Request.Fetch fetch) throws IOException {
    throttle.run(() -> read(correlation, receivedNanos, fetch));
  }

  private void read(int correlation, long receivedNanos, Request.Fetch fetch) throws IOException {
    PartitionLog partition = log.partition(caller, fetch.partition());
    if (partition == null) {
      reply(correlation, RequestLabels.FETCH, receivedNanos, notServed(log, fetch.partition()));
      onAnswered.run();
      return;
    }
    int bytesMax = Math.max(1, Math.min(fetch.bytesMax(), fetchBytesMax));
    IsolatedPartition isolated = isolated(partition, fetch);
    CompletableFuture<LogRead> read = isolated.read(fetch.offset(), bytesMax);
    answerWhen(read, () -> answer(correlation, receivedNanos, fetch, isolated, read));
  }

  static IsolatedPartition isolated(PartitionLog partition, Request.Read request) {
    return new IsolatedPartition(
        partition, Objects.requireNonNullElse(request.isolation(), Isolation.READ_COMMITTED));
  }

  private void answerWhen(CompletableFuture<?> result, Job answer) throws IOException {
    if (!result.isDone()) {
      if (deferred.size() < DEFERRED_MAX) {
        deferred.put(answer, result);
        var _ =
            result.whenComplete(
                (_, _) ->
                    writer.accept(
                        () -> {
                          deferred.remove(answer);
                          answerWhen(result, answer);
                        }));
        return;
      }
      out.flush();
    }
    answer.run();
    onAnswered.run();
  }

  /// Releases the results that will not be sent because the connection has closed.
  void close() {
    for (CompletableFuture<?> result : deferred.values()) {
      var _ =
          result.thenAccept(
              value -> {
                if (value instanceof LogRead read) {
                  read.discard();
                }
              });
    }
  }

  private void answer(
      int correlation,
      long receivedNanos,
      Request.Fetch fetch,
      IsolatedPartition partition,
      CompletableFuture<LogRead> result)
      throws IOException {
    Reply denial =
        result.isCompletedExceptionally()
            ? access.denied(fetch, result.exceptionNow())
            : access.checkAgain(fetch);
    if (denial != null) {
      var _ = result.thenAccept(LogRead::discard);
      reply(correlation, RequestLabels.FETCH, receivedNanos, denial);
      return;
    }
    LogRead read = result.join();
    long kept = partition.log().keptEnd(fetch.offset(), fetch.epoch());
    if (kept < fetch.offset()) {
      read.discard();
      reply(
          correlation,
          RequestLabels.FETCH,
          receivedNanos,
          new Reply.NotRead(Reply.ReadError.EPOCH_ENDED, 0, 0, kept, ""));
      return;
    }
    Reply reply =
        switch (read) {
          case LogRead.Batches found -> {
            metrics.record(RequestLabels.FETCH, RequestMetrics.NO_ERROR, receivedNanos);
            if (fetch.isolation() == null && !found.aborts().isEmpty()) {
              sendCommitted(correlation, partition, found);
            } else {
              send(correlation, partition, found);
            }
            yield null;
          }
          case LogRead.AtEnd atEnd -> new Reply.AtEnd(atEnd.highWatermark());
          case LogRead.OutOfRange outside ->
              new Reply.NotRead(
                  Reply.ReadError.OUT_OF_RANGE,
                  outside.logStartOffset(),
                  partition.endOffset(),
                  outside.logEndOffset(),
                  "");
          case LogRead.Damaged damaged ->
              new Reply.NotRead(
                  Reply.ReadError.DAMAGED, 0, 0, damaged.nextOffset(), damaged.message());
          case LogRead.Failed failed -> Reply.NotRead.of(Reply.ReadError.FAILED, failed.message());
        };
    if (reply != null) {
      reply(correlation, RequestLabels.FETCH, receivedNanos, reply);
    }
  }

  private void reply(int correlation, String api, long receivedNanos, Reply reply)
      throws IOException {
    metrics.record(api, RequestLabels.error(reply), receivedNanos);
    out.put(ReplyCodec.encode(correlation, reply));
  }

  private void sendCommitted(int correlation, IsolatedPartition partition, LogRead.Batches found)
      throws IOException {
    ByteBuffer committed;
    try (LogSlice slice = found.slice()) {
      committed = CommittedBatches.of(slice.asBuffer(), found.aborts());
      // The quota covers what the node has read, as for a client that filters by itself.
      throttle.charge(slice.sizeBytes());
    }
    partition.log().countDelivered(committed.remaining());
    onLarge.accept(committed.remaining());
    out.put(
        ReplyCodec.encode(
            correlation, new Reply.Batches(partition.endOffset(), found.nextOffset(), committed)));
  }

  private void send(int correlation, IsolatedPartition partition, LogRead.Batches found)
      throws IOException {
    try (LogSlice slice = found.slice()) {
      int size = slice.sizeBytes();
      partition.log().countDelivered(size);
      throttle.charge(size);
      out.put(
          ReplyCodec.batchesHead(
              correlation, partition.endOffset(), found.nextOffset(), found.aborts(), size));
      if (size <= COPIED_BYTES_MAX) {
        out.put(slice.asBuffer());
        return;
      }
      onLarge.accept(size);
      if (channel instanceof TlsChannel) {
        for (ByteBuffer part : slice.asBuffers()) {
          out.put(part);
        }
        return;
      }
      out.flush();
      for (long sent = 0; sent < size; ) {
        sent += slice.transferTo(sent, channel);
      }
    }
  }

  void locate(int correlation, long receivedNanos, Request.Locate locate) throws IOException {
    CompletableFuture<Reply> reply = located(locate);
    answerWhen(
        reply,
        () ->
            reply(
                correlation,
                RequestLabels.LOCATE,
                receivedNanos,
                Objects.requireNonNullElseGet(access.checkAgain(locate), reply::join)));
  }

  private CompletableFuture<Reply> located(Request.Locate locate) {
    PartitionLog partition = log.partition(caller, locate.partition());
    if (partition == null) {
      return CompletableFuture.completedFuture(notServed(log, locate.partition()));
    }
    return switch (locate.position()) {
      case EARLIEST ->
          CompletableFuture.completedFuture(new Reply.Located(partition.logStartOffset(), -1));
      // The offset first: an epoch that is older than its record would make up a loss.
      case LATEST ->
          isolated(partition, locate)
              .exactEndOffset()
              .<Reply>thenApply(end -> new Reply.Located(end, partition.epoch()))
              .exceptionally(ReadHandler::notLocated);
      case TIMESTAMP -> {
        // Taken before the search, so that a record committed during it is not skipped.
        Reply end = new Reply.Located(partition.highWatermark(), partition.epoch());
        yield partition
            .firstAtOrAfter(locate.timestamp())
            .thenApply(
                found ->
                    found.<Reply>map(at -> new Reply.Located(at.offset(), at.epoch())).orElse(end))
            .exceptionally(ReadHandler::notLocated);
      }
    };
  }

  private static Reply notLocated(Throwable failure) {
    return Reply.NotRead.of(
        Reply.ReadError.FAILED,
        "cannot look up the offset: " + LogReadException.from(failure).getMessage());
  }

  static Reply.NotRead notServed(Log log, PartitionId partition) {
    return log.metadata().partition(partition) == null
        ? Reply.NotRead.of(Reply.ReadError.UNKNOWN_PARTITION, "there is no such partition")
        : Reply.NotRead.of(
            Reply.ReadError.NOT_SERVED, "node " + log.nodeId() + " does not serve the partition");
  }
}
