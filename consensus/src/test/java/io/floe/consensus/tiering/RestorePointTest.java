package io.floe.consensus.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.bytes.FileEnvelope;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RestorePointTest {
  private static final String VERSION_1 =
      "464c4f45525354500100016300000000000000020000000000000003000000000000000400000001"
          + "0000000000000002000000010003742d300000000100000005000000010600000000000000070000"
          + "0000000000080000000109f1e3d4b2";
  private static final String VERSION_2 =
      "464c4f45525354500200016300000000000000020000000000000003000000000000000400000001"
          + "0000000000000002000000010003742d300000000100000005000000010600000000000000070000"
          + "0000000000080000000109000000010000000a000000010b016314edc9";

  private static final RestorePoint POINT =
      new RestorePoint(
          "c",
          2,
          3,
          4,
          List.of(2L),
          List.of("t-0"),
          new TreeMap<>(Map.of(5, new byte[] {6})),
          7,
          8,
          new byte[] {9},
          new RestorePoint.Extension(new TreeMap<>(Map.of(10, new byte[] {11})), true));

  private static RestorePoint decode(String hex) {
    return RestorePoint.decode(HexFormat.of().parseHex(hex));
  }

  @Test
  void versionTwoKeepsItsBytes() {
    assertThat(HexFormat.of().formatHex(POINT.encode())).isEqualTo(VERSION_2);
    assertThat(decode(VERSION_2)).usingRecursiveComparison().isEqualTo(POINT);
  }

  @Test
  void aPinHasVersionOne() {
    assertThat(HexFormat.of().formatHex(POINT.encodePin())).isEqualTo(VERSION_1);
    RestorePoint read = decode(VERSION_1);
    assertThat(read.extension()).isNull();
    assertThat(read.groups().shareStates()).isEmpty();
    assertThat(HexFormat.of().formatHex(read.encode())).isEqualTo(VERSION_1);
  }

  @Test
  void refusesALaterVersion() {
    byte[] later = new FileEnvelope("restore point", "FLOERSTP", 3).wrap(new byte[0]);
    assertThatThrownBy(() -> RestorePoint.decode(later)).hasMessageContaining("version 3");
  }
}
