package io.floe.security.authentication;

import static io.floe.security.tls.TestCertificate.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import com.typesafe.config.ConfigFactory;
import io.floe.api.jobs.Jobs;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Login;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.model.security.SecurityState;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.tls.TestCertificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokensTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);

  @TempDir Path directory;

  private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("one").generate();

  private final Jobs jobs = new Jobs(Thread.ofVirtual().factory());

  TokensTest() throws Exception {}

  private static SecuritySettings settings(String url, String more) {
    return SecuritySettings.of(
        ConfigFactory.parseString(
                "floe.security { enabled = true, oauth { jwks-url = \"%s\", issuer = idp, audience = floe }, %s }"
                    .formatted(url, more))
            .withFallback(ConfigFactory.defaultReference()));
  }

  private NodeAuthenticator start(SecuritySettings settings) {
    return new NodeAuthenticator(
        jobs,
        settings,
        () -> SecurityState.EMPTY,
        UnaryOperator.identity(),
        () -> NOW,
        LimitRefusals.LOG_ONLY);
  }

  private NodeAuthenticator trusting(String more, JWK... keys) throws Exception {
    Path file = file(directory, new JWKSet(List.of(keys)).toString(false));
    NodeAuthenticator logins = start(settings(file.toUri().toString(), more));
    awaitAccepted(logins, token(claims()));
    return logins;
  }

  private static void awaitAccepted(NodeAuthenticator logins, String token) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      try {
        logins.token(token);
        return;
      } catch (AuthenticationException e) {
        if (System.nanoTime() - deadline > 0) {
          throw e;
        }
        Thread.sleep(5);
      }
    }
  }

  private static JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer("idp")
        .audience(List.of("other", "floe"))
        .subject("alice")
        .expirationTime(at(100));
  }

  private static Date at(int seconds) {
    return Date.from(NOW.plusSeconds(seconds));
  }

  private String token(JWTClaimsSet.Builder claims) throws Exception {
    return sign(JWSAlgorithm.ES256, "one", new ECDSASigner(key), claims);
  }

  private static String sign(
      JWSAlgorithm algorithm, String keyId, JWSSigner signer, JWTClaimsSet.Builder claims)
      throws Exception {
    SignedJWT jwt =
        new SignedJWT(new JWSHeader.Builder(algorithm).keyID(keyId).build(), claims.build());
    jwt.sign(signer);
    return jwt.serialize();
  }

  private static void refuses(NodeAuthenticator logins, String token, String cause) {
    assertThatThrownBy(() -> logins.token(token))
        .isInstanceOf(AuthenticationException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining(token);
  }

  @Test
  void namesTheClaimThatIsWrong() throws Exception {
    try (NodeAuthenticator logins = trusting("", key)) {
      assertThat(logins.mechanisms()).contains("OAUTHBEARER");
      assertThat(logins.token(token(claims())))
          .isEqualTo(new Login("User:alice", "OAUTHBEARER", 1_000_130_000L, null));
      logins.token(token(claims().expirationTime(at(-29)).notBeforeTime(at(30))));

      refuses(logins, token(claims().expirationTime(at(-30))), "expired at 1970");
      refuses(logins, token(claims().expirationTime(null)), "has no expiry");
      refuses(logins, token(claims().notBeforeTime(at(31))), "is not valid before");
      refuses(logins, token(claims().issuer("other")), "wrong issuer");
      refuses(logins, token(claims().issuer(null)), "wrong issuer");
      refuses(logins, token(claims().audience("other")), "wrong audience");
      refuses(logins, token(claims().audience((String) null)), "allow-missing-audience");
      refuses(logins, token(claims().subject(null)), "no text claim \"sub\"");
      refuses(logins, token(claims().subject("*")), "cannot be '*'");
      refuses(logins, token(claims().claim("exp", "never")), "malformed claims");
    }
  }

  @Test
  void aSettingAllowsTokensWithoutAnAudienceButNotWithAnother() throws Exception {
    String without = token(claims().audience((String) null));
    try (NodeAuthenticator logins = trusting("oauth.allow-missing-audience = true", key)) {
      assertThat(logins.token(without).principal()).isEqualTo("User:alice");
      refuses(logins, token(claims().audience("other")), "wrong audience");
    }
    String url = file(directory, new JWKSet(key).toString()).toUri().toString();
    try (NodeAuthenticator logins =
        start(settings(url, "oauth { allow-missing-audience = true, audience = \"\" }"))) {
      awaitAccepted(logins, without);
      refuses(logins, token(claims().audience("")), "audience names none");
    }
  }

  @Test
  void acceptsAnyOfSeveralAudiences() throws Exception {
    try (NodeAuthenticator logins = trusting("oauth.audience = \"kafka, floe\"", key)) {
      assertThat(logins.token(token(claims().audience("kafka"))).principal())
          .isEqualTo("User:alice");
      refuses(logins, token(claims().audience("other")), "wrong audience");
    }
  }

  @Test
  void optionalMembersOfHeadersAndKeysDoNotHideTheSigningKey() throws Exception {
    RSAKey rsa = new RSAKeyGenerator(2048).keyID("rsa").algorithm(JWSAlgorithm.RS256).generate();
    String withoutId = new ECKey.Builder(key.toPublicJWK()).keyID(null).build().toJSONString();
    String keys =
        """
        {"keys": [7, {"kty": "EC", "crv": "unknown"}, {"kty": "RSA"}, %s, %s]}
        """
            .formatted(
                rsa.toPublicJWK().toJSONString().replace("{", "{\"x5c\":[\"AAAA\"],"), withoutId);
    SignedJWT jwt =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.RS256)
                .keyID("rsa")
                .x509CertSHA256Thumbprint(Base64URL.encode(new byte[32]))
                .build(),
            claims().build());
    jwt.sign(new RSASSASigner(rsa));
    try (NodeAuthenticator logins = start(settings(file(directory, keys).toUri().toString(), ""))) {
      awaitAccepted(logins, jwt.serialize());
      assertThat(logins.token(token(claims())).principal()).isEqualTo("User:alice");
      refuses(
          logins,
          sign(JWSAlgorithm.PS256, "rsa", new RSASSASigner(rsa), claims()),
          "does not have");
    }
  }

  @Test
  void awaitsAKeyThatCanSignIfAListenerTakesTokens() throws Exception {
    try (Issuer issuer = new Issuer()) {
      issuer.published.set(new ECKey.Builder(key).keyUse(KeyUse.ENCRYPTION).build());
      try (NodeAuthenticator logins = start(issuer.settings(issuer.ca, "10ms"))) {
        assertThat(issuer.requests.tryAcquire(2, 60, TimeUnit.SECONDS)).isTrue();
        assertThat(logins.awaitsIssuerKeys()).isTrue();

        issuer.published.set(key);
        awaitAccepted(logins, token(claims()));
        assertThat(logins.awaitsIssuerKeys()).isFalse();
      }
    }
    String absent = directory.resolve("absent").toUri().toString();
    try (NodeAuthenticator unused = start(settings(absent, "enabled = false"))) {
      assertThat(unused.awaitsIssuerKeys()).isFalse();
    }
  }

  @Test
  void takesTheNameFromAnotherClaimAndLimitsTheSession() throws Exception {
    try (NodeAuthenticator logins =
        trusting("oauth.principal-claim = iss, authentication.session-lifetime = 5s", key)) {
      assertThat(logins.token(token(claims())))
          .isEqualTo(new Login("User:idp", "OAUTHBEARER", 1_000_005_000L, null));
    }
  }

  @Test
  void acceptsOnlyAsymmetricSignaturesOfTheIssuer() throws Exception {
    RSAKey rsa = new RSAKeyGenerator(2048).keyID("rsa").generate();
    RSAKey weak = new RSAKeyGenerator(1024, true).keyID("weak").generate();
    OctetSequenceKey shared = new OctetSequenceKeyGenerator(256).keyID("shared").generate();
    ECDSASigner stranger = new ECDSASigner(new ECKeyGenerator(Curve.P_256).generate());
    var weakSigner = new RSASSASigner(weak.toPrivateKey(), Set.of(AllowWeakRSAKey.getInstance()));
    try (NodeAuthenticator logins = trusting("", key, rsa, weak, shared)) {
      logins.token(sign(JWSAlgorithm.RS256, "rsa", new RSASSASigner(rsa), claims()));
      logins.token(sign(JWSAlgorithm.PS256, null, new RSASSASigner(rsa), claims()));

      refuses(logins, new PlainJWT(claims().build()).serialize(), "is not signed");
      refuses(logins, sign(JWSAlgorithm.HS256, "shared", new MACSigner(shared), claims()), "RS256");
      refuses(logins, sign(JWSAlgorithm.ES256, "one", stranger, claims()), "wrong signature");
      refuses(logins, sign(JWSAlgorithm.ES256, "two", stranger, claims()), "does not have");
      refuses(logins, sign(JWSAlgorithm.RS256, "weak", weakSigner, claims()), "does not have");
      refuses(logins, "nonsense", "is not a JSON Web Token");
      refuses(logins, "x".repeat(Tokens.LENGTH_MAX + 1), "is longer than");
    }
  }

  @Test
  void refusesMutatedHeadersCleanly() throws Exception {
    String[] parts = token(claims()).split("\\.", 2);
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    try (NodeAuthenticator logins = trusting("", key)) {
      for (String header :
          List.of(
              "null",
              "[]",
              "{\"alg\":null}",
              "{\"alg\":\"ES256\",\"jwk\":{}}",
              "[".repeat(40_000))) {
        refuses(
            logins,
            base64.encodeToString(header.getBytes(StandardCharsets.UTF_8)) + "." + parts[1],
            "the token ");
      }
      for (int seed = 0; seed < (Boolean.getBoolean("floe.test.full") ? 5000 : 200); seed++) {
        Random random = new Random(seed);
        byte[] header = Base64.getUrlDecoder().decode(parts[0]);
        header[random.nextInt(header.length)] ^= (byte) (1 + random.nextInt(255));
        refuses(logins, base64.encodeToString(header) + "." + parts[1], "the token ");
      }
    }
  }

  /// An issuer on loopback, which answers 503 while it has no keys.
  private final class Issuer implements AutoCloseable {
    final AtomicReference<JWK> published = new AtomicReference<>();
    final Semaphore requests = new Semaphore(0);
    final HttpsServer server;
    final Path ca;

    Issuer() throws Exception {
      TestCertificate own = TestCertificate.root("issuer");
      ca = file(directory, own.pem());
      server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.setHttpsConfigurator(
          new HttpsConfigurator(
              TlsMaterial.load(new TlsFiles(ca, file(directory, own.keyPem()), ca)).context()));
      server.createContext(
          "/keys",
          exchange -> {
            try (exchange) {
              JWK now = published.get();
              requests.release();
              exchange.sendResponseHeaders(now == null ? 503 : 200, 0);
              if (now != null) {
                exchange
                    .getResponseBody()
                    .write(new JWKSet(now).toString().getBytes(StandardCharsets.UTF_8));
              }
            }
          });
      server.start();
    }

    SecuritySettings settings(Path trusted, String interval) {
      return TokensTest.settings(
          "https://localhost:" + server.getAddress().getPort() + "/keys",
          "oauth { ca-file = \"%s\", refresh-interval = %s }".formatted(trusted, interval));
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }

  @Test
  void startsWhileTheIssuerIsDownAndFollowsItsKeys() throws Exception {
    ECKey next = new ECKeyGenerator(Curve.P_256).keyID("two").generate();
    String token = token(claims());
    try (Issuer issuer = new Issuer();
        NodeAuthenticator logins = start(issuer.settings(issuer.ca, "10ms"))) {
      refuses(logins, token, "has not got its issuer's keys yet");
      issuer.published.set(key);
      awaitAccepted(logins, token);

      issuer.published.set(null);
      issuer.requests.drainPermits();
      assertThat(issuer.requests.tryAcquire(3, 60, TimeUnit.SECONDS)).isTrue();
      logins.token(token);

      issuer.published.set(next);
      awaitAccepted(logins, sign(JWSAlgorithm.ES256, "two", new ECDSASigner(next), claims()));
      refuses(logins, token, "does not have");

      Path foreign = file(directory, TestCertificate.root("other").pem());
      assertThatThrownBy(() -> IssuerKeys.check(issuer.settings(foreign, "1h").oauth()))
          .hasMessageContaining("is not from a trusted CA");
    }
  }

  @Test
  void anIssuerThatHangsDoesNotDelayTheStopOfANode() throws Exception {
    try (ServerSocket issuer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      SecuritySettings settings = settings("https://127.0.0.1:" + issuer.getLocalPort(), "");
      var logins = CompletableFuture.supplyAsync(() -> start(settings));
      try (Socket _ = issuer.accept()) {
        // Less than the timeout of the request.
        assertThat(jobs.close(Duration.ofSeconds(8))).isEmpty();
      }
      logins.join().close();
    }
  }

  @Test
  @Tag("full")
  void anUnknownKeyIdFetchesTheKeysEarlyButNotForEveryToken() throws Exception {
    ECKey next = new ECKeyGenerator(Curve.P_256).keyID("two").generate();
    try (Issuer issuer = new Issuer()) {
      issuer.published.set(key);
      try (NodeAuthenticator logins = start(issuer.settings(issuer.ca, "1h"))) {
        awaitAccepted(logins, token(claims()));
        issuer.published.set(next);

        // It is refused hundreds of times meanwhile.
        awaitAccepted(logins, sign(JWSAlgorithm.ES256, "two", new ECDSASigner(next), claims()));

        assertThat(issuer.requests.availablePermits()).isLessThan(6);
      }
    }
  }
}
