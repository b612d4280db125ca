package io.floe.bench.node;

import static io.floe.bench.node.FailoverTopic.LIMIT;

import io.floe.cli.process.Launcher;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.NodeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/// The clients that run beside the timed producer while a node goes silent. librdkafka and franz-go
/// are the tests' programs, and take part if they are installed.
///
/// Thread-safety: one thread.
final class FailoverClients implements AutoCloseable {
  private static final int NAMES_TRIED = 100;

  private final List<FailoverClient> clients = new ArrayList<>();

  private static Path installed(String name) {
    return Launcher.home().resolve("target/kafka-clients").resolve(name);
  }

  private static boolean hasLibrdkafka() {
    return Files.isDirectory(installed("python/confluent_kafka"));
  }

  private static boolean hasFranzGo() {
    return Files.isExecutable(installed("consume"));
  }

  /// For the report.
  static String describe() {
    return "one of each kind with its defaults; the Java clients' coordinator is the victim if it"
        + " coordinates any; librdkafka: %s; franz-go: %s"
            .formatted(
                hasLibrdkafka() ? "enable.idempotence=true" : "not installed, not measured",
                hasFranzGo() ? "defaults" : "not installed, not measured");
  }

  /// @param logs gets the programs' messages
  void start(FailoverCluster cluster, FailoverTopic topic, int victim, Path logs)
      throws IOException, InterruptedException {
    String bootstrap = cluster.bootstrap();
    String node = cluster.address(victim);
    for (String protocol : List.of("classic", "consumer")) {
      String group = coordinatedBy(victim, node, CoordinatorType.GROUP, topic.name() + protocol);
      clients.add(FailoverClient.consumer(bootstrap, topic, protocol, group));
    }
    String id = coordinatedBy(victim, node, CoordinatorType.TRANSACTION, topic.name());
    clients.add(FailoverClient.transactions(bootstrap, topic, id));
    for (String role : List.of("producer", "consumer")) {
      List<String> arguments =
          List.of(role, bootstrap, topic.name(), Integer.toString(topic.partitions()));
      if (hasLibrdkafka()) {
        Path script = Launcher.home().resolve("multi-jvm-tests/src/test/python/progress.py");
        ProcessBuilder python =
            new ProcessBuilder(installed("python") + "/python3", script.toString());
        python.environment().put("PYTHONPATH", installed("python").toString());
        add("librdkafka " + role, topic, python, arguments, logs);
      }
      if (hasFranzGo()) {
        ProcessBuilder go = new ProcessBuilder(installed("consume").toString(), "progress");
        add("franz-go " + role, topic, go, arguments, logs);
      }
    }
  }

  private void add(
      String name, FailoverTopic topic, ProcessBuilder program, List<String> arguments, Path logs)
      throws IOException {
    program.command().addAll(arguments);
    clients.add(FailoverClient.program(name, topic, program, logs.resolve(name + ".log")));
  }

  /// A group or transactional id whose coordinator is the victim, or else any.
  private static String coordinatedBy(int victim, String node, CoordinatorType type, String prefix)
      throws IOException, InterruptedException {
    List<String> names = IntStream.range(0, NAMES_TRIED).mapToObj(i -> prefix + "-" + i).toList();
    var request =
        new FindCoordinatorRequest.Builder(
            new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(names));
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    try (NodeClient client = new NodeClient(new Endpoint(node, null), LIMIT)) {
      List<Coordinator> found;
      do {
        // The first request creates the coordinators' topic.
        Thread.sleep(100);
        found = client.ask(request, FindCoordinatorResponse.class).coordinators();
      } while (found.stream().anyMatch(each -> each.errorCode() != 0)
          && System.nanoTime() - deadlineNanos < 0);
      return found.stream()
          .filter(each -> each.nodeId() == victim)
          .map(Coordinator::key)
          .findFirst()
          .orElse(prefix);
    }
  }

  List<FailoverClient> all() {
    return clients;
  }

  void awaitProgress() throws InterruptedException {
    for (FailoverClient client : clients) {
      client.awaitProgress(LIMIT);
    }
  }

  @Override
  public void close() {
    clients.forEach(FailoverClient::close);
  }
}
