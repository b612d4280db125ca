package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.RawClient.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a listener with `silent-node-action = rebootstrap` sends. `ClientStateTest` has the rules.
final class SilentNodeTest {
  private static final String JAVA = "apache-kafka-java";
  private static final NodeId LOST = new NodeId(8);

  private GatewayFixture fixture;
  private Uuid id;

  @BeforeEach
  void start() throws IOException {
    fixture = GatewayFixture.start("silent-node-action = rebootstrap");
    id = Topology.uuid(fixture.log.create("t", 1, Map.of()).id());
    fixture.log.register(LOST, "lost.example", 9093);
    fixture.log.register(new NodeId(9), "third.example", 9094);
  }

  @AfterEach
  void stop() {
    fixture.close();
  }

  /// A client's connection to a broker.
  private RawClient connect(String software) throws IOException {
    RawClient client = open(software);
    client.call(ApiKeys.LIST_OFFSETS, 7, Requests.listOffsets("t", -1));
    return client;
  }

  private RawClient open(String software) throws IOException {
    RawClient client = new RawClient(fixture.port());
    var request =
        new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1");
    client.call(ApiKeys.API_VERSIONS, 4, request);
    return client;
  }

  private static MetadataResponseData metadata(RawClient client) throws IOException {
    return client.call(ApiKeys.METADATA, 13, Requests.metadata("t"));
  }

  private Errors produce(RawClient client, MemoryRecords records) throws IOException {
    ProduceResponseData response =
        client.call(ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, records));
    var topic = response.responses().iterator().next();
    assertThat(topic.topicId()).isEqualTo(id);
    return Errors.forCode(topic.partitionResponses().getFirst().errorCode());
  }

  private Errors fetch(RawClient client) throws IOException {
    FetchResponseData response = client.call(ApiKeys.FETCH, 17, Requests.fetch("t", id, 0));
    return Errors.forCode(response.errorCode());
  }

  /// The wait for this close also makes all earlier connections old enough for a loss.
  private void awaitBootstrapClosed() throws IOException {
    try (RawClient bootstrap = open(JAVA)) {
      var _ = metadata(bootstrap);
      assertThat(bootstrap.isClosedByPeer()).isTrue();
    }
  }

  @Test
  void promptsAndSignalsEachKindOfClient() throws IOException {
    try (RawClient producer = connect(JAVA);
        RawClient plainProducer = connect(JAVA);
        RawClient consumer = connect(JAVA);
        RawClient franzGo = connect("kgo")) {
      producer.call(
          ApiKeys.INIT_PRODUCER_ID, 4, new InitProducerIdRequestData().setTransactionalId(null));
      assertThat(produce(plainProducer, batch("a"))).isEqualTo(Errors.NONE);
      assertThat(fetch(franzGo)).isEqualTo(Errors.NONE);
      awaitBootstrapClosed();

      fixture.log.down(LOST);
      assertThat(metadata(producer).errorCode()).as("after a crash").isZero();
      fixture.log.silence(LOST);
      MetadataResponseData signal = metadata(producer);
      assertThat(Errors.forCode(signal.errorCode())).isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
      assertThat(signal.brokers()).hasSize(2);
      assertThat(signal.topics().find("t").partitions()).hasSize(1);
      assertThat(metadata(producer).errorCode()).isZero();

      Waits.await().until(() -> fetch(consumer) == Errors.FETCH_SESSION_TOPIC_ID_ERROR);
      assertThat(fetch(consumer)).isEqualTo(Errors.NONE);
      assertThat(franzGo.isClosedByPeer()).isTrue();
      assertThat(produce(plainProducer, batch("b"))).isEqualTo(Errors.NONE);
      assertThat(metadata(plainProducer).errorCode()).isZero();
    }
  }

  @Test
  void refusesOneRequestOfAnIdempotentProducerWithoutAppendingIt() throws IOException {
    try (RawClient producer = connect(JAVA);
        RawClient truncated = connect(JAVA);
        RawClient franzGo = connect("kgo")) {
      var _ = fetch(franzGo);
      awaitBootstrapClosed();
      fixture.log.silence(LOST);
      assertThat(franzGo.isClosedByPeer()).as("prompts are due").isTrue();

      assertThat(produce(producer, batch(7, 0, "a"))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      assertThat(fixture.log.memory("t", 0).logEndOffset()).isZero();
      assertThat(Errors.forCode(metadata(producer).errorCode()))
          .isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
      assertThat(produce(producer, batch(7, 0, "a"))).isEqualTo(Errors.NONE);
      assertThat(produce(truncated, MemoryRecords.readableRecords(ByteBuffer.allocate(20))))
          .isIn(Errors.CORRUPT_MESSAGE, Errors.INVALID_RECORD);
    }
  }
}
