package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.ReplicaCheck.Verdict;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.OffsetRange;
import io.floe.storage.ScrubResult;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaVerdictsTest {
  private static final SegmentId SEGMENT = new SegmentId(3);
  private static final ReplicaVerdicts.Listed LISTED =
      new ReplicaVerdicts.Listed(
          new PartitionId(new TopicId(new UUID(1, 1)), 2),
          "t",
          SEGMENT,
          10,
          new SegmentState.Sealed(20, 0xab, List.of(), false));

  private static ReplicaCheck of(long end, long digest) {
    return ReplicaVerdicts.of(
        LISTED, new ScrubResult.Healthy(SEGMENT, end, digest, 100, true), true, false, null);
  }

  @Test
  void aCopyIsHealthyOnlyWithTheSealedEndAndDigest() {
    ReplicaCheck healthy = of(20, 0xab);
    assertThat(healthy.verdict()).isEqualTo(Verdict.HEALTHY);
    assertThat(healthy.isHealthy()).isTrue();
    assertThat(healthy.problem()).isEmpty();
    assertThat(healthy.baseOffset()).isEqualTo(10);
    assertThat(healthy.endOffset()).isEqualTo(20);
    assertThat(of(20, 0xac).verdict()).isEqualTo(Verdict.DIFFERS);
    assertThat(of(19, 0xab).verdict()).isEqualTo(Verdict.DIFFERS);
    assertThat(of(20, 0xac).problem())
        .contains("00000000000000ac")
        .contains("sealed was 20 with 00000000000000ab");
  }

  @Test
  void whatTheStoreFoundIsTold() {
    ReplicaCheck damaged =
        ReplicaVerdicts.of(
            LISTED,
            new ScrubResult.Damaged(SEGMENT, List.of(new OffsetRange(12, 13)), 100, "offsets 12"),
            true,
            false,
            null);
    assertThat(damaged.verdict()).isEqualTo(Verdict.DAMAGED);
    assertThat(damaged.problem()).isEqualTo("offsets 12");
  }

  @Test
  void whatTheStoreCouldNotLookAtIsMissingUnfinishedOrUnknown() {
    Throwable failure = new IllegalStateException("why");
    assertThat(ReplicaVerdicts.of(LISTED, null, false, false, failure).verdict())
        .isEqualTo(Verdict.MISSING);
    assertThat(ReplicaVerdicts.of(LISTED, null, true, true, failure).verdict())
        .isEqualTo(Verdict.UNFINISHED);
    ReplicaCheck unknown = ReplicaVerdicts.of(LISTED, null, true, false, failure);
    assertThat(unknown.verdict()).isEqualTo(Verdict.UNKNOWN);
    assertThat(unknown.problem()).isEqualTo("why");
    assertThat(unknown.isHealthy()).isFalse();
  }
}
