package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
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
      floe.createTopic("events", 1, Map.of());
      floe.createTopic("table", 1, Map.of("cleanup.policy", "compact,delete"));
      assertThat(admin.health(Caller.NODE).toCompletableFuture().join().findings())
          .anyMatch(finding -> finding.advice().endsWith("which starts to compact table"));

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

  @Test
  void aUsersTransactionStateTopicWorksAndBlocksTheUpgradeUntilItIsDeleted(@TempDir Path dir)
      throws Exception {
    String name = TopicNames.TRANSACTION_STATE;
    TopicId reserved = TopicId.TRANSACTION_STATE;
    TopicSpec internal = new TopicSpec(reserved, name, 1, 1, false, Map.of());
    EmbeddedFloeSettings settings =
        EmbeddedFloeSettings.of(dir)
            .withConfig(ConfigFactory.parseString("floe.metadata.initial-feature-level = 3"));
    try (EmbeddedFloe floe = EmbeddedFloe.start(settings)) {
      Admin admin = floe.node().log().admin();
      assertThat(refusal(admin.createTopic(Caller.NODE, internal, false)))
          .contains("needs feature level 4");
      floe.createTopic(name, 1, Map.of("floe.durability", "written"));
      TopicRecord users = floe.node().log().log().metadata().topic(name);
      assertThat(users.isInternal()).isFalse();

      assertThatIllegalStateException()
          .isThrownBy(floe::finalizeUpgrade)
          .withMessageContaining("floe topic delete " + name);
      assertThat(refusal(admin.finalizeUpgrade(Caller.NODE, 4, true))).contains(name);
      assertThat(admin.upgradeStatus(Caller.NODE).toCompletableFuture().join().obstacles())
          .singleElement()
          .asString()
          .contains(name);

      admin.deleteTopic(Caller.NODE, users.id(), false).toCompletableFuture().join();
      floe.finalizeUpgrade();
      assertThatIllegalArgumentException()
          .isThrownBy(() -> floe.createTopic(name, 1, Map.of()))
          .withMessageContaining("reserved");
      assertThat(admin.createTopic(Caller.NODE, internal, false).toCompletableFuture().join())
          .isEqualTo(AdminResult.DONE);
      assertThat(refusal(admin.deleteTopic(Caller.NODE, reserved, false))).contains("internal");
      assertThat(refusal(admin.addPartitions(Caller.NODE, reserved, 2, List.of(), false)))
          .contains("internal");
      var expire = List.of(new ConfigUpdate("cleanup.policy", "delete"));
      var change = new TopicChange(reserved, TopicChange.ANY_VERSION, expire, null);
      assertThat(refusal(admin.alterTopic(Caller.NODE, change, false))).contains("internal");
      var throttle = List.of(new ConfigUpdate("leader.replication.throttled.replicas", "0:1"));
      var move = new TopicChange(reserved, TopicChange.ANY_VERSION, throttle, null);
      assertThat(admin.alterTopic(Caller.NODE, move, false).toCompletableFuture().join())
          .isEqualTo(AdminResult.DONE);
    }
  }

  private static String refusal(CompletionStage<AdminResult> reply) {
    AdminResult result = reply.toCompletableFuture().join();
    assertThat(result).isInstanceOf(AdminResult.Refused.class);
    return ((AdminResult.Refused) result).message();
  }

  private static List<String> findings(Admin admin) {
    return admin.health(Caller.NODE).toCompletableFuture().join().findings().stream()
        .map(ClusterHealth.Finding::kind)
        .toList();
  }
}
