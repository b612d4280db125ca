package io.floe.mirror.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.mirror.cluster.PartitionProgress;
import io.floe.model.TopicId;
import io.floe.model.mirror.MirrorState;
import io.floe.model.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class MirrorHealthTest {
  private static final UUID ID = new UUID(1, 1);

  private static PartitionProgress progress(long stalledMillis, String problem) {
    return new PartitionProgress(ID, 0, 1, 5, 1, 9, 90_000, 0, problem, 0, stalledMillis);
  }

  private static String findings(MirrorTopic.Status status, PartitionProgress progress) {
    MirrorState state =
        MirrorState.NONE.with(new MirrorTopic(new TopicId(ID), "t", "old", ID, status, "", 0));
    List<Finding> findings = new ArrayList<>();
    MirrorHealth.behind("old", state, List.of(progress), findings);
    return findings.toString();
  }

  @Test
  void aCopyWithoutProgressIsAFindingAndNotExpected() {
    assertThat(findings(MirrorTopic.Status.MIRRORING, progress(1_000, null)))
        .contains("MIRROR_BEHIND", "expected during the first copy")
        .doesNotContain("MIRROR_STALLED");
    assertThat(findings(MirrorTopic.Status.MIRRORING, progress(61_000, "the cause")))
        .contains("MIRROR_STALLED", "the cause")
        .doesNotContain("expected");
    assertThat(findings(MirrorTopic.Status.PAUSED, progress(61_000, null))).isEqualTo("[]");
    assertThat(StatusView.problem(progress(61_000, null)))
        .isEqualTo("the copy has not advanced from offset 5 for 61 s");
  }
}
