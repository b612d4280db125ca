package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.NodeStartException;
import io.floe.cli.process.NodeProcess;
import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Producer;
import io.floe.client.ProducerMessage;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.Subscriptions;
import io.floe.client.TopicPartition;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.testsupport.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Native streams outside of real nodes and inside of one, through the death of writers: nothing
/// lost, nothing twice, nothing out of order, and no stream fails.
@Tag("full")
final class NativeClientMultiJvmTest {
  private static final int NODES = 3;
  private static final int PARTITIONS = 6;
  private static final int RECORDS = 6_000;

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path temporary;

  private final Map<Integer, NodeProcess> running = new TreeMap<>();
  private final Map<Integer, Integer> ports = new TreeMap<>();

  private int port(int id, int kind) {
    return ports.computeIfAbsent(10 * id + kind, any -> FreePorts.next());
  }

  private String nativeAddress(int id) {
    return "127.0.0.1:" + port(id, 2);
  }

  private String seeds() {
    return String.join(
        ",",
        IntStream.rangeClosed(1, NODES).mapToObj(seed -> "127.0.0.1:" + port(seed, 0)).toList());
  }

  private void launch(int id) {
    running.put(
        id,
        nodes.launchWith(
            List.of(
                "--data-dir",
                temporary.resolve("node-" + id).toString(),
                "--node-id",
                Integer.toString(id),
                "--kafka",
                "127.0.0.1:" + port(id, 1),
                "--native",
                nativeAddress(id),
                "--cluster",
                "127.0.0.1:" + port(id, 0),
                "--seeds",
                seeds()),
            Map.of()));
  }

  private void launchAll() throws InterruptedException {
    for (int id = 1; id <= NODES; id++) {
      launch(id);
    }
    for (NodeProcess node : running.values()) {
      assertThat(node.awaitReady(Nodes.READY_LIMIT).nativeClients()).isNotNull();
    }
  }

  /// This JVM has Cluster Sharding on its class path, and the nodes do not.
  @Test
  void anApplicationWithClusterShardingJoinsStandaloneNodes() throws Exception {
    launchAll();
    Config config =
        ConfigFactory.load(
            ConfigFactory.parseString(
                """
                include classpath("floe-member.conf")
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                pekko.cluster.seed-nodes = ["pekko://floe@127.0.0.1:%d"]
                """
                    .formatted(port(1, 0))));
    assertThat(config.hasPath("pekko.cluster.sharding.state-store-mode")).isTrue();
    ActorSystem<Void> application = ActorSystem.create(Behaviors.empty(), "floe", config);
    try (EmbeddedFloe embedded = startEmbedded()) {
      for (ActorSystem<?> system : List.of(application, embedded.system())) {
        Waits.eventually(() -> Cluster.get(system).selfMember().status().equals(MemberStatus.up()));
      }
    } finally {
      application.terminate();
      Waits.get(application.getWhenTerminated());
    }
  }

  private EmbeddedFloe startEmbedded() throws NodeStartException {
    return EmbeddedFloe.start(
        EmbeddedFloeSettings.of(temporary.resolve("embedded"))
            .withCluster(NODES + 1, "127.0.0.1:0", seeds()));
  }

  @Test
  void nothingIsLostTwiceOrOutOfOrderWhenWritersAreKilled() throws Exception {
    launchAll();
    createTopics("outside", "inside");
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "outside", ConfigFactory.load());
    try (ClientLog log = ClientSettings.connect(nativeAddress(1) + "," + nativeAddress(2));
        EmbeddedFloe embedded = startEmbedded()) {
      List<Streams> all =
          List.of(
              new Streams("outside", system, log),
              new Streams("inside", embedded.system(), embedded.log()));
      int killed = 0;
      for (int id : new int[] {2, 3}) {
        killed++;
        for (Streams each : all) {
          awaitCount(each.acked, RECORDS / 4 * killed);
        }
        node(id).kill();
        launch(id);
        node(id).awaitReady(Nodes.READY_LIMIT);
        System.out.println(
            "RESULT node " + id + " was killed and is back, acked " + all.getFirst().acked);
      }
      for (Streams each : all) {
        each.verify();
      }
    } finally {
      system.terminate();
    }
  }

  /// A stream that writes numbers to a topic, and one that reads them.
  private static final class Streams {
    final String topic;
    final AtomicInteger acked = new AtomicInteger();
    final Map<Integer, List<String>> read = new TreeMap<>();
    final Map<Integer, List<Long>> offsets = new TreeMap<>();
    final CompletionStage<Done> reading;
    final CompletionStage<Done> writing;

    Streams(String topic, ActorSystem<?> system, ClientLog log) {
      this.topic = topic;
      ConsumerSettings<String, String> in =
          ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string())
              .withUnavailableTimeout(Duration.ofMinutes(2));
      reading =
          Consumer.plainSource(in, Subscriptions.topics(topic))
              .take(RECORDS)
              .runWith(
                  Sink.foreach(
                      record -> {
                        read.computeIfAbsent(record.partition(), any -> new ArrayList<>())
                            .add(String.valueOf(record.value()));
                        offsets
                            .computeIfAbsent(record.partition(), any -> new ArrayList<>())
                            .add(record.offset());
                      }),
                  system);
      ProducerSettings<String, String> out =
          ProducerSettings.create(system, log, Serializer.string(), Serializer.string());
      writing =
          Source.range(0, RECORDS - 1)
              .throttle(200, Duration.ofSeconds(1))
              .map(
                  number ->
                      ProducerRecord.<String, String>of(topic, Integer.toString(number))
                          .withPartition(number % PARTITIONS))
              .map(record -> ProducerMessage.single(record))
              .via(Producer.flow(out))
              .runWith(Sink.foreach(result -> acked.incrementAndGet()), system);
    }

    void verify() throws Exception {
      writing.toCompletableFuture().get(5, TimeUnit.MINUTES);
      reading.toCompletableFuture().get(2, TimeUnit.MINUTES);
      assertThat(acked).hasValue(RECORDS);
      for (int partition = 0; partition < PARTITIONS; partition++) {
        int index = partition;
        assertThat(read.get(partition))
            .as(new TopicPartition(topic, partition).toString())
            .isEqualTo(
                IntStream.range(0, RECORDS)
                    .filter(number -> number % PARTITIONS == index)
                    .mapToObj(Integer::toString)
                    .toList());
        assertThat(offsets.get(partition)).isSorted().doesNotHaveDuplicates();
      }
    }
  }

  private NodeProcess node(int id) {
    NodeProcess node = running.get(id);
    if (node == null) {
      throw new AssertionError("node " + id + " was not started");
    }
    return node;
  }

  private static void awaitCount(AtomicInteger count, int wanted) throws InterruptedException {
    Waits.await()
        .atMost(Duration.ofMinutes(4))
        .alias("count of " + wanted)
        .until(count::get, now -> now >= wanted);
  }

  private void createTopics(String... names) throws Exception {
    try (Admin admin =
        Admin.create(
            Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:" + port(1, 1)))) {
      admin
          .createTopics(
              Stream.of(names).map(name -> new NewTopic(name, PARTITIONS, (short) NODES)).toList())
          .all()
          .get(60, TimeUnit.SECONDS);
    }
  }
}
