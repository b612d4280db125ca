package io.floe.gateway.kafka.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientRackTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app,floe.rack=a             | a
          floe.rack=eu-west-1a        | eu-west-1a
          app, floe.rack=a ,team=x    | a
          app,floe.rack=a,floe.rack=a | a
          app,floe.rack=a,floe.rack=b | ''
          app,floe.rack=,floe.rack=a  | ''
          app,floe.rack=              | ''
          app-floe.rack=a             | ''
          app                         |
                                      |
          """)
  void readsTheTag(String clientId, String rack) {
    assertThat(ClientRack.of(clientId)).isEqualTo(rack);
  }
}
