package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.SegmentSpec;
import io.floe.storage.TestLog;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.TailRecord;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The routes and records of a streaming segment.
class CommitStateTest {
  private static final int RECORD_BYTES_MAX = 128 << 10;
  private static final int HEADER = TailRecord.HEADER_BYTES;
  private static final int BATCH = 16_500;
  private static final long GENERATION = 1;

  private final SegmentSpec synced = TestLog.spec(1, 0, false);
  private SegmentEnd end = new SegmentEnd(0, 0, 0);
  private final CommitState state =
      new CommitState(
          new SegmentSpec(synced.id(), synced.partition(), 0, synced.epoch(), false, true), end);

  @BeforeEach
  void beginStreaming() {
    assertThat(append(100)).isFalse();
    assertThat(commit()).isEqualTo(HEADER + 100);
    state.journalSynced();
    state.streaming(true);
  }

  private boolean append(int sizeBytes) {
    end = new SegmentEnd(end.offset() + 1, end.position() + sizeBytes, 0);
    return state.appended(end.offset(), end.position(), RECORD_BYTES_MAX);
  }

  /// Returns the size of the group's records.
  private int commit() {
    int sizeBytes = state.recordBytes(end.position(), GENERATION);
    state.beginGroup(end, GENERATION);
    state.endGroup(GENERATION, 0);
    return sizeBytes;
  }

  private int stream() {
    assertThat(append(BATCH)).isTrue();
    assertThat(state.mayBypass(GENERATION)).isTrue();
    var _ = state.beginBypass(end);
    var _ = state.endFlush(false);
    return commit();
  }

  private void syncFile() {
    var _ = state.beginWriteBack();
    var _ = state.endFlush(true);
  }

  private int lastBlockBytes() {
    return (int) (state.durable().position() % Disk.BLOCK_BYTES);
  }

  /// The position that a record would call safe from a power loss.
  private long safePosition() {
    ByteBuffer record = ByteBuffer.allocate(HEADER);
    state.putCarried(record);
    return record.getLong(HEADER - 5 * Long.BYTES);
  }

  @Test
  void aStreamedAppendCostsTheJournalOnlyAHeader() {
    assertThat(stream()).isEqualTo(HEADER);
    assertThat(stream()).isEqualTo(HEADER);
  }

  @Test
  void theFirstRecordOfAGenerationHasAnImage() {
    assertThat(append(BATCH)).isTrue();
    var _ = state.beginBypass(end);
    var _ = state.endFlush(false);
    assertThat(state.recordBytes(end.position(), GENERATION + 1))
        .isEqualTo(HEADER + end.position() % Disk.BLOCK_BYTES);
  }

  /// Many tiny records also bypass the journal.
  @Test
  void aBypassWithinOneBlockKeepsItsImage() {
    end = new SegmentEnd(end.offset() + SegmentTail.UNSYNCED_RECORDS_MAX, end.position(), 0);
    assertThat(append(500)).isTrue();
    var _ = state.beginBypass(end);
    var _ = state.endFlush(false);
    assertThat(commit()).isEqualTo(HEADER + 600);
  }

  @Test
  void anAppendOfLessThanABlockTakesTheJournalAfterAnImage() {
    var _ = stream();
    int imageBytes = lastBlockBytes();
    assertThat(append(500)).isFalse();
    assertThat(commit()).isEqualTo(HEADER + imageBytes + HEADER + 500);
  }

  @Test
  void aSyncedBlockIsNotRewrittenBeforeItsImageIsRecorded() {
    var _ = stream();
    syncFile();
    assertThat(append(BATCH)).isTrue();
    assertThat(state.mayBypass(GENERATION)).isFalse();
    assertThat(commit()).isEqualTo(HEADER + lastBlockBytes());
    assertThat(state.mayBypass(GENERATION)).isTrue();
  }

  @Test
  void anImageOfOldBytesIsSyncedAtOnce() {
    var _ = stream();
    syncFile();
    assertThat(append(BATCH)).isTrue();
    state.beginGroup(end, GENERATION);
    assertThat(state.mayBeSyncedLater(GENERATION, CommitState.IMAGE_DELAY_NANOS)).isTrue();
    assertThat(state.mayBeSyncedLater(GENERATION, CommitState.IMAGE_DELAY_NANOS + 1)).isFalse();
  }

  @Test
  void anImageOfSettledBytesIsSyncedAtOnce() {
    var _ = stream();
    state.settle();
    syncFile();
    assertThat(append(BATCH)).isTrue();
    state.beginGroup(end, GENERATION);
    assertThat(state.mayBeSyncedLater(GENERATION, 0)).isFalse();
  }

  @Test
  void anEndIsSafeOnlyOnceItsImageIsSynced() {
    var _ = stream();
    state.journalSynced();
    syncFile();
    long syncedPosition = end.position();
    assertThat(append(500)).isFalse();
    var _ = commit();
    assertThat(safePosition()).isEqualTo(100);
    state.journalSynced();
    assertThat(safePosition()).isEqualTo(syncedPosition);
  }

  @Test
  void aWaitingAppendTakesTheJournalWhenASyncBegins() {
    var _ = stream();
    assertThat(append(BATCH)).isTrue();
    var _ = state.beginWriteBack();
    assertThat(state.takesAppends()).isTrue();
    assertThat(append(BATCH)).isFalse();
    assertThat(append(RECORD_BYTES_MAX)).isTrue();
  }
}
