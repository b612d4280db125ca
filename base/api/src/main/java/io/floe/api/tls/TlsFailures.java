package io.floe.api.tls;

import java.io.EOFException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Explains failed TLS handshakes. The JDK has no types for most causes, so this class knows its
/// messages; an unknown one is passed on.
public final class TlsFailures {
  private static final int CAUSES_MAX = 16;
  private static final int TEXT_LENGTH_MAX = 300;

  private TlsFailures() {}

  /// The cause of a failure, in words for whoever can fix it: one line, on a server or a client.
  public static String describe(Throwable failure) {
    List<Throwable> causes = causes(failure);
    for (Throwable cause : causes) {
      if (cause instanceof ExplainingTrustManager.Refusal) {
        return String.valueOf(cause.getMessage());
      }
    }
    String ofCertificate = ofCertificate(causes);
    if (ofCertificate != null) {
      return "the other end's certificate " + ofCertificate;
    }
    String ofProtocol = ofProtocol(causes);
    if (ofProtocol != null) {
      return ofProtocol;
    }
    Throwable told =
        causes.stream().filter(SSLException.class::isInstance).findFirst().orElse(failure);
    return printable(told.getMessage() == null ? told.toString() : told.getMessage());
  }

  private static @Nullable String ofCertificate(List<Throwable> causes) {
    if (has(causes, CertificateExpiredException.class)) {
      return "has expired";
    }
    if (has(causes, CertificateNotYetValidException.class)) {
      return "is not valid yet; check the clocks";
    }
    if (isWrongHost(causes)) {
      return "is not for this host name (" + lastMessage(causes) + ")";
    }
    return isForeign(causes) ? "is not from a trusted CA" : null;
  }

  private static @Nullable String ofProtocol(List<Throwable> causes) {
    if (says(causes, "plaintext connection", "unrecognized ssl message", "unrecognized record")) {
      return "the other end sent plaintext, but this end expects TLS";
    }
    if (says(causes, "empty client certificate chain", "null cert chain")) {
      return "the client sent no certificate, or has none from a trusted CA";
    }
    if (says(causes, "alert: certificate_required")) {
      return "the server requires a client certificate from a CA that it trusts";
    }
    if (says(causes, "alert: certificate_expired")) {
      return "the other end refused this end's certificate as expired";
    }
    if (says(causes, "alert: unknown_ca")) {
      return "the other end does not trust the CA of this end's certificate";
    }
    if (says(
        causes,
        "alert: certificate_unknown",
        "alert: bad_certificate",
        "alert: unsupported_certificate")) {
      return "the other end refused this end's certificate: it is missing, expired, not from a CA"
          + " that the other end trusts, or not for this host name or purpose";
    }
    if (says(causes, "protocol_version", "not enabled or supported", "client requested protocol")) {
      return "the two ends share no TLS version; TLS 1.2 or 1.3 is required";
    }
    if (says(causes, "remote host terminated the handshake") || has(causes, EOFException.class)) {
      return "the other end closed the connection during the TLS handshake; it may not use TLS";
    }
    return null;
  }

  /// What is wrong with a chain that the JDK refused; it continues "the certificate X".
  static String problem(X509Certificate[] chain, CertificateException failure) {
    List<Throwable> causes = causes(failure);
    if (isWrongHost(causes)) {
      return "is not for this host name: it is for %s (%s)"
          .formatted(hosts(chain[0]), lastMessage(causes));
    }
    for (int i = 0; i < chain.length; i++) {
      String problem = validityProblem(chain[i]);
      if (problem != null) {
        return i == 0 ? problem : "has the issuer " + name(chain[i]) + ", which " + problem;
      }
    }
    if (isForeign(causes)) {
      return "is not from a trusted CA: its chain ends at the issuer "
          + printable(chain[chain.length - 1].getIssuerX500Principal().getName());
    }
    return "is refused: " + lastMessage(causes);
  }

  /// Null if the certificate is valid now.
  public static @Nullable String validityProblem(X509Certificate certificate) {
    Instant now = Instant.now();
    Instant end = certificate.getNotAfter().toInstant();
    Instant start = certificate.getNotBefore().toInstant();
    if (now.isAfter(end)) {
      return "expired at " + end;
    }
    return now.isBefore(start) ? "is not valid before " + start : null;
  }

  /// A certificate's subject in quotes, safe for a log line.
  public static String name(X509Certificate certificate) {
    return '"' + printable(certificate.getSubjectX500Principal().getName()) + '"';
  }

  private static String hosts(X509Certificate certificate) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      names = null;
    }
    return names == null
        ? "no alternative names"
        : printable(
            names.stream()
                .map(name -> name.get(1))
                .filter(String.class::isInstance)
                .map(String::valueOf)
                .collect(Collectors.joining(", ")));
  }

  private static boolean isWrongHost(List<Throwable> causes) {
    return says(causes, "no subject alternative", "no name matching");
  }

  private static boolean isForeign(List<Throwable> causes) {
    return has(causes, CertPathBuilderException.class)
        // The second is a CA that has the name of a trusted one, but another key.
        || (has(causes, CertPathValidatorException.class)
            && says(causes, "trust anchor", "signature check failed"));
  }

  private static List<Throwable> causes(Throwable failure) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable each = failure;
        each != null && causes.size() < CAUSES_MAX;
        each = each.getCause()) {
      causes.add(each);
    }
    return causes;
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
    return causes.stream().anyMatch(type::isInstance);
  }

  private static boolean says(List<Throwable> causes, String... phrases) {
    return causes.stream()
        .map(cause -> String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT))
        .anyMatch(message -> List.of(phrases).stream().anyMatch(message::contains));
  }

  private static String lastMessage(List<Throwable> causes) {
    return printable(String.valueOf(causes.get(causes.size() - 1).getMessage()));
  }

  /// The other end chooses the names in its certificate.
  private static String printable(String text) {
    String line = text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    return line.length() > TEXT_LENGTH_MAX ? line.substring(0, TEXT_LENGTH_MAX) + "..." : line;
  }
}
