package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.gateway.GatewayFixture;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

final class HeartbeatPaceTest {
  private static final int USUAL = 5_000;
  private static final int EARLY = 200;
  private static final Uuid TOPIC = new Uuid(1, 2);

  /// The steady clock may have any value: this one wraps around within a second.
  private long nowNanos = Long.MAX_VALUE - 500_000_000;

  private final HeartbeatPace pace = new HeartbeatPace(Duration.ofMillis(EARLY), nowNanos);

  @Test
  void callsMembersBackEarlyForTwoIntervalsAfterAChangeOfTheirGroup() {
    assertThat(beat("g")).isEqualTo(USUAL);
    assertThat(join("g")).isEqualTo(EARLY);
    pass(2 * USUAL - 1);
    assertThat(beat("g")).isEqualTo(EARLY);
    assertThat(beat("other")).isEqualTo(USUAL);
    pass(1);
    assertThat(beat("g")).isEqualTo(USUAL);
    assertThat(pace.groupCount()).isZero();
  }

  @Test
  void aRevocationIsAChangeThoughTheEpochStays() {
    assertThat(interval(request("g"), assigned(0))).isEqualTo(EARLY);
  }

  @Test
  void anAssignmentThatIsOnlyRepeatedIsNoChange() {
    var owned = new ConsumerGroupHeartbeatRequestData.TopicPartitions();
    var full =
        request("g")
            .setTopicPartitions(List.of(owned.setTopicId(TOPIC).setPartitions(List.of(1, 0))));
    assertThat(interval(full, assigned(0, 1))).isEqualTo(USUAL);
    assertThat(interval(full, assigned(0))).isEqualTo(EARLY);
  }

  @Test
  void aRefusalIsNoChange() {
    interval(
        request("g"), answer().setMemberEpoch(0).setErrorCode(Errors.UNKNOWN_MEMBER_ID.code()));
    assertThat(beat("g")).isEqualTo(USUAL);
  }

  @Test
  void asksForAThousandEarlyHeartbeatsASecondAtMostAndForNoneLaterThanUsual() {
    int[] intervals = IntStream.range(0, 20_000).map(i -> join("g" + i % 100)).toArray();
    assertThat(IntStream.of(intervals).filter(millis -> millis < EARLY + 1_000).count())
        .isEqualTo(1_000);
    assertThat(IntStream.of(intervals).max()).hasValue(USUAL);
    pass(USUAL);
    assertThat(beat("g0")).isEqualTo(EARLY);
  }

  @Test
  void refusesANegativeInterval() {
    assertThatThrownBy(() -> GatewayFixture.groupSettings("rebalance-heartbeat-interval = -1s"))
        .hasMessageContaining("rebalance-heartbeat-interval is -1s");
  }

  private void pass(long millis) {
    nowNanos += millis * 1_000_000;
  }

  private int join(String group) {
    return interval(request(group).setMemberEpoch(0), answer());
  }

  private int beat(String group) {
    return interval(request(group), answer());
  }

  private int interval(
      ConsumerGroupHeartbeatRequestData request, ConsumerGroupHeartbeatResponseData answer) {
    return pace.intervalMillis(request, answer, nowNanos);
  }

  private static ConsumerGroupHeartbeatRequestData request(String group) {
    return new ConsumerGroupHeartbeatRequestData().setGroupId(group).setMemberEpoch(3);
  }

  private static ConsumerGroupHeartbeatResponseData answer() {
    return new ConsumerGroupHeartbeatResponseData().setMemberEpoch(3).setHeartbeatIntervalMs(USUAL);
  }

  private static ConsumerGroupHeartbeatResponseData assigned(Integer... partitions) {
    var topic =
        new ConsumerGroupHeartbeatResponseData.TopicPartitions()
            .setTopicId(TOPIC)
            .setPartitions(List.of(partitions));
    return answer()
        .setAssignment(
            new ConsumerGroupHeartbeatResponseData.Assignment().setTopicPartitions(List.of(topic)));
  }
}
