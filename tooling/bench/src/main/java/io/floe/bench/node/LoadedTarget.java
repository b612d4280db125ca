package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.adminclient.ProduceLoad;
import io.floe.adminclient.RemoteException;
import io.floe.bench.BenchException;
import io.floe.bench.disk.FreeSpace;
import io.floe.bench.disk.PageCache;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A [Target] under the load generator, with a topic for each workload.
///
/// Thread-safety: none.
final class LoadedTarget implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  static final int FETCH_BYTES = 1 << 20;

  /// The size of the topic that the deletion workload deletes: 2 GB on each node.
  private static final long DELETED_RECORDS = 2_000_000;

  private final Target target;
  private final List<Path> disks;
  private final ClusterConnection connection;
  private final Map<ServerWorkload, String> topics = new EnumMap<>(ServerWorkload.class);
  private final List<String> toDelete = new ArrayList<>();
  private int created;

  /// One measurement.
  ///
  /// @param sync how long it took afterwards to write back what the servers had not synced
  record Step(LoadResult result, CpuTime server, Duration sync) {
    double cpuMicrosPerRecord() {
      return (double) server.all().toNanos() / 1e3 / (double) result.records();
    }
  }

  LoadedTarget(Target target, Path disk) {
    this(target, List.of(disk));
  }

  /// @param disks the first has the first node's segments
  LoadedTarget(Target target, List<Path> disks) {
    this.target = target;
    this.disks = disks;
    connection = ClusterConnection.connect(target.server().bootstrap());
  }

  String name() {
    return target.name();
  }

  Target target() {
    return target;
  }

  CpuTime cpuTime() throws IOException {
    return CpuTime.of(target.server().pids());
  }

  /// Creates the workload's topic now, instead of with its next step.
  void prepare(ServerWorkload workload) throws IOException, InterruptedException {
    var _ = generator(workload);
  }

  /// @param recordsPerSecond 0 for as many as the server takes
  Step produce(ServerWorkload workload, long recordsPerSecond, Duration duration)
      throws IOException, InterruptedException {
    LoadGenerator generator = generator(workload);
    if (workload.isMixed()) {
      MixedLoad others = new MixedLoad(this::createForOneStep, workload == ServerWorkload.SKEWED);
      writeBack();
      return measure(
          () -> others.beside(() -> generator.produce(workload.load, duration, _ -> {}), duration));
    }
    ProduceLoad load = workload.load.atRate(recordsPerSecond);
    return measure(() -> generator.produce(load, duration, _ -> {}));
  }

  /// Produces at least so many records, at full speed.
  void leadIn(ServerWorkload workload, long records) throws IOException, InterruptedException {
    LoadGenerator generator = generator(workload);
    fill(() -> generator.produce(workload.load, Duration.ofMillis(500), _ -> {}), records);
    writeBack();
  }

  /// Returns the name of a new topic for [#produceDuringDeletion].
  String fillForDeletion() throws IOException, InterruptedException {
    ServerWorkload bulk = ServerWorkload.BULK;
    String deleted = create("deleted", bulk.partitions, bulk.load);
    LoadGenerator filler = connection.loadGenerator(deleted);
    fill(() -> filler.produce(bulk.load, Duration.ofMillis(500), _ -> {}), DELETED_RECORDS);
    writeBack();
    return deleted;
  }

  /// Deletes another topic as the workload begins.
  Step produceDuringDeletion(ServerWorkload workload, String deleted, Duration duration)
      throws IOException, InterruptedException {
    LoadGenerator generator = generator(workload);
    Step step =
        measure(
            () -> {
              var deletion = CompletableFuture.runAsync(() -> connection.topics().delete(deleted));
              LoadResult result = generator.produce(workload.load, duration, _ -> {});
              deletion.join();
              return result;
            });
    FreeSpace.awaitLevel(disks.getFirst());
    return step;
  }

  /// Repeats `step` until it has produced `records`. A full disk is a retriable error, which would
  /// otherwise make this endless.
  static void fill(Supplier<LoadResult> step, long records) {
    for (long left = records; left > 0; ) {
      LoadResult result = step.get();
      if (result.records() == 0 && !result.errors().isEmpty()) {
        throw new BenchException(
            "the server accepts no more records; is the disk full? Errors: " + result.errors());
      }
      left -= result.records();
    }
  }

  /// Reads all that the workload's topic has.
  Step consume(ServerWorkload workload) throws IOException, InterruptedException {
    LoadGenerator generator = generator(workload);
    return measure(() -> generator.consume(workload.partitions, FETCH_BYTES, LIMIT, _ -> {}));
  }

  Step measure(Supplier<LoadResult> run) throws IOException, InterruptedException {
    CpuTime before = cpuTime();
    LoadResult result = run.get();
    long endedNanos = System.nanoTime();
    CpuTime server = cpuTime().since(before);
    writeBack();
    return new Step(result, server, Duration.ofNanos(System.nanoTime() - endedNanos));
  }

  void writeBack() throws IOException, InterruptedException {
    for (Path disk : disks) {
      PageCache.writeBack(disk);
    }
  }

  LoadGenerator generator(String topic) {
    return connection.loadGenerator(topic);
  }

  LoadGenerator generator(ServerWorkload workload) throws IOException, InterruptedException {
    String topic = topics.get(workload);
    if (topic == null) {
      topic = create(workload.title(), workload.partitions, workload.load.atRate(0));
      topics.put(workload, topic);
    }
    return connection.loadGenerator(topic);
  }

  private LoadGenerator createForOneStep(String name, int partitions)
      throws IOException, InterruptedException {
    String topic = create(name, partitions, ServerWorkload.BULK.load);
    toDelete.add(topic);
    return connection.loadGenerator(topic);
  }

  /// A topic with these replicas of each partition, which the next clean-up deletes.
  String createAssigned(String name, Map<Integer, List<Integer>> replicas)
      throws InterruptedException {
    String topic = nextTopic(name);
    target.createTopic(topic, replicas);
    toDelete.add(topic);
    awaitTopic(connection, topic, ServerWorkload.BULK.load);
    return topic;
  }

  private String nextTopic(String name) {
    return name + "-" + target.topicConfig().size() + "-" + created++;
  }

  private String create(String name, int partitions, ProduceLoad load)
      throws IOException, InterruptedException {
    String topic = nextTopic(name);
    target.createTopic(topic, partitions);
    awaitTopic(connection, topic, load);
    writeBack();
    return topic;
  }

  /// Waits until every node knows a new topic, and each of its partitions has taken a batch.
  static void awaitTopic(ClusterConnection connection, String topic, ProduceLoad load)
      throws InterruptedException {
    // Kafka answers a creation before its other brokers have heard of the topic, and leads none of
    // thousands of partitions until it has created them all, which can take minutes.
    for (long end = System.nanoTime() + LIMIT.toNanos(); ; Thread.sleep(100)) {
      try {
        connection.loadGenerator(topic).produceToEveryPartition(load, LIMIT);
        return;
      } catch (RemoteException e) {
        boolean isPending =
            e.kind() == RemoteException.Kind.UNKNOWN_TOPIC
                || e.kind() == RemoteException.Kind.TIMEOUT;
        if (!isPending || System.nanoTime() - end > 0) {
          throw e;
        }
      }
    }
  }

  /// Frees the disk after a step of a large or mixed workload.
  void cleanUp(ServerWorkload workload) throws IOException, InterruptedException {
    String topic = workload.isLarge() ? topics.remove(workload) : null;
    if (topic != null) {
      toDelete.add(topic);
    }
    deleteListed();
  }

  void deleteAllTopics() throws IOException, InterruptedException {
    toDelete.addAll(topics.values());
    topics.clear();
    deleteListed();
  }

  private void deleteListed() throws IOException, InterruptedException {
    if (!toDelete.isEmpty()) {
      for (String each : toDelete) {
        target.deleteTopic(each);
      }
      toDelete.clear();
      FreeSpace.awaitLevel(disks.getFirst());
      writeBack();
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
