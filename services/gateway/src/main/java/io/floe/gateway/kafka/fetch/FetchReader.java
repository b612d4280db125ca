package io.floe.gateway.kafka.fetch;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.gateway.kafka.fetch.FetchTargets.Target;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.gateway.kafka.session.SessionFetch;
import io.floe.gateway.network.ResponseMemory;
import io.floe.model.NodeId;
import io.floe.model.security.QuotaKind;
import io.floe.model.transaction.Isolation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reserves response memory for one fetch, reads its partitions in order, and sends the response.
///
/// All local partitions are read in one task on a read thread. If a read has to wait for a peer,
/// the task ends, and a new one continues when the result arrives. Reads from the object store hold
/// up no other partition ([RemoteReads]).
///
/// Thread-safety: one thread at a time; the executor orders the steps.
final class FetchReader {
  private static final Logger LOG = LoggerFactory.getLogger(FetchReader.class);

  private final Call<FetchRequest> call;
  private final List<FetchPart> parts;
  private final Isolation isolation;
  private final int bytesMax;
  private final FetchTargets targets;
  private final ResponseMemory memory;
  private final Executor executor;
  private final FetchResponseBuilder response;
  private final BiConsumer<List<FetchPart>, Runnable> delay;
  private final EmptyBatches emptyBatches;
  private final RemoteReads remote = new RemoteReads();
  private long reservedBytes;
  private int nextPart;
  private boolean isThrottled;
  private boolean hasWaited;
  private boolean isAnswered;

  /// @param delay runs the action when these parts are readable or the request has waited enough
  FetchReader(
      Call<FetchRequest> call,
      SessionFetch session,
      int bytesMax,
      FetchTargets targets,
      ResponseMemory memory,
      Executor executor,
      BiConsumer<List<FetchPart>, Runnable> delay) {
    this.call = call;
    this.parts = session.parts();
    this.isolation = ReadLimits.isolation(call.request().data().isolationLevel());
    this.bytesMax = bytesMax;
    this.targets = targets;
    this.memory = memory;
    this.executor = executor;
    this.delay = delay;
    this.emptyBatches = new EmptyBatches(call.version());
    this.response = new FetchResponseBuilder(call, session, bytesMax, targets);
  }

  /// Called on the network thread, after all earlier responses have been sent.
  void start() {
    // As in Kafka, a client over its quota gets no records. Otherwise it could evade the pause by
    // reconnecting.
    isThrottled = call.charge(QuotaKind.FETCH_BYTES, 0) || call.time().isExceeded();
    reservedBytes = isThrottled ? 0 : wantedBytes();
    Runnable granted = () -> call.runOn(executor, this::readParts);
    call.exchange().onAbandoned(() -> memory.cancel(granted));
    memory.reserve(reservedBytes, granted);
  }

  private long wantedBytes() {
    long wanted = 0;
    for (FetchPart part : parts) {
      if (wanted < bytesMax) {
        long limit = Math.min(part.bytesMax(), bytesMax - wanted);
        wanted +=
            switch (targets.of(call, part)) {
              case Target.Writer writer ->
                  ReadLimits.readableBytes(writer.log(), isolation, part.offset(), limit);
              case Target.Follower follower ->
                  ReadLimits.readableBytes(follower.log(), isolation, part.offset(), limit);
              case Target.Redirect _, Target.Refused _ -> 0;
            };
      }
    }
    return wanted;
  }

  private void readParts() {
    try {
      while (nextPart < parts.size()) {
        if (!tryRead(parts.get(nextPart++))) {
          return;
        }
      }
      if (!remote.isEmpty() && response.isEmpty() && !hasWaited) {
        hasWaited = true;
        resumeAfter(remote.first(), _ -> {});
        return;
      }
      remote.drain((read, result) -> addRemote(read.part(), read.log(), result));
      if (emptyBatches.hasPassed() && response.isEmpty() && !hasWaited) {
        // The empty batches counted as readable, so the fetch has not waited, and its client would
        // spin. The next fetch reads what ends this wait.
        memory.release(reservedBytes);
        reservedBytes = 0;
        delay.accept(emptyBatches.advanced(parts), this::answer);
      } else {
        answer();
      }
    } catch (RuntimeException | Error e) {
      // Errors too: a failed direct allocation is one, and does not end the process.
      fail(e);
    }
  }

