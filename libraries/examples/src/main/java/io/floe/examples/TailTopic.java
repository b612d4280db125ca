package io.floe.examples;

import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.StartAt;
import io.floe.client.Subscriptions;
import io.floe.client.testkit.FloeTestKit;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;

/// Follows a topic from outside of the cluster, over TCP.
public final class TailTopic {
  private TailTopic() {}

  /// Prints what is written to a topic from now on.
  ///
  /// @param args `HOST:PORT,…` of native listeners and the topic; without, a node is started
  public static void main(String[] args) {
    if (args.length == 2) {
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "tail");
      ClientLog log = ClientSettings.connect(args[0]);
      var _ =
          Consumer.plainSource(
                  ConsumerSettings.create(
                      system, log, Deserializer.string(), Deserializer.string()),
                  Subscriptions.topics(args[1]).startingAt(StartAt.latest()))
              .runWith(Sink.foreach(record -> System.out.println(record.value())), system);
      return;
    }
    try (FloeTestKit kit = FloeTestKit.start()) {
      kit.createTopic("news", 1);
      kit.write("news", "one", "two", "three");
      System.out.println(
          first(kit.system(), kit.bootstrap(), "news", 3).toCompletableFuture().join());
    }
  }

  static CompletionStage<List<String>> first(
      ActorSystem<?> system, String bootstrap, String topic, int count) {
    // snippet:tail-topic
    ClientLog log = ClientSettings.connect(bootstrap);
    ConsumerSettings<String, String> settings =
        ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string());
    return Consumer.plainSource(settings, Subscriptions.topics(topic))
        .map(record -> record.offset() + ": " + record.value())
        .take(count)
        .runWith(Sink.seq(), system)
        .whenComplete((seen, failure) -> log.close());
    // end
  }
}
