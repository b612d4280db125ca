package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static io.floe.model.metadata.TopicNames.TRANSACTION_STATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReservedTopicTest {
  private final MetadataFixture cluster = MetadataFixture.ofNodes(3);

  @ParameterizedTest
  @ValueSource(strings = {TRANSACTION_STATE, "._transaction.state"})
  void aUsersTopicBlocksOnlyTheLevelThatReservesItsName(String name) {
    assertThat(cluster.createTopic(1, name, 1, 3).isInternal()).isFalse();
    cluster.accept(raiseTo(FeatureLevel.SECURITY));
    assertThat(cluster.refuse(raiseTo(FeatureLevel.TRANSACTIONS)).message())
        .contains("floe topic delete " + name);

    cluster.accept(new MetadataCommand.DeleteTopic(topicId(1)));
    cluster.accept(raiseTo(FeatureLevel.TRANSACTIONS));
    assertThat(cluster.refuse(create(topicId(2), name, Map.of())).message()).contains("reserved");
  }

  @Test
  void theTopicWithTheReservedIdIsInternalAndAlwaysSynced() {
    cluster.accept(raiseTo(FeatureLevel.TRANSACTIONS));
    TopicId id = TopicId.TRANSACTION_STATE;
    Map<String, String> unsynced = Map.of("floe.durability", "written");
    assertThat(cluster.refuse(create(id, TRANSACTION_STATE, unsynced)).reason())
        .isEqualTo(Refusal.Reason.INVALID_CONFIG);

    cluster.accept(create(id, TRANSACTION_STATE, Map.of()));
    assertThat(cluster.topic(TRANSACTION_STATE).isInternal()).isTrue();
    assertThat(cluster.accept(raiseTo(FeatureLevel.TRANSACTIONS))).isEmpty();
  }

  private RaiseFeatureLevel raiseTo(FeatureLevel level) {
    return RaiseFeatureLevel.supportedByAll(cluster.state, level);
  }

  private static CreateTopic create(TopicId id, String name, Map<String, String> configs) {
    return new CreateTopic(id, name, 1, 3, new TreeMap<>(configs));
  }
}
