package io.floe.bench.node;

import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Subscriptions;
import io.floe.client.embedded.EmbeddedFloe;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;

/// Reads a topic as a Pekko stream by Floe's own client: from outside of a node, or in the process
/// of the node itself. Runs in a JVM of its own.
public final class NativeDriver {
  static final String IN_NODE = "in-node";

  private NativeDriver() {}

  /// Arguments: `HOST:PORT` of a native listener, or `in-node` and a data directory; topic;
  /// records.
  public static void main(String[] arguments) throws Exception {
    if (arguments[0].equals(IN_NODE)) {
      try (EmbeddedFloe floe = EmbeddedFloe.start(Path.of(arguments[1]))) {
        measure(floe.system(), floe.log(), arguments[2], Long.parseLong(arguments[3]));
      }
      return;
    }
    ActorSystem<Void> system = Streams.system();
    try (ClientLog log = ClientSettings.connect(arguments[0])) {
      measure(system, log, arguments[1], Long.parseLong(arguments[2]));
    }
    system.terminate();
  }

  private static void measure(ActorSystem<?> system, ClientLog log, String topic, long records)
      throws Exception {
    ConsumerSettings<byte[], byte[]> settings =
        ConsumerSettings.create(system, log, Deserializer.bytes(), Deserializer.bytes());
    Streams.measure(
        count ->
            Consumer.plainSource(settings, Subscriptions.topics(topic))
                .take(count)
                .map(record -> record.value() == null ? 0L : record.value().length)
                .runWith(Sink.fold(0L, Long::sum), system)
                .toCompletableFuture()
                .get(),
        records);
  }
}
