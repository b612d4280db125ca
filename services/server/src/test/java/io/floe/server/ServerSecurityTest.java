package io.floe.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerSecurityTest {
  @TempDir Path directory;

  private ServerSettings settings(String text) {
    HostPort any = new HostPort("127.0.0.1", 0);
    return new ServerSettings(
        directory.resolve("data"),
        null,
        any,
        List.of(),
        false,
        any,
        false,
        NodeConfig.of(ConfigFactory.parseString(text)));
  }

  @Test
  void refusesToStartBeforeItWritesAnything() {
    ServerSettings settings =
        settings("floe.security { enabled = true, first-user.password-file = absent }");

    assertThatThrownBy(() -> Server.start(settings).close())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(
            "floe.security.cluster.certificate-file",
            "floe.replication.authentication",
            "floe.security.first-user.password-file",
            "floe.native.security.tls");
    assertThat(directory).isEmptyDirectory();
    assertThat(Server.check(settings)).hasSize(4);
  }

  @Test
  void checksOnlyTheListenersThatAreOn() {
    ServerSettings settings =
        settings(
            "floe { native.security.tls = x, walrus.security.tls = x, gateway.security.tls = x }");

    assertThat(Server.check(settings.withNative("off"))).isEmpty();
    assertThat(Server.check(settings.withWalrus("127.0.0.1:0"))).hasSize(2);
  }

  @Test
  void mappingRulesNeedTheGateway() {
    assertThat(
            Server.check(
                settings("floe.security.authentication.principal-mapping-rules = \"RULE:a/b/\"")))
        .singleElement()
        .asString()
        .contains("need floe-gateway");
  }
}
