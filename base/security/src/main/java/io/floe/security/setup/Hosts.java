package io.floe.security.setup;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// The names and IP addresses in a node's certificates.
public final class Hosts {
  /// Every node has these, for tunnels and for commands on its own machine.
  static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", normal("::1"));

  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?\\w([\\w-]{0,61}\\w)?(\\.\\w([\\w-]{0,61}\\w)?){0,126}");
  private static final int NAME_CHARS_MAX = 253;

  private Hosts() {}

  /// Whether a certificate can hold it: an IP address, a DNS name, or `*.` and a domain.
  public static boolean isValid(String host) {
    return isAddress(host)
        ? !InetAddress.ofLiteral(host).isAnyLocalAddress()
        : host.length() <= NAME_CHARS_MAX
            && NAME.matcher(host).matches()
            && !host.matches("[\\d.]+");
  }

  static boolean isAddress(String host) {
    try {
      var _ = InetAddress.ofLiteral(host);
      return host.matches("(\\d+\\.){3}\\d+|[^%\\[]*:[^%]*");
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// The spelling in which a certificate reports it.
  public static String normal(String host) {
    return isAddress(host)
        ? InetAddress.ofLiteral(host).getHostAddress()
        : host.toLowerCase(Locale.ROOT);
  }

  static List<String> of(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream().map(name -> normal(String.valueOf(name.get(1)))).toList();
    } catch (CertificateParsingException e) {
      throw new IllegalArgumentException("a certificate's names are malformed", e);
    }
  }
}
