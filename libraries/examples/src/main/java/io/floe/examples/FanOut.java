package io.floe.examples;

import io.floe.client.Consumer;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.Producer;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Subscriptions;
import io.floe.client.TopicPartition;
import io.floe.client.testkit.FloeTestKit;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/// A hundred partitions, each processed by a stream of its own.
public final class FanOut {
  private static final int PARTITIONS = 100;
  private static final int RECORDS = 5_000;

  private FanOut() {}

  /// Runs it.
  public static void main(String[] args) {
    try (FloeTestKit kit = FloeTestKit.start()) {
      Map<Integer, Integer> counts = run(kit, PARTITIONS, RECORDS);
      System.out.println(counts.size() + " partitions: " + counts);
    }
  }

  /// How many records each partition had.
  static Map<Integer, Integer> run(FloeTestKit kit, int partitions, int records) {
    kit.createTopic("wide", partitions);
    ProducerSettings<String, String> out = kit.producerSettings();
    Source.range(1, records)
        .map(i -> ProducerRecord.of("wide", "key-" + i, "value-" + i))
        .runWith(Producer.plainSink(out), kit.system())
        .toCompletableFuture()
        .join();
    ConsumerSettings<String, String> settings =
        kit.consumerSettings().withFetchBytesMax(16 << 10).withBufferBytesMax(64 << 10);
    // snippet:fan-out
    return Consumer.plainPartitionedSource(settings, Subscriptions.topics("wide"))
        .flatMapMerge(partitions, pair -> processed(pair))
        .take(records)
        .runWith(
            Sink.fold(
                new TreeMap<Integer, Integer>(),
                (counts, record) -> {
                  counts.merge(record.partition(), 1, Integer::sum);
                  return counts;
                }),
            kit.system())
        .toCompletableFuture()
        .join();
    // end
  }

  /// What is done with the records of one partition, in their order.
  private static <M> Source<ConsumerRecord<String, String>, M> processed(
      Pair<TopicPartition, Source<ConsumerRecord<String, String>, M>> partition) {
    return partition.second();
  }
}
