package io.floe.actors.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.storage.VolumeLoad;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VolumeFindingsTest {
  private static Optional<Finding> finding(double share, long bytes, long operations) {
    return VolumeFindings.finding(Path.of("/data"), new VolumeLoad(share, bytes, operations));
  }

  @Test
  void aShortQueueIsNoFinding() {
    assertThat(finding(0.2, 125_000_000, 500)).isEmpty();
  }

  @Test
  void largeWritesNameTheBandwidth() {
    assertThat(finding(0.9, 121_500_000, 560).orElseThrow().toString())
        .contains("VOLUME_SATURATED", "/data queue 90% of the time, at 121.5 MB and 560 writes")
        .contains("bandwidth is probably the limit", "floe.store.journal-dir");
  }

  @Test
  void smallWritesNameTheOperations() {
    assertThat(finding(1, 2_000_000, 200).orElseThrow().toString())
        .contains("operations a second are probably the limit");
  }
}
