package io.floe.actors.admin;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.model.metadata.MetadataLimits;
import java.util.concurrent.CompletionStage;

/// Reports the admin operations that a fixed limit of the metadata refuses. A refusal has no field
/// for its limit, and sessions store its text, which is therefore stable enough to tell them apart.
record MetadataRefusals(LimitRefusals refusals) {

  CompletionStage<AdminResult> watch(Caller caller, CompletionStage<AdminResult> operation) {
    return operation.thenApply(
        result -> {
          if (result instanceof AdminResult.Refused(AdminResult.Reason reason, String message)
              && reason == AdminResult.Reason.LIMIT_REACHED) {
            refusals.record(limitOf(message), message, caller);
          }
          return result;
        });
  }

  /// For an operation after which a topic has this many partitions.
  CompletionStage<AdminResult> watch(
      Caller caller, int partitions, CompletionStage<AdminResult> operation) {
    return watch(caller, operation)
        .thenApply(
            result -> {
              if (result instanceof AdminResult.Refused(AdminResult.Reason reason, String message)
                  && reason == AdminResult.Reason.INVALID_PARTITIONS
                  && partitions > MetadataLimits.TOPIC_PARTITIONS_MAX) {
                refusals.record(Limit.TOPIC_PARTITIONS, message, caller);
              }
              return result;
            });
  }

  private static Limit limitOf(String message) {
    if (message.contains(" partitions")) {
      return Limit.CLUSTER_PARTITIONS;
    } else if (message.contains(" configs")) {
      return Limit.GROUP_CONFIGS;
    } else if (message.contains(" users")) {
      return Limit.USERS;
    } else if (message.contains(" ACLs")) {
      return Limit.ACLS;
    }
    return message.contains(" quotas") ? Limit.QUOTA_ENTITIES : Limit.METADATA_CHANGES;
  }
}
