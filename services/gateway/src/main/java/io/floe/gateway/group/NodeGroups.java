package io.floe.gateway.group;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.group.ShareGroups;
import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.api.share.QueueTopics;
import io.floe.api.transaction.TransactionException;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// [Groups] for the other edges of this node: asks Kafka's coordinator here, or the one of the node
/// that has the group.
///
/// Thread-safety: any thread.
final class NodeGroups implements Groups, QueueTopics {
  /// Of the coordinator's own node; [Groups#CALL_TIMEOUT_SECONDS] bounds it all.
  private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(10);

  private final MetadataView log;
  private final PeerRpc peers;
  private final Peers shareCalls;
  private final ConsumerGroups groups;
  private final NodeGroupAdmin admin;

  NodeGroups(LogService node, ConsumerGroups groups) {
    this.groups = groups;
    log = node.log();
    peers = node.peers();
    shareCalls = new Peers(peers, node.jobs().run("share-call"));
    admin = new NodeGroupAdmin(node, new QueueStatuses(log, shareCalls), groups, this);
  }

  @Override
  public NodeGroupAdmin admin() {
    return admin;
  }

  @Override
  public ShareGroups shareGroups() {
    return new NodeShareGroups(log, this, groups);
  }

  @Override
  public CompletionStage<byte[]> exportOffsets(PartitionId partition) {
    return groups.exportOffsets(partition);
  }

  @Override
  public CompletionStage<Optional<Set<String>>> readByShareGroups() {
    return QueueTopicSurvey.ask(log, shareCalls);
  }

  /// From now on this node answers the others.
  void serve() {
    // The class comes with the first question: with it come the messages of Kafka's whole protocol,
    // 600 classes, and a node inside of a test often has no groups.
    peers.serve(
        PeerService.GROUPS,
        (from, request, reply) -> new GroupRpc(groups).answer(from, request, reply));
    shareCalls.serve(
        QueueStatuses.STATUS.handler(
            request -> QueueStatuses.respond(request, groups.sharePartitions())),
        QueueTopicSurvey.TOPICS.handler(
            _ -> admin.listings().queueTopics(QueueTopicSurvey.BUDGET)));
  }

  @Override
  public CompletionStage<CommitResult> commit(Caller caller, OffsetCommit commit) {
    return ask(commit.groupId(), GroupRpc.COMMIT, request(commit))
        .thenApply(answer -> result((OffsetCommitResponseData) answer));
  }

  @Override
  public CompletionStage<CommitResult> commitMirrored(
      String mirror, long version, OffsetCommit offsets) {
    return ask(
            offsets.groupId(),
            GroupRpc.COMMIT_MIRRORED,
            MirroredCommits.asCopy(request(offsets), mirror, version))
        .thenApply(answer -> result((OffsetCommitResponseData) answer));
  }

  private static OffsetCommitRequestData request(OffsetCommit commit) {
    OffsetCommitRequestData request =
        new OffsetCommitRequestData().setGroupId(commit.groupId()).setRetentionTimeMs(-1);
    GroupMember member = commit.member();
    if (member != null) {
      request
          .setMemberId(member.memberId())
          .setGenerationIdOrMemberEpoch(member.memberEpoch())
          .setGroupInstanceId(member.instanceId());
    }
    OffsetCommitRequestData.OffsetCommitRequestTopic topic = null;
    for (Map.Entry<GroupPartition, CommittedOffset> entry : commit.offsets().entrySet()) {
      if (topic == null || !topic.name().equals(entry.getKey().topic())) {
        topic =
            new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(entry.getKey().topic());
        request.topics().add(topic);
      }
      CommittedOffset offset = entry.getValue();
      topic
          .partitions()
          .add(
              new OffsetCommitRequestData.OffsetCommitRequestPartition()
                  .setPartitionIndex(entry.getKey().index())
                  .setCommittedOffset(offset.offset())
                  .setCommittedLeaderEpoch(offset.leaderEpoch())
                  .setCommittedMetadata(offset.metadata()));
    }
    return request;
  }

