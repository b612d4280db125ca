package io.floe.bench.node;

import io.floe.bench.report.RoundLog;
import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.consensus.raft.core.Entry;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.Snapshot;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.NodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/// The replicated metadata of a large cluster without its disks: applied from a log, taken as a
/// snapshot, restored from it.
final class LargeMetadata {
  private static final String WORKLOAD = "10,000 topics, 100,000 segments, in one JVM";
  private static final String FLOE = "floe";
  private static final int TOPICS = 10_000;
  private static final int PARTITIONS = 10;
  private static final int NODES = 3;
  private static final long SESSION = 1;
  private static final double MIB = 1 << 20;

  private final List<Entry> log = new ArrayList<>();

  private LargeMetadata() {
    log.add(new Entry(SESSION, 1, Entry.Kind.COMMAND, new SessionCommand.Open().encode()));
    add(new MetadataCommand.FoundCluster("large"));
    for (int node = 1; node <= NODES; node++) {
      add(
          new MetadataCommand.RegisterNode(
              new NodeRecord(
                  new NodeId(node),
                  new StoreIncarnation(node),
                  new ProcessIncarnation(node),
                  "node-" + node + ".example.com",
                  9092,
                  null)));
    }
    for (int topic = 0; topic < TOPICS; topic++) {
      add(
          new MetadataCommand.CreateTopic(
              new TopicId(new UUID(topic, topic)),
              "a-topic-of-a-usual-name-" + topic,
              PARTITIONS,
              NODES,
              new TreeMap<>()));
    }
  }

  private void add(MetadataCommand command) {
    long index = log.size() + 1L;
    // What was answered before is forgotten, as by a client that goes on.
    Payload payload =
        new SessionCommand.Execute(SESSION, index, index, Payload.of(CommandCodec.encode(command)))
            .encode();
    log.add(new Entry(index, 1, Entry.Kind.COMMAND, payload));
  }

  static void measure(RoundLog results, int rounds) {
    List<Entry> log = new LargeMetadata().log;
    for (int round = 0; round <= rounds; round++) {
      // The first one warms up.
      measure(log, round == 0 ? new RoundLog() : results);
    }
  }

  private static void measure(List<Entry> log, RoundLog results) {
    long heapBefore = usedHeap();
    ReplicatedMetadata metadata = new ReplicatedMetadata();
    long beganNanos = System.nanoTime();
    log.forEach(metadata::apply);
    long appliedNanos = System.nanoTime();
    long heapBytes = usedHeap() - heapBefore;
    long segments =
        metadata.state().topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .mapToLong(partition -> partition.chain().size())
            .sum();
    if (segments != (long) TOPICS * PARTITIONS) {
      throw new IllegalStateException(segments + " segments");
    }
    long freezeNanos = System.nanoTime();
    ReplicatedMetadata.Frozen frozen = metadata.freeze();
    long frozenNanos = System.nanoTime();
    Payload snapshot = frozen.encode();
    long encodedNanos = System.nanoTime();
    ReplicatedMetadata restored = new ReplicatedMetadata();
    restored.restore(
        new Snapshot(
            frozen.index(),
            1,
            Membership.ofVoters(List.of(new MemberId(new NodeId(1), new StoreIncarnation(1)))),
            snapshot));
    long restoredNanos = System.nanoTime();
    if (!restored.freeze().encode().equals(snapshot)) {
      throw new IllegalStateException("the snapshot restores something else");
    }
    results.add(WORKLOAD, FLOE, "applied topics/s", TOPICS / seconds(beganNanos, appliedNanos));
    results.add(WORKLOAD, FLOE, "heap MiB", heapBytes / MIB);
    results.add(WORKLOAD, FLOE, "snapshot MiB", snapshot.sizeBytes() / MIB);
    results.add(WORKLOAD, FLOE, "freezing, ms", 1e3 * seconds(freezeNanos, frozenNanos));
    results.add(WORKLOAD, FLOE, "encoding, ms", 1e3 * seconds(frozenNanos, encodedNanos));
    results.add(WORKLOAD, FLOE, "restoring, ms", 1e3 * seconds(encodedNanos, restoredNanos));
  }

  private static double seconds(long from, long to) {
    return (to - from) / 1e9;
  }

  private static long usedHeap() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
