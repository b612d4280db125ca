package io.floe.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.StoreException;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Which frames a loss of power may take.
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
    MemorySegment frame = journal.seal();
    int position = (int) journal.framePosition();
    files[0].put(position, frame.asByteBuffer(), 0, (int) frame.byteSize());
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
}
