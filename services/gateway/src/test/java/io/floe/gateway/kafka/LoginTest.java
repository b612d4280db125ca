package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.SecuredGateway.CERTIFICATE;
import static io.floe.gateway.kafka.SecuredGateway.FIXED;
import static io.floe.gateway.kafka.SecuredGateway.FIXED_TLS;
import static io.floe.gateway.kafka.SecuredGateway.PASSWORD;
import static io.floe.gateway.kafka.SecuredGateway.SASL;
import static io.floe.gateway.kafka.SecuredGateway.SASL_TLS;
import static io.floe.gateway.kafka.SecuredGateway.USER;
import static io.floe.gateway.kafka.SecuredGateway.authenticate;
import static io.floe.gateway.kafka.SecuredGateway.await;
import static io.floe.gateway.kafka.SecuredGateway.handshake;
import static io.floe.gateway.kafka.SecuredGateway.plain;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.gateway.GatewayLog;
import io.floe.model.security.QuotaKind;
import io.floe.security.setup.CertificateAuthority;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logins and their refusals, request by request.
final class LoginTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static SecuredGateway node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new SecuredGateway(directory, "");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void forgetEarlierTests() {
    node.audited.clear();
  }

  private static void assertServed(RawClient client) throws IOException {
    client.call(ApiKeys.METADATA, 12, Requests.metadata());
  }

  private static void assertNotServed(RawClient client) {
    assertThatThrownBy(() -> assertServed(client)).isInstanceOf(IOException.class);
  }

  private static void assertRefused(
      RawClient client, SaslAuthenticateResponseData reply, String why) throws Exception {
    assertThat(reply.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
    assertThat(reply.errorMessage()).contains(why).doesNotContain(PASSWORD);
    assertThat(client.isClosedByPeer()).isTrue();
    assertThat(node.awaitAudited(why)).doesNotContain(PASSWORD);
  }

  private static byte[] bearer(String token) {
    return ("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8);
  }

  private static SSLContext tls(TlsFiles files) {
    return TlsMaterial.load(files).context();
  }

  @Test
  void requestsCarryThePrincipalHostListenerAndClientId() throws Exception {
    Uuid topic = node.createTopic("callers");
    List<Caller> callers = new CopyOnWriteArrayList<>();
    node.quotas =
        (caller, kind, _) -> {
          if (kind == QuotaKind.PRODUCE_BYTES) {
            callers.add(caller);
          }
          return 0;
        };
    TlsFiles carol = node.issue(node.secrets.clientAuthority(), "carol", HOUR);
    try (RawClient password = node.logIn(USER);
        RawClient certificate = node.connect(CERTIFICATE, tls(carol));
        RawClient inside = node.connect(FIXED_TLS);
        RawClient legacy = node.connect(FIXED)) {
      for (RawClient client : List.of(password, certificate, inside, legacy, legacy)) {
        client.call(
            ApiKeys.PRODUCE, 12, Requests.produce("callers", topic, 0, 1, RawClient.batch("v")));
      }
    }
    assertThat(callers)
        .startsWith(
            new Caller("User:alice", "127.0.0.1", "kafka", "raw"),
            new Caller("User:CN=carol", "127.0.0.1", "kafka:CERTIFICATE", "raw"),
            new Caller("User:inside", "127.0.0.1", "kafka:FIXED_TLS", "raw"),
            new Caller("User:legacy", "127.0.0.1", "kafka:FIXED", "raw"));
    assertThat(callers.get(4)).isSameAs(callers.get(3));
    assertThat(node.audited)
        .containsExactly("kafka User:alice PLAIN", "kafka:CERTIFICATE User:CN=carol certificate");
  }

  @Test
  void servesNothingButApiVersionsBeforeALogin() throws Exception {
    try (RawClient client = node.connect(SASL)) {
      ApiVersionsResponseData versions =
          client.call(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
      List<ApiKeys> expected = new ArrayList<>(SupportedApis.all());
      expected.addAll(List.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE));
      assertThat(versions.apiKeys())
          .map(api -> ApiKeys.forId(api.apiKey()))
          .containsExactlyInAnyOrderElementsOf(expected);
      // Some clients do not ask again after their login.
      assertThat(versions.finalizedFeatures())
          .map(each -> each.name())
          .containsExactly("transaction.version", "share.version");
      assertNotServed(client);
    }
    node.awaitAudited("did not log in with SASL; it needs security.protocol=SASL_PLAINTEXT");
  }

  @Test
  void servesNothingInTheMiddleOfALogin() throws Exception {
    try (RawClient client = node.connect(SASL)) {
      byte[] first = "n,,n=alice,r=nonce".getBytes(UTF_8);
      assertThat(authenticate(client, "SCRAM-SHA-256", first).errorCode()).isZero();
      assertNotServed(client);
    }
    node.awaitAudited("expected SaslAuthenticate, but got Metadata");
  }

  @Test
  void ignoresASecondGuessBehindAWrongPassword() throws Exception {
    try (RawClient client = node.connect(SASL_TLS)) {
      handshake(client, 1, "PLAIN");
      ByteBuffer both = ByteBuffer.allocate(500);
      for (String password : List.of("wrong", PASSWORD)) {
        byte[] frame =
            RawClient.bytes(
                new RequestHeader(ApiKeys.SASL_AUTHENTICATE, (short) 1, "raw", 2),
                new SaslAuthenticateRequestData().setAuthBytes(plain(USER, password)));
        both.putInt(frame.length).put(frame);
      }
      client.sendBytes(both.array());
      assertThat(new String(client.receiveFrame(), UTF_8)).contains("password is wrong");
      assertThat(client.isClosedByPeer()).isTrue();
    }
    assertThat(node.audited)
        .containsExactly("kafka User:alice PLAIN: the user name or the password is wrong");
  }

  @Test
  void takesBareTokensAfterTheFirstHandshakeVersion() throws Exception {
    try (RawClient right = node.connect(SASL_TLS);
        RawClient wrong = node.connect(SASL_TLS)) {
      handshake(right, 0, "PLAIN");
      right.sendFrame(plain(USER, PASSWORD));
      assertThat(right.receiveFrame()).isEmpty();
      assertServed(right);
      handshake(wrong, 0, "PLAIN");
      wrong.sendFrame(plain(USER, "wrong"));
      assertThat(wrong.isClosedByPeer()).isTrue();
    }
  }

  @Test
  void offersNoPasswordOrTokenInPlaintext() throws Exception {
    for (String mechanism : List.of("PLAIN", "OAUTHBEARER", "GSSAPI")) {
      try (RawClient client = node.connect(SASL)) {
        SaslHandshakeResponseData reply = handshake(client, 1, mechanism);
        assertThat(reply.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(reply.mechanisms()).containsExactly("SCRAM-SHA-512", "SCRAM-SHA-256");
        assertThat(client.isClosedByPeer()).isTrue();
      }
      node.awaitAudited(mechanism + " is not offered; use SCRAM-SHA-512 or SCRAM-SHA-256");
    }
  }

  @Test
  void takesPasswordsAndTokensInPlaintextBehindAProxy(@TempDir Path directory) throws Exception {
    try (RawClient client = node.connect(SASL)) {
      handshake(client, 1, "PLAIN");
      node.awaitAudited("set the listener's security.tls or security.behind-tls-proxy");
    }
    try (SecuredGateway proxied =
            new SecuredGateway(
                directory, "floe.gateway.listeners.sasl.security.behind-tls-proxy = true");
        RawClient password = proxied.connect(SASL);
        RawClient token = proxied.connect(SASL)) {
      assertThat(authenticate(password, "PLAIN", plain(USER, PASSWORD)).errorCode()).isZero();
      assertServed(password);
      authenticate(token, "OAUTHBEARER", bearer(proxied.token(USER, "floe", HOUR)));
      assertServed(token);
    }
  }

  @Test
  void refusesSaslWhereTheListenerHasNone() throws Exception {
    try (RawClient client = node.connect(FIXED_TLS)) {
      assertThat(handshake(client, 1, "PLAIN").errorCode())
          .isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
    }
    node.awaitAudited("uses SASL, but this listener does not; it needs security.protocol=SSL");
  }

  @Test
  void refusesDelegationTokensAndMalformedMessages() throws Exception {
    record Case(String mechanism, String token, String why) {}
    for (Case each :
        List.of(
            new Case("SCRAM-SHA-512", "n,,n=alice,r=x,tokenauth=true", "delegation tokens"),
            new Case("SCRAM-SHA-512", "n,a=admin,n=alice,r=x", "authorization id"),
            new Case("SCRAM-SHA-512", PASSWORD, "malformed"),
            new Case("SCRAM-SHA-512", "n,,n=" + "a".repeat(9_000) + ",r=x", "at most 2048"),
            new Case("PLAIN", "admin\0alice\0" + PASSWORD, "authorization id"),
            new Case("PLAIN", PASSWORD, "malformed"),
            new Case("OAUTHBEARER", "n,,\1" + "a=b\1".repeat(50_000) + PASSWORD, "malformed"))) {
      try (RawClient client = node.connect(SASL_TLS)) {
        byte[] token = each.token().getBytes(UTF_8);
        assertRefused(client, authenticate(client, each.mechanism(), token), each.why());
      }
    }
  }

  /// Sends a valid proof of the password over a nonce that is made from the server's.
  private static SaslAuthenticateResponseData prove(
      RawClient client, String user, UnaryOperator<String> nonce) throws Exception {
    ClientFirstMessage first = new ClientFirstMessage(user, "mine", Map.of());
    ServerFirstMessage server =
        new ServerFirstMessage(authenticate(client, "SCRAM-SHA-256", first.toBytes()).authBytes());
    ClientFinalMessage last =
        new ClientFinalMessage("n,,".getBytes(UTF_8), nonce.apply(server.nonce()));
    ScramFormatter formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
    byte[] salted = formatter.saltedPassword(PASSWORD, server.salt(), server.iterations());
    last.proof(formatter.clientProof(salted, first, server, last));
    return client.call(
        ApiKeys.SASL_AUTHENTICATE,
        2,
        new SaslAuthenticateRequestData().setAuthBytes(last.toBytes()));
  }

  @Test
  void checksTheScramNonceAndProof() throws Exception {
    try (RawClient exact = node.connect(SASL);
        RawClient oldLibrdkafka = node.connect(SASL);
        RawClient other = node.connect(SASL);
        RawClient unknown = node.connect(SASL);
        RawClient deleted = node.connect(SASL)) {
      assertThat(prove(exact, USER, nonce -> nonce).errorCode()).isZero();
      assertThat(prove(oldLibrdkafka, USER, nonce -> "mine" + nonce).errorCode()).isZero();
      assertRefused(other, prove(other, USER, nonce -> "x" + nonce), "nonce");
      assertRefused(unknown, prove(unknown, "nobody", nonce -> nonce), "password is wrong");
      node.createUser("brief");
      UnaryOperator<String> deleting =
          nonce -> {
            node.deleteUser("brief");
            return nonce;
          };
      assertRefused(deleted, prove(deleted, "brief", deleting), "password is wrong");
    }
  }

  @Test
  void acceptsOnlySignedCurrentTokensForThisAudience() throws Exception {
    String valid = node.token("tom", "floe", HOUR);
    try (RawClient client = node.connect(SASL_TLS)) {
      assertThat(authenticate(client, "OAUTHBEARER", bearer(valid)).sessionLifetimeMs())
          .isBetween(1L, HOUR.toMillis());
      assertServed(client);
    }
    node.awaitAudited("kafka User:tom OAUTHBEARER");
    // The header is {"alg":"none"}, as in the tokens of Kafka's default login handler.
    String unsigned = "eyJhbGciOiJub25lIn0." + valid.split("\\.", -1)[1] + ".";
    for (List<String> each :
        List.of(
            List.of(unsigned, "not signed"),
            List.of(node.token("tom", "floe", HOUR.negated()), "expired"),
            List.of(node.token("tom", "other", HOUR), "audience"))) {
      try (RawClient client = node.connect(SASL_TLS)) {
        assertRefused(
            client, authenticate(client, "OAUTHBEARER", bearer(each.getFirst())), each.getLast());
      }
    }
  }

  @Test
  void namesTheCauseOfARefusedCertificate() throws Exception {
    CertificateAuthority trusted = node.secrets.clientAuthority();
    // With another name, the client would not even offer its certificate.
    String name = trusted.certificate().getSubjectX500Principal().getName().replace("CN=", "");
    CertificateAuthority foreign = CertificateAuthority.create(name, Instant.now().plus(HOUR));
    record Case(TlsFiles files, String why) {}
    for (Case each :
        List.of(
            new Case(node.issue(trusted, "old", HOUR.negated()), "expired"),
            new Case(node.issue(foreign, "stranger", HOUR), "not from a trusted CA"),
            new Case(node.issue(trusted, "bell\7", HOUR), "control character"),
            new Case(new TlsFiles(null, null, node.caFile()), "sent no certificate"))) {
      try (RawClient client = node.connect(CERTIFICATE, TestTls.unchecked(each.files()))) {
        assertNotServed(client);
      }
      assertThat(node.awaitAudited(each.why()))
          .startsWith("kafka:CERTIFICATE User:ANONYMOUS certificate: ");
    }
  }

  @Test
  void namesAMismatchOfTlsAndPlaintext() throws Exception {
    try (RawClient client = new RawClient(node.port(SASL_TLS))) {
      client.send(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
      node.awaitAudited("sent plaintext, but this end expects TLS");
    }
    for (String listener : List.of(SASL, FIXED)) {
      try (RawClient client = node.connect(listener, SSLContext.getDefault())) {
        assertNotServed(client);
      }
      assertThat(node.awaitAudited("speaks TLS, but this listener does not")).contains(listener);
    }
  }

  @Test
  void refusesALargeFrameBeforeALogin() throws Exception {
    try (RawClient client = node.connect(SASL)) {
      client.sendBytes(ByteBuffer.allocate(4).putInt((512 << 10) + 1).array());
      assertThat(client.isClosedByPeer()).isTrue();
    }
    node.awaitAudited("524289 bytes, at most 524288");
  }

  @Test
  void authenticatesAgainBetweenPipelinedRequests() throws Exception {
    Uuid topic = node.createTopic("again");
    try (RawClient client = node.logIn(USER)) {
      client.send(ApiKeys.FETCH, 12, Requests.fetch("again", topic, 0).setMaxWaitMs(50_000));
      client.send(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
      client.send(
          ApiKeys.SASL_AUTHENTICATE,
          2,
          new SaslAuthenticateRequestData().setAuthBytes(plain(USER, PASSWORD)));
      client.send(
          ApiKeys.PRODUCE, 12, Requests.produce("again", topic, 0, 1, RawClient.batch("v")));
      FetchResponseData fetched = (FetchResponseData) client.receive().data();
      assertThat(fetched.responses().getFirst().partitions().getFirst().highWatermark()).isOne();
      for (int i = 0; i < 3; i++) {
        assertThat(client.receive().errorCounts()).containsOnlyKeys(Errors.NONE);
      }
    }
    assertThat(node.audited).containsExactly("kafka User:alice PLAIN", "kafka User:alice PLAIN");
  }

  @Test
  void keepsPrincipalAndMechanismInAReauthentication() throws Exception {
    node.createUser("bob");
    try (RawClient client = node.logIn(USER)) {
      assertRefused(
          client,
          authenticate(client, "PLAIN", plain("bob", PASSWORD)),
          "cannot change the principal");
    }
    try (RawClient client = node.logIn(USER)) {
      assertThat(handshake(client, 1, "SCRAM-SHA-256").errorCode())
          .isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
    }
  }

  @Test
  void closesTheConnectionsOfADeletedUser() throws Exception {
    Uuid topic = node.createTopic("revoked");
    node.createUser("leaver");
    try (RawClient idle = node.logIn("leaver");
        RawClient waiting = node.logIn("leaver");
        RawClient writing = node.logIn("leaver");
        RawClient other = node.logIn(USER)) {
      waiting.send(ApiKeys.FETCH, 12, Requests.fetch("revoked", topic, 0).setMaxWaitMs(50_000));
      await(() -> node.log.openWaits() > 0);
      node.deleteUser("leaver");
      var request = Requests.produce("revoked", topic, 0, 1, RawClient.batch("v"));
      assertThatThrownBy(() -> writing.call(ApiKeys.PRODUCE, 12, request))
          .isInstanceOf(IOException.class);
      ProduceResponseData first = other.call(ApiKeys.PRODUCE, 12, request);
      assertThat(first.responses().iterator().next().partitionResponses().getFirst().baseOffset())
          .isZero();
      assertThat(waiting.isClosedByPeer()).isTrue();
      assertThat(idle.isClosedByPeer()).isTrue();
    }
  }

  @Test
  void describesTheSecurityProtocolsOfTheListeners() throws Exception {
    try (RawClient client = node.logIn(USER)) {
      DescribeConfigsResponseData reply =
          client.call(
              ApiKeys.DESCRIBE_CONFIGS,
              4,
              Requests.describeConfigs(4, 4, GatewayLog.NODE.toString()));
      assertThat(reply.toString())
          .contains(
              "PLAINTEXT:SASL_SSL,CERTIFICATE:SSL,FIXED:PLAINTEXT,FIXED_TLS:SSL,SASL:SASL_PLAINTEXT")
          .doesNotContain(node.secrets.password(), node.directory.toString());
    }
  }
}
