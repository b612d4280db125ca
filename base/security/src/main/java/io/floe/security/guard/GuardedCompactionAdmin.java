package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.CompactionAdmin;
import io.floe.api.admin.PartitionCompaction;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A [CompactionAdmin] that checks rights and audits requests. A pass removes records, so starting
/// one needs the right that DeleteRecords needs.
final class GuardedCompactionAdmin implements CompactionAdmin {
  private final CompactionAdmin admin;
  private final Guard guard;

  GuardedCompactionAdmin(CompactionAdmin admin, Guard guard) {
    this.admin = admin;
    this.guard = guard;
  }

  @Override
  public CompletionStage<List<PartitionCompaction>> status(Caller caller, TopicId topic) {
    TopicRecord known = guard.metadata().topic(topic);
    return known == null
        ? CompletableFuture.completedStage(List.of())
        : guard
            .need(caller, AclOperation.DESCRIBE, Resource.topic(known.name()))
            .then(() -> admin.status(caller, topic));
  }

  @Override
  public CompletionStage<AdminResult> start(
      Caller caller, TopicId topic, Set<Integer> partitions, long request, boolean validateOnly) {
    TopicRecord known = guard.metadata().topic(topic);
    if (known == null) {
      return CompletableFuture.completedStage(
          new AdminResult.Refused(AdminResult.Reason.UNKNOWN_TOPIC, "there is no such topic"));
    }
    Resource resource = Resource.topic(known.name());
    String detail = "partitions=" + (partitions.isEmpty() ? "all" : new TreeSet<>(partitions));
    return guard
        .need(caller, AclOperation.DELETE, resource)
        .then(
            () ->
                guard.audited(
                    new Guard.Change(caller, "compact-topic", resource, validateOnly, detail),
                    () -> admin.start(caller, topic, partitions, request, validateOnly),
                    result -> result));
  }
}
