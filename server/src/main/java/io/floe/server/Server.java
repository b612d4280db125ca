package io.floe.server;

import io.floe.actors.node.FloeNode;
import io.floe.actors.node.NodeStartException;
import io.floe.api.spi.ListenException;
import java.io.IOException;

/// A node with its listeners, started and stopped in the right order. This is the only place that
/// assembles one.
///
/// Thread-safety: any thread; [#start] and [#close] block.
public final class Server implements AutoCloseable {
  private final FloeNode node;
  private final Listeners listeners;
  private boolean isClosed;

  private Server(FloeNode node, Listeners listeners) {
    this.node = node;
    this.listeners = listeners;
  }

  /// Starts a node and returns when it accepts clients. A failed start holds no port or directory.
  ///
  /// Errors: `IllegalArgumentException` for invalid settings of a listener.
  public static Server start(ServerSettings settings) throws NodeStartException, ListenException {
    Listeners listeners = new Listeners(settings);
    FloeNode node = null;
    boolean isStarted = false;
    try {
      node = FloeNode.start(listeners.bind());
      serve(listeners, node);
      isStarted = true;
      return new Server(node, listeners);
    } finally {
      if (!isStarted) {
        listeners.close();
        if (node != null) {
          node.close();
        }
      }
    }
  }

  private static void serve(Listeners listeners, FloeNode node) throws NodeStartException {
    try {
      listeners.serve(node.log());
    } catch (IOException e) {
      throw new NodeStartException("the node did not start: " + e.getMessage(), e);
    }
  }

  public FloeNode node() {
    return node;
  }

  public Listeners listeners() {
    return listeners;
  }

  /// Hands the node's partitions over, closes the listeners, and stops the node. Idempotent.
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      node.closeAfter(listeners::close);
    }
  }
}
