package io.floe.gateway.kafka.protocol;

import io.floe.api.transaction.TransactionException;
import io.floe.model.transaction.TransactionError;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// What the refusals of transaction coordinators are called in the Kafka protocol.
public final class TransactionErrors {
  /// First version of Produce that knows TRANSACTION_ABORTABLE.
  private static final short PRODUCE_ABORTABLE_SINCE = 11;

  /// First version of Produce in KIP-890's protocol, which adds the partition to the transaction.
  public static final short PRODUCE_ADDS_SINCE = 12;

  private TransactionErrors() {}

  /// Whether a stage of `Transactions` failed with this error.
  public static boolean is(Throwable failure, TransactionError error) {
    return Errors.maybeUnwrapException(failure) instanceof TransactionException refusal
        && refusal.error() == error;
  }

  /// The error for a failed stage of `Transactions`.
  ///
  /// @throws CompletionException if the failure is neither a refusal nor a denial, but a bug
  public static ApiError of(Throwable failure) {
    if (Errors.maybeUnwrapException(failure) instanceof TransactionException refusal) {
      return new ApiError(of(refusal.error()), refusal.getMessage());
    }
    ApiError denial = KafkaErrors.denial(failure);
    if (denial == null) {
      throw new CompletionException(failure);
    }
    return denial;
  }

  static Errors of(TransactionError error) {
    return error == TransactionError.STALE_CONNECTION
        ? Errors.NETWORK_EXCEPTION
        : Errors.valueOf(error.name());
  }

  /// The error for a batch that its coordinator did not confirm.
  public static Errors inProduce(TransactionError error, short version) {
    if (error == TransactionError.CONCURRENT_TRANSACTIONS && version >= PRODUCE_ADDS_SINCE) {
      return Errors.CONCURRENT_TRANSACTIONS;
    }
    if (error.isRetriable()) {
      // Every producer retries this one, and looks up neither leader nor coordinator for it.
      return Errors.NOT_ENOUGH_REPLICAS;
    }
    if (error == TransactionError.INVALID_TXN_STATE && version >= PRODUCE_ABORTABLE_SINCE) {
      return Errors.TRANSACTION_ABORTABLE;
    }
    return error == TransactionError.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : of(error);
  }
}
