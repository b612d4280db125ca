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
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fetches of records that have left the memory of a whole node.
final class OldRecordsTest {
  private static final TopicId TOPIC = new TopicId(UUID.randomUUID());
  private static final Uuid ID = Topology.uuid(TOPIC);

  @Test
  void aSlowReaderOfThemHoldsUpNoOther(@TempDir Path dir) throws Exception {
    // The slow reader is not cut off during the test, and the system takes little for it.
    GatewaySettings settings =
        GatewayFixture.settings(
            "response-memory = 1MiB, transfer-timeout = 10m, send-buffer = 64KiB");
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
                    ConfigFactory.parseString("floe.store.tail-cache-bytes = 1 MiB")));
        KafkaGateway gateway =
            KafkaGateway.start(
                node.log(),
                settings,
                ConsumerGroups.start(node.log(), GatewayFixture.groupSettings("")),
                socket);
        RawClient slow = new RawClient(gateway.boundAddress().getPort(), 4_096);
        RawClient client = new RawClient(gateway.boundAddress().getPort())) {
      node.log()
          .admin()
          .createTopic(Caller.ANONYMOUS, new TopicSpec(TOPIC, "t", 1, 1, false, Map.of()), false)
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      for (int i = 0; i < 40; i++) {
        ProduceResponseData produced =
            client.call(
                ApiKeys.PRODUCE, 13, Requests.produce("t", ID, -1, batch("x".repeat(200_000))));
        assertThat(produced.responses().iterator().next().partitionResponses().get(0).errorCode())
            .isZero();
      }
      slow.send(ApiKeys.FETCH, 17, fetch(4 << 20));
      assertThat(slow.hasBytesWithin(30_000)).as("its answer is on its way").isTrue();
      FetchResponseData fetched = client.call(ApiKeys.FETCH, 17, fetch(250_000));
      assertThat(fetched.responses().get(0).partitions().get(0).records().sizeInBytes())
          .isGreaterThan(200_000);
    }
  }

  private static FetchRequestData fetch(int bytesMax) {
    FetchRequestData fetch = Requests.fetch("t", ID, 0).setMaxBytes(bytesMax);
    fetch.topics().get(0).partitions().get(0).setPartitionMaxBytes(bytesMax);
    return fetch;
  }
}
