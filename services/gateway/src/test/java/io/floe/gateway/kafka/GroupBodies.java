package io.floe.gateway.kafka;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Requests about groups, with every field that their version has.
final class GroupBodies {
  /// Of version 0, to no topics, without user data.
  static final byte[] SUBSCRIPTION = {0, 0, 0, 0, 0, 0, -1, -1, -1, -1};

  private static final String MEMBER = "nobody";

  private GroupBodies() {}

  /// What a request of a member that is not there may be answered with, or of anybody else.
  static Set<Errors> expected(ApiKeys api) {
    return switch (api) {
      case JOIN_GROUP -> Set.of(Errors.NONE, Errors.MEMBER_ID_REQUIRED);
      case SYNC_GROUP, HEARTBEAT -> Set.of(Errors.UNKNOWN_MEMBER_ID);
      case LEAVE_GROUP -> Set.of(Errors.NONE, Errors.UNKNOWN_MEMBER_ID);
      case SHARE_ACKNOWLEDGE -> Set.of(Errors.SHARE_SESSION_NOT_FOUND);
      default -> Set.of(Errors.NONE);
    };
  }

  static ApiMessage request(ApiKeys api, int version, Uuid id) {
    return switch (api) {
      case FIND_COORDINATOR -> findCoordinator(version, "g");
      case OFFSET_COMMIT -> commit("g", "t", id);
      case OFFSET_FETCH -> fetch(version, "g", id, null);
      case OFFSET_DELETE -> deleteOffsets("g", "t");
      case JOIN_GROUP -> join("join-" + version, "");
      case SYNC_GROUP -> sync(version, "g", MEMBER, -1);
      case HEARTBEAT -> heartbeat("g", MEMBER, 0);
      case LEAVE_GROUP -> leave(version, "g", MEMBER);
      case DESCRIBE_GROUPS -> new DescribeGroupsRequestData().setGroups(List.of("g"));
      case LIST_GROUPS -> new ListGroupsRequestData();
      case CONSUMER_GROUP_HEARTBEAT -> consumerHeartbeat(version, "beat-" + version);
      case CONSUMER_GROUP_DESCRIBE ->
          new ConsumerGroupDescribeRequestData().setGroupIds(List.of("consumers"));
      case STREAMS_GROUP_HEARTBEAT -> streamsHeartbeat("streams-" + version);
      case STREAMS_GROUP_DESCRIBE ->
          new StreamsGroupDescribeRequestData().setGroupIds(List.of("streams"));
      case SHARE_GROUP_HEARTBEAT -> ShareBodies.heartbeat("share-" + version);
      case SHARE_GROUP_DESCRIBE -> ShareBodies.describe(ShareBodies.WORKERS);
      case SHARE_FETCH -> ShareBodies.fetch(ShareBodies.WORKERS, "member-" + version, 0, id);
      case SHARE_ACKNOWLEDGE -> ShareBodies.acknowledge(ShareBodies.WORKERS, MEMBER, 1, id);
      case DESCRIBE_SHARE_GROUP_OFFSETS -> ShareBodies.offsets(ShareBodies.WORKERS);
      case ALTER_SHARE_GROUP_OFFSETS -> ShareBodies.alter("reset-" + version, "t", 1);
      default -> throw new AssertionError(api + " is advertised and has no round-trip test");
    };
  }

  /// A request that must be refused, or null when none can be made.
  static @Nullable ApiMessage missing(ApiKeys api, int version) {
    return switch (api) {
      case FIND_COORDINATOR ->
          version == 0
              ? null
              : ((FindCoordinatorRequestData) findCoordinator(version, "share"))
                  .setKeyType((byte) 2);
      case OFFSET_COMMIT -> commit("g", "none", Uuid.randomUuid());
      case OFFSET_FETCH ->
          version < 9 ? null : fetch(version, "consumers", Uuid.randomUuid(), MEMBER);
      case OFFSET_DELETE -> deleteOffsets("g", "none");
      case JOIN_GROUP -> join("", "");
      case SYNC_GROUP -> sync(version, "g", MEMBER, -1);
      case HEARTBEAT -> heartbeat("g", MEMBER, 0);
      case LEAVE_GROUP -> leave(version, "g", MEMBER);
      case DESCRIBE_GROUPS ->
          version < 6 ? null : new DescribeGroupsRequestData().setGroups(List.of("none"));
      case LIST_GROUPS -> null;
      case DELETE_GROUPS -> deleteGroup("none");
      case CONSUMER_GROUP_HEARTBEAT -> consumerHeartbeat(version, "");
      case CONSUMER_GROUP_DESCRIBE ->
          new ConsumerGroupDescribeRequestData().setGroupIds(List.of("none"));
      case STREAMS_GROUP_HEARTBEAT -> streamsHeartbeat("");
      case STREAMS_GROUP_DESCRIBE ->
          new StreamsGroupDescribeRequestData().setGroupIds(List.of("none"));
      case SHARE_GROUP_HEARTBEAT -> ShareBodies.heartbeat("");
      case SHARE_GROUP_DESCRIBE -> ShareBodies.describe("none");
      case SHARE_FETCH -> ShareBodies.fetch(ShareBodies.WORKERS, "lost", 0, Uuid.randomUuid());
      case SHARE_ACKNOWLEDGE -> ShareBodies.acknowledge("none", MEMBER, 0, Uuid.randomUuid());
      // As in Kafka, a group that does not exist has no offsets.
      case DESCRIBE_SHARE_GROUP_OFFSETS -> null;
      case ALTER_SHARE_GROUP_OFFSETS -> ShareBodies.alter("none", "none", 0);
      case DELETE_SHARE_GROUP_OFFSETS -> ShareBodies.delete("none");
      default -> throw new AssertionError(api + " is advertised and has no round-trip test");
    };
  }

