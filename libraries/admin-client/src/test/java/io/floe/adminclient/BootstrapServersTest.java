package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BootstrapServersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PLAINTEXT://a:1 | a:1",
        "plaintext://a:1/ | a:1",
        "INTERNAL://kafka_1:1 | kafka_1:1",
        "a:1, | a:1",
        "' a:1 , ,b:2 ' | a:1,b:2",
        "a:1 b:2 | a:1,b:2",
        "PLAINTEXT://[::1]:9092, 10.0.0.1:9092 | [::1]:9092,10.0.0.1:9092",
        "::1:9092 | [::1]:9092",
        "[fe80::1%eth7]:9092 | [fe80::1%eth7]:9092",
      })
  void normalizesWhatPeopleType(String typed, String servers) {
    assertThat(BootstrapServers.parse(typed, Profile.NONE)).hasToString(servers);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ",",
        "a",
        "a:",
        ":1",
        "a:0",
        "a:65536",
        "a:1;b:2",
        "::1",
        "[::1]",
        "SSL://a:1",
        "SASL_PLAINTEXT://a:1",
        "http://a:1",
      })
  void refusesTheRestAndQuotesIt(String typed) {
    assertThatThrownBy(() -> BootstrapServers.parse(typed, Profile.NONE))
        .hasMessageContaining('"' + typed + '"')
        .isInstanceOfSatisfying(
            RemoteException.class,
            e -> assertThat(e.kind()).isEqualTo(RemoteException.Kind.INVALID));
  }
}
