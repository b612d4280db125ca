package io.floe.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeConfig;
import io.floe.actors.node.NodeStartException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerTest {
  @TempDir Path directory;

  private static ServerSettings settings(Path dataDir, String host) {
    HostPort any = new HostPort(host, 0);
    return new ServerSettings(
        dataDir, null, any, List.of(), false, any, false, NodeConfig.of(ConfigFactory.empty()));
  }

  /// Other nodes might not reach another host, and a second node would collide on a fixed port.
  @Test
  void nativeListenerDefaultsToAFreePortOfTheClusterHost() {
    ServerSettings settings = settings(directory, "10.0.0.1");

    assertThat(settings.nativeAddress()).isEqualTo(new HostPort("10.0.0.1", 0));
    assertThat(settings.withNative("0.0.0.0:9094").nativeAddress())
        .isEqualTo(new HostPort("0.0.0.0", 9094));
    assertThat(settings.withNative("off").nativeAddress()).isNull();
    assertThatThrownBy(() -> settings.withNative("no").nativeAddress())
        .hasMessage("floe.native.listen: 'no' is not HOST:PORT, nor off");
  }

  @Test
  void failedStartReleasesThePorts() throws Exception {
    int port = FreePorts.next();
    ServerSettings settings =
        settings(Files.createFile(directory.resolve("not-a-directory")), "127.0.0.1")
            .withNative("127.0.0.1:" + port);

    assertThatThrownBy(() -> Server.start(settings)).isInstanceOf(NodeStartException.class);

    try (ServerSocket again = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(again.getLocalPort()).isEqualTo(port);
    }
  }
}
