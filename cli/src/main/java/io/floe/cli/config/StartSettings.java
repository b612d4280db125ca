package io.floe.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import io.floe.actors.node.HostPort;
import io.floe.http.HttpSettings;
import io.floe.server.ServerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys behind the options of `floe start`, and the [ServerSettings] that they make.
final class StartSettings {
  static final String DATA_DIR = "floe.node.data-dir";
  static final String NODE_ID = "floe.node.id";
  static final String CLUSTER = "floe.cluster.listen";
  static final String SEEDS = "floe.cluster.seeds";
  static final String FOUND = "floe.cluster.found";
  static final String RESET_PASSWORD = "floe.security.first-user.reset";
  static final String DATA = "floe.replication.listen";
  static final String KAFKA_HOST = "floe.gateway.listen-host";
  static final String KAFKA_PORT = "floe.gateway.listen-port";
  static final String NATIVE = "floe.native.listen";
  static final String WALRUS = "floe.walrus.listen";

  private static final Set<String> OFF = Set.of("", ServerSettings.OFF);

  private StartSettings() {}

  /// @param config whole, of values that have passed [#check]
  static ServerSettings read(Config config) {
    HostPort cluster = HostPort.parse(config.getString(CLUSTER));
    String data = config.getString(DATA);
    String walrus = config.getString(WALRUS);
    return new ServerSettings(
            Path.of(config.getString(DATA_DIR)).toAbsolutePath().normalize(),
            nodeId(config.getString(NODE_ID)),
            cluster,
            seeds(config.getStringList(SEEDS)),
            config.getBoolean(FOUND),
            data.isEmpty() ? new HostPort(cluster.host(), 0) : HostPort.parse(data),
            true,
            config)
        .withWalrus(OFF.contains(walrus) ? "" : HostPort.parse(walrus).toString());
  }

  /// Checks the form of one value, which has the type of its default.
  ///
  /// @throws IllegalArgumentException with what is wrong, without the key
  static void check(String key, ConfigValue value) {
    Config one = value.atKey("it");
    switch (key) {
      case DATA_DIR -> {
        if (one.getString("it").isBlank()) {
          throw new IllegalArgumentException("the data directory must not be empty");
        }
      }
      case NODE_ID -> nodeId(one.getString("it"));
      case CLUSTER -> HostPort.parse(one.getString("it"));
      case SEEDS -> seeds(one.getStringList("it"));
      case DATA -> {
        if (!one.getString("it").isEmpty()) {
          HostPort.parse(one.getString("it"));
        }
      }
      case KAFKA_PORT -> {
        if (!one.getString("it").matches("\\d{1,5}") || one.getInt("it") > 65_535) {
          throw new IllegalArgumentException(
              one.getString("it") + " is not a port from 0 to 65535");
        }
      }
      case KAFKA_HOST -> HostPort.requireHost(new HostPort(one.getString("it"), 0).host());
      case NATIVE, WALRUS, HttpSettings.LISTEN -> requireAddressOrOff(one.getString("it"));
      default -> {}
    }
  }

  /// One message for each pair of TCP listeners that cannot both be bound.
  static List<String> portConflicts(Config config) {
    Map<String, HostPort> earlier = new LinkedHashMap<>();
    earlier.put(KAFKA_PORT, new HostPort(config.getString(KAFKA_HOST), config.getInt(KAFKA_PORT)));
    List<String> conflicts = new ArrayList<>();
    for (String key : List.of(CLUSTER, NATIVE, WALRUS, HttpSettings.LISTEN)) {
      if (OFF.contains(config.getString(key))) {
        continue;
      }
      HostPort address = HostPort.parse(config.getString(key));
      earlier.forEach(
          (otherKey, other) -> {
            boolean isSameHost =
                address.host().equals(other.host())
                    || address.isAnyAddress()
                    || other.isAnyAddress();
            if (isSameHost && address.port() == other.port() && address.port() != 0) {
              conflicts.add(otherKey + " and " + key + " both use port " + address.port());
            }
          });
      earlier.put(key, address);
    }
    return conflicts;
  }

  private static @Nullable Integer nodeId(String text) {
    if (text.isEmpty()) {
      return null;
    }
    if (!text.matches("\\d{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a whole number from 0 to " + Integer.MAX_VALUE);
    }
    return Integer.valueOf(text);
  }

  private static List<HostPort> seeds(List<String> lists) {
    return lists.stream().flatMap(list -> HostPort.parseList(list).stream()).toList();
  }

  private static void requireAddressOrOff(String listen) {
    try {
      if (!OFF.contains(listen)) {
        HostPort.parse(listen);
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(e.getMessage() + ", nor " + ServerSettings.OFF, e);
    }
  }

  /// A warning if clients are told to connect to a wildcard address.
  static Optional<String> advertisedWildcard(String key, ConfigValue value) {
    String host = ValueTypes.text(value);
    boolean isForClients =
        key.equals("floe.gateway.advertised-host") || key.equals("floe.native.advertised-host");
    return isForClients && !host.isEmpty() && new HostPort(host, 0).isAnyAddress()
        ? Optional.of(host + " is a wildcard, so clients on other machines cannot reach this node")
        : Optional.empty();
  }
}
