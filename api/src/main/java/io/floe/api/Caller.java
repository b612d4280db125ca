package io.floe.api;

/// On whose behalf a call of the node API is made.
///
/// @param principal the name that authorization and auditing refer to, in Kafka's form
public record Caller(String principal) {
  /// A client that has not authenticated. No listener authenticates yet.
  public static final Caller ANONYMOUS = new Caller("User:ANONYMOUS");

  /// The node itself, such as its group coordinator writing offsets.
  public static final Caller NODE = new Caller("Node:self");
}
