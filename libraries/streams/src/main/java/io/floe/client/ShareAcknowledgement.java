package io.floe.client;

import java.util.concurrent.CompletionStage;

/// What a stream has decided about one [ShareMessage].
///
/// Thread-safety: any thread.
public interface ShareAcknowledgement {
  /// The method of [ShareMessage] that made an acknowledgement.
  enum Action {
    ACCEPT,
    RELEASE,
    REJECT
  }

  /// What became of an acknowledgement.
  enum Outcome {
    /// The group has committed it. An accepted or rejected record is not delivered again.
    CONFIRMED,

    /// It had no effect, because the lock had expired, or had ended with a connection, a leader or
    /// the source. The group treats the record as released.
    LOCK_LOST,

    /// It may or may not have taken effect, so the record may be delivered again.
    UNKNOWN
  }

  Action action();

  /// Where the record is.
  PartitionOffset partitionOffset();

  /// Sends it, as [Acknowledger] does. Repeating the call repeats the result. The stage may
  /// complete on a thread of the client or the node, which must not be blocked.
  ///
  /// Errors: the stage fails with [ClientSecurityException] if a right was revoked, and with
  /// `IllegalStateException` if another action was sent for the message.
  CompletionStage<Outcome> send();
}
