package io.floe.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.gateway.settings.ListenerSettings;
import io.floe.gateway.settings.SilentNodeAction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListenerSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listeners = 1                                  | must have a block for each listener
          listeners.a = 1                                | listeners.a must be a block
          listeners.a { listen-host = h }                | listeners.a.listen-port is missing
          listeners.a { listen-prot = 1 }                | did you mean listen-port?
          listeners.a { listen-port = 70000 }            | listeners.a.listen-port is 70000
          silent-node-action = on                        | silent-node-action is 'on', not none,
          listeners.a {listen-port=1, silent-node-action=[]} | listeners.a.silent-node-action is '[]'
          listeners.1a { listen-port = 1 }               | is no listener name
          listeners.plaintext { listen-port = 1 }        | has the name PLAINTEXT
          listeners {a.listen-port=1, A.listen-port=2}   | listeners.a has the name A
          listeners {a.listen-port=1, b.listen-port=1}   | listeners.b.listen-port is 1, as is
          listeners.a {listen-port=1, advertised-host="::"} | listeners.a.advertised-host '::' is a wildcard
          """)
  void namesTheKeyOfAMistake(String settings, String message) {
    assertThatThrownBy(() -> GatewayFixture.settings(settings)).hasMessageContaining(message);
  }

  /// Its clients have other bootstrap addresses.
  @Test
  void aNamedListenerDoesNotInheritTheSilentNodeAction() {
    String settings =
        "silent-node-action = rebootstrap, listeners.a.listen-port = 1,"
            + " listeners.b {listen-port = 2, silent-node-action = refresh}";
    assertThat(GatewayFixture.settings(settings).listeners())
        .extracting(ListenerSettings::silentNodeAction)
        .containsExactly(
            SilentNodeAction.REBOOTSTRAP, SilentNodeAction.NONE, SilentNodeAction.REFRESH);
  }
}
