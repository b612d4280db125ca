package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionSettingsTest {
  @TempDir Path dir;

  @Test
  void everyValueOutOfRangeIsReportedWithItsKey() {
    Map<String, String> wrong =
        Map.ofEntries(
            Map.entry("partitions", "129"),
            Map.entry("replication-factor", "0"),
            Map.entry("max-timeout", "25 d"),
            Map.entry("id-expiration", "0 s"),
            Map.entry("max-ids", "0"),
            Map.entry("max-id-size", "32 KiB"),
            Map.entry("max-open", "0"),
            Map.entry("max-partitions", "30001"),
            Map.entry("max-waiting-requests", "0"),
            Map.entry("checkpoint-bytes", "0"),
            Map.entry("skip-damage", "perhaps"));
    StringBuilder config = new StringBuilder();
    wrong.forEach(
        (key, value) -> config.append("floe.transactions.%s = %s\n".formatted(key, value)));

    List<String> mistakes = NodeSettingsCheck.mistakes(TestNode.settings(dir, config.toString()));

    assertThat(mistakes).hasSize(wrong.size());
    for (String key : wrong.keySet()) {
      assertThat(mistakes).anyMatch(mistake -> mistake.contains("floe.transactions." + key));
    }
  }
}
