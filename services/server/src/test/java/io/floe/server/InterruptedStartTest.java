package io.floe.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeConfig;
import io.floe.actors.node.NodeStartException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The node stops after it has begun to serve, and before the server has started.
final class InterruptedStartTest {
  private static final String PASSWORD_FILE = "floe.security.first-user.password-file";

  @TempDir Path directory;

  @Test
  void nodeThatMustRejoinBeforeItsFirstUserIsStoredMayStartAgain() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "secret");
    Config config =
        ConfigFactory.parseMap(
            Map.of(
                PASSWORD_FILE,
                password.toString(),
                "pekko.extensions",
                List.of(EndAtPassword.class.getName())));
    HostPort any = new HostPort("127.0.0.1", 0);
    var settings =
        new ServerSettings(
            directory.resolve("data"),
            null,
            any,
            List.of(),
            false,
            any,
            false,
            NodeConfig.of(config));

    assertThatThrownBy(() -> Server.start(settings).close())
        .hasMessageContaining("removed this node")
        .isInstanceOfSatisfying(
            NodeStartException.class, failure -> assertThat(failure.isRemoval()).isTrue());
  }

  /// Replaces the password file with a pipe, and ends its actor system while the pipe is read.
  public static final class EndAtPassword extends AbstractExtensionId<Extension>
      implements ExtensionIdProvider {
    @Override
    public EndAtPassword lookup() {
      return this;
    }

    @Override
    public Extension createExtension(ExtendedActorSystem system) {
      Path password = Path.of(system.settings().config().getString(PASSWORD_FILE));
      Path saved = password.resolveSibling("saved");
      try {
        Files.move(password, saved);
        assertThat(new ProcessBuilder("mkfifo", password.toString()).start().waitFor()).isZero();
      } catch (IOException | InterruptedException e) {
        throw new AssertionError(e);
      }
      Thread.ofPlatform().daemon().start(() -> endWhenRead(system, password, saved));
      return new Extension() {};
    }

    private static void endWhenRead(ExtendedActorSystem system, Path password, Path saved) {
      try (OutputStream pipe = Files.newOutputStream(password)) {
        Files.move(saved, password, StandardCopyOption.REPLACE_EXISTING);
        var _ = system.terminate();
        system.getWhenTerminated().toCompletableFuture().get();
        pipe.write("secret".getBytes(StandardCharsets.UTF_8));
      } catch (IOException | InterruptedException | ExecutionException e) {
        throw new AssertionError(e);
      }
    }
  }
}
