package io.floe.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ProduceOptions;
import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteProducer;
import io.floe.adminclient.RemoteRecords;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;

/// Made-up JSON records and consumer groups for the console to show, until the process ends.
final class DemoTraffic {
  private static final String PAYMENTS = "payments";
  private static final String PAGE_VIEWS = "page-views";
  private static final String SENSORS = "sensor-readings";

  /// At these rates the topics keep some tens of megabytes on each node.
  private static final Map<String, String> RETENTION =
      Map.of("retention.ms", "900000", "segment.ms", "120000");

  private static final Duration TICK = Duration.ofMillis(100);
  private static final List<String> PAGES = List.of("/", "/search", "/cart", "/checkout", "/help");
  private static final List<String> METHODS = List.of("card", "transfer", "wallet");

  private final ClusterConnection cluster;
  private final long startNanos = System.nanoTime();

  private DemoTraffic(ClusterConnection cluster) {
    this.cluster = cluster;
  }

  /// Creates the topics, and starts the producer and the groups on daemon threads.
  static void start(ClusterConnection cluster, int replicationFactor) {
    cluster.topics().create(PAYMENTS, 3, replicationFactor, RETENTION);
    cluster.topics().create(PAGE_VIEWS, 6, replicationFactor, RETENTION);
    cluster.topics().create(SENSORS, 2, replicationFactor, RETENTION);
    DemoTraffic traffic = new DemoTraffic(cluster);
    run("producer", traffic::produce);
    run("billing", () -> traffic.consume("billing", PAYMENTS, -1, () -> 0));
    run("analytics", () -> traffic.consume("analytics", PAGE_VIEWS, -1, traffic::lagSeconds));
    // It stops, because only a group without members can be reset.
    run("audit", () -> traffic.consume("audit", PAYMENTS, 50, () -> 0));
  }

  private interface Client {
    void run() throws InterruptedException;
  }

  /// A client that fails starts again, because the user is invited to kill nodes.
  private static void run(String name, Client client) {
    Runnable repeated =
        () -> {
          try {
            while (!completes(client)) {
              Thread.sleep(Duration.ofSeconds(1));
            }
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        };
    Thread.ofPlatform().daemon().name("floe-demo-" + name).start(repeated);
  }

  private static boolean completes(Client client) throws InterruptedException {
    try {
      client.run();
      return true;
    } catch (RemoteException _) {
      return false;
    }
  }

  private void produce() throws InterruptedException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    try (RemoteProducer producer = cluster.producer(ProduceOptions.defaults())) {
      while (true) {
        for (int i = random.nextInt(4); i > 0; i--) {
          String customer = "customer-" + random.nextInt(200);
          send(producer, PAYMENTS, customer, payment(customer, random));
        }
        for (long i = Math.round(8 + 5 * wave(90)); i > 0; i--) {
          String session = "session-" + random.nextInt(1000);
          send(
              producer,
              PAGE_VIEWS,
              session,
              object()
                  .put("session", session)
                  .put("path", PAGES.get(random.nextInt(PAGES.size())))
                  .put("status", random.nextInt(100) == 0 ? 500 : 200)
                  .put("loadMillis", random.nextInt(20, 900)));
        }
        String sensor = "sensor-" + random.nextInt(12);
        double celsius = Math.round(10 * (21 + 3 * wave(300) + random.nextGaussian())) / 10.0;
        send(producer, SENSORS, sensor, object().put("sensor", sensor).put("celsius", celsius));
        Thread.sleep(TICK);
      }
    }
  }

  private static ObjectNode payment(String customer, ThreadLocalRandom random) {
    ObjectNode payment = object().put("customer", customer);
    payment.putObject("amount").put("cents", random.nextInt(99, 25_000)).put("currency", "EUR");
    return payment.put("method", METHODS.get(random.nextInt(METHODS.size())));
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static void send(RemoteProducer producer, String topic, String key, ObjectNode json) {
    byte[] value = json.toString().getBytes(UTF_8);
    var _ = producer.send(topic, -1, key.getBytes(UTF_8), value, List.of(), -1);
  }

  /// Takes each record once it has the given age.
  ///
  /// @param count -1 for no end
  private void consume(String group, String topic, long count, DoubleSupplier ageSeconds)
      throws InterruptedException {
    ConsumeOptions.Start earliest = ConsumeOptions.earliest(topic).from();
    try (RemoteRecords records =
        cluster.consume(new ConsumeOptions(topic, group, Set.of(), earliest, count, false))) {
      while (records.hasNext()) {
        long dueMillis = records.next().timestamp() + (long) (1000 * ageSeconds.getAsDouble());
        Thread.sleep(Math.max(0, dueMillis - System.currentTimeMillis()));
        records.processed();
      }
    }
  }

  /// Grows at first, and then swings between 20 s and a minute.
  private double lagSeconds() {
    return Math.min(elapsedSeconds() / 2, 40 + 20 * wave(300));
  }

  private double wave(int periodSeconds) {
    return Math.sin(2 * Math.PI * elapsedSeconds() / periodSeconds);
  }

  private double elapsedSeconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
