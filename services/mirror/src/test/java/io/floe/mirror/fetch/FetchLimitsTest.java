package io.floe.mirror.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FetchLimitsTest {
  @Test
  void fetchesShareTheBufferAndHoldItUntilTheirLastUser() {
    FetchMemory memory = new FetchMemory(1 << 20);
    memory.addBrokers(2);
    assertThat(memory.fetchBytes()).isEqualTo(256 << 10);
    FetchMemory.Lease first = memory.reserve(1 << 20);
    assertThat(memory.reserve(1)).isNull();
    first.resize(100);
    Runnable batch = first.share();
    first.release();
    assertThat(memory.usedBytes()).isEqualTo(100);
    batch.run();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aResponseDelaysTheNextFetchByItsSize() {
    RateLimit rate = new RateLimit(0);
    rate.set(1_000, 0);
    assertThat(rate.fetchBytes(1 << 20)).isEqualTo(250);
    rate.charge(2_000, 0);
    assertThat(rate.allows(1_999_000_000)).isFalse();
    assertThat(rate.allows(2_000_000_000)).isTrue();
    rate.set(0, 1);
    assertThat(rate.allows(1)).isTrue();
  }
}
