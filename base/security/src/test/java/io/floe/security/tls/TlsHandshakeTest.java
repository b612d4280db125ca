package io.floe.security.tls;

import static io.floe.security.tls.TestCertificate.file;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.tls.TlsFailures;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.model.metrics.DurationHistogram;
import io.floe.security.setup.PrivateFiles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Handshakes in memory, and what each end says of a failure.
final class TlsHandshakeTest {
  private static final String OK = "ok";

  @TempDir Path directory;

  private final TestCertificate root = TestCertificate.root("root");
  private final TestCertificate leaf = root.issue("leaf");

  TlsHandshakeTest() throws Exception {}

  private record Outcome(String client, String server) {}

  private static final class End {
    final SSLEngine engine;
    final ByteBuffer in = ByteBuffer.allocate(1 << 17);
    String result = OK;

    End(SSLEngine engine) {
      this.engine = engine;
    }

    void step(End other) {
      try {
        in.flip();
        try {
          engine.unwrap(in, ByteBuffer.allocate(1 << 15));
        } finally {
          in.compact();
        }
      } catch (SSLException e) {
        fail(e);
      }
      for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
        task.run();
      }
      try {
        engine.wrap(ByteBuffer.allocate(0), other.in);
      } catch (SSLException e) {
        fail(e);
      }
    }

