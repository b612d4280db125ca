package io.floe.http.v1.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.LogRead;
import io.floe.http.rest.Json;
import io.floe.http.testing.Eventually;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import io.floe.model.transaction.Isolation;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeaderReadTest {
  private static ReadOptions options(boolean isBackward, int limit, int maxBytes) {
    return new ReadOptions(
        isBackward,
        limit,
        maxBytes,
        maxBytes,
        null,
        Long.MAX_VALUE,
        Isolation.READ_COMMITTED,
        false,
        null);
  }

  private static LeaderRead.Result read(StoredBatches log, Start start, ReadOptions options) {
    return LeaderRead.read(List.of(log.range(start, options)), options, null).getFirst();
  }

  private static List<String> skipped(LeaderRead.Result result) {
    return result.skipped().stream()
        .map(range -> range.reason() + " " + range.fromOffset() + "-" + range.toOffset())
        .toList();
  }

  @Test
  void reportsGapsAndDamageAndReadsOn() {
    StoredBatches log = new StoredBatches(0);
    log.append(1, 1);
    ByteBuffer flipped = log.append(1, 2, 3);
    flipped.put(flipped.limit() - 2, (byte) 1);
    log.append(1, 4);
    log.gap(1_000_000);
    log.append(1, 5);
    log.fault(next -> new LogRead.Damaged(next, "bad block"));
    log.append(1, 6);
    log.gap(10);
    for (boolean isBackward : List.of(false, true)) {
      LeaderRead.Result result = read(log, Start.EARLIEST, options(isBackward, 10, 1024));
      assertThat(result.records())
          .extracting(RecordCopy::timestamp)
          .containsExactly(1L, 4L, 5L, 6L);
      assertThat(skipped(result))
          .containsExactly(
              "damaged 1-3", "gap 4-1000004", "damaged 1000005-1000006", "gap 1000007-1000017");
      assertThat(result.nextOffset()).isEqualTo(1_000_017);
    }
    assertThat(skipped(read(log, Start.EARLIEST, options(false, 1, 1024)))).isEmpty();
    assertThat(skipped(read(log, Start.offset(2_000_000), options(false, 1, 1024))))
        .containsExactly("lost 1000017-2000000");
  }

  @Test
  void passesCompactedOffsetsSilentlyInBothDirections() {
    StoredBatches log = new StoredBatches(0);
    log.appendAfter(100, 1);
    log.appendEmpty(100);
    log.appendAfter(99, 2);
    log.appendAfter(99, 3);

    for (boolean isBackward : List.of(false, true)) {
      LeaderRead.Result result = read(log, Start.EARLIEST, options(isBackward, 10, 1024));
      assertThat(result.records()).extracting(RecordCopy::offset).containsExactly(100L, 300L, 400L);
      assertThat(skipped(result)).isEmpty();
    }
    assertThat(read(log, Start.offset(150), options(false, 1, 1024)).records())
        .extracting(RecordCopy::offset)
        .containsExactly(300L);
    LeaderRead.Result before = read(log, Start.offset(400), options(true, 2, 1024));
    assertThat(before.records()).extracting(RecordCopy::offset).containsExactly(100L, 300L);
    assertThat(before.highWatermark()).isEqualTo(401);
  }

  @Test
  void findsTheLastRecordsAcrossHugeGapsWithoutScanningTheLogBeforeThem() {
    StoredBatches log = new StoredBatches(0);
    for (int i = 0; i < 100; i++) {
      log.append(0, new long[1_000]);
    }
    for (int i = 0; i < 20; i++) {
      log.appendAfter(1 << 29, 1);
    }
    log.appendEmpty(1 << 30);

    LeaderRead.Result result = read(log, Start.LATEST, options(true, 21, 1 << 20));

    assertThat(result.records()).hasSize(21);
    assertThat(result.records().getFirst().offset()).isEqualTo(99_999);
    assertThat(result.scannedRecords()).isLessThan(50_000);
  }

  @Test
  void passesTheGapsOfRestoresInOneStepEach() {
    long jump = 10_000_000_000_000L;
    StoredBatches log = new StoredBatches(0);
    log.append(1, 1, 2);
    log.gap(jump);
    log.gap(jump);
    log.appendAfter(50, 3);
    log.gap(jump);

    LeaderRead.Result result = read(log, Start.LATEST, options(true, 2, 1024));

    assertThat(result.failure()).isNull();
    assertThat(result.records()).extracting(RecordCopy::timestamp).containsExactly(2L, 3L);
    assertThat(skipped(result))
        .containsExactly("gap 2-20000000000002", "gap 20000000000053-30000000000053");
    assertThat(read(log, Start.offset(jump), options(true, 1, 1024)).records())
        .extracting(RecordCopy::offset)
        .containsExactly(1L);
  }

  @Test
  void returnsTheRecordsBeforeAFailureAndThenTheFailure() {
    StoredBatches log = new StoredBatches(0);
    log.append(1, 1, 2);
    log.fault(_ -> new LogRead.Failed("no replica answers"));
    ReadOptions options = options(false, 10, 1024);
    assertThat(read(log, Start.EARLIEST, options).nextOffset()).isEqualTo(2);
    assertThat(read(log, Start.offset(2), options).failure()).isEqualTo("no replica answers");
  }

  @Test
  void waitsForARecordThatOtherReplicasCommittedFirst() {
    StoredBatches log = new StoredBatches(0);
    log.append(1, 1);
    log.fault(next -> new LogRead.AtEnd(next - 1));
    assertThat(read(log, Start.EARLIEST, options(false, 10, 1024)).records()).hasSize(2);
  }

  @Test
  void startsAReadWhenAnEarlierOneHasEnded() throws InterruptedException {
    ReadSlots slots = new ReadSlots(1);
    CompletableFuture<String> first = new CompletableFuture<>();
    var _ = slots.start(() -> first);
    CompletableFuture<String> second = CompletableFuture.completedFuture("");
    Thread waiting = Thread.startVirtualThread(() -> slots.start(() -> second).join());
    Eventually.holds(
        () -> assertThat(waiting.getState()).isIn(Thread.State.WAITING, Thread.State.TERMINATED));
    assertThat(waiting.isAlive()).isTrue();
    first.completeExceptionally(new IllegalStateException());
    waiting.join();
  }

  @Test
  @Tag("full")
  void skipsABatchThatDecompressesBeyondTheLimit() {
    StoredBatches log = new StoredBatches(0);
    ByteBuffer zeros = ByteBuffer.allocate(BatchReader.DECOMPRESSED_BYTES_MAX);
    log.append(new BatchBuilder(Compression.ZSTD, Integer.MAX_VALUE).append(1, null, zeros));
    log.append(1, 2);
    LeaderRead.Result result = read(log, Start.EARLIEST, options(false, 10, 1024));
    assertThat(skipped(result)).containsExactly("damaged 0-1");
    assertThat(result.records()).hasSize(1);
  }

  @Test
  void boundsARecordWithManyEmptyHeaders() {
    StoredBatches log = new StoredBatches(0);
    List<RecordHeader> headers =
        Collections.nCopies(10_000, new RecordHeader("", ByteBuffer.allocate(0)));
    log.append(
        new BatchBuilder(Compression.NONE, Integer.MAX_VALUE).append(1, null, null, headers));
    LeaderRead.Result result = read(log, Start.EARLIEST, options(false, 10, 16_384));
    assertThat(result.records().getFirst().headerCount()).isEqualTo(10_000);
    assertThat(Json.write(result).length).isLessThan(2 * 16_384);
  }

  @Test
  void keepsTheNewestRecordsThatFit() {
    StoredBatches log = new StoredBatches(0);
    log.append(500, LongStream.range(0, 50).toArray());
    assertThat(read(log, Start.LATEST, options(true, 40, 1024)).records())
        .extracting(RecordCopy::offset)
        .containsExactly(48L, 49L);
  }

  @Test
  void pagesThroughEveryRecordOnceWhateverTheTimestamps() {
    long seed =
        Long.getLong("floe.seed", Boolean.getBoolean("floe.test.full") ? System.nanoTime() : 1);
    Random random = new Random(seed);
    List<StoredBatches> logs = IntStream.range(0, 5).mapToObj(StoredBatches::new).toList();
    for (int i = 0; i < 100; i++) {
      logs.get(i % 5).append(random.nextInt(700), random.longs(3, 0, 20).toArray());
    }
    long[] next = new long[logs.size()];
    while (LongStream.of(next).sum() < 300) {
      ReadOptions options = options(false, 1 + random.nextInt(12), 1024 + random.nextInt(3_000));
      List<LeaderRead.Result> results =
          LeaderRead.read(
              IntStream.range(0, 5)
                  .mapToObj(each -> logs.get(each).range(Start.offset(next[each]), options))
                  .toList(),
              options,
              null);
      List<RecordCopy> page = results.stream().flatMap(each -> each.records().stream()).toList();
      assertThat(page).as("-Dfloe.seed=" + seed).hasSizeBetween(1, options.limit());
      assertThat(page.stream().mapToInt(each -> each.value().bytes().length).sum())
          .as("-Dfloe.seed=" + seed)
          .isLessThanOrEqualTo(options.maxBytes());
      for (LeaderRead.Result result : results) {
        assertThat(result.records().stream().map(RecordCopy::offset).toList())
            .as("-Dfloe.seed=" + seed)
            .isEqualTo(
                LongStream.range(next[result.partition()], result.nextOffset()).boxed().toList());
        next[result.partition()] = result.nextOffset();
      }
    }
  }
}
