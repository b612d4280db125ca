package io.floe.gateway;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.spi.Gateway;
import io.floe.api.spi.GatewayProvider;
import io.floe.api.spi.ListenException;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.group.GroupSettings;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.gateway.settings.ListenerSettings;
import io.floe.gateway.walrus.WalrusGateway;
import io.floe.gateway.walrus.WalrusSettings;
import io.floe.model.InvalidSettingsException;
import io.floe.model.metadata.KafkaEndpoint;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [Gateway] of a node.
///
/// Thread-safety: none until [#serve] has returned.
public final class GatewayListeners implements Gateway {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayListeners.class);

  /// Named in `META-INF/services`.
  public static final class Provider implements GatewayProvider {
    @Override
    public List<String> check(Config config) {
      return InvalidSettingsException.collect(
          () -> GatewaySettings.of(config),
          () -> WalrusSettings.of(config),
          () -> GroupSettings.of(config));
    }

    @Override
    public UnaryOperator<String> principalMapping(String rules) {
      return new PrincipalMapping(rules);
    }

    @Override
    public Gateway bind(Config config, boolean hasKafkaListener) throws ListenException {
      GatewayListeners listeners = new GatewayListeners(config, hasKafkaListener);
      try {
        listeners.bind(hasKafkaListener);
      } catch (ListenException | RuntimeException e) {
        listeners.close();
        throw e;
      }
      return listeners;
    }
  }

  private final Config config;
  private final GatewaySettings kafkaSettings;
  private final WalrusSettings walrusSettings;
  private final GroupSettings groupSettings;

  private final List<ListenSocket> kafkaSockets = new ArrayList<>();
  private @Nullable ServerSocketChannel walrusSocket;
  private @Nullable ConsumerGroups groups;
  private @Nullable KafkaGateway kafka;
  private @Nullable WalrusGateway walrus;

  private GatewayListeners(Config config, boolean hasKafkaListener) {
    this.config = config;
    kafkaSettings = GatewaySettings.of(config, hasKafkaListener);
    walrusSettings = WalrusSettings.of(config);
    groupSettings = GroupSettings.of(config);
  }

  private void bind(boolean hasKafkaListener) throws ListenException {
    if (hasKafkaListener) {
      for (ListenerSettings listener : kafkaSettings.listeners()) {
        bind(listener);
      }
    } else if (kafkaSettings.listeners().size() > 1) {
      throw new IllegalArgumentException(
          "floe.gateway.listeners is set, but this node has no default Kafka listener");
    }
    try {
      walrusSocket = walrusSettings.isOn() ? WalrusGateway.bind(walrusSettings) : null;
    } catch (IOException e) {
      throw notBound("--walrus HOST:PORT", e);
    }
  }

  private void bind(ListenerSettings listener) throws ListenException {
    try {
      kafkaSockets.add(ListenSocket.bind(kafkaSettings, listener));
    } catch (IOException e) {
      throw notBound(listener.isDefault() ? "--kafka HOST:PORT" : listener.section(), e);
    }
  }

  private static ListenException notBound(String setting, IOException cause) {
    String reason = cause instanceof UnknownHostException ? ": the host is unknown" : "";
    return new ListenException(setting, cause.getMessage() + reason, cause);
  }

  @Override
  public List<KafkaListener> kafka() {
    return kafkaSockets.stream().map(GatewayListeners::describe).toList();
  }

  private static KafkaListener describe(ListenSocket socket) {
    ListenerSettings listener = socket.listener();
    return new KafkaListener(
        listener.section(),
        new HostPort(listener.bind().host(), socket.address().getPort()),
        new KafkaEndpoint(listener.name(), socket.advertisedHost(), socket.advertisedPort()));
  }

  @Override
  public @Nullable HostPort walrus() {
    return walrusSocket != null
            && walrusSocket.socket().getLocalSocketAddress() instanceof InetSocketAddress address
        ? new HostPort(address.getHostString(), address.getPort())
        : null;
  }

  @Override
  public void serve(LogService node) throws IOException {
    ConsumerGroups coordinator = ConsumerGroups.start(node, groupSettings);
    groups = coordinator;
    if (!kafkaSockets.isEmpty()) {
      kafka =
          KafkaGateway.start(
              node, kafkaSettings, coordinator, kafkaSockets.toArray(ListenSocket[]::new));
    }
    if (walrusSocket != null) {
      walrus =
          WalrusGateway.start(
              node,
              walrusSettings,
              WalrusGateway.security(config),
              coordinator.cursors(),
              walrusSocket);
    }
  }

  /// Walrus goes first, because its cursors need the group coordinator.
  @Override
  public void close() {
    if (walrus != null) {
      walrus.close();
    }
    if (kafka != null) {
      // Closes the coordinator too.
      kafka.close();
    } else if (groups != null) {
      groups.close();
    }
    release(walrusSocket);
    kafkaSockets.forEach(socket -> release(socket.channel()));
  }

  private static void release(@Nullable Closeable socket) {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("a listener's socket was not closed");
    }
  }
}
