package io.floe.actors.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.admin.PartitionCompaction.State;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

class CompactionFindingsTest {
  private static final TopicId TOPIC = new TopicId(new UUID(7, 7));

  private final List<CompactionMonitor.Partition> partitions = new ArrayList<>();

  private List<Finding> findings(String policy) {
    MetadataState.Draft draft = MetadataState.EMPTY.draft();
    draft.featureLevel = FeatureLevel.COMPACTION;
    draft.addTopic(
        new TopicRecord(
            TOPIC, "t", 1, TreePMap.singleton("cleanup.policy", policy), TreePVector.empty(), 0));
    MetadataState state = draft.done();
    return new CompactionFindings(() -> partitions, () -> state, Duration.ofMinutes(2)).findings();
  }

  private void add(State state, String obstacle, int seconds) {
    int index = partitions.size();
    String problem = state == State.BLOCKED ? obstacle : null;
    partitions.add(
        new CompactionMonitor.Partition(
            new PartitionId(TOPIC, index),
            new PartitionCompaction(
                index, new NodeId(1), state, 40, 0, 0, 0, null, problem, List.of()),
            obstacle,
            Duration.ofSeconds(seconds)));
  }

  @Test
  void aPassIsStuckOnlyAfterTheLimit() {
    add(State.SCANNING, "scanning", 119);
    assertThat(findings("compact")).isEmpty();

    add(State.REWRITING, "waiting for replicas to copy a segment", 120);
    assertThat(findings("compact")).extracting(Finding::kind).containsExactly("COMPACTION_STUCK");
    assertThat(findings("compact").getFirst().what()).contains("t-1", "120 s", "replicas to copy");
    assertThat(findings("delete")).isEmpty();
  }

  @Test
  void partitionsWithOneObstacleShareAFindingAndTheReportIsBounded() {
    for (int i = 0; i < 50; i++) {
      add(State.BLOCKED, "node 2 has too little free disk space", 900);
      add(State.BLOCKED, "segment " + i + " has records that are damaged on every replica", 800);
    }
    add(State.SCANNING, "scanning", 200);

    List<Finding> findings = findings("compact");

    assertThat(findings).hasSize(10);
    assertThat(findings.get(0).kind()).isEqualTo("COMPACTION_STUCK");
    assertThat(findings.get(1).partitionCount()).isEqualTo(50);
    assertThat(findings.get(1).partitions()).hasSize(10);
    assertThat(findings.get(1).advice()).contains("disk-reserve");
    assertThat(findings.get(2).what()).contains("segment 0", "offset 40 of partition t-1");
    assertThat(findings.get(2).advice()).contains("floe segment verify t");
  }
}
