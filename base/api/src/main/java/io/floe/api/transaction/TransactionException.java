package io.floe.api.transaction;

import io.floe.model.transaction.TransactionError;
import java.io.Serial;

/// A transactional request was refused, or its outcome is unknown.
public final class TransactionException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  private final TransactionError error;

  public TransactionException(TransactionError error, String message) {
    super(message, null, false, false);
    this.error = error;
  }

  public TransactionError error() {
    return error;
  }
}
