package io.floe.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.ProduceLoad;
import io.floe.adminclient.ProduceOptions;
import io.floe.adminclient.Profile;
import io.floe.adminclient.RemoteProducer;
import io.floe.adminclient.RemoteRecords;
import io.floe.adminclient.TopicDefaultsAdmin;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.security.setup.ClientProfiles;
import io.floe.security.setup.ClusterSecrets;
import io.floe.testcluster.InProcessCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Profiles against each kind of Kafka listener: those that work, and the errors of the others.
@Tag("full")
final class ProfilesOnANodeTest {
  private static final String PASSWORD = "MARKER \"é\\ ;=#";
  private static final ClusterSecrets SECRETS = ClusterSecrets.create();
  private static final String SECURED = "PLAINTEXT";

  @TempDir static Path dir;
  private static ECKey issuerKey;
  private static InProcessCluster nodes;
  private static ClusterConnection admin;

  @BeforeAll
  static void startNode() throws Exception {
    issuerKey = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
    Path keys = Files.writeString(dir.resolve("jwks"), new JWKSet(issuerKey).toString());
    Config config =
        ConfigFactory.parseString(
                """
                floe.security.oauth { jwks-url = "%s", issuer = tests, audience = floe }
                floe.native.listen = off
                floe.gateway.listeners {
                  open { listen-port = 0, security { tls = off, principal = "User:guest" } }
                  sasl { listen-port = 0, security.tls = off }
                  mutual { listen-port = 0, security.authentication = certificate }
                }
                """
                    .formatted(keys.toUri()))
            .withFallback(SECRETS.writeNode(dir.resolve("node"), List.of("127.0.0.1")));
    nodes = InProcessCluster.startAlone((_, _) -> config);
    admin = connect(SECURED, scram("admin", SECRETS.password()));
  }

  @AfterAll
  static void stopNode() {
    admin.close();
    nodes.close();
  }

  private static HostPort address(String listener) {
    return nodes.server(1).listeners().kafkaListeners().stream()
        .filter(each -> each.advertised().listener().equalsIgnoreCase(listener))
        .findAny()
        .orElseThrow()
        .bound();
  }

  private static String scram(String user, String password) {
    Map<String, String> trust = ClientProfiles.trust(SECRETS.clientAuthority().pem());
    return ClientProfiles.java("", "SASL_SSL", trust, user, password);
  }

  private static Profile profile(String text) throws IOException {
    return Profile.load(Files.writeString(Files.createTempFile(dir, "", ".properties"), text));
  }

  private static ClusterConnection connect(String listener, String profile) throws IOException {
    return ClusterConnection.connect(
        address(listener).toString(), profile.isEmpty() ? Profile.NONE : profile(profile));
  }

  private static String certificate(ClusterSecrets issuer, Instant expiry) throws IOException {
    Path files = Files.createTempDirectory(dir, "client");
    issuer
        .clientAuthority()
        .issue("app", List.of(), true, expiry)
        .write(files.resolve("pem"), files.resolve("key"));
    Path both = files.resolve("both");
    Files.writeString(
        both, Files.readString(files.resolve("key")) + Files.readString(files.resolve("pem")));
    return scram("unused", "unused")
        + "security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location="
        + both;
  }

  private static void assertFails(ThrowingCallable call, String... words) {
    assertThatThrownBy(call)
        .hasMessageContainingAll(words)
        .hasMessageNotContainingAny("MARKER", "\n");
  }

  @Test
  void logsInWithEveryMechanism() throws Exception {
    admin.users().create("every", PASSWORD);
    String scram = scram("every", PASSWORD);
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(),
            new JWTClaimsSet.Builder()
                .issuer("tests")
                .audience("floe")
                .subject("every")
                .expirationTime(Date.from(Instant.now().plusSeconds(3600)))
                .build());
    token.sign(new ECDSASigner(issuerKey));
    String oauth =
        scram
            + """
            sasl.mechanism=OAUTHBEARER
            sasl.jaas.config=%1$s.OAuthBearerLoginModule required;
            sasl.login.callback.handler.class=%1$s.OAuthBearerLoginCallbackHandler
            sasl.oauthbearer.token.endpoint.url=%2$s
            """
                .formatted(
                    "org.apache.kafka.common.security.oauthbearer",
                    Files.writeString(dir.resolve("token"), token.serialize()).toUri());

