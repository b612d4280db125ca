package io.floe.simulation.tables;

import static java.util.Objects.requireNonNull;

import io.floe.api.jobs.StopSignal;
import io.floe.api.table.TableException;
import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.TableCommand;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.table.TableRecord;
import io.floe.schemas.SchemaCache;
import io.floe.simulation.Processes;
import io.floe.simulation.World;
import io.floe.simulation.tiering.OneNodeMetadata;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.tables.catalog.Catalogs;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.Warehouse;
import io.floe.tables.work.Resumption;
import io.floe.tables.work.TableContext;
import io.floe.tables.work.TableWorker;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs two real [TableWorker]s on one table of the built-in catalog, beside producers, retention,
/// compaction, another engine and restore drills. Then the faults end, the table must catch up, and
/// a cluster that is restored from an early backup must adopt all of it.
///
/// An even seed has an `append` table, and an odd one an `upsert` table. A seed decides everything
/// but the names of files.
public final class TableSimulation {
  static final String TOPIC = "orders";
  private static final int PARTITIONS = 2;
  private static final int COMMITS = 24;
  private static final int BACKLOG_MAX = 16;
  private static final int STEPS_MAX = 500_000;
  private static final String PROGRESS = "the table catches up";
  private static final TableContext.Limits LIMITS = new TableContext.Limits(300, 10, 128 << 20, 3);

  private final World<TableCase> world;
  private final Processes<ObjectStoreException> processes;
  private final OneNodeMetadata cluster;
  private final List<TopicLog> logs;
  private final SequencedMap<String, byte[]> objects = new LinkedHashMap<>();
  private final TableChecks checks;
  private int busyWorkers;
  private boolean isFinished;

  private TableSimulation(
      long seed, World<TableCase> world, Processes<ObjectStoreException> processes) {
    this.world = world;
    this.processes = processes;
    cluster = new OneNodeMetadata(seed);
    TopicId topic =
        cluster.create(
            TOPIC,
            PARTITIONS,
            Map.of(
                "floe.table",
                seed % 2 == 0 ? "append" : "upsert",
                "cleanup.policy",
                "compact,delete",
                "retention.bytes",
                "2"));
    logs =
        IntStream.range(0, PARTITIONS)
            .mapToObj(index -> new TopicLog(world, cluster, new PartitionId(topic, index)))
            .toList();
    checks = new TableChecks(world, logs, objects);
    cluster.observe(checks);
  }

