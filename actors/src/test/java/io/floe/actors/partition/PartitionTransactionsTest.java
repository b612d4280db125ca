package io.floe.actors.partition;

import static io.floe.actors.partition.PartitionRig.acked;
import static io.floe.actors.partition.PartitionRig.refused;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.TestKits;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogReadException;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.consensus.replication.core.WriterTrace;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.Compression;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import io.floe.storage.OpenSegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Transactions through a partition's actors; the test is the coordinator.
class PartitionTransactionsTest {
  private static final ActorTestKit KIT = TestKits.create();
  private static final long PRODUCER = 7;
  private static final Duration WAIT = Duration.ofSeconds(60);

  private final PartitionRig rig = new PartitionRig(KIT, 0);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @AfterEach
  void nothingWasFatal() {
    assertThat(rig.fatal).isEmpty();
  }

  /// Overwrites the request's buffer as soon as the log gives it back, as a listener may.
  private CompletableFuture<AppendResult> append(String text, int epoch, int sequence) {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1 << 10)
            .begin(0)
            .producer(PRODUCER, (short) epoch, sequence)
            .transactional()
            .append(1, null, StandardCharsets.ISO_8859_1.encode("<" + text + ">"))
            .build();
    byte[] bytes = new byte[batch.remaining()];
    batch.get(0, bytes);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    rig.served.appendTransactional(
        ByteBuffer.wrap(bytes),
        BatchInfo.of(batch, 0),
        new TransactionalWrite("id", true),
        0,
        () -> Arrays.fill(bytes, (byte) 0),
        result::complete);
    return result;
  }

  private CompletableFuture<AppendResult> commit(int epoch, int number) {
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    rig.served.appendMarker(
        new Marker(new ProducerIdentity(PRODUCER, (short) epoch), number, true, 3),
        result::complete);
    return result;
  }

  private void open() throws Exception {
    rig.store.automatic();
    CompletableFuture<AppendResult> first = append("a", 0, 0);
    rig.verifier.nextVerification().complete(5);
    acked(first, 0);
  }

  private CompletableFuture<Boolean> resolve() {
    return rig.served.resolveTransaction(PRODUCER).toCompletableFuture();
  }

  @Test
  void writesHeldBatchesFromItsOwnCopiesAndListsTheirProducer() throws Exception {
    rig.store.automatic();
    CompletableFuture<AppendResult> first = append("a", 0, 0);
    CompletableFuture<AppendResult> second = append("b", 0, 1);
    acked(rig.append("plain"), 0);
    rig.verifier.nextVerification().complete(5);
    acked(first, 1);
    acked(second, 2);
    assertThat(rig.store.values()).containsExactly("plain", "a", "b");
    assertThat(rig.served.producers().toCompletableFuture().get(60, SECONDS))
        .containsExactly(
            new ActiveProducer(new ProducerIdentity(PRODUCER, (short) 0), 1, 1, -1, 1));
    acked(commit(1, 5), 3);
    assertThat(resolve().get(60, SECONDS)).isFalse();
  }

  @Test
  void passesTheCoordinatorsRefusalOn() throws Exception {
    CompletableFuture<AppendResult> result = append("a", 0, 0);
    rig.verifier
        .nextVerification()
        .completeExceptionally(new TransactionException(TransactionError.PRODUCER_FENCED, "old"));
    assertThat(result.get(60, SECONDS))
        .isEqualTo(
            new AppendResult.Refused(
                AppendResult.Reason.NOT_VERIFIED,
                "partition " + rig.id + ", producer 7: old",
                TransactionError.PRODUCER_FENCED));
  }

  @Test
  void aVerificationReachesTheWriterOfTheNextSegment() throws Exception {
    rig.store.automatic();
    CompletableFuture<AppendResult> held = append("a", 0, 0);
    CompletableFuture<Integer> verification = rig.verifier.nextVerification();
    rig.router.tell(
        new PartitionCommand.SettingsChanged(
            new PartitionSettings(500, PartitionRig.AGE.toMillis())));
    acked(rig.append("fills", 600), 0);
    rig.applyAndAnswer(rig.proposal());
    acked(rig.append("next"), 1);
    verification.complete(5);
    acked(held, 2);
  }

  @Test
  void aMarkerPassesTheLimitOfUnansweredBytes() throws Exception {
    open();
    rig.store.space(OpenSegment.Space.PREPARING);
    for (int i = 0; i < 20; i++) {
      var _ = rig.append("filler", 60_000);
    }
    CompletableFuture<AppendResult> overload = rig.append("over", 60_000);
    CompletableFuture<AppendResult> marker = commit(1, 5);
    rig.store.space(OpenSegment.Space.READY);
    rig.store.wakeAll();
    rig.applyAndAnswer(rig.proposal());
    refused(overload, AppendResult.Reason.OVERLOADED);
    assertThat(marker.get(60, SECONDS)).isInstanceOf(AppendResult.Acked.class);
  }

  @Test
  void anOperatorsRequestEndsOnlyWhatTheCoordinatorDoesNotKnow() throws Exception {
    open();
    CompletableFuture<Boolean> ongoing = resolve();
    rig.verifier.nextResolution().complete(new Resolution.Ongoing(5));
    assertThat(ongoing.get(60, SECONDS)).isTrue();

    CompletableFuture<Boolean> unavailable = resolve();
    rig.verifier
        .nextResolution()
        .completeExceptionally(
            new TransactionException(TransactionError.COORDINATOR_NOT_AVAILABLE, "down"));
    assertThatThrownBy(() -> unavailable.get(60, SECONDS))
        .hasCauseInstanceOf(LogReadException.class)
        .hasMessageContaining("down");
    assertThat(rig.shared.transactions().recentOrphans()).isEmpty();

    CompletableFuture<Boolean> unknown = resolve();
    rig.verifier.nextResolution().complete(new Resolution.Unknown());
    assertThat(unknown.get(60, SECONDS)).isFalse();
    assertThat(rig.served.highWatermark()).isEqualTo(2);
    assertThat(rig.shared.transactions().recentOrphans())
        .singleElement()
        .extracting(PartitionTransactions.Orphan::producerId)
        .isEqualTo(PRODUCER);
  }

  @Test
  void aTransactionRollsASegmentThatStillAcknowledgesBeforeTheSync() throws Exception {
    rig.store.automatic();
    long age = PartitionRig.AGE.toMillis();
    rig.router.tell(
        new PartitionCommand.SettingsChanged(
            new PartitionSettings(1 << 20, age, Long.MAX_VALUE, false, true, false, false)));
    acked(rig.append("plain"), 0);
    refused(append("a", 0, 0), AppendResult.Reason.OVERLOADED);

    rig.router.tell(new PartitionCommand.SettingsChanged(new PartitionSettings(1 << 20, age)));
    CompletableFuture<AppendResult> result = append("a", 0, 0);
    rig.store.segment(1).settled.complete(null);
    rig.applyAndAnswer(rig.proposal());
    rig.verifier.nextVerification().complete(5);
    acked(result, 1);
    assertThat(rig.store.segment(2).spec().isSyncedLater()).isFalse();
  }

  @Test
  void aNewWriterAsksAboutAnInheritedTransactionAndReportsItUntilItEnds() throws Exception {
    PartitionRig later = new PartitionRig(KIT, 1);
    ProducerState producers = new ProducerState();
    producers.replay(new BatchInfo(100, 5, 0, PRODUCER, (short) 0, 0, BatchKind.TRANSACTIONAL), 0);
    later.store.automatic();
    TestProbe<PartitionCommand> router = KIT.createTestProbe();
    ActorRef<SegmentWriterCommand> writer =
        KIT.spawn(
            SegmentWriter.create(
                later.shared,
                later.served.state(),
                new WriterCore(
                    later.record().last(), producers, WriterSettings.DEFAULT, WriterTrace.NONE),
                false,
                new PartitionSettings(1 << 20, PartitionRig.AGE.toMillis()),
                router.getRef()));
    Marker marker = new Marker(new ProducerIdentity(PRODUCER, (short) 1), 5, true, 3);
    later.verifier.nextResolution().complete(new Resolution.Decided(marker));
    PartitionCommand.OfTransactions answer =
        router.expectMessageClass(PartitionCommand.OfTransactions.class, WAIT);
    router.awaitAssert(
        WAIT,
        () ->
            assertThat(later.shared.transactions().open().values())
                .singleElement()
                .extracting(PartitionTransactions.Open::unstableOffsets)
                .isEqualTo(5L));

    writer.tell(answer);
    later.store.awaitAppends(1);
    assertThat(later.store.values()).containsExactly("COMMIT");
    writer.tell(SegmentWriterCommand.TransactionTick.TRANSACTION_TICK);
    router.awaitAssert(WAIT, () -> assertThat(later.shared.transactions().open()).hasSize(0));
  }

  @Test
  void answersEveryRequestWhenThePartitionIsDeleted() throws Exception {
    open();
    CompletableFuture<AppendResult> held = append("b", 1, 0);
    var _ = rig.verifier.nextVerification();
    CompletableFuture<Boolean> resolving = resolve();
    CompletableFuture<Resolution> resolution = rig.verifier.nextResolution();
    rig.delete();
    refused(held, AppendResult.Reason.UNKNOWN_PARTITION);
    refused(commit(1, 5), AppendResult.Reason.UNKNOWN_PARTITION);
    resolution.complete(new Resolution.Unknown());
    assertThatThrownBy(() -> resolving.get(60, SECONDS)).hasMessageContaining("does not write");
  }
}
