package io.floe.client;

import io.floe.actors.log.LogService;

/// A cluster's log as sources, flows and sinks use it: inside a node's process ([#of]), or over TCP
/// ([ClientSettings]).
///
/// Thread-safety: any thread; nothing blocks. Share one among all streams.
public class ClientLog implements AutoCloseable {
  private final LogClient client;

  /// Kept here for [ConsumerSettings], whose components are fixed.
  private final IsolationLevel isolationLevel;

  ClientLog(LogClient client) {
    this(client, IsolationLevel.READ_COMMITTED);
  }

  private ClientLog(LogClient client, IsolationLevel isolationLevel) {
    this.client = client;
    this.isolationLevel = isolationLevel;
  }

  /// The log of a node in this process, such as `FloeNode.log()`. Partitions that the node itself
  /// does not write are reached through the native listeners of the others, which nodes have unless
  /// they are started with `--native off`. Costs nothing; need not be closed.
  public static ClientLog of(LogService log) {
    return new ClientLog(new InNodeLog(log));
  }

  LogClient client() {
    return client;
  }

  IsolationLevel isolationLevel() {
    return isolationLevel;
  }

  /// A view that shares this log's connections.
  ClientLog with(IsolationLevel level) {
    return level == isolationLevel ? this : new ClientLog(client, level);
  }

  /// Closes the connections that this has opened. Streams that still use it fail.
  @Override
  public void close() {
    client.close();
  }
}
