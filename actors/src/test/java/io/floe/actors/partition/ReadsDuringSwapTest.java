package io.floe.actors.partition;

import static io.floe.actors.partition.StoredPartition.PEER;
import static io.floe.actors.partition.StoredPartition.SELF;
import static io.floe.model.transaction.Isolation.READ_COMMITTED;
import static io.floe.model.transaction.Isolation.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog.RecordPosition;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.SharedReaders;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.VisibleBatches;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Readers of a partition whose segments compaction replaces.
class ReadsDuringSwapTest {
  @SuppressWarnings("NullAway.Init")
  private static SegmentStore store;

  private final CompactedPartition log = new CompactedPartition(store, SELF);
  private final CompactedPartition shared = new CompactedPartition(store, SELF, PEER);

  @BeforeAll
  static void open(@TempDir Path dir) throws StoreException {
    store = SegmentStores.open(StoreSettings.of(dir));
  }

  @AfterAll
  static void close() {
    store.close();
  }

  /// The records of one read that an application gets, as key and offset.
  private static List<String> records(CompletableFuture<LogRead> read) throws Exception {
    assertThat(read.join()).isInstanceOf(LogRead.Batches.class);
    LogRead.Batches batches = (LogRead.Batches) read.join();
    VisibleBatches visible = VisibleBatches.of(batches.aborts());
    List<String> records = new ArrayList<>();
    try (LogSlice slice = batches.slice()) {
      ByteBuffer bytes = slice.asBuffer();
      for (int at = bytes.position(); at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
        if (visible.contains(bytes, at)) {
          var _ =
              SharedReaders.read(
                  bytes,
                  at,
                  cursor -> {
                    while (cursor.next()) {
                      records.add(
                          StandardCharsets.UTF_8
                                  .decode(Objects.requireNonNull(cursor.key()))
                                  .toString()
                              + cursor.offset());
                    }
                    return records;
                  });
        }
      }
    }
    return records;
  }

  private static List<String> read(ServedPartition served, long offset, Isolation isolation)
      throws Exception {
    return records(served.read(offset, 1 << 20, isolation));
  }

  @Test
  void aReaderInFlightKeepsItsSliceAndContinuesInsideABatchOfTheOutput() throws Exception {
    ServedPartition served = log.segment("a a").segment("a a b").serve();
    CompletableFuture<LogRead> first = served.read(0, 1 << 20);
    log.swap(2, served);
    assertThat(records(first)).containsExactly("a0", "a1");
    assertThat(read(served, 2, READ_UNCOMMITTED)).containsExactly("a3", "b4");
    assertThat(served.readableBytes(2, 1 << 20)).isPositive();
  }

  @Test
  void aReadWhoseInputIsDeletedUnderItRetriesOnTheNewChain() throws Exception {
    ServedPartition served = log.segment("a b").segment("a").serve();
    log.before.put("read", () -> log.swap(2, served));
    assertThat(read(served, 0, READ_UNCOMMITTED)).containsExactly("b1", "a2");
  }

  @Test
  void aReadWaitsForAChainThatTheRouterHasNotPublishedYet() throws Exception {
    ServedPartition served = log.segment("a b").segment("a").serve();
    served.state().swaps().applied(1);
    log.delete(log.compact(2));
    CompletableFuture<LogRead> read = served.read(0, 1 << 20);
    served.state().chainChanged(log.record());
    assertThat(records(read)).containsExactly("b1", "a2");
  }

  @Test
  void aProxiedReadWaitsForTheCommitThatThePeerHasAlreadyApplied() throws Exception {
    ServedPartition served = shared.segment("a b").segment("a").begin(2).serve();
    shared.remote.add(shared.idOf(0));
    shared.delete(shared.compact(2));
    shared.remote.add(shared.idOf(0));
    CompletableFuture<LogRead> read = served.read(1, 1 << 20);
    served.state().chainChanged(shared.record());
    assertThat(records(read)).containsExactly("b1", "a2");
  }

