package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.catalog.TableIdentifier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Another engine compacts a table and expires Floe's snapshots, and later rolls it back to there.
final class CheckpointTest {
  private MemoryTopic topic;
  private RestCatalogServer server;
  private long lastCommit;

  @BeforeEach
  void rollBack(@TempDir Path directory) throws Exception {
    topic = new MemoryTopic(directory, 1, "floe.table=append", "floe.table.catalog=lake");
    server = new RestCatalogServer(topic.context.warehouse());
    Files.writeString(
        directory.resolve("lake.properties"), "uri=" + server.uri() + "\ntoken=first-secret");
    topic.commitEach("a");
    foreign().rewriteManifests().clusterBy(_ -> 0).commit();
    foreign().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
    long compaction = foreign().currentSnapshot().snapshotId();
    topic.commitEach("b");
    lastCommit = foreign().currentSnapshot().snapshotId();
    foreign().manageSnapshots().rollbackTo(compaction).commit();
    topic.put(0, "c");
  }

  @AfterEach
  void stop() throws Exception {
    topic.close();
    server.stop();
  }

  private Table foreign() {
    return server.backend.loadTable(TableIdentifier.of("floe", MemoryTopic.NAME));
  }

  @Test
  void theTableStopsUntilTheRollbackIsUndone() {
    // As release 0.4.0 leaves it.
    foreign().updateProperties().remove("floe.sequence-number").commit();
    assertThatThrownBy(topic::drain).hasMessageContaining("it was rolled back");

    foreign().manageSnapshots().setCurrentSnapshot(lastCommit).commit();
    topic.drain();

    assertThat(topic.rows()).containsExactly("a@0", "b@1", "c@2");
  }

  /// As Nessie shows it.
  private Checkpoint withoutParents() {
    String json =
        TableMetadataParser.toJson(((HasTableOperations) foreign()).operations().current());
    return Checkpoint.of(
        topic.record(),
        TableMetadataParser.fromJson(json.replaceAll("\"parent-snapshot-id\":\\d+,", "")));
  }

  @Test
  void onlyACompactionContinuesTheTableWithoutAParent() {
    foreign().manageSnapshots().setCurrentSnapshot(lastCommit).commit();
    foreign().rewriteManifests().clusterBy(_ -> 0).commit();
    assertThat(withoutParents().offsets()).containsExactly(2L);

    foreign().newAppend().commit();

    assertThatThrownBy(this::withoutParents).hasMessageContaining("replaced its contents");
  }

  @Test
  void theTableStopsAlsoIfTheAbandonedSnapshotHasExpired() {
    foreign().expireSnapshots().expireSnapshotId(lastCommit).commit();

    assertThatThrownBy(topic::drain).hasMessageContaining("it was rolled back");
  }
}
