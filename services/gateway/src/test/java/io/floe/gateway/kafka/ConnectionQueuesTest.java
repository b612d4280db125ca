package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.kafka.produce.ConnectionQueues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class ConnectionQueuesTest {
  private final Queue<Runnable> scheduled = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();
  private boolean isShutDown;

  private final ConnectionQueues queues = new ConnectionQueues();
  private final Executor executor =
      task -> {
        if (isShutDown) {
          throw new RejectedExecutionException();
        }
        scheduled.add(task);
      };

  /// A task that takes longer than a connection's turn.
  private Runnable slow(String name) {
    return () -> {
      long endNanos = System.nanoTime() + 2_000_000;
      while (System.nanoTime() - endNanos < 0) {
        Thread.onSpinWait();
      }
      ran.add(name);
    };
  }

  private void runAll() {
    while (!scheduled.isEmpty()) {
      scheduled.remove().run();
    }
  }

  @Test
  void connectionsTakeTurnsAndKeepTheirOwnOrder() {
    queues.add(1, executor, slow("a1"));
    queues.add(1, executor, slow("a2"));
    queues.add(1, executor, slow("a3"));
    queues.add(2, executor, slow("b1"));
    assertThat(scheduled).as("one task of each connection at a time").hasSize(2);
    runAll();
    assertThat(ran).containsExactly("a1", "b1", "a2", "a3");
  }

  @Test
  void movesToTheExecutorOfTheNextTask() {
    Queue<Runnable> other = new ArrayDeque<>();
    queues.add(1, executor, () -> ran.add("a1"));
    queues.add(1, other::add, () -> ran.add("a2"));
    queues.add(1, executor, () -> ran.add("a3"));
    runAll();
    assertThat(ran).containsExactly("a1");
    other.remove().run();
    assertThat(ran).containsExactly("a1", "a2");
    runAll();
    assertThat(ran).containsExactly("a1", "a2", "a3");
  }

  @Test
  void aConnectionIsBusyUntilItsLastTaskHasFinished() {
    queues.add(1, executor, () -> ran.add("idle while running: " + queues.isIdle(1)));
    assertThat(queues.isIdle(1)).isFalse();
    assertThat(queues.isIdle(2)).isTrue();
    runAll();
    assertThat(ran).containsExactly("idle while running: false");
    assertThat(queues.isIdle(1)).isTrue();
  }

  @Test
  void finishesQueuedTasksAfterTheExecutorHasShutDown() {
    queues.add(1, executor, slow("a1"));
    queues.add(1, executor, slow("a2"));
    isShutDown = true;
    runAll();
    assertThat(ran).containsExactly("a1", "a2");
  }
}
