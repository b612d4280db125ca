package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.Errno;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A sector that the disk cannot read.
class UnreadableBlockTest {
  private static final StoreTuning TUNING = new StoreTuning(64 << 10, 30_000_000_000L, 16);
  private static final SegmentId ID = new SegmentId(1);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(FaultyIo io) throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory.resolve("store")), TUNING, () -> io);
  }

  private FaultyIo disk(String attic) {
    return FaultyIo.around(FileChannelIo.create(16), directory.resolve(attic), 1);
  }

  /// Batches of 3,000 bytes at offsets 100 to 109, each a group of its own; nothing is sealed.
  private void make() throws Exception {
    try (SegmentStore store = open(disk("attic-0"))) {
      TestLog log = TestLog.open(store, TestLog.spec(ID.value()));
      for (int i = 0; i < 10; i++) {
        log.append(TestLog.batch(3_000, i, 10 + i));
        log.awaitDurable();
      }
    }
  }

  private static Fault unreadable(long from, long to, int times) {
    AtomicInteger left = new AtomicInteger(times);
    return Fault.failIf(
        t ->
            t.kind() == Transfer.Kind.READ
                && t.path().endsWith("1.log")
                && t.position() < to
                && t.position() + t.sizeBytes() > from
                && left.getAndDecrement() > 0,
        Errno.EIO);
  }

  @Test
  void takesItsRecordsForDamagedAndKeepsTheOthers() throws Exception {
    make();
    FaultyIo io = disk("attic-1");
    io.add(unreadable(8_192, 12_288, Integer.MAX_VALUE));
    try (SegmentStore store = open(io)) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(110);
      assertThat(found.inDoubt().to()).isEqualTo(found.inDoubt().from());
      assertThat(found.damaged()).containsExactly(new OffsetRange(102, 105));
      try (LogSlice slice = store.reads().read(ID, 105, 110, 1 << 20)) {
        assertThat(slice.nextOffset()).isEqualTo(110);
      }
    }
  }

  /// In doubt it would count as short, and what was acknowledged would be cut off.
  @Test
  void doesNotDoubtTheLastGroupThatMayHaveBeenAcknowledged() throws Exception {
    make();
    FaultyIo io = disk("attic-1");
    io.add(unreadable(24_576, 28_672, Integer.MAX_VALUE));
    try (SegmentStore store = open(io)) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(110);
      assertThat(found.damaged()).isNotEmpty();
      assertThat(found.damaged().getLast().to()).isEqualTo(110);
    }
  }

  @Test
  void hasTheLastBlockFromTheJournal() throws Exception {
    make();
    FaultyIo io = disk("attic-1");
    // A disk replaces a bad sector when it is written.
    Fault badSector = unreadable(28_672, 1 << 20, Integer.MAX_VALUE);
    AtomicBoolean isWritten = new AtomicBoolean();
    io.add(
        transfer -> {
          if (transfer.kind() == Transfer.Kind.WRITE && transfer.path().endsWith("1.log")) {
            isWritten.set(true);
          }
          return isWritten.get() ? OptionalInt.empty() : badSector.resultFor(transfer);
        });
    try (SegmentStore store = open(io)) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(110);
      assertThat(store.recovered().getFirst().damaged()).isEmpty();
    }
  }

  @Test
  void forgivesAnErrorThatPasses() throws Exception {
    make();
    FaultyIo io = disk("attic-1");
    io.add(unreadable(0, 1 << 20, 2));
    try (SegmentStore store = open(io)) {
      assertThat(store.recovered().getFirst().damaged()).isEmpty();
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(110);
    }
  }

  /// The kernel answers EIO for an address at which this process has no memory.
  @Test
  void isServedByOthersAfterTheFirstReadThatFailed() {
    StoredSegment segment =
        new StoredSegment(
            ID, Path.of("/proc/self/mem"), new TailCache(new ChunkPool(1 << 20, 0, () -> 0)));
    assertThat(segment.pin()).isTrue();
    try (FileSlice slice = new FileSlice(segment, 4_096, 100, 1)) {
      assertThat(segment.isUnreadable(0, 1 << 20)).isFalse();
      assertThatThrownBy(slice::asBuffer).isInstanceOf(IOException.class);
      assertThat(segment.isUnreadable(4_100, 5_000)).isTrue();
      assertThat(List.of(segment.isUnreadable(0, 4_096), segment.isUnreadable(4_196, 5_000)))
          .containsOnly(false);
    }
  }
}