    connect(SECURED, scram).close();
    connect(SECURED, scram.replace("SHA-512", "SHA-256")).close();
    connect(SECURED, scram.replace("SCRAM-SHA-512", "PLAIN").replace("scram.Scram", "plain.Plain"))
        .close();
    connect(SECURED, oauth).close();
    connect("sasl", scram.replace("SASL_SSL", "SASL_PLAINTEXT")).close();
    connect("mutual", certificate(SECRETS, Instant.now().plusSeconds(3600))).close();
    assertThat(profile(oauth).security())
        .extracting(security -> security.authorization())
        .isEqualTo("Bearer " + token.serialize());
  }

  /// A profile for mutual TLS whose stores have this type. Its key has a password of its own.
  private static String stores(String type) throws Exception {
    var client =
        SECRETS.clientAuthority().issue("app", List.of(), true, Instant.now().plusSeconds(3600));
    KeyStore trust = KeyStore.getInstance(type);
    trust.load(null, null);
    trust.setCertificateEntry("ca", SECRETS.clientAuthority().certificate());
    KeyStore keys = KeyStore.getInstance(type);
    keys.load(null, null);
    keys.setKeyEntry(
        "app", client.key(), "MARKER-key".toCharArray(), new Certificate[] {client.certificate()});
    return """
        security.protocol=SSL
        ssl.truststore.type=%1$s
        ssl.truststore.location=%2$s
        ssl.truststore.password=MARKER-trust
        ssl.keystore.type=%1$s
        ssl.keystore.location=%3$s
        ssl.keystore.password=MARKER-store
        ssl.key.password=MARKER-key
        """
        .formatted(type, save(trust, "MARKER-trust"), save(keys, "MARKER-store"));
  }

  private static Path save(KeyStore store, String password) throws Exception {
    Path file = Files.createTempFile(dir, "", ".store");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password.toCharArray());
    }
    return file;
  }

  @ParameterizedTest
  @ValueSource(strings = {"JKS", "PKCS12"})
  void connectsWithKeyAndTrustStores(String type) throws Exception {
    String good = stores(type);

    connect("mutual", good).close();
    connect("mutual", good.replaceAll(".*\\.type=.*", "")).close();
    connect(SECURED, good + scram("admin", SECRETS.password()).replaceAll("(?m)^ssl\\..*", ""))
        .close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"JKS", "PKCS12"})
  void namesTheLineOfAStoreThatCannotBeUsed(String type) throws Exception {
    String good = stores(type);
    Path pem = Files.writeString(dir.resolve("ca.pem"), SECRETS.clientAuthority().pem());

    assertFails(() -> profile(good.replace("-trust", "")), "line 4: ssl.truststore.password is");
    assertFails(() -> profile(good.replace("-store", "")), "line 7: ssl.keystore.password is");
    assertFails(() -> profile(good.replace("-key", "")), "line 8: ", "ssl.key.password");
    assertFails(() -> profile(good.replace("ssl.key.", "#")), "line 7: ", "ssl.key.password");
    assertFails(() -> profile(good + "ssl.keystore.location=none"), "line 9: ", "no such file");
    assertFails(() -> profile(good + "ssl.keystore.type=P12"), "line 9: ", "P12 not found");
    assertFails(
        () -> profile(good + "ssl.truststore.location=" + pem), "line 9: ", "truststore.type=PEM");
    String withoutPassword = good.replace("ssl.truststore.password", "#");
    if (type.equals("JKS")) {
      connect("mutual", withoutPassword).close();
    } else {
      assertFails(() -> profile(withoutPassword), "line 3: ", "needs ssl.truststore.password");
    }
  }

  @Test
  void theLoadGeneratorUsesTheProfile() {
    admin.topics().create("load", 2, 1, Map.of());
    LoadGenerator generator = admin.loadGenerator("load");
    Duration limit = Duration.ofMinutes(1);
    generator.produceToEveryPartition(new ProduceLoad(1024, 100, 2, 1, 1), limit);

    assertThat(generator.consume(1, 1 << 20, limit, _ -> {}).records()).isGreaterThanOrEqualTo(200);
  }

  @Test
  void namesAProfileThatDoesNotFitTheListener() throws Exception {
    String good = scram("admin", SECRETS.password());
    String plaintext = good.replace("SASL_SSL", "SASL_PLAINTEXT");
    String tlsOnly = good.replace("SASL_SSL", "SSL");

    assertFails(() -> connect(SECURED, ""), "uses TLS", "--profile");
    assertFails(() -> connect(SECURED, plaintext), "uses TLS", "security.protocol to SASL_SSL");
    assertFails(() -> connect(SECURED, tlsOnly), "requires a login", "SASL_SSL");
    assertFails(() -> connect("sasl", ""), "requires a login", "--profile");
    assertFails(() -> connect("open", good), "does not answer TLS", "no profile");
    assertFails(() -> connect("open", plaintext), "takes no SASL login");
    assertFails(() -> connect("mutual", tlsOnly), "certificate", "ssl.keystore");
  }

  @Test
  void namesAWrongPasswordOrCertificate() throws Exception {
    String good = scram("admin", SECRETS.password());
    ClusterSecrets other = ClusterSecrets.create();
    String foreign =
        ClientProfiles.java(
            "", "SASL_SSL", ClientProfiles.trust(other.clientAuthority().pem()), "admin", PASSWORD);
    String byName = "localhost:" + address(SECURED).port();

    assertFails(() -> connect(SECURED, scram("admin", PASSWORD)), "refused", "password");
    assertFails(() -> connect(SECURED, foreign), "trusted CA", "ssl.truststore");
    assertFails(() -> ClusterConnection.connect(byName, profile(good)), "host name", "--alt-names");
    ClusterConnection.connect(byName, profile(good + "ssl.endpoint.identification.algorithm="))
        .close();
    assertFails(
        () -> connect("mutual", certificate(SECRETS, Instant.now().minusSeconds(60))),
        "expired",
        "ssl.keystore");
    assertFails(
        () -> connect("mutual", certificate(other, Instant.now().plusSeconds(3600))),
        "ssl.keystore");
  }

  private static ClusterConnection userWith(String topic, AclOperation... operations)
      throws IOException {
    String name = UUID.randomUUID().toString();
    admin.users().create(name, PASSWORD);
    for (AclOperation operation : operations) {
      admin.acls().add(List.of(Acl.allow("User:" + name, operation, Resource.topic(topic))));
    }
    return connect(SECURED, scram(name, PASSWORD));
  }

  private static void produce(ClusterConnection user, String topic) throws Throwable {
    try (RemoteProducer producer = user.producer(ProduceOptions.defaults())) {
      producer.send(topic, -1, null, new byte[1], List.of(), -1).join();
    } catch (CompletionException e) {
      throw e.getCause();
    }
  }

  private static void consume(ClusterConnection user, String topic, String group) {
    var start = new ConsumeOptions.Start.Earliest();
    try (RemoteRecords records =
        user.consume(new ConsumeOptions(topic, group, Set.of(), start, -1, true))) {
      records.forEachRemaining(_ -> {});
    }
  }

  @Test
  void aDenialIsNeverAnEmptyResultOrAMissingTopic() throws Exception {
    admin.topics().create("empty", 1, 1, Map.of());
    try (ClusterConnection nobody = userWith("empty");
        ClusterConnection watcher = userWith("empty", AclOperation.DESCRIBE);
        ClusterConnection reader = userWith("empty", AclOperation.READ)) {
      for (ThrowingCallable denied :
          List.<ThrowingCallable>of(
              () -> nobody.topics().require("empty"),
              () -> nobody.topics().require("missing"),
              () -> nobody.segments().list("empty"),
              () -> nobody.groups().describe("g"),
              () -> nobody.cluster().upgradeStatus(),
              () -> nobody.cluster().backupMetadata(),
              () -> nobody.cluster().health(),
              () -> nobody.users().list(),
              () -> nobody.users().delete("admin"),
              () -> nobody.acls().list(),
              () -> nobody.quotas().list())) {
        assertFails(denied, "permission denied", "floe acl allow");
      }
      assertFails(() -> produce(reader, "empty"), "needs WRITE");
      assertFails(() -> reader.topics().requireWritable("empty"), "needs WRITE");
      assertFails(() -> consume(watcher, "empty", "g"), "needs READ");
      assertFails(() -> consume(reader, "empty", "g"), "permission denied", "group g");
    }
  }

  @Test
  void topicDefaultsNeedTheClusterRightAndRevealNoTopicsSettings() throws Exception {
    for (String topic : List.of("readable", "listed", "hidden")) {
      admin.topics().create(topic, 1, 1, Map.of("retention.ms", "-1"));
    }
    admin.users().create("operator", PASSWORD);
    admin
        .acls()
        .add(
            List.of(
                Acl.allow("User:operator", AclOperation.DESCRIBE, Resource.topic("readable")),
                Acl.allow("User:operator", AclOperation.ALTER_CONFIGS, Resource.topic("readable")),
                Acl.allow("User:operator", AclOperation.DESCRIBE, Resource.topic("listed"))));
    try (ClusterConnection operator = connect(SECURED, scram("operator", PASSWORD))) {
      TopicDefaultsAdmin defaults = operator.topicDefaults();
      Map<String, String> change = Map.of("log.retention.ms", "1000");
      assertFails(defaults::describe, "permission denied");
      assertFails(() -> defaults.alter(change, true), "permission denied");
      assertFails(() -> defaults.alter(change, false), "permission denied");

      admin
          .acls()
          .add(List.of(Acl.allow("User:operator", AclOperation.ALTER_CONFIGS, Resource.CLUSTER)));
      defaults.alter(change, true);

      assertThat(defaults.describe().topicDefaults()).isEmpty();
      assertThat(defaults.overrides().byTopic()).containsOnlyKeys("readable");
      assertThat(defaults.overrides().unreadable()).containsExactly("listed");
    }
  }

  @Test
  void aUserWhoMayOnlyCreateATopicIsNotToldThatItFailed() throws Exception {
    try (ClusterConnection creator = userWith("made", AclOperation.CREATE)) {
      assertThat(creator.topics().create("made", 1, 1, Map.of())).isNull();
    }
    assertThat(admin.topics().list()).contains("made");
  }

  @Test
  void createsAUserOnlyOnceAndChangesEveryMechanism() throws Exception {
    admin.users().create("once", PASSWORD);
    assertFails(() -> admin.users().create("once", "other"), "exists");
    assertFails(() -> admin.users().changePassword("never", "other"), "no such user");

    try (ClusterConnection self = connect(SECURED, scram("once", PASSWORD))) {
      admin.acls().add(List.of(Acl.allow("User:once", AclOperation.ALTER, Resource.CLUSTER)));
      self.users().changePassword("once", "other");
    }

    for (String hash : List.of("SHA-256", "SHA-512")) {
      connect(SECURED, scram("once", "other").replace("SHA-512", hash)).close();
    }
    admin.users().delete("once");
    assertThat(admin.users().list()).noneMatch(user -> user.name().equals("once"));
  }
}
