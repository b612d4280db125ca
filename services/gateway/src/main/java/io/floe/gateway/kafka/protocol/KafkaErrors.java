package io.floe.gateway.kafka.protocol;

import io.floe.api.admin.AdminResult;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.share.ShareError;
import io.floe.model.batch.BatchValidation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// What the log's outcomes are called in the Kafka protocol: the one place that knows.
///
/// The code decides what a client does next: look up the metadata and send again (3, 5, 6, 9, 56,
/// 74, 100), send again (7, 14, 15, 19, 20), or give up (most others). A partition that is only not
/// ready yet is never "unknown", since that may create or drop topics.
public final class KafkaErrors {
  private KafkaErrors() {}

  public static ApiError of(AccessDeniedException denial) {
    Errors error =
        switch (denial.resourceType()) {
          case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
          case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
          case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
          case DELEGATION_TOKEN -> Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
          case CLUSTER, USER -> Errors.CLUSTER_AUTHORIZATION_FAILED;
        };
    return new ApiError(error, denial.getMessage());
  }

  /// The error for a failed stage of the node API: its denial, or else `otherwise`.
  public static ApiError denialOr(@Nullable Throwable failure, ApiError otherwise) {
    ApiError denial = denial(failure);
    return denial == null ? otherwise : denial;
  }

  /// Null unless a stage of the node API failed because the caller lacks a right.
  public static @Nullable ApiError denial(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof AccessDeniedException denial) {
        return of(denial);
      }
    }
    return null;
  }

  /// Producers take a duplicate sequence for success without an offset.
  public static Errors of(AppendResult.Acked acked) {
    return acked.hasOffset() ? Errors.NONE : Errors.DUPLICATE_SEQUENCE_NUMBER;
  }

  public static Errors of(AppendResult.Reason reason) {
    return switch (reason) {
      case OUT_OF_ORDER_SEQUENCE -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
      case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
      case NOT_WRITER -> Errors.NOT_LEADER_OR_FOLLOWER;
      case UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
      // Nothing was appended and the same batch may come again: a plain retry.
      case OVERLOADED -> Errors.REQUEST_TIMED_OUT;
      // Producers retry until their delivery timeout, so the append succeeds if space comes back.
      case NO_SPACE, STORE_FAILED -> Errors.KAFKA_STORAGE_ERROR;
      case NOT_AUTHORIZED -> Errors.TOPIC_AUTHORIZATION_FAILED;
      case NOT_VERIFIED -> Errors.INVALID_TXN_STATE;
      case VERSION_CONFLICT -> Errors.INVALID_RECORD;
      case MIRRORED -> Errors.POLICY_VIOLATION;
    };
  }

  /// The batch may be in the log: idempotent producers may send it again, others at their own risk.
  public static Errors ofUnknownOutcome() {
    return Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
  }

  public static Errors of(ShareError error) {
    return switch (error) {
      case NOT_LEADER -> Errors.NOT_LEADER_OR_FOLLOWER;
      case UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
      // Not a retriable error: a repeated acknowledgement would find its lock gone.
      case NOT_INITIALIZED, OUTCOME_UNKNOWN -> Errors.UNKNOWN_SERVER_ERROR;
      case LOCK_NOT_HELD -> Errors.INVALID_RECORD_STATE;
      case SESSION_LIMIT -> Errors.SHARE_SESSION_LIMIT_REACHED;
      case INVALID_REQUEST -> Errors.INVALID_REQUEST;
      case UNSUPPORTED -> Errors.UNSUPPORTED_VERSION;
    };
  }

  public static Errors of(AdminResult.Reason reason) {
    return switch (reason) {
      case INVALID_NAME -> Errors.INVALID_TOPIC_EXCEPTION;
      case INVALID_PARTITIONS -> Errors.INVALID_PARTITIONS;
      case INVALID_REPLICATION_FACTOR -> Errors.INVALID_REPLICATION_FACTOR;
      case INVALID_CONFIG -> Errors.INVALID_CONFIG;
      case INVALID_REQUEST -> Errors.INVALID_REQUEST;
      case TOPIC_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
      case UNKNOWN_TOPIC -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
      case UNKNOWN_SEGMENT, UNKNOWN_NODE -> Errors.UNKNOWN_SERVER_ERROR;
      // Someone else changed it meanwhile; the same request may succeed now.
      case CONFLICT -> Errors.REQUEST_TIMED_OUT;
      case LIMIT_REACHED -> Errors.POLICY_VIOLATION;
      case INVALID_ASSIGNMENT -> Errors.INVALID_REPLICA_ASSIGNMENT;
      case NOT_STORED -> Errors.KAFKA_STORAGE_ERROR;
      case UNKNOWN_USER -> Errors.RESOURCE_NOT_FOUND;
      case USER_EXISTS -> Errors.DUPLICATE_RESOURCE;
      case MIRRORED -> Errors.POLICY_VIOLATION;
    };
  }

  public static Errors of(Admission.Refused refused) {
    return switch (refused) {
      case Admission.InternalTopic _ -> Errors.INVALID_TOPIC_EXCEPTION;
      case Admission.Invalid invalid -> of(invalid.reason());
      case Admission.Transactional _ -> Errors.INVALID_TXN_STATE;
    };
  }

  private static Errors of(BatchValidation.Reason reason) {
    return switch (reason) {
      case TRUNCATED, CORRUPT -> Errors.CORRUPT_MESSAGE;
      // Java producers split the batch and send the parts.
      case TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
      case UNSUPPORTED_MAGIC, INVALID_RECORD -> Errors.INVALID_RECORD;
      case UNSUPPORTED_COMPRESSION -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
      case INVALID_TIMESTAMP -> Errors.INVALID_TIMESTAMP;
    };
  }
}
