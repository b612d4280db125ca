package io.floe.client.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.NodeStartException;
import io.floe.client.ClientLog;
import io.floe.client.Consumer;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Producer;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.Subscriptions;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.model.FileTrees;
import io.floe.model.TemporaryDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/// A whole node in the process of a test, on a directory of its own that goes with it. Small: a few
/// megabytes of disk. The first start in a JVM takes a few seconds, most of them for loading
/// classes, and less with `-XX:TieredStopAtLevel=1`; each further one a quarter of a second.
///
/// ```
/// static final FloeTestKit floe = FloeTestKit.start();
///
/// @AfterAll static void stop() { floe.close(); }
///
/// @Test void countsOrders() {
///   floe.createTopic("orders", 3);
///   floe.write("orders", "a", "b");
///   …
///   assertEquals(List.of("2"), floe.read("counts", 1));
/// }
/// ```
///
/// Thread-safety: any thread. The small helpers block, for at most ten seconds.
public final class FloeTestKit implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Durability is what it always is; what differs is only the size of buffers and the pace of a
  /// cluster that has one node.
  private static final String SMALL =
      """
      floe.store.tail-cache-bytes = 16MiB
      floe.store.write-back-bytes = 16MiB
      floe.store.hot-file-bytes = 1MiB
      floe.store.pool-files-max = 0
      floe.groups.partitions = 1
      floe.transactions.partitions = 1
      """;

  static {
    ClassesAhead.begin();
  }

  private final EmbeddedFloe floe;
  private final Path directory;

  private FloeTestKit(EmbeddedFloe floe, Path directory) {
    this.floe = floe;
    this.directory = directory;
  }

  /// Starts a node.
  ///
  /// Errors: `IllegalStateException` with what is wrong and what to do.
  public static FloeTestKit start() {
    return start(ConfigFactory.empty());
  }

  /// Starts a node with settings of `floe` that differ from the kit's.
  public static FloeTestKit start(Config overrides) {
    return start(overrides, settings -> settings);
  }

  /// Starts a node that Kafka clients reach at [#kafka]. `floe-gateway` must be on the class path.
  public static FloeTestKit startWithKafka() {
    return startWithKafka(ConfigFactory.empty());
  }

  /// As [#startWithKafka()], with settings of `floe` that differ from the kit's.
  public static FloeTestKit startWithKafka(Config overrides) {
    return start(overrides, settings -> settings.withKafka("127.0.0.1:0"));
  }

  private static FloeTestKit start(
      Config overrides, UnaryOperator<EmbeddedFloeSettings> listeners) {
    Path directory = null;
    EmbeddedFloe started = null;
    try {
      directory = TemporaryDirectories.create("floe-testkit-");
      started =
          EmbeddedFloe.start(
              listeners.apply(
                  EmbeddedFloeSettings.of(directory)
                      .withConfig(overrides.withFallback(ConfigFactory.parseString(SMALL)))));
      return new FloeTestKit(started, directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (NodeStartException e) {
      throw new IllegalStateException(e.getMessage(), e);
    } finally {
      if (started == null && directory != null) {
        delete(directory);
      }
    }
  }

  public EmbeddedFloe floe() {
    return floe;
  }

  public ActorSystem<?> system() {
    return floe.system();
  }

  public ClientLog log() {
    return floe.log();
  }

  /// For [io.floe.client.ClientSettings#connect]: over TCP, as from another process.
  public String bootstrap() {
    return floe.bootstrap();
  }

  /// `host:port` for Kafka clients.
  ///
  /// Errors: `IllegalStateException` unless the kit was started by [#startWithKafka()].
  public String kafka() {
    String address = floe.kafka();
    if (address == null) {
      throw new IllegalStateException(
          "this node has no Kafka listener: start it by FloeTestKit.startWithKafka()");
    }
    return address;
  }

  public void createTopic(String name, int partitions) {
    floe.createTopic(name, partitions);
  }

  /// Sets configs of a group. A share group starts at the latest record unless
  /// `share.auto.offset.reset` is `earliest`.
  public void configureGroup(String groupId, Map<String, String> configs) {
    floe.configureGroup(groupId, configs);
  }

  public ConsumerSettings<String, String> consumerSettings() {
    return ConsumerSettings.create(system(), log(), Deserializer.string(), Deserializer.string());
  }

  public ProducerSettings<String, String> producerSettings() {
    return ProducerSettings.create(system(), log(), Serializer.string(), Serializer.string());
  }

  /// Writes values without keys and waits until they are acknowledged.
  public void write(String topic, String... values) {
    get(
        Source.from(List.of(values))
            .map(value -> ProducerRecord.<String, String>of(topic, value))
            .runWith(Producer.plainSink(producerSettings()), system()));
  }

  /// Waits for the first `count` values of a topic, from its beginning; those of one partition come
  /// in order.
  public List<@Nullable String> read(String topic, int count) {
    return get(
            Consumer.plainSource(consumerSettings(), Subscriptions.topics(topic))
                .take(count)
                .runWith(Sink.<ConsumerRecord<String, String>>seq(), system()))
        .stream()
        .<@Nullable String>map(ConsumerRecord::value)
        .toList();
  }

  private static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw new IllegalStateException("not done within " + TIMEOUT, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /// Stops the node and deletes its directory.
  @Override
  public void close() {
    floe.close();
    delete(directory);
  }

  private static void delete(Path directory) {
    try {
      FileTrees.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
