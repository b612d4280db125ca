package io.floe.actors.node;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An address to bind or to reach.
///
/// @param host a name or an IP address; brackets around an IPv6 address are removed
/// @param port 0 = any free one, where the address is to be bound
@NullMarked
public record HostPort(String host, int port) {
  public HostPort {
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    if (host.isEmpty()) {
      throw new IllegalArgumentException("host is empty");
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " is not between 0 and 65535");
    }
  }

  /// Reads `HOST:PORT`, also `[::1]:9092`. Spaces around it are ignored.
  ///
  /// @throws IllegalArgumentException with the text and what is wrong with it
  public static HostPort parse(String text) {
    String address = text.strip();
    int colon = address.lastIndexOf(':');
    if (colon < 1 || colon == address.length() - 1 || address.endsWith("]")) {
      throw new IllegalArgumentException("'" + text + "' is not HOST:PORT");
    }
    String host = address.substring(0, colon);
    if (host.contains("://")) {
      throw new IllegalArgumentException("'" + text + "' is not HOST:PORT (leave out the scheme)");
    }
    if (host.chars().anyMatch(c -> c == ',' || Character.isWhitespace(c))) {
      throw new IllegalArgumentException(
          "'" + text + "' is not HOST:PORT (a host has no space or comma)");
    }
    if (host.indexOf(':') >= 0 && !(host.startsWith("[") && host.endsWith("]"))) {
      throw new IllegalArgumentException(
          "'" + text + "' is not HOST:PORT (write an IPv6 address in brackets)");
    }
    try {
      return new HostPort(host, Integer.parseInt(address.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + text + "' is not HOST:PORT", e);
    }
  }

  /// Reads addresses that are separated by commas. Spaces around them and empty entries, as after a
  /// trailing comma, are ignored.
  ///
  /// @throws IllegalArgumentException as [#parse], and when there is no address
  public static List<HostPort> parseList(String text) {
    List<HostPort> addresses =
        Arrays.stream(text.split(",", -1))
            .filter(each -> !each.isBlank())
            .map(HostPort::parse)
            .toList();
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("'" + text + "' is not HOST:PORT");
    }
    return addresses;
  }

  /// Refuses what nobody could connect to: a host with a port, a scheme or a space, for example.
  ///
  /// @throws IllegalArgumentException with the text
  public static void requireHost(String host) {
    boolean isName =
        host.chars().allMatch(c -> Character.isLetterOrDigit(c) || "._-".indexOf(c) >= 0);
    // The zone of an IPv6 address names an interface, which may be one of another machine.
    if (!isName && literal(host.replaceFirst("%[\\w.-]+$", "")) == null) {
      throw new IllegalArgumentException("'" + host + "' is not a host name or an IP address");
    }
  }

  /// Whether it stands for all addresses of a machine: one can listen there, and reach nobody.
  public boolean isAnyAddress() {
    InetAddress literal = literal();
    return literal != null && literal.isAnyLocalAddress();
  }

  /// The IP address that the host spells out; null for a name.
  @Nullable InetAddress literal() {
    return literal(host);
  }

  /// Parses as `InetAddress.ofLiteral` does, which JDK 17 lacks. Never looks up a name.
  private static @Nullable InetAddress literal(String host) {
    try {
      if (host.indexOf(':') < 0) {
        return ipv4Literal(host);
      }
      // The JDK accepts only an IPv6 literal between brackets.
      return InetAddress.getByName(host.startsWith("[") ? host : "[" + host + "]");
    } catch (UnknownHostException e) {
      return null;
    }
  }

  /// One to four decimal parts; the last part fills the remaining bytes.
  private static @Nullable InetAddress ipv4Literal(String host) throws UnknownHostException {
    if (host.length() > 15 || !host.matches("[0-9]+(\\.[0-9]+){0,3}")) {
      return null;
    }
    String[] parts = host.split("\\.", -1);
    long address = 0;
    for (int i = 0; i < parts.length; i++) {
      int bits = i == parts.length - 1 ? 32 - 8 * i : 8;
      long part = Long.parseLong(parts[i]);
      if (part >= 1L << bits) {
        return null;
      }
      address = (address << bits) | part;
    }
    return InetAddress.getByAddress(ByteBuffer.allocate(4).putInt((int) address).array());
  }

  /// The host as it is written before a port or in a URI: an IPv6 address in brackets.
  public String uriHost() {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  @Override
  public String toString() {
    return uriHost() + ":" + port;
  }
}
