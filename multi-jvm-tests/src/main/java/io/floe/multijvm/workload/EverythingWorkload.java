package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.Operation;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import io.floe.storage.inspect.SegmentInspection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// All features at once, on a secured cluster with two disks a node. Each part is another workload
/// at a lower rate, and its own checker judges its [part of the history][History#part].
public final class EverythingWorkload implements Workload {
  public static final String NAME = "everything";

  private static final Duration START_LIMIT = Duration.ofMinutes(2);

  /// The lightest parts start first. The untiered ones keep sealed segments on the disks, for bit
  /// flips to hit. Only the large records make parcels worth uploading, and the batches of the
  /// other topics in those parcels go with them. Large records are rare, because encryption is slow
  /// without the optimizing compiler.
  private final List<Workload> parts =
      List.of(
          new SchemaWorkload(800),
          new MirrorWorkload(800),
          new ScheduleWorkload(400),
          new VersionWorkload(400),
          new QueueWorkload(QueueWorkload.Variant.PLAIN, 4, 600),
          TableWorkload.appending(
              TieredWorkload.onS3(new TransitWorkload(new TransactionWorkload(1_000), false))),
          TableWorkload.upserting(
              TieredWorkload.onS3(TransitWorkload.compacted(new CompactionWorkload(1_500)))),
          new TransitWorkload(new LogWorkload(8_000, LogWorkload.Shape.LARGE), true));

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    ClusterOptions all = options.secured().withDisks(2);
    for (Workload part : parts) {
      all = part.configure(all);
    }
    return forTwoProcessors(all);
  }

  /// Three nodes, the source, the S3 server and all clients may share two processors. There, a full
  /// garbage collection stops a node for seconds, and causes a failover that no fault has asked
  /// for. With the serial collector, each growth of the metaspace or the code cache starts one. The
  /// last steps of a stop also take seconds, and the drain must leave them that time.
  private static ClusterOptions forTwoProcessors(ClusterOptions options) {
    return options
        .withOwnSessions()
        .withJavaOptions(
            "-XX:MetaspaceSize=256m",
            "-XX:ReservedCodeCacheSize=512m",
            "-Xmn64m",
            "-XX:+PerfDisableSharedMem")
        .with("floe.replication.peer-timeout", "3s")
        .with("floe.node.drain-timeout", "2s")
        .with("floe.groups.partitions", "3")
        .with("floe.transactions.partitions", "3")
        .with("floe.tiering.interval", "5s")
        .with("floe.tiering.sweep-interval", "15s")
        .with("floe.compaction.check-interval", "3s");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    Random seeds = new Random(seed);
    Map<String, Running> running = new LinkedHashMap<>();
    for (Workload part : parts) {
      Running started = part.start(cluster, history.part(part.name()), seeds.nextLong());
      running.put(part.name(), started);
      // New clients cost far more than running ones, so the parts start one after the other.
      // A tiered part would also take a topic that the mirror creates late for one of its own.
      started.awaitAcknowledged(1, START_LIMIT);
    }
    return new AllRunning(running);
  }

  @Override
  public List<Finding> check(List<Event> history) {
    List<Finding> findings = new ArrayList<>();
    for (Workload part : parts) {
      List<Event> own = History.ofPart(history, part.name());
      // A checker finds nothing in an empty history.
      if (Operation.of(own).stream().noneMatch(each -> each.outcome() == Event.Type.OK)) {
        findings.add(new Finding("not exercised", part.name(), "no operation succeeded"));
      }
      findings.addAll(named(part.name(), part.check(own)));
    }
    return findings;
  }

  /// One comparison covers the topics of all parts.
  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    List<Finding> findings = new ArrayList<>(ReplicaFiles.findings(dataDirs));
    for (Path disk : dataDirs) {
      if (SegmentInspection.find(disk.resolve("store")).isEmpty()) {
        findings.add(new Finding("not exercised", disk.toString(), "this disk has no segment"));
      }
    }
    return findings;
  }

  private static List<Finding> named(String part, List<Finding> findings) {
    return findings.stream()
        .map(each -> new Finding(each.rule(), part + ": " + each.key(), each.details()))
        .toList();
  }

  private record AllRunning(Map<String, Running> parts) implements Running {
    @Override
    public long acknowledged() {
      return parts.values().stream().mapToLong(Running::acknowledged).sum();
    }

    /// Each part has to go on.
    @Override
    public void awaitAcknowledged(long more, Duration limit)
        throws IOException, InterruptedException {
      List<Finding> stalled =
          concurrently(
              part -> {
                part.awaitAcknowledged(more, limit);
                return List.of();
              });
      if (!stalled.isEmpty()) {
        throw new IOException(stalled.toString());
      }
    }

    /// Some parts wait for the whole cluster to be idle, so none can end before the others.
    @Override
    public List<Finding> finish() throws InterruptedException {
      return concurrently(Running::finish);
    }

    private List<Finding> concurrently(Task task) throws InterruptedException {
      List<Finding> findings = new ArrayList<>();
      try (ExecutorService threads =
          Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory())) {
        Map<String, Future<List<Finding>>> results = new LinkedHashMap<>();
        parts.forEach((name, part) -> results.put(name, threads.submit(() -> task.run(part))));
        for (Map.Entry<String, Future<List<Finding>>> result : results.entrySet()) {
          try {
            findings.addAll(named(result.getKey(), result.getValue().get()));
          } catch (ExecutionException e) {
            findings.add(
                new Finding("client failed", result.getKey(), String.valueOf(e.getCause())));
          }
        }
      }
      return findings;
    }
  }

  private interface Task {
    List<Finding> run(Running part) throws IOException, InterruptedException;
  }
}
