package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.gateway.GatewayFixture;
import io.floe.model.metadata.FeatureLevel;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

/// Topic settings in a cluster whose upgrade is not finalized.
final class InitialLevelConfigsTest {
  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
  private static final String FINALIZE = "floe cluster upgrade finalize";

  private static KafkaFuture<Void> alter(Admin admin, OpType operation, String name, String value) {
    var change = new AlterConfigOp(new ConfigEntry(name, value), operation);
    return admin.incrementalAlterConfigs(Map.of(TOPIC, List.of(change))).all();
  }

  private static void assertRefused(KafkaFuture<Void> result, String... parts) {
    assertThatThrownBy(result::get)
        .cause()
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContainingAll(parts);
  }

  @Test
  void showsOnlyWhatItAcceptsAndNamesTheUpgradeForTheRest() throws Exception {
    try (GatewayFixture fixture = GatewayFixture.startAt(FeatureLevel.INITIAL);
        Admin admin = Admin.create(fixture.client())) {
      NewTopic capped = new NewTopic("t", 1, (short) 1).configs(Map.of("min.insync.replicas", "2"));
      assertRefused(admin.createTopics(List.of(capped)).all(), "min.insync.replicas=2", FINALIZE);
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();

      assertRefused(alter(admin, OpType.SET, "preallocate", "true"), "preallocate", FINALIZE);
      assertRefused(alter(admin, OpType.SET, "compression.type", "zstd"), "zstd", FINALIZE);
      assertThatThrownBy(alter(admin, OpType.SET, "compression.type", "zip")::get)
          .hasMessageNotContaining(FINALIZE);
      alter(admin, OpType.DELETE, "preallocate", "").get();

      assertThat(fixture.log.topic("t").configs()).isEmpty();
      assertThat(admin.describeConfigs(List.of(TOPIC)).all().get().get(TOPIC).entries())
          .extracting(ConfigEntry::name)
          .contains("compression.type")
          .doesNotContain("preallocate");

      var group = new ConfigResource(ConfigResource.Type.GROUP, "g");
      for (var config :
          Map.of(
                  "share.auto.offset.reset", "earliest",
                  "streams.assignor.name", "sticky",
                  "streams.rack.aware.assignment.tags", "zone")
              .entrySet()) {
        var set =
            new AlterConfigOp(new ConfigEntry(config.getKey(), config.getValue()), OpType.SET);
        assertRefused(
            admin.incrementalAlterConfigs(Map.of(group, List.of(set))).all(),
            config.getKey(),
            "feature level 8");
      }
    }
  }
}
