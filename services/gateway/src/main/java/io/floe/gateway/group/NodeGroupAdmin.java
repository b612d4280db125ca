package io.floe.gateway.group;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.group.GroupAdmin;
import io.floe.api.group.GroupAdminException;
import io.floe.api.group.GroupAdminException.Reason;
import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupListing;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSetting;
import io.floe.api.group.OffsetChange;
import io.floe.api.group.OffsetReset;
import io.floe.api.log.MetadataView;
import io.floe.api.share.QueueStatus;
import io.floe.gateway.lag.Leaders;
import io.floe.gateway.lag.Lookup;
import io.floe.gateway.walrus.GroupCursorStore;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// The [GroupAdmin] of a node. Each operation blocks a virtual thread of its own.
final class NodeGroupAdmin implements GroupAdmin {
  /// How long a leader may read timestamps while a caller waits.
  private static final Duration LAG_BUDGET = Duration.ofSeconds(1);

  private static final Duration RESET_BUDGET = Duration.ofSeconds(10);
  private static final int QUOTED_CHARS_MAX = 300;

  private final MetadataView log;
  private final ConsumerGroups groups;
  private final Leaders leaders;
  private final GroupReader reader;
  private final GroupWriter writer;
  private final GroupListings listings;
  private final QueueStatuses queues;

  NodeGroupAdmin(
      LogService node, QueueStatuses queues, ConsumerGroups groups, NodeGroups anyCoordinator) {
    this.log = node.log();
    this.groups = groups;
    leaders = new Leaders(node);
    reader = new GroupReader(groups, leaders);
    writer = new GroupWriter(groups, anyCoordinator);
    listings = new GroupListings(log, groups, reader, leaders);
    this.queues = queues;
  }

  GroupListings listings() {
    return listings;
  }

  @Override
  public List<NodeId> coordinators() {
    TopicRecord topic = log.metadata().topic(TopicNames.GROUP_OFFSETS);
    return topic == null
        ? List.of()
        : topic.partitions().stream().map(each -> each.last().writer().node()).toList();
  }

  @Override
  public @Nullable NodeId coordinator(String groupId) {
    if (!groups.hasTopic()) {
      return log.nodeId();
    }
    NodeRecord node = groups.coordinatorOf(groupId);
    return node == null ? null : node.id();
  }

  @Override
  public int offsetMetadataLengthMax() {
    return groups.limits().offsetMetadataLengthMax();
  }

  @Override
  public CompletionStage<Set<String>> fetchedTopics(Caller caller, String groupId) {
    return run(
        state -> {
          StoredGroup group = reader.find(groupId, state);
          ShareProgress share = group == null ? null : group.share();
          if (group == null || share == null) {
            return Set.of();
          }
          requireReadable(group);
          return share.fetchedTopics();
        });
  }

  @Override
  public CompletionStage<GroupListing> list(Caller caller) {
    return listings.recent(LAG_BUDGET);
  }

  @Override
  public CompletionStage<GroupDescription> describe(Caller caller, String groupId) {
    return run(
        state -> {
          StoredGroup group = existing(groupId, state);
          return GroupLags.measure(List.of(group), state, leaders, LAG_BUDGET)
              .description(group, partition -> groups.isStalled(groupId, partition));
        });
  }

  @Override
  public CompletionStage<Map<GroupPartition, Optional<QueueStatus>>> queues(
      Caller caller, String groupId, List<GroupPartition> partitions) {
    return run(
        state -> {
          requireWritable(groupId);
          Map<PartitionId, GroupPartition> ids = new HashMap<>();
          for (GroupPartition partition : partitions) {
            TopicRecord topic = state.topic(partition.topic());
            if (topic != null) {
              ids.put(new PartitionId(topic.id(), partition.index()), partition);
            }
          }
          Map<GroupPartition, Optional<QueueStatus>> found = new HashMap<>();
          queues
              .ask(groupId, ids.keySet())
              .forEach((id, queue) -> found.put(Objects.requireNonNull(ids.get(id)), queue));
          return found;
        });
  }

