package io.floe.gateway.walrus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class WalrusSettingsTest {
  private static WalrusSettings of(String text) {
    return WalrusSettings.of(
        ConfigFactory.parseString(text).withFallback(ConfigFactory.defaultReference()).resolve());
  }

  @Test
  void isOffUnlessAsked() {
    assertThat(of("").isOn()).isFalse();
    assertThat(of("floe.walrus.listen = \"127.0.0.1:0\"").isOn()).isTrue();
  }

  @Test
  void takesWalrusOwnVariableForTheEntriesOfASegment() {
    assertThat(of("").segmentRecords()).isEqualTo(1_000_000);
    assertThat(
            WalrusSettings.of(
                    ConfigFactory.parseString("WALRUS_MAX_SEGMENT_ENTRIES = 10")
                        .withFallback(ConfigFactory.defaultReferenceUnresolved())
                        .resolve())
                .segmentRecords())
        .isEqualTo(10);
  }

  @Test
  void tellsAllMistakesTogether() {
    assertThatThrownBy(
            () -> of("floe.walrus { connections-max = 0, idle-timeout = x, segment-records = 0 }"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("connections-max")
        .hasMessageContaining("idle-timeout")
        .hasMessageContaining("segment-records");
  }

  @Test
  void namesAnAddressThatIsNone() {
    assertThatThrownBy(() -> WalrusGateway.bind(of("floe.walrus.listen = nowhere")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("floe.walrus.listen");
  }
}
