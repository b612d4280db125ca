package io.floe.gateway.kafka.share;

import io.floe.api.log.Log;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.ShareException;
import io.floe.api.share.ShareFetch;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.PartitionId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.share.AcquiredRange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds the response to one ShareFetch or ShareAcknowledge request.
///
/// Thread-safety: none.
final class ShareResponses {
  private static final Logger LOG = LoggerFactory.getLogger(ShareResponses.class);

  private final Log log;
  private final String listener;
  private final Map<Integer, NodeRecord> leaders = new TreeMap<>();

  private record Leader(int id, int epoch) {
    static final Leader UNKNOWN = new Leader(-1, -1);
  }

  ShareResponses(Log log, String listener) {
    this.log = log;
    this.listener = listener;
  }

  /// Kafka's error for a failure of the node API.
  static ApiError errorOf(Throwable failure) {
    ApiError denial = KafkaErrors.denial(failure);
    Throwable cause = Errors.maybeUnwrapException(failure);
    if (denial != null) {
      return denial;
    }
    if (cause instanceof ShareException refusal) {
      return new ApiError(KafkaErrors.of(refusal.error()), refusal.getMessage());
    }
    if (!(cause instanceof ApiException)) {
      LOG.atError().setCause(cause).log("a request of a share consumer failed");
    }
    return ApiError.fromThrowable(cause);
  }

  private ApiError errorOf(PartitionId partition, @Nullable Throwable failure) {
    if (failure == null) {
      return ApiError.NONE;
    }
    return log.metadata().topic(partition.topic()) == null
        ? new ApiError(Errors.UNKNOWN_TOPIC_ID)
        : errorOf(failure);
  }

  /// Where the client should go after an error.
  private Leader leaderAfter(PartitionId partition, ApiError error) {
    if (error.error() != Errors.NOT_LEADER_OR_FOLLOWER) {
      return Leader.UNKNOWN;
    }
    Partitions.Lookup.NotServed lookup = new Partitions(log).notLeader(log.metadata(), partition);
    NodeRecord leader = lookup.leader();
    if (leader == null || leader.kafkaEndpoint(listener) == null) {
      return Leader.UNKNOWN;
    }
    leaders.put(leader.id().value(), leader);
    return new Leader(leader.id().value(), lookup.leaderEpoch());
  }

  private KafkaEndpoint endpoint(NodeRecord node) {
    return Objects.requireNonNull(node.kafkaEndpoint(listener));
  }

  /// The response to a fetch.
  ///
  /// @param named partitions to list even if there is nothing to say about them
  /// @param acknowledged the failure of each partition's acknowledgements, if any
  ShareFetchResponse fetch(
      Collection<PartitionId> named,
      ShareFetch.Result fetched,
      Map<PartitionId, Optional<Throwable>> acknowledged,
      int lockMillis) {
    Set<PartitionId> listed = new LinkedHashSet<>(named);
    listed.addAll(fetched.records().keySet());
    listed.addAll(fetched.failures().keySet());
    listed.addAll(acknowledged.keySet());
    LinkedHashMap<TopicIdPartition, ShareFetchResponseData.PartitionData> partitions =
        new LinkedHashMap<>();
    for (PartitionId id : listed) {
      ApiError error = errorOf(id, fetched.failures().get(id));
      if (error.is(Errors.INVALID_REQUEST)) {
        // The topic cannot be a queue now. Clients do not expect that code for a partition; after
        // this one they log a warning, keep reading the others and try again.
        error = new ApiError(Errors.UNKNOWN_SERVER_ERROR, error.message());
      }
      ApiError ofAcknowledgement =
          errorOf(id, acknowledged.getOrDefault(id, Optional.empty()).orElse(null));
      var data =
          new ShareFetchResponseData.PartitionData()
              .setErrorCode(error.error().code())
              .setErrorMessage(error.message())
              .setAcknowledgeErrorCode(ofAcknowledgement.error().code())
              .setAcknowledgeErrorMessage(ofAcknowledgement.message());
      Leader leader = leaderAfter(id, error);
      data.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
      AcquiredRecords records = fetched.records().get(id);
      if (records != null) {
        data.setRecords(MemoryRecords.readableRecords(records.batches()));
        for (AcquiredRange range : records.ranges()) {
          data.acquiredRecords()
              .add(
                  new ShareFetchResponseData.AcquiredRecords()
                      .setFirstOffset(range.firstOffset())
                      .setLastOffset(range.lastOffset())
                      .setDeliveryCount((short) range.deliveryCount()));
        }
      }
      partitions.put(new TopicIdPartition(Topology.uuid(id.topic()), id.index(), null), data);
    }
    return ShareFetchResponse.of(Errors.NONE, 0, partitions, nodes(), lockMillis);
  }

  ShareAcknowledgeResponse acknowledge(
      Map<PartitionId, Optional<Throwable>> acknowledged, int lockMillis) {
    LinkedHashMap<TopicIdPartition, ShareAcknowledgeResponseData.PartitionData> partitions =
        new LinkedHashMap<>();
    acknowledged.forEach(
        (id, failure) -> {
          ApiError error = errorOf(id, failure.orElse(null));
          var data =
              new ShareAcknowledgeResponseData.PartitionData()
                  .setPartitionIndex(id.index())
                  .setErrorCode(error.error().code())
                  .setErrorMessage(error.message());
          Leader leader = leaderAfter(id, error);
          data.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
          partitions.put(new TopicIdPartition(Topology.uuid(id.topic()), id.index(), null), data);
        });
    return ShareAcknowledgeResponse.of(Errors.NONE, 0, partitions, nodes(), lockMillis);
  }

  private List<Node> nodes() {
    return leaders.values().stream()
        .map(node -> new Node(node.id().value(), endpoint(node).host(), endpoint(node).port()))
        .toList();
  }
}
