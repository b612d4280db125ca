package io.floe.gateway.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.floe.actors.node.HostPort;
import io.floe.api.spi.AdvertisedAddress;
import io.floe.model.Spelling;
import io.floe.model.metadata.KafkaEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// The settings of one Kafka listener.
///
/// @param name in upper case
/// @param section the path of its keys, such as `floe.gateway.listeners.external`
/// @param bind port 0 picks a free port
public record ListenerSettings(
    String name,
    String section,
    HostPort bind,
    AdvertisedAddress advertised,
    SilentNodeAction silentNodeAction) {
  private static final String GATEWAY = "floe.gateway";

  private static final String SILENT_NODE_ACTION = "silent-node-action";

  private static final List<String> KEYS =
      List.of(
          "listen-host",
          "listen-port",
          "advertised-host",
          "advertised-port",
          SILENT_NODE_ACTION,
          "security");

  /// Reads the default listener, and then the named ones in the order of their keys.
  ///
  /// @param gateway the section `floe.gateway`
  /// @param mistakes gets what is wrong, each beginning with its key in that section
  static List<ListenerSettings> readAll(Config gateway, List<String> mistakes) {
    ListenerSettings standard = read(KafkaEndpoint.DEFAULT_LISTENER, "", gateway, mistakes);
    List<ListenerSettings> all = new ArrayList<>(List.of(standard));
    if (!(gateway.getValue("listeners") instanceof ConfigObject blocks)) {
      mistakes.add("listeners must have a block for each listener: listeners.NAME { ... }");
      return all;
    }
    if (blocks.size() > KafkaEndpoint.NAMED_LISTENERS_MAX) {
      mistakes.add(
          "listeners has %d listeners, at most %d"
              .formatted(blocks.size(), KafkaEndpoint.NAMED_LISTENERS_MAX));
      return all;
    }
    Config defaults =
        ConfigFactory.parseMap(
            Map.of(
                "listen-host",
                standard.bind().host(),
                "advertised-host",
                "",
                "advertised-port",
                0,
                SILENT_NODE_ACTION,
                SilentNodeAction.NONE.toString()));
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(blocks).entrySet()) {
      String name = entry.getKey().toUpperCase(Locale.ROOT);
      String path = ConfigUtil.joinPath("listeners", entry.getKey());
      if (!KafkaEndpoint.isListenerName(name)) {
        mistakes.add(
            path + " is no listener name: a letter, then up to 63 letters, digits, _ or -");
      } else if (!(entry.getValue() instanceof ConfigObject block)) {
        mistakes.add(path + " must be a block with the keys " + String.join(", ", KEYS));
      } else if (hasRightKeys(path, block, mistakes)) {
        ListenerSettings listener =
            read(name, path + ".", block.toConfig().withFallback(defaults), mistakes);
        all.forEach(other -> listener.requireDistinct(path, other, mistakes));
        all.add(listener);
      }
    }
    return List.copyOf(all);
  }

  private static boolean hasRightKeys(String path, ConfigObject block, List<String> mistakes) {
    int before = mistakes.size();
    for (String key : new TreeSet<>(block.keySet())) {
      if (!KEYS.contains(key)) {
        mistakes.add(
            path
                + "."
                + ConfigUtil.joinPath(key)
                + " is no setting"
                + Spelling.suggestion(key, KEYS));
      }
    }
    if (mistakes.size() == before && !block.containsKey("listen-port")) {
      mistakes.add(path + ".listen-port is missing");
    }
    return mistakes.size() == before;
  }

  private static ListenerSettings read(
      String name, String prefix, Config config, List<String> mistakes) {
    List<String> own = new ArrayList<>();
    HostPort bind = new HostPort(readHost(config, own), readPort(config, own));
    AdvertisedAddress advertised =
        prefix.isEmpty()
            ? AdvertisedAddress.readAllowingWildcard(config, own)
            : AdvertisedAddress.read(config, own);
    SilentNodeAction action = readSilentNodeAction(config, own);
    own.forEach(mistake -> mistakes.add(prefix + mistake));
    String section = (GATEWAY + "." + prefix).replaceFirst("\\.$", "");
    return new ListenerSettings(name, section, bind, advertised, action);
  }

  private static SilentNodeAction readSilentNodeAction(Config config, List<String> mistakes) {
    Object value = config.hasPath(SILENT_NODE_ACTION) ? config.getAnyRef(SILENT_NODE_ACTION) : null;
    for (SilentNodeAction action : SilentNodeAction.values()) {
      if (action.toString().equals(value)) {
        return action;
      }
    }
    mistakes.add(SILENT_NODE_ACTION + " is '" + value + "', not none, refresh or rebootstrap");
    return SilentNodeAction.NONE;
  }

  private static String readHost(Config config, List<String> mistakes) {
    try {
      String host = config.getString("listen-host");
      if (!host.isBlank()) {
        return new HostPort(host, 0).host();
      }
      mistakes.add("listen-host is empty; 0.0.0.0 is any address of this machine");
    } catch (ConfigException | IllegalArgumentException e) {
      mistakes.add("listen-host: " + e.getMessage());
    }
    return "localhost";
  }

  private static int readPort(Config config, List<String> mistakes) {
    try {
      int port = config.getInt("listen-port");
      if (port >= 0 && port <= 65_535) {
        return port;
      }
      mistakes.add("listen-port is " + port + ", not from 0 to 65535");
    } catch (ConfigException e) {
      mistakes.add("listen-port: " + e.getMessage());
    }
    return 0;
  }

  private void requireDistinct(String path, ListenerSettings other, List<String> mistakes) {
    if (name.equals(other.name)) {
      mistakes.add(path + " has the name " + name + ", as " + other.section + " has");
    }
    boolean isSameHost =
        bind.host().equalsIgnoreCase(other.bind.host())
            || bind.isAnyAddress()
            || other.bind.isAnyAddress();
    if (isSameHost && bind.port() != 0 && bind.port() == other.bind.port()) {
      mistakes.add(
          path + ".listen-port is " + bind.port() + ", as is " + other.section + ".listen-port");
    }
  }

  /// Whether `--kafka` configures it.
  public boolean isDefault() {
    return name.equals(KafkaEndpoint.DEFAULT_LISTENER);
  }
}
