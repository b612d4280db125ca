package io.floe.multijvm.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The proof of an overlap, with faults that only count.
final class NemesisTest {
  private static final Schedule.Step STEP =
      new Schedule.Step(1, FaultKind.KILL, Duration.ZERO, 0, Duration.ZERO);

  private final History history = History.inMemory();
  private final AtomicLong affected = new AtomicLong();
  private final List<String> calls = new ArrayList<>();

  @TempDir Path directory;

  /// Each has an effect when it is injected.
  private class Counted implements BackgroundFault {
    private final String name;
    private final long effect;

    Counted(String name, long effect) {
      this.name = name;
      this.effect = effect;
    }

    @Override
    public String describe() {
      return name;
    }

    @Override
    public Set<Integer> disturbed() {
      return Set.of();
    }

    @Override
    public void inject() throws IOException {
      calls.add("inject " + name);
      affected.addAndGet(effect);
    }

    @Override
    public Witness watch() throws IOException {
      return Witness.counting(affected::get, "affected");
    }

    @Override
    public Proof end() {
      calls.add("end " + name);
      return new Proof(true, name);
    }
  }

  private Nemesis overlap(Fault foreground) throws IOException, InterruptedException {
    try (TestCluster cluster =
        new TestCluster(Networks.loopback(), directory, ClusterOptions.of(1))) {
      Nemesis nemesis = new Nemesis(cluster, new Faults(cluster), history, _ -> {});
      nemesis.overlap(STEP, foreground, FaultKind.STORE_SLOW, new Counted("store", 1));
      return nemesis;
    }
  }

  @Test
  void provesAnOverlapByTheBackgroundsEffectDuringTheOtherFault() throws Exception {
    Nemesis nemesis = overlap(new Counted("kill", 1));

    assertThat(calls).containsExactly("inject store", "inject kill", "end kill", "end store");
    assertThat(nemesis.overlaps()).containsExactly("kill during store_slow");
    assertThat(nemesis.counts()).containsOnlyKeys(FaultKind.KILL, FaultKind.STORE_SLOW);
    assertThat(nemesis.withoutBite()).isEmpty();
  }

  @Test
  void anEffectBeforeTheOtherFaultProvesNoOverlap() throws Exception {
    Nemesis nemesis = overlap(new Counted("kill", 0));

    assertThat(nemesis.overlaps()).isEmpty();
    assertThat(nemesis.withoutBite())
        .singleElement()
        .asString()
        .contains("kill during store: 0 affected");
  }

  @Test
  void endsTheBackgroundWhenTheOtherFaultFails() {
    Fault failing =
        new Counted("kill", 0) {
          @Override
          public void inject() throws IOException {
            throw new IOException("no leader");
          }
        };

    assertThatThrownBy(() -> overlap(failing)).hasMessage("no leader");
    assertThat(calls).containsExactly("inject store", "end store");
  }
}
