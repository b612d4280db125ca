package io.floe.examples;

import io.floe.client.ClientSettings;
import io.floe.client.Producer;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;

/// The README's producer: writes to a topic through a Pekko Streams sink.
public final class SendGreetings {
  private SendGreetings() {}

  /// Writes two records to the topic `greetings`.
  ///
  /// @param args `HOST:PORT,…` of native listeners
  public static void main(String[] args) {
    if (args.length != 1) {
      System.err.println("usage: SendGreetings HOST:PORT");
      System.exit(2);
      return;
    }
    // snippet:send-greetings
    var system = ActorSystem.create(Behaviors.empty(), "sender");
    try (var log = ClientSettings.connect(args[0])) {
      var settings = ProducerSettings.create(system, log, Serializer.string(), Serializer.string());
      Source.from(List.of("carol", "dave"))
          .map(name -> ProducerRecord.of("greetings", name, "hello"))
          .runWith(Producer.plainSink(settings), system)
          .toCompletableFuture()
          .join(); // both records are acknowledged
    } finally {
      system.terminate();
    }
    // end
  }
}
