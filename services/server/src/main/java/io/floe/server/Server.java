package io.floe.server;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.actors.node.NodeSettingsCheck;
import io.floe.actors.node.NodeStartException;
import io.floe.api.admin.Loggers;
import io.floe.api.spi.GatewayProvider;
import io.floe.api.spi.ListenException;
import io.floe.api.spi.MirrorProvider;
import io.floe.api.spi.TableProvider;
import io.floe.model.InvalidSettingsException;
import io.floe.security.SecuredNode;
import io.floe.security.settings.ListenerSecurity;
import io.floe.server.listener.NativeServerSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// A node with its listeners, started and stopped in the right order. This is the only place that
/// assembles one.
///
/// Thread-safety: any thread; [#start] and [#close] block.
public final class Server implements AutoCloseable {
  private final FloeNode node;
  private final SecuredNode api;
  private final Listeners listeners;
  private final MirrorProvider.@Nullable Running mirrors;
  private final ServerSettings restartSettings;
  private boolean isClosed;

  private Server(
      FloeNode node,
      SecuredNode api,
      Listeners listeners,
      MirrorProvider.@Nullable Running mirrors,
      ServerSettings settings) {
    this.api = api;
    this.mirrors = mirrors;
    this.node = node;
    this.listeners = listeners;
    this.restartSettings =
        listeners.withBoundPorts(
            new ServerSettings(
                settings.dataDir(),
                node.nodeId().value(),
                node.clusterAddress(),
                settings.seeds(),
                false,
                Objects.requireNonNullElse(node.dataAddress(), settings.data()),
                settings.hasKafkaListener(),
                settings.config()));
  }

  /// Starts a node and returns when it accepts clients. A failed start holds no port or directory.
  ///
  /// Errors: `IllegalArgumentException` for invalid settings of a listener, of security or of
  /// memory.
  public static Server start(ServerSettings given) throws NodeStartException, ListenException {
    return start(given, null);
  }

  /// As [#start(ServerSettings)], in a process whose log levels the node's clients may change.
  public static Server start(ServerSettings given, @Nullable Loggers loggers)
      throws NodeStartException, ListenException {
    ServerSecurity.requireValid(given);
    ServerSettings settings = given.fittedToMemory();
    Listeners listeners = new Listeners(settings);
    FloeNode node = null;
    SecuredNode api = null;
    MirrorProvider.Running mirrors = null;
    boolean isStarted = false;
    try {
      NodeSettings bound = listeners.bind();
      node = FloeNode.start(bound, listeners.namedKafka());
      api = secure(node, settings);
      api.provideLoggers(loggers);
      ServerSecurity.reportPorts(api, settings, listeners);
      mirrors = startMirrors(node, api, settings);
      startTables(node, api, settings);

      serve(listeners, api);
      isStarted = true;
      return new Server(node, api, listeners, mirrors, settings);
    } catch (NodeStartException | RuntimeException e) {
      if (node != null) {
        node.requireRunning();
      }
      throw e;
    } finally {
      if (!isStarted) {
        if (mirrors != null) {
          mirrors.close();
        }
        listeners.close();
        if (node != null) {
          node.close();
        }
        if (api != null) {
          api.close();
        }
      }
    }
  }

  /// The mistakes in the settings, one message for each. Starts, binds and writes nothing.
  public static List<String> check(ServerSettings settings) {
    Config config = settings.config();
    HostPort kafka = new HostPort("localhost", 0); // The gateway checks the real one.
    List<String> mistakes = new ArrayList<>(NodeSettingsCheck.mistakes(settings.node(kafka)));
    ServiceLoader.load(GatewayProvider.class)
        .findFirst()
        .ifPresent(gateway -> mistakes.addAll(gateway.check(config)));
    ServiceLoader.load(MirrorProvider.class)
        .findFirst()
        .ifPresent(mirrors -> mistakes.addAll(mirrors.check(config)));
    ServiceLoader.load(TableProvider.class)
        .findFirst()
        .ifPresent(tables -> mistakes.addAll(tables.check(config)));
    mistakes.addAll(InvalidSettingsException.collect(() -> NativeServerSettings.of(config)));
    mistakes.addAll(ServerSecurity.mistakes(settings));
    return mistakes.stream().distinct().toList();
  }

  private static SecuredNode secure(FloeNode node, ServerSettings settings)
      throws NodeStartException {
    try {
      return SecuredNode.start(
          node.log(),
          settings.config(),
          settings.dataDir(),
          ServerSecurity.subjects(settings.config()));
    } catch (IllegalStateException e) {
      throw new NodeStartException("the node did not start: " + e.getMessage(), e);
    }
  }

  private static MirrorProvider.@Nullable Running startMirrors(
      FloeNode node, SecuredNode api, ServerSettings settings) {
    MirrorProvider provider = ServiceLoader.load(MirrorProvider.class).findFirst().orElse(null);
    if (provider == null) {
      return null;
    }
    MirrorProvider.Running running = provider.start(node.log(), settings.config());
    api.provideMirrors(running.mirrors());
    return running;
  }

  private static void startTables(FloeNode node, SecuredNode api, ServerSettings settings) {
    ServiceLoader.load(TableProvider.class)
        .findFirst()
        .map(provider -> provider.start(node.log(), settings.config(), settings.dataDir()))
        .ifPresent(api::provideTables);
  }

  private static void serve(Listeners listeners, LogService api) throws NodeStartException {
    try {
      listeners.serve(api);
    } catch (IOException e) {
      throw new NodeStartException("the node did not start: " + e.getMessage(), e);
    }
  }

  public FloeNode node() {
    return node;
  }

  /// The API for listeners, which checks their callers.
  public LogService api() {
    return api;
  }

  /// Tells the metrics and `floe doctor` about a listener that the caller runs for this node.
  ///
  /// @param label as in the metrics
  public void reportListener(String label, HostPort bound, ListenerSecurity security) {
    api.addListener(label, bound, security);
  }

  public Listeners listeners() {
    return listeners;
  }

  /// The settings that start this node again with the same bound and advertised addresses.
  public ServerSettings restartSettings() {
    return restartSettings;
  }

  /// Hands the node's partitions over, closes the listeners, and stops the node. Idempotent.
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      if (mirrors != null) {
        mirrors.close();
      }
      node.closeAfter(listeners::close);
      api.close();
    }
  }
}
