package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The chart under a real kubelet: installation, lost pods and volumes, scaling and volume growth.
@Tag("full")
final class KubernetesFaultsMultiJvmTest {
  @Test
  void losesNoAcknowledgedRecordInAnyStep() throws Exception {
    assertThat(TryKubernetes.run("faults")).hasSize(12);
  }
}
