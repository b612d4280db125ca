package io.floe.gateway.walrus;

import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.security.SecuredNode;
import io.floe.security.setup.CertificateAuthority;
import io.floe.security.setup.ClusterSecrets;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A secured listener on a node that forwards every command to the topic's writer.
final class WalrusSecurityTest {
  private static final ClusterSecrets SECRETS = ClusterSecrets.create();
  private static final String FIXED =
      "floe.walrus.security { tls = off, principal = \"User:app\" }";
  private static final Resource ORDERS = Resource.topic("orders");
  private static final Resource CURSORS = Resource.group(GroupCursorStore.GROUP);
  private static final List<String> COMMANDS =
      List.of(
          "REGISTER fresh",
          "PUT orders second",
          "GET orders",
          "FETCH orders 1 0",
          "STATE orders",
          "METRICS",
          "METRICS floe");

  @TempDir Path directory;
  private WalrusNodes nodes;
  private SecuredNode secured;
  private WalrusGateway gateway;
  private InetSocketAddress address;

  private void start(String overrides) throws IOException {
    nodes = new WalrusNodes();
    nodes.startOther();
    try (WalrusClient open = nodes.client()) {
      assertThat(open.ask("REGISTER orders")).isEqualTo("OK");
      assertThat(open.ask("PUT orders first")).isEqualTo("OK");
    }
    startListener(overrides);
  }

  private void startListener(String overrides) throws IOException {
    Config config =
        ConfigFactory.parseString(
                """
                floe.walrus { listen = "127.0.0.1:0", receipt-grace = 0s }
                floe.security { first-user.password-file = "", authentication.failure-delay = 0s }
                """
                    + overrides)
            .withFallback(SECRETS.writeNode(directory, List.of("127.0.0.1")))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    secured =
        SecuredNode.start(
            nodes.service(WalrusNodes.OTHER), config, directory, name -> name.substring(3));
    WalrusSettings settings = WalrusSettings.of(config);
    gateway =
        WalrusGateway.start(
            secured,
            settings,
            WalrusGateway.security(config),
            nodes.side(WalrusNodes.OTHER),
            WalrusGateway.bind(settings));
    address = gateway.boundAddress();
  }

  @AfterEach
  void stop() {
    gateway.close();
    secured.close();
    nodes.close();
  }

  private void allow(AclOperation operation, Resource resource) {
    nodes.log.apply(
        new MetadataCommand.CreateAcls(List.of(Acl.allow("User:app", operation, resource))));
  }

  private void revoke(AclOperation operation, Resource resource) {
    nodes.log.apply(
        new MetadataCommand.DeleteAcls(AclFilter.of(Acl.allow("User:app", operation, resource))));
  }

  private SSLContext certificate(CertificateAuthority authority, String user) {
    Path certificate = directory.resolve(user + ".pem");
    Path key = directory.resolve(user + ".key");
    authority
        .issue(user, List.of(), true, Instant.now().plusSeconds(3_600))
        .write(certificate, key);
    return TlsMaterial.load(new TlsFiles(certificate, key, directory.resolve("ca.pem"))).context();
  }

