package io.floe.actors.keys;

import io.floe.actors.log.LogService;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.log.KeyIndexStatus;
import io.floe.api.log.Log;
import io.floe.model.Backoff;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.keys.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The key indexes of a node: one for each partition with `floe.keys` whose open segment has a
/// replica here, or had one until lately. They lie in `TOPIC-ID/PARTITION`.
///
/// Thread-safety: any thread; no method blocks.
public final class KeyIndexes {
  /// The directory, within a node's data directory.
  public static final String DIRECTORY = "keys";

  private static final long MEMORY_BYTES = 32 << 20;
  private static final Duration TICK = Duration.ofMillis(20);

  /// A tick visits every index, so many indexes get fewer ticks.
  private static final long TICK_NANOS_PER_INDEX = 50_000;

  private final LogService node;
  private final Log log;
  private final Path root;
  private final IndexUpkeep.Shared shared;
  private final KeyReads reads;

  private final Map<PartitionId, IndexUpkeep> indexes;
  private final AtomicBoolean isTickScheduled = new AtomicBoolean();
  private final Job job;
  private long metadataVersion = -1;

  /// Follows the node's metadata from now on.
  ///
  /// @param copyBytesPerSecond for copies of other nodes' indexes
  public KeyIndexes(LogService node, IndexDirectory directory, Path root, long copyBytesPerSecond) {
    this.node = node;
    this.root = root;
    indexes = directory.indexes;
    log = node.log();
    Jobs jobs = node.jobs();
    // A partition has a few tasks at most in each of these queues.
    int queueMax = Integer.MAX_VALUE;
    shared =
        new IndexUpkeep.Shared(
            log.nodeId(),
            new IndexPeers(node, directory::find),
            jobs.pool("key-index", 2, queueMax),
            jobs.pool("key-merge", 2, queueMax),
            jobs.pool("key-copy", 1, queueMax),
            copyBytesPerSecond);

    reads = new KeyReads(node, directory::find);
    KeyIndexHealth health = new KeyIndexHealth(log, indexes);
    node.metrics().register(health);
    node.findings().register(health);
    job =
        jobs.repeat(
            "key-indexes",
            Pace.of(Pace.UNTIL_WOKEN, Backoff.constant(Duration.ofSeconds(1))).delayed(),
            this::tick);
    log.onMetadataChange(job::wake);
    jobs.onClose(this::close);
    job.wake();
  }

  /// See [Log#readKey].
  public CompletionStage<KeyPage> read(PartitionId id, KeyQuery query) {
    return reads.read(id, query);
  }

  public @Nullable KeyIndexStatus status(PartitionId id) {
    IndexUpkeep upkeep = indexes.get(id);
    return upkeep == null ? null : upkeep.status();
  }

  private void tick() throws IOException {
    MetadataState metadata = log.metadata();
    if (metadataVersion < 0) {
      adoptDirectories();
    }
    if (metadata.version() != metadataVersion) {
      metadata.topics().stream().filter(KeyConfigs::hasIndex).forEach(this::addReplicas);
      metadataVersion = metadata.version();
    }
    if (!indexes.isEmpty() && isTickScheduled.compareAndSet(false, true)) {
      var _ =
          node.jobs()
              .after(
                  "key-indexes",
                  TICK.plusNanos(TICK_NANOS_PER_INDEX * indexes.size()),
                  () -> {
                    isTickScheduled.set(false);
                    job.wake();
                  });
    }
    limitMemory();
    for (IndexUpkeep upkeep : List.copyOf(indexes.values())) {
      if (!upkeep.tick()) {
        indexes.remove(upkeep.index.id());
        // The node may be a replica again by now.
        metadataVersion = 0;
        upkeep.index.delete();
      }
    }
  }

  private void addReplicas(TopicRecord topic) {
    for (PartitionRecord partition : topic.partitions()) {
      if (IndexUpkeep.isReplica(log.nodeId(), partition)) {
        add(new PartitionId(topic.id(), partition.index()));
      }
    }
  }

  private void add(PartitionId id) {
    indexes.computeIfAbsent(
        id,
        _ ->
            new IndexUpkeep(
                shared,
                new PartitionIndex(
                    log,
                    shared.peers(),
                    id,
                    root.resolve(id.topic().value().toString())
                        .resolve(Integer.toString(id.index())))));
    if (node.jobs().isClosed()) {
      close();
    }
  }

  /// The indexes of deleted topics are adopted too, and the next tick deletes them.
  private void adoptDirectories() throws IOException {
    for (Path topic : RunDirectory.list(root)) {
      for (Path partition : Files.isDirectory(topic) ? RunDirectory.list(topic) : List.<Path>of()) {
        try {
          add(
              new PartitionId(
                  new TopicId(UUID.fromString(String.valueOf(topic.getFileName()))),
                  Integer.parseInt(String.valueOf(partition.getFileName()))));
        } catch (IllegalArgumentException _) {
          // It is not an index.
        }
      }
    }
  }

  /// The largest tables are written first.
  private void limitMemory() {
    long excess =
        indexes.values().stream().mapToLong(IndexUpkeep::memoryBytes).sum() - MEMORY_BYTES;
    if (excess > 0) {
      for (Map.Entry<IndexUpkeep, Long> table :
          indexes.values().stream()
              .map(each -> Map.entry(each, each.memoryBytes()))
              .sorted(Map.Entry.<IndexUpkeep, Long>comparingByValue().reversed())
              .toList()) {
        if (excess > 0) {
          table.getKey().index.wantFlush();
        }
        excess -= table.getValue();
      }
    }
  }

  private void close() {
    for (IndexUpkeep upkeep : indexes.values()) {
      try {
        upkeep.index.close();
      } catch (IOException _) {
        // The files were only read.
      }
    }
  }
}
