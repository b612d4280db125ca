package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.cli.process.NodeProcess;
import io.floe.client.ClientLog;
import io.floe.client.ClientSecurity;
import io.floe.client.ClientSecurityException;
import io.floe.client.ClientSettings;
import io.floe.client.ClientTls;
import io.floe.client.Consumer;
import io.floe.client.ConsumerException;
import io.floe.client.ConsumerMessage.TransactionalOffset;
import io.floe.client.ConsumerSettings;
import io.floe.client.Credentials;
import io.floe.client.Deserializer;
import io.floe.client.ProducerMessage;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.Subscriptions;
import io.floe.client.Transactional;
import io.floe.client.TransactionalException;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.client.testkit.FloeTestKit;
import io.floe.security.setup.ClusterSecrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The native protocol between this build and the first release, in both directions.
@Tag("full")
final class NativeReleasesMultiJvmTest {
  private static final String OLD_CLIENT =
      """
      import io.floe.client.*;
      import org.apache.pekko.actor.typed.ActorSystem;
      import org.apache.pekko.actor.typed.javadsl.Behaviors;
      import org.apache.pekko.stream.javadsl.*;

      void main(String[] addresses) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "old");
        for (String address : addresses) {
          try (ClientLog log =
              ClientSettings.create().withAnswerTimeout(Duration.ofSeconds(8)).connectTo(address)) {
            var out = ProducerSettings.create(system, log, Serializer.string(), Serializer.string());
            Source.single(ProducerRecord.<String, String>of("orders", "old"))
                .runWith(Producer.plainSink(out), system).toCompletableFuture().join();
            var in = ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string());
            IO.println("read " + Consumer.plainSource(in, Subscriptions.topics("orders"))
                .runWith(Sink.head(), system).toCompletableFuture().join().value());
          } catch (CompletionException e) {
            IO.println("failed: " + e.getMessage());
          }
        }
        Runtime.getRuntime().halt(0);
      }
      """;

  /// Reads in pieces of 1 KiB, so that many reads hold only aborted records.
  private static final String OLD_READER =
      """
      import io.floe.client.*;
      import org.apache.pekko.actor.typed.ActorSystem;
      import org.apache.pekko.actor.typed.javadsl.Behaviors;
      import org.apache.pekko.stream.javadsl.*;

      void main(String[] address) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "old");
        try (ClientLog log = ClientSettings.connect(address[0])) {
          var in = ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string())
              .withFetchBytesMax(1024);
          var topic = Subscriptions.topics("orders");
          IO.println("records " + Consumer.plainSource(in, topic).map(ConsumerRecord::value)
              .take(3).runWith(Sink.seq(), system).toCompletableFuture().join());
          IO.println("batches " + Consumer.batchSource(in, topic).filter(batch -> !batch.isControl())
              .map(ConsumerBatch::baseOffset)
              .take(3).runWith(Sink.seq(), system).toCompletableFuture().join());
          IO.println("tail " + Consumer.plainSource(in, topic.startingAt(StartAt.offset(45)))
              .takeWithin(Duration.ofSeconds(1))
              .runWith(Sink.seq(), system).toCompletableFuture().join());
        } catch (CompletionException e) {
          IO.println("failed: " + e.getMessage());
        }
        Runtime.getRuntime().halt(0);
      }
      """;

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private EmbeddedFloe secured(String name, String listener) throws Exception {
    Config config =
        ConfigFactory.parseString("floe.native.security { " + listener + " }")
            .withFallback(
                ClusterSecrets.create()
                    .writeNode(directory.resolve(name + "-secrets"), List.of("127.0.0.1")));
    return EmbeddedFloe.start(EmbeddedFloeSettings.of(directory.resolve(name)).withConfig(config));
  }

  @Test
  void anOldClientWorksWithAFixedPrincipalAndIsToldWhyNotElsewhere() throws Exception {

    try (EmbeddedFloe fixed = secured("fixed", "tls = off, principal = \"User:admin\"");
        EmbeddedFloe closed = secured("closed", "tls = auto")) {
      fixed.createTopic("orders", 1);
      Commands.Result result = runWithOldClient(OLD_CLIENT, fixed.bootstrap(), closed.bootstrap());
      assertThat(result.out())
          .as(result.err())
          .containsSubsequence("read old", "failed: ", "this listener requires TLS");
    }
  }

