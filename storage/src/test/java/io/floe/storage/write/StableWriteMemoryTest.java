package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentStore;
import io.floe.storage.StableMemoryIo;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.log.AppendListener;
import io.floe.storage.log.EntryPosition;
import io.floe.storage.log.FramedLog;
import io.floe.storage.log.LogSettings;
import io.floe.testsupport.disk.Completions;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No memory changes while a write of it is in flight (ADR 0002).
class StableWriteMemoryTest {
  private static final StoreTuning TUNING =
      new StoreTuning(64 << 10, 30_000_000_000L, 32).withWriteBackNanos(0);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private final StableMemoryIo io = new StableMemoryIo(FileChannelIo.create(32));

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(StorageIo on) throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory), TUNING, () -> on);
  }

  @Test
  void theDetectorSeesAChange() throws Exception {
    try (io) {
      StorageFile file = io.open(directory.resolve("file"), StorageIo.Mode.CREATE, false);
      MemorySegment memory = AlignedMemory.allocate(Arena.ofAuto(), 16);
      io.write(file, 100, memory, 1);
      memory.asSlice(5, 1).fill((byte) 1);
      Completions.one(io);
      assertThat(io.violations).containsExactly(file.path() + " at byte 105");
    }
  }

  /// The sizes are written as one copy, and in place with a copy of the last block.
  @ParameterizedTest
  @ValueSource(ints = {100, 10_000, 300_000})
  void appendsDuringAWriteLeaveItsMemoryAlone(int valueBytes) throws Exception {
    ByteBuffer[] batches = {
      TestLog.batch(10, 1, 1), TestLog.batch(valueBytes, 2, 1), TestLog.batch(100, 3, 1)
    };
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, true));
      log.append(batches[0]);
      log.awaitDurable();
      // Holds the store's thread in the group's last write, that of the tail journal.
      Phaser held = new Phaser(2);
      io.duringWrite =
          file -> {
            if (!file.path().toString().endsWith(StoreLayout.LOG)) {
              held.arriveAndAwaitAdvance();
              held.arriveAndAwaitAdvance();
            }
          };
      try {
        log.append(batches[1]);
        held.awaitAdvanceInterruptibly(held.arrive(), 20, TimeUnit.SECONDS);
        log.append(batches[2]);
      } finally {
        held.forceTermination();
      }
      log.awaitDurable();
    }
    assertThat(io.violations).isEmpty();
    try (SegmentStore store = open(FileChannelIo.create(32));
        LogSlice slice = store.reads().read(new SegmentId(1), 0, 3, 1 << 20)) {
      assertThat(slice.asBuffer()).isEqualTo(TestLog.frame(0, batches));
    }
  }

  @Test
  void holdsForManyBusySegmentsAndTheirReplicaCopies() throws Exception {
    try (SegmentStore store = open(io)) {
      List<TestLog> logs = new ArrayList<>();
      for (int id = 1; id <= 8; id++) {
        logs.add(TestLog.open(store, TestLog.spec(id, 0, true)));
      }
      SegmentCopy copy = store.beginCopy(TestLog.spec(9, 0, false));
      ByteArrayOutputStream written = new ByteArrayOutputStream();
      for (int round = 0; round < 20; round++) {
        ByteBuffer batch = TestLog.batch(round % 2 == 0 ? 50_000 : 300, round, 1);
        written.write(TestLog.stamped(batch, round).array());
        for (TestLog log : logs) {
          log.append(batch);
        }
        copy.append(TestLog.stamped(batch, round)).toCompletableFuture().get();
      }
      copy.abort().toCompletableFuture().get();
      for (TestLog log : logs) {
        log.awaitDurable();
        store.seal(log.spec().id(), 20, new byte[0]).toCompletableFuture().get();
        Path file = new StoreLayout(directory).log(log.spec().id());
        assertThat(file).hasBinaryContent(written.toByteArray());
      }
    }
    assertThat(io.violations).isEmpty();
  }

  @Test
  void holdsForTheFramedLog() throws Exception {
    List<EntryPosition> durable = new ArrayList<>();
    AppendListener listener =
        new AppendListener() {
          @Override
          public void onDurable(EntryPosition position) {
            durable.add(position);
          }

          @Override
          public void onFailed(StoreException failure) {
            throw new AssertionError(failure);
          }
        };
    LogSettings settings = new LogSettings(64 << 10, 16 << 10, 16 << 10, 1);
    try (io;
        FramedLog log = FramedLog.open(directory, io, settings, (position, entry) -> {})) {
      for (int i = 0; i < 40; i++) {
        log.append(TestLog.batch(3_000, i, 1).array(), listener);
      }
      log.commit();
    }
    assertThat(durable).hasSize(40);
    assertThat(io.violations).isEmpty();
  }
}
