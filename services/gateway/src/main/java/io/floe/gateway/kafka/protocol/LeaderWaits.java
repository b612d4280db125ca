package io.floe.gateway.kafka.protocol;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.log.MetadataView;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/// Lets requests wait briefly for partitions that are between leaders. A client that is told "no
/// leader" backs off exponentially, and would notice the new leader up to a second late.
///
/// A waiting request delays the later responses of its connection. Requests therefore wait only if
/// enough replicas are live for a failover, and only early in a partition's outage.
///
/// Thread-safety: any thread. Source: ADR 54.
public final class LeaderWaits implements AutoCloseable {
  /// No request waits in an outage that has lasted this many times the longest wait.
  private static final int WAITS_PER_OUTAGE = 3;

  /// Deadlines pass and liveness changes without a change of the metadata.
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /// While no request waits.
  private static final Pace IDLE = Pace.every(Duration.ofSeconds(1)).delayed();

  private final MetadataView log;
  private final long waitNanos;
  private final Jobs jobs;
  private final Job checks;
  private final LongSupplier clockNanos;
  private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
  private final Map<PartitionId, Outage> outages = new ConcurrentHashMap<>();
  private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
  private volatile boolean isClosed;

  private static final class Wait {
    final CompletableFuture<Void> done = new CompletableFuture<>();
    final long deadlineNanos;

    /// Only [#check] changes it.
    final List<Vacancy> left;

    Wait(List<Vacancy> left, long deadlineNanos) {
      this.left = left;
      this.deadlineNanos = deadlineNanos;
    }
  }

  /// @param sinceNanos when a request first found the partition without a leader
  private record Outage(int epoch, long sinceNanos) {}

  /// @param waitMax the longest wait of a request
  public LeaderWaits(MetadataView log, Duration waitMax, Jobs jobs, LongSupplier clockNanos) {
    this.log = log;
    this.waitNanos = waitMax.toNanos();
    this.jobs = jobs;
    this.clockNanos = clockNanos;
    checks = jobs.repeat("kafka-leader-waits", IDLE, this::check);
    log.onMetadataChange(this::metadataChanged);
  }

  /// Whether the partition is likely to have a leader soon, and has none yet.
  public boolean isWorthWaiting(Vacancy vacancy) {
    MetadataState state = log.metadata();
    PartitionRecord partition = state.partition(vacancy.partition());
    if (isClosed
        || partition == null
        || !isVacant(state, partition, vacancy.epoch())
        || !canFailOver(state, partition)) {
      return false;
    }
    long nowNanos = clockNanos.getAsLong();
    int epoch = partition.last().epoch();
    Outage outage =
        outages.compute(
            vacancy.partition(),
            (_, known) ->
                known != null && known.epoch() == epoch ? known : new Outage(epoch, nowNanos));
    return nowNanos - outage.sinceNanos() < WAITS_PER_OUTAGE * waitNanos;
  }

  /// A writer ends before the metadata shows it, so this node's own leadership in that epoch does
  /// not count.
  private boolean isVacant(MetadataState state, PartitionRecord partition, int epoch) {
    NodeRecord leader = log.leader(state, partition);
    return leader == null
        || (leader.id().equals(log.nodeId()) && partition.last().epoch() == epoch);
  }

  private boolean canFailOver(MetadataState state, PartitionRecord partition) {
    SegmentRecord last = partition.last();
    return last.replicas().size() > 1
        && Topology.liveReplicas(log, state, partition).size() >= last.recoveryQuorum()
        && state.nodes().stream().filter(node -> log.isLive(node.id())).count() >= last.ackQuorum();
  }

  /// Completes when none of the vacancies [is worth waiting for][#isWorthWaiting], or after the
  /// longest wait. It never fails. Cancelling it ends the wait.
  public CompletableFuture<Void> await(List<Vacancy> vacancies) {
    List<Vacancy> left = new ArrayList<>(vacancies);
    // Each is checked, so that its outage counts from now.
    left.removeIf(vacancy -> !isWorthWaiting(vacancy));
    if (left.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Wait wait = new Wait(left, clockNanos.getAsLong() + waitNanos);
    waits.add(wait);
    // The metadata may have changed since the check above.
    checks.wake();
    if (isClosed) {
      wait.done.complete(null);
    }
    return wait.done;
  }

  private void metadataChanged() {
    if (!waits.isEmpty()) {
      checks.wake();
    }
  }

  private void check() {
    long nowNanos = clockNanos.getAsLong();
    for (Wait wait : waits) {
      while (!wait.left.isEmpty() && !isWorthWaiting(wait.left.getLast())) {
        wait.left.removeLast();
      }
      if (wait.left.isEmpty() || nowNanos - wait.deadlineNanos >= 0) {
        wait.done.complete(null);
      }
    }
    waits.removeIf(wait -> wait.done.isDone());
    if (!waits.isEmpty() && !isCheckScheduled.getAndSet(true)) {
      var _ = jobs.after("kafka-leader-waits", CHECK_INTERVAL, this::onCheckDue);
    }
    forgetEndedOutages();
  }

  private void onCheckDue() {
    isCheckScheduled.set(false);
    checks.wake();
  }

  /// A leader that was suspected by mistake may later fail in the same epoch.
  private void forgetEndedOutages() {
    MetadataState state = log.metadata();
    outages
        .entrySet()
        .removeIf(
            entry -> {
              PartitionRecord partition = state.partition(entry.getKey());
              return partition == null || !isVacant(state, partition, entry.getValue().epoch());
            });
  }

  /// Ends all waits, and lets no request wait any more.
  @Override
  public void close() {
    isClosed = true;
    checks.close();
    waits.forEach(wait -> wait.done.complete(null));
  }
}
