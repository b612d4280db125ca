package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.SecuredGateway.HOSTS;
import static io.floe.gateway.kafka.SecuredGateway.SASL_TLS;
import static io.floe.gateway.kafka.SecuredGateway.USER;
import static io.floe.gateway.kafka.SecuredGateway.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.security.setup.CertificateAuthority.Issued;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Certificates, sessions and users change under a producer with several requests in flight.
@Tag("full")
final class SecuredLoadTest {
  private static final String SETTINGS =
      "floe.security { reload-interval = 1s, authentication.session-lifetime = 1s }";

  private final Map<Long, String> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger failed = new AtomicInteger();
  private final AtomicBoolean isStopped = new AtomicBoolean();

  @Test
  void rotationReauthenticationAndRevocationLoseNoAcknowledgedRecord(@TempDir Path directory)
      throws Exception {
    try (SecuredGateway node = new SecuredGateway(directory, SETTINGS)) {
      node.createTopic("t");
      node.createUser("writer");
      Map<String, Object> settings = SecuredClients.scram(node, "writer");
      settings.putAll(Map.of("batch.size", 200, "linger.ms", 0, "max.block.ms", 100));
      KafkaProducer<String, String> producer = SecuredClients.producer(settings);
      Thread load = Thread.ofPlatform().daemon().start(() -> produce(producer));
      try {
        await(() -> acknowledged.size() > 100);
        failed.set(0); // A send may have timed out before the first metadata came.
        Issued next =
            node.secrets
                .clientAuthority()
                .issue("next", HOSTS, false, Instant.now().plusSeconds(3_600));
        next.write(directory.resolve("listener.pem"), directory.resolve("listener.key"));
        await(() -> presented(node).equals(next.certificate()));
        node.audited.clear();
        for (int i = 0; i < 4; i++) {
          node.awaitAudited("User:writer SCRAM-SHA-512");
        }
        int before = acknowledged.size();
        await(() -> acknowledged.size() > before + 100);
        assertThat(failed).hasValue(0);
        assertThat(producer.metrics().values())
            .filteredOn(
                each -> each.metricName().name().equals("successful-reauthentication-total"))
            .anySatisfy(each -> assertThat((Double) each.metricValue()).isPositive());

        node.deleteUser("writer");
        node.awaitAudited("User:writer SCRAM-SHA-512: the user name or the password is wrong");
      } finally {
        isStopped.set(true);
        load.join();
        producer.close(Duration.ZERO);
      }
      List<String> stored = SecuredClients.readAll(SecuredClients.scram(node, USER), "t");
      acknowledged.forEach(
          (offset, value) -> assertThat(stored.get(offset.intValue())).isEqualTo(value));
      assertThat(stored).map(Integer::valueOf).isSorted().doesNotHaveDuplicates();
    }
  }

  private void produce(KafkaProducer<String, String> producer) {
    for (int i = 0; !isStopped.get(); i++) {
      String value = Integer.toString(i);
      var _ =
          producer.send(
              new ProducerRecord<>("t", value),
              (metadata, failure) -> {
                if (failure == null) {
                  acknowledged.put(metadata.offset(), value);
                } else {
                  failed.incrementAndGet();
                }
              });
      if (i % 100 == 0) {
        LockSupport.parkNanos(5_000_000);
      }
    }
  }

  /// The certificate that a new connection gets.
  private static Certificate presented(SecuredGateway node) {
    LockSupport.parkNanos(50_000_000);
    SSLContext tls = TlsMaterial.load(new TlsFiles(null, null, node.caFile())).context();
    try (SSLSocket socket =
        (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", node.port(SASL_TLS))) {
      return socket.getSession().getPeerCertificates()[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
