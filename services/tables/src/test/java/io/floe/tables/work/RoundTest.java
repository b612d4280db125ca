package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.MetadataState;
import io.floe.model.table.TableChange;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.rows.Columns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoundTest {
  @TempDir Path directory;
  private MemoryTopic topic;

  @BeforeEach
  void create() {
    topic = new MemoryTopic(directory, 2, "floe.table=append");
    topic.drain();
  }

  @Test
  void anIdleTableMakesOnlyItsFirstCommit() {
    assertThat(topic.worker.convert().hasCommitted()).isFalse();
    assertThat(topic.load().base.snapshots()).hasSize(1);
    assertThat(topic.rows()).isEmpty();
  }

  @Test
  void aWorkerThatWasOvertakenCommitsNothing() {
    topic.put(0, "a");
    topic.beforeRead =
        () -> {
          topic.put(0, "b");
          new TableWorker(topic.context, MemoryTopic.NAME).convert();
        };

    assertThatThrownBy(topic::drain).hasMessageContaining("is at version");

    assertThat(topic.rows()).containsExactly("a@0", "b@1");
  }

  @Test
  void aLateCommitFindsItsFilesAfterASweep() {
    topic.put(0, "a");
    List<TableChange> late = new ArrayList<>();
    topic.onChange =
        change -> {
          late.add(change);
          throw TableFailures.unavailable("unknown outcome");
        };
    assertThatThrownBy(topic::drain).hasMessage("unknown outcome");
    topic.onChange = topic::apply;

    topic.worker.sweep();
    assertThat(topic.apply(late.getFirst())).isNull();
    topic.drain();

    assertThat(topic.rows()).containsExactly("a@0");
  }

  @Test
  void aFailureOfAnyRequestToTheStoreLosesNothingAndKeepsTheHold() {
    topic.put(0, "a");
    int failed = 0;
    while (topic.record().offset(0) == 0) {
      AtomicInteger left = new AtomicInteger(failed++);
      topic.store.fails = _ -> left.getAndDecrement() == 0;
      try {
        topic.drain();
      } catch (RuntimeException e) {
        assertThat(TableFailures.expected(e)).hasMessageContaining("an outage");
        assertThat(topic.record().offset(0)).isZero();
      }
    }
    topic.store.fails = _ -> false;

    assertThat(failed).isGreaterThan(5);
    assertThat(topic.rows(Columns.KEY, Columns.ERROR)).containsExactly("a@null");
  }

  @Test
  void anUnknownSchemaIsAnErrorRowOnlyOnceTheQuorumConfirmsIt() {
    topic.append(0, 1, "a", "\0\0\0\0\7x");
    topic.hasQuorum = false;
    assertThatThrownBy(topic::drain).hasMessage("no quorum");
    assertThat(topic.rows()).isEmpty();

    topic.hasQuorum = true;
    topic.drain();

    assertThat(topic.worker.committed().contents().errorRows()).isOne();
  }

  @Test
  void anAbortedBatchHasNoRow() {
    topic
        .log(0)
        .add(
            topic.batch(0).producer(7, (short) 0, 0).transactional().append(1, null, null).build());
    topic.aborts.add(new AbortedTransaction(7, 0, 0));
    topic.commitEach("a");

    assertThat(topic.rows()).containsExactly("a@1");
  }

  @Test
  void partitionsTakeTurnsAndARoundMayEndInsideABatch() {
    topic.limit(1, 100, 1 << 20, 10);
    ByteBuffer batch =
        topic
            .batch(0)
            .append(1, MemoryTopic.bytes("a"), null)
            .append(1, MemoryTopic.bytes("b"), null)
            .build();
    topic.log(0).addAll(List.of(batch, batch));
    topic.put(1, "c", "d");

    topic.worker.convert();
    topic.worker.convert();
    assertThat(topic.record().offsets()).containsExactly(1L, 1L);
    topic.drain();

    assertThat(topic.rows()).containsExactly("a@0", "b@1", "c@0", "d@1");
  }

  @Test
  void anUnreadablePartitionHoldsBackOnlyItself() {
    topic.put(0, "a");
    topic.put(1, "b");
    topic.obstacles.put(0, new TableHost.Unavailable("down"));

    assertThat(topic.worker.convert().obstacle()).hasMessage("partition 0 cannot be read: down");
    assertThat(Resumption.run(topic.context, MemoryTopic.NAME, true)).isEmpty();

    assertThat(topic.record().offsets()).containsExactly(0L, 1L);
  }

  @Test
  void aBatchThatCannotBeDecodedStopsItsPartitionUntilItIsGivenUp() {
    topic.put(0, "a", "b", "c");
    topic.log(0).get(1).putInt(BatchHeader.RECORD_COUNT, 1000);

    assertThat(topic.worker.convert().obstacle())
        .hasMessageContaining("offsets 1 to 1 of partition 0");
    Resumption.run(topic.context, MemoryTopic.NAME, true);
    assertThat(topic.load().base.currentSnapshot().summary().get("floe.accepted-loss"))
        .contains("offsets 1 to 1");
    topic.drain();

    assertThat(topic.rows()).containsExactly("a@0", "c@2");
  }

  @Test
  void scatteredTimestampsMakeOneFileForEachDay() {
    for (int i = 0; i < 300; i++) {
      topic.append(i % 2, (i % 10) * 400L * MemoryTopic.DAY, "k", "{}");
    }
    topic.append(0, -1, "none", "{}");
    topic.append(0, Long.MAX_VALUE, "overflow", "{}");

    assertThat(topic.drain()).isOne();

    assertThat(topic.load().files())
        .hasSize(11)
        .allMatch(file -> file.data().recordCount() == (file.day() == null ? 2 : 30));
    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void aTableAdvancesWithoutItsSpool() throws IOException {
    Path spool = Files.createFile(directory.resolve("spool"));
    Random random = new Random(1);
    for (int i = 0; i < 24; i++) {
      byte[] noise = new byte[512 << 10];
      random.nextBytes(noise);
      topic.log(0).add(topic.batch(0).append(1, null, ByteBuffer.wrap(noise)).build());
    }

    assertThatThrownBy(topic::drain).hasMessageContaining("cannot spool a file");
    assertThat(topic.worker.convert().hasCommitted()).isTrue();
    Files.delete(spool);
    topic.drain();

    assertThat(topic.rows()).hasSize(24).doesNotHaveDuplicates();
    assertThat(spool).isEmptyDirectory();
  }

  @Test
  void aRestoredClusterTouchesNothingUntilItAdoptsTheNewestCompleteVersion() {
    MetadataState point = topic.state;
    topic.commitEach("a", "b", "c");
    topic.store.objects.remove(topic.stored(".parquet").getLast());
    topic.store.objects.remove(topic.stored(".json").getFirst());
    topic.state = point;
    topic.edit(draft -> draft.clusterId = "restored");
    List<String> before = topic.stored("");

    assertThatThrownBy(topic::drain).hasMessageContaining("before a restore");
    assertThatThrownBy(topic.worker::sweep).hasMessageContaining("before a restore");
    assertThat(Resumption.run(topic.context, MemoryTopic.NAME, false)).contains("before a restore");
    assertThat(topic.stored("")).isEqualTo(before);

    Resumption.run(topic.context, MemoryTopic.NAME, true);
    assertThat(topic.rows()).containsExactly("a@0", "b@1");
    topic.drain();
    topic.worker.sweep();
    assertThat(topic.rows()).containsExactly("a@0", "b@1", "c@2");
  }

  @Test
  void aRestoredClusterPrefersTheRivalVersionWithTheMostRecords() {
    topic.onChange = _ -> "refused";
    for (int i = 0; i < 6; i++) {
      assertThatThrownBy(() -> topic.commitEach("a")).hasMessage("refused");
    }
    topic.onChange = topic::apply;
    topic.edit(draft -> draft.clusterId = "restored");

    Resumption.run(topic.context, MemoryTopic.NAME, true);

    assertThat(topic.rows()).hasSize(6);
  }

  @Test
  void aRestoredClusterDeletesNoFileOfATableThatWasBeingDropped() {
    topic.edit(draft -> draft.clusterId = "restored");
    topic.edit(draft -> draft.tables = draft.tables.with(topic.record().dropping(99)));
    topic.edit(draft -> draft.removeTopic(topic.state.topic(MemoryTopic.NAME)));

    topic.worker.finishDrop();

    assertThat(topic.state.tables().byName()).isEmpty();
    assertThat(topic.stored("")).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"s3://other/t/a.parquet", "s3://lake/../a.parquet", "file:///t/a.parquet"})
  void aLocationOutsideTheStoreIsRefused(String location) {
    assertThatThrownBy(() -> topic.context.warehouse().readText(location))
        .hasMessageContaining("is not below this node's floe.tables.url");
  }
}
