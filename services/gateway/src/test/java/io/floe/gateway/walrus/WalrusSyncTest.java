package io.floe.gateway.walrus;

import static io.floe.gateway.NodeOnSimulatedDisk.UNSYNCED;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.gateway.NodeOnSimulatedDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Walrus client hears `OK` only after the sync.
final class WalrusSyncTest {
  @TempDir Path dir;

  @Test
  void putIsAnsweredAfterItsSync() throws Exception {
    WalrusSettings settings =
        WalrusSettings.of(
            ConfigFactory.parseString("floe.walrus.listen = \"127.0.0.1:0\"")
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    try (NodeOnSimulatedDisk node = new NodeOnSimulatedDisk(dir);
        WriterRequestHandler writer =
            WriterRequestHandler.start(
                node.log().log(), node.log().peers(), node.log().jobs(), new MemoryCursors());
        WalrusGateway gateway =
            WalrusGateway.start(
                node.log(),
                settings,
                WalrusGateway.security(ConfigFactory.defaultReference()),
                writer,
                WalrusGateway.bind(settings));
        WalrusClient client = new WalrusClient(gateway.boundAddress());
        WalrusClient other = new WalrusClient(gateway.boundAddress())) {
      assertThat(client.ask("REGISTER t")).isEqualTo("OK");
      assertThat(client.ask("PUT t synced")).isEqualTo("OK");

      client.send("PUT t " + UNSYNCED);
      node.syncs().awaitHeld();
      // A reply that did not wait for the sync was under way before any of these.
      for (int i = 0; i < 10; i++) {
        assertThat(other.ask("REGISTER t")).isEqualTo("OK");
      }
      assertThat(client.available()).isZero();

      node.syncs().release();
      assertThat(client.reply()).isEqualTo("OK");
    }
  }
}
