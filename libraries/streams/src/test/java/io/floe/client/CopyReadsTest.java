package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static io.floe.testsupport.Waits.pause;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.transaction.Isolation;
import io.floe.server.listener.NativeServer;
import io.floe.testsupport.log.MemoryLogView;
import io.floe.testsupport.log.MemoryPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;

/// A source in a node that has a copy of what another one writes.
final class CopyReadsTest extends StreamFixture {
  private static final Subscription ALL = Subscriptions.topics(TOPIC);

  /// Connects the client to a second node, which has a follower replica and leads nothing.
  private MemoryPartition copied() {
    log.create(TOPIC, 1);
    MemoryLogView neighbour = new MemoryLogView(log, new NodeId(8));
    client = ClientLog.of(neighbour);
    return neighbour.follow(TOPIC, 0);
  }

  @Test
  void servesALocalReadWhileMoreReadsThanThreadsWaitForAPeer() throws Exception {
    log.create(TOPIC, 2);
    log.memory(TOPIC, 0).fill(10, 10);
    log.memory(TOPIC, 1).fill(10, 10);
    CompletableFuture<Boolean> peer = log.memory(TOPIC, 0).waitForPeer();
    ExecutorService blocking = Executors.newSingleThreadExecutor();
    try {
      var byOffset = readOnce(0, StartAt.offset(0), blocking);
      var byTime = readOnce(0, new StartAt.Timestamp(1_000_003), blocking);
      assertThat(readOnce(1, StartAt.offset(0), blocking).get(60, TimeUnit.SECONDS))
          .isInstanceOf(PartitionReader.Data.class);
      assertThat(List.of(byOffset, byTime)).noneMatch(Future::isDone);
      peer.complete(true);
      assertThat(byOffset.get(60, TimeUnit.SECONDS)).isInstanceOf(PartitionReader.Data.class);
      assertThat(
              ((PartitionReader.Data) byTime.get(60, TimeUnit.SECONDS))
                  .batches()
                  .getFirst()
                  .fromOffset())
          .isEqualTo(3);
    } finally {
      peer.complete(true);
      blocking.shutdown();
    }
  }

  private CompletableFuture<PartitionReader.Outcome> readOnce(
      int index, StartAt from, Executor blocking) {
    AssignedPartition assigned =
        new AssignedPartition(
            new TopicPartition(TOPIC, index), log.memory(TOPIC, index).id(), from);
    return new InNodeLog(log)
        .read(assigned, from, Isolation.READ_COMMITTED, 1 << 10, blocking)
        .toCompletableFuture();
  }

  @Test
  void readsTheCopyAsFarAsItReachesAndTheRestFromTheWriter() throws Exception {
    MemoryPartition copy = copied();
    try (NativeServer server = Remote.serve(log, "")) {
      log.nativeAddress = server.address();
      MemoryPartition original = log.memory(TOPIC, 0);
      copy.fill(1_000, 10);
      original.fill(1_500, 10);
      ConsumerSettings<String, String> small = consumer().withFetchBytesMax(1_024);
      assertThat(values(read(small, ALL, 900))).isEqualTo(numbers(0, 900));
      assertThat(copy.reads).hasValueGreaterThan(5);
      assertThat(original.reads).as("it knows where the log starts").hasValue(1);
      assertThat(values(read(small, ALL, 1_500))).isEqualTo(numbers(0, 1_500));
      assertThat(original.reads).hasValueGreaterThan(5);
    } finally {
      client.close();
    }
  }

  @Test
  void aDamagedCopyIsPassedOver() throws Exception {
    MemoryPartition copy = copied();
    try (NativeServer server = Remote.serve(log, "")) {
      log.nativeAddress = server.address();
      copy.fill(100, 10);
      copy.flipBitAt(55);
      log.memory(TOPIC, 0).fill(100, 10);
      assertThat(values(read(consumer(), ALL, 100))).isEqualTo(numbers(0, 100));
    } finally {
      client.close();
    }
  }

  @Test
  void withoutANativeListenerTheCopyIsFollowed() {
    MemoryPartition copy = copied();
    copy.fill(100, 10);
    CompletionStage<List<ConsumerRecord<String, String>>> read =
        Consumer.plainSource(consumer(), ALL).take(200).runWith(Sink.seq(), system);
    eventually(() -> log.unclosedWaits() == 1);
    copy.fill(100, 10);
    assertThat(values(get(read))).isEqualTo(numbers(0, 200));
  }

  @Test
  void aWriterWithoutANativeListenerIsNamedWithWhatToDo() {
    copied();
    ProducerException failure =
        failureOf(
            Source.single(ProducerRecord.<String, String>of(TOPIC, "v"))
                .runWith(
                    Producer.plainSink(producer().withDeliveryTimeout(Duration.ofMillis(150))),
                    system),
            ProducerException.class);
    assertThat(failure).hasMessageContaining("node 7 writes").hasMessageContaining("--native off");
  }

  @Test
  void aCopyThatIsBehindLosesNobodysPosition() {
    MemoryPartition copy = copied();
    copy.fill(100, 10);
    CompletionStage<List<ConsumerRecord<String, String>>> read =
        Consumer.plainSource(
                consumer(), Subscriptions.assignmentWithOffset(new TopicPartition(TOPIC, 0), 150))
            .take(50)
            .runWith(Sink.seq(), system);
    pause(50);
    assertThat(read.toCompletableFuture()).isNotDone();
    copy.fill(100, 10);
    assertThat(values(get(read))).isEqualTo(numbers(150, 200));
  }
}
