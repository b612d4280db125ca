package io.floe.compatibility;

import static io.floe.compatibility.ClusterFixtureWriter.WALRUS_GROUP;
import static io.floe.compatibility.ClusterFixtureWriter.WALRUS_TOPIC;
import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.Fixture.select;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A release's single node opens with all its contents, and takes more.
final class StoredNodeTest {
  @TempDir private Path directory;

  static List<Release> olderReleases() throws IOException {
    Release newest = Release.newest();
    return Release.forThisSuite().stream().filter(release -> !release.equals(newest)).toList();
  }

  /// A test of its own, so that the smoke set can name it.
  @Test
  void opensOneNodeOfTheNewestRelease() throws Exception {
    opensOneNode(Release.newest());
  }

  @ParameterizedTest
  @MethodSource("olderReleases")
  void opensOneNode(Release release) throws Exception {
    StoredCluster cluster = new StoredCluster(release.file(RecordRelease.ONE_NODE), directory);
    try (FloeProcess node = StoredCluster.startOneNode(directory)) {
      JsonNode ready = node.awaitReady();
      String broker = ready.path("kafka").asText();
      cluster.checkAndExtend(List.of(broker));
      if (cluster.expected.contains(ScheduleContents.LINE)) {
        ScheduleContents.checkPending(broker);
      }
      if (cluster.expected.contains(KeyContents.LINE)) {
        KeyContents.checkHistory(broker);
      }
      SchemaContents.check(ready, cluster.expected);
      String cursor = select(cluster.expected, line("commit", WALRUS_GROUP)).getFirst().get(3);
      try (WalrusClient walrus = new WalrusClient(ready.path("walrus").asText())) {
        assertThat(walrus.call("GET " + WALRUS_TOPIC)).isEqualTo("OK job " + cursor);
      }
      node.terminate();
      assertThat(node.awaitExit()).as("exit code after SIGTERM; %s", node.errors()).isZero();
    }
  }
}