  @Override
  public CompletionStage<List<GroupSetting>> configs(Caller caller, String groupId) {
    return run(_ -> groups.configChanges().settings(groupId));
  }

  @Override
  public CompletionStage<AdminResult> alterConfigs(
      Caller caller, String groupId, List<ConfigUpdate> updates, boolean isDryRun) {
    return groups.configChanges().alterKnown(caller, groupId, updates, isDryRun);
  }

  @Override
  public CompletionStage<List<OffsetChange>> resetOffsets(
      Caller caller, String groupId, List<OffsetReset> resets, boolean isDryRun) {
    return run(
        state -> {
          StoredGroup group = toReset(groupId, resets, state);
          if (group != null && group.share() != null) {
            return resetShareGroup(groupId, group, resets, isDryRun, state);
          }
          List<OffsetChange> changes = plan(resets, group, null, state);
          if (groupId.equals(GroupCursorStore.GROUP)
              && changes.stream().anyMatch(change -> change.partition().index() != 0)) {
            throw new GroupAdminException(
                Reason.INVALID_REQUEST, "only partition 0 of a topic has a Walrus cursor");
          }
          apply(isDryRun, () -> writer.commit(caller, groupId, changes));
          return changes;
        });
  }

  @Override
  public CompletionStage<List<OffsetChange>> resetShareOffsets(
      Caller caller, String groupId, List<OffsetReset> resets, boolean isDryRun) {
    return run(
        state -> {
          StoredGroup group = toReset(groupId, resets, state);
          if (group == null ? groupId.equals(GroupCursorStore.GROUP) : group.share() == null) {
            throw new GroupAdminException(
                Reason.INVALID_REQUEST, "group " + quote(groupId) + " is not a share group");
          }
          return resetShareGroup(groupId, group, resets, isDryRun, state);
        });
  }

  /// Null if the reset creates the group.
  private @Nullable StoredGroup toReset(
      String groupId, List<OffsetReset> resets, MetadataState state) {
    requireWritable(groupId);
    boolean namesTopics = resets.stream().allMatch(reset -> reset.topic() != null);
    StoredGroup group = namesTopics ? reader.find(groupId, state) : existing(groupId, state);
    if (group != null) {
      requireEmpty(group);
      requireReadable(group);
    }
    return group;
  }

  private List<OffsetChange> resetShareGroup(
      String groupId,
      @Nullable StoredGroup group,
      List<OffsetReset> resets,
      boolean isDryRun,
      MetadataState state) {
    List<OffsetChange> changes =
        plan(resets, group, group == null ? ShareProgress.NONE : group.share(), state);
    ApiError refusal =
        ShareGroupRules.refusal(
            state, changes.stream().map(each -> each.partition().topic()).distinct().toList());
    if (refusal != null) {
      throw new GroupAdminException(Reason.INVALID_REQUEST, refusal.message());
    }
    apply(isDryRun, () -> writer.resetShareGroup(groupId, changes));
    return changes;
  }

  private List<OffsetChange> plan(
      List<OffsetReset> resets,
      @Nullable StoredGroup group,
      @Nullable ShareProgress share,
      MetadataState state) {
    ResetPlan plan =
        new ResetPlan(resets, group == null ? Map.of() : group.offsets(), share, state);
    return plan.changes(leaders.ask(Lookup.OFFSET_AT_TIMESTAMP, plan.lookups(), RESET_BUDGET));
  }

  @Override
  public CompletionStage<List<OffsetChange>> deleteOffsets(
      Caller caller, String groupId, String topic, @Nullable Integer partition, boolean isDryRun) {
    return run(
        state -> {
          requireWritable(groupId);
          StoredGroup group = existing(groupId, state);
          List<OffsetChange> changes = deletions(group, ResetPlan.select(state, topic, partition));
          if (group.share() != null) {
            requireShareOffsets(group, topic, partition);
            apply(isDryRun, () -> writer.deleteShareOffsets(groupId, topic));
            return changes;
          }
          Set<String> subscriptions = group.roster().subscriptions();
          if (subscriptions == null) {
            requireEmpty(group);
          } else if (subscriptions.contains(topic)) {
            throw new GroupAdminException(
                Reason.GROUP_HAS_MEMBERS,
                "active members of the group subscribe to " + quote(topic) + "; stop them first");
          }
          if (changes.isEmpty()) {
            throw new GroupAdminException(
                Reason.NO_COMMITTED_OFFSET,
                "the group has committed nothing in "
                    + quote(partition == null ? topic : topic + "-" + partition));
          }
          apply(isDryRun, () -> writer.deleteOffsets(groupId, topic, changes));
          return changes;
        });
  }

