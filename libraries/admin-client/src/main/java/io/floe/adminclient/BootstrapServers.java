package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.RemoteException.Kind;
import java.net.Inet6Address;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The addresses through which a tool reaches a cluster.
record BootstrapServers(List<HostPort> addresses) {
  private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");
  private static final Pattern ADDRESS =
      Pattern.compile("(?:([\\w-]+)://)?(?:\\[([^\\]]+)]|([\\w.:%-]+)):(\\d{1,5})/?");

  /// Reads `HOST:PORT` entries separated by commas or spaces. As in Kafka's clients, an entry may
  /// start with a listener name such as `PLAINTEXT://`.
  ///
  /// @throws RemoteException of kind INVALID, naming the entry
  static BootstrapServers parse(String text, Profile profile) {
    List<HostPort> addresses =
        SEPARATOR
            .splitAsStream(text)
            .filter(entry -> !entry.isEmpty())
            .map(entry -> address(entry, profile))
            .toList();
    if (addresses.isEmpty()) {
      throw malformed(text);
    }
    return new BootstrapServers(addresses);
  }

  private static HostPort address(String entry, Profile profile) {
    Matcher address = ADDRESS.matcher(entry);
    if (!address.matches()) {
      throw malformed(entry);
    }
    String scheme = address.group(1);
    if (scheme != null && scheme.matches("(?i)https?")) {
      throw invalid(entry, "asks for " + scheme + ", but this is for a Kafka listener");
    }
    if (scheme != null
        && ((scheme.matches("(?i).*(ssl|tls).*") && !profile.usesTls())
            || (scheme.matches("(?i).*sasl.*") && !profile.usesSasl()))) {
      throw invalid(entry, "asks for " + scheme + "; give a --profile with that security.protocol");
    }
    String host = address.group(2) == null ? address.group(3) : address.group(2);
    int port = Integer.parseInt(address.group(4));
    if (port < 1 || port > 65_535) {
      throw invalid(entry, "has a port that is not between 1 and 65535");
    }
    try {
      if (host.contains(":")) {
        var _ = Inet6Address.ofLiteral(host.replaceFirst("%.*", ""));
      }
      return new HostPort(host, port);
    } catch (IllegalArgumentException e) {
      throw malformed(entry);
    }
  }

  private static RemoteException malformed(String entry) {
    return invalid(entry, "is not HOST:PORT, such as localhost:9092 or [::1]:9092");
  }

  private static RemoteException invalid(String entry, String problem) {
    return new RemoteException("bootstrap address \"" + entry + "\" " + problem, Kind.INVALID);
  }

  /// The value for `bootstrap.servers`.
  @Override
  public String toString() {
    return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
  }
}
