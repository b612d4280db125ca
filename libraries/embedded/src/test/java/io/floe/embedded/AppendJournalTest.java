package io.floe.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// What a crash leaves in the append journal, and what the next opening makes of it.
final class AppendJournalTest {
  private static final SegmentSpec SEGMENT =
      new SegmentSpec(
          new SegmentId(7), new PartitionId(new TopicId(new UUID(1, 2)), 0), 0, 3, false, true);

  /// Format version 1: the header, and a slab with the records 0 and 1. Never edit them.
  private static final String HEADER = "4641504a000000016f1da6468455b137";

  private static final String SLAB =
      "000000000000000793254a89c8e868840000000000000000000000400000000302456d093600000000000000"
          + "000000000003e800000000000003e8ffffffffffffffffffffffffffff000000011c00000001107265636f72"
          + "642030000000000000000007c451aa31cc914e8c000000000000000100000040000000030256cf9141000000"
          + "00000000000000000003e800000000000003e8ffffffffffffffffffffffffffff000000011c000000011072"
          + "65636f7264203100";

  @TempDir Path directory;
  private boolean isMapped = true;

  private static ByteBuffer batch(long offset) {
    return batchOf(("record " + offset).getBytes(UTF_8));
  }

  private static ByteBuffer batchOf(byte[] value) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 1 << 20);
    builder.begin(0);
    builder.append(1_000, null, ByteBuffer.wrap(value));
    return builder.build();
  }

  private Path file() {
    return directory.resolve(AppendJournal.NAME);
  }

  private AppendJournal create() {
    return Objects.requireNonNull(AppendJournal.tryCreate(directory, isMapped));
  }

  private SegmentStore openStore() throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory));
  }

  /// Leaves a store whose segment has room, and the first records.
  private void store(int records) throws StoreException {
    try (SegmentStore store = openStore()) {
      Lane lane = new Lane(store, SEGMENT, null);
      for (int offset = 0; offset < records; offset++) {
        Lane.await(lane.append(batch(offset), 1));
      }
      Lane.await(lane.flushed());
    }
  }

  private void journal(long... offsets) {
    try (AppendJournal journal = create()) {
      AppendJournal.Slab slab = journal.take();
      for (long offset : offsets) {
        assertThat(journal.tryPut(slab, SEGMENT, batch(offset), offset)).isTrue();
      }
    }
  }

  private void assertReplayEndsAt(int end) throws Exception {
    try (SegmentStore store = openStore()) {
      assertThat(JournalReplay.run(store, store.recovered()).getFirst().endOffset()).isEqualTo(end);
    }
    assertThat(file()).doesNotExist();
    try (SegmentStore store = openStore()) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(end);
      for (int offset = 0; offset < end; offset++) {
        try (LogSlice slice = store.reads().read(SEGMENT.id(), offset, offset + 1, 1)) {
          assertThat(UTF_8.decode(slice.asBuffer()).toString()).contains("record " + offset);
        }
      }
    }
  }

  private void writeVersionOne(int version) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(2 * AppendJournal.SLAB_BYTES);
    bytes.put(HexFormat.of().parseHex(HEADER)).putInt(4, version);
    bytes.put(AppendJournal.SLAB_BYTES, HexFormat.of().parseHex(SLAB));
    Files.write(file(), bytes.array());
  }

  @Test
  void replaysWhileOnlyTheReserveIsLeft() throws Exception {
    store(2);
    journal(2, 3);
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(directory), new LowSpaceIo())) {
      assertThat(store.shortage()).isNotNull();
      assertThat(JournalReplay.run(store, store.recovered()).getFirst().endOffset()).isEqualTo(4);
    }
  }

  @Test
  void aBatchThatTheFileDoesNotTakeWaitsForTheStore() {
    isMapped = false;
    AppendJournal journal = create();
    JournaledBatches batches = new JournaledBatches(journal, SEGMENT);
    journal.close();
    assertThat(batches.tryAdd(batch(0), 0, 1, 0)).isFalse();
    assertThat(batches.endOffset()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replaysWhatTheStoreLacksUpToTheFirstGap(boolean isMapped) throws Exception {
    this.isMapped = isMapped;
    store(2);
    journal(1, 2, 3, 5);
    Logger logger = (Logger) LoggerFactory.getLogger(JournalReplay.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    logger.addAppender(events);
    try {
      assertReplayEndsAt(4);
    } finally {
      logger.detachAppender(events);
    }
    assertThat(events.list).anyMatch(event -> event.getMessage().contains("lacks a batch"));
  }

  @Test
  void aChangedByteAnywhereInAnEntryDropsItAndWhatFollows() throws Exception {
    journal(0, 1, 2);
    byte[] bytes = Arrays.copyOf(Files.readAllBytes(file()), AppendJournal.SLAB_BYTES + 1024);
    int entryBytes = AppendJournal.ENTRY_HEADER_BYTES + batch(0).remaining();
    for (int i = 0; i < entryBytes; i++) {
      byte[] changed = bytes.clone();
      changed[AppendJournal.SLAB_BYTES + entryBytes + i] ^= 1;
      Files.write(file(), changed);
      assertThat(AppendJournal.read(directory))
          .as("byte %d", i)
          .containsOnlyKeys(new AppendJournal.Place(SEGMENT.id(), SEGMENT.epoch(), 0));
    }
  }

  @Test
  void takesNoBatchThatACrashCouldLeaveBehindAGap() {
    try (AppendJournal journal = create()) {
      JournaledBatches batches = new JournaledBatches(journal, SEGMENT);
      assertThat(batches.tryAdd(batch(0), 0, 1, 0)).isTrue();
      assertThat(batches.tryAdd(batchOf(new byte[AppendJournal.SLAB_BYTES]), 1, 2, 0)).isFalse();
      assertThat(batches.tryAdd(batch(2), 2, 3, 1)).as("before the store has record 1").isFalse();
      assertThat(batches.tryAdd(batch(3), 3, 4, 3)).isTrue();
    }
  }

  @Test
  void reusesASlabOnlyWhenTheStoreHasWrittenIt() {
    ByteBuffer large = batchOf(new byte[AppendJournal.SLAB_BYTES / 2]);
    try (AppendJournal journal = create()) {
      JournaledBatches batches = new JournaledBatches(journal, SEGMENT);
      int end = 0;
      while (batches.tryAdd(large, end, end + 1, 0)) {
        end++;
      }
      batches.written(1);
      assertThat(batches.tryAdd(large, end, end + 1, 1)).isTrue();
      assertThat(batches.tryAdd(large, end + 1, end + 2, 1)).isFalse();
    }
  }

  @Test
  void replaysFormatVersionOne() throws Exception {
    store(1);
    writeVersionOne(1);
    assertReplayEndsAt(2);
  }

  @Test
  void refusesANewerVersionAndLeavesItAlone() throws Exception {
    EmbeddedLog.open(directory).close();
    writeVersionOne(2);

    assertThatThrownBy(() -> EmbeddedLog.open(directory))
        .isInstanceOf(EmbeddedException.class)
        .hasMessageContaining(AppendJournal.NAME);
    assertThat(file()).exists();
  }
}
