package io.floe.actors.node;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the termination of a node's actor system.
///
/// Pekko 1.x waits without a deadline for its remoting streams to complete, and a stream to an
/// unreachable peer can stall for many minutes (apache/pekko#3317). Until then the system holds the
/// cluster port and the metadata journal, so a node that the cluster removed could not rejoin.
final class TerminationDeadline {
  private static final Logger LOG = LoggerFactory.getLogger(TerminationDeadline.class);

  /// Above the second that remoting spends on flushing, and below the timeout of the last phase.
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private static final Duration FORCED_LIMIT = Duration.ofSeconds(20);

  private TerminationDeadline() {}

  /// Leaves the cluster and terminates, by force after `timeout`. Each phase of Pekko's shutdown
  /// has its own timeout, and with a member down their sum exceeds the time that a stop may take.
  static void terminate(ActorSystem<?> system, Duration timeout) {
    system.terminate();
    if (!awaitTermination(system, timeout)) {
      force((ExtendedActorSystem) system.classicSystem());
      if (!awaitTermination(system, FORCED_LIMIT)) {
        LOG.warn("the actor system did not stop within {} s", FORCED_LIMIT.toSeconds());
      }
    }
  }

  private static boolean awaitTermination(ActorSystem<?> system, Duration timeout) {
    try {
      system.getWhenTerminated().toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException e) {
      LOG.warn("the actor system did not stop cleanly: {}", e.toString());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return true;
  }

  static void install(ActorSystem<?> typed) {
    ExtendedActorSystem system = (ExtendedActorSystem) typed.classicSystem();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "termination-deadline",
            () -> {
              system.scheduler().scheduleOnce(LIMIT, () -> force(system), system.dispatcher());
              return CompletableFuture.completedStage(Done.done());
            });
  }

  /// The system guardian is what waits for remoting. Stopping it stops every remaining actor.
  private static void force(ExtendedActorSystem system) {
    if (!system.getWhenTerminated().toCompletableFuture().isDone()) {
      LOG.warn("the actor system did not terminate in time; stopping it");
      system.stop(system.guardian());
      system.stop(system.systemGuardian());
    }
  }
}
