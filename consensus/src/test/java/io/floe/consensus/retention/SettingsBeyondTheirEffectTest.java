package io.floe.consensus.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicRecord;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// Values in Kafka's ranges that count as other values.
final class SettingsBeyondTheirEffectTest {
  private static TopicRecord topic(String name, String value) {
    return new TopicRecord(
        new TopicId(new UUID(1, 1)),
        "t",
        1,
        TreePMap.singleton(name, value),
        TreePVector.empty(),
        0);
  }

  @Test
  void anyNegativeRetentionBytesMeansNoLimit() {
    assertThat(RetentionPolicy.of(topic("retention.bytes", "-2")).isBySize()).isFalse();
    assertThat(RetentionPolicy.of(topic("retention.bytes", "0")).isBySize()).isTrue();
  }

  @Test
  void segmentsRollByAgeAtMostOnceASecond() {
    assertThat(PartitionSettings.of(topic("segment.ms", "1")).segmentAgeMillis()).isEqualTo(1_000);
  }
}
