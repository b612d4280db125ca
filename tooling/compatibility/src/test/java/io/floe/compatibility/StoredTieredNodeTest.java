package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A release's tiered node opens with all its contents, and its object store can be restored.
final class StoredTieredNodeTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @MethodSource("tieredReleases")
  void opensATieredNode(Release release) throws Exception {
    StoredCluster cluster = new StoredCluster(release.file(RecordRelease.TIERED_NODE), directory);
    try (FloeProcess node = StoredCluster.startOneNode(directory, "--config", writeConfig());
        KafkaClients kafka = new KafkaClients(node.awaitReady().path("kafka").asText())) {
      cluster.checkContents(kafka);
      cluster.checkTimeIndex(kafka);
      cluster.appendToEveryPartition(kafka);
      cluster.checkContents(kafka);
    }
  }

  @ParameterizedTest
  @MethodSource("tieredReleases")
  void restoresFromAnObjectStore(Release release) throws Exception {
    StoredCluster cluster = new StoredCluster(release.file(RecordRelease.TIERED_NODE), directory);
    String config = writeConfig();
    Path restored = directory.resolve("restored");
    FloeProcess.run(
        List.of(
            "cluster",
            "restore",
            "--config",
            config,
            "--data-dir",
            restored.resolve("node-1").toString(),
            "--node-id",
            "1",
            // The fixture has users, and its point does not record that the cluster was open.
            "--allow-open",
            "--accept-loss"));

    try (FloeProcess node = StoredCluster.startOneNode(restored, "--config", config);
        KafkaClients kafka = new KafkaClients(node.awaitReady().path("kafka").asText())) {
      SchemaContents.check(node.awaitReady(), cluster.expected);
      // A restored cluster has a new id, and no transactional ids.
      cluster.expected.removeIf(line -> line.matches("(cluster|producer) .*"));
      cluster.expected.add(
          line("cluster", Await.result(kafka.admin().describeCluster().clusterId())));
      cluster.checkContents(kafka);
      cluster.checkTimeIndex(kafka);
      cluster.checkShareGroups(kafka);
    }
  }

  static List<Release> tieredReleases() throws IOException {
    return Release.forThisSuiteWith(RecordRelease.TIERED_NODE);
  }

  /// Returns a configuration file that names the object store.
  private String writeConfig() throws IOException {
    String url =
        "floe.tiering.url = \"file://%s\"".formatted(directory.resolve(ClusterFixtureWriter.STORE));
    return Files.writeString(directory.resolve("floe.conf"), url).toString();
  }
}
