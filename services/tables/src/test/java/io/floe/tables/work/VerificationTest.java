package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.tables.files.LiveFile;
import io.floe.tables.host.TableHost;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VerificationTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void findsMissingDuplicatedAndChangedRows(String mode) {
    MemoryTopic topic = new MemoryTopic(directory, 1, "floe.table=" + mode);
    topic.commitEach("a", "b", "c");
    assertThat(topic.verify()).isEmpty();

    TableVersion table = topic.load();
    List<DataFile> files =
        table.files().stream()
            .map(LiveFile::data)
            .sorted(Comparator.comparing(DataFile::location))
            .toList();
    table.commit(
        table.updates().newOverwrite().deleteFile(files.get(0)).addFile(files.get(1)),
        table.checkpoint);
    topic.log(0).removeLast();
    topic.put(0, "other");

    assertThat(topic.verify())
        .containsExactly(
            "offsets 0 to 0 of partition 0: rows missing: 1",
            "offsets 1 to 1 of partition 0: rows in excess: 1",
            "offsets 2 to 2 of partition 0: the rows differ from the records");
  }

  @Test
  void findsTheRowOfADeletedKey() {
    MemoryTopic topic = new MemoryTopic(directory, 1, "floe.table=upsert");
    topic.commitEach("a");
    topic.append(0, 1, "a", null);
    TableVersion table = topic.load();
    table.commit(table.updates().newAppend(), table.checkpoint.advanced(new long[] {2}, 0, 0));

    assertThat(topic.verify()).containsExactly("offsets 0 to 0 of partition 0: rows in excess: 1");
  }

  @Test
  void recordsThatAreDeletedMeanwhileAreNoDifference() {
    MemoryTopic topic = new MemoryTopic(directory, 1, "floe.table=append");
    topic.commitEach("a");
    topic.obstacles.put(0, new TableHost.Lost(1, "were deleted"));

    assertThatThrownBy(topic::verify).hasMessageContaining("run it again");
  }
}
