package io.floe.consensus.transaction;

import io.floe.model.transaction.TransactionError;
import org.jspecify.annotations.Nullable;

/// What a request, or a timeout, does to a transactional id.
///
/// @param entry the new state, or null if nothing changes
/// @param outcome set if the change decides a transaction
/// @param answer null if the request must be judged again when the id's markers are committed
record Decision(
    @Nullable TransactionEntry entry,
    @Nullable TransactionOutcome outcome,
    @Nullable TransactionAnswer answer) {
  static final Decision HOLD = new Decision(null, null, null);

  static Decision answer(TransactionAnswer answer) {
    return new Decision(null, null, answer);
  }

  static Decision refuse(TransactionError error, String message) {
    return answer(new TransactionAnswer.Refused(error, message));
  }
}
