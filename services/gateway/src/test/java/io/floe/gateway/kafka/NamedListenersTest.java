package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.NodeId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 7 serves a default listener and OUTSIDE. Node 8 writes topic `t`.
final class NamedListenersTest {
  private static final NodeId OTHER = new NodeId(8);

  private final GatewayLog log = new GatewayLog();
  private KafkaGateway gateway;
  private RawClient inside;
  private RawClient outside;
  private int outsidePort;
  private Uuid topic;

  @BeforeEach
  void start() throws IOException {
    GatewaySettings settings =
        GatewayFixture.settings("connections-max = 2, listeners.outside.listen-port = 0");
    ListenSocket first = ListenSocket.bind(settings);
    ListenSocket second = ListenSocket.bind(settings, settings.listeners().getLast());
    log.register(GatewayLog.NODE, "inside-7", 9092);
    ConsumerGroups groups = ConsumerGroups.start(log, GatewayFixture.groupSettings(""));
    gateway = KafkaGateway.start(log, settings, groups, first, second);
    topic = Topology.uuid(log.create("t", 1, Map.of()).id());
    outsidePort = second.address().getPort();
    inside = new RawClient(first.address().getPort());
    outside = new RawClient(outsidePort);
  }

  @AfterEach
  void stop() throws IOException {
    inside.close();
    outside.close();
    gateway.close();
    log.close();
  }

  private void advertiseOutside(NodeId id) {
    NodeRecord node = Objects.requireNonNull(log.metadata().node(id));
    KafkaEndpoint endpoint = new KafkaEndpoint("OUTSIDE", "outside-" + id, 30_000 + id.value());
    log.apply(new MetadataCommand.RegisterNode(node.withNamedListeners(List.of(endpoint))));
  }

  private void moveToOther() {
    log.register(OTHER, "inside-8", 9092);
    log.handOver("t", 0, OTHER, Duration.ZERO);
  }

  private static MetadataResponseData metadata(RawClient client, int version) throws IOException {
    return client.call(ApiKeys.METADATA, version, Requests.metadata("t"));
  }

  private static MetadataResponsePartition partition(RawClient client, int version)
      throws IOException {
    return metadata(client, version).topics().find("t").partitions().getFirst();
  }

  private static DescribeClusterResponseData cluster(RawClient client) throws IOException {
    return client.call(ApiKeys.DESCRIBE_CLUSTER, 1, Requests.describeCluster());
  }

  private ProduceResponseData produce(RawClient client) throws IOException {
    return client.call(
        ApiKeys.PRODUCE, 13, Requests.produce("t", topic, 0, -1, RawClient.batch("a")));
  }

  private FetchResponseData fetch(RawClient client) throws IOException {
    return client.call(ApiKeys.FETCH, 16, Requests.fetch("t", topic, 0));
  }

  private static FindCoordinatorResponseData coordinator(RawClient client) throws IOException {
    return client.call(ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey("g"));
  }

  @Test
  void tellsEachClientTheAddressesOfItsListener() throws IOException {
    moveToOther();
    advertiseOutside(GatewayLog.NODE);
    advertiseOutside(OTHER);

    Map<String, RawClient> clients = Map.of("inside-", inside, "outside-", outside);
    for (Map.Entry<String, RawClient> side : clients.entrySet()) {
      RawClient client = side.getValue();
      String host = side.getKey() + 8;
      int port = client == inside ? 9092 : 30_008;
      assertThat(
              List.<Object>of(
                  metadata(client, 12).brokers().find(8),
                  cluster(client).brokers().find(8),
                  produce(client).nodeEndpoints().find(8),
                  fetch(client).nodeEndpoints().find(8)))
          .allSatisfy(
              node -> assertThat(node).extracting("host", "port").containsExactly(host, port));
      assertThat(partition(client, 12).leaderId()).isEqualTo(8);
    }
  }

  @Test
  void aNodeWithoutTheListenerIsHiddenAsInKafka() throws IOException {
    moveToOther();
    advertiseOutside(GatewayLog.NODE);

    assertThat(metadata(outside, 12).brokers()).extracting("nodeId").containsExactly(7);
    assertThat(cluster(outside).brokers()).extracting("brokerId").containsExactly(7);
    MetadataResponsePartition partition = partition(outside, 6);
    assertThat(partition.errorCode()).isEqualTo(Errors.LISTENER_NOT_FOUND.code());
    assertThat(partition.leaderId()).isEqualTo(-1);
    assertThat(partition.offlineReplicas()).containsExactly(8);
    assertThat(partition(outside, 5).errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
    DescribeTopicPartitionsResponseData page =
        outside.call(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, Requests.describePartitions(1, "t"));
    assertThat(page.topics().find("t").partitions().getFirst().leaderId()).isEqualTo(-1);
    assertThat(produce(outside).nodeEndpoints()).isEmpty();
    assertThat(fetch(outside).nodeEndpoints()).isEmpty();
    assertThat(partition(inside, 12).leaderId()).isEqualTo(8);
  }

  @Test
  void findsACoordinatorOnlyThroughAListenerThatItHas() throws IOException {
    assertThat(coordinator(inside).host()).isEqualTo("inside-7");
    assertThat(coordinator(outside).errorCode()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());

    advertiseOutside(GatewayLog.NODE);
    assertThat(coordinator(outside))
        .extracting("host", "port")
        .containsExactly("outside-7", 30_007);
  }

  @Test
  void listenersShareTheConnectionLimitAndAppearInTheBrokerConfigs() throws IOException {
    advertiseOutside(GatewayLog.NODE);
    metadata(inside, 12);
    DescribeConfigsResponseData configs =
        outside.call(ApiKeys.DESCRIBE_CONFIGS, 4, Requests.describeConfigs(4, 4, "7"));

    assertThat(configs.results().getFirst().configs())
        .map(config -> config.name() + "=" + config.value())
        .contains(
            "listeners=PLAINTEXT://127.0.0.1:0,OUTSIDE://127.0.0.1:0",
            "advertised.listeners=PLAINTEXT://inside-7:9092,OUTSIDE://outside-7:30007",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT");
    try (RawClient third = new RawClient(outsidePort)) {
      assertThat(third.isClosedByPeer()).isTrue();
    }
  }
}
