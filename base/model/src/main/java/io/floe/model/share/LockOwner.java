package io.floe.model.share;

/// The session that holds a lock. A client chooses its member id, so the id alone proves nothing.
///
/// @param session unique in the process
/// @param memberId for the operator
public record LockOwner(long session, String memberId) {}
