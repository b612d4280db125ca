package io.floe.model.share;

/// The session that holds a lock. A client chooses its member id, so the id alone proves nothing.
///
/// @param session unique in the process
/// @param memberId for the operator
/// @param returnsUnacknowledged whether a lock that ends without an acknowledgement counts as a
///   [return][Acknowledgement.Type#RETURN], because the member accepts every record that it hands
///   on
public record LockOwner(long session, String memberId, boolean returnsUnacknowledged) {
  public LockOwner(long session, String memberId) {
    this(session, memberId, false);
  }
}
