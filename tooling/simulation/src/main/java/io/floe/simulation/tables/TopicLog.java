package io.floe.simulation.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.floe.consensus.compaction.PassInput;
import io.floe.consensus.compaction.PassScope;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.retention.RetentionPlan;
import io.floe.consensus.retention.RetentionPolicy;
import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TableState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.simulation.World;
import io.floe.simulation.tiering.OneNodeMetadata;
import io.floe.tables.host.TableHost;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One partition in real batches, with transactions, and with the real plans of retention and
/// compaction. It remembers every record that it ever had.
final class TopicLog
    implements PassScope.Facts, RetentionPlan.OpenSegment, RetentionPlan.SealedSegments {
  /// A value that names a schema which does not exist.
  static final String BAD_VALUE = "\0\0\0\0\7";

  private static final long DAY_MILLIS = 86_400_000;
  private static final long PLAIN = BatchHeader.NO_PRODUCER_ID;

  /// A record; a tombstone if it has no value.
  record Produced(long offset, String key, @Nullable String value) {}

  /// A marker has no records.
  private record Batch(long producerId, List<Produced> records) {}

  final PartitionId id;
  private final World<TableCase> world;
  private final OneNodeMetadata cluster;

  /// By last offset.
  private final NavigableMap<Long, Batch> batches = new TreeMap<>();

  /// The first offset of each open transaction, which is also its producer id.
  private final NavigableSet<Long> open = new TreeSet<>();

  private final Map<Long, AbortedTransaction> aborts = new TreeMap<>();
  private final Set<Long> compacted = new HashSet<>();
  private long endOffset;

  TopicLog(World<TableCase> world, OneNodeMetadata cluster, PartitionId id) {
    this.world = world;
    this.cluster = cluster;
    this.id = id;
  }

  void produce() {
    long producerId = PLAIN;
    if (world.below(3) == 0) {
      producerId = open.isEmpty() || world.below(2) == 0 ? endOffset : open.first();
      open.add(producerId);
    }
    List<Produced> records = new ArrayList<>();
    for (int count = 1 + world.below(4); count > 0; count--) {
      String value =
          switch (world.below(10)) {
            case 0 -> null;
            case 1 -> BAD_VALUE;
            default -> "{\"n\":" + endOffset + "}";
          };
      records.add(
          new Produced(endOffset++, (id.index() == 0 ? "k" : "m") + world.below(12), value));
    }
    batches.put(endOffset - 1, new Batch(producerId, records));
    if (world.below(2) == 0) {
      cluster.roll(id, endOffset);
    }
  }

  /// Ends the oldest open transaction, if there is one.
  void endTransaction() {
    Long first = open.pollFirst();
    if (first == null) {
      return;
    }
    if (world.below(2) == 0) {
      world.count(TableCase.TRANSACTION_ABORTED);
      aborts.put(first, new AbortedTransaction(first, first, endOffset));
    }
    batches.put(endOffset++, new Batch(first, List.of()));
  }

  /// What was ever committed below a stable offset, in order.
  List<Produced> committedBelow(long end) {
    return batches.values().stream()
        .filter(batch -> !aborts.containsKey(batch.producerId()))
        .flatMap(batch -> batch.records().stream())
        .filter(record -> record.offset() < end)
        .toList();
  }

  TableHost.Read read(long offset) {
    ByteBuffer bytes = ByteBuffer.allocate(1024);
    long next = offset;
    int count = 1 + world.below(4);
    for (var entry : batches.subMap(offset, lastStableOffset()).entrySet()) {
      encode(entry.getKey(), entry.getValue(), bytes);
      next = entry.getKey() + 1;
      if (--count == 0) {
        break;
      }
    }
    return new TableHost.Batches(
        next,
        aborts.values().stream().filter(each -> each.lastOffset() >= offset).toList(),
        bytes.flip());
  }

  private void encode(long lastOffset, Batch batch, ByteBuffer out) {
    if (batch.records().isEmpty()) {
      out.put(builder(lastOffset, batch).control().append(0, ByteBuffer.allocate(4), null).build());
    }
    BatchBuilder run = null;
    for (Produced record : batch.records()) {
      if (compacted.contains(record.offset())) {
        continue;
      }
      run = run == null ? builder(record.offset(), batch) : run;
      run.append(
          record.offset() / 60 * DAY_MILLIS,
          UTF_8.encode(record.key()),
          record.value() == null ? null : UTF_8.encode(record.value()));
      if (record.offset() == lastOffset || compacted.contains(record.offset() + 1)) {
        out.put(run.build());
        run = null;
      }
    }
  }

  private static BatchBuilder builder(long baseOffset, Batch batch) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 1024).begin(baseOffset);
    return batch.producerId() == PLAIN
        ? builder
        : builder.producer(batch.producerId(), (short) 0, 0).transactional();
  }

  /// Sometimes plans without the table, which leaves the hold to the state machine.
  void applyRetention() {
    RetentionPolicy policy =
        world.strikes(4)
            ? RetentionPolicy.of(topic())
            : RetentionPolicy.of(cluster.metadata(), topic(), id.index());
    long start = RetentionPlan.of(cluster.partition(id), policy, 0, this, this).logStartOffset();
    if (start > cluster.partition(id).logStartOffset()
        && cluster.apply(
                new MetadataCommand.TrimPartitions(
                    List.of(new MetadataCommand.TrimItem(id, topic().version(), start, null))))
            == null) {
      world.count(TableCase.RETENTION);
    }
  }

  /// Rewrites the last segment of a pass. It too sometimes plans without the table.
  void compact() {
    PartitionRecord partition = cluster.partition(id);
    PassScope scope =
        PassScope.of(
            world.strikes(4) ? TableState.NONE : cluster.metadata().tables(),
            topic(),
            partition,
            this,
            0);
    if (scope.dirtyBytes() == 0) {
      return;
    }
    PassInput input = scope.inputs().getLast();
    SegmentId output = new SegmentId(cluster.metadata().nextSegmentId());
    List<ReplicaId> holders = List.of(OneNodeMetadata.NODE.replica());
    cluster.require(
        new MetadataCommand.BeginRewrite(
            id,
            scope.topicVersion(),
            partition.compaction().generation(),
            input.id(),
            input.id(),
            OneNodeMetadata.NODE.writer(),
            holders,
            null));
    var step = new MetadataCommand.CleanStep(0, CompactionState.NO_TOMBSTONE, null);
    if (cluster.apply(
            new MetadataCommand.CommitRewrite(
                id, scope.topicVersion(), output, 1, holders, new RecordAges(0, 0), step, null))
        != null) {
      cluster.require(new MetadataCommand.CancelRewrite(id, output));
      return;
    }
    world.count(TableCase.COMPACTION);
    Set<String> laterKeys = new HashSet<>();
    for (Produced record : committedBelow(input.endOffset()).reversed()) {
      if (!laterKeys.add(record.key()) || record.value() == null) {
        compacted.add(record.offset());
      }
    }
  }

  private TopicRecord topic() {
    return requireNonNull(cluster.metadata().topic(id.topic()));
  }

  @Override
  public long highWatermark() {
    return endOffset;
  }

  @Override
  public long lastStableOffset() {
    return open.isEmpty() ? endOffset : open.first();
  }

  /// Each sealed segment counts as one byte.
  @Override
  public SegmentStatus status(SegmentRecord sealed) {
    return new SegmentStatus(1, 0, 0);
  }

  @Override
  public long firstTimestamp(SegmentRecord sealed) {
    return 0;
  }

  @Override
  public OptionalLong newestRecord(SegmentRecord sealed) {
    return OptionalLong.empty();
  }

  @Override
  public long sizeBytes() {
    return 0;
  }

  @Override
  public long maxTimestamp() {
    return 0;
  }

  @Override
  public long writtenMillis() {
    return 0;
  }
}
