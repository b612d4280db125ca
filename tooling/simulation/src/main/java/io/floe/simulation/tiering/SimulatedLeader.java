package io.floe.simulation.tiering;

import io.floe.consensus.compaction.CompactionRules;
import io.floe.consensus.compaction.PassInput;
import io.floe.consensus.compaction.PassScope;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.retention.SegmentStatus;
import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.PointFlush;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TableState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.Processes;
import io.floe.simulation.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The partitions' leader: it appends, rolls, trims and compacts, and answers the writers of
/// restore points.
final class SimulatedLeader implements PartitionLeaders {
  final Map<PartitionId, PartitionContents> partitions = new TreeMap<>();

  private final World<TieringCase> world;
  private final Processes<TieringException> processes;
  private final OneNodeMetadata log;
  private final PartitionId consumed;
  private final PartitionId compacted;
  private PartitionId passing;

  SimulatedLeader(
      World<TieringCase> world, Processes<TieringException> processes, OneNodeMetadata log) {
    this.world = world;
    this.processes = processes;
    this.log = log;
    log.create(TopicNames.GROUP_OFFSETS, 1, Map.of());
    consumed = create(TieringSimulation.CONSUMED, "delete");
    compacted = create("table", "compact");
    passing = create("passing", "delete");
  }

  private PartitionId create(String name, String policy) {
    PartitionId id =
        new PartitionId(
            log.create(
                name,
                1,
                Map.of(
                    "remote.storage.enable",
                    "true",
                    "local.retention.bytes",
                    "0",
                    "cleanup.policy",
                    policy)),
            0);
    partitions.put(id, new PartitionContents());
    return id;
  }

  PartitionContents contents(PartitionId id) {
    return Objects.requireNonNull(partitions.get(id));
  }

  /// Does one drawn thing. In the calm it only ends the open transactions.
  void work() {
    PartitionId id = List.of(consumed, compacted, passing).get(world.below(3));
    PartitionContents contents = contents(id);
    boolean isOpen = contents.stableAt(contents.highWatermark) < contents.highWatermark;
    if (world.isCalm()) {
      if (isOpen) {
        contents.append(true);
      }
      return;
    }
    contents.append(world.strikes(isOpen ? 6 : 10));
    if (world.strikes(4)) {
      roll(id);
    }
    PartitionRecord partition = log.partition(id);
    if (world.strikes(60) && !id.equals(compacted)) {
      long start =
          partition.logStartOffset()
              + world.below(1 + (int) (partition.last().baseOffset() - partition.logStartOffset()));
      log.require(
          new MetadataCommand.TrimPartitions(
              List.of(new MetadataCommand.TrimItem(id, -1, start, null))));
    }
    if (world.strikes(200)) {
      world.count(TieringCase.TOPIC_DELETED);
      log.require(new MetadataCommand.DeleteTopic(passing.topic()));
      partitions.remove(passing);
      passing = create("passing", "delete");
    }
  }

  private void roll(PartitionId id) {
    PartitionContents contents = contents(id);
    long base = log.partition(id).last().baseOffset();
    if (base < contents.highWatermark) {
      contents.segments.put(base, contents.highWatermark);
      log.roll(id, contents.highWatermark);
    }
  }

  /// Rewrites all that a pass may cover into one segment.
  void compact(TieringSimulation.Uploads uploads, CompactionRules rules) throws TieringException {
    TopicRecord topic = Objects.requireNonNull(log.metadata().topic(compacted.topic()));
    PartitionRecord partition = log.partition(compacted);
    List<PassInput> inputs =
        PassScope.of(
                TableState.NONE,
                topic,
                partition,
                new ScopeFacts(contents(compacted)),
                log.nowMillis(),
                rules)
            .inputs();
    if (inputs.size() < 2) {
      return;
    }
    PendingRewrite other = partition.compaction().pending();
    SegmentId output = new SegmentId(log.metadata().nextSegmentId());
    List<ReplicaId> holders = List.of(OneNodeMetadata.NODE.replica());
    log.require(
        new MetadataCommand.BeginRewrite(
            compacted,
            topic.version(),
            partition.compaction().generation(),
            inputs.getFirst().id(),
            inputs.getLast().id(),
            OneNodeMetadata.NODE.writer(),
            holders,
            other == null ? null : other.output()));
    MetadataState state = log.metadata();
    RemoteSegment.Uploaded object =
        uploads.put(
            new ObjectKey(
                state.clusterId(), compacted, output, state.tiering().sweep(), log.random()),
            1,
            inputs.getLast().endOffset());
    var _ =
        log.apply(
            new MetadataCommand.CommitRewrite(
                compacted,
                topic.version(),
                output,
                1,
                holders,
                new RecordAges(0, 0),
                new MetadataCommand.CleanStep(log.nowMillis(), CompactionState.NO_TOMBSTONE, null),
                object));
  }

  private record ScopeFacts(PartitionContents contents) implements PassScope.Facts {
    @Override
    public long highWatermark() {
      return contents.highWatermark;
    }

    @Override
    public long lastStableOffset() {
      return contents.stableAt(contents.highWatermark);
    }

    @Override
    public SegmentStatus status(SegmentRecord sealed) {
      return new SegmentStatus(1, 0, 0);
    }

    @Override
    public long firstTimestamp(SegmentRecord sealed) {
      return 0;
    }
  }

  @Override
  public Map<PartitionId, PartitionLeaders.Ends> flush(SortedMap<PartitionId, Long> sealBelow) {
    processes.sleep(1 + world.below(20));
    Map<PartitionId, PartitionLeaders.Ends> ends = new TreeMap<>();
    sealBelow.forEach(
        (id, offset) -> {
          PartitionContents contents = partitions.get(id);
          if (contents != null && !world.strikes(10)) {
            if (log.partition(id).last().baseOffset() < offset) {
              roll(id);
            }
            ends.put(
                id,
                new PartitionLeaders.Ends(
                    contents.highWatermark, contents.stableAt(contents.highWatermark)));
          }
        });
    return ends;
  }

  @Override
  public byte @Nullable [] groupOffsets(PartitionId partition) {
    return world.strikes(10)
        ? null
        : ByteBuffer.allocate(Long.BYTES).putLong(contents(consumed).highWatermark).array();
  }

  @Override
  public void pause() {
    processes.sleep(PointFlush.POLL_MILLIS);
  }
}
