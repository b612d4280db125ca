package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReservedTopic;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ReservedTopicTest {
  private final MetadataFixture cluster = MetadataFixture.ofNodes(3);

  @ParameterizedTest
  @CsvSource({
    "__transaction_state, SECURITY, TRANSACTIONS",
    "._transaction.state, SECURITY, TRANSACTIONS",
    "__share_group_state, TIERING, SHARE_GROUPS",
    "_.share.group_state, TIERING, SHARE_GROUPS"
  })
  void aUsersTopicBlocksOnlyTheLevelThatReservesItsName(
      String name, FeatureLevel below, FeatureLevel level) {
    assertThat(cluster.createTopic(1, name, 1, 3).isInternal()).isFalse();
    cluster.accept(raiseTo(below));
    assertThat(cluster.refuse(raiseTo(level)).message())
        .contains("feature level " + level.number(), "floe topic delete " + name);

    cluster.accept(new MetadataCommand.DeleteTopic(topicId(1)));
    cluster.createTopic(2, name, 1, 3);
    cluster.accept(new MetadataCommand.DeleteTopic(topicId(2)));
    cluster.accept(raiseTo(level));
    assertThat(cluster.refuse(create(topicId(3), name, Map.of())).message()).contains("reserved");
  }

  @ParameterizedTest
  @EnumSource
  void theTopicWithTheReservedIdIsInternalAndAlwaysSynced(ReservedTopic reserved) {
    cluster.accept(raiseTo(reserved.level()));
    TopicId id =
        switch (reserved) {
          case TRANSACTION_STATE -> TopicId.TRANSACTION_STATE;
          case SHARE_GROUP_STATE -> TopicId.SHARE_GROUP_STATE;
        };
    String name = reserved.topicName();
    Map<String, String> unsynced = Map.of("floe.durability", "written");
    assertThat(cluster.refuse(create(id, name, unsynced)).reason())
        .isEqualTo(Refusal.Reason.INVALID_CONFIG);

    cluster.accept(create(id, name, Map.of()));
    assertThat(cluster.topic(name).isInternal()).isTrue();
    assertThat(cluster.accept(raiseTo(reserved.level()))).isEmpty();
  }

  private RaiseFeatureLevel raiseTo(FeatureLevel level) {
    return RaiseFeatureLevel.supportedByAll(cluster.state, level);
  }

  private static CreateTopic create(TopicId id, String name, Map<String, String> configs) {
    return new CreateTopic(id, name, 1, 3, new TreeMap<>(configs));
  }
}
