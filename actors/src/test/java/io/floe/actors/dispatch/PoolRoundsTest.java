package io.floe.actors.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.Round;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class PoolRoundsTest {
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();

  @SuppressWarnings("UnnecessaryLambda") // A round recognizes a task by its identity.
  private final Runnable flush = () -> ran.add("flush");

  private boolean isShutDown;

  private PoolRounds rounds(long roundNanosMax) {
    return new PoolRounds(
        task -> {
          if (isShutDown) {
            throw new RejectedExecutionException();
          }
          pool.add(task);
        },
        roundNanosMax);
  }

  private Runnable sender(String name) {
    return () -> {
      ran.add(name);
      Objects.requireNonNull(Round.current()).defer(flush);
    };
  }

  private void runAll() {
    while (!pool.isEmpty()) {
      pool.remove().run();
    }
  }

  @Test
  void theLastQueuedTaskFlushesOnceForAll() {
    PoolRounds rounds = rounds(Long.MAX_VALUE);
    rounds.execute(sender("a"));
    rounds.execute(sender("b"));
    rounds.execute(() -> ran.add("sends nothing"));
    runAll();

    assertThat(ran).containsExactly("a", "b", "sends nothing", "flush");
    assertThat(Round.current()).isNull();
  }

  @Test
  void aBusyPoolFlushesWhenTheRoundIsTooOld() {
    PoolRounds rounds = rounds(0);
    rounds.execute(sender("a"));
    rounds.execute(sender("b"));
    runAll();

    assertThat(ran).containsExactly("a", "flush", "b", "flush");
  }

  @Test
  void neitherARejectedNorAFailedTaskHoldsTheFlushBack() {
    PoolRounds rounds = rounds(Long.MAX_VALUE);
    rounds.execute(
        () -> {
          sender("a").run();
          throw new IllegalStateException("for the test");
        });
    isShutDown = true;
    assertThatThrownBy(() -> rounds.execute(sender("b")))
        .isInstanceOf(RejectedExecutionException.class);
    assertThatThrownBy(this::runAll).hasMessage("for the test");

    assertThat(ran).containsExactly("a", "flush");
  }
}
