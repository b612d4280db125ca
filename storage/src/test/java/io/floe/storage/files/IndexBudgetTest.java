package io.floe.storage.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.write.SegmentTail;
import io.floe.testsupport.Waits;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexBudgetTest {
  private static final long NEVER = 3_600_000_000_000L;
  private static final int INTERVAL_BYTES = 64;
  private static final int FRAME_BATCHES = 4_096;

  @Test
  void thinsTheIndexOfASegmentThatIsNeverIdle(@TempDir Path directory) throws Exception {
    StoreSettings settings =
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            8 << 20,
            16 << 20,
            16 << 20,
            16,
            INTERVAL_BYTES,
            64 << 10,
            2);
    try (SegmentStore store =
        SegmentStores.open(
            settings, new StoreTuning(4 << 20, NEVER, 32), () -> FileChannelIo.create(32))) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      ByteBuffer[] batches = new ByteBuffer[FRAME_BATCHES];
      Arrays.fill(batches, TestLog.batch(1, 1, 1));
      for (int i = 0; i <= IndexBudget.ENTRIES_MAX; i += FRAME_BATCHES) {
        log.append(TestLog.frame(log.segment().endOffset(), batches));
      }
      log.awaitDurable();
      SparseIndex index = ((SegmentTail) log.segment()).index();
      Waits.eventually(() -> index.size() < FRAME_BATCHES);
      try (LogSlice slice = store.reads().read(new SegmentId(1), 300_001, 300_002, 1 << 20)) {
        assertThat(slice.asBuffer()).isEqualTo(TestLog.stamped(batches[0], 300_001));
      }
    }
  }
}
