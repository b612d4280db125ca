package io.floe.adminclient;

import io.floe.api.tls.TlsFailures;
import java.io.EOFException;
import java.net.SocketException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What a failed TLS handshake means to the user of a [Profile].
public final class TlsProblems {
  private TlsProblems() {}

  /// Whether the server closed the connection, or answered with something else than TLS.
  public static boolean isPlaintextPeer(Throwable failure) {
    return has(
        failure,
        each ->
            each instanceof EOFException
                || each instanceof SocketException
                || String.valueOf(each.getMessage()).matches("(?i).*(unrecognized|plaintext).*"));
  }

  /// The cause, and the setting that cures it.
  public static String describe(Throwable failure) {
    return TlsFailures.describe(failure) + remedy(failure);
  }

  private static String remedy(Throwable failure) {
    if (has(
        failure,
        each ->
            each instanceof CertificateExpiredException
                || each instanceof CertificateNotYetValidException)) {
      return " (check the clocks, or renew it with 'floe security renew')";
    }
    if (has(
        failure,
        each ->
            each instanceof CertPathBuilderException
                || each instanceof CertPathValidatorException)) {
      return " (ssl.truststore.* in the profile must hold this cluster's CA)";
    }
    if (has(failure, CertificateException.class::isInstance)) {
      return " (use a name that the certificate has, or add this one with 'floe security renew"
          + " --alt-names')";
    }
    return has(failure, each -> String.valueOf(each.getMessage()).matches(".*alert.*(cert|_ca).*"))
        ? " (ssl.keystore.* in the profile must hold a valid client certificate of this cluster)"
        : "";
  }

  private static boolean has(Throwable failure, Predicate<Throwable> test) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(16).anyMatch(test);
  }
}
