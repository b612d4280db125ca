package io.floe.gateway.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.group.Lag;
import io.floe.gateway.GatewayLog;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicLagTest {
  private static final long NOW = 1_000;
  private static final TopicRecord TOPIC = topic();

  private static TopicRecord topic() {
    try (GatewayLog log = new GatewayLog()) {
      log.register(GatewayLog.NODE, "127.0.0.1", 1);
      return log.create("t", 3, Map.of());
    }
  }

  private static PartitionId id(int index) {
    return new PartitionId(TOPIC.id(), index);
  }

  @Test
  void asksForEachOffsetOnceAndForTheStartOnlyWhereAGroupHasNoCommit() {
    Map<PartitionId, Set<Long>> keys = new HashMap<>();

    TopicLag.requestFor(TOPIC, List.of(Map.of(0, 5L, 1, 7L), Map.of(0, 5L)), keys);

    assertThat(keys).isEqualTo(Map.of(id(0), Set.of(5L), id(1), Set.of(0L, 7L), id(2), Set.of(0L)));
  }

  @Test
  void offsetsWithoutARecordToReadAreNoLag() {
    LogRange range = new LogRange(0, 10, Map.of(8L, Lookup.NO_RECORD));
    assertThat(new TopicLag(TOPIC, Map.of(id(0), range), NOW).lag(0, 8L)).isEqualTo(Lag.NONE);
  }

  @Test
  void whatIsUnknownIsNotZeroAndNothingIsNegative() {
    LogRange range = new LogRange(0, 10, Map.of(4L, NOW + 500));
    TopicLag lag = new TopicLag(TOPIC, Map.of(id(0), range, id(1), range), NOW);

    assertThat(lag.lag(0, 4L)).isEqualTo(new Lag(6L, 0L));
    assertThat(lag.lag(0, 5L)).isEqualTo(new Lag(5L, null));
    assertThat(lag.lag(0, 11L)).isEqualTo(Lag.NONE);
    assertThat(lag.lag(2, 10L)).isEqualTo(Lag.UNKNOWN);
    assertThat(lag.lag(Map.of(0, 10L, 1, 10L, 2, 10L))).isEqualTo(Lag.UNKNOWN);
  }

  @Test
  void theLagInATopicIsThatOfItsPartitionsTogether() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      Map<PartitionId, LogRange> ranges = new HashMap<>();
      Map<Integer, Long> committed = new HashMap<>();
      for (int index = 0; index < 3; index++) {
        Map<Long, Long> timestamps = new HashMap<>();
        random.longs(20, 0, 10).forEach(offset -> timestamps.put(offset, random.nextLong(NOW)));
        long start = random.nextLong(4);
        if (random.nextInt(20) > 0) {
          ranges.put(id(index), new LogRange(start, start + random.nextLong(6), timestamps));
        }
        if (random.nextBoolean()) {
          committed.put(index, random.nextLong(10));
        }
      }
      TopicLag lag = new TopicLag(TOPIC, ranges, NOW);

      assertThat(lag.lag(committed))
          .as("seed %d", seed)
          .isEqualTo(
              IntStream.range(0, 3)
                  .mapToObj(index -> lag.lag(index, committed.get(index)))
                  .reduce(Lag.NONE, Lag::plus));
    }
  }
}
