package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.TrimResult;
import io.floe.api.log.IsolatedPartition;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.transaction.Isolation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every operation on a partition, from which all listeners make their responses, succeeds while
/// each append rolls the segment.
@Tag("full")
final class RequestsDuringRollsTest {
  private static final Map<String, String> ROLLING = Map.of("floe.segment.records", "1");

  @TempDir Path dir;

  private interface Writes {
    void run() throws Exception;
  }

  @Test
  void noRequestFailsOnASingleNode() throws Exception {
    try (FloeNode node = FloeNode.start(TestNode.settings(dir, ""))) {
      TestNode.createTopic(node, "t", 1, ROLLING);
      PartitionLog log = TestNode.partition(node, "t", 0);
      assertNothingFails(node, log, () -> append(log, 20));
    }
  }

  @Test
  void noRequestFailsOnThreeReplicasWithTransactions() throws Exception {
    try (ThreeNodes cluster = ThreeNodes.start(dir, "floe.transactions.partitions = 1")) {
      cluster.awaitFormed();
      PartitionId id = cluster.createReplicated("t", 3, ROLLING);
      TransactionalProducer producer = new TransactionalProducer(cluster, id);
      PartitionLog log = eventually(() -> cluster.leader(id));
      assertNothingFails(
          cluster.node(cluster.last(id).writer().node().value()),
          log,
          () -> {
            for (int i = 0; i < 10; i++) {
              producer.send("aborted");
              append(log, 5);
              producer.abort();
              producer.send("committed");
              producer.commit();
            }
          });
    }
  }

  private static void append(PartitionLog log, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      TestNode.acked(TestNode.append(log, "value"));
    }
  }

  private static void assertNothingFails(FloeNode node, PartitionLog log, Writes writes)
      throws Exception {
    append(log, 1);
    int epoch = log.epoch();
    List<Runnable> requests =
        List.of(
            () -> assertThat(log.confirmLeadership().toCompletableFuture().join()).isTrue(),
            () -> readTail(log, Isolation.READ_UNCOMMITTED, log.highWatermark()),
            () -> readTail(log, Isolation.READ_COMMITTED, log.exactLastStableOffset().join()),
            () -> assertThat(log.read(1 << 20, 1).join()).isInstanceOf(LogRead.OutOfRange.class),
            () -> log.maxTimestamp().join(),
            () -> log.firstAtOrAfter(0).join(),
            () -> log.producers().toCompletableFuture().join(),
            () -> assertEpochCoversTheLog(log, epoch),
            () -> deleteOldRecords(node, log));
    AtomicBoolean isDone = new AtomicBoolean();
    List<Future<?>> clients = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      requests.forEach(request -> clients.add(threads.submit(() -> repeat(request, isDone))));
      try {
        writes.run();
      } finally {
        isDone.set(true);
      }
    }
    for (Future<?> client : clients) {
      client.get();
    }
    assertThat(TestNode.topic(node, "t").partition(0).last().baseOffset()).isGreaterThan(15);
  }

  private static void repeat(Runnable request, AtomicBoolean isDone) {
    do {
      request.run();
      LockSupport.parkNanos(1_000_000);
    } while (!isDone.get());
  }

  private static void readTail(PartitionLog log, Isolation isolation, long end) {
    // The followers can commit a record before the leader's disk has it. A fetch waits for that.
    CompletableFuture<Boolean> readable = new CompletableFuture<>();
    IsolatedPartition partition = new IsolatedPartition(log, isolation);
    try (var _ = partition.awaitBeyond(end - 1, () -> readable.complete(true))) {
      assertThat(readable).succeedsWithin(ThreeNodes.TIMEOUT);
    }
    LogRead read = log.read(end - 1, 1 << 20, isolation).join();
    read.discard();
    if (end > log.logStartOffset()) {
      assertThat(read).isInstanceOf(LogRead.Batches.class);
    }
  }

  private static void assertEpochCoversTheLog(PartitionLog log, int epoch) {
    long end = log.highWatermark();
    assertThat(log.epoch()).isEqualTo(epoch);
    assertThat(log.endOf(epoch).endOffset()).isGreaterThanOrEqualTo(end);
  }

  private static void deleteOldRecords(FloeNode node, PartitionLog log) {
    Map<PartitionId, Long> below = Map.of(log.id(), log.highWatermark() / 2);
    assertThat(node.log().admin().deleteRecords(Caller.NODE, below).toCompletableFuture().join())
        .extractingByKey(log.id())
        .isInstanceOf(TrimResult.Trimmed.class);
  }
}
