package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.RawClient.batch;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.api.Caller;
import io.floe.api.admin.TopicSpec;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.TopicId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new idempotent producer has several batches on their way, and the gateway refuses the first:
/// on a whole node, whose writer must not take the second for it.
final class RefusedFirstBatchTest {
  private static final TopicId TOPIC = new TopicId(UUID.randomUUID());

  @Test
  void theNextOneWaitsUntilTheFirstCameAgain(@TempDir Path dir) throws Exception {
    GatewaySettings settings = GatewayFixture.settings("");
    ListenSocket socket = ListenSocket.bind(settings);
    try (FloeNode node =
            FloeNode.start(
                new NodeSettings(
                    dir,
                    null,
                    new HostPort("127.0.0.1", 0),
                    List.of(),
                    false,
                    new HostPort(socket.advertisedHost(), socket.advertisedPort()),
                    ConfigFactory.empty()));
        KafkaGateway gateway =
            KafkaGateway.start(
                node.log(),
                settings,
                ConsumerGroups.start(node.log(), GatewayFixture.groupSettings("")),
                socket);
        RawClient client = new RawClient(gateway.boundAddress().getPort())) {
      node.log()
          .admin()
          .createTopic(
              Caller.ANONYMOUS,
              new TopicSpec(TOPIC, "t", 1, 1, false, Map.of("max.message.bytes", "2000")),
              false)
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);

      String large = "x".repeat(1_500);
      assertThat(send(client, batch(7, 0, large, large), batch(7, 2, "c")))
          .containsExactly(Errors.MESSAGE_TOO_LARGE, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
      assertThat(send(client, batch(7, 0, large), batch(7, 1, large), batch(7, 2, "c")))
          .containsOnly(Errors.NONE);

      MemoryRecords damaged = batch(8, 0, "a");
      ByteBuffer bytes = damaged.buffer();
      bytes.put(bytes.limit() - 1, (byte) ~bytes.get(bytes.limit() - 1));
      assertThat(send(client, damaged, batch(8, 1, "b")))
          .containsExactly(Errors.CORRUPT_MESSAGE, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
      assertThat(send(client, batch(8, 0, "a"), batch(8, 1, "b"))).containsOnly(Errors.NONE);

      try (RawClient other = new RawClient(gateway.boundAddress().getPort())) {
        assertThat(send(other, batch(9, 1, "b"))).containsExactly(Errors.REQUEST_TIMED_OUT);
      }
      assertThat(send(client, batch(9, 1, "b"), batch(9, 1, "b")))
          .as("only what comes again over the same connection is repeated")
          .containsExactly(Errors.REQUEST_TIMED_OUT, Errors.NONE);
    }
  }

  /// Sends all, then reads the answers.
  private static List<Errors> send(RawClient client, MemoryRecords... batches) throws Exception {
    Uuid id = Topology.uuid(TOPIC);
    for (MemoryRecords batch : batches) {
      client.send(ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, batch));
    }
    Errors[] errors = new Errors[batches.length];
    for (int i = 0; i < errors.length; i++) {
      ProduceResponseData answer = (ProduceResponseData) client.receive().data();
      errors[i] =
          Errors.forCode(
              answer.responses().iterator().next().partitionResponses().get(0).errorCode());
    }
    return List.of(errors);
  }
}
