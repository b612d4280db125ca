package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.SegmentId;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileSliceTest {
  @TempDir Path directory;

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
