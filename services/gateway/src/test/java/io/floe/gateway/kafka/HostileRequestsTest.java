package io.floe.gateway.kafka;

import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.limits.Limit;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests that no proper client sends: each has a proper answer or ends its connection, and the
/// gateway goes on.
final class HostileRequestsTest {
  private static final int[] INDEXES = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 3};

  private GatewayFixture fixture;
  private RawClient client;
  private Uuid id;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start("other-request-bytes-max = 1MiB");
    id = Topology.uuid(fixture.log.create("t", 3, Map.of("max.message.bytes", "4000000")).id());
    client = new RawClient(fixture.port());
  }

  @AfterEach
  void stop() throws Exception {
    client.call(ApiKeys.METADATA, 12, Requests.metadata("t"));
    client.close();
    fixture.close();
  }

  @Test
  void knowsNoPartitionOfAnImpossibleIndex() throws Exception {
    for (int index : INDEXES) {
      ProduceResponseData produced =
          client.call(
              ApiKeys.PRODUCE, 13, Requests.produce("t", id, index, -1, RawClient.batch("a")));
      assertUnknown(produced.responses().iterator().next().partitionResponses().get(0).errorCode());
      FetchRequestData fetch = Requests.fetch("t", id, 0);
      fetch.topics().get(0).setPartitions(List.of(Requests.fetchPartition(index, 0)));
      FetchResponseData fetched = client.call(ApiKeys.FETCH, 17, fetch);
      assertUnknown(fetched.responses().get(0).partitions().get(0).errorCode());
      var list = Requests.listOffsets("t", -1);
      list.topics().get(0).partitions().get(0).setPartitionIndex(index);
      ListOffsetsResponseData listed = client.call(ApiKeys.LIST_OFFSETS, 7, list);
      assertUnknown(listed.topics().get(0).partitions().get(0).errorCode());
      var ends = Requests.epochEnd("t", 1);
      ends.topics().iterator().next().partitions().get(0).setPartition(index);
      OffsetForLeaderEpochResponseData ended =
          client.call(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4, ends);
      assertUnknown(ended.topics().iterator().next().partitions().get(0).errorCode());
      ElectLeadersRequestData elect = AdminRequests.electLeaders(2, 0, "t");
      elect.topicPartitions().iterator().next().setPartitions(List.of(index, index));
      ElectLeadersResponseData elected = client.call(ApiKeys.ELECT_LEADERS, 2, elect);
      assertThat(elected.replicaElectionResults().get(0).partitionResult()).hasSize(1);
      assertUnknown(elected.replicaElectionResults().get(0).partitionResult().get(0).errorCode());
      DescribeLogDirsResponseData dirs =
          client.call(ApiKeys.DESCRIBE_LOG_DIRS, 4, AdminRequests.logDirs("t", index));
      assertThat(dirs.results().get(0).topics()).isEmpty();
    }
  }

  private static void assertUnknown(short error) {
    assertThat(Errors.forCode(error)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void readsNothingFromImpossibleOffsets() throws Exception {
    for (long offset : new long[] {-1, Long.MIN_VALUE, Long.MAX_VALUE}) {
      FetchResponseData fetched =
          client.call(
              ApiKeys.FETCH,
              17,
              Requests.fetch("t", id, offset)
                  .setMinBytes(Integer.MIN_VALUE)
                  .setMaxWaitMs(Integer.MIN_VALUE)
                  .setMaxBytes(Integer.MIN_VALUE));
      assertThat(Errors.forCode(fetched.responses().get(0).partitions().get(0).errorCode()))
          .isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }
    for (long time : new long[] {-77, Long.MIN_VALUE, Long.MAX_VALUE}) {
      ListOffsetsResponseData listed =
          client.call(ApiKeys.LIST_OFFSETS, 10, Requests.listOffsets("t", time));
      var answer = listed.topics().get(0).partitions().get(0);
      assertThat(answer.offset()).isEqualTo(-1);
      assertThat(Errors.forCode(answer.errorCode()))
          .isEqualTo(time < 0 ? Errors.UNSUPPORTED_VERSION : Errors.NONE);
    }
  }

  @Test
  void answersATopicThatIsNamedOftenOnce() throws Exception {
    MetadataRequestData request = new MetadataRequestData();
    for (int i = 0; i < 10_000; i++) {
      request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName("t"));
      request
          .topics()
          .add(new MetadataRequestData.MetadataRequestTopic().setName(null).setTopicId(id));
    }
    MetadataResponseData answer = client.call(ApiKeys.METADATA, 12, request);
    assertThat(answer.topics()).as("by name and by id").hasSize(2);
    DescribeConfigsRequestData configs = new DescribeConfigsRequestData();
    for (int i = 0; i < 10_000; i++) {
      configs
          .resources()
          .add(
              new DescribeConfigsRequestData.DescribeConfigsResource()
                  .setResourceType((byte) 2)
                  .setResourceName("t")
                  .setConfigurationKeys(null));
    }
    DescribeConfigsResponseData described = client.call(ApiKeys.DESCRIBE_CONFIGS, 4, configs);
    assertThat(described.results()).hasSize(1);
    DescribeTopicPartitionsRequestData pages =
        new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(Integer.MAX_VALUE);
    for (int i = 0; i < 10_000; i++) {
      pages.topics().add(new DescribeTopicPartitionsRequestData.TopicRequest().setName("t"));
    }
    DescribeTopicPartitionsResponseData page =
        client.call(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, pages);
    assertThat(page.topics()).hasSize(1);
  }

  @Test
  void answersAPartitionThatIsFetchedOftenOnce() throws Exception {
    client.call(ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, RawClient.batch("a")));
    FetchRequestData fetch = Requests.fetch("t", id, 0);
    List<FetchRequestData.FetchPartition> many = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      many.add(Requests.fetchPartition(0, 0));
    }
    fetch.topics().get(0).setPartitions(many);
    FetchResponseData fetched = client.call(ApiKeys.FETCH, 17, fetch);
    assertThat(fetched.responses().get(0).partitions()).hasSize(1);
  }

  @Test
  void fetchesThousandsOfPartitionsThatDoNotExist() throws Exception {
    FetchRequestData fetch = Requests.fetch("t", id, 0).setSessionEpoch(0).setMaxWaitMs(20_000);
    List<FetchRequestData.FetchPartition> many = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      many.add(Requests.fetchPartition(i, 0));
    }
    fetch.topics().get(0).setPartitions(many);
    FetchResponseData fetched = client.call(ApiKeys.FETCH, 17, fetch);
    assertThat(fetched.responses().get(0).partitions()).hasSize(20_000);
    assertThat(fetched.sessionId()).isPositive();
    FetchRequestData close =
        new FetchRequestData().setSessionId(fetched.sessionId()).setSessionEpoch(-1);
    assertThat(this.<FetchResponseData>call(ApiKeys.FETCH, 17, close).errorCode()).isZero();
  }

  @SuppressWarnings("TypeParameterUnusedInFormals")
  private <R extends ApiMessage> R call(ApiKeys api, int version, ApiMessage data)
      throws Exception {
    return client.call(api, version, data);
  }

  @Test
  void hangsUpOnALargeRequestThatCarriesNoRecords() throws Exception {
    MetadataRequestData request = new MetadataRequestData();
    for (int i = 0; i < 100_000; i++) {
      request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName("0123456789"));
    }
    try (RawClient hostile = new RawClient(fixture.port())) {
      hostile.sendSilent(ApiKeys.METADATA, 12, request);
      assertThat(hostile.isClosedByPeer()).isTrue();
    }
    // Records may be as large as ever.
    ProduceResponseData produced =
        client.call(
            ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, RawClient.batchAt(1, 60_000)));
    assertThat(produced.responses().iterator().next().partitionResponses().get(0).errorCode())
        .isZero();
  }

  /// Kafka's parser would be busy with them for days, and with it the connections of its thread.
  @Test
  void hangsUpOnARequestThatRepeatsATopicWithoutEnd() throws Exception {
    int count = 300_000;
    byte[] head =
        RawClient.bytes(
            new RequestHeader(ApiKeys.PRODUCE, (short) 12, "raw", 1),
            new ProduceRequestData().setAcks((short) 1));
    ByteBufferAccessor frame =
        new ByteBufferAccessor(ByteBuffer.allocate(head.length + 10 + 3 * count));
    // Instead of no topics and no tagged fields:
    frame.writeByteArray(Arrays.copyOf(head, head.length - 2));
    frame.writeUnsignedVarint(count + 1);
    for (int i = 0; i < count; i++) {
      frame.writeUnsignedVarint(1); // A name of no length,
      frame.writeUnsignedVarint(1); // no partitions,
      frame.writeUnsignedVarint(0); // no tagged fields.
    }
    frame.writeUnsignedVarint(0);
    frame.flip();
    try (RawClient hostile = new RawClient(fixture.port())) {
      hostile.sendFrame(Utils.toArray(frame.buffer()));
      assertThat(hostile.isClosedByPeer()).isTrue();
    }
    assertThat(fixture.log.limitsReached()).containsExactly(Limit.KAFKA_REQUEST_ITEMS);
  }

  @Test
  void knowsTheRequestsWhoseItemsAreHashed() {
    assertThat(RequestItems.HASHED)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(ApiKeys.values())
                .filter(ApiKeys::hasValidVersion)
                .filter(HostileRequestsTest::isHashed)
                .toList());
  }

  private static boolean isHashed(ApiKeys api) {
    return Stream.of(api.messageType.newRequest().getClass().getDeclaredClasses())
        .anyMatch(ImplicitLinkedHashCollection.class::isAssignableFrom);
  }

  /// Bytes of proper requests, flipped, cut and stretched.
  @Test
  void survivesRequestsWithFlippedBytes() throws Exception {
    SplittableRandom random = new SplittableRandom(11);
    List<byte[]> proper = new ArrayList<>();
    for (ApiKeys api : SupportedApis.all()) {
      ApiMessage data = sample(api);
      if (data != null) {
        short version = SupportedApis.newest(api);
        proper.add(RawClient.bytes(new RequestHeader(api, version, "raw", 1), data));
      }
    }
    assertThat(proper.size()).isGreaterThan(15);
    for (int i = 0; i < 600; i++) {
      byte[] bytes = proper.get(random.nextInt(proper.size())).clone();
      for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
        // Not the API: some change the cluster.
        bytes[2 + random.nextInt(bytes.length - 2)] = (byte) random.nextInt(256);
      }
      ByteBuffer cut = ByteBuffer.wrap(bytes, 0, Math.max(8, random.nextInt(bytes.length + 1)));
      byte[] frame = new byte[random.nextBoolean() ? bytes.length : cut.remaining()];
      System.arraycopy(bytes, 0, frame, 0, frame.length);
      try (RawClient hostile = new RawClient(fixture.port())) {
        hostile.sendFrame(frame);
      }
    }
    eventually(() -> fixture.gateway.connections() <= 1);
    eventually(() -> fixture.gateway.requestMemoryUsed() == 0);
    eventually(() -> fixture.log.openSlices() == 0);
  }

  private @Nullable ApiMessage sample(ApiKeys api) {
    return switch (api) {
      case PRODUCE -> Requests.produce("t", id, -1, RawClient.batch("x"));
      case FETCH -> Requests.fetch("t", id, 0).setSessionEpoch(0);
      case LIST_OFFSETS -> Requests.listOffsets("t", -1);
      case METADATA -> Requests.metadata("t");
      case API_VERSIONS -> Requests.apiVersions();
      case OFFSET_FOR_LEADER_EPOCH -> Requests.epochEnd("t", 1);
      case DESCRIBE_CONFIGS -> Requests.describeConfigs(4, 2, "t");
      case DESCRIBE_CLUSTER -> Requests.describeCluster();
      case DESCRIBE_TOPIC_PARTITIONS -> Requests.describePartitions(10, "t");
      case DESCRIBE_LOG_DIRS -> AdminRequests.logDirs("t", 0);
      case ELECT_LEADERS -> AdminRequests.electLeaders(2, 0, "t");
      case LIST_PARTITION_REASSIGNMENTS -> AdminRequests.listReassignments("t", 0);
      case LIST_CONFIG_RESOURCES -> AdminRequests.listConfigResources(1, 2);
      case DESCRIBE_ACLS -> AdminRequests.describeAcls();
      case CREATE_ACLS -> AdminRequests.createAcls();
      case DELETE_ACLS -> AdminRequests.deleteAcls();
      case DESCRIBE_CLIENT_QUOTAS -> AdminRequests.describeQuotas();
      case ALTER_CLIENT_QUOTAS -> AdminRequests.alterQuotas();
      case DESCRIBE_USER_SCRAM_CREDENTIALS -> AdminRequests.describeScram("a");
      case ALTER_USER_SCRAM_CREDENTIALS -> AdminRequests.setScram("a");
      default -> null;
    };
  }
}
