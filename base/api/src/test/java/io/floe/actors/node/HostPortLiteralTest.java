package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HostPortLiteralTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0", "0.0", "0.0.0.0", "127.1", "127.0.0.1", "010.0.0.1", "1.2.65535", "1.2.65536",
        "256.0.0.1", "4294967295", "4294967296", "1.2.3.4.5", "1..2", "0x7f.1", "localhost", "::",
        "::1", "::ffff:1.2.3.4", "fe80::1%1", "0000000000000000"
      })
  void parsesLiteralsAsTheJdkDoes(String host) {
    InetAddress expected;
    try {
      expected = InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException e) {
      expected = null;
    }
    assertThat(new HostPort(host, 1).literal()).isEqualTo(expected);
  }
}
