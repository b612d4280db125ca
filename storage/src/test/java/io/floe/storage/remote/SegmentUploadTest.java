package io.floe.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.storage.OffsetRange;
import io.floe.storage.StoreException;
import io.floe.storage.TestLog;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SegmentUploadTest extends ObjectFixture {

  private static UploadSource with(
      UploadSource source, boolean isDamaged, UploadSource.Batches batches) {
    return new UploadSource(
        source.spec(), source.endOffset(), source.digest(), isDamaged, PRODUCERS, batches);
  }

  private static UploadSource.Batches without(UploadSource source, List<OffsetRange> damaged) {
    return (offset, end, maxBytes) -> {
      long limit = end;
      for (OffsetRange range : damaged) {
        if (range.contains(offset)) {
          throw new StoreException(StoreException.Category.DAMAGED, "lost")
              .readableFrom(range.to());
        }
        limit = range.from() > offset ? Math.min(limit, range.from()) : limit;
      }
      return source.batches().read(offset, limit, maxBytes);
    };
  }

  /// A slice with one flipped bit, as a bad memory cell would give it.
  private static LogSlice flipped(LogSlice slice) {
    try (slice) {
      ByteBuffer copy = ByteBuffer.allocate(slice.sizeBytes()).put(slice.asBuffer()).flip();
      copy.put(copy.limit() - 2, (byte) (copy.get(copy.limit() - 2) ^ 1));
      return new BlockSlice(copy, 0, Long.MAX_VALUE, Integer.MAX_VALUE, () -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Path> objects() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("bucket"))) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> !file.getParent().endsWith("clusters"))
          .toList();
    }
  }

  @Test
  void storesTheSegmentsBytesAndAFooterWithTwoRequests() throws Exception {
    UploadSource source = sealBlocks(1, 3);

    SegmentObject object = upload(source);

    byte[] log = Files.readAllBytes(directory.resolve("store/segments/00/1.log"));
    byte[] stored = Files.readAllBytes(file(object));
    assertThat(ByteBuffer.wrap(stored, 0, log.length)).isEqualTo(ByteBuffer.wrap(log));
    assertThat(object)
        .isEqualTo(
            new SegmentObject(
                object.key(),
                100,
                112,
                source.digest(),
                1,
                log.length,
                stored.length - log.length));
    assertThat(bucket.requests).hasValue(2);
  }

  @Test
  void refusesAReplicaThatDiffersFromItsSeal() throws Exception {
    UploadSource source = sealBlocks(1, 1);
    UploadSource other =
        new UploadSource(
            source.spec(), 104, source.digest() + 1, true, PRODUCERS, source.batches());
    UploadSource corrupt =
        with(source, false, (offset, end, max) -> flipped(source.batches().read(offset, end, max)));
    UploadSource longer =
        new UploadSource(source.spec(), 105, source.digest(), false, PRODUCERS, source.batches());

    assertThatThrownBy(() -> upload(other)).hasMessageContaining("the digest of its seal");
    assertThatThrownBy(() -> upload(corrupt)).hasMessageContaining("(CRC)");
    assertThatThrownBy(() -> upload(longer)).isInstanceOf(StoreException.class);
    assertThat(bucket.requests).hasValue(0);
  }

  @Test
  void storesNothingIfTheBytesChangeAfterTheirVerification() throws Exception {
    UploadSource source = seal(1, 1, _ -> TestLog.batch(100, 1, 1));
    AtomicInteger reads = new AtomicInteger();
    UploadSource changing =
        with(
            source,
            false,
            (offset, end, max) -> {
              LogSlice slice = source.batches().read(offset, end, max);
              return reads.getAndIncrement() == 0 ? slice : flipped(slice);
            });

    assertThatThrownBy(() -> upload(changing)).isInstanceOf(ObjectStoreException.class);
    assertThat(objects()).isEmpty();
  }

  @Test
  void failsIfTheStoreReturnsAnotherFooter() throws Exception {
    UploadSource source = sealBlocks(1, 1);
    bucket.beforeGet =
        () -> {
          try {
            Path object = objects().getFirst();
            flip(object, Files.size(object) - 1);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };

    assertThatThrownBy(() -> upload(source)).hasMessageContaining("differs from what was put");
  }

  @Test
  void recordsDamageOnlyIfTheMetadataKnowsOfIt() throws Exception {
    UploadSource source = seal(1, 20, i -> TestLog.batch(100, i, i));
    ObjectReads reads = new ObjectReads(bucket, 8 * MIB, Runnable::run);
    List<List<OffsetRange>> cases =
        List.of(
            List.of(
                new OffsetRange(100, 102), new OffsetRange(105, 109), new OffsetRange(119, 120)),
            List.of(new OffsetRange(100, 120)));

    for (List<OffsetRange> damaged : cases) {
      assertThatThrownBy(() -> upload(with(source, false, without(source, damaged))))
          .hasMessage("lost");
      SegmentObject object = upload(with(source, true, without(source, damaged)), damaged.size());

      for (long offset = 100; offset < 120; offset++) {
        long wanted = offset;
        var range = damaged.stream().filter(each -> each.contains(wanted)).findFirst();
        var read = reads.read(object, null, offset, 120, 1);
        if (range.isPresent()) {
          assertThat(Waits.failureOf(read, StoreException.class).readableFrom())
              .hasValue(range.get().to());
        } else {
          try (LogSlice slice = Waits.get(read)) {
            int number = (int) offset - 100;
            assertThat(slice.asBuffer())
                .isEqualTo(TestLog.stamped(TestLog.batch(100, number, number), offset));
          }
        }
      }
    }
    assertThat(reads.pinnedBytes()).isZero();
  }
}
