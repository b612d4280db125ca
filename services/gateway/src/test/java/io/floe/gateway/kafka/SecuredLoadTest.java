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
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Certificates, sessions and users change under a producer with several requests in flight.
@Tag("full")
final class SecuredLoadTest {
  private static final String SETTINGS =
      "floe.security { reload-interval = 1s, authentication.session-lifetime = 1s }";

  private final Map<Long, String> acknowledged = new ConcurrentHashMap<>();
  private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isStopped = new AtomicBoolean();

  @Test
  void rotationReauthenticationAndRevocationLoseNoAcknowledgedRecord(@TempDir Path directory)
      throws Exception {
    try (SecuredGateway node = new SecuredGateway(directory, SETTINGS)) {
      node.createTopic("t");
      node.createUser("writer");
      Map<String, Object> settings = SecuredClients.scram(node, "writer");
      settings.putAll(Map.of("batch.size", 200, "linger.ms", 0));
      KafkaProducer<String, String> producer = SecuredClients.producer(settings);
      Thread load = Thread.ofPlatform().daemon().start(() -> produce(producer));
      try {
        await(() -> acknowledged.size() > 100);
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
        assertThat(failures).isEmpty();
        assertThat(producer.metrics().values())
            .filteredOn(
                each -> each.metricName().name().equals("successful-reauthentication-total"))
            .anySatisfy(each -> assertThat((Double) each.metricValue()).isPositive());

        node.deleteUser("writer");
        node.awaitAudited("User:writer SCRAM-SHA-512: the user name or the password is wrong");
      } finally {
        isStopped.set(true);
        load.interrupt();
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
      try {
        var _ =
            producer.send(
                new ProducerRecord<>("t", value),
                (metadata, failure) -> {
                  if (failure == null) {
                    acknowledged.put(metadata.offset(), value);
                  } else {
                    failures.add(failure);
                  }
                });
      } catch (InterruptException e) {
        return; // A send of the deleted user was waiting for metadata or buffer space.
      }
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
