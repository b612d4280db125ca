package io.floe.api.security;

import io.floe.model.security.UserRecord;
import org.jspecify.annotations.Nullable;

/// Who a client has proved to be.
///
/// @param principal begins with `User:`
/// @param mechanism a SASL name, [#CERTIFICATE] or [#NONE]
/// @param expiresAtMillis when the client must authenticate again, in epoch milliseconds, or
///   [#NEVER]
/// @param user the record that verified a password; null for other mechanisms
public record Login(
    String principal, String mechanism, long expiresAtMillis, @Nullable UserRecord user) {
  public static final String CERTIFICATE = "certificate";
  public static final String NONE = "none";
  public static final long NEVER = Long.MAX_VALUE;

  /// For the clients of a listener that does not authenticate.
  public static Login fixed(String principal) {
    return new Login(principal, NONE, NEVER, null);
  }
}
