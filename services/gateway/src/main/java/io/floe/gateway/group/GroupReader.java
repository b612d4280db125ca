package io.floe.gateway.group;

import io.floe.api.group.GroupAdminException;
import io.floe.api.group.GroupAdminException.Reason;
import io.floe.api.group.GroupDescription.Member;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSummary;
import io.floe.gateway.group.StoredGroup.Roster;
import io.floe.gateway.lag.Leaders;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.jspecify.annotations.Nullable;

/// Reads groups from this node's coordinator.
///
/// Thread-safety: any thread that may block. Errors: [GroupAdminException].
final class GroupReader {
  /// Groups that are read at once. Commits and heartbeats wait in the same queue.
  private static final int CHUNK = 100;

  private static final int TIMEOUT_SECONDS = 10;

  private final ConsumerGroups groups;
  private final ShareProgressReader shares;

  GroupReader(ConsumerGroups groups, Leaders leaders) {
    this.groups = groups;
    shares = new ShareProgressReader(groups, leaders);
  }

  /// Whether this node has loaded a partition of the offsets topic, and a quorum confirms that it
  /// still leads it. Kafka's list of groups skips other partitions without an error.
  CompletableFuture<Boolean> isCoordinator(int offsetsPartition) {
    // The hash code of a string of one char is that char.
    String probe = String.valueOf((char) offsetsPartition);
    return confirm(probe)
        .thenApply(answer -> answer.errorCode() == Errors.NONE.code())
        .exceptionally(_ -> false)
        .completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private CompletableFuture<OffsetFetchResponseGroup> confirm(String groupId) {
    return groups.fetch(
        context(ApiKeys.OFFSET_FETCH), new OffsetFetchRequestGroup().setGroupId(groupId), false);
  }

  List<String> ids() {
    ListGroupsResponseData listed =
        await(
            groups.service().listGroups(context(ApiKeys.LIST_GROUPS), new ListGroupsRequestData()));
    check(listed.errorCode());
    return listed.groups().stream().map(ListGroupsResponseData.ListedGroup::groupId).toList();
  }

  /// A group with every commit that was acknowledged before the call; null if it does not exist.
  @Nullable StoredGroup find(String id, MetadataState state) {
    if (!groups.hasTopic()) {
      return null;
    }
    check(await(confirm(id)).errorCode());
    StoredGroup group = read(List.of(id), state).stream().findAny().orElse(null);
    if (group == null || group.share() == null) {
      return group;
    }
    group =
        shares.read(group, state, System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
    if (ShareProgress.UNKNOWN.equals(group.share())) {
      throw shareStateUnavailable();
    }
    return group;
  }

  /// See [ShareProgressReader#read(List, MetadataState, Duration)].
  Map<String, StoredGroup> shareProgress(
      List<StoredGroup> all, MetadataState state, Duration budget) {
    return shares.read(all, state, budget);
  }

  /// Those of the groups that exist, without a confirmation of this node's leadership, and without
  /// the progress of share groups.
  List<StoredGroup> read(List<String> ids, MetadataState state) {
    List<StoredGroup> found = new ArrayList<>();
    for (List<String> chunk : ids.stream().gather(Gatherers.windowFixed(CHUNK)).toList()) {
      List<Roster> rosters = rosters(chunk, state);
      var offsets = rosters.stream().map(roster -> fetchOffsets(roster.id())).toList();
      for (int i = 0; i < rosters.size(); i++) {
        found.add(group(rosters.get(i), await(offsets.get(i)), state));
      }
    }
    return found;
  }

  /// Each type of group answers only to its own request.
  private List<Roster> rosters(List<String> ids, MetadataState state) {
    GroupCoordinator service = groups.service();
    List<Roster> rosters = new ArrayList<>();
    Set<String> left = new HashSet<>(ids);
    for (var group : await(service.describeGroups(context(ApiKeys.DESCRIBE_GROUPS), ids))) {
      if (exists(group.errorCode()) && left.remove(group.groupId())) {
        rosters.add(Rosters.of(group, state));
      }
    }
    RequestContext consumer = context(ApiKeys.CONSUMER_GROUP_DESCRIBE);
    for (var group : await(service.consumerGroupDescribe(consumer, List.copyOf(left)))) {
      if (exists(group.errorCode()) && left.remove(group.groupId())) {
        rosters.add(Rosters.of(group, state));
      }
    }
    RequestContext streams = context(ApiKeys.STREAMS_GROUP_DESCRIBE);
    for (var group : await(service.streamsGroupDescribe(streams, List.copyOf(left), false))) {
      if (exists(group.errorCode()) && left.remove(group.groupId())) {
        rosters.add(Rosters.of(group, state));
      }
    }
    RequestContext share = context(ApiKeys.SHARE_GROUP_DESCRIBE);
    for (var group : await(service.shareGroupDescribe(share, List.copyOf(left)))) {
      if (exists(group.errorCode())) {
        rosters.add(Rosters.of(group, state));
      }
    }
    return rosters;
  }

  private CompletableFuture<OffsetFetchResponseGroup> fetchOffsets(String id) {
    OffsetFetchRequestGroup all = new OffsetFetchRequestGroup().setGroupId(id).setTopics(null);
    return groups.service().fetchOffsets(context(ApiKeys.OFFSET_FETCH), all, false);
  }

  private static StoredGroup group(
      Roster roster, OffsetFetchResponseGroup fetched, MetadataState state) {
    check(fetched.errorCode());
    SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();
    for (var ofTopic : fetched.topics()) {
      TopicRecord topic = state.topic(ofTopic.name());
      for (var partition : ofTopic.partitions()) {
        if (topic != null
            && topic.partition(partition.partitionIndex()) != null
            && partition.committedOffset() >= 0) {
          offsets
              .computeIfAbsent(topic.name(), _ -> new TreeMap<>())
              .put(partition.partitionIndex(), partition.committedOffset());
        }
      }
    }
    for (Member member : roster.members()) {
      for (GroupPartition assigned : member.assignment()) {
        offsets.computeIfAbsent(assigned.topic(), _ -> new TreeMap<>());
      }
    }
    return new StoredGroup(
        roster, offsets, roster.type().equals(GroupSummary.SHARE) ? ShareProgress.UNKNOWN : null);
  }

  private static boolean exists(short errorCode) {
    // Only a classic group can have the empty id.
    if (errorCode == Errors.GROUP_ID_NOT_FOUND.code()
        || errorCode == Errors.INVALID_GROUP_ID.code()) {
      return false;
    }
    check(errorCode);
    return true;
  }

  private static void check(short errorCode) {
    if (errorCode != Errors.NONE.code()) {
      throw unavailable(Errors.forCode(errorCode));
    }
  }

  private static <T> T await(CompletableFuture<T> answer) {
    try {
      return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw unavailable(String.valueOf(e.getCause()));
    }
  }

  private static GroupAdminException unavailable(Object cause) {
    return new GroupAdminException(
        Reason.UNAVAILABLE, "the group coordinator is loading or being replaced (" + cause + ")");
  }

  static GroupAdminException shareStateUnavailable() {
    return new GroupAdminException(
        Reason.UNAVAILABLE, "the share coordinator of the group is loading or being replaced");
  }

  static RequestContext context(ApiKeys api) {
    return GroupRpc.context(api, api.latestVersion());
  }
}
