package io.floe.gateway.kafka;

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
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.security.QuotaKind;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The time and memory that a connection gets, before and after its login.
@Tag("full")
final class LoginLimitsTest {
  private static final String LOGIN = "floe.security.authentication";

  @TempDir private Path directory;

  private static void ask(RawClient client) throws IOException {
    client.call(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
  }

  @Test
  void closesConnectionsThatDoNotLogInInTime() throws Exception {
    try (SecuredGateway node = new SecuredGateway(directory, LOGIN + ".timeout = 1s");
        RawClient needsNoLogin = node.connect(FIXED);
        RawClient beforeTls = new RawClient(node.port(FIXED_TLS));
        RawClient beforeSasl = node.connect(SASL)) {
      assertThat(beforeTls.isClosedByPeer()).isTrue();
      assertThat(beforeSasl.isClosedByPeer()).isTrue();
      node.awaitAudited("kafka:FIXED_TLS User:ANONYMOUS none: no login within 1000 ms");
      node.awaitAudited("kafka:SASL User:ANONYMOUS none: no login within 1000 ms");
      ask(needsNoLogin);
    }
  }

  @Test
  void aFailedLoginKeepsItsPlaceWhileItsReplyIsDelayed() throws Exception {
    String settings = LOGIN + " { pending-per-address-max = 1, failure-delay = 1m, timeout = 2m }";
    try (SecuredGateway node = new SecuredGateway(directory, settings);
        RawClient loggedIn = node.logIn(USER)) {
      // Neither a login nor a connection that is gone keeps its place.
      try (RawClient gone = node.connect(SASL)) {
        ask(gone);
      }
      await(() -> node.gateway.connections() == 1);
      try (RawClient guessing = node.connect(SASL_TLS)) {
        handshake(guessing, 1, "PLAIN");
        guessing.send(
            ApiKeys.SASL_AUTHENTICATE,
            2,
            new SaslAuthenticateRequestData().setAuthBytes(plain(USER, "wrong")));
        node.awaitAudited("password is wrong");
        assertThat(guessing.hasBytesWithin(300)).isFalse();
      }
      try (RawClient refused = node.connect(SASL)) {
        assertThat(refused.isClosedByPeer()).isTrue();
      }
      ask(loggedIn);
    }
  }

  @Test
  void takesNoSharedMemoryBeforeALogin() throws Exception {
    try (SecuredGateway node = new SecuredGateway(directory, "floe.gateway.request-memory = 1KiB");
        RawClient stranger = node.connect(SASL);
        RawClient known = node.connect(FIXED)) {
      ask(stranger);
      stranger.sendBytes(ByteBuffer.allocate(100).putInt(500_000).array());
      for (int i = 0; i < 20; i++) {
        ask(known);
      }
      await(() -> node.gateway.requestMemoryUsed() == 0);
      assertThat(stranger.hasBytesWithin(1)).isFalse();
      assertThat(node.gateway.connections()).isEqualTo(2);
    }
  }

  /// All requests are in one TLS record, so the socket never becomes readable again.
  @Test
  void servesRequestsThatWaitInTheTlsLayer() throws Exception {
    String settings =
        "floe.gateway { in-flight-requests-max = 1, request-memory = 1KiB, transfer-timeout = 1s }";
    try (SecuredGateway node = new SecuredGateway(directory, settings);
        RawClient client = node.logIn(USER);
        RawClient hog = node.connect(FIXED)) {
      Uuid topic = node.createTopic("t");
      node.quotas = (_, kind, _) -> kind == QuotaKind.PRODUCE_BYTES ? 5 : 0;
      ByteArrayOutputStream record = new ByteArrayOutputStream();
      for (int i = 0; i < 20; i++) {
        byte[] frame =
            RawClient.bytes(
                new RequestHeader(ApiKeys.PRODUCE, (short) 12, "raw", i),
                Requests.produce("t", topic, 0, 1, RawClient.batch("v")));
        new DataOutputStream(record).writeInt(frame.length);
        record.write(frame);
      }
      // The hog holds all memory until it is closed for being slow.
      hog.sendBytes(ByteBuffer.allocate(5).putInt(4_000).array());
      await(() -> node.gateway.requestMemoryUsed() == 4_000);
      client.sendBytes(record.toByteArray());
      for (int i = 0; i < 20; i++) {
        assertThat(ByteBuffer.wrap(client.receiveFrame()).getInt()).isEqualTo(i);
      }
    }
  }

  @Test
  void onlyAPlaintextFetchIsSentFromTheFile() throws Exception {
    try (SecuredGateway node = new SecuredGateway(directory, "");
        RawClient tls = node.connect(FIXED_TLS);
        RawClient plaintext = node.connect(FIXED)) {
      Uuid topic = node.createTopic("t");
      var batch = RawClient.batch("v".repeat(200_000));
      tls.call(ApiKeys.PRODUCE, 12, Requests.produce("t", topic, 0, 1, batch));
      FetchResponseData encrypted = tls.call(ApiKeys.FETCH, 12, Requests.fetch("t", topic, 0));
      assertThat(node.log.memory("t", 0).transfers()).isZero();
      FetchResponseData plain = plaintext.call(ApiKeys.FETCH, 12, Requests.fetch("t", topic, 0));
      assertThat(node.log.memory("t", 0).transfers()).isPositive();
      assertThat(encrypted).isEqualTo(plain);
      await(() -> node.log.openSlices() == 0);
    }
  }

  @Test
  void noMutatedLoginGetsIn() throws Exception {
    SplittableRandom random = new SplittableRandom(26);
    try (SecuredGateway node = new SecuredGateway(directory, "")) {
      for (int i = 0; i < 500; i++) {
        byte[][] frames = {
          frame(ApiKeys.API_VERSIONS, 4, Requests.apiVersions()),
          frame(
              ApiKeys.SASL_HANDSHAKE,
              1,
              new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256")),
          token("n,,n=alice,r=nonce"),
          token("c=biws,r=nonce,p=" + "A".repeat(43) + "=")
        };
        byte[] mutated = frames[random.nextInt(frames.length)];
        for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
          mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
        }
        try (RawClient client = node.connect(SASL)) {
          // Each frame has a reply, or ends the connection.
          for (byte[] frame : frames) {
            client.sendFrame(frame);
            client.receiveFrame();
          }
          client.send(ApiKeys.METADATA, 12, Requests.metadata());
          assertThat(client.isClosedByPeer()).as("case " + i).isTrue();
        } catch (EOFException | SocketException e) {
          // Refused before the last frame.
        }
      }
      assertThat(node.audited).isNotEmpty().allMatch(entry -> entry.contains(": "));
      await(() -> node.gateway.connections() == 0);
      node.logIn(USER).close();
      await(() -> node.gateway.requestMemoryUsed() == 0);
    }
  }

  private static byte[] frame(ApiKeys api, int version, ApiMessage data) {
    return RawClient.bytes(new RequestHeader(api, (short) version, "raw", 1), data);
  }

  private static byte[] token(String text) {
    return frame(
        ApiKeys.SASL_AUTHENTICATE,
        2,
        new SaslAuthenticateRequestData().setAuthBytes(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void anExpiredSessionCanOnlyAuthenticateAgain() throws Exception {
    try (SecuredGateway node = new SecuredGateway(directory, LOGIN + ".session-lifetime = 1s");
        RawClient renewing = node.logIn(USER);
        RawClient expiring = node.connect(SASL_TLS)) {
      long lifetime = authenticate(expiring, "PLAIN", plain(USER, PASSWORD)).sessionLifetimeMs();
      assertThat(lifetime).isBetween(1L, 1_000L);
      Thread.sleep(lifetime + 50);
      expiring.send(ApiKeys.METADATA, 12, Requests.metadata());
      assertThat(expiring.isClosedByPeer()).isTrue();
      node.awaitAudited("kafka User:alice PLAIN: the session expired");
      assertThat(authenticate(renewing, "PLAIN", plain(USER, PASSWORD)).errorCode()).isZero();
    }
  }

  @Test
  void aThrottledConnectionIsNotTimedOut() throws Exception {
    String settings = "floe.gateway { idle-timeout = 1s, transfer-timeout = 1s }";
    try (SecuredGateway node = new SecuredGateway(directory, settings);
        RawClient client = node.connect(FIXED)) {
      Uuid topic = node.createTopic("t");
      node.quotas = (_, kind, _) -> kind == QuotaKind.PRODUCE_BYTES ? 2_000 : 0;
      client.send(ApiKeys.PRODUCE, 12, Requests.produce("t", topic, 0, 1, RawClient.batch("v")));
      client.send(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
      assertThat(client.receive().throttleTimeMs()).isEqualTo(2_000);
      assertThat(client.receive().apiKey()).isEqualTo(ApiKeys.API_VERSIONS);
      assertThat(client.isClosedByPeer()).as("idle afterwards").isTrue();
    }
  }
}
