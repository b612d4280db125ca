package io.floe.storage.compaction;

import static io.floe.storage.compaction.TestSegment.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.BareDataFile;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.inspect.SegmentInspection;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the store does with the output of a rewrite.
class RewrittenSegmentTest {
  private static final int GIB = 1 << 30;
  private static final long FAR = 106L + 2L * GIB;
  private static final long END = FAR + 10;
  private static final SegmentId ID = new SegmentId(1);
  private static final SegmentSpec SPEC =
      SegmentSpec.rewritten(ID, TestLog.spec(1).partition(), 100, 3);

  /// Records at 100, 104, 105 and [#FAR] + 2, in three epochs that are all above the segment's.
  private static final TestSegment OUTPUT =
      TestSegment.of(
          1,
          batch(100, 4, "a=1"),
          sparse(101, batch(104, 5, "b=1", "c=1")),
          TestSegment.empty(106, 6, GIB),
          TestSegment.empty(106L + GIB, 6, GIB),
          sparse(FAR, batch(FAR + 2, 6, "d=1")),
          TestSegment.empty(FAR + 3, 6, 7));

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private static ByteBuffer sparse(long baseOffset, ByteBuffer batch) {
    BatchBuilder builder =
        new BatchBuilder(Compression.NONE, 0).begin(baseOffset).epoch(BatchHeader.epoch(batch, 0));
    for (RecordCursor record = new BatchReader(1).open(batch, 0); record.next(); ) {
      builder.copy(record);
    }
    return builder.build();
  }

  private StoreLayout layout() {
    return new StoreLayout(directory.resolve("store"));
  }

  private SegmentStore open(StorageIo io) throws StoreException {
    // An index entry for about every second batch.
    StoreSettings settings =
        new StoreSettings(
            layout().directory(),
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            1 << 20,
            16 << 20,
            64,
            100,
            32 << 10,
            2);
    return SegmentStores.open(settings, new StoreTuning(64 << 10, 30_000_000_000L, 32), () -> io);
  }

  private SegmentStore open() throws StoreException {
    return open(FileChannelIo.create(32));
  }

  private static void install(SegmentStore store) {
    SegmentCopy copy = store.beginCopy(SPEC);
    OUTPUT.batches().forEach(batch -> copy.append(batch).toCompletableFuture().join());
    copy.finish(END, OUTPUT.digest(), TestLog.TABLE).toCompletableFuture().join();
  }

  private static void checkReads(SegmentStore store) throws Exception {
    SegmentReads reads = store.reads();
    for (ByteBuffer batch : OUTPUT.batches()) {
      for (long offset :
          List.of(BatchHeader.baseOffset(batch, 0), BatchHeader.nextOffset(batch, 0) - 1)) {
        try (LogSlice slice = reads.read(ID, offset, END, 1)) {
          assertThat(slice.asBuffer()).isEqualTo(batch);
          assertThat(slice.nextOffset()).isEqualTo(BatchHeader.nextOffset(batch, 0));
        }
      }
    }
    assertThat(reads.digestAt(ID, END)).isEqualTo(OUTPUT.digest());
    assertThat(reads.visitHeaders(ID, 100, END, header -> {})).isEqualTo(END);
    SegmentReads.Found last = new SegmentReads.Found(FAR + 2, FAR + 1_002);
    assertThat(reads.firstAtOrAfter(ID, 1_101, END)).isEqualTo(new SegmentReads.Found(104, 1_104));
    assertThat(reads.firstAtOrAfter(ID, 0, 107, END)).isEqualTo(last);
    assertThat(reads.firstAtOrAfter(ID, 0, FAR + 3, END)).isNull();
    assertThat(reads.maxTimestamp(ID, END)).isEqualTo(last);
    // An empty batch must not pass for a header with a wrong timestamp.
    assertThat(reads.summary(ID).maxTimestamp()).isEqualTo(last.timestamp());
  }

  private static ScrubResult scrub(SegmentStore store) {
    return store.verify(ID, Long.MAX_VALUE).toCompletableFuture().join();
  }

