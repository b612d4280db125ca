package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The chart under a real kubelet: upgrades, a rollback, and updates while a pod is down.
@Tag("full")
final class KubernetesUpgradeMultiJvmTest {
  @Test
  void losesNoAcknowledgedRecordInAnyStep() throws Exception {
    assertThat(TryKubernetes.run("upgrade")).hasSize(5);
  }
}
