package io.floe.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.ChecksummedFile.Kind;
import io.floe.storage.format.NewSegments;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.format.TailJournal;
import io.floe.testsupport.disk.DirectoryContents;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A store with a file of a later format version is refused and left as it is.
class StoreVersionsTest {
  private static final StoreTuning TUNING = new StoreTuning(256 << 10, 30_000_000_000L, 64);
  private static final SegmentId SEALED = new SegmentId(1);
  private static final SegmentId OPEN = new SegmentId(2);
  private static final SegmentId COPIED = new SegmentId(3);
  private static final int VERSION_DIGIT = 3;

  @TempDir Path directory;

  /// Leaves work for recovery, so that a refusal that comes too late changes the directory.
  @BeforeEach
  void writeStore() throws Exception {
    try (SegmentStore store = open()) {
      for (SegmentId id : new SegmentId[] {SEALED, OPEN}) {
        TestLog log = TestLog.open(store, TestLog.spec(id.value()));
        for (int i = 0; i < 3; i++) {
          log.append(TestLog.batch(10, i, 1000));
          log.awaitDurable();
        }
      }
      store.seal(SEALED, 103, TestLog.TABLE).toCompletableFuture().get();
    }
    StoreLayout layout = layout();
    Files.copy(layout.log(SEALED), layout.copy(COPIED));
    Files.copy(layout.footer(SEALED), layout.copied(COPIED));
    Files.write(StoreLayout.temporary(layout.footer(OPEN)), new byte[] {1});
    Files.write(layout.newSegments(), new NewSegments(List.of()).encode());
    Files.write(layout.marks(), new StoreMarks(new TreeMap<>()).encode());
    Files.write(layout.boot(), ChecksummedFile.encode(Kind.BOOT, new byte[] {'b'}));
    Files.write(layout.checkpoint(), ChecksummedFile.encode(Kind.CHECKPOINT, new byte[0]));
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"GENERATION", "LAST_START", "PEERS", "CLAIM", "JOURNAL_LINK"})
  void refusesEachKindOfFile(Kind kind) throws Exception {
    StoreLayout layout = layout();
    Path file =
        switch (kind) {
          case META -> layout.meta();
          case DESCRIPTOR -> layout.open(OPEN);
          case FOOTER -> layout.copied(COPIED);
          case MARKS -> layout.marks();
          case FENCES -> layout.fences(1);
          case BOOT -> layout.boot();
          case CHECKPOINT -> layout.checkpoint();
          case NEW_SEGMENTS -> layout.newSegments();
          case GENERATION, LAST_START, PEERS, CLAIM, JOURNAL_LINK ->
              throw new AssertionError("this store has no " + kind);
        };
    int supported = kind == Kind.META ? 4 : 1;
    setVersion(file, supported + 1);

    assertRefused(
        file, "format version " + (supported + 1) + ", this release supports " + supported);
  }

  /// A sealed segment's footer is first read on demand, and a damaged one would be rebuilt.
  @Test
  void neitherReadsNorScrubsASealedSegmentOfALaterVersion() throws Exception {
    Path footer = layout().footer(SEALED);
    setVersion(footer, 2);
    byte[] before = Files.readAllBytes(footer);

    try (SegmentStore store = open()) {
      assertThatThrownBy(() -> store.reads().read(SEALED, 100, 103, 1000))
          .satisfies(e -> assertUnsupported(e, footer, "format version 2"));
      assertThatThrownBy(() -> store.verify(SEALED, 1 << 30).toCompletableFuture().get())
          .cause()
          .satisfies(e -> assertUnsupported(e, footer, "format version 2"));
    }
    assertThat(footer).hasBinaryContent(before);
  }

  /// No checksum covers a batch's magic, so the descriptor's version says which batches may follow.
  @Test
  void doesNotCutOffBatchesOfALaterFormat() throws Exception {
    edit(layout().log(OPEN), batches -> batches.put(BatchHeader.MAGIC, (byte) 3));
    setVersion(layout().open(OPEN), 2);

    assertRefused(layout().open(OPEN), "segment descriptor has format version 2");
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "2, 64", "3, 64", "9, 64"})
  void refusesTailJournalBlocksOfALaterVersion(int version, int blocks) throws Exception {
    Path file = activeJournal();
    edit(
        file,
        bytes -> {
          for (int at = 0; at < blocks * TailJournal.BLOCK_BYTES; at += TailJournal.BLOCK_BYTES) {
            if (bytes.getInt(at) == TailJournal.MAGIC) {
              bytes.put(at + VERSION_DIGIT, (byte) ('0' + version));
            }
          }
        });

    assertRefused(file, "tail journal has format version " + version + ", this release supports 1");
  }

  @Test
  void refusesAnUnknownKindOfTailRecord() throws Exception {
    Path file = activeJournal();
    edit(
        file,
        block -> {
          block.put(TailJournal.BLOCK_HEADER_BYTES, (byte) 7);
          block.putInt(4, TailJournal.blockCrc(block, 0, new CRC32C()));
        });

    assertRefused(file, "record kind 7, which format version 1 does not define");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"one flipped bit, 3, false", "a torn block, 2, true"})
  void takesDamageToTheJournalsVersionForDamage(String name, int digit, boolean isTorn)
      throws Exception {
    edit(
        activeJournal(),
        bytes -> {
          bytes.put(TailJournal.BLOCK_BYTES + VERSION_DIGIT, (byte) ('0' + digit));
          if (isTorn) {
            bytes.put(2 * TailJournal.BLOCK_BYTES - 1, (byte) 1);
          }
        });

    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(103);
    }
  }

  @Test
  void takesAVersionThatFailsItsChecksumForDamage() throws Exception {
    edit(layout().fences(1), file -> file.putShort(4, (short) 2));

    try (SegmentStore store = open()) {
      assertThat(store.segments()).containsExactlyInAnyOrder(SEALED, OPEN, COPIED);
    }
  }

  private void assertRefused(Path file, String problem) throws IOException {
    Map<String, String> before = DirectoryContents.of(directory);
    assertThatThrownBy(() -> open().close()).satisfies(e -> assertUnsupported(e, file, problem));
    assertThat(DirectoryContents.of(directory)).isEqualTo(before);
  }

  private static void assertUnsupported(Throwable failure, Path file, String problem) {
    assertThat(failure)
        .hasMessageStartingWith(file + ": ")
        .hasMessageContaining(problem)
        .hasMessageNotContaining("move the directory")
        .hasFieldOrPropertyWithValue("category", StoreException.Category.UNSUPPORTED_VERSION);
  }

  static void setVersion(Path file, int version) throws IOException {
    edit(
        file,
        bytes -> {
          bytes.putShort(4, (short) version);
          CRC32C crc = new CRC32C();
          crc.update(bytes.slice(0, 8));
          crc.update(bytes.slice(12, bytes.capacity() - 12));
          bytes.putInt(8, (int) crc.getValue());
        });
  }

  private static void edit(Path file, Consumer<ByteBuffer> change) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    change.accept(ByteBuffer.wrap(bytes));
    Files.write(file, bytes);
  }

  private Path activeJournal() throws IOException {
    Path first = layout().journal(0);
    boolean isUsed = ByteBuffer.wrap(Files.readAllBytes(first)).getInt(0) == TailJournal.MAGIC;
    return isUsed ? first : layout().journal(1);
  }

  private StoreLayout layout() {
    return new StoreLayout(directory);
  }

  private SegmentStore open() throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory), TUNING);
  }
}
