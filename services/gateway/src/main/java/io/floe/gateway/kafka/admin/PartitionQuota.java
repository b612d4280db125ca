package io.floe.gateway.kafka.admin;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.security.Quotas;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.security.QuotaKind;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// The quota on partitions that are created or deleted (KIP-599). A change is admitted whatever its
/// size, as long as the caller is within its quota.
///
/// Thread-safety: any thread.
final class PartitionQuota {
  static final ApiError EXCEEDED =
      new ApiError(
          Errors.THROTTLING_QUOTA_EXCEEDED,
          "the quota on created and deleted partitions (controller_mutation_rate) is exceeded");

  private final Quotas quotas;
  private final LimitRefusals refusals;

  PartitionQuota(Quotas quotas, LimitRefusals refusals) {
    this.refusals = refusals;
    this.quotas = quotas;
  }

  /// Charges the change of one topic, or returns why it is refused. Request versions that do not
  /// know the error are never refused, only throttled.
  @Nullable ApiError admit(Call<?> call, int partitions) {
    long debtMillis = charge(call.caller(), 0);
    if (!knowsError(call)) {
      call.exchange().throttle(charge(call.caller(), partitions));
    } else if (debtMillis > 0) {
      call.exchange().throttle(debtMillis);
      report(call.caller());
      return EXCEEDED;
    } else {
      charge(call.caller(), partitions);
    }
    return null;
  }

  /// Charges a topic that is created by its use, unless the caller is over its quota. Its client
  /// asks again.
  boolean admit(Caller caller, int partitions) {
    boolean isAdmitted = charge(caller, 0) == 0;
    if (isAdmitted) {
      charge(caller, partitions);
    } else {
      report(caller);
    }
    return isAdmitted;
  }

  private void report(Caller caller) {
    refusals.record(
        Limit.PARTITION_MUTATION_RATE, "a client creates or deletes partitions too fast", caller);
  }

  /// A number that no topic can have costs nothing, because the change will fail.
  private long charge(Caller caller, int partitions) {
    boolean isValid = partitions > 0 && partitions <= MetadataLimits.TOPIC_PARTITIONS_MAX;
    return quotas.charge(caller, QuotaKind.PARTITION_MUTATIONS, isValid ? partitions : 0);
  }

  private static boolean knowsError(Call<?> call) {
    return switch (call.context().header.apiKey()) {
      case CREATE_TOPICS -> call.version() >= 6;
      case DELETE_TOPICS -> call.version() >= 5;
      case CREATE_PARTITIONS -> call.version() >= 3;
      default -> throw new IllegalArgumentException(call.context().header.apiKey().name);
    };
  }
}
