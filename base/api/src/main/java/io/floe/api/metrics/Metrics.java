package io.floe.api.metrics;

import io.floe.model.ScheduledTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metric sources of one node, and the background tasks that compute slow values for them. A
/// source or task that fails is logged, and affects no other.
///
/// Thread-safety: any thread.
public final class Metrics implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(Metrics.class);

  private final Duration refreshInterval;
  private final List<MetricSource> sources = new CopyOnWriteArrayList<>();

  /// The sources and tasks that failed the last time, so that a lasting failure is logged once.
  private final Set<Object> failing = ConcurrentHashMap.newKeySet();

  private final List<Refresh> waiting = new ArrayList<>();
  private final List<ScheduledExecutorService> running = new ArrayList<>();
  private boolean isRefreshing;
  private volatile boolean isStopped;

  private record Refresh(String name, Runnable task) {}

  public Metrics() {
    this(Duration.ofSeconds(15));
  }

  /// @param refreshInterval the pause between two runs of a background task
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

  /// Runs `task` periodically between [#startRefreshing] and [#stop]. It may block: each task has
  /// its own thread, which [#stop] interrupts.
  public synchronized void refreshInBackground(String name, Runnable task) {
    waiting.add(new Refresh(name, task));
    startWaiting();
  }

  /// Starts the background tasks. A node whose metrics nobody reads never runs them.
  public synchronized void startRefreshing() {
    isRefreshing = true;
    startWaiting();
  }

  /// Ends the background tasks. From now on nothing is reported, because the values are stale.
  public synchronized void stop() {
    isStopped = true;
    running.forEach(ScheduledExecutorService::shutdownNow);
  }

  @Override
  public void collect(MetricSink sink) {
    if (!isStopped) {
      sources.forEach(source -> isolate(source, () -> source.collect(sink)));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The task's failures are logged.
  private void startWaiting() {
    if (!isRefreshing || isStopped) {
      return;
    }
    for (Refresh refresh : waiting) {
      ScheduledExecutorService executor =
          Executors.newSingleThreadScheduledExecutor(
              task -> {
                Thread thread = new Thread(task, "floe-metrics-" + refresh.name());
                thread.setDaemon(true);
                return thread;
              });
      executor.scheduleWithFixedDelay(
          ScheduledTasks.reportingFailures(() -> isolate(refresh, refresh.task())),
          0,
          refreshInterval.toNanos(),
          TimeUnit.NANOSECONDS);
      running.add(executor);
    }
    waiting.clear();
  }

  private void isolate(Object part, Runnable work) {
    try {
      work.run();
      failing.remove(part);
    } catch (RuntimeException e) {
      if (failing.add(part) && !isStopped) {
        LOG.atWarn().setCause(e).log("Some metrics could not be collected");
      }
    }
  }
}
