package io.floe.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.api.spi.Gateway;
import io.floe.api.spi.GatewayProvider;
import io.floe.model.InvalidSettingsException;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.security.SecuredNode;
import io.floe.security.SecurityCheck;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.ListenerSecurity.Protocol;
import io.floe.security.settings.SecuritySettings;
import io.floe.server.listener.NativeServerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The security settings of a [Server] and of its listeners.
final class ServerSecurity {
  private static final Logger LOG = LoggerFactory.getLogger(ServerSecurity.class);
  private static final String RULES = "floe.security.authentication.principal-mapping-rules";
  private static final String NAMED_LISTENERS = "floe.gateway.listeners";
  private static final String WALRUS_LISTEN = "floe.walrus.listen";

  private ServerSecurity() {}

  /// Also warns about settings without effect. Errors: `IllegalArgumentException` with all
  /// mistakes.
  static void requireValid(ServerSettings settings) {
    List<String> mistakes = mistakes(settings);
    if (!mistakes.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", mistakes));
    }
    new SecurityCheck(settings.config()).unused().forEach(LOG::warn);
  }

  /// One message for each mistake. Starts, binds and writes nothing.
  static List<String> mistakes(ServerSettings settings) {
    Config config = settings.config();
    SecurityCheck check = new SecurityCheck(config).node();
    NodeSettings node = settings.node(new HostPort("localhost", 0));
    if (!node.hasRun()) {
      check.firstUser(settings.seeds().isEmpty());
    }
    if (settings.hasKafkaListener()) {
      check.listener("floe.gateway", Protocol.KAFKA);
    }
    if (config.hasPath(NAMED_LISTENERS)
        && config.getValue(NAMED_LISTENERS) instanceof ConfigObject named) {
      for (String name : new TreeSet<>(named.keySet())) {
        check.listener(NAMED_LISTENERS + "." + ConfigUtil.joinPath(name), Protocol.KAFKA);
      }
    }
    if (settings.hasNativeListener()) {
      check.listener(NativeServerSettings.CONFIG_PATH, Protocol.NATIVE);
    }
    if (config.hasPath(WALRUS_LISTEN) && !config.getString(WALRUS_LISTEN).isEmpty()) {
      check.listener("floe.walrus", Protocol.WALRUS);
    }
    List<String> mistakes = new ArrayList<>(check.mistakes());
    mistakes.addAll(InvalidSettingsException.collect(() -> subjects(config)));
    return mistakes;
  }

  /// Tells the metrics and `floe doctor` where the node listens.
  static void reportPorts(SecuredNode api, ServerSettings settings, Listeners listeners) {
    Config config = settings.config();
    SecuritySettings security = SecuritySettings.of(config);
    for (Gateway.KafkaListener kafka : listeners.kafkaListeners()) {
      String name = kafka.advertised().listener();
      api.addListener(
          name.equals(KafkaEndpoint.DEFAULT_LISTENER) ? "kafka" : "kafka:" + name,
          kafka.bound(),
          ListenerSecurity.of(config, kafka.section(), Protocol.KAFKA, security));
    }
    HostPort nativeClients = listeners.nativeClients();
    if (nativeClients != null) {
      api.addListener(
          "native",
          nativeClients,
          ListenerSecurity.of(config, NativeServerSettings.CONFIG_PATH, Protocol.NATIVE, security));
    }
    HostPort walrus = listeners.walrus();
    if (walrus != null) {
      api.addListener(
          "walrus", walrus, ListenerSecurity.of(config, "floe.walrus", Protocol.WALRUS, security));
    }
    api.addNodePorts(
        settings.cluster(),
        security.cluster() != null,
        settings.data(),
        config.getString("floe.replication.authentication"));
  }

  /// Maps the subject of a client certificate to a user name.
  ///
  /// Errors: `IllegalArgumentException` for invalid rules.
  static UnaryOperator<String> subjects(Config config) {
    String rules = config.getString(RULES).strip();
    if (rules.equals("DEFAULT")) {
      return UnaryOperator.identity();
    }
    if (rules.isEmpty()) {
      throw new IllegalArgumentException(RULES + " is empty; DEFAULT keeps the whole subject");
    }
    GatewayProvider gateway =
        ServiceLoader.load(GatewayProvider.class)
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        RULES + ": rules other than DEFAULT need floe-gateway on the class path"));
    try {
      return gateway.principalMapping(rules);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(RULES + ": " + e.getMessage(), e);
    }
  }
}
