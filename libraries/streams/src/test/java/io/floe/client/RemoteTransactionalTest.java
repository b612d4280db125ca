package io.floe.client;

import io.floe.server.listener.NativeServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/// Every claim about transactional streams, over TCP.
@Tag("full")
final class RemoteTransactionalTest extends TransactionalTest {
  private NativeServer server;

  @Override
  ClientLog open() throws Exception {
    server = Remote.serve(log, "");
    log.nativeAddress = server.address();
    return Remote.client().connectTo(server.address().toString());
  }

  @AfterEach
  void closeBoth() {
    client.close();
    server.close();
  }
}
