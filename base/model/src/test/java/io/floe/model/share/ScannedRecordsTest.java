package io.floe.model.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.transaction.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScannedRecordsTest {
  private static List<Long> offsets(ScannedRecords scanned) {
    return IntStream.range(0, scanned.size()).mapToObj(scanned::offset).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leavesOutMarkersAbortedBatchesAndCompactedOffsets(boolean hashesKeys) {
    ScannedRecords scanned = new ScannedRecords(1, 99, hashesKeys);
    scanned.add(
        Batches.join(
            Batches.of(0, "abc"),
            Batches.transactional(3, 5, "ab"),
            Batches.transactional(5, 6, "a"),
            Batches.marker(6, 5),
            Batches.marker(7, 6),
            Batches.compacted(Batches.of(8, "abcd"), offset -> offset == 9 || offset == 10),
            Batches.compacted(Batches.of(20, "ab"), offset -> false)),
        List.of(new AbortedTransaction(5, 3, 6)));

    assertThat(offsets(scanned)).containsExactly(1L, 2L, 5L, 9L, 10L);
    assertThat(IntStream.range(0, 5).mapToObj(scanned::endsBatch))
        .containsExactly(false, true, true, false, true);
    assertThat(scanned.nextOffset()).isEqualTo(22);
  }

  @ParameterizedTest
  @CsvSource({"false, 2", "true, 2", "false, 3", "true, 3"})
  void aFullScanSaysNothingAboutLaterRecords(boolean hashesKeys, int recordsMax) {
    ScannedRecords scanned = new ScannedRecords(0, recordsMax, hashesKeys);
    scanned.add(Batches.join(Batches.of(0, "abc"), Batches.of(3, "abc")), List.of());
    scanned.skipTo(6);

    assertThat(scanned.nextOffset()).isEqualTo(recordsMax);
    assertThat(scanned.endsBatch(recordsMax - 1)).isEqualTo(recordsMax == 3);
  }

  @Test
  void takesARecordOnceFromOverlappingReads() {
    ScannedRecords scanned = new ScannedRecords(0, 9, false);
    scanned.add(Batches.of(0, "ab"), List.of());
    scanned.add(Batches.join(Batches.of(0, "ab"), Batches.of(2, "c")), List.of());

    assertThat(offsets(scanned)).containsExactly(0L, 1L, 2L);
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void hashesKeysWhateverTheCompression(Compression compression) {
    ScannedRecords scanned = new ScannedRecords(0, 9, true);
    BatchBuilder emptyKey = Batches.builder(1, compression).append(0, ByteBuffer.allocate(0), null);
    scanned.add(Batches.join(Batches.of(0, "a"), Batches.of(emptyKey, "ab-")), List.of());

    assertThat(scanned.key(2)).isEqualTo(scanned.key(0));
    assertThat(scanned.key(4)).isEqualTo(ScannedRecords.NO_KEY);
    assertThat(IntStream.range(1, 5).mapToObj(scanned::key)).doesNotHaveDuplicates();
  }

  static Stream<ByteBuffer> damagedBatches() {
    return Stream.of(
        Batches.withWrongCrc(Batches.of(2, "abc")),
        Batches.withInvalidLastRecord(Batches.of(2, "abc")),
        Batches.of(2, "abc").putShort(BatchHeader.ATTRIBUTES, (short) 0x30), // Like a marker.
        Batches.of(2, "abc").putInt(BatchHeader.LENGTH, -1),
        Batches.of(2, "abc").putInt(BatchHeader.LENGTH, Integer.MAX_VALUE),
        Batches.of(2, "abc").limit(BatchHeader.SIZE_BYTES + 1),
        Batches.of(2, "abc").limit(5));
  }

  @ParameterizedTest
  @MethodSource("damagedBatches")
  void stopsBeforeADamagedBatch(ByteBuffer damaged) {
    ScannedRecords scanned = new ScannedRecords(0, 9, true);

    assertThatThrownBy(() -> scanned.add(Batches.join(Batches.of(0, "ab"), damaged), List.of()))
        .isInstanceOf(InvalidBatchException.class);
    assertThat(offsets(scanned)).containsExactly(0L, 1L);
    assertThat(scanned.nextOffset()).isEqualTo(2);
  }
}
