package io.floe.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.StoreException;
import io.floe.storage.TestLog;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which frames a loss of power may take, and which images count.
class TailJournalReaderTest {
  private static final int FILE_BYTES = 64 << 10;
  private static final long STORE = 7;

  private final ByteBuffer[] files = {
    ByteBuffer.allocate(FILE_BYTES), ByteBuffer.allocate(FILE_BYTES)
  };
  private final TailJournal journal =
      new TailJournal(STORE, new StorageFile[2], 0, 1, 1, FILE_BYTES);

  /// Writes a frame and returns its place.
  private int write(boolean isSynced) {
    return write(isSynced, 0);
  }

  private int write(boolean isSynced, int payloadBytes) {
    journal.begin(payloadBytes).position(payloadBytes);
    return seal(isSynced);
  }

  private int seal(boolean isSynced) {
    MemorySegment frame = journal.seal();
    int position = (int) journal.framePosition();
    files[(int) (journal.generation() - 1) % 2].put(
        position, frame.asByteBuffer(), 0, (int) frame.byteSize());
    journal.written(frame.byteSize());
    if (isSynced) {
      journal.synced();
    }
    return position;
  }

  private void lose(int position) {
    files[0].put(position, new byte[TailJournal.BLOCK_BYTES]);
  }

  private JournalFile file(int number) throws StoreException {
    return new JournalFile(
        Path.of("journal"), STORE, FILE_BYTES, (at, size) -> files[number].slice((int) at, size));
  }

  private boolean isDamaged() throws Exception {
    return new TailJournalReader(file(0), file(1)).isDamaged();
  }

  @Test
  void oneThatWasNotSyncedMayBeMissingBeforeAnother() throws Exception {
    write(true);
    int lost = write(false);
    write(false);
    lose(lost);
    assertThat(isDamaged()).isFalse();
  }

  @Test
  void oneThatWasSyncedMayNot() throws Exception {
    write(true);
    int lost = write(true);
    write(false);
    write(false);
    lose(lost);
    assertThat(isDamaged()).isTrue();
  }

  @Test
  void aLaterSyncCoversTheEarlierOnes() throws Exception {
    write(true);
    int lost = write(false);
    write(false);
    write(true);
    assertThat(isDamaged()).isFalse();
    lose(lost);
    assertThat(isDamaged()).as("synced, and nothing says so yet").isFalse();
    write(false);
    assertThat(isDamaged()).isTrue();
  }

  @Test
  void aDamagedFrameIsNotExcusedByAnIncompleteOneBehindIt() throws Exception {
    write(true);
    int damaged = write(true);
    int incomplete = write(true, 3 * TailJournal.BLOCK_PAYLOAD_BYTES);
    files[0].put(damaged + 100, (byte) 1);
    lose(incomplete + TailJournal.BLOCK_BYTES);
    assertThat(new TailJournalReader(file(0), file(1)).isAmbiguous()).isTrue();
  }

  /// Puts a record that ends at `position`, of a segment whose file has nothing synced.
  private static void put(
      ByteBuffer records, TailRecord.Kind kind, long segment, int position, int imageBytes) {
    SegmentEnd end = new SegmentEnd(position, position, 0);
    SegmentEnd from = kind == TailRecord.Kind.SYNCED ? end : new SegmentEnd(0, 0, 0);
    TailRecord.putHeader(records, kind, TestLog.spec(segment), from, end, imageBytes);
    records.put(new byte[imageBytes]);
  }

  /// After a recovery, 0.3.0 began the very next generation.
  @Test
  void replaysThePreviousGenerationOnlyIntoFilesThatDependedOnIt() throws Exception {
    ByteBuffer records = journal.begin(4_000);
    for (long segment = 1; segment <= 3; segment++) {
      put(records, TailRecord.Kind.JOURNALED, segment, 500, 500);
    }
    seal(true);
    journal.switchFiles();
    records = journal.begin(4_000);
    put(records, TailRecord.Kind.JOURNALED, 1, 500, 0);
    // A recovery cut the second at 100, and all of the third.
    put(records, TailRecord.Kind.SYNCED, 2, 100, 0);
    put(records, TailRecord.Kind.JOURNALED, 2, 4_096, 0);
    put(records, TailRecord.Kind.JOURNALED, 3, 70, 70);
    seal(true);

    List<String> images = new ArrayList<>();
    new TailJournalReader(file(0), file(1))
        .replay((spec, _, bytes) -> images.add(spec.id().value() + ": " + bytes.remaining()));

    assertThat(images).containsExactly("1: 500", "3: 70");
  }
}
