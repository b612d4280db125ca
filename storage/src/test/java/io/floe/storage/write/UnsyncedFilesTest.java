package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnsyncedFilesTest {
  private static final long DELAY = 1_000;

  private final UnsyncedFiles<Integer> files = new UnsyncedFiles<>(DELAY, 0);

  @Test
  void aLoneFileWaitsTheWholeDelayAfterItsFirstWrite() {
    files.add(1, 5_000);
    files.add(1, 5_300);
    assertThat(files.nanosUntilDue(5_300, Long.MAX_VALUE)).isEqualTo(700);
  }

  @Test
  void filesThatBeganTogetherAreSyncedInTurnAndOncePerDelay() {
    List<Long> times = new ArrayList<>();
    for (int file = 0; file < 10; file++) {
      files.add(file, 0);
    }
    for (long now = 0; times.size() < 30; ) {
      now += files.nanosUntilDue(now, Long.MAX_VALUE);
      int file = files.next(now);
      assertThat(files.remove(file)).isTrue();
      files.add(file, now);
      times.add(now);
    }
    for (int i = 0; i < times.size(); i++) {
      assertThat(times.get(i)).isEqualTo((i + 1) * DELAY / 10);
    }
  }

  @Test
  void noFileWaitsLongerThanTheDelay() {
    for (int file = 0; file < 10; file++) {
      files.add(file, 0);
    }
    long now = 0;
    for (int i = 0; i < 10; i++) {
      now += files.nanosUntilDue(now, Long.MAX_VALUE);
      assertThat(files.remove(files.next(now))).isTrue();
    }
    assertThat(now).isEqualTo(DELAY);
  }
}
