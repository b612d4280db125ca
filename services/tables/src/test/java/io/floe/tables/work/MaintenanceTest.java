package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.tables.rows.Columns;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MaintenanceTest {
  @TempDir Path directory;
  private MemoryTopic topic;

  @BeforeEach
  void create() {
    topic = new MemoryTopic(directory, 1, "floe.table=append");
    topic.limit(1 << 20, 100, 128 << 20, 3);
  }

  @Test
  void mergedFilesAreDeletedOnlyAfterTheirSnapshotsExpire() {
    topic.commitEach("a", "b");
    assertThat(topic.worker.maintain()).isFalse();
    topic.commitEach("c");
    String foreign =
        topic.context.warehouse().key(topic.record().location() + "/data/00000-0-spark.orc");
    topic.store.objects.put(foreign, new byte[1]);

    topic.maintain();
    topic.worker.sweep();
    assertThat(topic.load().files()).hasSize(1);
    assertThat(topic.stored(".parquet")).hasSize(4);

    topic.skewMillis = MemoryTopic.DAY;
    topic.maintain();
    topic.worker.sweep();
    assertThat(topic.stored(".parquet")).hasSize(1);
    assertThat(topic.stored("")).contains(foreign);
    assertThat(topic.rows()).containsExactly("a@0", "b@1", "c@2");
  }

  @Test
  void aFinishedDayIsMergedAcrossSchemas() {
    String envelope =
        """
        {"schema":{"type":"struct","fields":[{"field":"%s","type":"%s"}]},"payload":{"%1$s":%s}}""";
    topic.limit(1 << 20, 100, 128 << 20, 10);
    topic.append(0, 1, "a", envelope.formatted("n", "int32", 1));
    topic.append(0, 1, "b", envelope.formatted("n", "int64", 1L << 40));
    topic.append(0, 1, "c", envelope.formatted("odd name", "boolean", true));
    topic.drain();
    String added = topic.load().base.schema().columns().getLast().name();
    assertThat(topic.worker.maintain()).isFalse();

    topic.skewMillis = MemoryTopic.DAY;
    topic.maintain();

    assertThat(topic.load().files()).hasSize(1);
    assertThat(topic.rows(Columns.KEY, "n", added))
        .containsExactly("a@1@null", "b@1099511627776@null", "c@null@true");
  }

  @Test
  void theFilesOfAFailedCommitAreDeletedOnceTheTableHasPassedIt() {
    topic.drain();
    topic.onChange = _ -> "refused";
    assertThatThrownBy(() -> topic.commitEach("a")).hasMessage("refused");
    topic.onChange = topic::apply;
    topic.drain();

    topic.worker.sweep();

    assertThat(topic.stored(".parquet")).hasSize(1);
    assertThat(topic.stored(".json")).hasSize(2);
  }

  @Test
  void aManifestListThatEndsEarlyStopsSweepsAndCommits() {
    topic.commitEach("a");
    topic.store.objects.compute(
        topic.context.warehouse().key(topic.load().base.currentSnapshot().manifestListLocation()),
        (_, bytes) -> Arrays.copyOf(bytes, bytes.length - 30));

    assertThatThrownBy(topic.worker::sweep).hasMessageContaining("is damaged");
    assertThat(topic.stored(".parquet")).hasSize(1);
    assertThatThrownBy(() -> topic.commitEach("b")).hasMessageContaining("is damaged");
    assertThat(topic.record().offset(0)).isOne();
  }

  @Test
  void aNodeWhoseClockIsNotConfirmedCommitsNothing() {
    topic.commitEach("a");
    topic.append(0, 1, "b", "{}");
    topic.isClockConfirmed = false;
    int objects = topic.stored("").size();
    assertThatThrownBy(topic.worker::convert).hasMessageContaining("clock");
    assertThat(topic.stored("")).hasSize(objects);
    TableVersion table = topic.load();
    assertThatThrownBy(() -> table.commit(table.updates().newAppend(), table.checkpoint))
        .hasMessageContaining("clock");

    topic.isClockConfirmed = true;
    topic.drain();
    assertThat(topic.rows()).containsExactly("a@0", "b@1");
  }

  @Test
  void retentionDropsOnlyWholeDays() {
    topic =
        new MemoryTopic(
            directory, 1, "floe.table=append", "floe.table.retention.ms=" + MemoryTopic.DAY);
    topic.skewMillis = 11 * MemoryTopic.DAY + MemoryTopic.DAY / 2 - System.currentTimeMillis();
    topic.append(0, 10 * MemoryTopic.DAY - 1, "old", "{}");
    topic.append(0, 10 * MemoryTopic.DAY, "kept", "{}");
    topic.append(0, -1, "timeless", "{}");
    topic.drain();

    topic.maintain();

    assertThat(topic.rows()).containsExactly("kept@1", "timeless@2");
    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void aSnapshotExpiresByItsSuccessorsAgeOrByCountUnlessARefNamesIt() {
    topic.drain();
    TableMetadata first = topic.load().base;
    long later = first.currentSnapshot().timestampMillis() + 10;
    TableMetadata.Builder many = TableMetadata.buildFrom(first);
    for (int id = 2; id <= SnapshotExpiry.SNAPSHOTS_MAX + 2; id++) {
      many.addSnapshot(
          SnapshotParser.fromJson(
              "{\"sequence-number\":%d,\"snapshot-id\":%1$d,\"timestamp-ms\":%d,\"manifest-list\":\"x\"}"
                  .formatted(id, later)));
      if (id == 2) {
        TableMetadata two = many.setBranchSnapshot(2, SnapshotRef.MAIN_BRANCH).build();
        assertThat(SnapshotExpiry.expired(two, later + SnapshotExpiry.KEEP_MILLIS - 1)).isEmpty();
        assertThat(SnapshotExpiry.expired(two, later + SnapshotExpiry.KEEP_MILLIS)).hasSize(1);
      }
    }

    assertThat(SnapshotExpiry.expired(many.build(), later))
        .extracting(Snapshot::sequenceNumber)
        .containsExactly(1L, 3L);
  }

  @Test
  void aMergeNamesADamagedFileAndCopiesNothing() {
    topic.commitEach("a", "b", "a-key-to-damage");
    String file = topic.stored(".parquet").getLast();
    flipBit(file, "a-key-to-damage");

    assertThatThrownBy(topic::maintain).hasMessageContainingAll(file + " is damaged", "CRC");
    assertThat(topic.load().files()).hasSize(3);

    flipBit(file, "`-key-to-damage");
    topic.maintain();
    assertThat(topic.rows()).containsExactly("a-key-to-damage@2", "a@0", "b@1");
  }

  @Test
  void aDamagedDeleteFileIsNamed() {
    topic = new MemoryTopic(directory, 1, "floe.table=upsert");
    topic.put(0, "a", "b");
    topic.drain();
    topic.commitEach("b");
    String file = topic.stored("-deletes.parquet").getFirst();
    flipBit(file, "\1\0\0\0\0\0\0\0");

    assertThatThrownBy(topic::rows).hasMessageContainingAll(file + " is damaged", "CRC");
  }

  @Test
  void anOutageOfTheStoreIsNotReportedAsDamage() {
    topic.commitEach("a", "b", "c");
    topic.store.fails = key -> key.endsWith(".parquet");

    assertThatThrownBy(topic::maintain).hasMessage("the object store failed: an outage");
  }

  /// Zstandard stores so short a page as it is, so only the checksum reveals the change.
  private void flipBit(String file, String text) {
    byte[] bytes = topic.store.objects.get(file);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text)] ^= 1;
  }
}
