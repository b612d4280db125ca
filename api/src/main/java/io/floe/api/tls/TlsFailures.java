package io.floe.api.tls;

/// Explains failed TLS handshakes.
public final class TlsFailures {
  private TlsFailures() {}

  /// The cause of a failure, in words for whoever can fix it.
  public static String describe(Throwable failure) {
    return String.valueOf(failure.getMessage());
  }
}
