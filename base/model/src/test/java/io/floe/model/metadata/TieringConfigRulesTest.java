package io.floe.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.TopicId;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

class TieringConfigRulesTest {
  private static String problem(String topic) {
    return TieringConfigRules.problem(
        new TopicRecord(
            new TopicId(new UUID(1, 1)),
            topic,
            3,
            TreePMap.singleton("floe.transit", "store"),
            TreePVector.empty(),
            0));
  }

  @Test
  void onlyUsersTopicsReplicateThroughTheStore() {
    assertThat(problem("clicks")).isNull();
    assertThat(problem("__consumer_offsets")).contains("cannot have floe.transit=store");
  }
}
