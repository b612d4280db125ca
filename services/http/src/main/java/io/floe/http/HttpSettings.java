package io.floe.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import io.floe.actors.node.HostPort;
import io.floe.http.listener.AllowedHosts;
import io.floe.http.listener.Limits;
import io.floe.http.login.SessionLimits;
import io.floe.model.InvalidSettingsException;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The settings of `floe.http`, which `reference.conf` describes.
///
/// @param addresses the listener binds the first that is free; empty if it is off
/// @param defaultReplicationFactor of new topics, which is the same as for Kafka clients
public record HttpSettings(
    List<HostPort> addresses,
    AllowedHosts allowedHosts,
    Limits limits,
    ListenerSecurity security,
    SessionLimits sessions,
    int defaultReplicationFactor) {
  public static final String LISTEN = "floe.http.listen";
  public static final HostPort DEFAULT_ADDRESS = new HostPort("127.0.0.1", 9640);

  private static final String SECTION = "floe.http";

  public HttpSettings {
    addresses = List.copyOf(addresses);
  }

  /// Reads a node's whole configuration.
  ///
  /// @throws IllegalArgumentException with all mistakes
  public static HttpSettings of(Config whole) {
    try {
      Config section = whole.getConfig(SECTION);
      Config floe = whole.getConfig("floe");
      List<String> mistakes = new ArrayList<>();
      ListenerSecurity security =
          ListenerSecurity.of(whole, SECTION, ListenerSecurity.Protocol.HTTP);
      HttpSettings settings =
          new HttpSettings(
              addresses(section.getString("listen"), floe),
              AllowedHosts.read(section, ownNames(floe), mistakes),
              Limits.read(section, mistakes),
              security,
              SessionLimits.read(section, mistakes),
              floe.getInt("gateway.default-replication-factor"));
      if (!mistakes.isEmpty()) {
        throw new InvalidSettingsException(SECTION, mistakes);
      }
      return settings;
    } catch (ConfigException e) {
      throw new IllegalArgumentException(SECTION + ": " + e.getMessage(), e);
    }
  }

  /// Whether a request can be refused because of who has sent it.
  boolean isSecured() {
    return security.authentication() != ListenerSecurity.Method.NONE
        || security.node().mode() != SecuritySettings.Mode.OFF;
  }

  private static List<HostPort> addresses(String listen, Config floe) {
    HostPort anyPort = new HostPort(DEFAULT_ADDRESS.host(), 0);
    return switch (listen) {
      case "off" -> List.of();
      case "" -> isDefaultPortNeeded(floe) ? List.of(anyPort) : List.of(DEFAULT_ADDRESS, anyPort);
      default -> List.of(HostPort.parse(listen));
    };
  }

  /// The node's other listeners bind later, so the default must leave their ports alone.
  private static boolean isDefaultPortNeeded(Config floe) {
    return values(floe, ".listen", ".listen-port").stream()
        .anyMatch(value -> (":" + value).endsWith(":" + DEFAULT_ADDRESS.port()));
  }

  /// The hosts that the node's listeners bind or advertise, and the machine's name.
  private static List<String> ownNames(Config floe) {
    List<String> names = values(floe, ".listen", ".listen-host", ".advertised-host");
    try {
      // InetAddress.getLocalHost would wait for DNS.
      names.add(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
    } catch (IOException _) {
      // Without /proc, floe.http.allowed-hosts has to name the machine.
    }
    return names;
  }

  private static List<String> values(Config floe, String... keyEndings) {
    List<String> values = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> entry : floe.entrySet()) {
      for (String ending : keyEndings) {
        if (entry.getKey().endsWith(ending)) {
          values.add(entry.getValue().unwrapped().toString());
        }
      }
    }
    values.removeAll(List.of("", "off"));
    return values;
  }
}
