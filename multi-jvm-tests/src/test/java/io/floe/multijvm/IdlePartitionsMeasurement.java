package io.floe.multijvm;

import io.floe.actors.node.FreePorts;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/// Measures what a consumer of many partitions costs of which one has records now and then, with
/// fetch sessions and without. Run it by hand: `DIRECTORY PARTITIONS SECONDS`.
final class IdlePartitionsMeasurement {
  private IdlePartitionsMeasurement() {}

  public static void main(String[] args) throws Exception {
    Path dir = Path.of(args[0]);
    int partitions = Integer.parseInt(args[1]);
    int seconds = Integer.parseInt(args[2]);
    for (int round = 0; round < 3; round++) {
      for (int slots : new int[] {0, 1_000}) {
        Path data = Files.createTempDirectory(dir, "data");
        int port = FreePorts.next();
        List<String> arguments =
            List.of(
                "--data-dir",
                data.toString(),
                "--kafka",
                "127.0.0.1:" + port,
                "--cluster",
                "127.0.0.1:" + FreePorts.next(),
                "--set",
                "floe.gateway.fetch-session-slots=" + slots);
        try (NodeProcess node =
            NodeProcess.launch(
                Launcher.find(), arguments, Map.of(), data.resolveSibling(data + ".log"))) {
          node.awaitReady(Duration.ofMinutes(5));
          measure(node, "127.0.0.1:" + port, partitions, seconds, slots);
        }
      }
    }
  }

  private static void measure(
      NodeProcess node, String bootstrap, int partitions, int seconds, int slots) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.createTopics(List.of(new NewTopic("many", partitions, (short) 1))).all().get();
    }
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    try (KafkaConsumer<Integer, Integer> consumer =
            new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer());
        KafkaProducer<Integer, Integer> producer =
            new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer())) {
      List<TopicPartition> all = new ArrayList<>();
      for (int p = 0; p < partitions; p++) {
        all.add(new TopicPartition("many", p));
      }
      consumer.assign(all);
      consumer.seekToBeginning(all);
      run(consumer, producer, partitions, 10);
      double[] before = costs(node, consumer);
      int read = run(consumer, producer, partitions, seconds);
      double[] after = costs(node, consumer);
      System.out.printf(
          "%d partitions, %d slots: per second %.0f fetches, %.0f bytes asked, %.0f bytes answered,"
              + " %.1f ms of processor in the node; %d records read in %d s%n",
          partitions,
          slots,
          (after[2] - before[2]) / seconds,
          (after[1] - before[1]) / seconds,
          (after[0] - before[0]) / seconds,
          (after[3] - before[3]) * 10 / seconds,
          read,
          seconds);
    }
  }

  /// Ten records a second, each to the next partition.
  private static int run(
      KafkaConsumer<Integer, Integer> consumer,
      KafkaProducer<Integer, Integer> producer,
      int partitions,
      int seconds) {
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    long nextSend = System.nanoTime();
    int sent = 0;
    int read = 0;
    while (System.nanoTime() < end) {
      if (System.nanoTime() >= nextSend) {
        var _ = producer.send(new ProducerRecord<>("many", sent++ % partitions, 1, 1));
        nextSend += 100_000_000;
      }
      read += consumer.poll(Duration.ofMillis(20)).count();
    }
    return read;
  }

  private static double[] costs(NodeProcess node, KafkaConsumer<?, ?> consumer) throws IOException {
    String stat = Files.readString(Path.of("/proc", Long.toString(node.pid()), "stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return new double[] {
      metric(consumer, "incoming-byte-total"),
      metric(consumer, "outgoing-byte-total"),
      metric(consumer, "fetch-total"),
      // Ticks of a hundredth of a second.
      Long.parseLong(fields[11]) + Long.parseLong(fields[12])
    };
  }

  private static double metric(KafkaConsumer<?, ?> consumer, String name) {
    return consumer.metrics().values().stream()
        .filter(m -> m.metricName().name().equals(name))
        .filter(m -> !m.metricName().tags().containsKey("node-id"))
        .mapToDouble(m -> (Double) m.metricValue())
        .max()
        .orElse(0);
  }
}
