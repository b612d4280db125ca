package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.SegmentId;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubMemoryTest {
  private static final TreeMap<SegmentId, Long> ANCHORS =
      new TreeMap<>(Map.of(new SegmentId(1), 1_700_000_000_000L, new SegmentId(258), -5L));

  @TempDir Path dir;

  @Test
  void goldenBytesOfVersion1() {
    String golden =
        "464c5343"
            + "00000001"
            + "00000002"
            + "0000000000000001"
            + "0000018bcfe56800"
            + "0000000000000102"
            + "fffffffffffffffb";
    byte[] bytes = ScrubMemory.encode(ANCHORS).array();
    assertThat(HexFormat.of().formatHex(bytes)).startsWith(golden).hasSize(golden.length() + 8);
    assertThat(ScrubMemory.decode(ByteBuffer.wrap(bytes))).isEqualTo(ANCHORS);
  }

  @Test
  void everyFlippedBitAndEveryCutIsNoticed() {
    byte[] bytes = ScrubMemory.encode(ANCHORS).array();
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      assertThatThrownBy(() -> ScrubMemory.decode(ByteBuffer.wrap(flipped)))
          .as("bit %d", bit)
          .isInstanceOf(IllegalArgumentException.class);
    }
    for (int size = 0; size < bytes.length; size++) {
      ByteBuffer cut = ByteBuffer.wrap(java.util.Arrays.copyOf(bytes, size));
      assertThatThrownBy(() -> ScrubMemory.decode(cut))
          .as("%d bytes", size)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void aFileThatIsMissingOrUnreadableIsAsNone() throws Exception {
    Path file = dir.resolve("scrubbed");
    ScrubMemory memory = new ScrubMemory(file);
    assertThat(memory.read()).isEmpty();
    memory.write(ANCHORS);
    assertThat(memory.read()).isEqualTo(ANCHORS);
    memory.write(new TreeMap<>());
    assertThat(memory.read()).isEmpty();
    Files.write(file, new byte[] {1, 2, 3});
    assertThat(memory.read()).isEmpty();
    memory.write(ANCHORS);
    assertThat(memory.read()).isEqualTo(ANCHORS);
  }

  @Test
  void aFileOfALaterVersionIsIgnoredAndKept() throws Exception {
    byte[] bytes = ScrubMemory.encode(ANCHORS).array();
    ByteBuffer later = ByteBuffer.wrap(bytes).putInt(4, 2);
    CRC32C crc = new CRC32C();
    crc.update(later.slice(0, later.limit() - 4));
    later.putInt(later.limit() - 4, (int) crc.getValue());
    Path file = Files.write(dir.resolve("scrubbed"), bytes);
    ScrubMemory memory = new ScrubMemory(file);

    assertThat(memory.read()).isEmpty();
    memory.write(ANCHORS);

    assertThat(file).hasBinaryContent(bytes);
    assertThatThrownBy(() -> ScrubMemory.decode(later))
        .hasMessageContaining("format version 2, this release supports 1");
  }
}
