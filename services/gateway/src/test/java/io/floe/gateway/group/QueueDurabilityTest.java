package io.floe.gateway.group;

import static io.floe.gateway.group.QueueNode.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.AdminResult.Reason;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.model.bytes.MessageFormats.Empty;
import io.floe.model.metadata.FeatureLevel;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A queue's topics keep `floe.durability=synced`.
final class QueueDurabilityTest {
  private static final String DURABILITY = "floe.durability";

  private static AdminResult alter(QueueNode node, String topic, @Nullable String value) {
    var change =
        new TopicChange(
            node.log.topic(topic).id(),
            TopicChange.ANY_VERSION,
            List.of(new ConfigUpdate(DURABILITY, value)),
            null);
    return GroupNode.join(node.log.admin().alterTopic(Caller.NODE, change, false));
  }

  private static AdminResult alterDefault(QueueNode node) {
    List<ConfigUpdate> updates = List.of(new ConfigUpdate(DURABILITY, "written"));
    return GroupNode.join(node.log.admin().alterBrokerSettings(Caller.NODE, null, updates, false));
  }

  private static void assertRefused(AdminResult result, Reason reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            AdminResult.Refused.class,
            refused -> {
              assertThat(refused.reason()).isEqualTo(reason);
              assertThat(refused.message()).contains("share group");
            });
  }

  @Test
  void onlyTheTopicsOfShareGroupsAreRefused() {
    try (QueueNode node = new QueueNode("", "errors.deadletterqueue.topic.name", "dlq.t")) {
      node.log.create("dlq.t", 1);
      node.log.create("other", 1);

      assertRefused(alter(node, "t", "written"), Reason.INVALID_CONFIG);
      assertRefused(alter(node, "dlq.t", "written"), Reason.INVALID_CONFIG);
      assertThat(alter(node, "other", "written")).isEqualTo(AdminResult.DONE);

      GroupNode.join(node.log.groups().admin().deleteOffsets(Caller.NODE, "g", "t", null, false));
      assertThat(alter(node, "t", "written")).isEqualTo(AdminResult.DONE);
    }
  }

  @Test
  void aQueueInheritsNoDefaultOfWritten() {
    try (QueueNode node = new QueueNode("")) {
      assertRefused(alterDefault(node), Reason.INVALID_CONFIG);

      assertThat(alter(node, "t", "synced")).isEqualTo(AdminResult.DONE);
      assertThat(alterDefault(node)).isEqualTo(AdminResult.DONE);
      assertRefused(alter(node, "t", null), Reason.INVALID_CONFIG);
    }
  }

  @Test
  void theChangeWaitsForACoordinatorThatCannotBeAsked() {
    try (QueueNode node = new QueueNode("")) {
      node.log.memory("__consumer_offsets", 0).depose();

      assertRefused(alter(node, "t", "written"), Reason.CONFLICT);
    }
  }

  @Test
  void aQueueThatWasChangedAllTheSameIsReported() {
    try (QueueNode node = new QueueNode(FeatureLevel.MIRRORS, "")) {
      assertThat(alter(node, "t", "written")).isEqualTo(AdminResult.DONE);

      assertThat(node.status().problem()).contains("set floe.durability=synced");
      assertThatThrownBy(() -> node.acquire(node.open("a"), 1)).hasMessageContaining("written");
      soon().until(() -> !node.log.findings().collect().isEmpty());
      assertThat(node.log.findings().collect().getFirst().what())
          .contains("topic t cannot be read by a share group");
    }
  }

  @Test
  void keepsTheBytesOfTheCoordinatorsResponse() {
    Map<Integer, Set<String>> topics = Map.of(1, Set.of("a", "b"), 2, Set.of());
    byte[] bytes = HexFormat.of().parseHex("0000000100000002000161000162" + "0000000200000000");

    assertThat(QueueTopicSurvey.TOPICS.request().encode(new Empty())).containsExactly(2);
    assertThat(QueueTopicSurvey.TOPICS.response().encode(topics)).isEqualTo(bytes);
    assertThat(QueueTopicSurvey.TOPICS.response().decode(bytes)).isEqualTo(topics);
  }
}
