package io.floe.cli.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TieringStatusCommandTest {
  @Test
  void showsTheShareThatWentThroughTheStore() {
    assertThat(TieringStatusCommand.transit(Map.of("store", 3L << 20, "slow", 1L << 20)))
        .startsWith("75% of this node's 4")
        .contains("went through the store; directly: slow 1");
    assertThat(TieringStatusCommand.transit(Map.of("store", 1L))).endsWith("through the store");
  }
}
