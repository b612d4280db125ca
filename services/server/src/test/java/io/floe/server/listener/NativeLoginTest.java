package io.floe.server.listener;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.pause;
import static io.floe.testsupport.wire.NativeRequests.TOPIC;
import static io.floe.testsupport.wire.SecuredLog.SECRETS;
import static io.floe.testsupport.wire.SecuredLog.context;
import static io.floe.testsupport.wire.SecuredLog.token;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.tls.TlsFiles;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.Wire;
import io.floe.model.PartitionId;
import io.floe.testsupport.wire.NativeRequests;
import io.floe.testsupport.wire.RawClient;
import io.floe.testsupport.wire.SecuredLog;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// TLS and logins on the native listener, with the JDK's TLS client and Kafka's SCRAM client.
final class NativeLoginTest {
  private static final String PLAINTEXT = "floe.native.security.tls = off\n";
  private static final Duration HOUR = Duration.ofHours(1);

  /// SASLprep would change it.
  private static final String PASSWORD = "p\u00e4ss\u00a0\u2168";

  @TempDir Path directory;
  private SecuredListener node;
  private PartitionId partition;

  private void start(String settings) throws Exception {
    node = new SecuredListener(directory, settings);
    node.log.create(TOPIC, 1);
    partition = node.log.memory(TOPIC, 0).id();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private RawClient plain() throws IOException {
    return new RawClient(node.server.address());
  }

  private RawClient tls(TlsFiles files) throws IOException {
    return plain().tls(context(files));
  }

  /// Returns the last reply, whose proof has been verified if it is a success.
  private static Reply scram(
      RawClient client, ScramMechanism mechanism, String user, String password) throws Exception {
    SaslClient sasl =
        new ScramSaslClient(
            mechanism,
            callbacks -> {
              for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                  name.setName(user);
                } else if (callback instanceof PasswordCallback secret) {
                  secret.setPassword(password.toCharArray());
                }
              }
            });
    Reply reply = new Reply.Challenge("");
    while (reply instanceof Reply.Challenge(String message)) {
      String step = new String(sasl.evaluateChallenge(message.getBytes(UTF_8)), UTF_8);
      reply = client.ask(new Request.Authenticate(mechanism.mechanismName(), step));
    }
    if (reply instanceof Reply.Authenticated done) {
      sasl.evaluateChallenge(done.message().getBytes(UTF_8));
      assertThat(sasl.isComplete()).isTrue();
    }
    return reply;
  }

  private RawClient loggedIn(String user) throws Exception {
    RawClient client = plain();
    client.hello();
    assertThat(scram(client, ScramMechanism.SCRAM_SHA_256, user, PASSWORD))
        .isInstanceOf(Reply.Authenticated.class);
    assertThat(client.receive()).isInstanceOf(Reply.Welcome.class);
    return client;
  }

  private static void assertRefused(RawClient client, Reply reply, String cause) throws Exception {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Denied.class, denied -> assertThat(denied.message()).contains(cause));
    assertThat(client.isClosedByNode()).isTrue();
  }

  @Test
  void noRequestIsServedBeforeALogin() throws Exception {
    start(PLAINTEXT + "floe.security.authorization.mode = off");
    for (Request request : NativeRequests.all(partition)) {
      if (!(request instanceof Request.Authenticate)) {
        try (RawClient client = plain()) {
          assertThat(client.hello())
              .isEqualTo(new Reply.Mechanisms(List.of("SCRAM-SHA-512", "SCRAM-SHA-256")));
          assertRefused(client, client.ask(request), "before the login");
        }
      }
    }
    assertThat(node.log.memory(TOPIC, 0).appends).hasValue(0);
    try (RawClient client = plain()) {
      client.hello();
      assertRefused(
          client, client.ask(new Request.Authenticate(Wire.EXTERNAL, "")), "requires credentials");
    }
  }

  @Test
  void aWrongPasswordAndAnUnknownUserLookAlike() throws Exception {
    start(PLAINTEXT);
    node.setPassword("alice", PASSWORD);
    try (RawClient wrong = plain();
        RawClient unknown = plain();
        RawClient right = loggedIn("alice")) {
      wrong.hello();
      unknown.hello();
      Reply refusal = scram(wrong, ScramMechanism.SCRAM_SHA_256, "alice", "marker");
      assertRefused(wrong, refusal, "password is wrong");
      assertThat(scram(unknown, ScramMechanism.SCRAM_SHA_256, "bob", PASSWORD)).isEqualTo(refusal);
      assertThat(right.ask(new Request.Ping())).isInstanceOf(Reply.Pong.class);
    }
    node.awaitAudit("User:alice", "SCRAM-SHA-256", "127.0.0.1", "native", "password is wrong");
    assertThat(node.audit()).noneMatch(line -> line.contains("marker"));
  }

  @Test
  void delaysTheReplyToAFailedLogin() throws Exception {
    start(PLAINTEXT + "floe.security.authentication { failure-delay = 1m, timeout = 5m }");
    try (RawClient client = plain()) {
      client.hello();
      client.send(new Request.Authenticate("SCRAM-SHA-256", "?"));
      node.awaitAudit("malformed");
      // Gives the node time to answer if it does not wait.
      pause(50);
      assertThat(client.available()).isZero();
    }
  }

  @Test
  void deletingAUserClosesItsConnections() throws Exception {
    start(PLAINTEXT);
    node.setPassword("alice", PASSWORD);
    try (RawClient client = loggedIn("alice")) {
      node.awaitAudit("User:alice", "login", "SCRAM-SHA-256");
      node.deleteUser("alice");
      assertThat(client.isClosedByNode()).isTrue();
    }
  }

  @Test
  void aConnectionCannotBecomeAnotherUser() throws Exception {
    start(PLAINTEXT);
    node.setPassword("alice", PASSWORD);
    node.setPassword("admin", PASSWORD);
    try (RawClient client = loggedIn("alice")) {
      assertThat(scram(client, ScramMechanism.SCRAM_SHA_512, "alice", PASSWORD))
          .isInstanceOf(Reply.Authenticated.class);
      assertRefused(
          client,
          scram(client, ScramMechanism.SCRAM_SHA_512, "admin", PASSWORD),
          "cannot change its principal");
    }
  }

  @Test
  void onlyACertificateOfTheClusterMakesAMember() throws Exception {
    start("");
    Path clusterCa = node.directory.resolve("cluster-ca.pem");
    TlsFiles member =
        new TlsFiles(
            node.directory.resolve("node.pem"), node.directory.resolve("node.key"), clusterCa);
    try (RawClient client = plain().asMember().tls(context(member))) {
      assertThat(client.hello()).isInstanceOf(Reply.Welcome.class);
      assertThat(client.ask(NativeRequests.produce(partition, 1)))
          .isInstanceOf(Reply.Appended.class);
    }
    TlsFiles user = node.tlsFiles("Node:member");
    for (TlsFiles impostor :
        List.of(
            new TlsFiles(user.certificate(), user.key(), clusterCa),
            new TlsFiles(null, null, clusterCa))) {
      try (RawClient client = plain().asMember().tls(context(impostor))) {
        // The alert, or a reset if the node has stopped waiting for the client to read it.
        assertThatThrownBy(client::hello)
            .isInstanceOfAny(SSLException.class, SocketException.class);
      }
    }
    try (RawClient client = tls(user).login(Wire.EXTERNAL, "")) {
      assertThat(client.ask(NativeRequests.produce(partition, 1))).isInstanceOf(Reply.Denied.class);
    }
  }

  @Test
  void tellsClientsOfEachVersionThatItRequiresTls() throws Exception {
    start("");
    try (RawClient current = plain();
        RawClient old = plain()) {
      assertRefused(current, current.hello(), "requires TLS");
      assertThat(old.hello(2)).isInstanceOf(Reply.Failed.class).asString().contains("requires TLS");
    }
    node.awaitAudit("sent plaintext");
  }

  @Test
  void tellsAnOlderClientThatItRequiresALogin() throws Exception {
    start(PLAINTEXT);
    try (RawClient client = plain()) {
      assertThat(client.hello(3))
          .isInstanceOf(Reply.Failed.class)
          .asString()
          .contains("requires a login");
    }
  }

  @Test
  void connectionsWithoutALoginTakeNeitherSlotsNorMemory() throws Exception {
    start(
        PLAINTEXT
            + "floe.native.connections-max = 1\n"
            + "floe.security.authentication { pending-per-address-max = 3, timeout = 5m }");
    node.setPassword("alice", PASSWORD);
    try (RawClient first = plain();
        RawClient second = plain()) {
      first.write(ByteBuffer.allocate(100).putInt(500_000).array());
      second.hello();
      try (RawClient client = loggedIn("alice")) {
        assertThat(node.server.connections()).isEqualTo(1);
        eventually(() -> node.server.requestMemoryUsed() == 0);
        assertThat(scram(second, ScramMechanism.SCRAM_SHA_256, "alice", PASSWORD))
            .isInstanceOf(Reply.Authenticated.class);
        assertThat(second.receive()).asString().contains("connections-max");
        assertThat(client.ask(new Request.Ping())).isInstanceOf(Reply.Pong.class);
      }
    }
  }

  @Test
  void limitsTheNumberAndTheFramesOfConnectionsWithoutALogin() throws Exception {
    start(PLAINTEXT + "floe.security.authentication { pending-per-address-max = 1, timeout = 5m }");
    try (RawClient first = plain();
        RawClient second = plain()) {
      assertThat(second.isClosedByNode()).isTrue();
      first.hello();
      first.write(ByteBuffer.allocate(4).putInt((512 << 10) + 1).array());
      assertThat(first.receive()).asString().contains("must have 5 to 524288");
    }
  }

  @Test
  @Tag("full")
  void closesAConnectionThatDoesNotLogInInTime() throws Exception {
    start(PLAINTEXT + "floe.security.authentication.timeout = 2s");
    try (RawClient client = plain()) {
      client.write(new byte[] {0});
      assertThat(client.isClosedByNode()).isTrue();
    }
    node.awaitAudit("no login within 2000 ms");
  }

  @Test
  @Tag("full")
  void closesAConnectionWhoseSessionHasExpiredUnlessItLoggedInAgain() throws Exception {
    start(SecuredLog.TOKENS);
    try (RawClient warm = tls(node.tlsFiles()).login("OAUTHBEARER", token("alice", HOUR))) {
      assertThat(warm.ask(new Request.Ping())).isInstanceOf(Reply.Pong.class);
    }
    String brief = token("alice", Duration.ofSeconds(8));
    try (RawClient renewed = tls(node.tlsFiles()).login("OAUTHBEARER", brief);
        RawClient expired = tls(node.tlsFiles()).login("OAUTHBEARER", brief)) {
      assertThat(renewed.ask(new Request.Authenticate("OAUTHBEARER", token("alice", HOUR))))
          .isInstanceOf(Reply.Authenticated.class);
      assertThat(expired.isClosedByNode()).isTrue();
      assertThat(renewed.ask(new Request.Ping())).isInstanceOf(Reply.Pong.class);
    }
  }

  @Test
  @Tag("full")
  void refusesMissingExpiredAndForeignCertificates() throws Exception {
    start("floe.native.security.authentication = certificate");
    Map<String, SSLContext> causes =
        Map.of(
            "no certificate", context(node.tlsFiles()),
            "expired at", node.expiredCertificate("alice"),
            "not from a trusted CA", context(node.tlsFiles(SECRETS.clusterAuthority(), "admin")));
    for (String protocol : List.of("TLSv1.3", "TLSv1.2")) {
      for (var cause : causes.entrySet()) {
        try (RawClient client = plain().tls(cause.getValue(), protocol)) {
          assertThatThrownBy(client::hello).isInstanceOf(SSLException.class);
        }
        node.awaitAudit(cause.getKey());
      }
      try (RawClient client = plain().tls(context(node.tlsFiles("admin")), protocol)) {
        assertThat(client.hello()).isInstanceOf(Reply.Welcome.class);
        assertThat(client.ask(NativeRequests.produce(partition, 100_000)))
            .isInstanceOf(Reply.Appended.class);
        assertThat(client.ask(new Request.Fetch(partition, 0, -1, 1 << 10)))
            .isInstanceOfSatisfying(
                Reply.Batches.class,
                found -> assertThat(found.bytes().remaining()).isGreaterThan(100_000));
      }
    }
  }

  @Test
  @Tag("full")
  void takesValidTokensOverTlsOnly() throws Exception {
    start(SecuredLog.TOKENS);
    try (RawClient valid = tls(node.tlsFiles()).login("OAUTHBEARER", token("admin", HOUR));
        RawClient expired = tls(node.tlsFiles())) {
      assertThat(valid.ask(new Request.CheckTopic(TOPIC))).isInstanceOf(Reply.Pong.class);
      expired.hello();
      Request late = new Request.Authenticate("OAUTHBEARER", token("admin", HOUR.negated()));
      assertRefused(expired, expired.ask(late), "expired");
    }
    node.close();
    start(SecuredLog.TOKENS + PLAINTEXT);
    try (RawClient client = plain()) {
      client.hello();
      Request request = new Request.Authenticate("OAUTHBEARER", token("admin", HOUR));
      assertRefused(client, client.ask(request), "takes only");
    }
  }
}
