package io.floe.consensus.metadata.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.FieldValues;
import io.floe.model.bytes.Format;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The meaning of the snapshot pieces that no command contains. Reading and rewriting a snapshot
/// would not notice two swapped fields of the same type, so a line of `golden/snapshot-pieces.txt`
/// has a piece, its bytes and the value of each field. Never change the bytes of a line.
class SnapshotPiecesTest {
  private static final Map<String, Format<?>> PIECES =
      Map.of(
          "assignment", MetadataFormats.ASSIGNMENT,
          "broker-settings", MetadataFormats.BROKER_SETTINGS,
          "compaction", MetadataFormats.COMPACTION,
          "gap", MetadataFormats.GAP,
          "mirrors", MirrorCodec.EVENTS,
          "segment", MetadataFormats.SEGMENT_RECORD,
          "table", TableCodec.TABLE,
          "tiering", TieringCodec.STATE,
          "user", SecurityCodec.USER);

  @Test
  void piecesKeepTheirBytesAndTheirMeaning() throws IOException {
    List<String[]> lines;
    try (InputStream in = getClass().getResourceAsStream("/golden/snapshot-pieces.txt")) {
      lines = new String(in.readAllBytes(), UTF_8).lines().map(line -> line.split(" ", 3)).toList();
    }
    assertThat(lines).map(line -> line[0]).containsAll(PIECES.keySet());
    for (String[] line : lines) {
      assertGolden(PIECES.get(line[0]), HexFormat.of().parseHex(line[1]), line[2]);
    }
  }

  private static <T> void assertGolden(Format<T> piece, byte[] bytes, String fields) {
    T value = piece.decode(bytes);
    assertThat(new FieldValues().of(value)).isEqualTo(fields);
    assertThat(piece.encode(value)).as(fields).isEqualTo(bytes);
  }
}
