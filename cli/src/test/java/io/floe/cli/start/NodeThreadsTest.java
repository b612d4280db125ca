package io.floe.cli.start;

import static io.floe.testsupport.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.NodeStartException;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumedRecords;
import io.floe.api.Caller;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicSpec;
import io.floe.model.PartitionId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorSpec;
import io.floe.server.Server;
import io.floe.testcluster.InProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// What a node leaves running, according to a dump that includes virtual threads.
@Isolated
final class NodeThreadsTest {
  private static final Pattern HEAD = Pattern.compile("#(\\d+) \"(.*)\"");

  /// The threads of Floe, of Kafka's coordinators and clients, and any other that runs Floe's code.
  private static final Pattern OF_A_NODE =
      Pattern.compile("\"(floe-|kafka-|(group|share)-coordinator)|io\\.floe\\.");

  /// Pekko ends these only after the actor system has terminated.
  private static final Pattern OF_PEKKO = Pattern.compile("\"floe-[^\"]*(dispatcher|scheduler)");

  private static final String SMALL =
      """
      floe.groups.partitions = 1
      floe.transactions.partitions = 1
      floe.groups.kafka {
        "share.coordinator.state.topic.num.partitions" = 1
        "group.share.assignment.interval.ms" = 0
        "group.share.min.heartbeat.interval.ms" = 100
        "group.share.heartbeat.interval.ms" = 100
      }
      """;

  @TempDir Path directory;
  private Map<Long, String> before = Map.of();

  @BeforeEach
  void noteThreads() {
    before = threads();
  }

  @Test
  void aClosedNodeLeavesNoThreadOfTieringAQueueOrAMirror() throws Exception {
    String tiering =
        "floe.tiering { url = \"%s\", interval = 1s }"
            .formatted("file://" + Files.createDirectory(directory.resolve("objects")));
    try (InProcessCluster source = InProcessCluster.startAlone(SMALL);
        InProcessCluster node = InProcessCluster.startAlone(SMALL + tiering)) {
      LogService api = node.server(1).api();
      api.metrics().startRefreshing();
      write(source, "mirrored", Map.of());
      done(
          api.mirrors()
              .create(Caller.NODE, "copy", MirrorSpec.of(source.bootstrap(), "mirrored"), false));
      write(
          node,
          "work",
          Map.of(
              "remote.storage.enable",
              "true",
              "segment.bytes",
              "1024",
              "local.retention.bytes",
              "0"));
      var earliest = List.of(new ConfigUpdate("share.auto.offset.reset", "earliest"));
      done(api.admin().alterGroupConfigs(Caller.NODE, "workers", earliest, false));
      await()
          .until(
              () ->
                  api.log().metadata().topic("work").partition(0).chain().stream()
                      .anyMatch(SegmentRecord::isEvicted));
      await().until(() -> mirroredRecords(api) > 0);
      try (ClusterConnection connection = ClusterConnection.connect(node.bootstrap());
          ConsumedRecords records = connection.consumeShared("work", "workers", -1, _ -> {})) {
        assertThat(records.next()).isNotNull();
        records.processed();
      }

      // A dump cannot tell two nodes apart, so the source goes first. The mirror keeps trying.
      source.stop(1);
      assertThat(started(OF_A_NODE)).anyMatch(thread -> thread.contains("\"floe-jobs"));

      node.stop(1);

      assertThat(started(OF_A_NODE)).filteredOn(OF_PEKKO.asPredicate().negate()).isEmpty();
      await().untilAsserted(() -> assertThat(started(OF_A_NODE)).isEmpty());
    }
  }

  @Test
  void aStartThatFailsLeavesNoJob() {
    Config impatient = ConfigFactory.parseString("floe.node.start-timeout = 200ms");
    var withoutPeer =
        InProcessCluster.serverSettings(
            directory.resolve("data"), 2, FreePorts.addresses(2), impatient);

    assertThatThrownBy(() -> Server.start(withoutPeer))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("start-timeout");

    assertThat(started(Pattern.compile("\"floe-jobs|io\\.floe\\.api\\.jobs"))).isEmpty();
  }

  private static long mirroredRecords(LogService api) {
    TopicRecord topic = api.log().metadata().topic("mirrored");
    var log =
        topic == null ? null : api.log().partition(Caller.NODE, new PartitionId(topic.id(), 0));
    return log == null ? 0 : log.highWatermark();
  }

  private static void done(CompletionStage<?> stage) {
    stage.toCompletableFuture().join();
  }

  /// Creates a topic, and writes records that are each larger than a small segment.
  private static void write(InProcessCluster node, String topic, Map<String, String> configs)
      throws Exception {
    done(node.node(1).admin().createTopic(Caller.NODE, TopicSpec.of(topic, 1, 1, configs), false));
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", node.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < 4; i++) {
        producer.send(new ProducerRecord<>(topic, "x".repeat(1_100))).get();
      }
    }
  }

  /// The threads that began during the test, and have a match in their name or their stack.
  private List<String> started(Pattern pattern) {
    Map<Long, String> now = threads();
    now.keySet().removeAll(before.keySet());
    now.remove(Thread.currentThread().threadId());
    // The directory store has one pool for the process, whose idle threads belong to no node.
    now.values()
        .removeIf(thread -> thread.contains("\"floe-objects-") && !thread.contains("io.floe."));
    return now.values().stream().filter(thread -> pattern.matcher(thread).find()).toList();
  }

  private Map<Long, String> threads() {
    String dump = ThreadDump.take(List.of(directory));
    assertThat(dump).doesNotStartWith("Virtual threads are missing");
    Map<Long, String> threads = new HashMap<>();
    for (String thread : dump.split("\n\n", -1)) {
      Matcher head = HEAD.matcher(thread);
      if (head.find()) {
        threads.put(Long.parseLong(head.group(1)), thread);
      }
    }
    assertThat(threads).containsKey(Thread.currentThread().threadId());
    return threads;
  }
}
