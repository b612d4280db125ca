package io.floe.actors.node;

import io.floe.actors.replication.DataPlane;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a node. The order is: handover, listeners, appends in flight, actors, data plane, jobs,
/// storage. The jobs come that late because the end of the actors and of the data plane fails what
/// they wait for, and because actors start jobs until they end.
///
/// Thread-safety: any thread.
final class NodeStop {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStop.class);

  /// Jobs end within milliseconds, unless a disk or another system hangs.
  static final Duration JOBS_TIMEOUT_MAX = Duration.ofSeconds(5);

  /// What the jobs get if the earlier steps have used all the time of the stop.
  private static final Duration JOBS_TIMEOUT_MIN = Duration.ofMillis(500);

  /// For answers that the end of the node gave: they still have to reach the clients.
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

  /// What leaving the Pekko cluster may add to `floe.node.drain-timeout`.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration LISTENERS_OF_A_FAILED_NODE = Duration.ofSeconds(30);

  private final ActorSystem<NodeGuardian.Command> system;
  private final NodeGuardian.Parts parts;
  private final NodeStorage storage;
  private final Duration drainTimeout;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  NodeStop(
      ActorSystem<NodeGuardian.Command> system,
      NodeGuardian.Parts parts,
      NodeStorage storage,
      Duration drainTimeout) {
    this.system = system;
    this.parts = parts;
    this.storage = storage;
    this.drainTimeout = drainTimeout;
  }

  /// See [FloeNode#closeAfter].
  void closeAfter(Runnable closeListeners) {
    long deadlineNanos = System.nanoTime() + drainTimeout.toNanos();
    handOverPartitions();
    Thread listeners =
        Thread.ofPlatform().daemon().name("floe-close-listeners").start(closeListeners);
    join(listeners, deadlineNanos);
    close(deadlineNanos);
    // A node that failed is started again in the same process, on the ports that these still hold.
    Duration timeout = parts.failed().isDone() ? LISTENERS_OF_A_FAILED_NODE : LAST_ANSWERS;
    join(listeners, System.nanoTime() + timeout.toNanos());
  }

  private static void join(Thread thread, long deadlineNanos) {
    try {
      var _ = thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Gives the partitions that this node writes to others, as far as there are others; returns
  /// within half of `floe.node.drain-timeout`.
  void handOverPartitions() {
    if (isClosed.get() || parts.failed().isDone()) {
      return;
    }
    DataPlane running = parts.plane().get();
    if (running != null) {
      StopNotices.send(running, parts.identity().nodeId(), parts.ready().join().log().metadata());
    }
    CountDownLatch done = new CountDownLatch(1);
    Duration timeout = drainTimeout.dividedBy(2);
    system.tell(new NodeShutdown.HandOverPartitions(System.nanoTime() + timeout.toNanos(), done));
    try {
      // The guardian keeps the time, unless it ends meanwhile.
      var _ = done.await(drainTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void close() {
    close(System.nanoTime() + drainTimeout.toNanos());
  }

  private void close(long deadlineNanos) {
    if (isClosed.getAndSet(true)) {
      return;
    }
    CountDownLatch drained = new CountDownLatch(1);
    if (!parts.failed().isDone()) {
      system.tell(new NodeShutdown.Drain(drained));
      // Where nothing hangs it takes milliseconds, which are there even if the listeners took all.
      long leftNanos = Math.max(deadlineNanos - System.nanoTime(), drainTimeout.toNanos() / 10);
      try {
        if (!drained.await(leftNanos, TimeUnit.NANOSECONDS)) {
          LOG.warn(
              "appends were still in flight after {}; they are answered as unknown", drainTimeout);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    // Leaving may also use what the drain has left of its time, and the jobs what remains then.
    endActors(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
    long jobsNanos = deadlineNanos + LEAVE_TIMEOUT.toNanos() - System.nanoTime();
    jobsNanos = Math.clamp(jobsNanos, JOBS_TIMEOUT_MIN.toNanos(), JOBS_TIMEOUT_MAX.toNanos());
    var _ = parts.jobs().close(Duration.ofNanos(jobsNanos));
    storage.close();
  }

  /// Leaves the cluster, and ends the actors and the data plane.
  ///
  /// @param extraTime adds to the usual timeout for leaving
  void endActors(Duration extraTime) {
    TerminationDeadline.terminate(system, LEAVE_TIMEOUT.plus(extraTime));
    parts.plane().close();
  }

  /// The actor system has terminated, whatever the cause.
  void actorsEnded() {
    parts.directory().stopped();
    // Without a cause from the node itself it was Pekko Cluster that removed it.
    NodeRejoinException cause =
        new NodeRejoinException(
            "the actor system ended by itself, most likely because the cluster"
                + " removed this node");
    parts.ready().completeExceptionally(cause);
    if (!isClosed.get()) {
      parts.failed().complete(cause);
    }
  }
}
