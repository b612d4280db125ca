package io.floe.http.testing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.NodeStartException;
import io.floe.http.HttpServer;
import io.floe.http.HttpSettings;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import io.floe.testcluster.InProcessCluster;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// An [InProcessCluster] whose nodes have HTTP listeners too.
public final class TestCluster extends InProcessCluster {
  private static final Config ANY_PORT =
      ConfigFactory.parseString("floe.http.listen = \"127.0.0.1:0\"");

  private final Map<Integer, HttpServer> listeners = new ConcurrentHashMap<>();

  private static final class Shared {
    static final TestCluster CLUSTER =
        start(
            3,
            """
            floe.metrics.refresh-interval = 250 ms
            floe.groups.kafka.group.initial.rebalance.delay.ms = 0
            """);

    static {
      Runtime.getRuntime().addShutdownHook(new Thread(CLUSTER::close));
    }
  }

  private TestCluster(int size, Settings settings) {
    super(size, (id, files) -> settings.of(id, files).withFallback(ANY_PORT));
  }

  /// Three nodes that all test classes share. A test uses names of its own, and must not stop,
  /// drain or remove a node.
  public static TestCluster shared() {
    return Shared.CLUSTER;
  }

  /// See [InProcessCluster#start(int, String)].
  public static TestCluster start(int size, String settings) {
    return start(size, Settings.parse(settings));
  }

  public static TestCluster start(int size, Settings settings) {
    TestCluster cluster = new TestCluster(size, settings);
    cluster.form();
    return cluster;
  }

  /// See [InProcessCluster#startAlone(String)].
  public static TestCluster startAlone(String settings) {
    return startAlone(Settings.parse(settings));
  }

  public static TestCluster startAlone(Settings settings) {
    TestCluster cluster = new TestCluster(1, settings);
    cluster.startAll();
    return cluster;
  }

  @Override
  protected Server launch(int id, ServerSettings settings) throws NodeStartException, IOException {
    Server server = super.launch(id, settings);
    HttpServer http = HttpServer.start(HttpSettings.of(settings.config()), new FakeDiagnostics(id));
    http.attach(server.api(), server.node()::isMember);
    listeners.put(id, http);
    return server;
  }

  @Override
  public void stop(int id) {
    try (HttpServer http = listeners.remove(id)) {
      http.drain();
      super.stop(id);
    }
  }

  public Client client(int id) {
    return new Client(http(id).address());
  }

  public HttpServer http(int id) {
    return listeners.get(id);
  }
}
