package io.floe.client;

import io.floe.actors.log.LogService;
import io.floe.api.group.Groups;
import io.floe.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// A cluster's log as sources, flows and sinks use it, wherever they run: inside of a node ([#of]),
/// or outside of it over TCP ([ClientSettings]).
///
/// Thread-safety: any thread; nothing blocks. Share one among all streams.
public abstract sealed class ClientLog implements AutoCloseable permits InNodeLog, RemoteLog {
  ClientLog() {}

  /// The log of a node in this process, such as `FloeNode.log()`. Partitions that the node itself
  /// does not write are reached through the native listeners of the others, which nodes have unless
  /// they are started with `--native off`. Costs nothing; need not be closed.
  public static ClientLog of(LogService log) {
    return new InNodeLog(log);
  }

  /// The newest that is known here.
  abstract TopicShapes topics();

  /// Completes when [#topics] shows what some node of the cluster knew after the call. Fails with
  /// the reason when no node answers in time.
  abstract CompletionStage<Void> refreshed();

  /// Errors: the stage fails when no node can give one now.
  abstract CompletionStage<Long> nextProducerId();

  /// Appends one batch. Those of one caller to one partition keep their order.
  ///
  /// @param batch belongs to the log until `onAnswer` is called
  /// @param onAnswer called once, on any thread; must not block
  abstract void append(PartitionId id, ByteBuffer batch, Consumer<AppendAnswer> onAnswer);

  /// Makes a place that moves with time an offset; leaves it when it cannot be looked up now.
  abstract CompletionStage<StartAt> pinned(PartitionId id, StartAt start);

  /// One read. The stage does not fail but for an `Error`.
  ///
  /// @param blocking where what blocks or computes may run
  abstract CompletionStage<PartitionReader.Outcome> read(
      Partitions.Assigned assigned, StartAt from, int bytesMax, Executor blocking);

  /// Calls `wake` once when there may be something at `offset`; it must not block.
  abstract Await awaitBeyond(PartitionId id, long offset, Runnable wake);

  /// A wait that can be given up.
  @FunctionalInterface
  interface Await {
    void cancel();
  }

  /// The cluster's consumer groups.
  abstract Groups groups();

  /// Ends connections that this has opened. Streams that still use it fail.
  @Override
  public abstract void close();
}
