package io.floe.multijvm.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.history.History;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionCheckTest {
  /// Each step is a function, an argument and a result, which is `?` for an unknown outcome.
  private static List<String> faults(String... steps) {
    History history = History.inMemory();
    for (String step : steps) {
      String[] parts = step.split(",", -1);
      long operation = history.invoke("p", 0, parts[0], "k", parts[1]);
      if (parts[2].equals("?")) {
        history.info(operation, "timeout");
      } else {
        history.ok(operation, parts[2]);
      }
    }
    return VersionCheck.findings(history.events()).stream().map(Finding::rule).toList();
  }

  @Test
  void findsEachKindOfFaultAndLetsAnUnknownAppendTakeEffectLate() {
    String first = "append,0 a,1 a";
    assertThat(faults(first, "append,0 b,1", "append,1 c,?", "read,,1 a", "history,,a c"))
        .isEmpty();
    assertThat(faults(first, "read,,0")).containsExactly("stale");
    assertThat(faults(first, "history,,")).containsExactly("stale");
    assertThat(faults(first, "append,0 b,1 b"))
        .containsExactly("two values of one version", "stale");
    assertThat(faults(first, "append,1 b,1")).containsExactly("conflict without a cause");
    assertThat(faults("append,0 a,?", "append,0 b,1", "read,,1 b"))
        .containsExactly("refused, and stored");
    assertThat(faults(first, "history,,a a"))
        .containsExactly("version from the future", "never written");
  }
}
