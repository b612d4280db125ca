package io.floe.gateway.walrus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.LogRead;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What Walrus's listener gets wrong, by the numbers of `docs/internals/corner-cases.md`.
class WalrusRegressionTest {

  /// The body of an oversized frame is taken for the next frames.
  @Test
  void b16_anOversizedFrameNeverPutsTheStreamOutOfStep() throws Exception {
    try (WalrusNodes nodes = new WalrusNodes();
        WalrusClient client = nodes.client()) {
      assertThat(client.ask("REGISTER t")).isEqualTo("OK");
      // The payload is made of frames that would do harm.
      byte[] inner = "PUT t smuggled".getBytes(UTF_8);
      byte[] body = new byte[65_537];
      for (int at = 0; at + 4 + inner.length <= body.length; at += 4 + inner.length) {
        System.arraycopy(WalrusClient.length(inner.length), 0, body, at, 4);
        System.arraycopy(inner, 0, body, at + 4, inner.length);
      }
      client.send(body);
      assertThat(client.reply()).isEqualTo("ERR invalid frame length");
      client.raw(WalrusClient.length(0));
      assertThat(client.reply()).isEqualTo("ERR invalid frame length");
      client.send(new byte[] {(byte) 0xFF, 'x'});
      assertThat(client.reply()).isEqualTo("ERR invalid utf-8");
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
      assertThat(client.ask("PUT t honest")).isEqualTo("OK");
      assertThat(client.ask("GET t")).isEqualTo("OK honest");
      client.send(new byte[1 << 20]);
      assertThat(client.reply()).isEqualTo("ERR invalid frame length");
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
    }
  }

  /// A leader that has no answer for whatever reason makes the gateway skip the rest of a segment.
  @Test
  void b17_whatCannotBeReadNowIsNeverSkipped() throws Exception {
    try (WalrusNodes nodes = new WalrusNodes("command-timeout = 300ms");
        WalrusClient client = nodes.client()) {
      nodes.log.create("t", 1, Map.of());
      client.ask("PUT t a");
      client.ask("PUT t b");
      var partition = nodes.log.memory("t", 0);
      partition.readAs(new LogRead.Failed("the disk does not answer"));
      assertThat(client.ask("GET t")).startsWith("ERR RPC error: Request timeout");
      partition.readAs(new LogRead.Damaged(2, "bit rot"));
      assertThat(client.ask("GET t")).isEqualTo("ERR offsets 0 to 2 are damaged: bit rot");
      partition.readAs(new LogRead.AtEnd(0));
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
      partition.readAs(null);
      assertThat(client.ask("GET t")).isEqualTo("OK a");
      assertThat(client.ask("GET t")).isEqualTo("OK b");
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
    }
  }
}
