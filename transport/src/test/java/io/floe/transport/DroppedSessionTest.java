package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DroppedSessionTest {
  @Test
  void aDroppedSessionIsReportedLostAndALivePeerFormsANewOne() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      long first = a.sessions.getOrDefault(b.node, 0L);
      CompletableFuture<Boolean> hadSession = new CompletableFuture<>();

      a.transport.drop(b.node, "a test", () -> hadSession.complete(a.sessions.containsKey(b.node)));

      assertThat(hadSession.get(1, TimeUnit.MINUTES)).isFalse();
      Station.await("a new session", () -> a.sessions.getOrDefault(b.node, 0L) > first);
    }
  }
}
