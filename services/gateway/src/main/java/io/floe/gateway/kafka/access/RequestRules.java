package io.floe.gateway.kafka.access;

import static io.floe.gateway.kafka.access.Check.onAll;
import static io.floe.gateway.kafka.access.Check.onCluster;
import static io.floe.gateway.kafka.access.Rule.OPEN;
import static io.floe.gateway.kafka.access.Rule.needs;
import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.CLUSTER_ACTION;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;
import static io.floe.model.security.AclOperation.IDEMPOTENT_WRITE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.gateway.kafka.access.Rule.ItemCheck;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.Set;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddRaftVoterRequest;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.jspecify.annotations.Nullable;

/// The rule of every request: the operations that Kafka requires for it.
final class RequestRules {
  private static final Rule PRODUCE = OPEN.eachTopic(topic(WRITE));
  private static final Rule FETCH = OPEN.eachTopic(topic(READ));

  /// Kafka lets CLUSTER_ACTION stand for rights on topics, for its brokers. Nodes do not replicate
  /// through this protocol, so here a client gains nothing by claiming to be a broker.
  private static final Rule BROKER_FETCH = OPEN.eachTopic(topic(READ).andOnCluster(CLUSTER_ACTION));

  private static final Check PRODUCER_ID =
      (access, caller) ->
          access.authorizeProducerId(caller)
              ? null
              : AccessDeniedException.of(caller, IDEMPOTENT_WRITE, ResourceType.CLUSTER);

  /// A listing hides a group, which is no denial.
  private static final ItemCheck LISTED_GROUP =
      (access, caller, group) -> access.allows(caller, DESCRIBE, Resource.group(group));

  private static final ItemCheck LISTED_TRANSACTION =
      (access, caller, id) -> access.allows(caller, DESCRIBE, Resource.transactionalId(id));

  private static final ItemCheck DESCRIBED_TRANSACTION =
      ItemCheck.of(DESCRIBE, ResourceType.TRANSACTIONAL_ID);

  private static final Check MARKERS =
      (access, caller) ->
          access.authorizeMarkers(caller)
              ? null
              : AccessDeniedException.of(caller, ALTER, ResourceType.CLUSTER);

  private RequestRules() {}

