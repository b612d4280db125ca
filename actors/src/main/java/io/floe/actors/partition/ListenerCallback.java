package io.floe.actors.partition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a listener's callback. An exception from it is logged, so that it cannot stop a segment
/// writer, and the node with it.
final class ListenerCallback {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerCallback.class);

  private ListenerCallback() {}

  static void run(Runnable callback) {
    try {
      callback.run();
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("a listener's callback failed");
    }
  }
}
