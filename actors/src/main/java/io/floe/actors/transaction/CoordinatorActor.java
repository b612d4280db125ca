package io.floe.actors.transaction;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.transaction.TransactionException;
import io.floe.consensus.transaction.CoordinatorCounts;
import io.floe.consensus.transaction.TransactionEvent;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.TransactionError;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [Coordinator] for each partition of `__transaction_state` that this node leads.
///
/// The first event of a burst puts a flush at the end of the mailbox, so the changes of all
/// requests that are waiting there share one append.
final class CoordinatorActor extends AbstractMatchingBehavior<CoordinatorActor.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorActor.class);
  private static final Duration TICK = Duration.ofMillis(50);

  /// The pause before a coordinator that failed is loaded again in the same epoch.
  private static final Duration RELOAD_BACKOFF = Duration.ofMillis(500);

  /// More than the default number of partitions, so that no load waits for another.
  private static final int LOADS_MAX = 64;

  private static final int LOADS_WAITING_MAX = 1024;

  record Parts(
      Log log,
      Admin admin,
      TransactionSettings settings,
      MarkerSender markers,
      TransactionMetrics metrics,
      Executor loaders) {}

  /// A load may wait for peers, so it takes no thread of a shared pool.
  static Executor loaders(Jobs jobs) {
    return jobs.pool("transactions-load", LOADS_MAX, LOADS_WAITING_MAX);
  }

  sealed interface Command {}

  enum Wake implements Command {
    METADATA_CHANGED,
    TICK,
    FLUSH
  }

  record Call<T>(int partition, CoordinatorCall<T> call, CompletableFuture<T> result)
      implements Command {}

  record LoadEnded(Coordinator coordinator, long endOffset) implements Command {}

  record LoadFailed(Coordinator coordinator, String reason) implements Command {}

  record Appended(Coordinator coordinator, long baseOffset, long endOffset, AppendResult result)
      implements Command {}

  record Happened(Coordinator coordinator, TransactionEvent event) implements Command {}

  private record Failure(String reason, long retryNanos) {}

  private final Parts parts;
  private final TimerScheduler<Command> timers;

  /// A closed one stays until it may be replaced.
  private final Map<Integer, Coordinator> coordinators = new HashMap<>();

  /// The last failure of each partition that has not been loaded since.
  private final Map<Integer, Failure> failures = new HashMap<>();

  private final Set<Coordinator> unflushed = new LinkedHashSet<>();

  private CoordinatorActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    context.setLoggerName(CoordinatorActor.class);
    this.timers = timers;
    this.parts = parts;
  }

  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new CoordinatorActor(context, timers, parts)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Wake.METADATA_CHANGED -> followMetadata();
      case Wake.TICK -> onTick();
      case Wake.FLUSH -> onFlush();
      case Call<?> call -> onCall(call);
      case LoadEnded ended -> onLoadEnded(ended);
      case LoadFailed failed -> fail(failed.coordinator(), failed.reason());
      case Appended appended -> onAppended(appended);
      case Happened happened -> step(happened.coordinator(), happened.event());
    }
    return this;
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop) {
      coordinators.values().forEach(coordinator -> coordinator.close("the node is stopping"));
      return this;
    }
    return Behaviors.unhandled();
  }

  private void followMetadata() {
    TopicRecord topic = StateTopic.in(parts.log().metadata());
    if (topic == null) {
      return;
    }
    topic.partitions().forEach(this::follow);
    if (coordinators.isEmpty()) {
      timers.cancel(Wake.TICK);
      parts.metrics().counted(CoordinatorCounts.NONE);
    } else if (!timers.isTimerActive(Wake.TICK)) {
      timers.startTimerWithFixedDelay(Wake.TICK, TICK);
    }
  }

  private void follow(PartitionRecord partition) {
    int index = partition.index();
    SegmentRecord last = partition.last();
    boolean isLeader =
        last.state() instanceof SegmentState.Open
            && last.writer().node().equals(parts.log().nodeId());
    PartitionLog served =
        isLeader
            ? parts.log().partition(Caller.NODE, new PartitionId(TopicId.TRANSACTION_STATE, index))
            : null;
    Coordinator current = coordinators.get(index);
    if (current != null) {
      boolean isCurrent = current.runsOn(served, last.epoch());
      if (!isCurrent && !current.isClosed()) {
        current.close("the coordinator has moved");
        LOG.atInfo().addKeyValue("partition", index).log("no longer a transaction coordinator");
      }
      if (!isCurrent) {
        failures.remove(index);
      }
      Failure failure = failures.get(index);
      boolean backsOff = failure != null && System.nanoTime() - failure.retryNanos() < 0;
      // An append that is still under way could be written behind what the next load reads.
      if (!current.isClosed() || !current.isSettled() || backsOff) {
        return;
      }
      coordinators.remove(index);
    }
    if (served != null) {
      Coordinator next = new Coordinator(served, last.epoch(), parts, getContext().getSelf());
      coordinators.put(index, next);
      next.startLoading();
    }
  }

  private void onTick() {
    if (coordinators.values().stream().anyMatch(Coordinator::isClosed)) {
      followMetadata();
    }
    CoordinatorCounts counts = CoordinatorCounts.NONE;
    for (Coordinator coordinator : coordinators.values()) {
      step(coordinator, new TransactionEvent.Tick());
      counts = counts.plus(coordinator.counts());
    }
    parts.metrics().counted(counts);
  }

  private <T> void onCall(Call<T> call) {
    Coordinator coordinator = coordinators.get(call.partition());
    if (coordinator != null && coordinator.isServing()) {
      call.call().serve(coordinator, call.result());
      flushLater(coordinator);
      return;
    }
    Failure failure = failures.get(call.partition());
    call.result()
        .completeExceptionally(
            coordinator == null || (coordinator.isClosed() && failure == null)
                ? new TransactionException(
                    TransactionError.NOT_COORDINATOR, "this node is not the coordinator")
                : new TransactionException(
                    TransactionError.COORDINATOR_LOAD_IN_PROGRESS,
                    "the coordinator is loading its log"
                        + (failure == null ? "" : " after a failure: " + failure.reason())));
  }

  private void onLoadEnded(LoadEnded ended) {
    Coordinator coordinator = ended.coordinator();
    if (!coordinator.isClosed()) {
      failures.remove(coordinator.index());
      coordinator.loaded(ended.endOffset());
      flushLater(coordinator);
    }
  }

  private void onAppended(Appended appended) {
    String problem = appended.coordinator().appended(appended);
    if (problem == null) {
      flushLater(appended.coordinator());
    } else {
      fail(appended.coordinator(), problem);
    }
  }

  private void fail(Coordinator coordinator, String reason) {
    if (coordinator.isClosed()) {
      return;
    }
    coordinator.close(reason);
    Failure before =
        failures.put(
            coordinator.index(), new Failure(reason, System.nanoTime() + RELOAD_BACKOFF.toNanos()));
    if (before == null || !before.reason().equals(reason)) {
      LOG.atWarn()
          .addKeyValue("partition", coordinator.index())
          .addKeyValue("cause", reason)
          .log("a transaction coordinator is unavailable until it has loaded its log again");
    }
  }

  private void step(Coordinator coordinator, TransactionEvent event) {
    coordinator.step(event);
    flushLater(coordinator);
  }

  private void flushLater(Coordinator coordinator) {
    if (unflushed.isEmpty()) {
      getContext().getSelf().tell(Wake.FLUSH);
    }
    unflushed.add(coordinator);
  }

  private void onFlush() {
    unflushed.forEach(coordinator -> coordinator.step(new TransactionEvent.Flush()));
    unflushed.clear();
  }
}
