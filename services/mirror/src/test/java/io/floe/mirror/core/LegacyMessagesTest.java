package io.floe.mirror.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Kafka's own classes build the messages, and read both them and the copies.
final class LegacyMessagesTest {
  private static final long APPEND_TIME = 77_000;

  private static MemoryRecordsBuilder builder(
      int magic, CompressionType codec, TimestampType type, long base) {
    return MemoryRecords.builder(
        ByteBuffer.allocate(256),
        (byte) magic,
        Compression.of(codec).build(),
        type,
        base,
        APPEND_TIME + base);
  }

  /// Every third record has no key, and every fifth is a tombstone.
  private static ByteBuffer messages(
      int magic, CompressionType codec, TimestampType type, long... offsets) {
    MemoryRecordsBuilder builder = builder(magic, codec, type, offsets[0]);
    for (long offset : offsets) {
      builder.appendWithOffset(
          offset,
          new SimpleRecord(
              magic == 0 ? RecordBatch.NO_TIMESTAMP : 1_000 - offset % 1_000,
              offset % 3 == 0 ? null : ("key-" + offset).getBytes(UTF_8),
              offset % 5 == 0 ? null : ("value-" + offset).getBytes(UTF_8)));
    }
    return builder.build().buffer();
  }

  private static ByteBuffer plain(long... offsets) {
    return messages(1, CompressionType.NONE, TimestampType.CREATE_TIME, offsets);
  }

  private static ByteBuffer log(ByteBuffer... parts) {
    ByteBuffer all = ByteBuffer.allocate(Stream.of(parts).mapToInt(ByteBuffer::remaining).sum());
    Stream.of(parts).forEach(part -> all.put(part.duplicate()));
    return all.flip();
  }

  private static BatchConverter.Result convert(long offset, ByteBuffer log) {
    BatchConverter.Result result =
        BatchConverter.convert(
            new FetchedBatches(log(log), List.of(), 1L << 50), offset, true, MirrorRules.SAFE);
    long next = offset;
    for (BatchConverter.Copy copy : result.copies()) {
      assertThat(BatchHeader.magic(copy.batch(), 0)).isEqualTo(BatchHeader.MAGIC_V2);
      assertThat(BatchHeader.baseOffset(copy.batch(), 0)).isEqualTo(next);
      next = BatchHeader.nextOffset(copy.batch(), 0);
    }
    assertThat(result.endOffset()).isEqualTo(next);
    return result;
  }

  /// What a consumer sees from an offset on, and the codec.
  private static List<String> seen(ByteBuffer log, long from) {
    List<String> lines = new ArrayList<>();
    for (RecordBatch batch : MemoryRecords.readableRecords(log.duplicate()).batches()) {
      batch.ensureValid();
      for (Record record : batch) {
        if (record.offset() >= from) {
          lines.add(
              "%s %s %s %s %s %s"
                  .formatted(
                      record.offset(),
                      record.timestamp(),
                      batch.timestampType() == TimestampType.LOG_APPEND_TIME,
                      batch.compressionType(),
                      record.hasKey() ? UTF_8.decode(record.key()) : null,
                      record.hasValue() ? record.value().hashCode() : null));
        }
      }
    }
    return lines;
  }

  private static List<String> seen(BatchConverter.Result result) {
    return seen(
        log(result.copies().stream().map(BatchConverter.Copy::batch).toArray(ByteBuffer[]::new)),
        0);
  }

  static Stream<Arguments> kinds() {
    return Stream.of(
            CompressionType.NONE, CompressionType.GZIP, CompressionType.SNAPPY, CompressionType.LZ4)
        .flatMap(
            codec ->
                Stream.of(
                    Arguments.of(0, codec, TimestampType.NO_TIMESTAMP_TYPE),
                    Arguments.of(1, codec, TimestampType.CREATE_TIME),
                    Arguments.of(1, codec, TimestampType.LOG_APPEND_TIME)));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aConsumerSeesTheSameRecordsFromEveryOffset(
      int magic, CompressionType codec, TimestampType type) {
    ByteBuffer[] parts = {
      messages(magic, codec, type, 100, 101, 102),
      messages(magic, codec, type, 105, 109, 110),
      plain(111, 113),
      BatchConverterTest.plain(4, 115, 116),
      messages(magic, codec, type, 120)
    };
    assertThat(seen(log(parts), 0)).hasSize(11);
    for (long offset = 98; offset <= 120; offset++) {
      // A broker begins with the batch that has the offset, or with the next one.
      ByteBuffer log = log(parts);
      for (RecordBatch batch : MemoryRecords.readableRecords(log.duplicate()).batches()) {
        log.position(log.position() + (batch.lastOffset() < offset ? batch.sizeInBytes() : 0));
      }
      BatchConverter.Result result = convert(offset, log);
      assertThat(result.fault()).isNull();
      assertThat(seen(result)).isEqualTo(seen(log(parts), offset));
      assertThat(result.endOffset()).isEqualTo(121);
    }
  }

  @Test
  void joinsSmallMessagesAndLeavesOutOneThatIsCutOff() {
    ByteBuffer log = plain(LongStream.range(0, 100).toArray());
    BatchConverter.Result result = convert(0, log.limit(log.limit() - 1));
    assertThat(result.copies())
        .singleElement()
        .extracting(BatchConverter.Copy::sourceEpoch)
        .isEqualTo(-1);
    assertThat(result.endOffset()).isEqualTo(99);
    assertThat(result.fault()).isNull();
  }

  @Test
  void splitsALargeWrapperAndMessagesThatAreFarApart() {
    MemoryRecordsBuilder builder = builder(1, CompressionType.LZ4, TimestampType.CREATE_TIME, 0);
    byte[] value = new byte[100_000];
    new Random(1).nextBytes(value);
    LongStream.range(0, 5).forEach(offset -> builder.append(offset, null, value));
    ByteBuffer log = log(builder.build().buffer(), plain(5), plain(6 + (1L << 30)));
    BatchConverter.Result result = convert(0, log);
    assertThat(seen(result)).hasSize(7).isEqualTo(seen(log, 0));
    assertThat(result.copies())
        .map(copy -> BatchHeader.recordCount(copy.batch(), 0))
        .containsExactly(2, 2, 1, 1, 0, 1);
  }

  @Test
  void keepsTheMessagesBeforeOneThatItCannotTrust() {
    ByteBuffer damaged = plain(2);
    damaged.put(damaged.limit() - 1, (byte) 0);
    MemoryRecordsBuilder bomb = builder(1, CompressionType.LZ4, TimestampType.CREATE_TIME, 2);
    bomb.append(0, null, new byte[33 << 20]);
    bomb.append(0, null, new byte[33 << 20]);
    ByteBuffer wrapper = messages(1, CompressionType.GZIP, TimestampType.CREATE_TIME, 2, 9);
    Map.of(
            "checksum", damaged,
            "out of order", plain(1),
            "64 MiB", bomb.build().buffer(),
            "message size", plain(2).putInt(BatchHeader.LENGTH, 3),
            "wrapper offset", wrapper.putLong(0, 3))
        .forEach(
            (fault, third) -> {
              BatchConverter.Result result = convert(0, log(plain(0, 1), third, plain(10)));
              assertThat(seen(result)).isEqualTo(seen(plain(0, 1), 0));
              assertThat(result.fault()).contains("offset 2", fault);
            });
  }
}
