package io.floe.storage.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.testsupport.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StallGuardTest {
  private final CompletableFuture<Boolean> response = new CompletableFuture<>();

  @Test
  void anAbandonedCallCannotChangeItsCallersMemory() {
    AtomicBoolean isChanged = new AtomicBoolean();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();

    assertThatThrownBy(
            () ->
                new StallGuard(Duration.ofMillis(20))
                    .run(
                        "read a",
                        progress -> {
                          response.join();
                          try {
                            progress.publish(() -> isChanged.set(true));
                          } catch (IOException _) {
                            // The caller has gone.
                          }
                          return ended.complete(true);
                        }))
        .hasMessageStartingWith("cannot read a: no response for");
    response.complete(true);

    ended.join();
    assertThat(isChanged).isFalse();
  }

  @Test
  void startsNoFurtherCallWhileTooManyHang() {
    StallGuard guard = new StallGuard(Duration.ofMillis(1));
    for (int i = 0; i < StallGuard.ABANDONED_MAX; i++) {
      assertThatThrownBy(() -> guard.run("read", _ -> response.join()))
          .hasMessageContaining("no response");
    }

    assertThatThrownBy(() -> guard.run("read", _ -> true)).hasMessageContaining("still hang");
    response.complete(true);
    Waits.await()
        .ignoreException(ObjectStoreException.class)
        .until(() -> guard.run("read", _ -> true));
  }

  @Test
  @Tag("full")
  void waitsForACallThatAdvancesOrHasAnnouncedALongStep() throws Exception {
    boolean isDone =
        new StallGuard(Duration.ofSeconds(3))
            .run(
                "write",
                progress -> {
                  try {
                    for (int i = 0; i < 40; i++) {
                      Thread.sleep(100);
                      progress.advance();
                    }
                    progress.allow(Duration.ofMinutes(1));
                    Thread.sleep(4_000);
                    return true;
                  } catch (IOException | InterruptedException _) {
                    return false;
                  }
                });

    assertThat(isDone).isTrue();
  }
}
