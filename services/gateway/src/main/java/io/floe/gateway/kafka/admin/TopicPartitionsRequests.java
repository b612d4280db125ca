package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.AuthorizedOperations;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;

/// DescribeTopicPartitions: topics in name order, page by page.
///
/// Thread-safety: stateless.
public final class TopicPartitionsRequests {
  /// Partitions of one page at most, as in Kafka (max.request.partition.size.limit).
  private static final int PAGE_PARTITIONS_MAX = 2_000;

  private final MetadataView log;
  private final Admin admin;

  public TopicPartitionsRequests(MetadataView log, Admin admin) {
    this.log = log;
    this.admin = admin;
  }

  public void describe(Call<DescribeTopicPartitionsRequest> call) {
    DescribeTopicPartitionsRequestData wanted = call.request().data();
    DescribeTopicPartitionsRequestData.Cursor cursor = wanted.cursor();
    if (cursor != null && cursor.partitionIndex() < 0) {
      call.refuse(
          Errors.INVALID_REQUEST.exception(
              "cursor partition " + cursor.partitionIndex() + " is negative"));
      return;
    }
    call.answerInTurn(() -> new DescribeTopicPartitionsResponse(page(call, wanted)));
  }

  private DescribeTopicPartitionsResponseData page(
      Call<?> call, DescribeTopicPartitionsRequestData wanted) {
    DescribeTopicPartitionsRequestData.Cursor cursor = wanted.cursor();
    MetadataState state = log.metadata();
    TreeSet<String> names = new TreeSet<>();
    if (wanted.topics().isEmpty()) {
      // Before paging, or the cursor could name a hidden topic.
      state.topics().forEach(topic -> names.add(topic.name()));
      names.removeIf(name -> !call.rights().seesTopic(name));
    } else {
      for (TopicRequest topic : wanted.topics()) {
        names.add(topic.name());
      }
    }
    DescribeTopicPartitionsResponseData page = new DescribeTopicPartitionsResponseData();
    int room = Math.clamp(wanted.responsePartitionLimit(), 1, PAGE_PARTITIONS_MAX);
    for (String name : cursor == null ? names : names.tailSet(cursor.topicName())) {
      if (room == 0) {
        page.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(0));
        break;
      }
      if (!wanted.topics().isEmpty() && !call.rights().mayUseTopic(name)) {
        page.topics()
            .add(
                new DescribeTopicPartitionsResponseTopic()
                    .setName(name)
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        continue;
      }
      boolean isResumed = cursor != null && name.equals(cursor.topicName());
      room -= add(call, page, state, name, isResumed ? cursor.partitionIndex() : 0, room);
      if (page.nextCursor() != null) {
        break;
      }
    }
    return page;
  }

  /// Adds a topic as far as there is room; returns how many partitions it took.
  private int add(
      Call<?> call,
      DescribeTopicPartitionsResponseData page,
      MetadataState state,
      String name,
      int firstPartition,
      int room) {
    TopicRecord topic = state.topic(name);
    DescribeTopicPartitionsResponseTopic described =
        new DescribeTopicPartitionsResponseTopic().setName(name);
    page.topics().add(described);

    if (topic == null) {
      Errors error =
          TopicNames.problem(name) == null
              ? Errors.UNKNOWN_TOPIC_OR_PARTITION
              : Errors.INVALID_TOPIC_EXCEPTION;
      described.setErrorCode(error.code());
      return 0;
    }
    described
        .setTopicId(Topology.uuid(topic.id()))
        .setTopicAuthorizedOperations(AuthorizedOperations.onTopic(call.rights(), name))
        .setIsInternal(topic.isInternal());
    int end = (int) Math.min(topic.partitions().size(), (long) firstPartition + room);
    for (int index = firstPartition; index < end; index++) {
      described.partitions().add(describe(call, state, topic, topic.partitions().get(index)));
    }
    if (end < topic.partitions().size()) {
      page.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(end));
    }
    return Math.max(0, end - firstPartition);
  }

  private DescribeTopicPartitionsResponsePartition describe(
      Call<?> call, MetadataState state, TopicRecord topic, PartitionRecord partition) {
    NodeRecord leader = Topology.leader(log, state, partition);
    if (leader != null && !leader.hasListener(call.listener())) {
      leader = null;
    }
    Topology.Replicas replicas =
        Topology.Replicas.of(call.caller(), log, admin, state, topic, partition)
            .through(call.listener(), state);
    return new DescribeTopicPartitionsResponsePartition()
        .setErrorCode(leader == null ? Errors.LEADER_NOT_AVAILABLE.code() : Errors.NONE.code())
        .setPartitionIndex(partition.index())
        .setLeaderId(leader == null ? Topology.NO_LEADER : leader.id().value())
        .setLeaderEpoch(partition.last().epoch())
        .setReplicaNodes(replicas.all())
        .setIsrNodes(replicas.inSync())
        .setOfflineReplicas(replicas.offline())
        // Java's admin client fails on null, although the protocol allows it.
        .setEligibleLeaderReplicas(List.of())
        .setLastKnownElr(List.of());
  }
}
