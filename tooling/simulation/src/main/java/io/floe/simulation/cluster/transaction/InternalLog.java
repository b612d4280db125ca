package io.floe.simulation.cluster.transaction;

import io.floe.consensus.replication.core.WriterState;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.simulation.World;
import io.floe.simulation.cluster.Trims;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.Answer;
import io.floe.simulation.cluster.host.SimulatedHost.Request;
import io.floe.simulation.cluster.writer.AppendRole;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A coordinator's partition. Its batches are replicated like any others. The records that they
/// stand for are kept here, and a load reads them without involving a disk.
///
/// @param <R> the records
final class InternalLog<R> {
  private static final int RECORD_BYTES = 20;

  /// Below the writer's limits, as in the real shells: a refusal would end the leadership.
  private static final int SUBMITTED_MAX = 4;

  /// How late a coordinator may hear that its node has stopped leading.
  private static final int NOTICE_MILLIS_MAX = 300;

  final PartitionId partition;
  private final LongSupplier contents;
  private final Map<Long, List<R>> byContent = new HashMap<>();

  /// The index is the offset.
  private final List<R> committed = new ArrayList<>();

  private final Map<NodeId, Leadership> latest = new HashMap<>();

  InternalLog(PartitionId partition, LongSupplier contents) {
    this.partition = partition;
    this.contents = contents;
  }

  /// Takes the next committed batch, and returns its records.
  List<R> commit(StoredBatch batch) {
    List<R> records = Objects.requireNonNull(byContent.get(batch.content()));
    committed.addAll(records);
    return records;
  }

  /// Begins a leadership if the node writes the partition and no append is under way there.
  @Nullable Leadership lead(SimulatedHost node) {
    WriterShell writer = node.writer(partition);
    if (writer == null
        || writer.core.state() != WriterState.OPEN
        || writer.core.highWatermark() < writer.core.endOffset()) {
      return null;
    }
    Leadership before = latest.get(node.nodeId());
    long start = Objects.requireNonNull(node.metadata().partition(partition)).logStartOffset();
    if (before != null && before.epoch == writer.segment.epoch() && before.unanswered > 0) {
      return null;
    }
    Leadership next = new Leadership(node, writer.segment.epoch(), start, writer.core.endOffset());
    latest.put(node.nodeId(), next);
    return next;
  }

  /// One node's time as the coordinator. Its batches have their own producer id and consecutive
  /// sequences, so the log refuses all that follow a refused one. Any failure ends it.
  final class Leadership {
    final SimulatedHost node;
    final int epoch;
    final long startOffset;
    private final long loadedEnd;
    private final long life;
    private final long producerId = contents.getAsLong();
    private long endOffset;
    private long endNanos = Long.MAX_VALUE;
    private final Deque<Request> waiting = new ArrayDeque<>();
    private int unanswered;

    private Leadership(SimulatedHost node, int epoch, long startOffset, long endOffset) {
      this.node = node;
      this.epoch = epoch;
      this.startOffset = startOffset;
      this.endOffset = endOffset;
      loadedEnd = endOffset;
      life = node.life();
    }

    /// The records from the log start to where this leadership began.
    List<R> load() {
      return List.copyOf(committed.subList((int) startOffset, (int) loadedEnd));
    }

    long endOffset() {
      return endOffset;
    }

    /// Whether it has loaded or written exactly what is committed.
    boolean isUpToDate() {
      return unanswered == 0 && waiting.isEmpty() && endOffset == committed.size();
    }

    boolean isActive() {
      return life == node.life() && node.world.nowNanos() < endNanos;
    }

    /// Batches that the log has taken may still be committed.
    void end() {
      endNanos = 0;
    }

    /// Notices, perhaps late, that the node no longer writes the partition in this epoch.
    void tick() {
      WriterShell writer = node.writer(partition);
      boolean isLeading = writer != null && writer.isLive() && writer.segment.epoch() == epoch;
      if (!isLeading && endNanos == Long.MAX_VALUE) {
        int lagMillis = node.world.strikes(2) ? node.world.below(NOTICE_MILLIS_MAX) : 0;
        endNanos = node.world.nowNanos() + lagMillis * World.MILLISECOND;
      }
    }

    /// Appends one batch.
    ///
    /// @param onCommitted runs later, and only while this leadership lasts
    void append(List<R> records, Runnable onCommitted) {
      long content = contents.getAsLong();
      long baseOffset = endOffset;
      byContent.put(content, records);
      BatchInfo batch =
          new BatchInfo(
              BatchHeader.SIZE_BYTES + RECORD_BYTES * records.size(),
              records.size(),
              node.world.nowNanos() / World.MILLISECOND,
              producerId,
              (short) 0,
              (int) (baseOffset - loadedEnd));
      endOffset += records.size();

      Consumer<Answer> onAnswer =
          answer -> node.later(() -> answered(answer, baseOffset, onCommitted));
      waiting.add(new Request(content, batch, 0, new AppendRole.InEpoch(epoch), onAnswer));
      submit();
    }

    private void submit() {
      while (unanswered < SUBMITTED_MAX && !waiting.isEmpty()) {
        Request request = waiting.remove();
        unanswered++;
        node.later(() -> node.writing.append(partition, request));
      }
    }

    private void answered(Answer answer, long baseOffset, Runnable onCommitted) {
      unanswered--;
      if (!answer.equals(new Answer.Acked(baseOffset))) {
        end();
      } else if (isActive()) {
        submit();
        onCommitted.run();
      }
    }

    void trim(long offset) {
      node.later(() -> Trims.request(node, partition, (_, _) -> offset));
    }
  }
}
