package io.floe.tables.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.table.TableStatus;
import io.floe.tables.files.TableFileNames;
import io.floe.tables.work.DeletedTopics;
import io.floe.tables.work.MemoryTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TableTaskTest {
  private MemoryTopic topic;
  private TableTask task;
  private long nowNanos;

  @BeforeEach
  void start(@TempDir Path directory) {
    topic = new MemoryTopic(directory, 1, "floe.table=append");
    topic.limit(1, 100, 128 << 20, 3);
    // In the middle of an hour of sweeps.
    topic.skewMillis = 1_800_000 - System.currentTimeMillis() % 3_600_000;
    task = new TableTask(MemoryTopic.NAME, topic, () -> topic.context, () -> nowNanos);
    pass(0);
  }

  private void pass(int seconds) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    for (int runs = 0; task.isDue(TableView.of(topic.metadata(), MemoryTopic.NAME)); runs++) {
      assertThat(runs).isLessThan(50);
      task.run(TableView.of(topic.metadata(), MemoryTopic.NAME));
    }
  }

  @Test
  void waitsForItsIntervalAndThenWorksOffItsBacklog() {
    topic.put(0, "a", "b", "c");
    pass(59);
    assertThat(topic.record().offset(0)).isZero();

    pass(1);

    assertThat(task.report().committed().contents())
        .extracting("rows", "files")
        .containsExactly(3L, 1L);
    assertThat(task.report().lagMillis()).isZero();
  }

  @Test
  void reportsAnOutageAndRetriesBeforeItsInterval() {
    topic.put(0, "a");
    topic.store.fails = _ -> true;
    pass(90);
    assertThat(task.report())
        .extracting("problem", "isStopped", "lagMillis")
        .containsExactly("the object store failed: an outage", false, 90_000L);

    topic.store.fails = _ -> false;
    pass(1);

    assertThat(task.report().problem()).isNull();
    assertThat(topic.record().offset(0)).isOne();
  }

  @Test
  void sweepsEachHourAndAFailingSweepHoldsNoRecordBack() {
    String orphan =
        topic
            .context
            .warehouse()
            .key(TableFileNames.of(topic.record().location(), "data", 1, "x.parquet"));
    topic.store.objects.put(orphan, new byte[1]);
    pass(60);
    topic.skewMillis += 3_600_000;
    topic.store.fails = orphan::equals;
    pass(60);
    assertThat(task.report().problem()).startsWith("its maintenance fails");
    topic.put(0, "a");
    pass(60);
    assertThat(topic.record().offset(0)).isOne();

    topic.store.fails = _ -> false;
    pass(60);

    assertThat(topic.store.objects).doesNotContainKey(orphan);
    assertThat(task.report().problem()).isNull();
  }

  @Test
  void aTableWhoseTopicWasDeletedSaysThatItMayLackRecords() {
    topic.put(0, "a");
    pass(60);
    assertThat(status().problem()).isNull();
    topic.put(0, "b");

    DeletedTopics.delete(topic);
    pass(1);

    assertThat(status().state()).isEqualTo(TableStatus.State.OFF);
    assertThat(status().problem())
        .matches(
            "its topic was deleted; any records that its last commit of 2.*Z did not include are missing from the table");
    assertThat(
            TableView.of(topic.metadata(), MemoryTopic.NAME)
                .status(null, null, List.of())
                .problem())
        .startsWith("its topic was deleted; any records");
  }

  @Test
  void aTableWhoseTopicWasDeletedReportsTheLagThatItsWorkerSaw() {
    topic.put(0, "a", "b");
    topic.store.fails = _ -> true;
    pass(60);
    topic.store.fails = _ -> false;

    DeletedTopics.delete(topic);
    pass(1);

    assertThat(status().problem()).endsWith("it was behind by 2 offsets in its last round");
  }

  private TableStatus status() {
    return TableView.of(topic.metadata(), MemoryTopic.NAME).status(null, task.report(), List.of());
  }
}
