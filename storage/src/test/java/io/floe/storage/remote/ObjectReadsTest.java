package io.floe.storage.remote;

import static io.floe.storage.StoreException.Category.DAMAGED;
import static io.floe.storage.StoreException.Category.IO;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.ObjectKey;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import io.floe.storage.TestLog;
import io.floe.testsupport.Waits;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// What reads of an object return.
class ObjectReadsTest extends ObjectFixture {
  private static final SegmentId ID = new SegmentId(1);

  private ObjectReads reads() {
    return new ObjectReads(bucket, 16 * MIB, Runnable::run);
  }

  /// Batches of all sizes, one of them larger than a block, whose timestamps mostly rise.
  private SegmentObject uploadMixed(Random random) throws Exception {
    return upload(
        seal(
            1,
            300,
            i ->
                TestLog.batch(
                    i == 150 ? MIB : random.nextInt(20_000),
                    i,
                    random.longs(1 + i % 3, 10L * i, 10L * i + 500).toArray())));
  }

  private static StoreException failure(ObjectReads reads, SegmentObject object, long offset) {
    return Waits.failureOf(
        reads.read(object, null, offset, object.endOffset(), MIB), StoreException.class);
  }

  @Test
  void returnsTheBatchesOfTheReplica() throws Exception {
    Random random = new Random(1);
    SegmentObject object = uploadMixed(random);
    ObjectReads reads = reads();

    for (long offset = 100; offset < object.endOffset(); offset++) {
      int maxBytes = random.nextInt(100_000);
      long end;
      try (LogSlice some = local.reads().read(ID, offset, object.endOffset(), 50_000)) {
        end = some.nextOffset();
      }
      try (LogSlice remote = Waits.get(reads.read(object, null, offset, end, maxBytes));
          LogSlice same = local.reads().read(ID, offset, remote.nextOffset(), 4 * MIB)) {
        assertThat(remote.nextOffset()).isBetween(offset + 1, end);
        assertThat(remote.asBuffer()).isEqualTo(same.asBuffer());
        int firstBytes = BatchHeader.sizeBytes(remote.asBuffer(), 0);
        assertThat(remote.sizeBytes()).isLessThanOrEqualTo(Math.max(maxBytes, firstBytes));
      }
    }
    assertThat(Waits.get(reads.producerState(object))).isEqualTo(PRODUCERS);
    assertThat(reads.pinnedBytes()).isZero();
  }

  @Test
  void findsTheRecordsThatTheReplicaFinds() throws Exception {
    Random random = new Random(2);
    SegmentObject object = uploadMixed(random);
    ObjectReads reads = reads();

    for (int i = 0; i < 200; i++) {
      long timestamp = random.nextInt(3_600);
      long from = i % 2 == 0 ? 0 : random.nextLong(100, object.endOffset());
      long end = i % 4 < 2 ? object.endOffset() : random.nextLong(from, object.endOffset());
      assertThat(Waits.get(reads.firstAtOrAfter(object, timestamp, from, end)))
          .as("%d in [%d, %d)", timestamp, from, end)
          .isEqualTo(Optional.ofNullable(local.reads().firstAtOrAfter(ID, timestamp, from, end)));
      assertThat(Waits.get(reads.maxTimestamp(object, from, end)))
          .as("[%d, %d)", from, end)
          .isEqualTo(Optional.ofNullable(local.reads().maxTimestamp(ID, from, end)));
    }
    assertThat(reads.pinnedBytes()).isZero();
  }

  @Test
  void findsARecordWithOneBlockThoughItsHeaderUnderstatesIt() throws Exception {
    ByteBuffer wrong = TestLog.batch(100, 1, 9_000);
    wrong.putLong(BatchHeader.MAX_TIMESTAMP, 5);
    wrong.putInt(BatchHeader.CRC, BatchHeader.computeCrc(wrong, 0, wrong.remaining()));
    SegmentObject object = upload(seal(1, 21, i -> i == 10 ? wrong : TestLog.batch(250_000, i, i)));
    ObjectReads reads = reads();
    bucket.requests.set(0);

    assertThat(Waits.get(reads.firstAtOrAfter(object, 9_001, 0, 121))).isEmpty();
    assertThat(bucket.requests).hasValue(0);
    assertThat(Waits.get(reads.firstAtOrAfter(object, 50, 0, 121))).contains(new Found(110, 9_000));
    assertThat(Waits.get(reads.maxTimestamp(object, 0, 121))).contains(new Found(110, 9_000));
    assertThat(bucket.requests).as("the footer and a block").hasValue(2);
  }

  @Test
  void reportsEveryFlippedBitAsDamage() throws Exception {
    SegmentObject object = upload(seal(1, 3, i -> TestLog.batch(5, i, 1)));

    for (long position = 0; position < Files.size(file(object)); position++) {
      flip(file(object), position);
      StoreException failure = failure(reads(), object, 100);
      flip(file(object), position);

      assertThat(failure.category()).as("position %d", position).isEqualTo(DAMAGED);
      assertThat(failure.readableFrom()).hasValue(103);
    }
  }

  @Test
  void losesOnlyTheDamagedBlockAndReadsItOnceItIsRepaired() throws Exception {
    SegmentObject object = upload(sealBlocks(1, 4));
    ObjectReads reads = reads();
    flip(file(object), MIB + 1_000);

    read(reads, object, 100).close();
    assertThat(failure(reads, object, 105).readableFrom()).hasValue(108);
    read(reads, object, 108).close();
    flip(file(object), MIB + 1_000);
    read(reads, object, 105).close();

    assertThat(reads.pinnedBytes()).isZero();
  }

  @Test
  void reportsAShortReplacedOrMissingObjectAsDamage() throws Exception {
    SegmentObject object = upload(sealBlocks(1, 1));
    SegmentObject other = upload(sealBlocks(2, 1));

    Files.write(file(object), Arrays.copyOf(Files.readAllBytes(file(object)), 1_000));
    assertThat(failure(reads(), object, 100).category()).isEqualTo(DAMAGED);
    Files.copy(file(other), file(object), StandardCopyOption.REPLACE_EXISTING);
    assertThat(failure(reads(), object, 100)).hasMessageContaining("of another segment");
    Files.delete(file(object));
    assertThat(failure(reads(), object, 100).readableFrom()).hasValue(104);
  }

  @Test
  void takesNeitherAnOutageNorAnEmptyMountPointForDamage() throws Exception {
    SegmentObject object = upload(sealBlocks(1, 1));
    ObjectReads reads = reads();

    bucket.isDown = true;
    assertThat(failure(reads, object, 100).category()).isEqualTo(IO);
    bucket.isDown = false;
    read(reads, object, 100).close();

    Files.delete(file(object));
    bucket.delete(ObjectKey.marker("c"));
    assertThat(failure(reads(), object, 100).category()).isEqualTo(IO);
  }
}
