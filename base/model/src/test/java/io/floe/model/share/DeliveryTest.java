package io.floe.model.share;

import static io.floe.model.share.TestPartition.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class DeliveryTest {
  private static Delivery delivery(int bytesMax, long... offsets) {
    List<AcquiredRange> ranges = new ArrayList<>();
    for (long offset : offsets) {
      AcquiredRange.append(ranges, offset, offset, 1);
    }
    return new Delivery(A, ranges, bytesMax);
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void sendsAWholeBatchAsItIs(Compression compression) {
    ByteBuffer batch = Batches.of(Batches.builder(4, compression), "abc");
    Delivery delivery = delivery(1 << 20, 4, 5, 6);
    delivery.add(Batches.join(Batches.of(0, "abcd"), batch, Batches.of(7, "a")));

    assertThat(delivery.isComplete()).isTrue();
    assertThat(delivery.batches()).isEqualTo(batch);
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void sendsOnlyTheAcquiredRecordsOfABatch(Compression compression) {
    BatchBuilder builder =
        Batches.builder(0, compression).producer(5, (short) 0, 0).transactional();
    List<RecordHeader> headers = List.of(new RecordHeader("trace", ByteBuffer.allocate(3)));
    Batches.of(builder, "ab");
    ByteBuffer batch = Batches.of(builder.append(77, null, null, headers), "de");
    Delivery delivery = delivery(1 << 20, 2, 4);
    delivery.add(batch);

    ByteBuffer sent = delivery.batches();
    assertThat(ScannedRecords.checkedSize(sent, 0)).isEqualTo(sent.limit());
    assertThat(BatchHeader.epoch(sent, 0)).isEqualTo(7);
    RecordCursor records = new BatchReader(1).open(sent, 0);
    assertThat(records.next()).isTrue();
    assertThat(List.of(records.offset(), records.timestamp())).containsExactly(2L, 77L);
    assertThat(records.hasKey() || records.hasValue()).isFalse();
    assertThat(records.headers()).isEqualTo(headers);
    assertThat(records.next()).isTrue();
    assertThat(List.of(records.offset(), records.timestamp())).containsExactly(4L, 1_004L);
    assertThat(records.key()).isEqualTo(ByteBuffer.wrap(new byte[] {'e'}));
    assertThat(records.next()).isFalse();
  }

  @Test
  void keepsTheLogAppendTime() {
    Delivery delivery = delivery(1 << 20, 1, 2);
    delivery.add(
        Batches.join(
            Batches.of(Batches.builder(0, Compression.GZIP).logAppendTime(42), "ab"),
            Batches.of(2, "ab")));

    ByteBuffer sent = delivery.batches();
    int second = BatchHeader.sizeBytes(sent, 0);
    assertThat(BatchHeader.isLogAppendTime(sent, 0)).isTrue();
    assertThat(BatchHeader.maxTimestamp(sent, 0)).isEqualTo(42);
    assertThat(BatchHeader.isLogAppendTime(sent, second)).isFalse();
    assertThat(BatchHeader.maxTimestamp(sent, second)).isEqualTo(1_002);
  }

  @Test
  void sendsTheFirstRecordWhateverItsSizeAndDoesNotTakeTheRestForMissing() {
    Delivery delivery = delivery(1, 1, 2, 3);
    delivery.add(Batches.of(0, "abcd"));
    delivery.skipTo(4);

    assertThat(delivery.isComplete()).isTrue();
    assertThat(Batches.offsetsIn(delivery.batches())).containsExactly(1L);
    assertThat(delivery.missing()).isEmpty();
    assertThat(delivery.unreadFrom()).isEqualTo(2);
  }

  @Test
  void readsDistantRecordsSeparately() {
    Delivery delivery = delivery(1 << 20, 0, 100, 1_000_000);
    assertThat(delivery.nextSpan()).isEqualTo(101);

    delivery.skipTo(101);
    assertThat(delivery.nextOffset()).isEqualTo(1_000_000);
    assertThat(delivery.nextSpan()).isOne();
    delivery.skipTo(Long.MAX_VALUE);
    assertThat(delivery.nextSpan()).isZero();
  }

  @ParameterizedTest
  @MethodSource("io.floe.model.share.ScannedRecordsTest#damagedBatches")
  void neitherSendsNorFinishesRecordsOfADamagedBatch(ByteBuffer damaged) {
    Delivery delivery = delivery(1 << 20, 1, 2, 4);

    assertThatThrownBy(() -> delivery.add(Batches.join(Batches.of(0, "ab"), damaged)))
        .isInstanceOf(InvalidBatchException.class);
    assertThat(Batches.offsetsIn(delivery.batches())).containsExactly(1L);
    assertThat(Batches.offsetsIn(delivery.found())).containsExactly(1L);
    assertThat(delivery.missing()).isEmpty();
    assertThat(delivery.unreadFrom()).isEqualTo(2);
  }

  @Test
  void agreesWithANaiveModelOnRandomLogs() {
    for (int seed = 0; seed < 400; seed++) {
      try {
        compareWithModel(new Random(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void compareWithModel(Random random) {
    List<ByteBuffer> log = new ArrayList<>();
    long end = 0;
    while (end < 40) {
      int count = 1 + random.nextInt(8);
      Compression compression = random.nextInt(8) == 0 ? Compression.LZ4 : Compression.NONE;
      ByteBuffer batch = Batches.of(Batches.builder(end, compression), "k".repeat(count));
      if (random.nextInt(8) > 0) {
        log.add(
            random.nextBoolean()
                ? batch
                : Batches.compacted(batch, offset -> random.nextBoolean()));
      }
      end += count;
    }
    List<Long> retained = Batches.offsetsIn(Batches.join(log.toArray(ByteBuffer[]::new)));
    TreeMap<Long, Integer> acquired = new TreeMap<>(Map.of(20L, 1));
    int sparseness = 1 + random.nextInt(4);
    for (long offset = 0; offset < end; offset++) {
      if (random.nextInt(sparseness) == 0) {
        acquired.put(offset, random.nextInt(10) == 0 ? 2 : 1);
      }
    }
    int bytesMax = random.nextBoolean() ? 1 << 20 : 1 + random.nextInt(800);

    Delivery delivery = new Delivery(A, ranges(acquired, offset -> true), bytesMax);
    while (!delivery.isComplete()) {
      ByteBuffer[] read =
          log.stream()
              .filter(batch -> BatchHeader.nextOffset(batch, 0) > delivery.nextOffset())
              .limit(1L + random.nextInt(3))
              .toArray(ByteBuffer[]::new);
      if (read.length == 0) {
        delivery.skipTo(end);
      } else {
        delivery.add(Batches.join(read));
      }
    }

    long unread = delivery.unreadFrom();
    ByteBuffer sent = delivery.batches();
    assertThat(delivery.found())
        .isEqualTo(ranges(acquired, offset -> offset < unread && retained.contains(offset)));
    assertThat(delivery.missing())
        .isEqualTo(ranges(acquired, offset -> offset < unread && !retained.contains(offset)));
    assertThat(Batches.offsetsIn(sent)).isEqualTo(Batches.offsetsIn(delivery.found()));
    if (unread != Long.MAX_VALUE) {
      assertThat(sent.limit())
          .as("only the byte limit ends it early")
          .isPositive()
          .isGreaterThan(bytesMax - 250);
    }
    if (sent.limit() > bytesMax) {
      assertThat(BatchHeader.sizeBytes(sent, 0)).isEqualTo(sent.limit());
      assertThat(log.contains(sent) || BatchHeader.recordCount(sent, 0) == 1).isTrue();
    }
  }

  private static List<AcquiredRange> ranges(Map<Long, Integer> counts, LongPredicate isTaken) {
    List<AcquiredRange> ranges = new ArrayList<>();
    counts.forEach(
        (offset, count) -> {
          if (isTaken.test(offset)) {
            AcquiredRange.append(ranges, offset, offset, count);
          }
        });
    return ranges;
  }
}
