package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.metadata.TopicConfigNames;
import io.floe.model.metadata.TopicConfigRules;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TopicConfigNamesTest {
  private static String refusal(String name) {
    return TopicConfigNames.withSuggestion(
        String.valueOf(TopicConfigRules.highest().problem(name, "x")));
  }

  @ParameterizedTest
  @CsvSource({
    "retenton.ms, retention.ms",
    "retention, retention.ms",
    "RETENTION_BYTES, retention.bytes",
    "log.retention.hours, retention.ms",
    "min.in.sync.replica, min.insync.replicas",
    "message.max.bytes, max.message.bytes",
  })
  void suggestsTheNearestName(String typed, String meant) {
    assertThat(refusal(typed))
        .isEqualTo("topic config " + typed + " is unknown; did you mean " + meant + "?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"favorite.color", "x", "local.retention.ms", "retention.ms"})
  void suggestsNothingForDistantOrKnownNames(String typed) {
    assertThat(refusal(typed)).doesNotContain("did you mean");
  }
}
