package io.floe.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.MarkerBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The batches are built and read by Kafka's own classes.
final class BatchConverterTest {
  private static final long NO_HORIZON = -1;

  private static ByteBuffer batch(
      CompressionType codec, int epoch, long producer, long deleteHorizon, long... offsets) {
    MemoryRecordsBuilder builder =
        new MemoryRecordsBuilder(
            new ByteBufferOutputStream(256),
            RecordBatch.MAGIC_VALUE_V2,
            Compression.of(codec).build(),
            TimestampType.CREATE_TIME,
            offsets[0],
            -1,
            producer,
            (short) (producer < 0 ? -1 : 0),
            producer < 0 ? -1 : 0,
            producer >= 0,
            false,
            epoch,
            1 << 20,
            deleteHorizon);
    for (long offset : offsets) {
      builder.appendWithOffset(
          offset, new SimpleRecord(1_000 + offset, null, new byte[] {(byte) offset}));
    }
    return builder.build().buffer();
  }

  static ByteBuffer plain(int epoch, long... offsets) {
    return batch(CompressionType.NONE, epoch, -1, NO_HORIZON, offsets);
  }

  private static ByteBuffer inTransaction(long producer, long offset) {
    return batch(CompressionType.NONE, 0, producer, NO_HORIZON, offset);
  }

  private static ByteBuffer marker(long producer, long offset, boolean isCommit) {
    ByteBuffer marker = MarkerBatch.build(producer, (short) 0, isCommit, 0, 0);
    BatchHeader.stamp(marker, 0, offset, 0);
    return marker;
  }

  static FetchedBatches fetched(List<FetchedBatches.Abort> aborts, ByteBuffer... batches) {
    ByteBuffer all = ByteBuffer.allocate(4 << 10);
    Stream.of(batches).forEach(all::put);
    return new FetchedBatches(all.flip(), aborts, 1L << 50);
  }

  private static BatchConverter.Result convert(long offset, ByteBuffer... batches) {
    return BatchConverter.convert(fetched(List.of(), batches), offset, false, MirrorRules.SAFE);
  }

  /// Each copy as `base-last@epoch` with the offsets of its records.
  private static List<String> shapes(BatchConverter.Result result) {
    List<String> shapes = new ArrayList<>();
    for (BatchConverter.Copy copy : result.copies()) {
      RecordBatch batch = MemoryRecords.readableRecords(copy.batch().duplicate()).firstBatch();
      batch.ensureValid();
      assertThat(batch.hasProducerId() || batch.isTransactional() || batch.isControlBatch())
          .isFalse();
      assertThat(batch.deleteHorizonMs()).isEmpty();
      List<Long> offsets = new ArrayList<>();
      batch.forEach(
          record -> {
            assertThat(record.timestamp()).isEqualTo(1_000 + record.offset());
            assertThat(record.value().get()).isEqualTo((byte) record.offset());
            offsets.add(record.offset());
          });
      shapes.add(
          batch.baseOffset() + "-" + batch.lastOffset() + "@" + copy.sourceEpoch() + offsets);
    }
    return shapes;
  }

  @ParameterizedTest
  @EnumSource
  void keepsCompressedRecordsUntouchedAndRepacksOnlyWhereItMust(CompressionType codec) {
    ByteBuffer source = batch(codec, 0, 7, NO_HORIZON, 3, 5);
    ByteBuffer records =
        source.slice(BatchHeader.SIZE_BYTES, source.limit() - BatchHeader.SIZE_BYTES);
    BatchConverter.Result whole = convert(3, source);
    assertThat(shapes(whole)).containsExactly("3-5@0[3, 5]");
    assertThat(whole.copies().getFirst().batch().position(BatchHeader.SIZE_BYTES))
        .isEqualTo(records);

    assertThat(shapes(convert(4, batch(codec, 0, -1, NO_HORIZON, 3, 5))))
        .containsExactly("4-5@0[5]");
    BatchConverter.Result withHorizon = convert(3, batch(codec, 0, -1, 9_999_999, 3, 5));
    assertThat(shapes(withHorizon)).containsExactly("3-5@0[3, 5]");
    assertThat(BatchHeader.attributes(withHorizon.copies().getFirst().batch(), 0))
        .isEqualTo(codec.id);
  }

  @Test
  void dropsAnAbortedTransactionOnlyUpToItsMarker() {
    FetchedBatches response =
        fetched(
            List.of(new FetchedBatches.Abort(1, 1)),
            inTransaction(2, 0),
            inTransaction(1, 1),
            marker(2, 2, true),
            inTransaction(1, 3),
            marker(1, 4, false),
            inTransaction(1, 5),
            marker(1, 6, true));
    assertThat(shapes(BatchConverter.convert(response, 0, false, MirrorRules.SAFE)))
        .containsExactly("0-0@0[0]", "1-4@0[]", "5-5@0[5]", "6-6@0[]");
  }

  @Test
  void aGapBelongsToTheEpochAfterItAndEndsWithTheLastWholeBatch() {
    ByteBuffer cut = plain(2, 9);
    assertThat(shapes(convert(0, plain(1, 0), plain(2, 5), cut.limit(cut.limit() - 1))))
        .containsExactly("0-0@1[0]", "1-4@2[]", "5-5@2[5]");
  }

  @Test
  void splitsAWideGapAndRefusesAnAbsurdOne() {
    assertThat(convert(0, plain(0, 1L << 32)).copies()).hasSize(5);
    assertThat(convert(0, plain(0, (1L << 42) + 1)).fault()).contains("2^42");
  }

  @Test
  void coversOneOffsetOfAWideGapAndLeavesTheRestToAJump() {
    long far = 10_000_000_000_000L;
    FetchedBatches response = fetched(List.of(), plain(1, 0), plain(2, far), plain(2, far + 1));
    BatchConverter.Result result = BatchConverter.convert(response, 0, true, MirrorRules.SAFE);
    assertThat(shapes(result)).containsExactly("0-0@1[0]", "1-1@2[]");
    assertThat(result.jumpOffset()).isEqualTo(far);
    assertThat(result.fault()).isNull();
  }

  @Test
  void stopsBeforeABatchThatItCannotTrust() {
    Map<String, Consumer<ByteBuffer>> damages =
        Map.of(
            "checksum", batch -> batch.put(batch.limit() - 1, (byte) 9),
            "must be 0 to 2", batch -> batch.put(BatchHeader.MAGIC, (byte) 3),
            "16 MiB", batch -> batch.putInt(BatchHeader.LENGTH, 17 << 20),
            "out of order", batch -> batch.putLong(BatchHeader.BASE_OFFSET, 1L << 51),
            "is out of order", batch -> batch.putLong(BatchHeader.BASE_OFFSET, 0),
            "record count",
                batch ->
                    batch
                        .putInt(BatchHeader.RECORD_COUNT, 3)
                        .putInt(BatchHeader.CRC, BatchHeader.computeCrc(batch, 0, batch.limit())));
    damages.forEach(
        (fault, damage) -> {
          ByteBuffer second = plain(0, 1, 2);
          damage.accept(second);
          BatchConverter.Result result = convert(0, plain(0, 0), second, plain(0, 3));
          assertThat(shapes(result)).containsExactly("0-0@0[0]");
          assertThat(result.fault()).contains("offset 1", fault);
        });
  }
}
