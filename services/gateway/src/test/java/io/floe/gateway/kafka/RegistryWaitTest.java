package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.RawClient.batch;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.api.Caller;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.Log;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.TopicId;
import io.floe.testsupport.Waits;
import io.floe.testsupport.log.HeldRegistry;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Batches that wait for the schema registry, on a whole node.
final class RegistryWaitTest {
  private final HeldRegistry registry = new HeldRegistry();

  @Test
  void laterBatchesNeverOvertakeOneThatWaits(@TempDir Path dir) throws Exception {
    GatewaySettings settings = GatewayFixture.settings("");
    ListenSocket socket = ListenSocket.bind(settings);
    HostPort kafka = new HostPort(socket.advertisedHost(), socket.advertisedPort());
    try (FloeNode node =
            FloeNode.start(
                new NodeSettings(
                    dir,
                    null,
                    new HostPort("127.0.0.1", 0),
                    List.of(),
                    false,
                    kafka,
                    ConfigFactory.empty()));
        KafkaGateway gateway =
            KafkaGateway.start(
                withHeldRegistry(node.log()),
                settings,
                ConsumerGroups.start(node.log(), GatewayFixture.groupSettings("")),
                socket);
        RawClient client = new RawClient(gateway.boundAddress().getPort());
        RawClient other = new RawClient(gateway.boundAddress().getPort())) {
      for (String mode : List.of("id", "full")) {
        TopicSpec topic =
            new TopicSpec(
                new TopicId(UUID.randomUUID()),
                mode,
                1,
                1,
                false,
                Map.of("floe.schema.validation", mode));
        node.log().admin().createTopic(Caller.NODE, topic, false).toCompletableFuture().get();

        send(client, mode, batch("?new"), batch("old"));
        // Requests of a connection are dispatched in order, so this topic shows that both were.
        client.send(
            ApiKeys.METADATA,
            12,
            Requests.metadata("after-" + mode).setAllowAutoTopicCreation(true));
        Waits.await().until(() -> node.log().log().metadata().topic("after-" + mode) != null);
        send(other, mode, batch("other"));
        assertThat(answers(other, 1)).containsExactly(0L);
        registry.answer(true);
        assertThat(answers(client, 2)).containsExactly(1L, 2L);
        client.receive();

        // A newcomer in mid-sequence would be taken at its second attempt.
        send(client, mode, batch(7, 5, "?new"), batch(7, 6, "old"), batch(7, 6, "old"));
        registry.answer(false);
        assertThat(answers(client, 3)).containsOnly(Errors.REQUEST_TIMED_OUT);
      }
      assertThat(registry.decodingThreads)
          .isNotEmpty()
          .allMatch(name -> name.contains("kafka-compress"));
      Waits.await().until(() -> gateway.requestMemoryUsed() == 0);
    }
  }

  private LogService withHeldRegistry(LogService node) {
    Log log = overriding(Log.class, node.log(), "schemaValidation", registry.validation);
    return overriding(LogService.class, node, "log", log);
  }

  private static <T> T overriding(Class<T> type, T target, String name, Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                method.getName().equals(name) ? result : method.invoke(target, arguments)));
  }

  private static void send(RawClient client, String topic, MemoryRecords... batches)
      throws Exception {
    for (MemoryRecords batch : batches) {
      client.send(ApiKeys.PRODUCE, 9, Requests.produce(topic, Uuid.ZERO_UUID, -1, batch));
    }
  }

  /// The offset or the error of each.
  private static List<Object> answers(RawClient client, int count) throws Exception {
    List<Object> answers = new ArrayList<>();
    while (answers.size() < count) {
      var data = (ProduceResponseData) client.receive().data();
      var answer = data.responses().iterator().next().partitionResponses().getFirst();
      answers.add(
          answer.errorCode() == 0 ? answer.baseOffset() : Errors.forCode(answer.errorCode()));
    }
    return answers;
  }
}
