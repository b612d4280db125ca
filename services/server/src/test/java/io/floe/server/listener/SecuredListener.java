package io.floe.server.listener;

import io.floe.testsupport.wire.SecuredLog;
import java.nio.file.Path;

/// A secured native listener on a log in memory.
final class SecuredListener extends SecuredLog {
  final NativeServer server;

  SecuredListener(Path parent, String settings) throws Exception {
    super(parent, settings);
    server = Listeners.start(node, config);
    log.nativeAddress = server.address();
  }

  @Override
  public void close() {
    server.close();
    super.close();
  }
}