  private Commands.Result runWithOldClient(String source, String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp"));
    command.add(Release.V0_1_0.launcher().resolveSibling("cli/target/floe/lib/*").toString());
    command.add(Files.writeString(directory.resolve("OldClient.java"), source).toString());
    command.addAll(List.of(arguments));
    return Commands.run("", command, Duration.ofMinutes(3));
  }

  @Test
  void anOldClientReadsOnlyCommittedRecordsAndPassesAbortedRuns() throws Exception {
    try (FloeTestKit kit = FloeTestKit.startWithKafka();
        var producer =
            new KafkaProducer<>(
                Map.of(
                    "bootstrap.servers",
                    kit.kafka(),
                    "transactional.id",
                    "writer",
                    "transaction.timeout.ms",
                    600_000),
                new StringSerializer(),
                new StringSerializer())) {
      kit.createTopic("orders", 1);
      kit.write("orders", "plain");
      producer.initTransactions();
      for (String value : List.of("first", "second")) {
        send(producer, "aborted".repeat(100), 19);
        producer.abortTransaction();
        send(producer, value, 1);
        producer.commitTransaction();
      }
      send(producer, "aborted".repeat(100), 19);
      producer.abortTransaction();
      send(producer, "open", 1);
      kit.write("orders", "behind the open transaction");

      Commands.Result result = runWithOldClient(OLD_READER, kit.bootstrap());

      assertThat(result.out())
          .as(result.err())
          .containsSubsequence("records [plain, first, second]", "batches [0, 21, 43]", "tail []")
          .doesNotContain("truncated");
    }
  }

  /// Begins a transaction, and writes each record in a batch of its own.
  private static void send(KafkaProducer<String, String> producer, String value, int count)
      throws Exception {
    producer.beginTransaction();
    for (int i = 0; i < count; i++) {
      producer.send(new ProducerRecord<>("orders", value)).get(2, TimeUnit.MINUTES);
    }
  }

  @Test
  void aNewClientWorksWithAnOldNodeUnlessItAsksForSecurityOrTransactions() throws Exception {
    NodeProcess node =
        nodes.launchThrough(
            Release.V0_1_0.launcher(), directory.resolve("old"), "--native", "127.0.0.1:0");
    String address = Objects.requireNonNull(node.awaitReady(Nodes.READY_LIMIT).nativeClients());
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", nodes.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", 0, null, "new")).get(2, TimeUnit.MINUTES);
    }
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "new", ConfigFactory.load());
    try {
      ClientSecurity plain = ClientSecurity.NONE;
      assertThat(first(system, plain, address, "orders")).isEqualTo("new");
      assertThatThrownBy(() -> first(system, plain, address, "absent"))
          .hasCauseInstanceOf(ConsumerException.UnknownPartition.class);
      for (ClientSecurity secured :
          List.of(
              plain.withTls(ClientTls.trustingJdk()),
              plain.withCredentials(Credentials.password("a", "b")))) {
        assertThatThrownBy(() -> first(system, secured, address, "orders"))
            .hasCauseInstanceOf(ClientSecurityException.class);
      }
      assertThatThrownBy(() -> copyInTransactions(system, address))
          .cause()
          .isInstanceOf(TransactionalException.class)
          .hasMessageContaining("speaks version 2 of the native protocol, and transactions need 5");
    } finally {
      system.terminate();
    }
  }

  private static void copyInTransactions(ActorSystem<?> system, String address) throws Exception {
    try (ClientLog log = ClientSettings.connect(address)) {
      var in = ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string());
      var out = ProducerSettings.create(system, log, Serializer.string(), Serializer.string());
      Transactional.source(in.withGroupId("copiers"), Subscriptions.topics("orders"))
          .map(
              message ->
                  ProducerMessage.<String, String, TransactionalOffset>passThrough(
                      message.partitionOffset()))
          .runWith(Transactional.sink(out, "copier"), system)
          .toCompletableFuture()
          .get(2, TimeUnit.MINUTES);
    }
  }

  private static String first(
      ActorSystem<?> system, ClientSecurity security, String address, String topic)
      throws Exception {
    try (ClientLog log = ClientSettings.create().connectTo(address, security)) {
      return Consumer.plainSource(
              ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string()),
              Subscriptions.topics(topic))
          .runWith(Sink.head(), system)
          .toCompletableFuture()
          .get(2, TimeUnit.MINUTES)
          .value();
    }
  }
}