  /// Returns how often each case occurred.
  ///
  /// Errors: [BrokenInvariant].
  public static Map<TableCase, Long> run(long seed, @Nullable Consumer<String> story) {
    World<TableCase> world = new World<>(seed, TableCase.class, story);
    var faults =
        new Processes.Faults<>(
            world, TableCase.REQUEST_FAILED, TableCase.ANSWER_LOST, TableCase.LONG_PAUSE);
    try (Processes<ObjectStoreException> processes =
        new Processes<>(
            faults, why -> new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, why))) {
      new TableSimulation(seed, world, processes).run();
      return new EnumMap<>(world.faults());
    }
  }

  private void run() {
    processes.start("leaders", 200, this::lead);
    for (String name : List.of("worker 1", "worker 2")) {
      Worker worker = new Worker(name, cluster, checks::beforeChange);
      processes.start(name, 1_000, worker::takeTurn);
    }
    runUntil(() -> commits() >= 3);
    MetadataCopy backup = cluster.confirmedMetadata();
    processes.start("drill", 10_000, this::drill);
    runUntil(() -> commits() >= COMMITS / 2);
    world.count(TableCase.FOREIGN_EXPIRY);
    cluster.require(new TableCommand(OtherEngine.expireAll(table(), objects)));
    runUntil(() -> commits() >= COMMITS);
    world.calmDown();
    runUntil(() -> busyWorkers == 0);
    processes.start("operator", 1, () -> finish(backup));
    runUntil(() -> isFinished);
  }

  private void runUntil(BooleanSupplier isReached) {
    while (!isReached.getAsBoolean()) {
      if (world.steps() > STEPS_MAX) {
        throw new BrokenInvariant(PROGRESS, "it is stuck after " + commits() + " commits");
      }
      world.step();
    }
  }

  private long commits() {
    return world.faults().getOrDefault(TableCase.COMMITTED, 0L);
  }

  private TableRecord table() {
    return requireNonNull(cluster.metadata().tables().byName().get(TOPIC));
  }

  private long backlog(TopicLog log) {
    return log.highWatermark() - (commits() == 0 ? 0 : table().offset(log.id.index()));
  }

  private void lead() {
    TopicLog log = logs.get(world.below(PARTITIONS));
    switch (world.below(8)) {
      case 0 -> log.applyRetention();
      case 1 -> log.compact();
      case 2, 3 -> log.endTransaction();
      default -> {
        if (!world.isCalm() && backlog(log) < BACKLOG_MAX) {
          log.produce();
        }
      }
    }
  }

  /// A restored cluster runs beside the original, with the same store.
  private void drill() {
    world.count(TableCase.DRILL);
    Worker worker =
        new Worker(
            "drill",
            cluster.restored(cluster.confirmedMetadata(), "drill"),
            key -> {
              throw new BrokenInvariant("a drill changes no file", key);
            });
    worker.attempt(worker.steps::convert);
    worker.attempt(worker.steps::maintain);
    worker.attempt(worker.steps::sweep);
  }

  private void finish(MetadataCopy backup) {
    processes.sleep(SimulatedNode.LATE_MILLIS_MAX + 1);
    Worker last = new Worker("last worker", cluster, checks::beforeChange);
    // The files of failed commits become orphans only with the next commit.
    logs.getFirst().produce();
    while (logs.stream().anyMatch(log -> backlog(log) > 0)) {
      logs.forEach(TopicLog::endTransaction);
      last.attempt(last.steps::convert);
    }
    last.attempt(last.steps::sweep);
    checks.requireNoOrphans();

    OneNodeMetadata restored = cluster.restored(backup, "restore");
    restored.observe(checks);
    Worker heir = new Worker("restored worker", restored, checks::beforeChange);
    var _ = Resumption.run(heir.context, TOPIC, true);
    heir.steps.sweep();
    world.count(TableCase.ADOPTED);
    isFinished = true;
  }

  private final class Worker {
    final String name;
    final SimulatedNode node;
    final TableContext context;
    final TableWorker steps;

    Worker(String name, OneNodeMetadata metadata, Consumer<String> beforeChange) {
      this.name = name;
      node = new SimulatedNode(world, processes, metadata, logs);
      // Files this small never reach the spool.
      var warehouse =
          new Warehouse(
              new SimulatedStore(processes, objects, beforeChange),
              SimulatedStore.ROOT,
              Path.of(System.getProperty("java.io.tmpdir")),
              new StopSignal());
      context =
          new TableContext(
              node, warehouse, new Catalogs(warehouse, null), new SchemaCache(), LIMITS);
      steps = new TableWorker(context, TOPIC);
    }

    void takeTurn() {
      if (world.isCalm()) {
        return;
      }
      busyWorkers++;
      switch (world.below(4)) {
        case 0 -> attempt(steps::maintain);
        case 1 -> attempt(steps::sweep);
        default -> attempt(steps::convert);
      }
      busyWorkers--;
    }

    void attempt(Runnable step) {
      node.beginStep();
      try {
        step.run();
      } catch (RuntimeException e) {
        TableException failure = TableFailures.expected(e);
        if (failure == null) {
          throw e;
        }
        world.tell(() -> name + " failed: " + failure.getMessage());
        if (TableFailures.isStop(failure)
            && node.metadata().clusterId().equals(cluster.metadata().clusterId())) {
          throw new BrokenInvariant(PROGRESS, "it has stopped: " + failure.getMessage());
        }
      }
    }
  }
}
