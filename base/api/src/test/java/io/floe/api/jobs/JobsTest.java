package io.floe.api.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class JobsTest {
  private static final Duration NEVER = Duration.ofDays(1);
  private static final Duration SOON = Duration.ofMillis(1);

  private final Jobs jobs = new Jobs(Thread::new);
  private final Semaphore gate = new Semaphore(0);
  private final BlockingQueue<Thread> begun = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    gate.release(100);
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
  }

  private void block() {
    begun.add(Thread.currentThread());
    gate.acquireUninterruptibly();
  }

  @Test
  void repeatsAFailedStepAndKeepsItsProblemUntilOneSucceeds() throws Exception {
    AtomicInteger steps = new AtomicInteger();
    Job job =
        jobs.repeat(
            "upload",
            Pace.of(NEVER, Backoff.constant(SOON)),
            () -> {
              block();
              switch (steps.incrementAndGet()) {
                case 1 -> throw new IOException("the store is down");
                case 2 -> throw new IllegalStateException("a bug");
                default -> {}
              }
            });

    assertThat(begun.take().getName()).isEqualTo("floe-upload");
    gate.release();
    begun.take();
    assertThat(job.problem()).isEqualTo("the store is down");
    gate.release();
    begun.take();
    assertThat(job.problem()).isEqualTo("java.lang.IllegalStateException: a bug");
    job.wake();
    gate.release();
    begun.take();
    assertThat(job.problem()).isNull();
  }

  @Test
  void wakesAWaitingJobButNoClosedOne() throws Exception {
    Job closed = jobs.repeat("closed", Pace.every(NEVER).delayed(), this::block);
    closed.close();
    closed.wake();
    jobs.repeat("open", Pace.every(NEVER).delayed(), this::block).wake();

    assertThat(begun.take().getName()).isEqualTo("floe-open");
    gate.release(2);
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
    assertThat(begun).isEmpty();
  }

  @Test
  void boundsTheQueueOfAPool() throws Exception {
    Executor pool = jobs.pool("read", 1, 1);
    pool.execute(this::block);
    begun.take();
    pool.execute(this::block);

    assertThatThrownBy(() -> pool.execute(this::block))
        .isInstanceOf(RejectedExecutionException.class)
        .hasMessage("1 tasks are waiting for read");
  }

  @Test
  void closingWaitsForAllWorkAndInterruptsNone() throws Exception {
    jobs.repeat("loop", Pace.every(SOON), this::block);
    jobs.pool("pool", 1, 1).execute(this::block);
    jobs.run("task").execute(this::block);
    var unusedLater = jobs.after("later", SOON, this::block);
    var unusedNever = jobs.after("never", NEVER, this::block);
    List<Thread> threads = List.of(begun.take(), begun.take(), begun.take(), begun.take());

    assertThat(jobs.close(SOON)).contains("floe-later", "floe-loop", "floe-pool-0", "floe-task");
    assertThat(threads).noneMatch(Thread::isInterrupted);
    gate.release(4);
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
    assertThat(begun).isEmpty();
  }

  @Test
  void refusesWorkAfterItIsClosed() {
    assertThat(jobs.run("task", () -> 7).join()).isEqualTo(7);
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();

    CompletableFuture<Integer> late = jobs.run("task", () -> 7);
    assertThatThrownBy(late::join).hasCauseInstanceOf(RejectedExecutionException.class);
    assertThatThrownBy(() -> jobs.pool("pool", 1, 1).execute(this::block))
        .hasMessage("the node is stopping");
  }

  @Test
  void closingEndsPausesAndTheWaitsOfOwners() {
    assertThat(jobs.after("short", SOON)).succeedsWithin(Duration.ofMinutes(1));
    CompletableFuture<Void> pause = jobs.after("long", NEVER);
    jobs.run("waiting").execute(this::block);
    jobs.onClose(gate::release);

    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
    assertThat(pause).isCompletedExceptionally();
    assertThat(jobs.after("late", SOON)).isCompletedExceptionally();
  }

  @Test
  void closingWaitsForATaskWhoseThreadHasNotStartedYet() throws Exception {
    Jobs slow =
        new Jobs(
            task ->
                new Thread(task) {
                  @Override
                  public synchronized void start() {
                    block();
                    super.start();
                  }
                });
    jobs.run("starter").execute(() -> slow.run("accepted").execute(() -> {}));
    begun.take();

    assertThat(slow.close(Duration.ZERO)).containsExactly("floe-accepted");
  }

  @Test
  void anInterruptedCallerStillWaits() {
    CountDownLatch never = new CountDownLatch(1);
    jobs.repeat("slow", Pace.every(NEVER), () -> never.await(100, TimeUnit.MILLISECONDS)).wake();

    Thread.currentThread().interrupt();
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void anErrorInTheTimerReachesTheUncaughtHandler() throws Exception {
    BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
    Error planted = new OutOfMemoryError("unable to create a thread");
    Jobs exhausted =
        new Jobs(
            task -> {
              Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> uncaught.add(e));
              throw planted;
            });
    var unusedTimer = exhausted.after("task", SOON, () -> {});

    assertThat(uncaught.poll(1, TimeUnit.MINUTES)).isSameAs(planted);
  }

  @Test
  void aLastWriteThatHangsIsLeftBehind() throws Exception {
    Jobs.runLast("last", SOON, this::block);

    assertThat(begun.take().isAlive()).isTrue();
  }
}
