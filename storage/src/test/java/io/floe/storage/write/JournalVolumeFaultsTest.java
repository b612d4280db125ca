package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.Transfer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A store with its journal on another volume, while one of the two is full, hangs or is remounted.
class JournalVolumeFaultsTest {
  private static final StoreTuning TUNING = new StoreTuning(64 << 10, 3_600_000_000_000L, 16);

  @TempDir(factory = MemoryDirectory.class)
  Path root;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(String journals, StoreTuning tuning, StorageIo io)
      throws StoreException {
    return SegmentStores.open(
        StoreSettings.of(root.resolve("data")), tuning, () -> io, root.resolve(journals));
  }

  private FaultyIo faulty() {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(16), root.resolve("attic"), 1);
    io.bootId("the same boot");
    return io;
  }

  private boolean isOn(String volume, Path path) {
    return path.startsWith(root.resolve(volume));
  }

  private StorageIo withRemounted(String volume, FaultyIo io) {
    return new ForwardingIo(io) {
      @Override
      public String mountId(Path directory) {
        return root.relativize(directory).getName(0) + (isOn(volume, directory) ? "-2" : "-1");
      }
    };
  }

  @ParameterizedTest
  @CsvSource({
    "none, wal, false",
    "data, wal, true",
    "wal, wal, true",
    "none, moved, false",
    "wal, moved, true"
  })
  void unsyncedRecordsAreInDoubtIfEitherVolumeWasRemounted(
      String remounted, String journals, boolean isInDoubt) throws Exception {
    SegmentSpec spec = TestLog.spec(1);
    FaultyIo io = faulty();
    try (SegmentStore store = open("wal", TUNING, withRemounted("none", io))) {
      TestLog.open(
              store,
              new SegmentSpec(
                  spec.id(), spec.partition(), spec.baseOffset(), spec.epoch(), false, true))
          .appendOneByOne(3, 10);
      io.cutPower();
    }
    try (SegmentStore store = open(journals, TUNING, withRemounted(remounted, faulty()))) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(103);
      assertThat(store.recovered().getFirst().inDoubt().isEmpty()).isNotEqualTo(isInDoubt);
    }
  }

  /// The journal's volume copies on write. Once it is full, only its own reserve makes room.
  private final class CopyOnWriteJournal extends ForwardingIo {
    final Set<Path> reserves = ConcurrentHashMap.newKeySet();
    volatile boolean isFull;

    CopyOnWriteJournal(FaultyIo io) {
      super(io);
      io.add(
          Fault.failIf(
              transfer ->
                  transfer.kind() == Transfer.Kind.WRITE
                      && isOn("wal", transfer.path())
                      && isFull
                      && !reserves.isEmpty(),
              Errno.ENOSPC));
    }

    @Override
    public boolean overwritesInPlace(Path directory) {
      return !isOn("wal", directory);
    }

    /// It looks ample until a write has found it full.
    @Override
    public long usableBytes(Path directory) {
      return isOn("wal", directory) && isFull && reserves.isEmpty() ? 0 : 1L << 40;
    }

    @Override
    public boolean allocate(StorageFile file, long from, long to) {
      if (isOn("wal", file.path())) {
        reserves.add(file.path());
      }
      return true;
    }

    @Override
    public void close(StorageFile file) {
      reserves.remove(file.path());
      super.close(file);
    }
  }

  @Test
  void aFullVolumeThatCopiesOnWriteTakesWhatWasAdmittedAndRefusesTheRest() throws Exception {
    CopyOnWriteJournal io = new CopyOnWriteJournal(faulty());
    try (SegmentStore store = open("wal", TUNING, io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.appendOneByOne(1, 10);
      assertThat(io.reserves).hasSize(1);
      io.isFull = true;
      log.appendOneByOne(1, 10);
      assertThat(log.reserve(100)).isEqualTo(OpenSegment.Space.NO_SPACE);
      assertThat(store.shortage()).contains(store.journalDirectory().toString());

      io.isFull = false;
      do {
        log.awaitSpaceNotice();
      } while (store.shortage() != null);
      log.appendOneByOne(1, 10);
    }
    assertThat(io.reserves).isEmpty();
  }

  @Test
  void aFullVolumeThatOverwritesInPlaceKeepsTakingAppends() throws Exception {
    open("wal", TUNING, faulty()).close();
    FaultyIo io = faulty();
    io.add(
        Fault.failIf(
            transfer ->
                transfer.kind() == Transfer.Kind.WRITE
                    && isOn("wal", transfer.path())
                    && (transfer.position() >= TUNING.journalBytes()
                        || !transfer.path().toString().endsWith(".journal")),
            Errno.ENOSPC));
    try (SegmentStore store = open("wal", TUNING, io)) {
      TestLog.open(store, TestLog.spec(1)).appendOneByOne(100, 1_000);
    }
    try (SegmentStore store = open("wal", TUNING, faulty())) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "wal"})
  void aProbeIsOverdueWhileEitherVolumeHangs(String volume) throws Exception {
    HeldIo io = new HeldIo(FileChannelIo.create(16));
    try (SegmentStore store = open("wal", new StoreTuning(64 << 10, 1, 16), io)) {
      try {
        io.hold(operation -> isOn(volume, operation.file()));
        io.awaitHeld(_ -> true);
        Waits.await().until(store::isProbeOverdue);
      } finally {
        io.release();
      }
      Waits.await().until(() -> !store.isProbeOverdue());
    }
  }
}
