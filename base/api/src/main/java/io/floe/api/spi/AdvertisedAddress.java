package io.floe.api.spi;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.floe.actors.node.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/// The settings `advertised-host` and `advertised-port` of a listener: where others are told to
/// connect, if that differs from the address that it binds.
///
/// @param host empty if it follows from the bound address
/// @param port 0 for the bound port
public record AdvertisedAddress(String host, int port) {
  /// The node's own name: also the default for listeners that bind a wildcard address.
  public static final String CLUSTER_HOST = "floe.cluster.advertised-host";

  private static final int HOST_LENGTH_MAX = 255;

  /// Reads the two keys of a section. Adds what is wrong to `mistakes`, each beginning with its
  /// key.
  public static AdvertisedAddress read(Config section, List<String> mistakes) {
    return new AdvertisedAddress(readHost(section, false, mistakes), readPort(section, mistakes));
  }

  /// As [#read], for `floe.gateway` and `floe.native`. Existing configurations may have a wildcard
  /// there, which serves clients on the node's own machine.
  public static AdvertisedAddress readAllowingWildcard(Config section, List<String> mistakes) {
    return new AdvertisedAddress(readHost(section, true, mistakes), readPort(section, mistakes));
  }

  private static String readHost(Config section, boolean allowsWildcard, List<String> mistakes) {
    try {
      String text = section.getString("advertised-host");
      if (text.isEmpty()) {
        return "";
      }
      HostPort address = new HostPort(text, 0);
      HostPort.requireHost(address.host());
      if (address.isAnyAddress() && !allowsWildcard) {
        mistakes.add(
            "advertised-host '"
                + text
                + "' is a wildcard; give a name or an address to connect to");
      } else if (text.length() > HOST_LENGTH_MAX) {
        mistakes.add("advertised-host has " + text.length() + " characters, at most 255");
      } else {
        return address.host();
      }
    } catch (ConfigException | IllegalArgumentException e) {
      mistakes.add("advertised-host " + e.getMessage());
    }
    return "";
  }

  private static int readPort(Config section, List<String> mistakes) {
    try {
      int port = section.getInt("advertised-port");
      if (port >= 0 && port <= 65_535) {
        return port;
      }
      mistakes.add("advertised-port is " + port + ", must be 0 to 65535");
    } catch (ConfigException e) {
      mistakes.add("advertised-port: " + e.getMessage());
    }
    return 0;
  }

  /// With `fallback` as its host if it has none.
  public AdvertisedAddress orHost(String fallback) {
    return host.isEmpty() ? new AdvertisedAddress(fallback, port) : this;
  }

  /// The address to advertise, with what is not set taken from `bind`.
  public HostPort of(HostPort bind) {
    return new HostPort(host.isEmpty() ? bind.host() : host, port == 0 ? bind.port() : port);
  }

  /// The address to advertise for a listener that is bound. May block on a name lookup.
  ///
  /// @param bindHost as it was configured
  /// @param nodeHost replaces a wildcard; if it is empty, the machine's name does
  public HostPort of(String bindHost, InetSocketAddress bound, String nodeHost) {
    String own = bindHost;
    if (host.isEmpty() && bound.getAddress().isAnyLocalAddress()) {
      own = nodeHost.isEmpty() ? machineName() : nodeHost;
    }
    return of(new HostPort(own, bound.getPort()));
  }

  /// The value of [#CLUSTER_HOST]. It is empty in a configuration without a node's settings.
  public static String nodeHost(Config whole) {
    return whole.hasPath(CLUSTER_HOST) ? whole.getString(CLUSTER_HOST) : "";
  }

  private static String machineName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return InetAddress.getLoopbackAddress().getHostAddress();
    }
  }
}
