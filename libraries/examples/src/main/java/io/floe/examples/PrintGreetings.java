package io.floe.examples;

import io.floe.client.ClientSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Subscriptions;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// The README's consumer: reads a topic as a Pekko Streams source.
public final class PrintGreetings {
  private PrintGreetings() {}

  /// Prints the first two records of the topic `greetings`.
  ///
  /// @param args `HOST:PORT,…` of native listeners
  public static void main(String[] args) {
    if (args.length != 1) {
      System.err.println("usage: PrintGreetings HOST:PORT");
      System.exit(2);
      return;
    }
    // snippet:print-greetings
    var system = ActorSystem.create(Behaviors.empty(), "greeter");
    try (var log = ClientSettings.connect(args[0])) {
      var settings =
          ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string());
      Consumer.plainSource(settings, Subscriptions.topics("greetings"))
          .map(record -> record.key() + " says " + record.value())
          .take(2) // without this, the source follows the topic
          .runForeach(System.out::println, system)
          .toCompletableFuture()
          .join();
    } finally {
      system.terminate();
    }
    // end
  }
}