  private static ApiMessage findCoordinator(int version, String key) {
    FindCoordinatorRequestData data = new FindCoordinatorRequestData();
    return version >= 4 ? data.setCoordinatorKeys(List.of(key)) : data.setKey(key);
  }

  static OffsetCommitRequestData commit(String group, String topic, Uuid id) {
    return new OffsetCommitRequestData()
        .setGroupId(group)
        .setTopics(
            List.of(
                new OffsetCommitRequestData.OffsetCommitRequestTopic()
                    .setName(topic)
                    .setTopicId(id)
                    .setPartitions(
                        List.of(
                            new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setPartitionIndex(0)
                                .setCommittedOffset(2)
                                .setCommittedMetadata("words")))));
  }

  private static ApiMessage fetch(int version, String group, Uuid id, @Nullable String member) {
    if (version < 8) {
      return new OffsetFetchRequestData()
          .setGroupId(group)
          .setTopics(
              List.of(
                  new OffsetFetchRequestData.OffsetFetchRequestTopic()
                      .setName("t")
                      .setPartitionIndexes(List.of(0))));
    }
    return new OffsetFetchRequestData()
        .setGroups(
            List.of(
                new OffsetFetchRequestData.OffsetFetchRequestGroup()
                    .setGroupId(group)
                    .setMemberId(member)
                    .setMemberEpoch(member == null ? -1 : 3)
                    .setTopics(
                        List.of(
                            new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                .setName("t")
                                .setTopicId(id)
                                .setPartitionIndexes(List.of(0))))));
  }

  private static ApiMessage deleteOffsets(String group, String topic) {
    OffsetDeleteRequestData data = new OffsetDeleteRequestData().setGroupId(group);
    data.topics()
        .add(
            new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                .setName(topic)
                .setPartitions(
                    List.of(
                        new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                            .setPartitionIndex(0))));
    return data;
  }

  static ApiMessage deleteGroup(String group) {
    return new DeleteGroupsRequestData().setGroupsNames(List.of(group));
  }

  /// @param member empty for one that is new
  static ApiMessage join(String group, String member) {
    JoinGroupRequestData data =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(10_000)
            .setProtocolType("consumer");
    data.protocols()
        .add(
            new JoinGroupRequestData.JoinGroupRequestProtocol()
                .setName("range")
                .setMetadata(SUBSCRIPTION));
    return data;
  }

  /// @param assignment of the member, as the leader of its group has made it
  static ApiMessage sync(
      int version, String group, String member, int generation, byte... assignment) {
    SyncGroupRequestData data =
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setGenerationId(generation)
            .setAssignments(
                List.of(
                    new SyncGroupRequestData.SyncGroupRequestAssignment()
                        .setMemberId(member)
                        .setAssignment(assignment)));
    return version >= 5 ? data.setProtocolType("consumer").setProtocolName("range") : data;
  }

  static ApiMessage heartbeat(String group, String member, int generation) {
    return new HeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setGenerationId(generation);
  }

  static ApiMessage leave(int version, String group, String member) {
    return version < 3
        ? new LeaveGroupRequestData().setGroupId(group).setMemberId(member)
        : new LeaveGroupRequestData()
            .setGroupId(group)
            .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member)));
  }

  static ApiMessage consumerHeartbeat(int version, String group) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(version == 0 ? "" : Uuid.randomUuid().toString())
        .setMemberEpoch(0)
        .setRebalanceTimeoutMs(5_000)
        .setSubscribedTopicNames(List.of("t"))
        .setTopicPartitions(List.of());
  }

  static StreamsGroupHeartbeatRequestData streamsHeartbeat(String group) {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(Uuid.randomUuid().toString())
        .setMemberEpoch(0)
        .setRebalanceTimeoutMs(5_000)
        .setProcessId("process")
        .setClientTags(List.of())
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of())
        .setTopology(
            new StreamsGroupHeartbeatRequestData.Topology()
                .setEpoch(0)
                .setSubtopologies(
                    List.of(
                        new StreamsGroupHeartbeatRequestData.Subtopology()
                            .setSubtopologyId("0")
                            .setSourceTopics(List.of("t")))));
  }
}
