package io.floe.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

class TopicDefaultsChangeTest {

  private static PSortedMap<String, String> settings(String setting) {
    if (setting.isEmpty()) {
      return TreePMap.empty();
    }
    String[] parts = setting.split("=", 2);
    return TreePMap.singleton(parts[0], parts[1]);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                     | retention.ms=5          | ''                     | retention.ms: 604800000 -> 5
          retention.ms=-1        | ''                      | ''                     | retention.ms: -1 -> 604800000
          ''                     | retention.ms=-1         | ''                     | ''
          ''                     | retention.ms=5          | retention.ms=9         | ''
          ''                     | retention.ms=5          | cleanup.policy=compact | ''
          ''                     | retention.bytes=5       | retention.ms=-1        | retention.bytes: -1 -> 5
          cleanup.policy=compact | ''                      | ''                     | cleanup.policy: compact -> delete
          ''                     | cleanup.policy=compact  | cleanup.policy=delete  | ''
          ''                     | delete.retention.ms=5   | ''                     | ''
          ''                     | delete.retention.ms=5   | cleanup.policy=compact | delete.retention.ms: 86400000 -> 5
          ''                     | floe.durability=written | ''                     | floe.durability: synced -> written
          """)
  void namesWhatPutsATopicsRecordsAtRisk(String before, String after, String own, String effect) {
    var change = new TopicDefaultsChange(settings(before), settings(after));
    Map<String, String> topic = settings(own);
    assertThat(String.join(", ", change.effectsOn(topic))).isEqualTo(effect);
    assertThat(change.canAffectTopics()).isEqualTo(!after.equals("retention.ms=-1"));
  }
}
