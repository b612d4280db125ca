package io.floe.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.bytes.FileEnvelope;
import io.floe.model.bytes.MalformedBytes;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataBackupTest {
  private static final byte[] FILE =
      new MetadataBackup("c", 1, 2, 3, 4, 5, 6, new byte[] {7, 8}).encode();

  @Test
  void keepsTheBytesOfVersion1() {
    assertThat(HexFormat.of().formatHex(FILE))
        .isEqualTo(
            "464c4f45424b555001"
                + "000163"
                + "000000000000000100000000000000020000000000000003"
                + "000000040000000500000006"
                + "000000020708"
                + "3775faf9");
    assertThat(MetadataBackup.decode(FILE).encode()).isEqualTo(FILE);
  }

  @Test
  void refusesEveryFlippedByteAndEveryTruncation() {
    for (int i = 0; i < FILE.length; i++) {
      byte[] flipped = FILE.clone();
      flipped[i] ^= 1;
      for (byte[] wrong : List.of(flipped, Arrays.copyOf(FILE, i))) {
        assertThatThrownBy(() -> MetadataBackup.decode(wrong))
            .isInstanceOf(MalformedBytes.class)
            .hasMessageContaining(i < 8 ? "not a Floe metadata backup" : "damaged or truncated");
      }
    }
  }

  @Test
  void namesALaterVersion() {
    byte[] later = new FileEnvelope("backup", "FLOEBKUP", 2).wrap(new byte[0]);

    assertThatThrownBy(() -> MetadataBackup.decode(later))
        .hasMessageStartingWith(
            "the metadata backup has format version 2, this release supports 1");
  }
}
