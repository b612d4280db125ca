package io.floe.api.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsTest {
  private final Metrics metrics = new Metrics(Duration.ofMillis(1));

  @AfterEach
  void stop() {
    metrics.stop();
  }

  @Test
  void startsNoThreadUntilSomeoneReadsTheMetrics() throws InterruptedException {
    CountDownLatch ran = new CountDownLatch(1);
    metrics.refreshInBackground("unread", ran::countDown);
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().equals("floe-metrics-unread"));
    assertThat(ran.getCount()).isOne();

    metrics.startRefreshing();
    assertThat(ran.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aTaskThatHangsOrFailsStopsNoRefresh() throws Exception {
    CountDownLatch hangs = new CountDownLatch(1);
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    CountDownLatch failures = new CountDownLatch(3);
    metrics.startRefreshing();
    metrics.refreshInBackground(
        "hanging",
        () -> {
          try {
            hangs.countDown();
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.complete(true);
          }
        });
    assertThat(hangs.await(60, TimeUnit.SECONDS)).isTrue();
    metrics.refreshInBackground(
        "failing",
        () -> {
          failures.countDown();
          throw new IllegalStateException("planted");
        });
    assertThat(failures.await(60, TimeUnit.SECONDS)).isTrue();

    metrics.stop();
    assertThat(interrupted.get(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anErrorInATaskReachesTheUncaughtHandlerAndTheTaskRunsAgain() throws Exception {
    BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
    Error planted = new NoClassDefFoundError("planted");
    metrics.startRefreshing();
    metrics.refreshInBackground(
        "erring",
        () -> {
          Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> uncaught.add(e));
          throw planted;
        });

    assertThat(uncaught.poll(60, TimeUnit.SECONDS)).isSameAs(planted);
    assertThat(uncaught.poll(60, TimeUnit.SECONDS)).isSameAs(planted);
  }
}
