package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class KeyRotationTest {
  private static final Authentication OLD = Authentication.aesGcm(key("old"));
  private static final Authentication NEW = Authentication.aesGcm(key("new"));
  private static final Authentication OLD_FIRST = OLD.alsoAccepting(key("new"));
  private static final Authentication NEW_FIRST = NEW.alsoAccepting(key("old"));

  private static ByteBuffer key(String name) {
    return StandardCharsets.US_ASCII.encode(name.repeat(8));
  }

  /// Either node may be one step ahead of the other when a session begins.
  @Test
  void nodesOneStepApartConnectAndLeaveARemovedKey() throws Exception {
    try (Station a = Station.start(1, 1, s -> s.authentication(OLD_FIRST));
        Station b = Station.start(2, 1, s -> s.authentication(OLD))) {
      Station.connect(a, b);
      exchange(a, b);

      b.transport.useKeys(NEW_FIRST);
      exchange(a, b);
      assertThat(b.events).as("a new key ends no session").hasSize(1);
      reconnect(a, b);

      a.transport.useKeys(NEW_FIRST);
      long session = b.awaitSession(a);
      b.transport.useKeys(NEW);
      awaitNext(a, b, session);
      assertThat(b.events).anyMatch(event -> event.contains("its key was removed"));

      b.transport.useKeys(OLD_FIRST);
      reconnect(a, b);

      // b goes on with the key that a removes.
      a.transport.useKeys(OLD_FIRST);
      reconnect(a, b);
      a.transport.useKeys(NEW);
      a.awaitLoss(b);
      Station.await(
          "the refusal",
          () -> a.refused.stream().anyMatch(each -> each.reason() == HandshakeRefusal.WRONG_KEY));
      assertThat(a.sessions).isEmpty();

      assertThatThrownBy(() -> a.transport.useKeys(Authentication.none()))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private static void reconnect(Station a, Station b) {
    long session = b.awaitSession(a);
    a.transport.forget(b.node);
    a.knows(b);
    awaitNext(a, b, session);
  }

  private static void awaitNext(Station a, Station b, long session) {
    Station.await("another session", () -> b.sessions.getOrDefault(a.node, session) > session);
    exchange(a, b);
  }

  private static void exchange(Station a, Station b) {
    b.send(a, StreamKind.DATA, new byte[] {2});
    assertThat(a.awaitMessage().bytes()).containsExactly(2);
    a.send(b, StreamKind.DATA, new byte[] {1});
    assertThat(b.awaitMessage().bytes()).containsExactly(1);
  }
}
