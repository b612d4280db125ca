package io.floe.api.log;

import io.floe.model.keys.VersionConflict;
import io.floe.model.transaction.TransactionError;
import org.jspecify.annotations.Nullable;

/// How an append ended.
public sealed interface AppendResult {

  /// The batch is on the ack quorum's disks, synced, at these offsets.
  ///
  /// @param baseOffset offset of its first record; of the original when it is a duplicate; -1 when
  ///   that is not remembered, since its producer has many newer batches in the log
  /// @param isDuplicate whether an earlier append of the same producer sequence put it there
  /// @param logAppendTime the records' timestamp if the log set it, else [#NO_TIME]; also that for
  ///   a duplicate whose original cannot be read
  record Acked(long baseOffset, long logStartOffset, boolean isDuplicate, long logAppendTime)
      implements AppendResult {
    public static final long NO_TIME = -1;

    /// For a batch that keeps its producer's timestamps.
    public Acked(long baseOffset, long logStartOffset, boolean isDuplicate) {
      this(baseOffset, logStartOffset, isDuplicate, NO_TIME);
    }

    /// Whether it is known where the batch lies.
    public boolean hasOffset() {
      return baseOffset >= 0;
    }
  }

  /// The batch was not accepted; nothing of it is in the log.
  ///
  /// @param conflict if the reason is [Reason#VERSION_CONFLICT]
  /// @param transactionError why the batch was not verified, if the reason is [Reason#NOT_VERIFIED]
  record Refused(
      Reason reason,
      String message,
      @Nullable TransactionError transactionError,
      @Nullable VersionConflict conflict)
      implements AppendResult {
    public Refused(Reason reason, String message, @Nullable TransactionError transactionError) {
      this(reason, message, transactionError, null);
    }

    public Refused(VersionConflict conflict) {
      this(Reason.VERSION_CONFLICT, conflict.message(), null, conflict);
    }

    public Refused(Reason reason, String message) {
      this(reason, message, null);
    }
  }

  /// The batch was accepted and its fate is not known: it may be in the log or not. Only its
  /// producer may send it again.
  record Unknown(String message) implements AppendResult {}

  /// Why an append was refused.
  enum Reason {
    /// The sequence does not follow the producer's last one.
    OUT_OF_ORDER_SEQUENCE,
    /// A newer epoch of the producer was seen.
    PRODUCER_FENCED,
    /// This node does not write the partition now: look up the metadata again.
    NOT_WRITER,
    /// The partition is deleted or was never here.
    UNKNOWN_PARTITION,
    /// Too much is in flight, or an unknown producer begins in mid-sequence: try again.
    OVERLOADED,
    /// The disk is full: nothing was written; heals when space is back.
    NO_SPACE,
    /// The store failed and takes nothing until it was recovered by a restart.
    STORE_FAILED,
    /// The caller may not write the topic.
    NOT_AUTHORIZED,
    /// The coordinator did not confirm the batch's transaction, or a marker does not fit the open
    /// one.
    NOT_VERIFIED,
    /// The topic is a copy of another cluster's, and has not been promoted.
    MIRRORED,

    /// A record does not follow its key's last version. A relay passes on only the message.
    VERSION_CONFLICT
  }
}
