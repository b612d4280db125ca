package io.floe.actors.schedule;

import io.floe.actors.log.LogService;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Pace;
import io.floe.api.log.Log;
import io.floe.api.log.ScheduleStatus;
import io.floe.consensus.schedule.Rounds;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs a [PartitionScheduler] for each schedule partition that this node writes.
///
/// Thread-safety: its job alone changes it.
public final class Schedulers {
  private static final long WINDOW_BYTES =
      Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8);
  private static final int CAPACITY_MIN = 256;
  static final int COPY_BYTES_MAX = 32 << 20;

  /// What the schedulers of a node share.
  ///
  /// @param copyBytes the memory for the copies of running transactions
  /// @param capacity the entries of each partition's window
  record Shared(
      LogService node,
      Semaphore copyBytes,
      AtomicInteger capacity,
      Map<PartitionId, ScheduleStatus> reports,
      ScheduleHealth health) {}

  private final Shared shared;
  private final Map<PartitionId, PartitionScheduler> running = new ConcurrentHashMap<>();

  private Schedulers(Shared shared) {
    this.shared = shared;
  }

  /// Follows the node's metadata from now on.
  ///
  /// @param reports where each scheduler keeps its status
  public static void start(LogService node, Map<PartitionId, ScheduleStatus> reports) {
    ScheduleHealth health = new ScheduleHealth(node.log(), reports);
    node.metrics().register(health);
    node.findings().register(health);
    Schedulers schedulers =
        new Schedulers(
            new Shared(
                node, new Semaphore(COPY_BYTES_MAX, true), new AtomicInteger(), reports, health));
    Job job = node.jobs().repeat("schedules", Pace.ON_DEMAND, schedulers::reconcile);
    node.log().onMetadataChange(job::wake);
    node.jobs().onClose(() -> schedulers.running.values().forEach(PartitionScheduler::stop));
    job.wake();
  }

  private void reconcile() {
    Log log = shared.node.log();
    MetadataState state = log.metadata();
    Map<PartitionId, TopicRecord> led = new HashMap<>();
    for (TopicRecord topic : state.topics()) {
      if (ScheduleConfigs.target(topic) != null) {
        for (PartitionRecord partition : topic.partitions()) {
          if (partition.last().writer().node().equals(log.nodeId())) {
            led.put(new PartitionId(topic.id(), partition.index()), topic);
          }
        }
      }
    }
    shared.capacity.set(
        (int)
            Math.max(
                CAPACITY_MIN, WINDOW_BYTES / Rounds.BYTES_PER_ENTRY / Math.max(1, led.size())));
    for (PartitionId id : List.copyOf(running.keySet())) {
      if (!led.containsKey(id)) {
        Objects.requireNonNull(running.remove(id)).stop();
      }
    }
    led.forEach(
        (id, topic) -> {
          if (!running.containsKey(id) && !shared.node.jobs().isClosed()) {
            PartitionScheduler scheduler = new PartitionScheduler(shared, id, topic);
            running.put(id, scheduler);
            shared.node.jobs().run("schedule").execute(scheduler);
          }
        });
  }
}
