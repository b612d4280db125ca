package io.floe.multijvm.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueueWorkerTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /// So high that no crash or stall is due during the test.
  private static final int NUMBER = 1_001;

  @TempDir Path directory;

  @Test
  void restartsItsConsumerWhenOnePollReturnsARecordTwice() throws Exception {
    QueueWorker.Shared shared =
        new QueueWorker.Shared(new Endpoint("127.0.0.1:1", null), History.inMemory(), directory);
    QueueWorker worker = new QueueWorker(NUMBER, shared, 1, DuplicatingConsumer.class);

    Instant deadline = Instant.now().plus(LIMIT);
    while (!Files.exists(directory.resolve("restarted")) && Instant.now().isBefore(deadline)) {
      Thread.sleep(10);
    }
    worker.stop();

    assertThat(worker.awaitEnd(LIMIT)).isEmpty();
    assertThat(directory.resolve("restarted")).exists();
    assertThat(shared.crashes()).hasValue(1);
  }

  /// Its first process acts as Kafka's consumer does after an expired lock: one poll returns a
  /// record twice, and the next one fails. Later processes get no records.
  static final class DuplicatingConsumer {
    private DuplicatingConsumer() {}

    public static void main(String[] arguments) throws IOException {
      Path started = Path.of(arguments[0]).resolveSibling("started");
      boolean isFirst = !Files.exists(started);
      Files.createFile(isFirst ? started : started.resolveSibling("restarted"));

      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
      int polls = 0;
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        if (isFirst && line.equals(ShareConsumerMain.POLL)) {
          if (++polls > 1) {
            throw new IllegalStateException("a record is not acknowledged");
          }
          System.out.println(ShareConsumerMain.RECORD + " 0 7 job 1 " + System.nanoTime());
          System.out.println(ShareConsumerMain.RECORD + " 0 7 job 2 " + System.nanoTime());
        }
        if (!line.startsWith(ShareConsumerMain.ACKNOWLEDGE)) {
          System.out.println(ShareConsumerMain.DONE);
        }
      }
    }
  }
}
