package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.limits.Limit;
import io.floe.gateway.GatewayFixture;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The limits of the group coordinator refuse requests, and are reported.
final class GroupLimitsTest {
  private static final int PARTITIONS = 600;

  private static GatewayFixture fixture;

  @BeforeAll
  static void start() throws Exception {
    fixture =
        GatewayFixture.start(
            "", "partitions = 1, kafka.group { max.size = 1, streams.max.size = 1 }");
    fixture.log.create("t", PARTITIONS, Map.of());
    fixture.groups.ensureTopic().get();
    while (commit("first", 1) != Errors.NONE) {
      Thread.sleep(5);
    }
  }

  @AfterAll
  static void stop() throws IOException {
    fixture.close();
  }

  private static Errors call(int version, ApiMessage request) throws IOException {
    try (RawClient client = new RawClient(fixture.port())) {
      client.send(ApiKeys.forId(request.apiKey()), version, request);
      return client.receive().errorCounts().keySet().iterator().next();
    }
  }

  private static Errors commit(String group, int partitions) throws IOException {
    var topic = new OffsetCommitRequestTopic().setName("t");
    IntStream.range(0, partitions)
        .forEach(
            i -> topic.partitions().add(new OffsetCommitRequestPartition().setPartitionIndex(i)));
    return call(8, new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)));
  }

  @Test
  void refusesACommitThatIsTooLargeToReplicateAndTakesTheNext() throws IOException {
    // Each stored offset repeats the group's name.
    String group = "g".repeat(30_000);
    assertThat(commit(group, PARTITIONS)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    assertThat(fixture.log.limitsReached()).contains(Limit.GROUP_WRITE_BYTES);
    assertThat(commit(group, 50)).isEqualTo(Errors.NONE);
  }

  @Test
  void reportsASessionTimeoutAboveTheMaximum() throws IOException {
    var join = (JoinGroupRequestData) GroupBodies.join("patient", "");
    assertThat(call(3, join.setSessionTimeoutMs(Integer.MAX_VALUE)))
        .isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
    assertThat(fixture.log.limitsReached()).contains(Limit.SESSION_TIMEOUT_MAX);
  }

  @Test
  void reportsAFullClassicGroup() throws IOException {
    var join = (JoinGroupRequestData) GroupBodies.join("classic", "");
    assertThat(call(3, join.setSessionTimeoutMs(600_000))).isEqualTo(Errors.NONE);
    assertThat(call(3, join)).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    assertThat(fixture.log.limitsReached()).contains(Limit.CLASSIC_GROUP_SIZE);
  }

  @Test
  void reportsAFullStreamsGroup() throws IOException {
    assertThat(call(0, GroupBodies.streamsHeartbeat("streams"))).isEqualTo(Errors.NONE);
    assertThat(call(0, GroupBodies.streamsHeartbeat("streams")))
        .isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    assertThat(fixture.log.limitsReached()).contains(Limit.STREAMS_GROUP_SIZE);
  }
}
