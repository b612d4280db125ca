package io.floe.consensus.replication.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateMeterTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int MIB = 1 << 20;

  @ParameterizedTest
  @ValueSource(ints = {128, 4_096, MIB, 10 * MIB})
  void theRateHoldsAcrossSegmentsOfAnySize(int segmentBytes) {
    // The clock wraps around meanwhile.
    long began = Long.MAX_VALUE - SECOND;
    long now = began;
    RateMeter meter = new RateMeter(MIB, now);
    for (int segment = 0; segment < 10 * MIB / segmentBytes; segment++) {
      for (int left = segmentBytes; left > 0; left -= meter.readBytes()) {
        now += meter.pauseNanos(meter.ticket(), now);
        meter.charge(Math.min(left, meter.readBytes()), now);
      }
    }
    assertThat((now - began) / 1e9).isBetween(9.87, 10.0);
  }

  @Test
  void lateTimersDoNotLowerTheRate() {
    long now = 0;
    RateMeter meter = new RateMeter(50 * MIB, now);
    for (int read = 0; read < 500; read++) {
      long pause = meter.pauseNanos(meter.ticket(), now);
      now += pause == 0 ? 0 : pause + 15_000_000;
      meter.charge(MIB, now);
    }
    assertThat(now / 1e9).isBetween(9.9, 10.1);
  }

  @Test
  void laterChargesDoNotDelayATicket() {
    RateMeter meter = new RateMeter(MIB, 0);
    meter.charge(MIB, 0);
    long ticket = meter.ticket();
    meter.charge(2 * MIB, 0);
    assertThat(meter.pauseNanos(ticket, 0)).isEqualTo(SECOND);
    assertThat(meter.pauseNanos(ticket, SECOND)).isZero();
    assertThat(meter.pauseNanos(meter.ticket(), SECOND)).isEqualTo(2 * SECOND);
  }

  @Test
  void idleTimeIsNotSaved() {
    RateMeter meter = new RateMeter(MIB, 0);
    meter.charge(MIB, 100 * SECOND);
    assertThat(meter.pauseNanos(meter.ticket(), 100 * SECOND) / 1e9).isBetween(0.94, 1.0);
  }

  @Test
  void aNewRateAppliesToWaitingTickets() {
    RateMeter meter = new RateMeter(1, 0);
    meter.charge(MIB, 0);
    long ticket = meter.ticket();
    meter.setRate(MIB, 0);
    assertThat(meter.pauseNanos(ticket, 0)).isEqualTo(SECOND);
  }

  @Test
  void aLoweredRateKeepsNoCreditOfTheOldOne() {
    RateMeter meter = new RateMeter(Long.MAX_VALUE, 0);
    meter.setRate(MIB, SECOND);
    meter.charge(MIB, SECOND);
    assertThat(meter.pauseNanos(meter.ticket(), SECOND) / 1e9).isBetween(0.94, 1.0);
  }
}
