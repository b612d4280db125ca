package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;

/// Requests of share groups for the topic `t`.
final class ShareBodies {
  static final String WORKERS = "workers";

  private ShareBodies() {}

  /// Joins [#WORKERS], and waits until the member has its partition.
  static void join(RawClient client) {
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .until(
            () ->
                client.<ShareGroupHeartbeatResponseData>call(
                    ApiKeys.SHARE_GROUP_HEARTBEAT, 1, heartbeat(WORKERS)),
            answer ->
                answer.assignment() != null && !answer.assignment().topicPartitions().isEmpty());
  }

  /// Gives an empty group an offset.
  static void start(RawClient client, String group, String topic, long offset) throws IOException {
    client.send(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, alter(group, topic, offset));
    assertThat(AuthorizingGateway.errors(client.receive())).isEmpty();
  }

  static ShareGroupHeartbeatRequestData heartbeat(String group) {
    return new ShareGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId("member")
        .setSubscribedTopicNames(List.of("t"));
  }

  static ShareGroupDescribeRequestData describe(String group) {
    return new ShareGroupDescribeRequestData().setGroupIds(List.of(group));
  }

  static ShareFetchRequestData fetch(String group, String member, int epoch, Uuid topic) {
    var partitions = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
    partitions.partitions().add(new ShareFetchRequestData.FetchPartition());
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setShareSessionEpoch(epoch)
            .setMaxRecords(100)
            .setMaxWaitMs(epoch == 0 ? 0 : 30_000);
    request.topics().add(partitions);
    return request;
  }

  static ShareAcknowledgeRequestData acknowledge(
      String group, String member, int epoch, Uuid topic, AcknowledgementBatch... batches) {
    var partitions = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic);
    partitions
        .partitions()
        .add(
            new ShareAcknowledgeRequestData.AcknowledgePartition()
                .setAcknowledgementBatches(List.of(batches)));
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setShareSessionEpoch(epoch);
    request.topics().add(partitions);
    return request;
  }

  static AcknowledgementBatch batch(long first, long last, Integer... types) {
    return new AcknowledgementBatch()
        .setFirstOffset(first)
        .setLastOffset(last)
        .setAcknowledgeTypes(Stream.of(types).map(Integer::byteValue).toList());
  }

  static DescribeShareGroupOffsetsRequestData offsets(String group) {
    var topic =
        new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
            .setTopicName("t")
            .setPartitions(List.of(0));
    return new DescribeShareGroupOffsetsRequestData()
        .setGroups(
            List.of(
                new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                    .setGroupId(group)
                    .setTopics(List.of(topic))));
  }

  static AlterShareGroupOffsetsRequestData alter(String group, String topic, long offset) {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                .setTopicName(topic)
                .setPartitions(
                    List.of(
                        new AlterShareGroupOffsetsRequestData
                                .AlterShareGroupOffsetsRequestPartition()
                            .setStartOffset(offset))));
    return request;
  }

  static DeleteShareGroupOffsetsRequestData delete(String group) {
    return new DeleteShareGroupOffsetsRequestData()
        .setGroupId(group)
        .setTopics(
            List.of(
                new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                    .setTopicName("t")));
  }
}
