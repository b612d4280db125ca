package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.actors.node.FreePorts;
import io.floe.cli.process.Launcher;
import io.floe.multijvm.Commands.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Confluent's Python and JavaScript clients evolve schemas of all three formats, with references,
/// while nodes are killed. They and `floe consume` then read every version.
@Tag("full")
final class SchemaClientsMultiJvmTest {
  private static final Path INSTALLED = Launcher.home().resolve("target/kafka-clients");
  private static final Path SOURCES = Launcher.home().resolve("multi-jvm-tests/src/test");
  private static final List<String> TOPICS = List.of("avro", "protobuf", "json");
  private static final int VERSIONS_PER_KILL = 10;

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private final List<String> http =
      Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(3).toList();
  private String bootstrap;

  private String url(int node) {
    return "http://" + http.get(node - 1) + "/registry";
  }

  private HttpProbe.Reply get(int node, String path) throws IOException {
    return HttpProbe.get(http.get(node - 1) + "/registry" + path);
  }

  @Test
  void clientsEvolveSchemasAndReadAllVersionsWhileNodesAreKilled() throws Exception {
    assumeTrue(
        Files.exists(INSTALLED.resolve("python")) && Files.exists(INSTALLED.resolve("js")),
        "the clients are not installed");
    Files.copy(
        SOURCES.resolve("js/schema-client.js"),
        INSTALLED.resolve("js/schema-client.js"),
        StandardCopyOption.REPLACE_EXISTING);
    try (Cluster cluster =
            new Cluster(nodes, directory, 3, id -> List.of("--http", http.get(id - 1)));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      cluster.form(3);
      bootstrap = Stream.of(1, 2, 3).map(cluster::bootstrap).collect(Collectors.joining(","));
      cluster
          .admin(1)
          .createTopics(TOPICS.stream().map(topic -> new NewTopic(topic, 1, (short) 3)).toList())
          .all()
          .get();
      int last = 0;
      for (int round = 0; round < 2; round++) {
        int first = last + 1;
        last += VERSIONS_PER_KILL;
        int leader = cluster.quorum(1).leaderId();
        Future<Result> writing =
            threads.submit(() -> python("write", first, first + VERSIONS_PER_KILL - 1));
        while (!writing.isDone()
            && get(leader, "/subjects/avro-value/versions/" + (first + 1)).status() != 200) {
          Thread.sleep(10);
        }
        cluster.kill(leader);
        writing.get().ok();
        cluster.launch(leader).awaitReady(Nodes.READY_LIMIT);
      }
      for (String topic : TOPICS) {
        shell(
            "$JS write %s %d | $FLOE produce %1$s --from-json -b $NODES"
                .formatted(topic, last + 1));
        shell(
            "echo '{\"id\":%d,\"price\":{\"cents\":%1$d00}}' | $FLOE produce %s --value-schema %2$s-value %s -b $NODES"
                .formatted(
                    last + 2, topic, topic.equals("protobuf") ? "--value-message Order" : ""));
      }
      cluster.kill(3);
      assertEveryClientReads(last + 2);
      for (String topic : TOPICS) {
        assertThat(get(2, "/subjects/" + topic + "-value/versions").body())
            .isEqualTo(
                IntStream.rangeClosed(1, last + 1).boxed().toList().toString().replace(" ", ""));
      }
      assertThat(get(2, "/subjects/money.proto/versions").body())
          .as("both clients' descriptors are equal")
          .isEqualTo("[1]");
    }
  }

  @Test
  void recordsWithAGuidInAHeaderAreReadByPythonAndByFloe() throws Exception {
    assumeTrue(Files.exists(INSTALLED.resolve("python")), "the client is not installed");
    nodes.start(directory.resolve("data"), "--http", http.getFirst());
    bootstrap = nodes.bootstrap();
    String eachTopic = "for t in " + String.join(" ", TOPICS) + "; do $FLOE %s -b $NODES; done";
    shell(eachTopic.formatted("topic create $t"));

    assertThat(python(url(1), "headers").ok().lines())
        .containsExactlyInAnyOrder("avro 7", "protobuf 7", "json 7");
    String order = "{\"id\":7,\"price\":{\"cents\":700000000}}";
    assertThat(shell(eachTopic.formatted("consume $t --until-end --decode")).lines())
        .containsExactly(order, "{\"id\":7}", order);
    assertThat(get(1, "/subjects/protobuf-value/versions/1/schema").body())
        .as("Java's deserializer counts the messages of this text")
        .containsSubsequence("message TagsEntry", "message Added");
  }

  private void assertEveryClientReads(int count) throws InterruptedException {
    List<String> orders =
        TOPICS.stream()
            .flatMap(
                topic ->
                    IntStream.rangeClosed(1, count)
                        .mapToObj(id -> topic + " " + id + " " + 100 * id))
            .toList();
    assertThat(python("read", orders.size()).ok().lines())
        .containsExactlyInAnyOrderElementsOf(orders);
    String consume =
        "for t in "
            + String.join(" ", TOPICS)
            + "; do $FLOE consume $t --until-end -b $NODES %s; done";
    assertThat(shell(consume.formatted("--json") + " | $JS read").lines()).isEqualTo(orders);
    assertThat(shell(consume.formatted("--decode")).lines())
        .map(
            line ->
                line.replaceFirst("^\\{\"id\":(\\d+),\"price\":\\{\"cents\":(\\d+)}.*", "$1 $2"))
        .isEqualTo(orders.stream().map(order -> order.split(" ", 2)[1]).toList());
  }

  private Result python(String action, int... numbers) throws InterruptedException {
    return python(String.join(",", url(1), url(2), url(3)), action, numbers);
  }

  private Result python(String urls, String action, int... numbers) throws InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "PYTHONPATH=" + INSTALLED.resolve("python"),
                INSTALLED.resolve("python/python3").toString(),
                SOURCES.resolve("python/schema_client.py").toString()));
    command.addAll(List.of(bootstrap, urls, action));
    IntStream.of(numbers).forEach(number -> command.add(Integer.toString(number)));
    return Commands.run("", command);
  }

  private Result shell(String line) throws InterruptedException {
    String javascript = "node '%s' %s".formatted(INSTALLED.resolve("js/schema-client.js"), url(1));
    return Commands.shell(
            "set -eo pipefail; " + line.replace("$JS", javascript).replace("$NODES", bootstrap))
        .ok();
  }
}
