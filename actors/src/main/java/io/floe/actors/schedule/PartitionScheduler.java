package io.floe.actors.schedule;

import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.ScheduleStatus;
import io.floe.api.log.ScheduleStatus.State;
import io.floe.consensus.schedule.Rounds;
import io.floe.consensus.schedule.ScheduleHost;
import io.floe.model.PartitionId;
import io.floe.model.batch.KeyHash;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ScheduleConfigRules;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Paces the [Rounds] of one schedule partition on a virtual thread, and reports their state.
///
/// Thread-safety: [#stop] may be called from any thread.
final class PartitionScheduler implements Runnable, NodeScheduleHost.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionScheduler.class);

  /// Each round is a transaction with several syncs, so it gathers what is due for this long.
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// The clock can jump, and the target can change, so no wait is longer.
  private static final long WAIT_MILLIS_MAX = 1_000;

  private static final long RETRY_MILLIS_MIN = 20;
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Failovers cause shorter failures, which need no warning.
  private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int REPORTED_RECORDS = 5;

  private final Schedulers.Shared shared;
  private final Log node;
  private final PartitionId id;
  private final String name;
  private final String targetName;
  private final NodeScheduleHost host;
  private final Rounds rounds;
  private final Semaphore wakes = new Semaphore(0);
  private volatile boolean isStopped;

  private State state = State.LOADING;
  private @Nullable String problem;
  private long runningNanos = System.nanoTime();
  private long reportedNanos = runningNanos - REPORT_NANOS;
  private boolean hasScanned;
  private boolean hasWarned;

  PartitionScheduler(Schedulers.Shared shared, PartitionId id, TopicRecord topic) {
    this.shared = shared;
    this.node = shared.node().log();
    this.id = id;
    name = topic.name();
    targetName = Objects.requireNonNull(ScheduleConfigs.target(topic));
    host = new NodeScheduleHost(shared, id, name, this);
    rounds =
        new Rounds(
            host,
            ScheduleConfigs.replacesByKey(topic) ? KeyHash.random() : null,
            topic.number(ScheduleConfigs.DELAY_MS),
            Rounds.Limits.DEFAULT);
  }

  synchronized void stop() {
    isStopped = true;
    shared.reports().remove(id);
    wakes.release();
  }

  private boolean isEnding() {
    return isStopped || shared.node().jobs().isClosed();
  }

  @Override
  public void run() {
    for (long retryMillis = RETRY_MILLIS_MIN; !isEnding(); ) {
      try {
        if (node.metadata().mirrors().isMirrored(id.topic())) {
          report(State.WAITING, "the topic is mirrored, and delivers once it is promoted");
          pause(WAIT_MILLIS_MAX);
        } else {
          round();
        }
        retryMillis = RETRY_MILLIS_MIN;
      } catch (RuntimeException e) {
        failed(e);
        pause(retryMillis);
        retryMillis = Math.min(2 * retryMillis, WAIT_MILLIS_MAX);
      }
    }
  }

  private void round() {
    long startNanos = System.nanoTime();
    boolean hasMore = rounds.run();
    hasScanned = true;
    // One read at least, so that the second window advances while records keep falling due.
    while (rounds.scanAhead() && !hasMore && System.nanoTime() - startNanos < ROUND_NANOS) {
      reportHealthy();
    }
    reportHealthy();
    if (!hasMore) {
      LockSupport.parkNanos(startNanos + ROUND_NANOS - System.nanoTime());
    }
    awaitWork();
  }

  private void awaitWork() {
    while (!isEnding()) {
      PartitionLog log = host.log();
      long waitMillis = rounds.nextMillis() - host.nowMillis();
      if (waitMillis <= 0
          || log.highWatermark() > rounds.cut()
          || log.logStartOffset() > rounds.floor()) {
        return;
      }
      // Its status must be exact while it waits.
      reportedNanos -= REPORT_NANOS;
      reportHealthy();
      try (var _ = log.awaitBeyond(rounds.cut(), wakes::release)) {
        pause(Math.min(waitMillis, WAIT_MILLIS_MAX));
      }
    }
  }

  private void pause(long millis) {
    try {
      if (wakes.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
        wakes.drainPermits();
      }
    } catch (InterruptedException _) {
      isStopped = true;
    }
  }

  private void failed(RuntimeException cause) {
    boolean isBug = !(cause instanceof ScheduleHost.Failure);
    String text = isBug ? cause.toString() : cause.getMessage();
    if (!isEnding()
        && (isBug
            ? !Objects.equals(text, problem)
            : !hasWarned && System.nanoTime() - runningNanos > WARN_NANOS)) {
      hasWarned = true;
      LOG.atWarn()
          .addKeyValue("topic", name)
          .addKeyValue("partition", id.index())
          .addKeyValue("cause", text)
          .setCause(isBug ? cause : null)
          .log("scheduled records cannot be delivered; retrying");
    }
    report(
        cause instanceof ScheduleHost.Failure failure && failure.needsOperator()
            ? State.BLOCKED
            : State.FAILING,
        text);
  }

  @Override
  public void busy(@Nullable String waitingFor) {
    if (isEnding()) {
      throw new ScheduleHost.Failure("it is stopping", false);
    }
    if (waitingFor != null) {
      report(State.WAITING, waitingFor);
    } else if (state == State.WAITING && !hasScanned) {
      report(State.LOADING, null);
    } else {
      report(state, problem);
    }
  }

  @Override
  public @Nullable TopicRecord target() {
    MetadataState metadata = node.metadata();
    TopicRecord target = metadata.topic(targetName);
    return target == null
            || ScheduleConfigRules.targetProblem(targetName, target) != null
            || metadata.mirrors().isMirrored(target.id())
        ? null
        : target;
  }

  private void reportHealthy() {
    String ofTarget =
        ScheduleConfigRules.targetProblem(targetName, node.metadata().topic(targetName));
    if (ofTarget != null) {
      report(State.BLOCKED, ofTarget);
    } else if (target() == null) {
      report(
          State.BLOCKED,
          "the target " + targetName + " is mirrored, and takes records once it is promoted");
    } else if (!node.clock().now().isKnown()) {
      report(State.WAITING, "the clocks of too few nodes are known");
    } else {
      hasWarned = false;
      report(State.RUNNING, null);
    }
  }

  private void report(State now, @Nullable String cause) {
    long nowNanos = System.nanoTime();
    if (state == State.RUNNING) {
      runningNanos = nowNanos;
    }
    if (now == state && nowNanos - reportedNanos < REPORT_NANOS) {
      return;
    }
    state = now;
    problem = cause;
    reportedNanos = nowNanos;
    PartitionLog log = node.partition(Caller.NODE, id);
    long end = log == null ? rounds.cut() : log.highWatermark();
    long start = Math.max(rounds.heldFrom(), log == null ? 0 : log.logStartOffset());
    publish(
        new ScheduleStatus(
            state,
            problem,
            state == State.RUNNING ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNanos - runningNanos),
            rounds.pending(),
            hasScanned && state != State.WAITING && rounds.hasAllPending(),
            rounds.earliest(REPORTED_RECORDS).stream()
                .map(each -> new ScheduleStatus.Pending(each.offset(), each.dueMillis()))
                .toList(),
            Math.max(0, node.clock().now().earliestMillis() - rounds.firstDueMillis()),
            rounds.heldFrom(),
            (long) (Math.max(0, end - start) * host.bytesPerOffset()),
            Math.max(0, end - Math.max(start, rounds.scannedEnd())),
            rounds.delivered()));
  }

  private synchronized void publish(ScheduleStatus status) {
    if (!isStopped) {
      shared.reports().put(id, status);
    }
  }
}
