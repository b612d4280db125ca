package io.floe.simulation.mirror;

import io.floe.consensus.metadata.core.MirrorJump;
import io.floe.consensus.replication.core.MirrorGate;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The mirrored partition's log, behind the real [MirrorGate]. It checks each append.
final class CopiedLog {
  static final String COMMITTED = "M1 every mirrored record was committed at that offset";
  static final String COMPLETE = "M2 no retained record is missing";
  static final String ORDER = "M3 no mirrored append follows a client's";
  static final String ONE_HISTORY = "the copy never continues a history that the source has lost";
  static final String PLAIN = "mirrored batches have no producer";

  final SortedMap<Long, Long> values = new TreeMap<>();
  long end;

  private final World world;
  private boolean hasClientRecords;

  CopiedLog(World world) {
    this.world = world;
    end = world.partition().logStartOffset();
  }

  /// Returns whether it was appended.
  ///
  /// @param source when it served the batch; null if the batch covers deleted offsets
  boolean append(ByteBuffer batch, SourceLog.@Nullable View source) {
    if (!isAdmitted(BatchHeader.baseOffset(batch, 0))) {
      return false;
    }
    World.check(!hasClientRecords, ORDER, "offset " + end);
    BatchInfo info = BatchInfo.of(batch, 0);
    World.check(!info.isIdempotent() && info.kind() == BatchKind.PLAIN, PLAIN, info.toString());
    BatchHeader.stamp(batch, 0, end, 0);
    World.check(
        BatchValidation.checkIntegrity(batch, 0, Integer.MAX_VALUE) == null,
        COMMITTED,
        "a damaged batch at " + end);
    world.count(
        BatchHeader.recordCount(batch, 0) == 0 ? MirrorCase.GAP_COVERED : MirrorCase.BATCH_COPIED);
    // The simulated source keeps a record's value in its timestamp.
    for (RecordCursor record = new BatchReader(1).open(batch, 0); record.next(); ) {
      World.check(
          source != null
              && world.topic().isCopyOf(source.id())
              && Objects.equals(source.committed().get(record.offset()), record.timestamp()),
          COMMITTED,
          "offset " + record.offset());
      values.put(record.offset(), record.timestamp());
    }
    end = BatchHeader.nextOffset(batch, 0);
    // A verification has to find what a faulty source has caused since it was required.
    if (source != null && !(source.isFaulty() && world.topic().needsVerification())) {
      values
          .tailMap(source.logStart())
          .forEach(
              (offset, value) ->
                  World.check(
                      source.everyValue().contains(value), ONE_HISTORY, "offset " + offset));
      checkHas(source.committed().headMap(end), COMPLETE);
    }
    return true;
  }

  private boolean isAdmitted(long expectedOffset) {
    return MirrorGate.judge(
            world.topic().isMirrored(), end, expectedOffset, BatchKind.PLAIN, world.rules)
        == MirrorGate.Verdict.ADMIT;
  }

  /// Stands for a seal, which lets the log jump.
  void seal(SourceLog.View source) {
    long next = MirrorJump.nextBase(world.state, World.PARTITION, end);
    if (next > end) {
      world.count(MirrorCase.LOG_JUMPED);
      World.check(
          source.isFaulty() || source.committed().subMap(end, next).isEmpty(),
          COMPLETE,
          "a jump from " + end);
      end = next;
    }
  }

  /// What a verification compares.
  boolean equalsSource(SourceLog.View source) {
    long start = Math.max(source.logStart(), world.partition().logStartOffset());
    return source.everyValue().containsAll(values.tailMap(start).values())
        && values.entrySet().containsAll(source.committed().tailMap(start).entrySet());
  }

  void checkHas(SortedMap<Long, Long> committed, String invariant) {
    committed
        .tailMap(world.partition().logStartOffset())
        .forEach(
            (offset, value) ->
                World.check(value.equals(values.get(offset)), invariant, "offset " + offset));
  }

  void clientAppend() {
    if (isAdmitted(MirrorGate.FROM_CLIENT)) {
      world.count(MirrorCase.CLIENT_WROTE);
      hasClientRecords = true;
      end++;
    }
  }
}
