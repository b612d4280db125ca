package io.floe.security.guard;

import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.api.Caller;
import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupAdmin;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.group.ShareGroups;
import io.floe.api.security.AccessDeniedException;
import io.floe.model.PartitionId;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.transaction.ProducerIdentity;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// [Groups] that check the rights of Kafka's matching requests. One topic without the right denies
/// the whole call.
public final class GuardedGroups implements Groups {
  private final Groups groups;
  private final Guard guard;

  public GuardedGroups(Groups groups, Guard guard) {
    this.groups = groups;
    this.guard = guard;
  }

  @Override
  public CompletionStage<CommitResult> commit(Caller caller, OffsetCommit commit) {
    if (guard.isExempt(caller)) {
      return groups.commit(caller, commit);
    }
    return guard
        .need(caller, READ, Resource.group(commit.groupId()))
        .and(() -> guard.needOnTopics(caller, READ, topics(commit.offsets().keySet())))
        .then(() -> groups.commit(caller, commit));
  }

  @Override
  public CompletionStage<CommitResult> commitInTransaction(
      Caller caller, String transactionalId, ProducerIdentity producer, OffsetCommit commit) {
    return guard
        .need(caller, WRITE, Resource.transactionalId(transactionalId))
        .and(() -> guard.need(caller, READ, Resource.group(commit.groupId())))
        .and(() -> guard.needOnTopics(caller, READ, topics(commit.offsets().keySet())))
        .then(() -> groups.commitInTransaction(caller, transactionalId, producer, commit));
  }

  @Override
  public CompletionStage<Map<GroupPartition, CommittedOffset>> committed(
      Caller caller, OffsetQuery query) {
    if (guard.isExempt(caller)) {
      return groups.committed(caller, query);
    }
    return guard
        .need(caller, DESCRIBE, Resource.group(query.groupId()))
        .and(() -> guard.needOnTopics(caller, DESCRIBE, topics(query.partitions())))
        .then(() -> groups.committed(caller, query))
        // A named partition must not look uncommitted if the ACLs change meanwhile.
        .thenApply(offsets -> query.partitions() == null ? visible(caller, offsets) : offsets);
  }

  private Map<GroupPartition, CommittedOffset> visible(
      Caller caller, Map<GroupPartition, CommittedOffset> offsets) {
    Map<GroupPartition, CommittedOffset> visible = new TreeMap<>(offsets);
    visible.keySet().removeIf(partition -> !guard.mayDescribe(caller, partition.topic()));
    return visible;
  }

  @Override
  public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
    return heartbeat(guard, caller, heartbeat, () -> groups.heartbeat(caller, heartbeat));
  }

  /// Consumer groups and share groups need the same rights for a heartbeat.
  static CompletionStage<Membership> heartbeat(
      Guard guard,
      Caller caller,
      GroupHeartbeat heartbeat,
      Supplier<CompletionStage<Membership>> send) {
    if (guard.isExempt(caller)) {
      return send.get();
    }
    Set<String> subscribed = Objects.requireNonNullElse(heartbeat.topics(), Set.of());
    return guard
        .need(caller, READ, Resource.group(heartbeat.groupId()))
        .and(() -> guard.needOnTopics(caller, DESCRIBE, subscribed.stream()))
        .then(send)
        // The subscription may be older than the ACLs, or another caller's.
        .thenCompose(
            membership ->
                guard
                    .needOnTopics(caller, DESCRIBE, topics(membership.assignment()))
                    .then(() -> CompletableFuture.completedStage(membership)));
  }

  @Override
  public ShareGroups shareGroups() {
    return new GuardedShareGroups(groups.shareGroups(), guard);
  }

  @Override
  public CompletionStage<CommitResult> commitMirrored(
      String mirror, long version, OffsetCommit offsets) {
    return CompletableFuture.failedStage(
        new AccessDeniedException(ResourceType.CLUSTER, "only a mirror commits copied offsets"));
  }

  @Override
  public CompletionStage<byte[]> exportOffsets(PartitionId partition) {
    return CompletableFuture.failedStage(
        new AccessDeniedException(
            ResourceType.CLUSTER, "only the node itself exports group offsets"));
  }

  @Override
  public @Nullable GroupAdmin admin() {
    GroupAdmin admin = groups.admin();
    return admin == null ? null : new GuardedGroupAdmin(admin, guard);
  }

  private static Stream<String> topics(@Nullable Set<GroupPartition> partitions) {
    return partitions == null ? Stream.empty() : partitions.stream().map(GroupPartition::topic);
  }
}
