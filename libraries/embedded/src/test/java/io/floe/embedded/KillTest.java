package io.floe.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// SIGKILL in the middle of appends, again and again on one directory: what was acknowledged is
/// there, synced or only written, each batch as a whole or not at all, and the cursor where it was
/// saved or one further.
final class KillTest {
  private static final int KILLS = Boolean.getBoolean("floe.test.full") ? 6 : 2;

  @TempDir Path dir;

  private final Map<Long, Integer> acked = new HashMap<>();
  private long cursor;

  @Test
  void batchesAreWholeAndCursorsKeptOverKills() throws Exception {
    long seed =
        Long.getLong("floe.seed", Boolean.getBoolean("floe.test.full") ? System.nanoTime() : 1);
    System.out.println("rerun with -Dfloe.seed=" + seed);
    Random random = new Random(seed);
    for (int kill = 0; kill < KILLS; kill++) {
      Sync sync = kill % 2 == 0 ? Sync.WRITTEN : Sync.EACH;
      runAndKill(sync, 20 + random.nextInt(100), random.nextInt(3));
      check();
    }
    assertThat(acked).hasSizeGreaterThan(KILLS * 20 - 1);
  }

  private void runAndKill(Sync sync, int appends, int pauseMillis)
      throws IOException, InterruptedException {
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Path.of(System.getProperty("floe.root", "../.."), "config", "jvm.options"),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-cp",
                System.getProperty("java.class.path"),
                KillProgram.class.getName(),
                dir.toString(),
                sync.name())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader out = program.inputReader()) {
      int seen = 0;
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
          case "A" -> acked.put(Long.parseLong(words[1]), Integer.parseInt(words[2]));
          case "C" -> cursor = Long.parseLong(words[1]);
          default -> {}
        }
        if (words[0].equals("A") && ++seen == appends) {
          Thread.sleep(pauseMillis);
          // By its handle: what it printed until then can still be read.
          assertThat(program.toHandle().destroyForcibly()).isTrue();
        }
      }
    } finally {
      program.destroyForcibly();
      assertThat(program.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  private void check() {
    Map<Long, Integer> found = new HashMap<>();
    Map<Long, Integer> wanted = new HashMap<>();
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      long offset = 0;
      for (List<EmbeddedRecord> read = topic.read(offset, 1_000, 1 << 20);
          !read.isEmpty();
          read = topic.read(offset, 1_000, 1 << 20)) {
        for (EmbeddedRecord record : read) {
          assertThat(record.offset()).isEqualTo(offset++);
          String[] parts = record.text().split("/", -1);
          found.merge(Long.parseLong(parts[0]), 1, Integer::sum);
          wanted.put(Long.parseLong(parts[0]), Integer.parseInt(parts[1]));
        }
      }
      assertThat(found).as("whole batches").isEqualTo(wanted);
      assertThat(found).as("acknowledged batches").containsAllEntriesOf(acked);
      assertThat(topic.cursor("c").position()).isBetween(cursor, cursor + 1);
    }
  }
}
