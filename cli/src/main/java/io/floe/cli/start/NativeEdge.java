package io.floe.cli.start;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NativeRole;
import io.floe.cli.output.CommandFailure;
import io.floe.server.listener.NativeListener;
import io.floe.server.listener.NativeServer;
import io.floe.server.listener.NativeServerSettings;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The listener for native clients: bound before the node starts, which tells the others where it
/// is, and served when the node is ready.
///
/// Thread-safety: none until [#serve] has returned.
public final class NativeEdge implements AutoCloseable {
  /// The setting that `--native` stands for.
  static final String LISTEN = "floe.native.listen";

  /// Instead of an address: no such listener.
  public static final String OFF = "off";

  private final NativeListener listener;
  private final NativeServerSettings settings;
  private @Nullable NativeServer server;

  private NativeEdge(NativeListener listener, NativeServerSettings settings) {
    this.listener = listener;
    this.settings = settings;
  }

  /// Where the listener is to be; null for nowhere. Unless the configuration says a place it is any
  /// free port of the host that other nodes reach: they need it for the streams inside of them, and
  /// hear of the port from the cluster.
  static @Nullable HostPort wanted(Config config, HostPort cluster) {
    String listen = config.getString(LISTEN);
    if (listen.equals(OFF)) {
      return null;
    }
    try {
      return listen.isEmpty() ? new HostPort(cluster.host(), 0) : HostPort.parse(listen);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("--native, " + LISTEN + ": " + e.getMessage() + ", nor " + OFF);
    }
  }

  static NativeEdge bind(HostPort wanted, Config config) {
    NativeServerSettings settings;
    try {
      settings = NativeServerSettings.of(config);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
    try {
      return new NativeEdge(NativeListener.bind(wanted), settings);
    } catch (IOException e) {
      throw new CommandFailure(
          e.getMessage() + " (choose another by --native " + wanted.uriHost() + ":PORT)", e);
    }
  }

  /// The configuration with which the node tells others where this is.
  Config advertised(Config config) {
    return config.withValue(
        NativeRole.CONFIG_PATH,
        ConfigValueFactory.fromAnyRef(listener.advertised(settings).toString()));
  }

  HostPort address() {
    return listener.address();
  }

  void serve(LogService log) {
    server = NativeServer.start(log, settings, listener);
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
      return;
    }
    try {
      listener.close();
    } catch (IOException e) {
      // The process ends anyway; the first failure is the one to tell.
    }
  }
}
