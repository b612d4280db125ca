package io.floe.gateway;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.group.GroupSettings;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.metadata.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A gateway on a node in memory, on a free port.
public final class GatewayFixture implements AutoCloseable {
  public final GatewayLog log;
  public final KafkaGateway gateway;
  public final ConsumerGroups groups;

  private GatewayFixture(
      String settings,
      String groupSettings,
      @Nullable String rack,
      UnaryOperator<LogService> decorator)
      throws IOException {
    this(new GatewayLog(), settings(settings), groupSettings, rack, decorator);
  }

  private GatewayFixture(
      GatewayLog log,
      GatewaySettings read,
      String groupSettings,
      @Nullable String rack,
      UnaryOperator<LogService> decorator)
      throws IOException {
    this.log = log;
    ListenSocket socket = ListenSocket.bind(read);
    log.register(GatewayLog.NODE, socket.advertisedHost(), socket.advertisedPort(), rack);
    LogService seen = decorator.apply(log);
    groups = ConsumerGroups.start(seen, groupSettings(groupSettings));
    gateway = KafkaGateway.start(seen, read, groups, socket);
  }

  public static GatewayFixture start() throws IOException {
    return start("");
  }

  /// Starts with settings below `floe.gateway`, as in a configuration file.
  public static GatewayFixture start(String settings) throws IOException {
    return start(settings, "");
  }

  /// Starts a gateway that sees the log through a decorator.
  public static GatewayFixture startOn(UnaryOperator<LogService> decorator) throws IOException {
    return new GatewayFixture("", "", null, decorator);
  }

  public static GatewayFixture startAt(FeatureLevel level) throws IOException {
    return new GatewayFixture(
        new GatewayLog(level), settings(""), "", null, UnaryOperator.identity());
  }

  public static GatewayFixture startWithLeaderWait(Duration waitMax) throws IOException {
    GatewaySettings usual = settings("");
    GatewaySettings changed =
        new GatewaySettings(
            usual.listeners(),
            usual.security(),
            usual.nodeHost(),
            usual.readThreads(),
            usual.network(),
            usual.otherRequestBytesMax(),
            usual.responseMemoryBytes(),
            usual.fetchBytesMax(),
            usual.fetchWaitMax(),
            waitMax,
            usual.fetchSessions(),
            usual.batchBytesMax(),
            usual.topicNameLengthMax(),
            usual.isAutoCreateTopics(),
            usual.defaultPartitions(),
            usual.defaultReplicationFactor(),
            usual.compaction());
    return new GatewayFixture(new GatewayLog(), changed, "", null, UnaryOperator.identity());
  }

  public static GatewayFixture startInRack(String rack) throws IOException {
    return new GatewayFixture("", "", rack, UnaryOperator.identity());
  }

  /// Starts with settings below `floe.gateway` and below `floe.groups`.
  public static GatewayFixture start(String settings, String groupSettings) throws IOException {
    return new GatewayFixture(settings, groupSettings, null, UnaryOperator.identity());
  }

  public static GatewaySettings settings(String settings) {
    return GatewaySettings.of(
        ConfigFactory.parseString(
                "floe.gateway { listen-port = 0, shutdown-timeout = 1s\n" + settings + "\n}")
            .withFallback(ConfigFactory.defaultReference())
            .resolve());
  }

  /// Without the pause before the first rebalance of a new group.
  public static GroupSettings groupSettings(String settings) {
    return GroupSettings.of(
        ConfigFactory.parseString("floe.groups {\n" + settings + "\n}")
            .withFallback(
                ConfigFactory.parseString(
                    "floe.groups { partitions = 4, kafka.group.initial.rebalance.delay.ms = 0 }"))
            .withFallback(ConfigFactory.defaultReference())
            .resolve());
  }

  public String bootstrap() {
    return "127.0.0.1:" + port();
  }

  public int port() {
    return gateway.boundAddress().getPort();
  }

  /// Settings for a Kafka client of this gateway.
  public Map<String, Object> client(Object... keysAndValues) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrap());
    settings.put("enable.metrics.push", false);
    for (int i = 0; i < keysAndValues.length; i += 2) {
      settings.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return settings;
  }

  @Override
  public void close() {
    gateway.close();
    log.close();
  }
}
