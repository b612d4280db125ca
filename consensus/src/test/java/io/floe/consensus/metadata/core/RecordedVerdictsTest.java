package io.floe.consensus.metadata.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.metadata.FeatureLevel;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// At a released feature level, today's code judges and stores what that level's release did. A
/// failure means that a change needs a new level: never record the file again with today's code.
/// See `docs/internals/feature-levels.md`.
class RecordedVerdictsTest {

  @ParameterizedTest
  @CsvSource({
    "f4bb073f, INITIAL",
    "e1cfa2d8, TOPIC_SETTINGS",
    "d0963e88, SECURITY",
    "f6c97e7d, COMPACTION",
    "cfd2a9e9, MIRRORS",
    "025a3886, RELEASE_0_4"
  })
  void judgesAndEncodesEveryCommandAsTheReleaseDid(String release, FeatureLevel level)
      throws IOException {
    String[] logs;
    try (InputStream in =
        new GZIPInputStream(getClass().getResourceAsStream("verdicts-" + release + ".txt.gz"))) {
      logs = new String(in.readAllBytes(), UTF_8).strip().split("\n\n", -1);
    }
    assertThat(logs).hasSizeGreaterThan(1);
    for (String log : logs) {
      List<String> recorded = log.lines().toList();
      List<String> commands =
          recorded.stream().map(line -> line.substring(0, line.indexOf(' '))).toList();
      List<String> today = Verdicts.of(commands);
      for (int i = 0; i < commands.size(); i++) {
        byte[] bytes = HexFormat.of().parseHex(commands.get(i));
        MetadataCommand command = CommandCodec.decode(bytes);
        assertThat(today.get(i)).as("%s", command).isEqualTo(recorded.get(i));
        assertThat(CommandCodec.encode(command)).as("%s", command).isEqualTo(bytes);
        assertThat(CommandCodec.levelOf(command)).isLessThanOrEqualTo(level);
      }
    }
  }
}
