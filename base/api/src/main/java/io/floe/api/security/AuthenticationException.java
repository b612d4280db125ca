package io.floe.api.security;

import java.io.Serial;

/// A login was refused. The message may be shown to the client: it holds no secret, and does not
/// tell a wrong password from an unknown user.
public final class AuthenticationException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  public AuthenticationException(String message) {
    super(message, null, false, false);
  }
}
