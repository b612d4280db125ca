package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionSettingsTest {
  @TempDir Path dir;

  @Test
  void everyValueOutOfRangeIsReportedWithItsKey() {
    String config = "floe.compaction { check-interval = 0 s, rate = 0, disk-reserve = much }";

    assertThat(NodeSettingsCheck.mistakes(TestNode.settings(dir, config)))
        .satisfiesExactly(
            mistake -> assertThat(mistake).contains("floe.compaction.check-interval", "1 ms"),
            mistake -> assertThat(mistake).contains("floe.compaction.rate", "at least 1"),
            mistake -> assertThat(mistake).contains("floe.compaction.disk-reserve"));
  }
}
