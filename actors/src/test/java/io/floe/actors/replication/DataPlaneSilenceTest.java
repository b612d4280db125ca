package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.testsupport.Waits;
import io.floe.transport.DataAddress;
import io.floe.transport.TransportException;
import io.floe.transport.TransportSettings;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which ends of a session make a peer silent.
final class DataPlaneSilenceTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Duration PATIENT = Duration.ofMinutes(1);

  @TempDir Path dir;

  /// Each begin and end of a session, with whether the peer was silent then.
  private final List<String> events = new CopyOnWriteArrayList<>();

  private DataPlane plane(NodeId node, Duration timeout) throws TransportException {
    return DataPlane.start(
        TransportSettings.builder(
                node, "c", new ProcessIncarnation(1), new DataAddress("127.0.0.1", 0))
            .directory(dir)
            .peerTimeout(timeout)
            .build(),
        _ -> {});
  }

  private void connect(DataPlane tested, DataPlane peer) {
    tested.owner(
        (DataPlane.Owner)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataPlane.Owner.class},
                (_, method, _) -> {
                  events.add(method.getName() + " " + tested.isSilent(OTHER));
                  return null;
                }));
    tested.peer(OTHER, peer.address());
    peer.peer(SELF, tested.address());
  }

  private void awaitEvents(int count) {
    Waits.await().until(() -> events.size() >= count);
  }

  /// The patient peer sends its signs of life too rarely.
  @Test
  void aTimeoutDoesUntilTheNextSession() throws Exception {
    try (DataPlane tested = plane(SELF, Duration.ofMillis(500));
        DataPlane peer = plane(OTHER, PATIENT)) {
      connect(tested, peer);
      Waits.await().until(() -> events.contains("onSessionLost true"));
      awaitEvents(events.indexOf("onSessionLost true") + 2);
      assertThat(events).doesNotContain("onSession true");
    }
  }

  @Test
  void aCrashSignalAndAnOrderlyStopDoNot() throws Exception {
    try (DataPlane tested = plane(SELF, PATIENT)) {
      try (DataPlane peer = plane(OTHER, PATIENT)) {
        connect(tested, peer);
        awaitEvents(1);
        tested.drop(OTHER, "crash signal", () -> {});
        awaitEvents(3);
        Waits.await().until(() -> peer.isConnected(SELF));
      }
      awaitEvents(4);
      assertThat(events).allMatch(event -> event.endsWith("false"));
    }
  }
}
