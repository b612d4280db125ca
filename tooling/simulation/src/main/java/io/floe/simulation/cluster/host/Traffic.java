package io.floe.simulation.cluster.host;

import io.floe.consensus.replication.message.ReplicationMessage;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Counts the messages that the cores of different nodes send each other, by kind. A real node may
/// put several of them into one frame of its transport.
public final class Traffic {
  /// The messages of the metadata quorum, including forwarded commands and probes.
  public static final String RAFT = "Raft";

  /// A sealer's requests for the nodes that its peers hear, and their responses.
  public static final String LIVENESS = "Heard";

  private final Map<String, Long> counts = new TreeMap<>();

  static String kindOf(ReplicationMessage message) {
    return message.getClass().getSimpleName();
  }

  void count(String kind, long messages) {
    counts.merge(kind, messages, Long::sum);
  }

  /// The counts since the last call.
  public SortedMap<String, Long> take() {
    SortedMap<String, Long> taken = new TreeMap<>(counts);
    counts.clear();
    return taken;
  }
}
