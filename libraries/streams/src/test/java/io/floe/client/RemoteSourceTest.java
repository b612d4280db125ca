package io.floe.client;

import static io.floe.testsupport.Waits.eventually;

import io.floe.server.listener.NativeServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/// Every claim about sources, over TCP.
final class RemoteSourceTest extends SourceTest {
  private @Nullable NativeServer server;

  @Override
  ClientLog open() throws Exception {
    NativeServer serving = Remote.serve(log, "");
    server = serving;
    log.nativeAddress = serving.address();
    return Remote.client().connectTo(serving.address().toString());
  }

  /// The node does not acknowledge a cancellation.
  @Override
  void assertReleased() {
    eventually(() -> log.openSlices() == 0 && log.unclosedWaits() == 0);
  }

  @AfterEach
  void closeBoth() {
    client.close();
    if (server != null) {
      server.close();
    }
  }
}
