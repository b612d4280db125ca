package io.floe.multijvm.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.history.History;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduleCheckTest {
  /// Each step is a function, an argument and a result.
  private static List<String> faults(String... steps) {
    History history = History.inMemory();
    for (String step : steps) {
      String[] parts = step.split(",", -1);
      history.ok(history.invoke("p", 0, parts[0], "k", parts[1]), parts[2]);
    }
    return ScheduleCheck.findings(history.events()).stream().map(Finding::rule).toList();
  }

  @Test
  void findsEachKindOfFaultAndAllowsALateCancellationToLose() {
    String write = "schedule,a 5000,0";
    assertThat(faults(write, "deliver,a,5000")).isEmpty();
    assertThat(faults(write, "cancel,,6000", "deliver,a,7000")).isEmpty();
    assertThat(faults(write, "cancel,,1000")).isEmpty();
    assertThat(faults(write)).containsExactly("lost");
    assertThat(faults(write, "deliver,a,4000")).containsExactly("early");
    assertThat(faults(write, "deliver,a,5000", "deliver,a,5001")).containsExactly("doubled");
    assertThat(faults(write, "cancel,,1000", "deliver,a,5000"))
        .containsExactly("cancelled, and delivered");
    assertThat(faults("deliver,b,5000")).containsExactly("never scheduled");
  }
}
