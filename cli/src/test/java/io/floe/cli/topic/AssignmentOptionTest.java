package io.floe.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.output.CommandFailure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AssignmentOptionTest {
  @Test
  void readsTheSyntaxOfKafkaTopics() {
    assertThat(AssignmentOption.parse("3:1, 2 : 3,auto", true).partitions())
        .containsExactly(List.of(3, 1), List.of(2, 3), List.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1:", "1::2", "-1", "a", "99999999999", "auto"})
  void namesThePartitionOfAMalformedEntry(String entry) {
    assertThatThrownBy(() -> AssignmentOption.parse("1:2," + entry, false))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("'" + entry + "' for partition 1");
  }
}
