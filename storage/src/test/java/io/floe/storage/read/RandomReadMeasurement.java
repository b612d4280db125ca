package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The cost of reading one small batch at a random offset of sealed, cached segments. Run it with
/// `mvn test -pl storage -am -Dtest=RandomReadMeasurement -Dsurefire.failIfNoSpecifiedTests=false`.
class RandomReadMeasurement {
  private static final int READS = 100_000;

  @TempDir Path directory;

  /// An entry for each of 4,096 batches makes a footer as large as that of a segment of 64 MiB.
  @ParameterizedTest
  @CsvSource({"64, 16384", "64, 64", "1024, 64"})
  void readsOneBatchAtATime(int segments, int indexIntervalBytes) throws Exception {
    TestLogging.quiet();
    int batches = 4_096;
    StoreSettings settings =
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            1 << 20,
            16 << 20,
            2_048,
            indexIntervalBytes,
            64 << 20,
            2);
    ByteBuffer batch = TestLog.batch(100, 1, 1);
    try (SegmentStore store =
        SegmentStores.open(settings, StoreTuning.DEFAULT, () -> FileChannelIo.create(64))) {
      for (int id = 1; id <= segments; id++) {
        TestLog log = TestLog.open(store, TestLog.spec(id, 0, false));
        for (int i = 0; i < batches; i++) {
          log.append(batch);
        }
        log.awaitDurable();
        store.seal(new SegmentId(id), batches, TestLog.TABLE).toCompletableFuture().join();
      }
      Random random = new Random(1);
      long nanos = 0;
      for (int round = 0; round < 2; round++) {
        nanos = -System.nanoTime();
        for (int i = 0; i < READS; i++) {
          SegmentId id = new SegmentId(1 + random.nextInt(segments));
          int offset = random.nextInt(batches);
          try (LogSlice slice = store.reads().read(id, offset, batches, 1)) {
            assertThat(BatchHeader.baseOffset(slice.asBuffer(), 0)).isEqualTo(offset);
          }
        }
        nanos += System.nanoTime();
      }
      System.out.printf(
          "RESULT %d segments, index interval %d: %.1f us a read%n",
          segments, indexIntervalBytes, nanos / 1e3 / READS);
    }
  }
}
