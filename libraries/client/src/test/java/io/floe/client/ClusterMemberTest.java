package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.client.testkit.FloeTestKit;
import io.floe.security.setup.ClusterSecrets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An application that is a member of the nodes' Pekko cluster.
final class ClusterMemberTest {
  @Test
  void saysWhatToDoWhenItSeesNoListener() {
    AtomicInteger looks = new AtomicInteger();
    Supplier<List<HostPort>> none =
        () -> {
          looks.incrementAndGet();
          return List.of();
        };
    try (RemoteLog log =
        new RemoteLog(RemoteSettings.defaults("member"), none, Duration.ofMillis(10))) {
      // The second look shows that the result of the first one is recorded.
      eventually(() -> looks.get() > 1);
      assertThat(failureOf(log.refreshed(), IllegalStateException.class))
          .hasMessageContaining("--native off");
    }
  }

  @Test
  void joinsTheNodesByTheDocumentedSettingsAndFindsTheirListeners() {
    readsAsAMember(ConfigFactory.empty(), "floe-member.conf", ConfigFactory.empty());
  }

  /// No ACL allows anything.
  @Test
  @Tag("full")
  void joinsASecuredClusterWithANodeCertificate(@TempDir Path directory) {
    ClusterSecrets secrets = ClusterSecrets.create();
    List<String> hosts = List.of("localhost", "127.0.0.1");
    readsAsAMember(
        secrets.writeNode(directory.resolve("node"), hosts),
        "floe-member-tls.conf",
        secrets
            .writeNode(directory.resolve("member"), hosts)
            .withOnlyPath("floe.security.cluster"));
  }

  private static void readsAsAMember(Config node, String include, Config member) {
    try (FloeTestKit kit = FloeTestKit.start(node)) {
      kit.createTopic("orders", 1);
      kit.write("orders", "a", "b", "c");
      Config config =
          ConfigFactory.parseString(
              """
              include classpath("%s")
              pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              pekko.cluster.seed-nodes = ["pekko://floe@%s"]
              """
                  .formatted(include, kit.floe().node().clusterAddress()));
      ActorSystem<Void> application =
          ActorSystem.create(
              Behaviors.empty(), "floe", ConfigFactory.load(member.withFallback(config)));
      try (ClientLog log = ClientSettings.member(application)) {
        ConsumerSettings<String, String> settings =
            ConsumerSettings.create(application, log, Deserializer.string(), Deserializer.string());
        assertThat(
                get(
                    Consumer.plainSource(settings, Subscriptions.topics("orders"))
                        .take(3)
                        .runWith(Sink.seq(), application)))
            .extracting(ConsumerRecord::value)
            .containsExactly("a", "b", "c");
      } finally {
        application.terminate();
        get(application.getWhenTerminated());
      }
    }
  }
}
