package io.floe.http.v1.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSummary;
import io.floe.api.group.Lag;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ObstaclesTest {
  private static final GroupDescription.Member MEMBER =
      new GroupDescription.Member("m", null, "billing-1", "/10.0.0.7", new TreeSet<>());
  private static final long HOUR = 3_600_000;

  private static GroupDescription.PartitionLag row(
      long committed, Long end, long ageMillis, String member, boolean isStalled) {
    return new GroupDescription.PartitionLag(
        new GroupPartition("orders", 0),
        committed,
        end == null ? null : 10L,
        end,
        end == null ? Lag.UNKNOWN : new Lag(end - Math.max(10, committed), ageMillis),
        member,
        isStalled);
  }

  private static List<String> found(
      GroupDescription.PartitionLag row,
      Obstacles.OpenTransaction transaction,
      boolean isTrimmedBySize) {
    Obstacles obstacles =
        new Obstacles(
            new GroupDescription(
                new GroupSummary("g", "consumer", "Stable", 1, new TreeMap<>(), true),
                null,
                List.of(MEMBER),
                List.of(row)));
    obstacles.examine(row, transaction, 10 * HOUR, isTrimmedBySize);
    return obstacles.report().obstacles().stream()
        .map(each -> each.kind() + " " + each.message())
        .toList();
  }

  @Test
  void aGroupThatAdvancesOrHasNothingToReadHasNone() {
    assertThat(
            found(
                row(50, 110L, HOUR, "m", false),
                new Obstacles.OpenTransaction("t", 100, 60_000),
                true))
        .isEmpty();
    assertThat(found(row(110, 110L, 0, null, true), null, true)).isEmpty();
    assertThat(found(row(109, 110L, 50, "m", true), null, false)).isEmpty();
  }

  @Test
  void namesEachCause() {
    assertThat(found(row(50, null, 0, "m", true), null, false))
        .singleElement()
        .asString()
        .startsWith("NO_LEADER in orders-0");
    assertThat(found(row(50, 110L, HOUR, null, true), null, false))
        .singleElement()
        .asString()
        .startsWith("NO_MEMBER");
    assertThat(found(row(50, 110L, HOUR, "m", true), null, false))
        .singleElement()
        .asString()
        .contains("NOT_COMMITTING", "'billing-1' on 10.0.0.7");
    assertThat(
            found(
                row(50, 110L, HOUR, "m", true),
                new Obstacles.OpenTransaction("tx", 90_000, 900_000),
                false))
        .singleElement()
        .asString()
        .contains("OPEN_TRANSACTION", "'tx'", "90 s");
    assertThat(found(row(50, 110L, 9 * HOUR, "m", false), null, false))
        .singleElement()
        .asString()
        .contains("retention.ms (10 hours)");
    assertThat(found(row(15, 110L, HOUR, "m", false), null, true))
        .singleElement()
        .asString()
        .contains("retention.bytes");
    assertThat(found(row(9, 110L, HOUR, "m", false), null, false))
        .singleElement()
        .asString()
        .startsWith("RECORDS_DELETED");
  }
}
