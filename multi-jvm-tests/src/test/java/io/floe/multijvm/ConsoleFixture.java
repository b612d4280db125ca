package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Three node processes and a browser for all tests of a class. A test fails if the browser logs an
/// error that the test has not declared. A failed test leaves a screenshot next to the nodes' logs.
final class ConsoleFixture implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final Nodes nodes = new Nodes();
  private final List<Pattern> expectedErrors = new ArrayList<>();
  private @Nullable Browser browser;
  private @Nullable Cluster cluster;
  private @Nullable KafkaProducer<byte[], byte[]> producer;
  private String address = "";
  private boolean hasFailed;

  /// Starts the browser and the nodes. Call it from a `@BeforeAll` method.
  void start(String name, Path directory) throws Exception {
    nodes.open(name);
    browser = Browser.start(directory.resolve("profile"));
    // A node that restarts must come back at the address that the browser has.
    List<String> addresses =
        Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(3).toList();
    address = addresses.getFirst();
    String store = "floe.tiering.url=file://" + Files.createDirectory(directory.resolve("objects"));
    String lake = "floe.tables.url=file://" + Files.createDirectory(directory.resolve("lake"));
    cluster =
        new Cluster(
            nodes,
            directory,
            3,
            id ->
                List.of(
                    "--http",
                    addresses.get(id - 1),
                    "--set",
                    store,
                    "--set",
                    lake,
                    "--set",
                    "floe.tiering.interval=10s",
                    "--set",
                    "floe.retention.check-interval=2s"));
    cluster.form(3);
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrap(1)),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  Browser browser() {
    return Objects.requireNonNull(browser);
  }

  Cluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  Admin admin() {
    return cluster().admin(1);
  }

  /// Opens a page of node 1's console, such as `topics/orders`.
  void open(String page) {
    browser().open("http://" + address + "/#/" + page);
  }

  void createTopic(String name, int partitions) throws Exception {
    admin().createTopics(List.of(new NewTopic(name, partitions, (short) 3))).all().get();
  }

  /// Produces with Kafka's client, and waits for the acknowledgements.
  void produce(List<ProducerRecord<byte[], byte[]>> records) throws Exception {
    for (Future<?> sent : records.stream().map(Objects.requireNonNull(producer)::send).toList()) {
      sent.get();
    }
  }

  /// Produces these values to partition 0.
  void produce(String topic, List<String> values) throws Exception {
    produce(
        values.stream()
            .map(value -> new ProducerRecord<byte[], byte[]>(topic, 0, null, utf8(value)))
            .toList());
  }

  /// Commits an offset of partition 0, which creates the group.
  void commit(String group, String topic, long offset) throws Exception {
    admin()
        .alterConsumerGroupOffsets(
            group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// Declares that requests may fail in this test, since the browser logs each such failure.
  ///
  /// @param path a regular expression for the beginning of the path
  /// @param outcome a regular expression for the status or the network error
  void expectFailedRequests(String path, String outcome) {
    expectedErrors.add(
        Pattern.compile(
            "^http://[^/]+" + path + "\\S* - Failed to load resource: .*(" + outcome + ")"));
  }

  void assertNoBrowserErrors() {
    assertThat(browser().takeErrors())
        .as("the browser's errors")
        .filteredOn(error -> expectedErrors.stream().noneMatch(each -> each.matcher(error).find()))
        .isEmpty();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    expectedErrors.clear();
    browser().resize(1280, 900);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    if (context.getExecutionException().isPresent()) {
      hasFailed = true;
      saveScreenshot(context.getRequiredTestMethod().getName());
    }
    browser().leave();
    assertNoBrowserErrors();
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    try {
      if (producer != null) {
        producer.close(Duration.ZERO);
      }
      if (cluster != null) {
        cluster.close();
      }
      if (browser != null) {
        browser.close();
      }
    } finally {
      nodes.close(hasFailed);
    }
  }

  /// Saves what the browser shows next to the nodes' logs, for a person to look at.
  void saveScreenshot(String name) throws IOException {
    Path logs =
        Files.createDirectories(Path.of(System.getProperty("floe.test.logs", "target/node-logs")));
    browser().saveScreenshot(logs.resolve(name + ".png"));
    System.out.println("NOTE screenshot: " + logs.resolve(name + ".png").toAbsolutePath());
  }
}
