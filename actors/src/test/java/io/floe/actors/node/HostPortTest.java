package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HostPortTest {
  @Test
  void readsAListWithSpacesAndATrailingComma() {
    assertThat(HostPort.parseList(" shop_floe_1:1 , [::1]:2,\n10.0.0.1:3, "))
        .containsExactly(
            new HostPort("shop_floe_1", 1), new HostPort("::1", 2), new HostPort("10.0.0.1", 3));
  }

  @Test
  void keepsBracketsOutOfTheHostAndInTheText() {
    HostPort address = new HostPort("[::1]", 2);
    assertThat(address).isEqualTo(new HostPort("::1", 2)).hasToString("[::1]:2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", " , ", "host", "::1:2", "[::1]", "a:1 b:2", "a :1", "tcp://a:1", "a:x"})
  void refusesWhatIsNoListOfAddresses(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HostPort.parseList(text))
        .withMessageContaining("'" + text + "' is not HOST:PORT");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "::0", "0:0:0:0:0:0:0:0"})
  void knowsEverySpellingOfTheWildcard(String host) {
    assertThat(new HostPort(host, 1).isAnyAddress()).isTrue();
  }
}
