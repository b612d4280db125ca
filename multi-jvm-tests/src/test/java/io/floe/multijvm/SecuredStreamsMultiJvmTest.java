package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FreePorts;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.client.ClientLog;
import io.floe.client.ClientSecurity;
import io.floe.client.ClientSecurityException;
import io.floe.client.ClientSettings;
import io.floe.client.ClientTls;
import io.floe.client.Committer;
import io.floe.client.CommitterSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Credentials;
import io.floe.client.Deserializer;
import io.floe.client.Producer;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.Subscriptions;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.security.setup.ClusterSecrets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SystemGuardian;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Streams on a secured cluster of three embedded nodes.
@Tag("full")
final class SecuredStreamsMultiJvmTest {
  private static final int PARTITIONS = 6;
  private static final int RECORDS = 600;
  private static final List<String> HOSTS = List.of("127.0.0.1");
  private static final ClusterSecrets SECRETS = ClusterSecrets.create();
  private static final Map<Integer, EmbeddedFloe> NODES = new ConcurrentSkipListMap<>();

  @TempDir private static Path directory;

  @BeforeAll
  static void startCluster() throws Exception {
    List<String> seeds =
        IntStream.range(0, 3).mapToObj(_ -> "127.0.0.1:" + FreePorts.next()).toList();
    List<Future<?>> starts = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int id : List.of(1, 2, 3)) {
        EmbeddedFloeSettings settings =
            EmbeddedFloeSettings.of(directory.resolve("node-" + id))
                .withCluster(id, seeds.get(id - 1), String.join(",", seeds))
                .withConfig(SECRETS.writeNode(directory.resolve("secrets-" + id), HOSTS));
        starts.add(threads.submit(() -> NODES.put(id, EmbeddedFloe.start(settings))));
      }
    }
    for (Future<?> start : starts) {
      start.get();
    }
  }

  @AfterAll
  static void stopCluster() {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      NODES.values().forEach(node -> threads.execute(node::close));
    }
  }

  private static EmbeddedFloe first() {
    return NODES.values().iterator().next();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(2, TimeUnit.MINUTES);
  }

  /// Creates a topic that several nodes write.
  private static void createTopic(String topic) {
    first().createTopic(topic, PARTITIONS);
    assertThat(
            first().node().log().log().metadata().topic(topic).partitions().stream()
                .map(partition -> partition.last().writer().node())
                .distinct())
        .hasSizeGreaterThan(1);
  }

  private static void write(ClientLog log, String topic) throws Exception {
    ActorSystem<?> system = first().system();
    get(
        Source.range(0, RECORDS - 1)
            .map(
                n -> ProducerRecord.<String, String>of(topic, "" + n).withPartition(n % PARTITIONS))
            .runWith(
                Producer.plainSink(
                    ProducerSettings.create(system, log, Serializer.string(), Serializer.string())),
                system));
  }

  private static void assertReadsAndCommits(ClientLog log, String topic, String group)
      throws Exception {
    ActorSystem<?> system = first().system();
    List<String> values = new ArrayList<>();
    get(
        Consumer.committableSource(
                ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string())
                    .withGroupId(group),
                Subscriptions.topics(topic))
            .take(RECORDS)
            .map(
                message -> {
                  values.add(message.record().value());
                  return message.committableOffset();
                })
            .runWith(Committer.sink(CommitterSettings.create(system)), system));
    assertThat(values).doesNotHaveDuplicates().hasSize(RECORDS);
  }

  private static ClientTls.PemFiles tls() {
    return ClientTls.trusting(directory.resolve("secrets-1").resolve(ClusterSecrets.CA_FILE));
  }

  @Test
  void streamsInANodeNeedNoCredentialsAndNoAcls() throws Exception {
    createTopic("inside");
    write(first().log(), "inside");
    assertReadsAndCommits(NODES.get(2).log(), "inside", "inside");
  }

  @Test
  void remoteStreamsHaveTheRightsOfTheirLoginOnEveryNode() throws Exception {
    createTopic("outside");
    Path certificate = directory.resolve("app.pem");
    Path key = directory.resolve("app.key");
    SECRETS
        .clientAuthority()
        .issue("app", List.of(), true, Instant.now().plusSeconds(3_600))
        .write(certificate, key);
    try (ClientLog admin =
            ClientSettings.create()
                .connectTo(
                    first().bootstrap(),
                    ClientSecurity.NONE
                        .withTls(tls())
                        .withCredentials(
                            Credentials.password(ClusterSecrets.ADMIN, SECRETS.password())));
        ClientLog app =
            ClientSettings.create()
                .connectTo(
                    first().bootstrap(),
                    ClientSecurity.NONE.withTls(tls().withCertificate(certificate, key)))) {
      write(admin, "outside");
      allowReading(Resource.topic("outside"));
      // Their coordinators are on different nodes, so some calls are forwarded.
      for (String group : List.of("a", "b", "c")) {
        assertThatThrownBy(() -> assertReadsAndCommits(app, "outside", group))
            .hasCauseInstanceOf(ClientSecurityException.class);
        allowReading(Resource.group(group));
        assertReadsAndCommits(app, "outside", group);
      }
      assertThatThrownBy(() -> write(app, "outside"))
          .hasCauseInstanceOf(ClientSecurityException.class);
    }
  }

  private static void allowReading(Resource resource) throws Exception {
    List<Acl> acls = List.of(Acl.allow("User:CN=app", AclOperation.READ, resource));
    assertThat(get(first().node().log().admin().security().createAcls(Caller.NODE, acls, false)))
        .isInstanceOf(AdminResult.Done.class);
  }

  @Test
  void aMemberOfThePekkoClusterPresentsItsNodeCertificate() throws Exception {
    createTopic("member");
    Config config =
        ConfigFactory.parseString(
                """
                include classpath("floe-member-tls.conf")
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                pekko.cluster.seed-nodes = ["pekko://floe@%s"]
                """
                    .formatted(first().node().clusterAddress()))
            .withFallback(
                SECRETS
                    .writeNode(directory.resolve("member"), HOSTS)
                    .withOnlyPath("floe.security.cluster"));
    ActorSystem<Void> application =
        ActorSystem.create(Behaviors.empty(), "floe", ConfigFactory.load(config));
    // Remoting delays termination through such a hook. This one never answers.
    ExtendedActorSystem classic = (ExtendedActorSystem) application.classicSystem();
    classic
        .systemGuardian()
        .tell(
            SystemGuardian.RegisterTerminationHook$.MODULE$,
            classic.systemActorOf(Props.empty(), "stalled"));
    try (ClientLog log = ClientSettings.member(application)) {
      write(log, "member");
      assertReadsAndCommits(log, "member", "member");
    } finally {
      application.terminate();
      get(application.getWhenTerminated());
    }
  }
}
