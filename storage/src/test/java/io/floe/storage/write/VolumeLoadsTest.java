package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.VolumeLoad;
import org.junit.jupiter.api.Test;

class VolumeLoadsTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void reportsTheRatesWhileWritesQueuedAndForgetsThem() {
    VolumeLoads loads = new VolumeLoads();
    loads.add(true, 1_500_000, 300, 15 * SECOND);
    assertThat(loads.last()).isEqualTo(VolumeLoad.NONE);
    loads.add(false, 77, 7, 15 * SECOND);
    assertThat(loads.last()).isEqualTo(new VolumeLoad(0.5, 100_000, 20));
    loads.add(false, 77, 7, 30 * SECOND);
    assertThat(loads.last()).isEqualTo(VolumeLoad.NONE);
  }
}
