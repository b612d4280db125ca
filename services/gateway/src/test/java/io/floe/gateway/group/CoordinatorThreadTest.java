package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.floe.api.jobs.Jobs;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
final class CoordinatorThreadTest {
  @Test
  void aFailedTaskIsAnErrorUnlessTheNodeHasStoppedMeanwhile() {
    Jobs jobs = new Jobs(Thread::new);
    CoordinatorThread thread = new CoordinatorThread(jobs);
    Logger logger = (Logger) LoggerFactory.getLogger(CoordinatorThread.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      thread.run(
          () -> {
            throw new IllegalStateException("while running");
          },
          0);
      thread.run(
          () -> {
            thread.close();
            throw new IllegalStateException("while stopping");
          },
          0);
      assertThat(jobs.close(Duration.ofSeconds(30))).isEmpty();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .filteredOn(event -> event.getLevel().equals(Level.ERROR))
        .extracting(event -> event.getThrowableProxy().getMessage())
        .containsExactly("while running");
  }
}
