package io.floe.actors.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicSpec;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The settings of tables in a cluster whose upgrade is not finalized.
final class TableSettingsLevelTest {
  private MetadataState state = MetadataState.EMPTY;
  private final MetadataChanges changes =
      new MetadataChanges(
          new NodeView(() -> state, null, null, null, null, null, null),
          null,
          false,
          new QueueDurability());

  @BeforeEach
  void foundCluster() {
    var node =
        new NodeRecord(
            new NodeId(1), new StoreIncarnation(1), new ProcessIncarnation(1), "host", 9092, null);
    for (MetadataEvent event :
        List.of(
            new MetadataEvent.ClusterFounded("c"),
            new MetadataEvent.FeatureLevelRaised(FeatureLevel.MIRRORS),
            new MetadataEvent.NodeRegistered(node))) {
      state = MetadataMachine.apply(state, event);
    }
  }

  @Test
  void theRefusalNamesTheLevel() {
    TopicSpec topic = TopicSpec.of("t", 1, 1, Map.of("floe.table", "append"));
    assertThat(
            List.of(
                changes.createTopic(Caller.NODE, topic, true),
                changes.alterBrokerSettings(
                    null, List.of(new ConfigUpdate("floe.schema.validation", "id")), true)))
        .allSatisfy(
            result ->
                assertThat(result.toCompletableFuture().join())
                    .asString()
                    .contains("needs feature level 11"));
  }

  @Test
  void alterConfigsCanStillDeleteEveryDefault() {
    List<ConfigUpdate> all =
        BrokerSettingRules.names(false).stream().map(name -> new ConfigUpdate(name, null)).toList();
    assertThat(changes.alterBrokerSettings(null, all, true)).isCompletedWithValue(AdminResult.DONE);
  }
}