  @Test
  void isServedAndScrubbedAfterAPowerLoss() throws Exception {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic"), 1);
    try (SegmentStore store = open(io)) {
      install(store);
      checkReads(store);
      io.cutPower();
    }
    io.close();
    io.applyPowerLoss(PowerLoss.everythingUnsynced());
    try (SegmentStore store = open()) {
      checkReads(store);
      assertThat(scrub(store)).isInstanceOf(ScrubResult.Healthy.class);
      assertThat(store.producerState(ID).toCompletableFuture().join()).isEqualTo(TestLog.TABLE);
    }
    List<Integer> records = new ArrayList<>();
    SegmentInspection.Report report =
        new SegmentInspection()
            .inspect(layout().log(ID), (batch, bytes) -> records.add(batch.records()));
    assertThat(report.isSound()).isTrue();
    assertThat(report.identity())
        .isEqualTo(new SegmentInspection.Identity(ID, SPEC.partition(), 3, true));
    assertThat(records).containsExactly(1, 2, 0, 0, 1, 0);
  }

  @Test
  void isServedWithoutItsFooterUnlessAnEpochFalls() throws Exception {
    try (SegmentStore store = open()) {
      install(store);
    }
    Files.delete(layout().footer(ID));
    try (SegmentStore store = open()) {
      checkReads(store);
    }
    setSecondEpoch(7);
    assertThatThrownBy(() -> BareDataFile.rebuildFooter(ID, layout().log(ID), 100))
        .hasMessageContaining("EPOCH");
  }

  @Test
  void theScrubFindsADamagedEpoch() throws Exception {
    for (int epoch : List.of(2, 6)) {
      try (SegmentStore store = open()) {
        install(store);
        setSecondEpoch(epoch);
        assertThat(scrub(store))
            .isInstanceOfSatisfying(
                ScrubResult.Damaged.class,
                damaged -> assertThat(damaged.ranges()).anyMatch(range -> range.contains(101)));
      }
    }
  }

  @Test
  void theScrubAllowsNoRisingEpochInAnOrdinarySegment() throws Exception {
    TestSegment ordinary = TestSegment.of(1, batch(100, 4, "a=1"), batch(101, 4, "b=1"));
    try (SegmentStore store = open()) {
      SegmentCopy copy = store.beginCopy(new SegmentSpec(ID, SPEC.partition(), 100, 4, false));
      copy.append(ordinary.whole()).toCompletableFuture().join();
      copy.finish(102, ordinary.digest(), TestLog.TABLE).toCompletableFuture().join();
      setSecondEpoch(5);
      assertThat(scrub(store))
          .isInstanceOfSatisfying(
              ScrubResult.Damaged.class,
              damaged -> assertThat(damaged.problem()).contains("EPOCH"));
    }
  }

  private void setSecondEpoch(int epoch) throws IOException {
    try (FileChannel file = FileChannel.open(layout().log(ID), StandardOpenOption.WRITE)) {
      file.write(
          ByteBuffer.allocate(4).putInt(0, epoch),
          OUTPUT.batches().getFirst().remaining() + BatchHeader.EPOCH);
    }
  }

  @Test
  void epochsMayRiseOnlyInARewrittenSegmentAndNeverFall() throws Exception {
    try (SegmentStore store = open()) {
      SegmentCopy ordinary =
          store.beginCopy(new SegmentSpec(new SegmentId(2), SPEC.partition(), 100, 4, false));
      assertThatThrownBy(() -> ordinary.append(OUTPUT.whole()).toCompletableFuture().join())
          .hasMessageContaining("offset 101 is not valid: EPOCH");
      SegmentCopy rewritten = store.beginCopy(SPEC);
      rewritten.append(batch(100, 5, "a=1")).toCompletableFuture().join();
      assertThatThrownBy(() -> rewritten.append(batch(101, 4, "b=1")).toCompletableFuture().join())
          .hasMessageContaining("offset 101 is not valid: EPOCH");
    }
  }

  @Test
  void scratchFilesAreRemovedWhenTheStoreOpens() throws Exception {
    Path scratch;
    try (SegmentStore store = open()) {
      scratch = Cleaner.scratchDirectory(store);
    }
    assertThat(scratch).doesNotExist();
    Files.createFile(Files.createDirectory(scratch).resolve("left.tmp"));
    open().close();
    assertThat(scratch).isEmptyDirectory();
  }
}
