package io.floe.gateway.walrus;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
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
final class WriterRoute {
  /// After so long a node that does not answer is asked again, or its successor.
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(11);

  private static final Duration PAUSE_MIN = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofMillis(200);

  private final MetadataView log;
  private final PeerRpc peers;
  private final WriterSide here;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  WriterRoute(MetadataView log, PeerRpc peers, WriterSide here) {
    this.log = log;
    this.peers = peers;
    this.here = here;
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

  /// How it ended.
  ///
  /// @param isInDoubt whether an attempt may have been carried out that this reply does not tell
  record Outcome(WriterReply reply, boolean isInDoubt) {}

  /// Asks until there is an answer that counts.
  ///
  /// @param request made anew for each attempt
  /// @param isRepeatable whether it may be done twice: then an unknown outcome is not the last word
  Outcome ask(Supplier<WriterRequest> request, boolean isRepeatable, long deadlineNanos) {
    boolean isInDoubt = false;
    Duration pause = PAUSE_MIN;
    while (true) {
      WriterReply reply = attempt(request.get(), deadlineNanos);
      if (!(reply instanceof WriterReply.NotNow || reply instanceof WriterReply.Unknown)) {
        return new Outcome(reply, isInDoubt);
      }
      isInDoubt |= reply instanceof WriterReply.Unknown;
      if (isInDoubt && !isRepeatable) {
        return new Outcome(reply, true);
      }
      if (System.nanoTime() + pause.toNanos() - deadlineNanos >= 0 || !pause(pause)) {
        return new Outcome(reply, isInDoubt);
      }
      Duration twice = pause.multipliedBy(2);
      pause = twice.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : twice;
    }
  }

  private WriterReply attempt(WriterRequest request, long deadlineNanos) {
    TopicRecord topic = log.metadata().topic(request.topic());
    if (topic == null) {
      return new WriterReply.Failed("the topic was deleted");
    }
    NodeId writer = topic.partitions().getFirst().last().writer().node();
    if (writer.equals(log.nodeId())) {
      return here.handle(request);
    }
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
      return e.getCause() instanceof PeerRpcException failed && failed.isUndone()
          ? new WriterReply.NotNow(failed.getMessage() + "; " + WriterSide.notLeader(topic))
          : new WriterReply.Unknown(String.valueOf(e.getMessage()));
    }
  }

  /// A change of the metadata ends the pause, and so may nothing at all: whoever pauses looks anew.
  @SuppressWarnings("WaitNotInLoop") // the caller is the loop
  private boolean pause(Duration pause) {
    lock.lock();
    try {
      boolean _ = changed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }
}
