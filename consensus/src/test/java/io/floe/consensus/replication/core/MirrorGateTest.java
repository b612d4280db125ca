package io.floe.consensus.replication.core;

import static io.floe.consensus.replication.core.MirrorGate.FROM_CLIENT;
import static io.floe.consensus.replication.core.MirrorGate.judge;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.core.MirrorGate.Verdict;
import io.floe.model.batch.BatchKind;
import org.junit.jupiter.api.Test;

final class MirrorGateTest {
  @Test
  void aMirroredPartitionTakesOnlyCopiesAtItsEnd() {
    assertThat(judge(true, 5, 5, BatchKind.PLAIN)).isEqualTo(Verdict.ADMIT);
    assertThat(judge(true, 5, 4, BatchKind.PLAIN)).isEqualTo(Verdict.REFUSE_COPY);
    assertThat(judge(true, 5, 6, BatchKind.PLAIN)).isEqualTo(Verdict.REFUSE_COPY);
    assertThat(judge(true, 5, FROM_CLIENT, BatchKind.TRANSACTIONAL))
        .isEqualTo(Verdict.REFUSE_CLIENT);
    assertThat(judge(true, 5, FROM_CLIENT, BatchKind.ABORT)).isEqualTo(Verdict.SKIP_MARKER);
  }

  @Test
  void aPromotedPartitionTakesOnlyClients() {
    assertThat(judge(false, 5, 5, BatchKind.PLAIN)).isEqualTo(Verdict.REFUSE_COPY);
    assertThat(judge(false, 5, FROM_CLIENT, BatchKind.COMMIT)).isEqualTo(Verdict.ADMIT);
  }
}
