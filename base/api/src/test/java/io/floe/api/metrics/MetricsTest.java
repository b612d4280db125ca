package io.floe.api.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.jobs.Jobs;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsTest {
  private final Metrics metrics = new Metrics(Duration.ofMillis(1));
  private final Jobs jobs = new Jobs(Thread::new);

  @AfterEach
  void stop() {
    metrics.stop();
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void startsNoJobUntilSomeoneReadsTheMetrics() throws InterruptedException {
    CountDownLatch ran = new CountDownLatch(1);
    metrics.refreshWith(jobs, "unread", ran::countDown);
    jobs.after("later", Duration.ofMillis(50)).join();
    assertThat(ran.getCount()).isOne();

    metrics.startRefreshing();
    assertThat(ran.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aTaskThatHangsOrFailsStopsNoRefresh() throws Exception {
    CountDownLatch hangs = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    CountDownLatch failures = new CountDownLatch(3);
    metrics.startRefreshing();
    metrics.refreshWith(
        jobs,
        "hanging",
        () -> {
          hangs.countDown();
          released.await();
        });
    assertThat(hangs.await(60, TimeUnit.SECONDS)).isTrue();
    metrics.refreshWith(
        jobs,
        "failing",
        () -> {
          failures.countDown();
          throw new IllegalStateException("planted");
        });
    assertThat(failures.await(60, TimeUnit.SECONDS)).isTrue();

    released.countDown();
  }

  @Test
  void anErrorInATaskReachesTheUncaughtHandlerAndTheTaskRunsAgain() throws Exception {
    BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
    Error planted = new NoClassDefFoundError("planted");
    metrics.startRefreshing();
    metrics.refreshWith(
        jobs,
        "erring",
        () -> {
          Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> uncaught.add(e));
          throw planted;
        });

    assertThat(uncaught.poll(60, TimeUnit.SECONDS)).isSameAs(planted);
    assertThat(uncaught.poll(60, TimeUnit.SECONDS)).isSameAs(planted);
  }
}
