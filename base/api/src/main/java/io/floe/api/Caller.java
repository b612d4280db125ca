package io.floe.api;

/// On whose behalf a call of the node API is made.
///
/// @param principal in Kafka's form. A client's always begins with `User:`
/// @param host the client's IP address; empty for a trusted caller
/// @param listener the label of the listener that the client came through, as in the metrics
/// @param clientId what the client calls itself, for quotas; may be empty
public record Caller(String principal, String host, String listener, String clientId) {
  public static final String USER_PREFIX = "User:";

  /// A client that has not authenticated.
  public static final Caller ANONYMOUS = new Caller("User:ANONYMOUS");

  /// The node itself, such as its group coordinator writing offsets.
  public static final Caller NODE = new Caller("Node:self");

  /// A node that acts for an application in its process, or for a client that another node has
  /// authorized. It passes every ACL, but cannot change internal topics.
  public static final Caller MEMBER = new Caller("Node:member");

  /// A caller without a connection.
  public Caller(String principal) {
    this(principal, "", "", "");
  }

  /// Whether ACLs and quotas do not apply.
  public boolean isTrusted() {
    return principal.equals(NODE.principal) || principal.equals(MEMBER.principal);
  }

  public Caller withPrincipal(String other) {
    return new Caller(other, host, listener, clientId);
  }

  public Caller withClientId(String other) {
    return new Caller(principal, host, listener, other);
  }
}
