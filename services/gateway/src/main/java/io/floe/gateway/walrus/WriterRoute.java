package io.floe.gateway.walrus;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.LeaderRetry;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.model.Backoff;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// The way to the node that writes a topic, which may be this one, through rolls and failures:
/// tries again until the deadline whenever nobody could do it, or nobody knows whether it was done.
/// Requests that must not be done twice end with the first doubt.
///
/// Thread-safety: any thread that may block.
final class WriterRoute implements LeaderRequest.Blocking<Supplier<WriterRequest>, WriterReply> {
  /// After so long a node that does not answer is asked again, or its successor.
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(11);

  private static final Backoff PAUSES = Backoff.ofMillis(5, 200);
  private static final LeaderRetry REPEATABLE = new LeaderRetry(PAUSES, true);
  private static final LeaderRetry AT_MOST_ONCE = new LeaderRetry(PAUSES, false);

  private final MetadataView log;
  private final PeerRpc peers;
  private final Jobs jobs;
  private final WriterRequestHandler here;
  private final LeaderCalls writers;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  WriterRoute(MetadataView log, PeerRpc peers, Jobs jobs, WriterRequestHandler here) {
    this.log = log;
    this.peers = peers;
    this.jobs = jobs;
    this.here = here;
    this.writers = LeaderCalls.toWriters(log::metadata);
    log.onMetadataChange(this::wake);
  }

  private void wake() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Sends a request that is safe to carry out twice.
  ///
  /// @param request called for each attempt
  WriterReply ask(TopicId topic, Supplier<WriterRequest> request, long deadlineNanos) {
    return switch (ask(topic, request, true, deadlineNanos)) {
      case LeaderOutcome.Answered<WriterReply>(WriterReply reply, _) -> reply;
      case LeaderOutcome.NotDone<WriterReply>(String reason) -> new WriterReply.NotNow(reason);
      case LeaderOutcome.Unknown<WriterReply>(String reason) -> new WriterReply.Unknown(reason);
    };
  }

  /// Sends a request until it has a final reply, which is never `NotNow` or `Unknown`.
  ///
  /// @param request called for each attempt
  /// @param isRepeatable whether it is safe to carry out twice
  LeaderOutcome<WriterReply> ask(
      TopicId topic, Supplier<WriterRequest> request, boolean isRepeatable, long deadlineNanos) {
    LeaderOutcome<WriterReply> outcome =
        writers.awaitOne(
            topic, 0, this, request, isRepeatable ? REPEATABLE : AT_MOST_ONCE, deadlineNanos);
    if (outcome instanceof LeaderOutcome.Answered || log.metadata().topic(topic) != null) {
      return outcome;
    }
    return new LeaderOutcome.Answered<>(
        new WriterReply.Failed("the topic was deleted"), outcome instanceof LeaderOutcome.Unknown);
  }

  @Override
  public LeaderOutcome<WriterReply> send(
      NodeId writer, Supplier<WriterRequest> requests, long deadlineNanos) {
    if (jobs.isClosed()) {
      return new LeaderOutcome.Answered<>(new WriterReply.Failed("the node is stopping"));
    }
    WriterRequest request = requests.get();
    WriterReply reply =
        writer.equals(log.nodeId()) ? here.handle(request) : call(writer, request, deadlineNanos);
    return switch (reply) {
      case WriterReply.NotNow(String message) -> new LeaderOutcome.NotDone<>(message);
      case WriterReply.Unknown(String message) -> new LeaderOutcome.Unknown<>(message);
      default -> new LeaderOutcome.Answered<>(reply);
    };
  }

  private WriterReply call(NodeId writer, WriterRequest request, long deadlineNanos) {
    Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
    try {
      return WriterReply.decode(
          peers
              .call(
                  writer,
                  PeerService.WALRUS,
                  request.encode(),
                  left.compareTo(CALL_TIMEOUT) < 0 ? left : CALL_TIMEOUT)
              .toCompletableFuture()
              .join());
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof PeerRpcException failed && failed.isUndone())) {
        return new WriterReply.Unknown(String.valueOf(e.getMessage()));
      }
      TopicRecord topic = log.metadata().topic(request.topic());
      return new WriterReply.NotNow(
          failed.getMessage()
              + (topic == null ? "" : "; " + WriterRequestHandler.notLeader(topic)));
    }
  }

  /// A change of the metadata ends the pause. A spurious wakeup only brings the next attempt
  /// forward.
  @Override
  @SuppressWarnings("WaitNotInLoop") // the caller is the loop
  public void pause(long nanos) throws InterruptedException {
    lock.lock();
    try {
      boolean _ = changed.await(nanos, TimeUnit.NANOSECONDS);
    } finally {
      lock.unlock();
    }
  }
}
