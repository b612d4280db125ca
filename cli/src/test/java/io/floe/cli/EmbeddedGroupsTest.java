package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.RemoteRecord;
import io.floe.adminclient.RemoteRecords;
import io.floe.client.Consumer;
import io.floe.client.ConsumerMessage.CommittableMessage;
import io.floe.client.ConsumerSettings;
import io.floe.client.Subscriptions;
import io.floe.client.testkit.FloeTestKit;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Test;

/// A node inside of a program that has the client and the gateway on its class path, as this
/// module.
final class EmbeddedGroupsTest {
  @Test
  void anEmbeddedNodeKeepsWhereAGroupWas() throws Exception {
    try (FloeTestKit kit = FloeTestKit.start()) {
      kit.createTopic("orders", 1);
      kit.write("orders", "a", "b", "c", "d", "e");
      assertThat(takeAndCommit(kit, 3)).containsExactly("a", "b", "c");
      assertThat(takeAndCommit(kit, 2)).containsExactly("d", "e");
    }
  }

  @Test
  void kafkaClientsReachATestKitThatIsStartedForThem() {
    try (FloeTestKit kit = FloeTestKit.startWithKafka();
        ClusterConnection kafka = ClusterConnection.connect(kit.kafka())) {
      kit.createTopic("orders", 1);
      kit.write("orders", "a", "b");
      try (RemoteRecords records =
          kafka.consume(
              new ConsumeOptions(
                  "orders", "billing", Set.of(), new ConsumeOptions.Start.Earliest(), 2, false))) {
        assertThat(text(records.next())).isEqualTo("a");
        assertThat(text(records.next())).isEqualTo("b");
      }
    }
  }

  private static String text(RemoteRecord record) {
    byte[] value = record.value();
    return value == null ? "" : new String(value, StandardCharsets.UTF_8);
  }

  private static List<String> takeAndCommit(FloeTestKit kit, int count) throws Exception {
    ConsumerSettings<String, String> settings = kit.consumerSettings().withGroupId("billing");
    List<CommittableMessage<String, String>> taken =
        get(
            Consumer.committableSource(settings, Subscriptions.topics("orders"))
                .take(count)
                .runWith(Sink.seq(), kit.system()));
    get(taken.getLast().committableOffset().commit());
    return taken.stream().map(message -> String.valueOf(message.record().value())).toList();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
