package io.floe.consensus.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressTest {
  @Test
  void keepsItsStoredForm() {
    Progress progress =
        new Progress(5, List.of(new Progress.Step(300, new Position(1_800_000_000_000L, 7))));
    String stored = "010501ac0280a0f1c2b13407";
    assertThat(HexFormat.of().formatHex(progress.encode())).isEqualTo(stored);
    assertThat(Progress.decode(HexFormat.of().parseHex(stored))).isEqualTo(progress);
    assertThatThrownBy(() -> Progress.decode(new byte[] {2, 0, 0}))
        .hasMessageContaining("version is 2");
  }

  @Test
  void keepsOneStepUnlessTheClockWentBack() {
    Progress progress = new Progress(0, List.of());
    for (long round = 1; round <= 100; round++) {
      progress = progress.with(new Progress.Step(round, new Position(round, 0)), 0);
    }
    assertThat(progress.steps()).hasSize(1);
    progress = progress.with(new Progress.Step(110, new Position(50, 0)), 0);
    assertThat(progress.isFinished(70, 99)).isTrue();
    assertThat(progress.isFinished(70, 100)).isFalse();
    assertThat(progress.with(new Progress.Step(110, new Position(100, 0)), 0).steps()).hasSize(1);
  }
}
