package io.floe.testsupport.log;

import io.floe.api.log.AppendResult;
import io.floe.api.log.AppendResult.Reason;
import io.floe.model.transaction.TransactionError;
import org.jspecify.annotations.Nullable;

/// What becomes of one append to a [MemoryPartition].
public enum Fate {
  /// No fault: the partition's rules decide.
  WRITTEN,
  OVERLOADED,
  NOT_WRITER,
  NO_SPACE,
  STORE_FAILED,
  PRODUCER_FENCED,
  CONCURRENT_TRANSACTIONS,
  UNKNOWN_AND_WRITTEN,
  UNKNOWN_AND_LOST,
  NEVER_ANSWERED;

  boolean reachesLog() {
    return this == WRITTEN || this == UNKNOWN_AND_WRITTEN;
  }

  /// The result of an append that does not reach the log; null if it gets none.
  @Nullable AppendResult result() {
    return switch (this) {
      case OVERLOADED, NOT_WRITER, NO_SPACE, STORE_FAILED, PRODUCER_FENCED ->
          new AppendResult.Refused(Reason.valueOf(name()), "injected " + this);
      case CONCURRENT_TRANSACTIONS ->
          new AppendResult.Refused(
              Reason.NOT_VERIFIED, "injected", TransactionError.CONCURRENT_TRANSACTIONS);
      case UNKNOWN_AND_LOST -> new AppendResult.Unknown("injected: the batch is lost");
      case NEVER_ANSWERED -> null;
      case WRITTEN, UNKNOWN_AND_WRITTEN ->
          throw new IllegalStateException(this + " reaches the log");
    };
  }
}
