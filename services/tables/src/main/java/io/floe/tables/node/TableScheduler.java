package io.floe.tables.node;

import io.floe.api.table.TableStatus;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.tables.work.TableContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Runs the tables whose worker is this node, in turn, on `floe.tables.threads` threads. In a
/// cluster without tables it wakes only when the metadata changes.
///
/// Thread-safety: any thread; nothing blocks.
final class TableScheduler {
  private static final Duration TICK = Duration.ofMillis(100);

  private final NodeHost host;
  private final Supplier<TableContext> context;
  private final Executor threads;
  private final Map<String, TableTask> tasks = new ConcurrentHashMap<>();
  private final Set<String> running = new HashSet<>();
  private final AtomicBoolean isTickPlanned = new AtomicBoolean();
  private List<TableView> views = List.of();
  private long viewsVersion = -1;

  TableScheduler(NodeHost host, Supplier<TableContext> context, int threadsMax) {
    this.host = host;
    this.context = context;
    // Each table has at most one waiting task.
    threads = host.node.jobs().pool("table", threadsMax, Integer.MAX_VALUE);
  }

  /// Many changes of the metadata share one tick.
  void planTick() {
    if (isTickPlanned.compareAndSet(false, true)) {
      var _ =
          host.node
              .jobs()
              .after(
                  "table-schedule",
                  TICK,
                  () -> {
                    isTickPlanned.set(false);
                    tick();
                  });
    }
  }

  private synchronized void tick() {
    MetadataState state = host.metadata();
    if (state.version() != viewsVersion) {
      viewsVersion = state.version();
      views = TableView.all(state);
    }
    Set<String> kept = new HashSet<>();
    for (TableView view : views) {
      NodeId worker = host.workerOf(state, view.name());
      if (host.node.log().nodeId().equals(worker)) {
        kept.add(view.name());
        tasks.computeIfAbsent(
            view.name(), name -> new TableTask(name, host, context, System::nanoTime));
      } else if (worker == null) {
        kept.add(view.name()); // The last worker goes on with the other partitions.
      }
      TableTask task = tasks.get(view.name());
      if (task != null
          && kept.contains(view.name())
          && !running.contains(view.name())
          && task.isDue(view)) {
        start(view.name(), task);
      }
    }
    tasks.keySet().retainAll(kept);
    if (!views.isEmpty()) {
      planTick();
    }
  }

  private void start(String name, TableTask task) {
    running.add(name);
    try {
      threads.execute(
          () -> {
            try {
              TableView view = TableView.of(host.metadata(), name);
              if (view != null && !host.stop.isStopped()) {
                task.run(view);
              }
            } finally {
              ended(name);
            }
          });
    } catch (RejectedExecutionException _) {
      // The node is stopping.
    }
  }

  private synchronized void ended(String name) {
    running.remove(name);
    tick();
  }

  List<TableCalls.Report> reports(TableCalls.ReportRequest request) {
    List<TableTask> asked =
        request.tables().stream().flatMap(name -> Stream.ofNullable(tasks.get(name))).toList();
    if (request.isFlush()) {
      asked.forEach(TableTask::flush);
      tick();
    }
    return asked.stream().map(TableTask::report).toList();
  }

  /// With the ends that their last rounds found.
  List<TableStatus> localStatuses() {
    List<TableStatus> statuses = new ArrayList<>();
    new TreeMap<>(tasks)
        .forEach(
            (name, task) -> {
              TableView view = TableView.of(host.metadata(), name);
              if (view != null) {
                statuses.add(view.status(host.node.log().nodeId(), task.report(), task.ends()));
              }
            });
    return statuses;
  }
}
