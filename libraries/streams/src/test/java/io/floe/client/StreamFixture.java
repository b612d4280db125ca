package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.testsupport.log.CoordinatingLog;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/// An actor system and an in-memory log for each test. After each test nothing of the log may still
/// be held.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StreamFixture {
  static final String TOPIC = "orders";
  static final String ONE_THREAD = "one-thread";

  ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "unused");
  CoordinatingLog log = new CoordinatingLog();
  ClientLog client = ClientLog.of(log);

  @BeforeAll
  void startSystem() {
    system.terminate();
    Config dispatcher =
        ConfigFactory.parseString(
            "type = Dispatcher, executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 1");
    system =
        ActorSystem.create(
            Behaviors.empty(), "client-test", ConfigFactory.load(dispatcher.atKey(ONE_THREAD)));
  }

  @AfterAll
  void stopSystem() {
    system.terminate();
  }

  @BeforeEach
  void freshLog() throws Exception {
    log.close();
    log = new CoordinatingLog();
    client = open();
  }

  /// The way to the log: in the process, or another that a subclass takes.
  ClientLog open() throws Exception {
    return ClientLog.of(log);
  }

  @AfterEach
  void nothingIsHeld() {
    eventually(() -> log.openSlices() == 0 && log.unclosedWaits() == 0);
    assertThat(log.slicesClosedTwice()).isZero();
  }

  ConsumerSettings<String, String> consumer() {
    return ConsumerSettings.create(system, client, Deserializer.string(), Deserializer.string())
        .withRetryBackoff(Duration.ofMillis(5))
        .withPartitionRefreshInterval(Duration.ofMillis(20));
  }

  ProducerSettings<String, String> producer() {
    return ProducerSettings.create(system, client, Serializer.string(), Serializer.string())
        .withRetryBackoff(Duration.ofMillis(2));
  }

  /// Reads `count` records and cancels.
  List<ConsumerRecord<String, String>> read(
      ConsumerSettings<String, String> settings, Subscription subscription, int count) {
    return get(
        Consumer.plainSource(settings, subscription).take(count).runWith(Sink.seq(), system));
  }

  static List<String> values(List<ConsumerRecord<String, String>> records) {
    return records.stream().map(record -> String.valueOf(record.value())).toList();
  }

  static List<String> numbers(int from, int to) {
    return java.util.stream.IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }
}
