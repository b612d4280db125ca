package io.floe.consensus.transit;

/// How a batch reaches a follower in another rack: through the object store, or directly for one of
/// the other reasons.
public enum Route {
  STORE,

  /// Its parcel was too small to pay for the requests.
  SMALL,

  /// The store took too long.
  SLOW,

  /// The store refused a request or could not be reached.
  FAILED,

  /// The buffer was full.
  MEMORY,

  /// The follower did not get it at the first attempt, or has fallen behind.
  RESENT
}
