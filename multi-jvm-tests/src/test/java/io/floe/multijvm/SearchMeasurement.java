package io.floe.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.actors.node.FreePorts;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Measures record filters on one node, and what they cost a producer. It is no test, and runs only
/// when it is named: see `docs/evidence/record-search.md`.
final class SearchMeasurement {
  private static final int RECORDS = 1_500_000;
  private static final int ROUNDS = 5;
  private static final int PER_SECOND = 2_000;
  private static final List<String> FILTERS =
      List.of("search=absent&ignoreCase", "field=status=absent&ignoreCase", "key=absent");

  /// About 400 bytes. One name in five is escaped, as Python writes it.
  private static final String ORDER =
      """
      {"id":%d,"created":"2026-01-31T12:00:00Z","customer":{"name":"%s","email":"someone@example.com","city":"Springfield"},\
      "items":[{"sku":"A-%d","title":"Green tea, 250 g","quantity":2,"price":4.5},{"sku":"B-17","title":"Strawberry jam","quantity":1,"price":3.25}],\
      "note":"Leave the parcel at the back door, and ring twice","total":12.25,"currency":"EUR","status":"paid"}""";

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  private final int port = FreePorts.next();
  private final HttpClient http = HttpClient.newHttpClient();

  @ParameterizedTest
  @ValueSource(ints = {5, 0})
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void scansBesideAProducer(int lingerMillis) throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(1)
                .with("floe.http.listen", "127.0.0.1:" + port)
                .withJavaOptions("-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC"));
    cluster.form(1);
    Map<String, Object> settings = new HashMap<>(cluster.endpoint().settings());
    settings.put("linger.ms", lingerMillis);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      try (Admin admin = Admin.create(cluster.endpoint().settings())) {
        admin
            .createTopics(
                List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("live", 1, (short) 1)))
            .all()
            .get();
      }
      for (int i = 0; i < RECORDS; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    "orders",
                    "u-" + i,
                    ORDER.formatted(i, i % 5 == 0 ? "M\\u00fcller" : "Ada Miller", i % 977)));
      }
      producer.flush();
      for (String filter : FILTERS) {
        scan(filter);
      }
      p99Millis(producer);
      for (int round = 0; round < ROUNDS; round++) {
        for (String filter : FILTERS) {
          System.out.printf(Locale.ROOT, "RESULT %s: %.0f MB/s%n", filter, scan(filter));
        }
        double alone = p99Millis(producer);
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Void> searching =
            new FutureTask<>(
                () -> {
                  while (!isDone.get()) {
                    scan(FILTERS.getFirst());
                  }
                  return null;
                });
        Thread.startVirtualThread(searching);
        double beside = p99Millis(producer);
        isDone.set(true);
        searching.get();
        System.out.printf(
            Locale.ROOT,
            "RESULT p99 with linger.ms=%d: %.2f ms alone, %.2f ms beside a search%n",
            lingerMillis,
            alone,
            beside);
      }
    }
  }

  /// Searches the whole topic backward, one request at a time, and returns the megabytes a second.
  private double scan(String filter) throws Exception {
    long start = System.nanoTime();
    long bytes = 0;
    for (String before = ""; before != null; ) {
      URI uri =
          URI.create(
              "http://127.0.0.1:"
                  + port
                  + "/v1/topics/orders/records?last=50&decode&"
                  + filter
                  + before);
      JsonNode page =
          new ObjectMapper()
              .readTree(
                  http.send(
                          HttpRequest.newBuilder(uri).build(),
                          HttpResponse.BodyHandlers.ofByteArray())
                      .body());
      bytes += page.get("scannedBytes").asLong();
      before = page.has("older") ? "&before=" + page.at("/older/before").asText() : null;
    }
    return bytes * 1e3 / (System.nanoTime() - start);
  }

  /// Over five seconds, from when each record was due.
  private static double p99Millis(KafkaProducer<String, String> producer) {
    long[] nanos = new long[5 * PER_SECOND];
    long start = System.nanoTime();
    for (int i = 0; i < nanos.length; i++) {
      int index = i;
      long due = start + i * (1_000_000_000L / PER_SECOND);
      while (System.nanoTime() < due) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      var _ =
          producer.send(
              new ProducerRecord<>("live", ORDER),
              (_, failure) ->
                  nanos[index] = failure == null ? System.nanoTime() - due : Long.MAX_VALUE);
    }
    producer.flush();
    Arrays.sort(nanos);
    return nanos[nanos.length * 99 / 100] / 1e6;
  }
}
