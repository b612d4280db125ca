package io.floe.api.metrics;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metric sources of one node, and the jobs that compute slow values for them. A source or job
/// that fails is logged, and affects no other.
///
/// Thread-safety: any thread.
public final class Metrics implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(Metrics.class);

  private final Duration refreshInterval;
  private final List<MetricSource> sources = new CopyOnWriteArrayList<>();

  /// The sources that failed the last time, so that a lasting failure is logged once.
  private final Set<MetricSource> failing = ConcurrentHashMap.newKeySet();

  private final List<Runnable> waiting = new ArrayList<>();
  private final List<Job> running = new ArrayList<>();
  private boolean isRefreshing;
  private volatile boolean isStopped;

  public Metrics() {
    this(Duration.ofSeconds(15));
  }

  /// @param refreshInterval the pause between two steps of a job
  public Metrics(Duration refreshInterval) {
    this.refreshInterval = refreshInterval;
  }

  public void register(MetricSource source) {
    sources.add(source);
  }

  /// The registered sources of one type.
  public <T extends MetricSource> List<T> sources(Class<T> type) {
    return sources.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /// Repeats `step` as the job `metrics-NAME`, between [#startRefreshing] and [#stop].
  public synchronized void refreshWith(Jobs jobs, String name, Job.Step step) {
    waiting.add(
        () -> running.add(jobs.repeat("metrics-" + name, Pace.every(refreshInterval), step)));
    startWaiting();
  }

  /// Starts the jobs. A node whose metrics nobody reads never runs them.
  public synchronized void startRefreshing() {
    isRefreshing = true;
    startWaiting();
  }

  /// Closes the jobs. From now on nothing is reported, because the values are stale.
  public synchronized void stop() {
    isStopped = true;
    running.forEach(Job::close);
  }

  private void startWaiting() {
    if (isRefreshing && !isStopped) {
      waiting.forEach(Runnable::run);
      waiting.clear();
    }
  }

  @Override
  public void collect(MetricSink sink) {
    if (isStopped) {
      return;
    }
    for (MetricSource source : sources) {
      try {
        source.collect(sink);
        failing.remove(source);
      } catch (RuntimeException e) {
        if (failing.add(source) && !isStopped) {
          LOG.atWarn().setCause(e).log("Some metrics could not be collected");
        }
      }
    }
  }
}