  @Override
  public CompletionStage<List<OffsetChange>> delete(
      Caller caller, String groupId, boolean isDryRun) {
    return run(
        state -> {
          StoredGroup group = existing(groupId, state);
          requireEmpty(group);
          requireReadable(group);
          List<OffsetChange> changes = new ArrayList<>();
          for (String topic : group.offsets().keySet()) {
            changes.addAll(deletions(group, ResetPlan.select(state, topic, null)));
          }
          apply(isDryRun, () -> writer.delete(groupId));
          return changes;
        });
  }

  private <T> CompletionStage<T> run(Function<MetadataState, T> operation) {
    return groups.jobs().run("group-admin", () -> operation.apply(log.metadata()));
  }

  private void apply(boolean isDryRun, Runnable change) {
    if (isDryRun) {
      return;
    }
    try {
      change.run();
    } finally {
      listings.invalidate();
    }
  }

  private static List<OffsetChange> deletions(StoredGroup group, List<GroupPartition> partitions) {
    List<OffsetChange> changes = new ArrayList<>();
    for (GroupPartition partition : partitions) {
      Long committed = group.committed(partition);
      if (committed != null) {
        changes.add(OffsetChange.deletion(partition, committed));
      }
    }
    return changes;
  }

  private StoredGroup existing(String groupId, MetadataState state) {
    StoredGroup group = reader.find(groupId, state);
    if (group == null) {
      throw unknownGroup(groupId);
    }
    return group;
  }

  private static void requireEmpty(StoredGroup group) {
    int count = group.roster().members().size();
    if (count > 0) {
      throw new GroupAdminException(
          Reason.GROUP_HAS_MEMBERS,
          count == 1
              ? "the group has 1 active member; stop it first"
              : "the group has " + count + " active members; stop them first");
    }
  }

  /// A change reports the offsets that it replaces.
  private static void requireReadable(StoredGroup group) {
    ShareProgress share = group.share();
    if (share != null && !share.isComplete()) {
      throw GroupReader.shareStateUnavailable();
    }
  }

  private static void requireShareOffsets(
      StoredGroup group, String topic, @Nullable Integer partition) {
    if (partition != null) {
      throw new GroupAdminException(
          Reason.INVALID_REQUEST, "a share group's offsets can only be deleted for a whole topic");
    }
    requireEmpty(group);
    requireReadable(group);
    if (!group.offsets().containsKey(topic)) {
      throw new GroupAdminException(
          Reason.NO_COMMITTED_OFFSET, "the group has no offsets in " + quote(topic));
    }
  }

  /// Old clients could commit with the empty id. Such a group can only be read and deleted.
  private static void requireWritable(String groupId) {
    int sizeBytes = groupId.getBytes(StandardCharsets.UTF_8).length;
    if (sizeBytes == 0 || sizeBytes > Short.MAX_VALUE) {
      throw new GroupAdminException(
          Reason.INVALID_REQUEST,
          "the group's id has %d bytes, and must have 1 to %d"
              .formatted(sizeBytes, Short.MAX_VALUE));
    }
  }

  static GroupAdminException unknownGroup(String groupId) {
    return new GroupAdminException(Reason.UNKNOWN_GROUP, "there is no group " + quote(groupId));
  }

  /// A caller's text for a message, of bounded length.
  static String quote(String text) {
    return text.codePointCount(0, text.length()) <= QUOTED_CHARS_MAX
        ? "'" + text + "'"
        : "'" + text.substring(0, text.offsetByCodePoints(0, QUOTED_CHARS_MAX)) + "…'";
  }
}
