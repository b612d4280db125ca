package io.floe.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class InlineTasksTest {
  private final List<Runnable> pool = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();

  private boolean offer(Runnable task) {
    return InlineTasks.tryTake(task, pool::add);
  }

  private static void useUpTheBudget() {
    for (long began = System.nanoTime(); System.nanoTime() - began <= InlineTasks.BUDGET_NANOS; ) {
      Thread.onSpinWait();
    }
  }

  @Test
  void takesTasksOnlyOnItsThreadWhileItCollects() {
    assertThat(offer(() -> ran.add("before"))).isFalse();
    InlineTasks.ofThisThread().collect();
    assertThat(offer(() -> ran.add("taken"))).isTrue();
    assertThat(CompletableFuture.supplyAsync(() -> offer(() -> {}), Thread.ofPlatform()::start))
        .succeedsWithin(Duration.ofMinutes(1))
        .isEqualTo(false);
    assertThat(ran).isEmpty();
    InlineTasks.ofThisThread().run();

    assertThat(ran).containsExactly("taken");
    assertThat(offer(() -> ran.add("after"))).isFalse();
  }

  @Test
  void tasksKeepTheirOrderWhereverTheyRun() {
    InlineTasks.ofThisThread().collect();
    offer(
        () -> {
          offer(() -> ran.add("caused"));
          ran.add("first");
        });
    offer(() -> ran.add("second"));
    InlineTasks.ofThisThread().run();
    pool.forEach(Runnable::run);

    assertThat(ran).containsExactly("first", "second", "caused");
  }

  @Test
  void whatWasDeferredRunsOnceAtTheEndAndBeforeSlowWork() {
    Runnable flush = () -> ran.add("flush");
    InlineTasks.ofThisThread().collect();
    Round round = Objects.requireNonNull(Round.current());
    round.defer(flush);
    InlineTasks.release();
    round.defer(flush);
    offer(
        () -> {
          round.defer(flush);
          ran.add("task");
        });
    InlineTasks.ofThisThread().run();

    assertThat(ran).containsExactly("flush", "task", "flush");
    assertThat(Round.current()).isNull();
  }

  @Test
  void whatExceedsTheBudgetGoesToItsExecutor() {
    InlineTasks.ofThisThread().collect();
    offer(InlineTasksTest::useUpTheBudget);
    offer(() -> ran.add("late"));
    InlineTasks.ofThisThread().run();

    assertThat(ran).isEmpty();
    assertThat(pool).hasSize(1);
  }

  @Test
  void aTaskStillRunsIfItsExecutorHasShutDown() {
    InlineTasks.ofThisThread().collect();
    offer(InlineTasksTest::useUpTheBudget);
    InlineTasks.tryTake(
        () -> ran.add("late"),
        _ -> {
          throw new RejectedExecutionException();
        });
    InlineTasks.ofThisThread().run();

    assertThat(ran).containsExactly("late");
  }

  @Test
  void aFailureIsThrownInTheExecutorAndNotInTheLoop() {
    Error failure = new StackOverflowError();
    InlineTasks.ofThisThread().collect();
    offer(
        () -> {
          throw failure;
        });
    InlineTasks.ofThisThread().run();

    assertThatThrownBy(pool.getFirst()::run).isSameAs(failure);
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void throwUndeclared(Throwable failure) throws T {
    throw (T) failure;
  }

  @Test
  void anUndeclaredCheckedExceptionIsThrownInTheExecutorToo() {
    Exception failure = new Exception();
    InlineTasks.ofThisThread().collect();
    offer(() -> throwUndeclared(failure));
    InlineTasks.ofThisThread().run();

    assertThatThrownBy(pool.getFirst()::run).isSameAs(failure);
  }

  @Test
  void anInterruptGoesBackToTheLoopAndTheOtherTasksToTheExecutor() {
    InlineTasks.ofThisThread().collect();
    offer(() -> throwUndeclared(new InterruptedException()));
    offer(() -> ran.add("second"));
    InlineTasks.ofThisThread().run();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(ran).isEmpty();
    pool.forEach(Runnable::run);
    assertThat(ran).containsExactly("second");
  }
}
