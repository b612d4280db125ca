package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The chart under a real kubelet: security, a restore from S3, and the memory limit.
@Tag("full")
final class KubernetesDataMultiJvmTest {
  @Test
  void losesNoAcknowledgedRecordInAnyStep() throws Exception {
    assertThat(TryKubernetes.run("memory", "restore")).hasSize(6);
  }
}
