package io.floe.simulation.cluster.compaction;

import io.floe.consensus.compaction.PassInput;
import io.floe.consensus.compaction.ScannedSegment;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.compaction.RecordFate;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.transaction.VisibleBatches;
import io.floe.simulation.cluster.bug.CompactionBug;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The cleaning engine of one pass, on simulated batches. It runs the real [CleaningRule], and
/// packs the survivors as the real engine does: batches stay contiguous and keep their epochs.
final class SimulatedCleaner {
  /// The most that one surviving record takes in an output.
  static final int SURVIVOR_BYTES_MAX = BatchHeader.SIZE_BYTES + KeyedRecord.SIZE_BYTES;

  private final CleaningRule rule;
  private final CompactionBug bug;
  private final List<Input> inputs = new ArrayList<>();

  /// By key, the last offset that supersedes the earlier ones.
  private final Map<Integer, Long> latest = new HashMap<>();

  private record Input(PassInput segment, List<StoredBatch> batches, VisibleBatches visible) {
    boolean isAborted(StoredBatch batch) {
      return batch.info().kind() == BatchKind.TRANSACTIONAL
          && visible.isAborted(batch.info().producerId(), batch.baseOffset());
    }
  }

  SimulatedCleaner(CleaningRule rule, CompactionBug bug) {
    this.rule = rule;
    this.bug = bug;
  }

  /// Takes the next input.
  void scan(PassInput segment, List<StoredBatch> batches, VisibleBatches visible) {
    Input input = new Input(segment, batches, visible);
    inputs.add(input);
    for (StoredBatch batch : batches) {
      boolean isAborted = input.isAborted(batch) && bug != CompactionBug.ABORTED_RECORD_SUPERSEDES;
      for (KeyedRecord record : batch.records()) {
        if (rule.supersedes(record.offset(), isAborted, record.hasKey())) {
          latest.put(record.key(), record.offset());
        }
      }
    }
  }

  List<ScannedSegment> summaries() {
    return inputs.stream().map(this::summary).toList();
  }

  private ScannedSegment summary(Input input) {
    boolean needsRewrite = false;
    List<KeyedRecord> kept = new ArrayList<>();
    for (StoredBatch batch : input.batches) {
      List<KeyedRecord> survivors = survivors(input, batch);
      needsRewrite |= !isUntouched(batch, survivors);
      kept.addAll(survivors);
    }
    return new ScannedSegment(
        input.segment,
        needsRewrite,
        Math.min(input.segment.sizeBytes(), (long) kept.size() * SURVIVOR_BYTES_MAX),
        kept.stream()
            .filter(KeyedRecord::isTombstone)
            .mapToLong(KeyedRecord::offset)
            .findFirst()
            .orElse(CompactionState.NO_TOMBSTONE),
        ClusterCompaction.newestMillis(input.batches));
  }

  private List<KeyedRecord> survivors(Input input, StoredBatch batch) {
    boolean isAborted = input.isAborted(batch);
    return batch.records().stream()
        .filter(
            each ->
                rule.fate(
                        each.offset(),
                        isAborted,
                        each.hasKey(),
                        each.value() != KeyedRecord.TOMBSTONE,
                        latest.getOrDefault(each.key(), -1L) > each.offset())
                    == RecordFate.KEPT)
        .toList();
  }

  private static boolean isUntouched(StoredBatch batch, List<KeyedRecord> survivors) {
    return batch.info().kind() == BatchKind.PLAIN && survivors.size() == batch.records().size();
  }

  /// The scanned segments that a rewrite replaces.
  List<PassInput> inputsOf(PendingRewrite rewrite) {
    return group(rewrite).stream().map(Input::segment).toList();
  }

  private List<Input> group(PendingRewrite rewrite) {
    List<SegmentId> ids = inputs.stream().map(input -> input.segment.id()).toList();
    return inputs.subList(ids.indexOf(rewrite.first()), ids.indexOf(rewrite.last()) + 1);
  }

  List<StoredBatch> output(PendingRewrite rewrite) {
    List<Input> group = group(rewrite);
    List<StoredBatch> output = new ArrayList<>();
    long next = group.getFirst().segment.baseOffset();
    StoredBatch last = null;
    for (Input input : group) {
      for (StoredBatch batch : input.batches) {
        last = batch;
        List<KeyedRecord> survivors = survivors(input, batch);
        if (!survivors.isEmpty()) {
          output.add(
              isUntouched(batch, survivors) && batch.baseOffset() == next
                  ? batch
                  : repacked(batch, survivors, next, survivors.getLast().offset() + 1));
          next = output.getLast().endOffset();
        }
      }
    }
    if (last != null && next < last.endOffset()) {
      output.add(repacked(last, List.of(), next, last.endOffset()));
    }
    return output;
  }

  private static StoredBatch repacked(
      StoredBatch source, List<KeyedRecord> survivors, long baseOffset, long endOffset) {
    BatchInfo info =
        new BatchInfo(
            BatchHeader.SIZE_BYTES + survivors.size() * KeyedRecord.SIZE_BYTES,
            Math.toIntExact(endOffset - baseOffset),
            survivors.isEmpty() ? -1 : source.info().maxTimestamp(),
            BatchHeader.NO_PRODUCER_ID,
            (short) -1,
            -1);
    long content = 0;
    for (KeyedRecord record : survivors) {
      content = 31 * content + record.offset() + record.value();
    }
    return new StoredBatch(content, info, baseOffset, source.epoch(), survivors);
  }
}
