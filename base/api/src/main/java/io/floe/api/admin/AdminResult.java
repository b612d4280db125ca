package io.floe.api.admin;

/// The outcome of an admin operation that changes something.
public sealed interface AdminResult {
  AdminResult DONE = new Done("");

  /// The operation succeeded or, if it was only validated, would succeed.
  ///
  /// @param message for the operator; may be empty
  record Done(String message) implements AdminResult {}

  /// The operation was not carried out.
  ///
  /// @param message for the operator; programs use `reason`
  record Refused(Reason reason, String message) implements AdminResult {}

  /// Why an operation was refused. Each listener maps these to the errors of its protocol.
  enum Reason {
    INVALID_NAME,
    INVALID_PARTITIONS,
    INVALID_REPLICATION_FACTOR,
    INVALID_CONFIG,
    INVALID_ASSIGNMENT,
    /// The operation is not allowed on its target, or not in the present state of the cluster.
    INVALID_REQUEST,
    TOPIC_EXISTS,
    UNKNOWN_TOPIC,
    UNKNOWN_SEGMENT,
    UNKNOWN_NODE,
    /// A concurrent change came first; the same operation may succeed now.
    CONFLICT,
    LIMIT_REACHED,
    /// The metadata log could not store the change, usually because its disk is full.
    NOT_STORED,
    /// The user, or one of its credentials, does not exist.
    UNKNOWN_USER,
    USER_EXISTS,
    /// The topic is mirrored, and its source decides this.
    MIRRORED
  }
}
