package io.floe.api.security;

/// The security services of a node.
public record Security(Authenticator authenticator, Access access, Quotas quotas, Audit audit) {
  /// For the node's own process: allows everything, records nothing, and accepts no login.
  public static final Security TRUSTED =
      new Security(
          Trusted.INSTANCE, Trusted.INSTANCE, (caller, kind, amount) -> 0, Trusted.INSTANCE);
}
