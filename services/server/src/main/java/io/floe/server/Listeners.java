package io.floe.server;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NativeRole;
import io.floe.actors.node.NodeSettings;
import io.floe.api.spi.AdvertisedAddress;
import io.floe.api.spi.Gateway;
import io.floe.api.spi.GatewayProvider;
import io.floe.api.spi.ListenException;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.security.settings.ListenerSecurity;
import io.floe.server.listener.NativeListener;
import io.floe.server.listener.NativeServer;
import io.floe.server.listener.NativeServerSettings;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All client listeners of a node. An address is null if that listener is off.
///
/// Thread-safety: none until the server has started; then the addresses may be read by any thread.
public final class Listeners {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

  private final ServerSettings settings;
  private final NativeServerSettings nativeSettings;

  private @Nullable Gateway gateway;
  private @Nullable NativeListener nativeSocket;
  private @Nullable HostPort advertisedNative;
  private @Nullable NativeServer nativeServer;

  Listeners(ServerSettings settings) {
    this.settings = settings;
    this.nativeSettings = NativeServerSettings.of(settings.config());
  }

  /// Binds the ports, and returns the settings of a node that advertises them.
  NodeSettings bind() throws ListenException {
    HostPort nativeAddress = settings.nativeAddress();
    gateway = bindGateway();
    ServerSettings advertised = settings;
    if (nativeAddress != null) {
      try {
        nativeSocket = NativeListener.bind(nativeAddress);
      } catch (IOException e) {
        throw new ListenException("--native HOST:PORT", String.valueOf(e.getMessage()), e);
      }
      advertisedNative = advertise(nativeSocket);
      advertised = settings.with(NativeRole.CONFIG_PATH, advertisedNative.toString());
    }
    List<KafkaEndpoint> kafka =
        kafkaListeners().stream().map(Gateway.KafkaListener::advertised).toList();
    if (kafka.isEmpty()) {
      // Port 0 in a node's record says that it has no Kafka listener.
      return advertised.node(new HostPort(settings.cluster().host(), 0));
    }
    return advertised.node(new HostPort(kafka.getFirst().host(), kafka.getFirst().port()));
  }

  /// The advertised addresses of the named Kafka listeners, once they are bound.
  List<KafkaEndpoint> namedKafka() {
    return kafkaListeners().stream().skip(1).map(Gateway.KafkaListener::advertised).toList();
  }

  /// A listener on the host of the cluster listener is advertised under that one's name.
  private HostPort advertise(NativeListener socket) {
    String nodeHost = AdvertisedAddress.nodeHost(settings.config());
    AdvertisedAddress configured = nativeSettings.advertised();
    boolean isOnClusterHost = socket.address().host().equals(settings.cluster().host());
    return socket.advertised(isOnClusterHost ? configured.orHost(nodeHost) : configured, nodeHost);
  }

  private @Nullable Gateway bindGateway() throws ListenException {
    GatewayProvider provider = ServiceLoader.load(GatewayProvider.class).findFirst().orElse(null);
    if (provider == null && settings.hasKafkaListener()) {
      throw new IllegalArgumentException(
          "floe-gateway is not on the class path: a node with a Kafka listener needs it, and so"
              + " does every node of a cluster of several");
    }
    return provider == null ? null : provider.bind(settings.config(), settings.hasKafkaListener());
  }

  /// The gateway goes first, because native clients use its group coordinator.
  void serve(LogService node) throws IOException {
    if (gateway != null) {
      gateway.serve(node);
    }
    if (nativeSocket != null) {
      nativeServer =
          NativeServer.start(
              node,
              nativeSettings,
              ListenerSecurity.of(
                  settings.config(),
                  NativeServerSettings.CONFIG_PATH,
                  ListenerSecurity.Protocol.NATIVE),
              nativeSocket);
    }
  }

  /// Where the default Kafka listener is bound.
  public @Nullable HostPort kafka() {
    return kafkaListeners().isEmpty() ? null : kafkaListeners().getFirst().bound();
  }

  /// The default Kafka listener and then the named ones.
  public List<Gateway.KafkaListener> kafkaListeners() {
    return gateway == null ? List.of() : gateway.kafka();
  }

  public @Nullable HostPort walrus() {
    return gateway == null ? null : gateway.walrus();
  }

  public @Nullable HostPort nativeClients() {
    return nativeSocket == null ? null : nativeSocket.address();
  }

  public @Nullable HostPort advertisedNative() {
    return advertisedNative;
  }

  /// The settings with every port that was picked as a free one.
  ServerSettings withBoundPorts(ServerSettings given) {
    ServerSettings fixed = given;
    for (Gateway.KafkaListener listener : kafkaListeners()) {
      fixed = fixed.with(listener.section() + ".listen-port", listener.bound().port());
    }
    return fixed
        .withWalrus(Objects.toString(walrus(), ""))
        .withNative(Objects.toString(nativeClients(), ServerSettings.OFF));
  }

  void close() {
    if (gateway != null) {
      gateway.close();
    }
    if (nativeServer != null) {
      nativeServer.close();
    } else if (nativeSocket != null) {
      try {
        nativeSocket.close();
      } catch (IOException e) {
        LOG.atWarn().setCause(e).log("the native listener's socket was not closed");
      }
    }
  }
}
