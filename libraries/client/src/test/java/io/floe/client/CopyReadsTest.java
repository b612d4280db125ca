package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.group.Groups;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.metrics.Metrics;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Security;
import io.floe.api.transaction.Transactions;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.transaction.Isolation;
import io.floe.server.listener.NativeServer;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A source in a node that has a copy of what another one writes.
final class CopyReadsTest extends StreamFixture {
  private static final Subscription ALL = Subscriptions.topics(TOPIC);

  /// The second node: it has a copy and writes nothing.
  private record Neighbour(InMemoryLog writer, InMemoryPartition copied)
      implements LogService, Log {
    @Override
    public Log log() {
      return this;
    }

    @Override
    public boolean isLive(NodeId node) {
      return writer.isLive(node);
    }

    @Override
    public CompletionStage<Boolean> awaitMetadata(NodeId node) {
      return writer.awaitMetadata(node);
    }

    @Override
    public Transactions transactions() {
      return writer.transactions();
    }

    @Override
    public Groups groups() {
      return writer.groups();
    }

    @Override
    public void provideGroups(Groups provided) {
      throw new AssertionError("not used here");
    }

    @Override
    public Metrics metrics() {
      return new Metrics();
    }

    @Override
    public Security security() {
      return Security.TRUSTED;
    }

    @Override
    public PeerRpc peers() {
      throw new AssertionError("not used here");
    }

    @Override
    public NodeId nodeId() {
      return new NodeId(2);
    }

    @Override
    public MetadataState metadata() {
      return writer.metadata();
    }

    @Override
    public @Nullable String nativeAddress(NodeId node) {
      return writer.nativeAddress(node);
    }

    @Override
    public void onMetadataChange(Runnable wake) {
      writer.onMetadataChange(wake);
    }

    @Override
    public Admin admin() {
      return writer.admin();
    }

    @Override
    public CompletionStage<Long> nextProducerId(Caller caller) {
      return writer.nextProducerId(caller);
    }

    @Override
    public @Nullable PartitionLog partition(Caller caller, PartitionId id) {
      return null;
    }

    @Override
    public PartitionReplica replica(Caller caller, PartitionId id) {
      return new PartitionReplica(copied, 0);
    }
  }

  private InMemoryPartition copied() {
    log.createTopic(TOPIC, 1);
    InMemoryPartition copy = new InMemoryPartition(log, log.partition(TOPIC, 0).id());
    client = ClientLog.of(new Neighbour(log, copy));
    return copy;
  }

  @Test
  void servesALocalReadWhileMoreReadsThanThreadsWaitForAPeer() throws Exception {
    log.createTopic(TOPIC, 2);
    log.partition(TOPIC, 0).fill(10, 10);
    log.partition(TOPIC, 1).fill(10, 10);
    CompletableFuture<Boolean> peer = log.partition(TOPIC, 0).waitForPeer();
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
            new TopicPartition(TOPIC, index), log.partition(TOPIC, index).id(), from);
    return new InNodeLog(log)
        .read(assigned, from, Isolation.READ_COMMITTED, 1 << 10, blocking)
        .toCompletableFuture();
  }

  @Test
  void readsTheCopyAsFarAsItReachesAndTheRestFromTheWriter() throws Exception {
    InMemoryPartition copy = copied();
    try (NativeServer server = Remote.serve(log, "")) {
      log.nativeAddress = server.address();
      InMemoryPartition original = log.partition(TOPIC, 0);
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
    InMemoryPartition copy = copied();
    try (NativeServer server = Remote.serve(log, "")) {
      log.nativeAddress = server.address();
      copy.fill(100, 10);
      copy.flipBitAt(55);
      log.partition(TOPIC, 0).fill(100, 10);
      assertThat(values(read(consumer(), ALL, 100))).isEqualTo(numbers(0, 100));
    } finally {
      client.close();
    }
  }

  @Test
  void withoutANativeListenerTheCopyIsFollowed() {
    InMemoryPartition copy = copied();
    copy.fill(100, 10);
    CompletionStage<List<ConsumerRecord<String, String>>> read =
        Consumer.plainSource(consumer(), ALL).take(200).runWith(Sink.seq(), system);
    eventually(() -> log.openWaits.get() == 1);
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
    assertThat(failure).hasMessageContaining("node 1 writes").hasMessageContaining("--native off");
  }

  @Test
  void aCopyThatIsBehindLosesNobodysPosition() {
    InMemoryPartition copy = copied();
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
