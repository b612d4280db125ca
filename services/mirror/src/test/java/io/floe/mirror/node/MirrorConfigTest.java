package io.floe.mirror.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

final class MirrorConfigTest {
  @Test
  void namesEveryMistake() {
    Config config =
        ConfigFactory.parseString(
            "floe.mirror { buffer-bytes = 1KiB, sync-interval = 0s, profiles-dir = /no/such }");
    assertThat(new MirrorService.Provider().check(config))
        .hasSize(3)
        .allMatch(mistake -> mistake.contains("floe.mirror"));
  }
}
