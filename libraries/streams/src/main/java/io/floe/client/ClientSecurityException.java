package io.floe.client;

import org.jspecify.annotations.Nullable;

/// A stream failed because TLS, the login or an ACL refused it. The client does not retry, because
/// someone must change a certificate, a credential or a right first. The message holds no secret.
public final class ClientSecurityException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// What was refused.
  public enum Reason {
    /// One end refused the other's certificate, or only one end uses TLS.
    TLS,
    /// The credentials are missing, wrong or expired, or the listener takes none.
    AUTHENTICATION,
    /// The principal lacks a right.
    AUTHORIZATION
  }

  private final Reason reason;

  ClientSecurityException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
