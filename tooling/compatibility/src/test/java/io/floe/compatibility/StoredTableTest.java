package io.floe.compatibility;

import static io.floe.compatibility.TableFixture.ALTERED;
import static io.floe.compatibility.TableFixture.APPEND;
import static io.floe.compatibility.TableFixture.CHECKED;
import static io.floe.compatibility.TableFixture.DEBEZIUM;
import static io.floe.compatibility.TableFixture.UPSERT;
import static io.floe.compatibility.TableFixture.send;
import static io.floe.compatibility.TableFixture.sendItem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.tables.files.LiveFile;
import io.floe.tables.files.ParquetFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.apache.kafka.common.InvalidRecordException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A release's tables open with their rows and continue, and its topics still validate.
final class StoredTableTest {
  @TempDir private Path directory;

  static List<Release> releases() throws IOException {
    return Release.forThisSuiteWith(RecordRelease.TABLE_NODE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void continuesTables(Release release) throws Exception {
    List<String> expected =
        new ArrayList<>(Fixture.unpack(release.file(RecordRelease.TABLE_NODE), directory));
    // The fixture of format version 15 has no `debezium` table.
    List<String> names =
        Fixture.select(expected, "row").stream().map(words -> words.get(1)).distinct().toList();
    try (TableFixture tables = new TableFixture(directory);
        KafkaClients kafka = tables.kafka();
        var producer = kafka.producer(Map.of())) {
      assertThat(rows(tables, names)).containsExactlyInAnyOrderElementsOf(expected);

      expected.removeIf(row -> row.matches("row " + UPSERT + " \\d+ k[23] .*"));
      expected.add(sendItem(producer, APPEND, "k2", 30));
      expected.add(sendItem(producer, UPSERT, "k2", 31));
      tables.flush(UPSERT, send(producer, UPSERT, "k3", null) + 1);
      assertThat(tables.flush(APPEND, 12).at("/contents/errorRows").asLong()).isEqualTo(1);
      if (names.contains(DEBEZIUM)) {
        ChangeEvents changes = new ChangeEvents(producer, DEBEZIUM);
        expected.removeIf(row -> changes.isRowOf(row, 2) || changes.isRowOf(row, 3));
        expected.add(changes.write("u", 2, 42));
        changes.delete(3);
        tables.flush(DEBEZIUM, 26);
      }
      if (names.contains(ALTERED)) {
        assertThat(tables.flush(ALTERED, 5).at("/contents/warnings")).hasSize(1);
        ChangeEvents changes = new ChangeEvents(producer, ALTERED).altered(true);
        expected.removeIf(row -> changes.isRowOf(row, 0));
        expected.add(changes.write("u", 0, 50));
        assertThat(tables.flush(ALTERED, 6).at("/contents/columns").findValuesAsText("name"))
            .endsWith("quantity__int", "quantity", "note__dropped", "note");
      }
      assertThat(rows(tables, names)).containsExactlyInAnyOrderElementsOf(expected);

      assertThat(send(producer, CHECKED, "k", TableFixture.item(1))).isZero();
      assertThatThrownBy(() -> send(producer, CHECKED, "k", TableFixture.truncatedItem()))
          .hasCauseInstanceOf(InvalidRecordException.class);
    }
  }

  private static List<String> rows(TableFixture tables, List<String> names) throws Exception {
    List<String> rows = new ArrayList<>();
    for (String name : names) {
      String location =
          tables
              .call("GET", "/iceberg/v1/namespaces/floe/tables/" + name, "")
              .get("metadata-location")
              .asText();
      try (InMemoryFileIO io = new InMemoryFileIO()) {
        tables.store.objects.forEach((key, bytes) -> io.addFile(TableFixture.BUCKET + key, bytes));
        TableMetadata table = TableMetadataParser.read(io, location);
        ParquetFiles parquet = new ParquetFiles(table, io);
        for (LiveFile file : LiveFile.all(table, io)) {
          parquet.scanLive(
              file,
              parquet.columns("_offset", "_key", "quantity", "_error"),
              row -> rows.add(line(name, row)));
        }
      }
    }
    return rows;
  }

  private static String line(String table, StructLike row) {
    return Fixture.line(
        "row",
        table,
        row.get(0, Long.class),
        UTF_8.decode(row.get(1, ByteBuffer.class)),
        row.get(3, String.class) == null ? row.get(2, Object.class) : "error");
  }
}
