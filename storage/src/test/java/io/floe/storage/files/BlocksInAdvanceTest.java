package io.floe.storage.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.Transfer;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Blocks that a file was given and nobody wrote, found by whoever comes next.
class BlocksInAdvanceTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final int BATCH_BYTES = 100_000;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(FaultyIo io) throws StoreException {
    StoreTuning tuning = new StoreTuning(1 << 20, 30_000_000_000L, 16);
    return SegmentStores.open(StoreSettings.of(directory.resolve("store")), tuning, () -> io);
  }

  private FaultyIo disk(String attic) {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(16), directory.resolve(attic), 1);
    io.shareSyncs();
    return io;
  }

  @Test
  void areNotTakenForWrittenAfterARestart() throws Exception {
    try (SegmentStore store = open(disk("attic-1"))) {
      TestLog log = TestLog.open(store, TestLog.spec(ID.value()));
      assertThat(log.reserve(BATCH_BYTES)).isEqualTo(OpenSegment.Space.READY);
      log.segment().giveBack();
    }
    FaultyIo io = disk("attic-2");
    AtomicInteger syncs = new AtomicInteger();
    io.add(
        transfer -> {
          if (transfer.kind() == Transfer.Kind.SYNC && transfer.path().endsWith("1.log")) {
            syncs.incrementAndGet();
          }
          return OptionalInt.empty();
        });
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.resume(store, TestLog.spec(ID.value()));
      for (int i = 0; i < 4; i++) {
        int before = syncs.get();
        log.append(TestLog.batch(BATCH_BYTES, i, 10 + i));
        log.awaitDurable();
        assertThat(syncs.get()).as("syncs of the file for group " + i).isGreaterThan(before);
      }
    }
  }
}
