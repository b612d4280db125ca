package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/// Appends distinct records to partitions of a cluster and remembers which were acknowledged.
final class AppendLoad implements AutoCloseable {
  private static final int IN_FLIGHT_MAX = 32;
  private static final long PAUSE_NANOS = 1_000_000;

  private final ThreeNodes cluster;
  private final List<PartitionId> partitions;
  private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
  private volatile boolean isRunning;
  private List<Thread> producers = List.of();
  private int runs;

  private record Acknowledged(PartitionId partition, long offset, String value) {}

  AppendLoad(ThreeNodes cluster, List<PartitionId> partitions) {
    this.cluster = cluster;
    this.partitions = List.copyOf(partitions);
  }

  /// Starts one producer for each partition, and returns when each has had so many more records
  /// acknowledged. No node may start or stop before [#stop()].
  void start(int records) {
    isRunning = true;
    String prefix = "run " + runs++ + " record ";
    List<Long> before = partitions.stream().map(this::count).toList();
    producers =
        partitions.stream()
            .map(partition -> Thread.ofPlatform().start(() -> produce(partition, prefix)))
            .toList();
    for (int i = 0; i < partitions.size(); i++) {
      PartitionId partition = partitions.get(i);
      long wanted = before.get(i) + records;
      eventually(() -> count(partition) >= wanted ? partition : null);
    }
  }

  private long count(PartitionId partition) {
    return acknowledged.stream().filter(record -> record.partition().equals(partition)).count();
  }

  private void produce(PartitionId partition, String prefix) {
    Semaphore window = new Semaphore(IN_FLIGHT_MAX);
    for (int i = 0; isRunning; i++) {
      PartitionLog log = cluster.leader(partition);
      if (log != null && window.tryAcquire()) {
        // Sizes vary so that records end anywhere in a disk block.
        append(log, prefix + i + "x".repeat(i * 37 % 700), window::release);
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /// Appends one record beside those of the producers.
  void append(PartitionLog log, String value) {
    append(log, value, () -> {});
  }

  private void append(PartitionLog log, String value, Runnable onAnswered) {
    var _ =
        TestNode.append(log, value)
            .thenAccept(
                result -> {
                  if (result instanceof AppendResult.Acked acked) {
                    acknowledged.add(new Acknowledged(log.id(), acked.baseOffset(), value));
                  }
                  onAnswered.run();
                });
  }

  /// Stops the producers. Acknowledgements that arrive later still count.
  void stop() {
    isRunning = false;
    for (Thread producer : producers) {
      try {
        producer.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while stopping the load", e);
      }
    }
  }

  /// Reads every partition and requires each acknowledged record at its acknowledged offset.
  void assertNothingLost() throws Exception {
    // Taken before the reads: an append still in flight may be acknowledged after them.
    List<Acknowledged> required = List.copyOf(acknowledged);
    for (PartitionId partition : partitions) {
      Map<Long, String> stored = TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0);
      assertThat(
              required.stream()
                  .filter(record -> record.partition().equals(partition))
                  .filter(record -> !record.value().equals(stored.get(record.offset())))
                  .map(Acknowledged::offset))
          .as("acknowledged offsets of %s that were lost or changed", partition)
          .isEmpty();
    }
  }

  @Override
  public void close() {
    stop();
  }
}
