package io.floe.cli;

import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.TopicDescription;
import io.floe.cli.start.RunningNode;
import io.floe.client.Consumer;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Producer;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.Subscriptions;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.model.NodeId;
import io.floe.testcluster.InProcessCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node of `floe start` and one inside of a program, neither with options for its listeners, are
/// one cluster for both kinds of clients.
final class EmbeddedClusterTest {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 4;

  /// A pause of the machine must not move leaders.
  private static final Config PATIENT =
      ConfigFactory.parseString("floe.replication.peer-timeout = 20 s");

  @TempDir Path dir;

  /// `floe start --node-id 1 --cluster ADDRESS --seeds ADDRESS --kafka 127.0.0.1:0`.
  private RunningNode floeStart(HostPort address) {
    return RunningNode.start(
        InProcessCluster.serverSettings(dir.resolve("started"), 1, List.of(address), PATIENT));
  }

  @Test
  void everyPartitionIsThereForStreamsInsideAndForKafkaClients() throws Exception {
    HostPort seed = new HostPort("127.0.0.1", FreePorts.next());
    try (RunningNode started = floeStart(seed);
        EmbeddedFloe embedded =
            EmbeddedFloe.start(
                EmbeddedFloeSettings.of(dir.resolve("embedded"))
                    .withCluster(2, "127.0.0.1:0", seed.toString())
                    .withConfig(PATIENT));
        ClusterConnection kafka = ClusterConnection.connect(started.ready().kafka())) {
      Set<String> listeners = Set.of(started.ready().kafka(), String.valueOf(embedded.kafka()));
      eventually(() -> listeners(kafka).equals(listeners));
      // Or all partitions would go to the other one.
      eventually(() -> embedded.node().log().log().isLive(new NodeId(1)));
      embedded.createTopic(TOPIC, PARTITIONS);
      eventually(() -> leaders(kafka).equals(List.of(1, 1, 2, 2)));
      ProducerSettings<String, String> out =
          ProducerSettings.create(
              embedded.system(), embedded.log(), Serializer.string(), Serializer.string());
      get(
          Source.range(0, PARTITIONS - 1)
              .map(i -> ProducerRecord.<String, String>of(TOPIC, "tea " + i).withPartition(i))
              .runWith(Producer.plainSink(out), embedded.system()));
      ConsumerSettings<String, String> in =
          ConsumerSettings.create(
              embedded.system(), embedded.log(), Deserializer.string(), Deserializer.string());
      assertThat(
              get(
                  Consumer.plainSource(in, Subscriptions.topics(TOPIC))
                      .take(PARTITIONS)
                      .runWith(Sink.seq(), embedded.system())))
          .extracting(ConsumerRecord::value)
          .containsExactlyInAnyOrder("tea 0", "tea 1", "tea 2", "tea 3");
    }
  }

  private static Set<String> listeners(ClusterConnection kafka) {
    return kafka.cluster().describe().nodes().stream()
        .map(node -> node.kafka())
        .collect(Collectors.toSet());
  }

  /// The nodes that write the partitions, as Kafka's clients are told; -1 where there is none.
  private static List<Integer> leaders(ClusterConnection kafka) {
    return kafka.topics().describe(TOPIC).partitions().stream()
        .map(TopicDescription.PartitionDescription::leader)
        .sorted()
        .toList();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