  @Test
  void aFailureOutsideThePendingRewriteIsReportedAtOnce() {
    ServedPartition served = log.segment("a").segment("b").begin(1).serve();
    log.delete(List.of(log.idOf(1)));
    assertThat(served.read(1, 1 << 20))
        .isCompletedWithValueMatching(read -> read instanceof LogRead.Failed);
  }

  /// A recovery can keep an input together with a later output, which lacks the input's marker.
  @Test
  void aTransactionThatIsOpenBeforeARewrittenSegmentCountsAsAborted() throws Exception {
    ServedPartition served = log.segment("a:1 b").segment("+1").segment("c").serve();
    PartitionRecord record = log.record();
    SegmentRecord input = record.chain().get(1);
    var output =
        new SegmentRecord(
            input.id(),
            input.epoch(),
            input.baseOffset(),
            input.writer(),
            input.replicas(),
            1,
            input.state(),
            new RecordAges(0, 0));
    served.state().chainChanged(record.withChain(record.chain().with(1, output)));
    served.exactLastStableOffset().join();
    assertThat(read(served, 0, READ_COMMITTED)).containsExactly("b1");
  }

  @Test
  void abortsLookedUpDuringASwapComeFromTheChainOfTheSlice() throws Exception {
    ServedPartition served = log.segment("a:1 b:2").segment("-1 +2").segment("c").serve();
    served.exactLastStableOffset().join();
    log.before.put(
        "read",
        () -> {
          var _ = log.compact(2);
          served.state().chainChanged(log.record());
        });
    assertThat(read(served, 0, READ_COMMITTED)).containsExactly("b1");
  }

  @Test
  void aListThatVanishesDuringASwapMeansARetryAndNoLostMarker() throws Exception {
    ServedPartition served = log.segment("a:1 b:2").segment("-1 +2").segment("c").serve();
    served.exactLastStableOffset().join();
    log.before.put("producerState", () -> log.swap(2, served));
    assertThat(read(served, 0, READ_COMMITTED)).containsExactly("b1");
  }

  /// The second segment's list is rebuilt for the new chain, where it inherits no transaction.
  @Test
  void aListOfTheNewChainAbortsNothingInASliceOfTheOldOne() throws Exception {
    ServedPartition served = log.segment("a:1").segment("b +1").segment("c").serve();
    served.exactLastStableOffset().join();
    log.damagedFooters.add(log.idOf(1));
    log.before.put(
        "read",
        () -> {
          var _ = log.compact(1);
          served.state().chainChanged(log.record());
          served.read(1, 1 << 20, READ_COMMITTED).join().discard();
        });
    assertThat(read(served, 0, READ_COMMITTED)).containsExactly("a0");
  }

  @Test
  void aRewrittenSegmentNeedsNoListAndNoFooter() throws Exception {
    var _ = log.segment("a:1 b:2").segment("c:1 d:2 -1 +2").compact(1);
    log.damagedFooters.addAll(List.of(log.idOf(0), log.idOf(1)));
    log.footersRead.clear();
    ServedPartition served = log.serve();
    assertThat(read(served, 0, READ_COMMITTED)).containsExactly("b1");
    assertThat(read(served, 2, READ_COMMITTED)).containsExactly("d3");
    assertThat(log.footersRead).doesNotContain(log.idOf(0));
  }

  /// The marker is in the open segment, which has not reached this follower.
  @Test
  void theLastStableOffsetIsAtLeastTheCleanOffset() throws Exception {
    ServedPartition served = log.segment("a a:1 b").serve();
    assertThat(served.exactLastStableOffset().join()).isEqualTo(1);
    AtomicInteger wakes = new AtomicInteger();
    var _ = served.awaitStableBeyond(1, wakes::incrementAndGet);
    log.swap(1, served);
    assertThat(served.lastStableOffset()).isEqualTo(3);
    assertThat(wakes).hasValue(1);
    assertThat(read(served, 1, READ_COMMITTED)).containsExactly("a1", "b2");
  }

