package io.floe.actors.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// New settings in a cluster whose upgrade is not finalized.
final class NewSettingsTest {
  private MetadataState state = MetadataState.EMPTY;
  private final MetadataChanges changes =
      new MetadataChanges(
          new NodeView(() -> state, null, null, null, null, null, null),
          null,
          false,
          new QueueDurability());

  private void foundCluster(FeatureLevel level) {
    state = MetadataState.EMPTY;
    var node =
        new NodeRecord(
            new NodeId(1), new StoreIncarnation(1), new ProcessIncarnation(1), "host", 9092, null);
    accept(new MetadataCommand.FoundCluster("c", level));
    accept(new MetadataCommand.RegisterNode(node));
  }

  private void accept(MetadataCommand command) {
    for (MetadataEvent event :
        ((Decision.Accepted) MetadataMachine.decide(state, command)).events()) {
      state = MetadataMachine.apply(state, event);
    }
  }

  private AdminResult create(Map<String, String> configs) {
    TopicSpec topic = TopicSpec.of("t", 1, 1, configs);
    return changes.createTopic(Caller.NODE, topic, true).toCompletableFuture().join();
  }

  private AdminResult alter(String name, String value) {
    var create =
        new MetadataCommand.CreateTopic(new TopicId(new UUID(1, 1)), "u", 1, 1, new TreeMap<>());
    accept(create);
    var change =
        new TopicChange(
            create.id(), TopicChange.ANY_VERSION, List.of(new ConfigUpdate(name, value)), null);
    return changes.alterTopic(change, true).toCompletableFuture().join();
  }

  @Test
  void theRefusalOfATopicSettingNamesItsLevel() {
    for (TopicConfig config : TopicConfigRules.highest().all()) {
      int level = config.level().number();
      if (level > 2) {
        foundCluster(FeatureLevel.of(level - 1));
        assertThat(
                List.of(
                    create(Map.of(config.name(), config.defaultValue())),
                    alter(config.name(), config.defaultValue())))
            .map(AdminResult::toString)
            .allMatch(text -> text.contains(config.name() + " needs feature level " + level));
      }
    }
  }

  @Test
  void storeTransitNeedsAnObjectStore() {
    foundCluster(FeatureLevel.HIGHEST);
    var update = List.of(new ConfigUpdate("floe.transit", "store"));

    assertThat(
            List.of(
                create(Map.of("floe.transit", " store ")),
                alter("floe.transit", "store"),
                changes.alterBrokerSettings(null, update, true).toCompletableFuture().join()))
        .map(AdminResult::toString)
        .allMatch(text -> text.contains("set floe.tiering.url on every node"));
    assertThat(create(Map.of("floe.transit", "direct"))).isEqualTo(AdminResult.DONE);
  }

  @Test
  void anEarlierMistakeIsReportedFirst() {
    foundCluster(FeatureLevel.MIRRORS);
    assertThat(create(Map.of("cleanup.policy", "x", "floe.table", "off")))
        .asString()
        .contains("cleanup.policy=x is not supported");
  }

  @Test
  void level2IsNamedAfterTheRefusalOfLevel1() {
    foundCluster(FeatureLevel.TOPIC_SETTINGS);
    assertThat(create(Map.of("preallocate", "true"))).isEqualTo(AdminResult.DONE);
    foundCluster(FeatureLevel.INITIAL);
    assertThat(create(Map.of("preallocate", "true")))
        .asString()
        .contains("is not supported here; that needs feature level 2");
  }

  @Test
  void theRefusalOfADefaultNamesItsLevel() {
    foundCluster(FeatureLevel.MIRRORS);
    var update = new ConfigUpdate("floe.schema.validation", "id");
    assertThat(
            changes.alterBrokerSettings(null, List.of(update), true).toCompletableFuture().join())
        .asString()
        .contains("needs feature level 11");
  }

  @Test
  void alterConfigsCanStillDeleteEveryDefault() {
    foundCluster(FeatureLevel.MIRRORS);
    List<ConfigUpdate> all =
        BrokerSettingRules.names(false).stream().map(name -> new ConfigUpdate(name, null)).toList();
    assertThat(changes.alterBrokerSettings(null, all, true)).isCompletedWithValue(AdminResult.DONE);
  }
}
