package io.floe.actors.tiering;

import io.floe.api.jobs.Job;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The jobs of a node's tiered storage, and what they have done.
///
/// Thread-safety: any thread.
final class TieringMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(TieringMonitor.class);

  /// A job, and how a finding describes its failure.
  enum Activity {
    STORE("the object store cannot be used"),
    UPLOAD("uploads fail"),
    EVICTION("eviction or archiving fails"),
    POINT("restore points fail"),
    SWEEP("the last sweep failed");

    final String failure;

    Activity(String failure) {
      this.failure = failure;
    }
  }

  final LongAdder evictedSegments = new LongAdder();
  final LongAdder sweptObjects = new LongAdder();
  volatile int backlog;

  /// Whether the last check of the store succeeded; false before the first.
  volatile boolean isStoreUp;

  private final Map<Activity, Job> jobs = new ConcurrentHashMap<>();
  private final BooleanSupplier isStopped;

  TieringMonitor(BooleanSupplier isStopped) {
    this.isStopped = isStopped;
  }

  void add(Activity activity, Job job) {
    jobs.put(activity, job);
  }

  @Nullable String problem(Activity activity) {
    Job job = jobs.get(activity);
    return job == null ? null : job.problem();
  }

  /// Logs a bug in work that is no job's step, and returns its description.
  String unexpected(Throwable failure) {
    if (!isStopped.getAsBoolean()) {
      LOG.atError().setCause(failure).log("tiered storage failed unexpectedly");
    }
    return failure.toString();
  }

  void closeJobs() {
    jobs.values().forEach(Job::close);
  }
}
