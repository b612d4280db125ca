package io.floe.cli;

import com.typesafe.config.Config;
import io.floe.actors.node.NodeStartException;
import io.floe.api.Caller;
import io.floe.cli.http.ApiClient;
import io.floe.http.HttpServer;
import io.floe.http.HttpSettings;
import io.floe.http.diagnostics.Diagnostics;
import io.floe.http.diagnostics.Level;
import io.floe.http.diagnostics.LogLevel;
import io.floe.http.diagnostics.LogLine;
import io.floe.http.diagnostics.NodeSetting;
import io.floe.http.diagnostics.ProcessFacts;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import io.floe.testcluster.InProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// An [InProcessCluster] whose nodes serve the `/v1` routes, over HTTP and on their Kafka
/// listeners.
public final class RoutedCluster extends InProcessCluster {
  private final Map<Integer, HttpServer> listeners = new ConcurrentHashMap<>();

  private RoutedCluster(int size, String settings) {
    super(size, Settings.parse("floe.http.listen = \"127.0.0.1:0\"\n" + settings));
  }

  /// See [InProcessCluster#start(int, String)].
  public static RoutedCluster of(int size, String settings) {
    RoutedCluster cluster = new RoutedCluster(size, settings);
    cluster.form();
    return cluster;
  }

  /// A client of a running node's HTTP listener.
  public ApiClient client(int id) {
    return new ApiClient(
        Objects.requireNonNull(Objects.requireNonNull(listeners.get(id)).address()));
  }

  @Override
  protected Server launch(int id, ServerSettings settings) throws NodeStartException, IOException {
    Server server = super.launch(id, settings);
    listeners.put(id, listen(id, server, settings.config()));
    return server;
  }

  /// Serves the routes of a running node. The caller closes the listener.
  public static HttpServer listen(int id, Server server, Config config) throws IOException {
    HttpServer http = HttpServer.start(HttpSettings.of(config), new NoDiagnostics(id));
    http.attach(server.api(), server.node()::isMember);
    return http;
  }

  @Override
  public void stop(int id) {
    try (HttpServer http = Objects.requireNonNull(listeners.remove(id))) {
      http.drain();
      super.stop(id);
    }
  }

  private record NoDiagnostics(Integer nodeId) implements Diagnostics {
    @Override
    public List<LogLevel> logLevels() {
      return List.of();
    }

    @Override
    public @Nullable LogLevel setLogLevel(
        Caller caller, String logger, Level level, @Nullable Duration duration) {
      return null;
    }

    @Override
    public @Nullable LogLevel resetLogLevel(Caller caller, String logger) {
      return null;
    }

    @Override
    public List<LogLine> recentLogLines() {
      return List.of();
    }

    @Override
    public List<NodeSetting> settings() {
      return List.of();
    }

    @Override
    public ProcessFacts process() {
      throw new UnsupportedOperationException("the nodes share a process");
    }

    @Override
    public String threadDump() {
      return "";
    }
  }
}
