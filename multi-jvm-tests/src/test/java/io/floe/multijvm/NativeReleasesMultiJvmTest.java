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
import io.floe.client.ConsumerSettings;
import io.floe.client.Credentials;
import io.floe.client.Deserializer;
import io.floe.client.Subscriptions;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.security.setup.ClusterSecrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    Path libraries = FirstRelease.launcher().resolveSibling("cli/target/floe/lib/*");
    Path program = Files.writeString(directory.resolve("OldClient.java"), OLD_CLIENT);
    try (EmbeddedFloe fixed = secured("fixed", "tls = off, principal = \"User:admin\"");
        EmbeddedFloe closed = secured("closed", "tls = auto")) {
      fixed.createTopic("orders", 1);
      List<String> command =
          List.of(
              Path.of(System.getProperty("java.home"), "bin/java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-cp",
              libraries.toString(),
              program.toString(),
              fixed.bootstrap(),
              closed.bootstrap());
      Commands.Result result = Commands.run("", command, Duration.ofMinutes(3));
      assertThat(result.out())
          .as(result.err())
          .containsSubsequence("read old", "failed: ", "this listener requires TLS");
    }
  }

  @Test
  void aNewClientWorksWithAnOldNodeUnlessItAsksForSecurity() throws Exception {
    NodeProcess node =
        nodes.launchThrough(
            FirstRelease.launcher(), directory.resolve("old"), "--native", "127.0.0.1:0");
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
    } finally {
      system.terminate();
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