  private static CommitResult result(OffsetCommitResponseData answer) {
    Map<GroupPartition, GroupError> refused = new TreeMap<>();
    for (var topic : answer.topics()) {
      for (var partition : topic.partitions()) {
        note(refused, topic.name(), partition.partitionIndex(), partition.errorCode());
      }
    }
    return new CommitResult(refused);
  }

  private static void note(
      Map<GroupPartition, GroupError> refused, String topic, int partition, short errorCode) {
    switch (Errors.forCode(errorCode)) {
      case NONE -> {}
      case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID ->
          refused.put(new GroupPartition(topic, partition), GroupError.UNKNOWN_PARTITION);
      case OFFSET_METADATA_TOO_LARGE ->
          refused.put(new GroupPartition(topic, partition), GroupError.METADATA_TOO_LARGE);
      case Errors error when error == MirroredCommits.COMMITTED_HERE ->
          refused.put(new GroupPartition(topic, partition), GroupError.INVALID_REQUEST);
      // The coordinator refuses a commit as a whole for everything else.
      case Errors error -> throw failure(error, null);
    }
  }

  @Override
  public CompletionStage<CommitResult> commitInTransaction(
      Caller caller, String transactionalId, ProducerIdentity producer, OffsetCommit commit) {
    TxnOffsetCommitRequestData request =
        new TxnOffsetCommitRequestData()
            .setTransactionalId(transactionalId)
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setGroupId(commit.groupId());
    GroupMember member = commit.member();
    if (member != null) {
      request
          .setMemberId(member.memberId())
          .setGenerationIdOrMemberEpoch(member.memberEpoch())
          .setGroupInstanceId(member.instanceId());
    }
    List<TxnOffsetCommitRequestTopic> topics = request.topics();
    commit
        .offsets()
        .forEach(
            (partition, offset) -> {
              if (topics.isEmpty() || !topics.getLast().name().equals(partition.topic())) {
                topics.add(new TxnOffsetCommitRequestTopic().setName(partition.topic()));
              }
              topics
                  .getLast()
                  .partitions()
                  .add(
                      new TxnOffsetCommitRequestPartition()
                          .setPartitionIndex(partition.index())
                          .setCommittedOffset(offset.offset())
                          .setCommittedLeaderEpoch(offset.leaderEpoch())
                          .setCommittedMetadata(offset.metadata()));
            });
    return ask(commit.groupId(), GroupRpc.COMMIT_IN_TRANSACTION, request)
        .thenApply(answer -> result((TxnOffsetCommitResponseData) answer, transactionalId));
  }

  private static CommitResult result(TxnOffsetCommitResponseData answer, String transactionalId) {
    Map<GroupPartition, GroupError> refused = new TreeMap<>();
    for (var topic : answer.topics()) {
      for (var partition : topic.partitions()) {
        checkTransaction(Errors.forCode(partition.errorCode()), transactionalId);
        note(refused, topic.name(), partition.partitionIndex(), partition.errorCode());
      }
    }
    return new CommitResult(refused);
  }

  private static void checkTransaction(Errors error, String transactionalId) {
    TransactionError refusal =
        switch (error) {
          case INVALID_PRODUCER_EPOCH -> TransactionError.PRODUCER_FENCED;
          case INVALID_PRODUCER_ID_MAPPING -> TransactionError.INVALID_PRODUCER_ID_MAPPING;
          case INVALID_TXN_STATE -> TransactionError.INVALID_TXN_STATE;
          case POLICY_VIOLATION -> TransactionError.POLICY_VIOLATION;
          case UNSUPPORTED_VERSION -> TransactionError.UNSUPPORTED_VERSION;
          default -> null;
        };
    if (refusal != null) {
      throw new TransactionException(
          refusal, "transactional id " + transactionalId + " cannot commit offsets: " + refusal);
    }
  }