  static Rule of(AbstractRequest request) {
    return switch (request) {
      // Records
      case ProduceRequest r ->
          r.transactionalId() == null
              ? PRODUCE
              : needs(onTransaction(r.transactionalId())).eachTopic(topic(WRITE));
      case FetchRequest r -> r.isFromFollower() ? BROKER_FETCH : FETCH;
      case ListOffsetsRequest _, OffsetsForLeaderEpochRequest _ -> OPEN.eachTopic(topic(DESCRIBE));
      case DeleteRecordsRequest _ -> OPEN.eachTopic(topic(DELETE));
      case InitProducerIdRequest r ->
          needs(
              r.data().transactionalId() == null
                  ? PRODUCER_ID
                  : onTransaction(r.data().transactionalId()));

      // Transactions
      case AddPartitionsToTxnRequest r ->
          needs(onTransaction(r.data().v3AndBelowTransactionalId())).eachTopic(topic(WRITE));
      case AddOffsetsToTxnRequest r ->
          needs(onTransaction(r.data().transactionalId()).and(onGroup(READ, r.data().groupId())));
      case TxnOffsetCommitRequest r ->
          needs(onTransaction(r.data().transactionalId()).and(onGroup(READ, r.data().groupId())))
              .eachTopic(topic(READ));
      case EndTxnRequest r -> needs(onTransaction(r.data().transactionalId()));
      case WriteTxnMarkersRequest _ -> needs(MARKERS).eachTopic(topic(DESCRIBE));
      case ListTransactionsRequest _ -> OPEN.eachTransaction(LISTED_TRANSACTION);
      case DescribeTransactionsRequest _ -> OPEN.eachTransaction(DESCRIBED_TRANSACTION);
      case DescribeProducersRequest _ -> OPEN.eachTopic(topic(READ));

      // Topics
      case MetadataRequest _, DescribeTopicPartitionsRequest _ -> OPEN.eachTopic(topic(DESCRIBE));
      case CreateTopicsRequest _ -> OPEN.eachTopic(Access::authorizeCreate);
      case DeleteTopicsRequest _ -> OPEN.eachTopic(topic(DELETE).orOnCluster(DELETE));
      case CreatePartitionsRequest _ -> OPEN.eachTopic(topic(ALTER));

      // Members of groups
      case FindCoordinatorRequest _ ->
          OPEN.eachGroup(group(DESCRIBE)).eachTransaction(DESCRIBED_TRANSACTION);
      case JoinGroupRequest r -> needs(onGroup(READ, r.data().groupId()));
      case SyncGroupRequest r -> needs(onGroup(READ, r.data().groupId()));
      case HeartbeatRequest r -> needs(onGroup(READ, r.data().groupId()));
      case LeaveGroupRequest r -> needs(onGroup(READ, r.data().groupId()));
      case ConsumerGroupHeartbeatRequest r ->
          member(r.data().groupId(), GroupTopics.subscribed(r.data().subscribedTopicNames()));
      case StreamsGroupHeartbeatRequest r -> member(r.data().groupId(), GroupTopics.of(r.data()));

      // Share groups
      case ShareGroupHeartbeatRequest r ->
          member(r.data().groupId(), GroupTopics.subscribed(r.data().subscribedTopicNames()));
      case ShareFetchRequest r -> needs(onShareGroup(r.data().groupId())).eachTopic(topic(READ));
      case ShareAcknowledgeRequest r ->
          needs(onShareGroup(r.data().groupId())).eachTopic(topic(READ));
      case ShareGroupDescribeRequest _, DescribeShareGroupOffsetsRequest _ ->
          OPEN.eachGroup(group(DESCRIBE)).eachTopic(topic(DESCRIBE));
      case AlterShareGroupOffsetsRequest r ->
          needs(onGroup(READ, r.data().groupId())).eachTopic(topic(READ));
      case DeleteShareGroupOffsetsRequest r ->
          needs(onGroup(DELETE, r.data().groupId())).eachTopic(topic(READ));

      // Committed offsets
      case OffsetCommitRequest r -> needs(onGroup(READ, r.data().groupId())).eachTopic(topic(READ));
      case OffsetDeleteRequest r ->
          needs(onGroup(DELETE, r.data().groupId())).eachTopic(topic(READ));
      case OffsetFetchRequest _ -> OPEN.eachGroup(group(DESCRIBE)).eachTopic(topic(DESCRIBE));

      // Groups
      case ListGroupsRequest _ -> OPEN.eachGroup(LISTED_GROUP.orOnCluster(DESCRIBE));
      case DescribeGroupsRequest _ -> OPEN.eachGroup(group(DESCRIBE));
      case ConsumerGroupDescribeRequest _, StreamsGroupDescribeRequest _ ->
          OPEN.eachGroup(group(DESCRIBE)).eachTopic(topic(DESCRIBE));
      case DeleteGroupsRequest _ -> OPEN.eachGroup(group(DELETE));

      // Configs: each resource has its rule in ConfigRules.
      case DescribeConfigsRequest _, AlterConfigsRequest _, IncrementalAlterConfigsRequest _ ->
          OPEN;

      // The cluster
      case ApiVersionsRequest _, DescribeClusterRequest _ -> OPEN;
      case DescribeQuorumRequest _,
          DescribeLogDirsRequest _,
          ListPartitionReassignmentsRequest _,
          DescribeAclsRequest _,
          DescribeUserScramCredentialsRequest _ ->
          needs(onCluster(DESCRIBE));
      case AddRaftVoterRequest _,
          UnregisterBrokerRequest _,
          AlterPartitionReassignmentsRequest _,
          ElectLeadersRequest _,
          CreateAclsRequest _,
          DeleteAclsRequest _,
          AlterUserScramCredentialsRequest _ ->
          needs(onCluster(ALTER));
      case ListConfigResourcesRequest _, DescribeClientQuotasRequest _ ->
          needs(onCluster(DESCRIBE_CONFIGS));
      case AlterClientQuotasRequest _ -> needs(onCluster(ALTER_CONFIGS));
      default -> Rule.MISSING;
    };
  }

  private static ItemCheck topic(AclOperation operation) {
    return ItemCheck.of(operation, ResourceType.TOPIC);
  }

  private static ItemCheck group(AclOperation operation) {
    return ItemCheck.of(operation, ResourceType.GROUP);
  }

  private static Check onGroup(AclOperation operation, String group) {
    return Check.of(operation, Resource.group(group));
  }

  /// A request without a group id is refused as invalid.
  private static Check onShareGroup(@Nullable String group) {
    return group == null ? Check.OPEN : onGroup(READ, group);
  }

  private static Rule member(String group, Set<String> topics) {
    return needs(onGroup(READ, group).and(onAll(DESCRIBE, ResourceType.TOPIC, topics)));
  }

  private static Check onTransaction(String id) {
    return Check.of(WRITE, Resource.transactionalId(id));
  }
}