  private void awaitAudit(String... parts) throws Exception {
    Path file = directory.resolve("audit/access.jsonl");
    Waits.await()
        .until(
            () ->
                Files.exists(file)
                    && Files.readAllLines(file).stream()
                        .anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
  }

  private static WalrusCommand parse(String command) {
    return CommandParser.parse(UTF_8.encode(command));
  }

  /// The least that a command needs.
  private static Map<Resource, AclOperation> rights(WalrusCommand command) {
    return switch (command) {
      case WalrusCommand.Register register -> Map.of(Resource.topic(register.topic()), CREATE);
      case WalrusCommand.Put _ -> Map.of(ORDERS, WRITE);
      case WalrusCommand.Get _ -> Map.of(ORDERS, READ, CURSORS, READ);
      case WalrusCommand.Fetch _ -> Map.of(ORDERS, READ);
      case WalrusCommand.State _ -> Map.of(ORDERS, DESCRIBE);
      case WalrusCommand.Metrics _ -> Map.of(Resource.CLUSTER, DESCRIBE);
      case WalrusCommand.Invalid _ -> Map.of();
    };
  }

  @Test
  void eachCommandNeedsEachOfItsRightsAndNoOther() throws Exception {
    start("");
    assertThat(
            Stream.concat(COMMANDS.stream(), Stream.of("?"))
                .<Class<?>>map(command -> parse(command).getClass())
                .distinct())
        .containsExactlyInAnyOrder(WalrusCommand.class.getPermittedSubclasses());
    try (WalrusClient client =
        new WalrusClient(address, certificate(SECRETS.clientAuthority(), "app"))) {
      for (String command : COMMANDS) {
        Map<Resource, AclOperation> rights = rights(parse(command));
        rights.forEach((resource, operation) -> allow(operation, resource));
        for (var right : rights.entrySet()) {
          revoke(right.getValue(), right.getKey());
          assertThat(client.ask(command))
              .startsWith("ERR User:app is not authorized")
              .doesNotContain("orders", "fresh");
          if (right.getValue() != DESCRIBE) {
            allow(DESCRIBE, right.getKey());
            assertThat(client.ask(command)).startsWith("ERR User:app is not authorized");
            revoke(DESCRIBE, right.getKey());
          }
          allow(right.getValue(), right.getKey());
        }
        assertThat(client.ask(command)).as(command).doesNotStartWith("ERR").isNotEqualTo("EMPTY");
        rights.forEach((resource, operation) -> revoke(operation, resource));
      }
    }
    try (WalrusClient open = nodes.client()) {
      assertThat(open.ask("FETCH orders 1 1")).isEqualTo("OK 2 second");
      assertThat(open.ask("FETCH orders 1 2")).isEqualTo("EMPTY");
    }
    awaitAudit("User:app", "walrus", "login", "certificate");
    awaitAudit("User:app", "walrus", "write", "denied");
  }

  @Test
  void aDenialDoesNotTellWhetherATopicExists() throws Exception {
    start(FIXED);
    try (WalrusClient client = new WalrusClient(address)) {
      for (String form : List.of("REGISTER %", "PUT % x", "GET %", "FETCH % 1 0", "STATE %")) {
        assertThat(client.ask(form.replace("%", "orders")))
            .isEqualTo(client.ask(form.replace("%", "absent")));
      }
    }
    assertThat(nodes.log.metadata().topic("absent")).isNull();
  }

  @Test
  void servesNoCommandWithoutATrustedCertificate() throws Exception {
    start("floe.security.authorization.mode = off");
    for (String command : COMMANDS) {
      try (WalrusClient plain = new WalrusClient(address)) {
        assertThat(plain.ask(command)).startsWith("ERR this listener requires TLS");
        assertThat(plain.rest()).isEmpty();
      }
    }
    for (SSLContext context :
        List.of(
            TlsMaterial.load(new TlsFiles(null, null, directory.resolve("ca.pem"))).context(),
            certificate(SECRETS.clusterAuthority(), "admin"))) {
      try (WalrusClient client = new WalrusClient(address, context)) {
        assertThatThrownBy(() -> client.ask("REGISTER fresh")).isInstanceOf(SSLException.class);
      }
    }
    assertThat(nodes.log.metadata().topic("fresh")).isNull();
    assertThat(gateway.connections()).isZero();
    awaitAudit("walrus", "sent plaintext");
    awaitAudit("walrus", "no certificate");
    awaitAudit("walrus", "not from a trusted CA");
  }

  @Test
  void aRecordThatWasReadDuringARevocationGoesToAnotherClient() throws Exception {
    start(FIXED);
    allow(READ, ORDERS);
    allow(READ, CURSORS);
    try (WalrusClient client = new WalrusClient(address);
        WalrusClient open = nodes.client()) {
      nodes.beforeCall = () -> revoke(READ, ORDERS);
      assertThat(client.ask("GET orders")).startsWith("ERR User:app is not authorized");
      allow(READ, ORDERS);
      assertThat(client.ask("FETCH orders 1 0")).startsWith("ERR User:app is not authorized");
      assertThat(open.ask("GET orders")).isEqualTo("OK first");
    }
  }

  @Test
  void aCleanCloseOfATlsConnectionIsAReceipt() throws Exception {
    start("");
    try (WalrusClient client =
        new WalrusClient(address, certificate(SECRETS.clientAuthority(), "admin"))) {
      assertThat(client.ask("GET orders")).isEqualTo("OK first");
    }
    Waits.await().until(() -> gateway.connections() == 0);
    assertThat(nodes.cursors.saved).containsEntry("orders", 1L);
  }

  @Test
  void aNewConnectionWaitsForTheQuotaToo() throws Exception {
    start(FIXED);
    allow(AclOperation.ALL, ORDERS);
    nodes.log.apply(
        new MetadataCommand.AlterQuotas(
            new QuotaEntity("app", null, null),
            new TreeMap<>(Map.of(QuotaKind.PRODUCE_BYTES, 1.0, QuotaKind.FETCH_BYTES, 1.0)),
            Set.of()));
    try (WalrusClient first = new WalrusClient(address);
        WalrusClient producer = new WalrusClient(address);
        WalrusClient consumer = new WalrusClient(address)) {
      assertThat(first.ask("PUT orders " + "x".repeat(1_000))).isEqualTo("OK");
      assertThat(first.ask("FETCH orders 1 1")).startsWith("OK 2 x");
      producer.send("PUT orders third");
      consumer.send("FETCH orders 1 0");
      // Gives the node time to answer if it does not throttle.
      Thread.sleep(100);
      assertThat(first.ask("STATE orders")).startsWith("{");
      assertThat(producer.available()).isZero();
      assertThat(consumer.available()).isZero();
    }
  }

  @Test
  @Tag("full")
  void connectionsWithoutALoginTakeNoSlot() throws Exception {
    start("floe.walrus.connections-max = 1");
    SSLContext admin = certificate(SECRETS.clientAuthority(), "admin");
    try (WalrusClient _ = new WalrusClient(address);
        WalrusClient client = new WalrusClient(address, admin)) {
      assertThat(client.ask("STATE orders")).startsWith("{");
    }
  }

  @Test
  @Tag("full")
  void closesAConnectionThatDoesNotLogInInTime() throws Exception {
    start("floe.security.authentication.timeout = 1s");
    try (WalrusClient silent = new WalrusClient(address)) {
      assertThat(silent.rest()).isEmpty();
    }
  }

  @Test
  void outlivesMutatedFramesAndServesNoneWithoutARight() throws Exception {
    start(FIXED);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (long seed = 0; seed < (Boolean.getBoolean("floe.test.full") ? 2_000 : 100); seed++) {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      ByteBuffer valid = Frames.frame(UTF_8.encode(COMMANDS.get(random.nextInt(COMMANDS.size()))));
      byte[] bytes = new byte[valid.remaining()];
      valid.get(bytes);
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      long before = threads.getCurrentThreadAllocatedBytes();
      var _ = CommandParser.parse(ByteBuffer.wrap(bytes).position(Frames.LENGTH_BYTES));
      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
      try (WalrusClient client = new WalrusClient(address)) {
        client.raw(bytes);
        client.shutdownOutput();
        assertThat(new String(client.rest(), UTF_8))
            .as("seed %d", seed)
            .doesNotContain("OK", "EMPTY", "{", "internal error");
      } catch (SocketException e) {
        // The node closed with bytes unread.
      }
    }
    allow(DESCRIBE, ORDERS);
    try (WalrusClient client = new WalrusClient(address)) {
      assertThat(client.ask("STATE orders")).startsWith("{");
    }
    Waits.await().until(() -> gateway.connections() == 0);
  }

  @Test
  void aPutToAScheduleTopicNeedsWriteOnItsTarget() throws Exception {
    nodes = new WalrusNodes();
    nodes.log.create("orders", 1);
    nodes.log.create(
        "later", 1, Map.of("floe.schedule.target", "orders", "floe.schedule.delay.ms", "1000"));
    nodes.startOther();
    startListener(FIXED);
    allow(WRITE, Resource.topic("later"));
    try (WalrusClient client = new WalrusClient(address)) {
      assertThat(client.ask("PUT later x")).startsWith("ERR User:app is not authorized");
      allow(WRITE, ORDERS);
      assertThat(client.ask("PUT later x")).isEqualTo("OK");
    }
  }
}
