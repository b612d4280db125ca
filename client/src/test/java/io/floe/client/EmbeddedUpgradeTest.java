package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterHealth;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedUpgradeTest {
  private static final Map<String, String> OF_LEVEL_2 =
      Map.of("message.timestamp.type", "LogAppendTime");

  @Test
  void acceptsWhatNeedsAHigherLevelOnlyAfterFinalizing(@TempDir Path dir) throws Exception {
    EmbeddedFloeSettings settings =
        EmbeddedFloeSettings.of(dir)
            .withConfig(ConfigFactory.parseString("floe.metadata.initial-feature-level = 1"));
    try (EmbeddedFloe floe = EmbeddedFloe.start(settings)) {
      Admin admin = floe.node().log().admin();
      assertThatIllegalArgumentException()
          .isThrownBy(() -> floe.createTopic("stamped", 1, OF_LEVEL_2))
          .withMessageContaining("floe cluster upgrade finalize");
      assertThat(findings(admin)).contains("UPGRADE_NOT_FINALIZED");

      floe.finalizeUpgrade();
      floe.createTopic("stamped", 1, OF_LEVEL_2);
      floe.finalizeUpgrade();

      assertThat(findings(admin)).doesNotContain("UPGRADE_NOT_FINALIZED");
      for (int level : List.of(0, 1, 99)) {
        assertThat(admin.finalizeUpgrade(Caller.NODE, level, false).toCompletableFuture().join())
            .isInstanceOf(AdminResult.Refused.class);
      }
    }
  }

  private static List<String> findings(Admin admin) {
    return admin.health(Caller.NODE).toCompletableFuture().join().findings().stream()
        .map(ClusterHealth.Finding::kind)
        .toList();
  }
}
