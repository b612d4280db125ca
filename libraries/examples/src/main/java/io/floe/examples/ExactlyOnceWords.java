package io.floe.examples;

import io.floe.client.Consumer;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.ProducerMessage;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Subscriptions;
import io.floe.client.Transactional;
import io.floe.client.testkit.FloeTestKit;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/// Splits the lines of one topic into the words of another, exactly once. It needs `floe-gateway`
/// for its group.
public final class ExactlyOnceWords {
  private ExactlyOnceWords() {}

  /// Runs it on a temporary node.
  public static void main(String[] args) {
    try (FloeTestKit kit = FloeTestKit.start()) {
      System.out.println(run(kit));
    }
  }

  /// Stops the stream after the first lines. A second run continues where the first has committed.
  static List<@Nullable String> run(FloeTestKit kit) {
    kit.createTopic("sentences", 1);
    kit.createTopic("words", 1);
    kit.write("sentences", "to be", "", "or not");
    Consumer.DrainingControl<Done> first =
        start(kit.system(), kit.consumerSettings(), kit.producerSettings(), "1");
    // Unlike kit.read, this allows a busy machine a minute for the first start of two coordinators.
    Consumer.plainSource(kit.consumerSettings(), Subscriptions.topics("words"))
        .take(4)
        .completionTimeout(Duration.ofMinutes(1))
        .run(kit.system())
        .toCompletableFuture()
        .join();
    first.drainAndShutdown(Runnable::run).toCompletableFuture().join();

    kit.write("sentences", "that is it");
    Consumer.DrainingControl<Done> second =
        start(kit.system(), kit.consumerSettings(), kit.producerSettings(), "1");
    List<@Nullable String> words = kit.read("words", 7);
    second.drainAndShutdown(Runnable::run).toCompletableFuture().join();
    return words;
  }

  static Consumer.DrainingControl<Done> start(
      ActorSystem<?> system,
      ConsumerSettings<String, String> consumer,
      ProducerSettings<String, String> producer,
      String instance) {
    // snippet:exactly-once
    Consumer.DrainingControl<Done> control =
        Transactional.source(consumer.withGroupId("splitter"), Subscriptions.topics("sentences"))
            .map(
                message ->
                    ProducerMessage.multi(words(message.record()), message.partitionOffset()))
            .toMat(
                Transactional.sink(producer, "splitter-" + instance),
                Consumer::createDrainingControl)
            .run(system);
    // end
    return control;
  }

  private static List<ProducerRecord<String, String>> words(ConsumerRecord<String, String> line) {
    return Stream.of(String.valueOf(line.value()).split(" "))
        .filter(word -> !word.isEmpty())
        .map(word -> ProducerRecord.of("words", word, word))
        .toList();
  }
}