  @Override
  public CompletionStage<Map<GroupPartition, CommittedOffset>> committed(
      Caller caller, OffsetQuery query) {
    OffsetFetchRequestGroup request = new OffsetFetchRequestGroup().setGroupId(query.groupId());
    GroupMember member = query.member();
    if (member != null) {
      request.setMemberId(member.memberId()).setMemberEpoch(member.memberEpoch());
    }
    SortedSet<GroupPartition> wanted = query.partitions();
    if (wanted == null) {
      request.setTopics(null);
    } else {
      OffsetFetchRequestTopics topic = null;
      List<OffsetFetchRequestTopics> topics = new ArrayList<>();
      for (GroupPartition partition : wanted) {
        if (topic == null || !topic.name().equals(partition.topic())) {
          topic = new OffsetFetchRequestTopics().setName(partition.topic());
          topics.add(topic);
        }
        topic.partitionIndexes().add(partition.index());
      }
      request.setTopics(topics);
    }
    return ask(query.groupId(), GroupRpc.FETCH, request)
        .thenApply(answer -> offsets((OffsetFetchResponseGroup) answer));
  }

  private static Map<GroupPartition, CommittedOffset> offsets(OffsetFetchResponseGroup answer) {
    check(answer.errorCode(), null);
    Map<GroupPartition, CommittedOffset> found = new TreeMap<>();
    for (var topic : answer.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code()) {
          throw failure(
              Errors.UNSTABLE_OFFSET_COMMIT,
              "an open transaction holds an offset of group %s for %s-%d"
                  .formatted(answer.groupId(), topic.name(), partition.partitionIndex()));
        }
        check(partition.errorCode(), null);
        if (partition.committedOffset() >= 0) {
          String metadata = partition.metadata();
          found.put(
              new GroupPartition(topic.name(), partition.partitionIndex()),
              new CommittedOffset(
                  partition.committedOffset(),
                  partition.committedLeaderEpoch(),
                  metadata == null ? "" : metadata));
        }
      }
    }
    return found;
  }

  @Override
  public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
    SortedSet<String> topics = heartbeat.topics();
    ConsumerGroupHeartbeatRequestData request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(heartbeat.groupId())
            .setMemberId(heartbeat.memberId())
            .setMemberEpoch(heartbeat.memberEpoch())
            .setInstanceId(heartbeat.instanceId())
            .setRackId(heartbeat.rack())
            .setRebalanceTimeoutMs(heartbeat.rebalanceTimeoutMillis())
            .setSubscribedTopicNames(topics == null ? null : List.copyOf(topics))
            .setServerAssignor(heartbeat.assignor())
            .setTopicPartitions(owned(heartbeat.owned()));
    return ask(heartbeat.groupId(), GroupRpc.HEARTBEAT, request)
        .thenApply(answer -> membership((ConsumerGroupHeartbeatResponseData) answer));
  }

  /// Partitions of topics that are gone are let go of by not being named.
  private @Nullable List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned(
      @Nullable SortedSet<GroupPartition> partitions) {
    if (partitions == null) {
      return null;
    }
    Map<String, ConsumerGroupHeartbeatRequestData.TopicPartitions> byTopic = new TreeMap<>();
    for (GroupPartition partition : partitions) {
      TopicRecord topic = log.metadata().topic(partition.topic());
      if (topic != null) {
        byTopic
            .computeIfAbsent(
                partition.topic(),
                _ ->
                    new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                        .setTopicId(MetadataImages.uuid(topic.id())))
            .partitions()
            .add(partition.index());
      }
    }
    return List.copyOf(byTopic.values());
  }

  private Membership membership(ConsumerGroupHeartbeatResponseData answer) {
    check(answer.errorCode(), answer.errorMessage());
    TreeSet<GroupPartition> assigned = null;
    if (answer.assignment() != null) {
      assigned = new TreeSet<>();
      for (var partitions : answer.assignment().topicPartitions()) {
        assigned.addAll(assigned(partitions.topicId(), partitions.partitions()));
      }
    }
    return new Membership(
        String.valueOf(answer.memberId()),
        answer.memberEpoch(),
        answer.heartbeatIntervalMs(),
        assigned);
  }

  List<GroupPartition> assigned(Uuid topicId, List<Integer> partitions) {
    TopicRecord topic = log.metadata().topic(MetadataImages.topicId(topicId));
    if (topic == null) {
      // The coordinator knows a topic that this node does not know yet, or it is deleted: the
      // member asks again, says everything, and gets its whole assignment for that.
      throw new GroupException(
          GroupError.COORDINATOR_UNAVAILABLE,
          "topic " + topicId + " is not known on this node yet");
    }
    return partitions.stream().map(index -> new GroupPartition(topic.name(), index)).toList();
  }

  // ---- to the coordinator and back

  <Q extends org.apache.kafka.common.protocol.Message>
      CompletableFuture<org.apache.kafka.common.protocol.Message> ask(
          String groupId, GroupRpc.Kind<Q> kind, Q request) {
    return groups
        .ensureTopic()
        .thenCompose(
            _ -> {
              TopicRecord topic = log.metadata().topic(TopicNames.GROUP_OFFSETS);
              if (topic == null) {
                throw noCoordinator(groupId);
              }
              return LeaderCalls.forward(
                  log,
                  new PartitionId(topic.id(), ConsumerGroups.partitionOf(groupId, topic)),
                  () -> noCoordinator(groupId),
                  () -> kind.ask(groups, request),
                  leader ->
                      peers
                          .call(leader, PeerService.GROUPS, kind.encode(request), REMOTE_TIMEOUT)
                          .thenApply(kind::decodeAnswer));
            })
        .orTimeout(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(asGroupException(failure)));
  }

  private static GroupException noCoordinator(String groupId) {
    return new GroupException(
        GroupError.COORDINATOR_UNAVAILABLE,
        "no node leads the offsets partition of group " + groupId + " now");
  }

  private static GroupException asGroupException(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof GroupException refusal) {
      return refusal;
    }
    Errors known = Errors.forException(cause);
    return known == Errors.UNKNOWN_SERVER_ERROR
        // A question to another node that was not answered, most likely.
        ? new GroupException(GroupError.COORDINATOR_UNAVAILABLE, String.valueOf(cause.getMessage()))
        : failure(known, cause.getMessage());
  }

  static void check(short code, @Nullable String message) {
    if (code != Errors.NONE.code()) {
      throw failure(Errors.forCode(code), message);
    }
  }

  private static GroupException failure(Errors error, @Nullable String message) {
    GroupError known =
        switch (error) {
          case COORDINATOR_NOT_AVAILABLE,
              COORDINATOR_LOAD_IN_PROGRESS,
              NOT_COORDINATOR,
              REQUEST_TIMED_OUT,
              UNSTABLE_OFFSET_COMMIT ->
              GroupError.COORDINATOR_UNAVAILABLE;
          case UNKNOWN_MEMBER_ID -> GroupError.UNKNOWN_MEMBER;
          case FENCED_MEMBER_EPOCH, FENCED_LEADER_EPOCH -> GroupError.FENCED_EPOCH;
          case STALE_MEMBER_EPOCH, ILLEGAL_GENERATION -> GroupError.STALE_EPOCH;
          case REBALANCE_IN_PROGRESS -> GroupError.REBALANCE_IN_PROGRESS;
          case UNRELEASED_INSTANCE_ID -> GroupError.INSTANCE_ID_IN_USE;
          case FENCED_INSTANCE_ID -> GroupError.FENCED_INSTANCE_ID;
          case GROUP_MAX_SIZE_REACHED -> GroupError.GROUP_FULL;
          case INVALID_GROUP_ID, INVALID_REQUEST -> GroupError.INVALID_REQUEST;
          case UNSUPPORTED_ASSIGNOR -> GroupError.UNSUPPORTED_ASSIGNOR;
          case GROUP_ID_NOT_FOUND, INCONSISTENT_GROUP_PROTOCOL -> GroupError.GROUP_NOT_FOUND;
          case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID -> GroupError.UNKNOWN_PARTITION;
          case OFFSET_METADATA_TOO_LARGE -> GroupError.METADATA_TOO_LARGE;
          default -> GroupError.INTERNAL;
        };
    return new GroupException(known, message == null ? error.name() : message);
  }
}
