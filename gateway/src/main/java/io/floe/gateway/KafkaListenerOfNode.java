package io.floe.gateway;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.spi.KafkaListenerProvider;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.group.GroupSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// The gateway for those who start nodes inside of other programs.
public final class KafkaListenerOfNode implements KafkaListenerProvider {
  @Override
  public Listener bind(HostPort address, Config config) throws IOException {
    GatewaySettings settings =
        GatewaySettings.of(
            config
                .withValue(
                    "floe.gateway.listen-host", ConfigValueFactory.fromAnyRef(address.host()))
                .withValue(
                    "floe.gateway.listen-port", ConfigValueFactory.fromAnyRef(address.port())));
    return new Bound(
        address.host(), settings, GroupSettings.of(config), ListenSocket.bind(settings));
  }

  private static final class Bound implements Listener {
    private final String host;
    private final GatewaySettings settings;
    private final GroupSettings groupSettings;
    private final ListenSocket socket;
    private @Nullable KafkaGateway gateway;

    Bound(String host, GatewaySettings settings, GroupSettings groupSettings, ListenSocket socket) {
      this.host = host;
      this.settings = settings;
      this.groupSettings = groupSettings;
      this.socket = socket;
    }

    @Override
    public HostPort address() {
      return new HostPort(host, socket.address().getPort());
    }

    @Override
    public HostPort advertised() {
      return new HostPort(socket.advertisedHost(), socket.advertisedPort());
    }

    @Override
    public void serve(LogService log) throws IOException {
      gateway = KafkaGateway.start(log, settings, ConsumerGroups.start(log, groupSettings), socket);
    }

    @Override
    public void close() {
      if (gateway != null) {
        gateway.close();
        return;
      }
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
