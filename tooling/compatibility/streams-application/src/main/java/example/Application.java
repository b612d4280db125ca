package example;

import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Committer;
import io.floe.client.CommitterSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Producer;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.Subscriptions;
import io.floe.model.batch.Compression;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;

/** Produces to a topic, then reads it with two successive members of one group. */
public final class Application {
  private Application() {}

  /** Arguments: the address of a node's native listener, and a topic with one partition. */
  public static void main(String[] arguments) {
    String topic = arguments[1];
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "application");
    try (ClientLog log = ClientSettings.connect(arguments[0])) {
      System.out.println("JDK " + Runtime.version().feature());
      for (Compression compression : Compression.values()) {
        produce(system, log, topic, compression);
      }
      System.out.println("first member read " + consume(system, log, topic, 3));
      System.out.println("second member read " + consume(system, log, topic, 2));
      try {
        ClientSettings.member(system).close();
      } catch (IllegalStateException e) {
        System.out.println(e.getMessage());
      }
    } finally {
      system.terminate();
    }
  }

  private static void produce(
      ActorSystem<?> system, ClientLog log, String topic, Compression compression) {
    ProducerSettings<String, String> settings =
        ProducerSettings.create(system, log, Serializer.string(), Serializer.string())
            .withCompression(compression);
    Source.single(ProducerRecord.<String, String>of(topic, compression.name()))
        .runWith(Producer.plainSink(settings), system)
        .toCompletableFuture()
        .join();
  }

  /** Joins the group, reads and commits {@code count} records, and leaves. */
  private static List<String> consume(
      ActorSystem<?> system, ClientLog log, String topic, int count) {
    ConsumerSettings<String, String> settings =
        ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string())
            .withGroupId(topic + "-readers");
    List<String> values = new ArrayList<>();
    var control =
        Consumer.committableSource(settings, Subscriptions.topics(topic))
            .take(count)
            .map(
                message -> {
                  values.add(message.record().value());
                  return message.committableOffset();
                })
            .toMat(
                Committer.sink(CommitterSettings.create(system)), Consumer::createDrainingControl)
            .run(system);
    control.streamCompletion().toCompletableFuture().join();
    control.drainAndShutdown(system.executionContext()).toCompletableFuture().join();
    return values;
  }
}
