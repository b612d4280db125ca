package io.floe.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.testsupport.disk.SimulatedDisk;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With the default settings, a call returns only after its sync: it throws when the power fails
/// between its write and that sync.
class EmbeddedSyncTest {
  private static final String MARKER = "never-synced.";
  private static final String UNSYNCED = MARKER + MARKER;

  @TempDir Path dir;

  @Test
  void appendFailsWithoutItsSync() throws Exception {
    assertFailsWithoutItsSync(topic -> topic.append(UNSYNCED.getBytes(UTF_8)));
  }

  @Test
  void cursorCommitFailsWithoutItsSync() throws Exception {
    assertFailsWithoutItsSync(topic -> topic.cursor(UNSYNCED).commit());
  }

  private void assertFailsWithoutItsSync(Consumer<EmbeddedTopic> call) throws Exception {
    try (SimulatedDisk disk = SimulatedDisk.mount(dir.resolve("log"));
        EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      EmbeddedTopic topic = log.topic("t");
      topic.append("synced".getBytes(UTF_8));

      disk.syncs().holdAfterWriteOf(MARKER);
      CompletableFuture<Void> result =
          CompletableFuture.runAsync(() -> call.accept(topic), Thread.ofPlatform()::start);
      disk.syncs().awaitHeld();
      disk.cutPower();

      assertThat(result)
          .failsWithin(60, TimeUnit.SECONDS)
          .withThrowableOfType(ExecutionException.class)
          .withCauseInstanceOf(EmbeddedException.class);
    }
  }
}
