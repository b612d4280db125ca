package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UpsertTest {
  private MemoryTopic topic;

  @BeforeEach
  void create(@TempDir Path directory) {
    topic = new MemoryTopic(directory, 2, "floe.table=upsert");
  }

  @Test
  void aKeyThatComesTwiceInOneRoundHasOneRow() {
    topic.put(0, "a", "b", "a", "c", "");
    topic.append(0, 1, "c", null);
    topic.put(1, "d");

    topic.drain();

    assertThat(topic.rows()).containsExactly("@4", "a@2", "b@1", "d@0");
  }

  @Test
  void aDataFileHasAtMostOneDeleteFileAndGoesWithItsLastRow() {
    topic.put(0, "a", "b");
    topic.commitEach("c", "a", "b");
    assertThat(topic.load().files())
        .extracting(file -> file.deletes().size())
        .containsExactlyInAnyOrder(1, 0, 0);

    topic.append(0, 1, "c", null);
    topic.drain();

    assertThat(topic.rows()).containsExactly("a@3", "b@4");
    assertThat(topic.worker.committed().contents())
        .extracting("rows", "files")
        .containsExactly(2L, 2L);
  }

  @Test
  void aBadValueReplacesItsKeysRowAndKeylessRecordsAllStay() {
    topic.commitEach("a", null, null);
    topic.append(0, 1, "a", "{broken");

    topic.drain();

    assertThat(topic.rows()).containsExactly("a@3", "null@1", "null@2");
    assertThat(topic.worker.committed().contents().errorRows()).isEqualTo(3);
    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void aMergeLeavesOutDeletedRows() {
    topic.put(0, "a", "b");
    topic.commitEach("c", "a");

    topic.maintain();

    assertThat(topic.rows()).containsExactly("a@3", "b@1", "c@2");
    assertThat(topic.load().files()).allMatch(file -> file.deletes().isEmpty());
  }

  @Test
  void randomChangesAcrossFilesAndRoundsEqualAMap() {
    topic.limit(1 << 20, 12, 400, 3);
    Random random = new Random(5);
    Map<String, String> expected = new HashMap<>();
    for (int i = 0; i < 100; i++) {
      String key = "k" + random.nextInt(20);
      if (random.nextInt(5) == 0) {
        topic.append(0, 1, key, null);
        expected.remove(key);
      } else {
        topic.put(0, key);
        expected.put(key, key + "@" + i);
      }
    }

    assertThat(topic.drain()).isGreaterThan(3);

    assertThat(topic.rows()).containsExactlyInAnyOrderElementsOf(expected.values());
    assertThat(topic.verify()).isEmpty();
  }
}
