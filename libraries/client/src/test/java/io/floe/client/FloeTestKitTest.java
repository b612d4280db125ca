package io.floe.client;

import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.actors.node.NodeStartException;
import io.floe.api.group.GroupException;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.client.testkit.FloeTestKit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The kit, on a real node, in the process and over TCP.
final class FloeTestKitTest {
  /// What users are told, with room for a machine that is busy with other things.
  private static final Duration START_MAX = Duration.ofSeconds(20);

  record Order(String id, int amount) {}

  @Test
  void startsWritesReadsInBothWaysAndLeavesNothing() throws Exception {
    long began = System.nanoTime();
    Path directory;
    try (FloeTestKit kit = FloeTestKit.start()) {
      long startMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      System.out.println("FloeTestKit started in " + startMillis + " ms");
      if (Boolean.getBoolean("floe.test.full")) {
        assertThat(startMillis).isLessThan(START_MAX.toMillis());
      }
      directory = kit.floe().node().dataDir();
      // A node's own; the journal's default for other programs is smaller.
      assertThat(kit.system().settings().config().getBytes("floe.journal.write-bytes-max"))
          .isEqualTo(96L << 20);
      kit.createTopic("orders", 1);
      kit.write("orders", "a", "b", "c");
      assertThat(kit.read("orders", 3)).containsExactly("a", "b", "c");
      try (ClientLog remote = ClientSettings.connect(kit.bootstrap())) {
        ProducerSettings<String, Order> out =
            ProducerSettings.create(
                kit.system(), remote, Serializer.string(), Json.serializer(Order.class));
        kit.createTopic("json", 3);
        get(
            Source.range(0, 999)
                .map(i -> ProducerRecord.of("json", "key" + i % 7, new Order("o" + i, i)))
                .runWith(Producer.plainSink(out), kit.system()));
        ConsumerSettings<String, Order> in =
            ConsumerSettings.create(
                kit.system(),
                remote,
                Deserializer.string(),
                Json.deserializer(new ObjectMapper(), Order.class));
        List<ConsumerRecord<String, Order>> read =
            get(
                Consumer.plainSource(in, Subscriptions.topics("json"))
                    .take(1_000)
                    .runWith(Sink.seq(), kit.system()));
        assertThat(read.stream().mapToInt(record -> value(record).amount()).sum())
            .isEqualTo(999 * 1_000 / 2);
      }
    }
    assertThat(Files.exists(directory)).isFalse();
  }

  private static Order value(ConsumerRecord<String, Order> record) {
    Order order = record.value();
    if (order == null) {
      throw new AssertionError("no value at " + record.offset());
    }
    return order;
  }

  /// This module has no coordinator on its class path; with one: the tests of `cli`.
  @Test
  void saysWhatAGroupIsMissingInANodeWithoutCoordinator() {
    try (FloeTestKit kit = FloeTestKit.start();
        ClientLog remote = ClientSettings.connect(kit.bootstrap())) {
      kit.createTopic("orders", 1);
      for (ClientLog log : List.of(kit.log(), remote)) {
        ConsumerSettings<String, String> settings =
            ConsumerSettings.create(kit.system(), log, Deserializer.string(), Deserializer.string())
                .withGroupId("g");
        GroupException failure =
            failureOf(
                Consumer.committableSource(settings, Subscriptions.topics("orders"))
                    .runWith(Sink.ignore(), kit.system()),
                GroupException.class);
        assertThat(failure)
            .hasMessage(
                "NO_COORDINATOR: no group coordinator in this node:"
                    + " add floe-gateway to the class path");
      }
    }
  }

  /// Without a gateway its partitions and groups would be out of reach for the cluster's clients.
  @Test
  void aNodeOfAClusterDoesNotStartWithoutTheGateway(@TempDir Path directory) {
    EmbeddedFloeSettings settings =
        EmbeddedFloeSettings.of(directory.resolve("node"))
            .withCluster(2, "127.0.0.1:0", "127.0.0.1:1");
    assertThatThrownBy(() -> EmbeddedFloe.start(settings))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("floe-gateway is not on the class path");
    assertThat(directory.resolve("node")).doesNotExist();
  }

  @Test
  @Tag("full")
  void readsATopicOverTcpAsFastAsItCan() throws Exception {
    try (FloeTestKit kit = FloeTestKit.start();
        ClientLog remote = ClientSettings.connect(kit.bootstrap())) {
      kit.createTopic("large", 1);
      int records = 20_000;
      byte[] value = new byte[10_000];
      ProducerSettings<byte[], byte[]> out =
          ProducerSettings.create(kit.system(), remote, Serializer.bytes(), Serializer.bytes())
              .withBatchBytesMax(512 << 10);
      long began = System.nanoTime();
      get(
          Source.range(1, records)
              .map(i -> ProducerRecord.<byte[], byte[]>of("large", value))
              .runWith(Producer.plainSink(out), kit.system()));
      double writeSeconds = (System.nanoTime() - began) / 1e9;
      ConsumerSettings<byte[], byte[]> in =
          ConsumerSettings.create(kit.system(), remote, Deserializer.bytes(), Deserializer.bytes());
      for (String way : List.of("remote", "remote", "in node")) {
        ConsumerSettings<byte[], byte[]> settings =
            way.equals("remote")
                ? in
                : ConsumerSettings.create(
                    kit.system(), kit.log(), Deserializer.bytes(), Deserializer.bytes());
        began = System.nanoTime();
        long bytes =
            get(
                Consumer.plainSource(settings, Subscriptions.topics("large"))
                    .take(records)
                    .runWith(
                        Sink.fold(
                            0L,
                            (sum, record) ->
                                sum + (record.value() == null ? 0 : record.value().length)),
                        kit.system()));
        double seconds = (System.nanoTime() - began) / 1e9;
        assertThat(bytes).isEqualTo((long) records * value.length);
        System.out.printf(
            "%s read %.0f MB/s (write, remote: %.0f MB/s)%n",
            way, bytes / seconds / 1e6, bytes / writeSeconds / 1e6);
      }
    }
  }
}
