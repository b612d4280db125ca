package io.floe.adminclient;

import java.io.IOException;
import java.util.List;

/// What a [LoadLoop] sends: produce requests or fetches.
interface LoadPlan {
  /// Whether the partition needs a connection to its leader.
  boolean isWanted(int partition);

  /// Whether the run ends before its time is over.
  boolean isDone();

  /// The clients for the wanted partitions of one leader.
  List<LoadClient> connect(List<Integer> partitions, LoadLeader leader) throws IOException;

  /// Called when all clients are connected, before the first request.
  void begin(List<LoadClient> clients, long nowNanos);
}
