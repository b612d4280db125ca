package io.floe.client;

import org.jspecify.annotations.Nullable;

/// Why a transactional flow failed. Its open transaction takes effect completely or not at all, so
/// a new run continues without loss or duplicates.
public final class TransactionalException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The kinds.
  public enum Reason {
    /// Another flow has started with the same transactional id, or the transaction exceeded its
    /// timeout.
    FENCED,
    /// The group took partitions away before their records were committed.
    PARTITIONS_LOST,
    /// A coordinator did not answer within the producer's `delivery-timeout`.
    UNAVAILABLE,
    /// A node's release or the cluster's feature level has no transactions.
    UNSUPPORTED,
    /// The coordinator refused for another reason, such as a limit.
    REFUSED
  }

  private final Reason reason;
  private final String transactionalId;

  TransactionalException(
      Reason reason, String transactionalId, String message, @Nullable Throwable cause) {
    super("transactional id " + transactionalId + ": " + message, cause);
    this.reason = reason;
    this.transactionalId = transactionalId;
  }

  public Reason reason() {
    return reason;
  }

  public String transactionalId() {
    return transactionalId;
  }
}