    private void fail(SSLException e) {
      result = result.equals(OK) ? TlsFailures.describe(e) : result;
    }
  }

  private static End client(SSLContext context, String host, String protocol) {
    SSLEngine engine = context.createSSLEngine(host, 1);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setProtocols(new String[] {protocol});
    engine.setSSLParameters(parameters);
    return new End(engine);
  }

  private static End server(SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return new End(engine);
  }

  private static Outcome run(End client, End server) {
    for (int i = 0; i < 30; i++) {
      client.step(server);
      server.step(client);
    }
    if (client.result.equals(OK) && server.result.equals(OK)) {
      assertThat(server.engine.getSession().isValid()).isTrue();
    }
    return new Outcome(client.result, server.result);
  }

  private static Outcome run(SSLContext client, SSLContext server, String protocol) {
    return run(client(client, "localhost", protocol), server(server));
  }

  private TlsFiles files(TestCertificate own, String issuers) throws Exception {
    return new TlsFiles(
        file(directory, own.pem() + issuers),
        file(directory, own.keyPem()),
        file(directory, root.pem()));
  }

  private SSLContext context(TestCertificate own) throws Exception {
    return TlsMaterial.load(files(own, "")).context();
  }

  /// Floe itself refuses to load an expired certificate.
  private SSLContext unchecked(TestCertificate own) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "own", own.keys().getPrivate(), new char[0], new Certificate[] {own.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        keys.getKeyManagers(),
        new TrustManager[] {TlsMaterial.load(files(leaf, "")).trust()},
        null);
    return context;
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC", "Ed25519"})
  void acceptsEachTypeOfKeyBehindAnIntermediateCa(String type) throws Exception {
    TestCertificate intermediate = root.issue("intermediate");
    TestCertificate own = TestCertificate.create(intermediate, "own", type, -1, 1);
    SSLContext context = TlsMaterial.load(files(own, intermediate.pem())).context();

    for (String protocol : TlsMaterial.PROTOCOLS) {
      assertThat(run(context, context, protocol)).as(protocol).isEqualTo(new Outcome(OK, OK));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void bothEndsNameWhatIsWrongWithACertificate(String protocol) throws Exception {
    SSLContext good = context(leaf);
    SSLContext foreign = context(TestCertificate.root("other").issue("stranger"));
    SSLContext expired = unchecked(TestCertificate.create(root, "old", "EC", -2, -1));
    SSLContext none =
        TlsMaterial.load(new TlsFiles(null, null, file(directory, root.pem()))).context();

    Outcome outcome = run(foreign, good, protocol);
    assertThat(outcome.server())
        .isEqualTo(
            "the client's certificate \"CN=stranger\" is not from a trusted CA: its chain ends at"
                + " the issuer CN=other");
    assertThat(outcome.client()).contains("refused this end's certificate");
    outcome = run(good, foreign, protocol);
    assertThat(outcome.client())
        .contains("server's certificate \"CN=stranger\" is not from a trust");
    assertThat(outcome.server()).contains("refused this end's certificate");

    assertThat(run(expired, good, protocol).server())
        .startsWith("the client's certificate \"CN=old\" expired at 2");
    assertThat(run(good, expired, protocol).client())
        .startsWith("the server's certificate \"CN=old\" expired at 2");

    assertThat(run(none, good, protocol).server()).startsWith("the client sent no certificate");
    assertThat(run(client(good, "elsewhere", protocol), server(good)).client())
        .contains("is not for this host name: it is for localhost", "elsewhere");
  }

  @Test
  void refusesAnExpiredCertificateThatIsItselfInTheCaFile() throws Exception {
    TestCertificate old = TestCertificate.create(null, "old", "EC", -2, -1);
    TlsFiles own = files(leaf, "");
    SSLContext pinning =
        TlsMaterial.load(new TlsFiles(own.certificate(), own.key(), file(directory, old.pem())))
            .context();

    assertThat(run(unchecked(old), pinning, "TLSv1.3").server()).contains("expired at");
  }

  @Test
  void keepsTheNameInACertificateOnOneLine() throws Exception {
    SSLContext foreign = context(TestCertificate.root("other").issue("a\nb\u001b[2J"));

    assertThat(run(foreign, context(leaf), "TLSv1.3").server())
        .contains("[2J")
        .doesNotContain("\n", "\u001b");
  }

  @Test
  void bothEndsNamePlaintext() throws Exception {
    SSLContext good = context(leaf);
    for (End end : new End[] {server(good), client(good, "localhost", "TLSv1.3")}) {
      End other = server(good);
      end.step(other);
      end.in.put("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      end.step(other);

      assertThat(end.result).isEqualTo("the other end sent plaintext, but this end expects TLS");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void resumesNoSessionAfterItsCaWasRemoved(String protocol) throws Exception {
    TlsFiles files = files(leaf, "");
    SSLContext client = context(root.issue("client"));
    try (ReloadingTls tls = ReloadingTls.start("test", files, Duration.ofMillis(5))) {
      Semaphore reloads = new Semaphore(0);
      tls.onReload(_ -> reloads.release());
      End first = client(client, "localhost", protocol);
      assertThat(run(first, server(tls.current().context())).server()).isEqualTo(OK);
      End second = client(client, "localhost", protocol);
      assertThat(run(second, server(tls.current().context())).server()).isEqualTo(OK);
      assertThat(second.engine.getSession().getCreationTime())
          .as("the session was resumed")
          .isEqualTo(first.engine.getSession().getCreationTime());

      TestCertificate next = TestCertificate.create(null, "next", "EC", -1, 9);
      PrivateFiles.write(files.authorities(), next.pem());
      assertThat(reloads.tryAcquire(60, TimeUnit.SECONDS)).isTrue();

      assertThat(run(client, tls.current().context(), protocol).server())
          .contains("is not from a trusted CA");
      assertThat(expiries(tls)).isEqualTo(Map.of("test", expiry(leaf), "test-ca", expiry(next)));
    }
  }

  private static long expiry(TestCertificate of) {
    return of.certificate().getNotAfter().toInstant().getEpochSecond();
  }

  private static Map<String, Long> expiries(ReloadingTls tls) {
    Map<String, Long> found = new HashMap<>();
    tls.collect(
        new MetricSink() {
          @Override
          public void value(Metric metric, double value, String... labels) {
            found.put(labels[0], (long) value);
          }

          @Override
          public void histogram(Metric metric, DurationHistogram values, String... labels) {}
        });
    return found;
  }
}
