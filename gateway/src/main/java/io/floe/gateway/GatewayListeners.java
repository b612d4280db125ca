package io.floe.gateway;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.spi.Gateway;
import io.floe.api.spi.GatewayProvider;
import io.floe.api.spi.ListenException;
import io.floe.api.spi.ListenException.Listener;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.group.GroupSettings;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.gateway.walrus.WalrusGateway;
import io.floe.gateway.walrus.WalrusSettings;
import io.floe.model.InvalidSettingsException;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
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
    public Gateway bind(Config config, boolean hasKafkaListener) throws ListenException {
      GatewayListeners listeners = new GatewayListeners(config);
      try {
        listeners.bind(hasKafkaListener);
      } catch (ListenException | RuntimeException e) {
        listeners.close();
        throw e;
      }
      return listeners;
    }
  }

  private final GatewaySettings kafkaSettings;
  private final WalrusSettings walrusSettings;
  private final GroupSettings groupSettings;

  private @Nullable ListenSocket kafkaSocket;
  private @Nullable ServerSocketChannel walrusSocket;
  private @Nullable ConsumerGroups groups;
  private @Nullable KafkaGateway kafka;
  private @Nullable WalrusGateway walrus;

  private GatewayListeners(Config config) {
    kafkaSettings = GatewaySettings.of(config);
    walrusSettings = WalrusSettings.of(config);
    groupSettings = GroupSettings.of(config);
  }

  private void bind(boolean hasKafkaListener) throws ListenException {
    try {
      kafkaSocket = hasKafkaListener ? ListenSocket.bind(kafkaSettings) : null;
    } catch (IOException e) {
      throw notBound(Listener.KAFKA, e);
    }
    try {
      walrusSocket = walrusSettings.isOn() ? WalrusGateway.bind(walrusSettings) : null;
    } catch (IOException e) {
      throw notBound(Listener.WALRUS, e);
    }
  }

  private static ListenException notBound(Listener listener, IOException cause) {
    String reason = cause instanceof UnknownHostException ? ": the host is unknown" : "";
    return new ListenException(listener, cause.getMessage() + reason, cause);
  }

  @Override
  public @Nullable HostPort kafka() {
    return kafkaSocket == null
        ? null
        : new HostPort(kafkaSettings.listenHost(), kafkaSocket.address().getPort());
  }

  @Override
  public @Nullable HostPort advertisedKafka() {
    return kafkaSocket == null
        ? null
        : new HostPort(kafkaSocket.advertisedHost(), kafkaSocket.advertisedPort());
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
    if (kafkaSocket != null) {
      kafka = KafkaGateway.start(node, kafkaSettings, coordinator, kafkaSocket);
    }
    if (walrusSocket != null) {
      walrus = WalrusGateway.start(node, walrusSettings, coordinator.cursors(), walrusSocket);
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
    release(kafkaSocket == null ? null : kafkaSocket.channel());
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