  @Test
  void aRetryIgnoresALastStableOffsetThatIsNowInsideABatch() throws Exception {
    ServedPartition served = log.segment("a b:1").segment("a:1").serve();
    served.exactLastStableOffset().join();
    log.before.put("read", () -> log.swap(2, served));
    assertThat(read(served, 0, READ_COMMITTED)).containsExactly("b1", "a2");
  }

  @Test
  void loadingTheOpenTransactionsRetriesOnTheNewChain() {
    ServedPartition served = log.segment("a a").serve();
    log.before.put("producerState", () -> log.swap(1, served));
    assertThat(served.exactLastStableOffset().join()).isEqualTo(2);
  }

  @Test
  void aLookupByTimeRetriesOnTheNewChainAndGivesTheEpochOfTheRecord() {
    ServedPartition served = log.segment("a b").segment("b c").serve();
    log.before.put("firstAtOrAfter", () -> log.swap(2, served));
    assertThat(served.firstAtOrAfter(10).join()).contains(new RecordPosition(2, 20, 2));
  }

  @Test
  void lookupsByTimePassEmptyBatchesAndEmptiedSegmentsHereAndOnAPeer() {
    var _ = shared.segment("a b").segment("a b c:1 -1").compact(1);
    for (int round = 0; round < 2; round++) {
      for (boolean isRemote : List.of(false, true)) {
        if (isRemote) {
          shared.remote.add(shared.idOf(0));
        }
        ServedPartition served = shared.serve();
        assertThat(served.firstAtOrAfter(0).join()).contains(new RecordPosition(2, 20, 2));
        assertThat(served.firstAtOrAfter(41).join()).isEmpty();
        assertThat(served.maxTimestamp().join())
            .contains(round == 0 ? new RecordPosition(4, 40, 2) : new RecordPosition(3, 30, 2));
      }
      if (round == 0) {
        var _ = shared.compact(2);
      }
    }
  }

  @Test
  void aPartitionWithoutSurvivorsHasNoLargestTimestamp() {
    var _ = log.segment("a:1 -1").compact(1);
    assertThat(log.serve().maxTimestamp().join()).isEmpty();
    assertThat(log.serve().firstAtOrAfter(0).join()).isEmpty();
  }

  @Test
  void deletedRecordsInsideARewrittenSegmentAreNotFound() throws Exception {
    var _ = log.segment("a a b c").compact(1);
    ServedPartition served = log.serve();
    served.state().trimmed(2);
    assertThat(served.read(1, 1 << 20).join()).isInstanceOf(LogRead.OutOfRange.class);
    assertThat(read(served, 2, READ_COMMITTED)).endsWith("b2", "c3");
    assertThat(served.firstAtOrAfter(0).join()).contains(new RecordPosition(2, 20, 1));
  }

  /// A reader may have seen a batch in either chain, and may ask a node that has the other.
  @Test
  void noEpochEndsBeforeABatchThatAReaderMayHaveSeen() throws Exception {
    log.segment("a b").segment("b").segment("c c:1 -1").segment("b");
    List<ServedPartition> chains = new ArrayList<>(List.of(log.serve()));
    for (int merge = 0; merge < 3; merge++) {
      var _ = log.compact(2);
      chains.add(log.serve());
    }
    for (ServedPartition seen : chains) {
      for (long offset = 0; offset < 7; offset++) {
        try (LogSlice slice = ((LogRead.Batches) seen.read(offset, 1).join()).slice()) {
          ByteBuffer batch = slice.asBuffer();
          int epoch = BatchHeader.epoch(batch, batch.position());
          for (ServedPartition asked : chains) {
            assertThat(asked.keptEnd(slice.nextOffset(), epoch)).isEqualTo(slice.nextOffset());
          }
        }
      }
    }
  }

