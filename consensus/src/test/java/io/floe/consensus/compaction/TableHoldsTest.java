package io.floe.consensus.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.consensus.metadata.core.TableCommand;
import io.floe.model.SegmentId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecordAges;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A compacted partition with three sealed segments of ten offsets, and a table.
final class TableHoldsTest {
  private static final long FULL = 1 << 20;
  private final PassFixture cluster = new PassFixture("segment.bytes=" + FULL);

  @BeforeEach
  void enableTable() {
    cluster.accept(RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.RELEASE_0_4));
    for (int i = 0; i < 3; i++) {
      cluster.seal(FULL);
    }
    setMode("upsert");
  }

  private void setMode(String mode) {
    cluster.accept(
        new AlterTopicConfigs(
            PassFixture.TOPIC, -1, List.of(new ConfigChange("floe.table", mode))));
  }

  private TableRecord table() {
    if (cluster.state.tables().of(cluster.topic()) == null) {
      cluster.accept(
          new TableCommand(
              new TableChange.Create(PassFixture.TOPIC, TableMode.UPSERT, "", "s3://b/t")));
    }
    return cluster.state.tables().of(cluster.topic());
  }

  private TableCommand commit(long offset) {
    return new TableCommand(new TableChange.Commit("t", table().version(), "m", List.of(offset)));
  }

  private MetadataCommand rewrite(int index) {
    SegmentId input = cluster.partition().chain().get(index).id();
    PendingRewrite pending = cluster.begin(cluster.leader, input, input);
    return new MetadataCommand.CommitRewrite(
        PassFixture.PARTITION,
        cluster.topic().version(),
        pending.output(),
        7,
        pending.targets(),
        new RecordAges(1, 2),
        new MetadataCommand.CleanStep(3, CompactionState.NO_TOMBSTONE, null),
        null);
  }

  private MetadataCommand retention(long offset) {
    return new MetadataCommand.TrimPartitions(
        List.of(new TrimItem(PassFixture.PARTITION, cluster.topic().version(), offset, null)));
  }

  private void refuse(MetadataCommand command, String why) {
    assertThat(cluster.submit(command))
        .isInstanceOfSatisfying(
            CommandResult.Refused.class,
            refused -> assertThat(refused.refusal().message()).contains(why));
  }

  @Test
  void aPassReadsNoRecordThatTheTableLacks() {
    assertThat(cluster.scope().inputs()).isEmpty();
    cluster.accept(commit(19));
    assertThat(cluster.scope().inputs()).hasSize(1);
    cluster.accept(commit(20));
    assertThat(cluster.scope().inputs()).hasSize(2);
    setMode("off");
    assertThat(cluster.scope().inputs()).hasSize(3);
  }

  @Test
  void aRewriteWaitsForTheTable() {
    MetadataCommand rewrite = rewrite(0);
    refuse(rewrite, "has not reached offset 10");
    cluster.accept(commit(9));
    refuse(rewrite, "has not reached offset 10");
    cluster.accept(commit(10));
    cluster.accept(rewrite);
  }

  @Test
  void aTableThatIsOffMissesOnlyARewriteAboveItsOffset() {
    cluster.accept(commit(10));
    setMode("off");
    cluster.accept(rewrite(0));
    assertThat(table().hasMissedCompaction()).isFalse();
    cluster.accept(rewrite(1));
    setMode("upsert");
    refuse(commit(30), "compaction");
    cluster.accept(
        new TableCommand(new TableChange.Adopt("t", table().version(), "m", List.of(10L))));
    cluster.accept(commit(15));
    assertThat(table().hasMissedCompaction()).isFalse();
  }

  @Test
  void aRollbackIntoCompactedOffsetsIsALoss() {
    cluster.accept(commit(30));
    cluster.accept(rewrite(0));
    cluster.accept(commit(10));
    assertThat(table().hasMissedCompaction()).isFalse();
    cluster.accept(commit(9));
    assertThat(table().hasMissedCompaction()).isTrue();
  }

  @Test
  void aRollbackEndsAPassThatReadsBeyondIt() {
    cluster.accept(commit(30));
    DrivenPass pass = new DrivenPass(cluster, false);
    pass.answerSpace();
    cluster.accept(commit(29));
    pass.tick(1);
    assertThat(pass.result.cause()).contains("rolled back");
  }

  @Test
  void retentionWaitsForTheTableButDeleteRecordsDoesNot() {
    refuse(retention(10), "has not reached offset 10");
    cluster.accept(commit(10));
    cluster.accept(retention(10));
    refuse(retention(20), "has not reached offset 20");
    cluster.trim(15);
    assertThat(cluster.partition().logStartOffset()).isEqualTo(15);
    setMode("off");
    cluster.accept(retention(20));
  }

  @Test
  void aTableStartsAtTheLogStart() {
    cluster.trim(15);
    assertThat(table().offsets()).containsExactly(15L);
  }
}
