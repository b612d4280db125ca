package io.floe.consensus.replication.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.isolation.OutcomeList;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.lifecycle.AppendQueue.Space;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppendQueueTest {
  private final WriterRig rig = new WriterRig(3, 3);

  @Test
  void keepsTheOrderOfAppendsThatWaitForSpace() {
    rig.space = Space.PREPARING;
    rig.append(1);
    rig.space = Space.READY;
    rig.append(2);
    assertThat(rig.written).isEmpty();
    rig.appends.spaceAvailable();
    rig.appends.flush(0);
    assertThat(rig.written).containsExactly(1L, 2L);
  }

  @Test
  void stopsWaitingForSpaceWhenTheWriterEnds() {
    rig.space = Space.PREPARING;
    rig.append(1, 2);
    rig.step(new WriterEvent.Fenced());
    rig.appends.flush(0);
    assertThat(rig.refused).containsExactly(1L, 2L);
  }

  @Test
  void writesTheAppendsOfACancelledRollFirst() {
    rig.append(1, 2, 3, 4, 5);
    assertThat(rig.written).hasSize(3);
    rig.isMetadataAnswering = false;
    rig.tickAfter(1);
    rig.append(6);
    assertThat(rig.written).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
  }

  @Test
  void refusesAtFourTimesTheSizeLimit() {
    rig.isMetadataAnswering = false;
    rig.append(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13);
    assertThat(rig.refused).containsExactly(13L);
  }

  @Test
  void anOverfullSegmentTakesAMarkerThatEndsATransaction() {
    rig.isMetadataAnswering = false;
    rig.closingMarkers.add(14L);
    rig.append(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14);
    assertThat(rig.refused).containsExactly(13L);
    assertThat(rig.written).endsWith(14L);
  }

  @Test
  void releasedAppendsGoBeforeThoseThatWaitForSpace() {
    rig.space = Space.PREPARING;
    rig.append(3);
    rig.appends.release(2L);
    rig.appends.release(1L);
    rig.space = Space.READY;
    rig.appends.spaceAvailable();
    rig.appends.flush(0);
    assertThat(rig.written).containsExactly(1L, 2L, 3L);
  }

  @Test
  void rollsASegmentWhoseOutcomeListIsFull() {
    WriterRig large = new WriterRig(1, 1, new PartitionSettings(1 << 30, 60_000));
    for (short epoch = 1; epoch < OutcomeList.OUTCOMES_PER_SEGMENT; epoch++) {
      large.abortTransaction(epoch);
    }
    assertThat(large.proposals).isEmpty();
    large.abortTransaction((short) OutcomeList.OUTCOMES_PER_SEGMENT);
    assertThat(large.proposals).hasSize(1);
  }

  @Test
  void tellsAFenceFromAFailedStore() {
    WriterRig fenced = new WriterRig(3, 3);
    fenced.isFenced = true;
    for (WriterRig each : List.of(rig, fenced)) {
      each.space = Space.FAILED;
      each.append(1);
    }
    assertThat(rig.core.state()).isEqualTo(WriterState.FAILED);
    assertThat(fenced.core.state()).isEqualTo(WriterState.RESIGNED);
  }
}