  @Test
  void theProducerStateAfterARewrittenSegmentComesFromItsFooter() {
    var _ = log.segment("a:1 +1").segment("b:2").compact(2);
    log.table.beginSegment();
    assertThat(log.tables().atBaseOfLast(log.record()).toCompletableFuture().join().encode())
        .isEqualTo(log.table.encode());
  }

  @Test
  void aDamagedFooterOfARewrittenSegmentIsFetchedAndNeverReplayed() {
    var _ = shared.segment("a:1 +1").compact(1);
    shared.peerFooters.put(shared.idOf(0), shared.footer(shared.idOf(0)));
    shared.damagedFooters.add(shared.idOf(0));
    assertThat(
            shared.tables().atBaseOfLast(shared.record()).toCompletableFuture().join().epochOf(1))
        .isZero();
  }

  @Test
  void withoutAnyFooterTheProducersBeforeARewrittenSegmentsEndAreForgotten() throws IOException {
    var _ = log.segment("a:1 +1").segment("b:2 +2").compact(1);
    Files.delete(new StoreLayout(store.directory()).footer(log.idOf(0)));
    log.damagedFooters.add(log.idOf(1));
    ProducerState loaded = log.tables().atBaseOfLast(log.record()).toCompletableFuture().join();
    assertThat(loaded.endOffset()).isEqualTo(4);
    assertThat(loaded.epochOf(1)).isEqualTo((short) -1);
    assertThat(loaded.epochOf(2)).isZero();
  }

  @Test
  void aRewrittenSegmentThatVanishesForgetsNoProducer() {
    var _ = log.segment("a:1 +1").compact(1);
    PartitionRecord loadedFor = log.record();
    log.delete(log.compact(1));
    assertThat(log.tables().atBaseOfLast(loadedFor)).isCompletedExceptionally();
  }

  @Test
  void aNodeWithStaleMetadataServesNothingUnlessItIsStillTheWriter() throws Exception {
    ServedPartition follower = log.segment("a").serve();
    log.isStale = true;
    assertThat(follower.read(0, 1).join()).isInstanceOf(LogRead.Failed.class);
    assertThat(follower.read(0, 1, READ_COMMITTED).join()).isInstanceOf(LogRead.Failed.class);

    TestInbox<PartitionCommand> router = TestInbox.create();
    ServedPartition writer = log.serve(router.getRef());
    CompletableFuture<LogRead> deposed = writer.read(0, 1);
    ((PartitionCommand.Confirm) router.receiveMessage()).answer().complete(false);
    assertThat(deposed.join()).isInstanceOf(LogRead.Failed.class);
    CompletableFuture<LogRead> confirmed = writer.read(0, 1);
    ((PartitionCommand.Confirm) router.receiveMessage()).answer().complete(true);
    assertThat(records(confirmed)).containsExactly("a0");
  }

  @Test
  void aDuplicateDoesNotGetTheAppendTimeOfTheRecordThatReplacedItsOriginal() {
    log.hasLogAppendTime = true;
    TestInbox<PartitionCommand> router = TestInbox.create();
    ServedPartition served = log.segment("b a:1 +1 a").serve(router.getRef());
    assertThat(timeOfDuplicate(served, router)).isEqualTo(10);
    log.swap(1, served);
    assertThat(timeOfDuplicate(served, router)).isEqualTo(AppendResult.Acked.NO_TIME);
  }

  private long timeOfDuplicate(ServedPartition served, TestInbox<PartitionCommand> router) {
    ByteBuffer again = log.batch("a:1", 0);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    served.append(again, BatchInfo.of(again, 0), result::complete);
    ((PartitionCommand.Append) router.receiveMessage())
        .onResult()
        .accept(new AppendResult.Acked(1, 0, true));
    return ((AppendResult.Acked) result.join()).logAppendTime();
  }
}
