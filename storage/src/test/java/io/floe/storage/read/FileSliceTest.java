package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileSliceTest {
  @TempDir Path directory;

  @Test
  void knowsWithoutItsBytesThatARangeHasNoRunOfEmptyBatches() throws Exception {
    ByteBuffer bytes = ByteBuffer.allocate(1 << 10);
    String kinds = "rereer";
    int[] ends = new int[kinds.length()];
    for (int i = 0; i < ends.length; i++) {
      BatchBuilder batch = new BatchBuilder(Compression.NONE, 100).begin(i);
      if (kinds.charAt(i) == 'r') {
        batch.append(1, null, ByteBuffer.allocate(1));
      }
      ends[i] = bytes.put(kinds.charAt(i) == 'r' ? batch.build() : batch.buildEmpty(1)).position();
    }
    StoredSegment segment =
        new StoredSegment(
            new SegmentId(1),
            Files.write(directory.resolve("1.log"), bytes.array()),
            new TailCache(new ChunkPool(1 << 20, 0, () -> 0)));
    segment.wrote(ends.length, ends[5]);
    assertThat(segment.pin()).isTrue();

    try (LogSlice single = BatchReads.slice(segment, 0, 0, ends[2], 3)) {
      assertThat(single.mayHaveEmptyRun()).isFalse();
    }
    try (LogSlice run = BatchReads.slice(segment, ends[2], 3, ends[5], 6);
        LogSlice before = BatchReads.slice(segment, 0, 0, ends[0], 1);
        LogSlice after = BatchReads.slice(segment, ends[4], 5, ends[5], 6)) {
      assertThat(run.mayHaveEmptyRun()).isTrue();
      assertThat(before.mayHaveEmptyRun()).isFalse();
      assertThat(after.mayHaveEmptyRun()).isFalse();
    }
    segment.unpin();
    assertThat(segment.closeIfIdle()).isTrue();
  }

  /// The file still has those bytes, but the truncation would zero them in the socket.
  @Test
  void sendsNoBytesThatATruncationIsAboutToTake() throws IOException {
    Path file = Files.write(directory.resolve("1.log"), new byte[200]);
    StoredSegment segment =
        new StoredSegment(
            new SegmentId(1), file, new TailCache(new ChunkPool(1 << 20, 0, () -> 0)));
    WritableByteChannel target = Channels.newChannel(OutputStream.nullOutputStream());
    assertThat(segment.pin()).isTrue();
    assertThat(segment.pin()).isTrue();
    try (FileSlice kept = new FileSlice(segment, 0, 100, 1);
        FileSlice cut = new FileSlice(segment, 100, 100, 2)) {
      assertThat(segment.beginTruncation(100)).isEqualTo(100);

      assertThatThrownBy(() -> cut.transferTo(0, target)).isInstanceOf(EOFException.class);
      assertThat(kept.transferTo(0, target)).isEqualTo(100);
    }
    assertThat(segment.closeIfIdle()).isTrue();
  }
}