  /// Returns false if the part waits for a peer, and [#readParts] will be called again.
  private boolean tryRead(FetchPart part) {
    switch (targets.of(call, part)) {
      case Target.Refused refused -> response.addError(part, refused);
      case Target.Redirect(PartitionLog log, NodeId node) -> {
        targets.redirected(call, log, part.offset());
        response.addRedirect(part, log, node);
      }
      case Target.Writer(PartitionLog log) -> {
        return tryRead(part, log);
      }
      case Target.Follower(PartitionLog log, boolean isStuck, Target.Refused whenStuck) -> {
        if (part.offset() < ReadLimits.end(log, isolation)
            || (part.offset() <= log.highWatermark() && !isStuck)) {
          return tryRead(part, log);
        }
        response.addError(part, whenStuck);
      }
    }
    return true;
  }

  private boolean tryRead(FetchPart part, PartitionLog log) {
    int limit = response.limitBytes(part);
    if ((isThrottled
            || (limit <= 0 && !response.isEmpty())
            || (remote.isFull() && targets.isDeferrable(log, part.offset())))
        && part.offset() < log.highWatermark()
        && part.offset() >= log.logStartOffset()) {
      response.add(part, log, new LogRead.AtEnd(part.offset()));
      return true;
    }
    CompletableFuture<LogRead> read =
        log.read(emptyBatches.offset(part), Math.max(0, limit), isolation);
    if (read.isDone()) {
      add(part, log, read.join());
      return true;
    }
    if (targets.isDeferrable(log, part.offset()) && emptyBatches.offset(part) == part.offset()) {
      remote.add(new RemoteReads.Read(part, log, read));
      return true;
    }
    resumeAfter(read, result -> add(part, log, result));
    return false;
  }

  /// Empty batches that the client cannot take are passed by its next fetch, which finds them
  /// cached.
  private void addRemote(FetchPart part, PartitionLog log, LogRead read) {
    int before = nextPart;
    add(part, log, read);
    if (nextPart < before) {
      nextPart = before;
      response.add(part, log, new LogRead.AtEnd(part.offset()));
    }
  }

  private <T> void resumeAfter(CompletableFuture<T> pending, Consumer<T> onResult) {
    Executor readers =
        task -> {
          try {
            executor.execute(task);
          } catch (RejectedExecutionException e) {
            if (pending.join() instanceof LogRead unused) {
              unused.discard();
            }
            throw e;
          }
        };
    call.whenComplete(
        pending.thenAcceptAsync(
            result -> {
              onResult.accept(result);
              call.time().measure(this::readParts);
            },
            readers),
        (_, failure) -> {
          if (failure != null) {
            fail(failure);
          }
        });
  }

  /// A read also fails if the right to it was revoked after the lookup.
  private void add(FetchPart part, PartitionLog log, LogRead read) {
    if (read instanceof LogRead.Batches batches && isAtSealedEnd(log, batches.nextOffset())) {
      response.add(part, log, read, true);
    } else if (emptyBatches.pass(part, read)) {
      nextPart--;
    } else if (read instanceof LogRead.AtEnd(long end) && end == emptyBatches.offset(part)) {
      // Not a gap that the response should cover.
      response.add(part, log, new LogRead.AtEnd(part.offset()));
    } else if (read instanceof LogRead.Failed
        && targets.of(call, part) instanceof Target.Refused refused
        && refused.error() == Errors.TOPIC_AUTHORIZATION_FAILED) {
      response.addError(part, refused);
    } else {
      response.add(part, log, read);
    }
  }

  /// Only a sealed segment or a mirror's can end with an empty batch, so readers that follow
  /// another busy partition do not have their batches examined.
  private boolean isAtSealedEnd(PartitionLog log, long offset) {
    return LastOffset.isSentIn(call.version())
        && offset >= ReadLimits.end(log, isolation)
        && (offset <= targets.openSegmentBase(log) || targets.isOfMirror(log));
  }

  private void answer() {
    FetchResponse built = response.build();
    call.charge(QuotaKind.FETCH_BYTES, response.recordBytes());
    long heldBytes = response.memoryBytes();
    call.answer(
        built,
        () -> {
          response.close();
          memory.release(heldBytes);
        });
    isAnswered = true;
    // Settles the estimate. Records sent from a file hold no memory, so slow readers of old records
    // delay no other reader.
    memory.release(reservedBytes - heldBytes);
  }

  private void fail(Throwable failure) {
    LOG.atError().setCause(failure).log("a fetch failed");
    remote.discard();
    if (!isAnswered) {
      response.close();
      memory.release(reservedBytes);
      call.refuse(Errors.UNKNOWN_SERVER_ERROR.exception());
    }
  }
}
