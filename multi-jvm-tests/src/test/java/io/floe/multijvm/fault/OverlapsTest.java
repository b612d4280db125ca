package io.floe.multijvm.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OverlapsTest {
  private static final List<FaultKind> ALL = List.of(FaultKind.values());
  private static final Set<FaultKind> DESTRUCTIVE =
      Set.of(FaultKind.DISK_WIPED, FaultKind.BIT_FLIP, FaultKind.BIT_FLIP_WHILE_DOWN);

  @Test
  void destroyedDataMeetsNoFaultThatTakesAnotherReplicaAway() {
    for (FaultKind destructive : DESTRUCTIVE) {
      assertThat(ALL).noneMatch(other -> Overlaps.isAllowed(destructive, other));
      assertThat(ALL)
          .filteredOn(other -> Overlaps.isAllowed(other, destructive))
          .isNotEmpty()
          .allMatch(other -> other.service() != null || other == FaultKind.SLOW_SYNC);
    }
  }

  @Test
  void aStepRefusesAPairThatIsNotAllowed() {
    Schedule.Step wipe =
        new Schedule.Step(1, FaultKind.DISK_WIPED, Duration.ZERO, 0, Duration.ZERO);

    assertThatThrownBy(() -> wipe.during(FaultKind.BIT_FLIP, 0))
        .hasMessageContaining("may not happen");
  }

  @Test
  void overlapsAddBackgroundsAndChangeNoStep() {
    for (long seed = 0; seed < 50; seed++) {
      Schedule single = Schedule.of(seed, ALL, Duration.ofMinutes(2));
      Schedule overlapped = single.withOverlaps(ALL);

      assertThat(single.hasOverlaps()).isFalse();
      assertThat(overlapped.hasOverlaps()).isTrue();
      assertThat(overlapped).isEqualTo(single.withOverlaps(ALL));
      assertThat(overlapped.steps())
          .extracting(
              step ->
                  new Schedule.Step(
                      step.number(), step.kind(), step.quiet(), step.draw(), step.hold()))
          .isEqualTo(single.steps());
    }
  }

  @Test
  void everyAllowedPairIsDrawn() {
    Set<List<FaultKind>> drawn = new HashSet<>();
    Schedule.of(1, ALL, Duration.ofDays(5))
        .withOverlaps(ALL)
        .steps()
        .forEach(step -> drawn.add(step.kinds()));

    for (FaultKind background : ALL) {
      for (FaultKind foreground : ALL) {
        assertThat(drawn.contains(List.of(background, foreground)))
            .as("%s during %s", foreground, background)
            .isEqualTo(Overlaps.isAllowed(background, foreground));
      }
    }
  }
}
