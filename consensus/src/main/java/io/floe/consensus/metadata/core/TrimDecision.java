package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.OpenFact;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.consensus.metadata.core.MetadataCommand.TrimPartitions;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Judges the items of a [TrimPartitions], each by itself.
///
/// A log start never goes back and never lies above the high watermark. The metadata alone knows
/// that everything below the base of the open segment is committed; of what lies in the open
/// segment the node that writes it has to vouch, and names the segment, so that its word counts for
/// no other one.
///
/// The sealed segment before the open one has the producer table with which the next writer begins.
/// It leaves the chain only when the table is somewhere else: with a committed record of the open
/// segment, on the disks of its ack quorum; or here.
final class TrimDecision {
  private final MetadataState state;
  private final List<MetadataEvent.Trimmed> applied = new ArrayList<>();
  private final List<MetadataEvent.TrimRefused> refused = new ArrayList<>();

  private TrimDecision(MetadataState state) {
    this.state = state;
  }

  static Decision decide(MetadataState state, TrimPartitions command) {
    int count = command.items().size();
    if (count < 1 || count > MetadataLimits.TRIM_ITEMS_MAX) {
      return new Decision.Refused(
          new Refusal(
              LIMIT_REACHED,
              "a trim of " + count + " partitions is not 1 to " + MetadataLimits.TRIM_ITEMS_MAX));
    }
    long tableBytes = 0;
    for (TrimItem item : command.items()) {
      tableBytes += item.open() == null ? 0 : item.open().tableBytes();
    }
    if (tableBytes > MetadataLimits.TRIM_TABLE_BYTES_MAX) {
      return new Decision.Refused(
          new Refusal(
              LIMIT_REACHED,
              "a trim with "
                  + tableBytes
                  + " bytes of producer tables is above "
                  + MetadataLimits.TRIM_TABLE_BYTES_MAX));
    }
    TrimDecision decision = new TrimDecision(state);
    TreeSet<PartitionId> seen = new TreeSet<>();
    for (TrimItem item : command.items()) {
      Refusal problem =
          seen.add(item.partition())
              ? decision.problem(item)
              : new Refusal(CONFLICT, "partition " + item.partition() + " is named twice");
      if (problem == null) {
        decision.add(item);
      } else {
        decision.refused.add(new MetadataEvent.TrimRefused(item.partition(), problem));
      }
    }
    return decision.done();
  }

  /// Refused as a whole only when no item could be applied.
  private Decision done() {
    if (!applied.isEmpty()) {
      return new Decision.Accepted(List.of(new MetadataEvent.PartitionsTrimmed(applied, refused)));
    }
    return refused.isEmpty()
        ? new Decision.Accepted(List.of())
        : new Decision.Refused(refused.getFirst().refusal());
  }

  private @Nullable Refusal problem(TrimItem item) {
    TopicRecord topic = state.topic(item.partition().topic());
    PartitionRecord partition = state.partition(item.partition());
    if (topic == null || partition == null) {
      return new Refusal(UNKNOWN_TOPIC, "partition " + item.partition() + " does not exist");
    }
    if (item.topicVersion() != -1 && item.topicVersion() != topic.version()) {
      return conflict(
          "topic "
              + topic.name()
              + " is at version "
              + topic.version()
              + ", not "
              + item.topicVersion());
    }
    if (item.logStartOffset() < partition.logStartOffset()) {
      return conflict(
          "partition "
              + item.partition()
              + " begins at offset "
              + partition.logStartOffset()
              + " already, not before "
              + item.logStartOffset());
    }
    SegmentRecord last = partition.last();
    OpenFact open = item.open();
    if (open != null && !open.segment().equals(last.id())) {
      return conflict(
          "segment " + open.segment() + " is not the last of partition " + item.partition());
    }
    if (item.logStartOffset() > last.baseOffset() && (open == null || !open.isBegun())) {
      return conflict(
          "offset "
              + item.logStartOffset()
              + " of partition "
              + item.partition()
              + " lies in the open segment, which begins at "
              + last.baseOffset()
              + "; only its writer knows what of it is committed");
    }
    return open != null && open.tableBytes() > MetadataLimits.TABLE_BYTES_MAX
        ? new Refusal(
            LIMIT_REACHED,
            "a producer table of "
                + open.tableBytes()
                + " bytes is above "
                + MetadataLimits.TABLE_BYTES_MAX)
        : null;
  }

  private void add(TrimItem item) {
    PartitionRecord partition = state.partition(item.partition());
    if (partition == null) {
      throw new IllegalStateException("judged before");
    }
    OpenFact open = item.open();
    boolean isTableElsewhere = open != null && (open.isBegun() || open.producersAtBase() != null);
    int lastIndex = partition.chain().size() - 1;
    int most = isTableElsewhere ? lastIndex : Math.max(0, lastIndex - 1);
    int first = 0;
    while (first < most && isBelow(partition.chain().get(first), item.logStartOffset())) {
      first++;
    }
    SegmentRecord begin = partition.chain().get(first);
    // Behind a gap that an operator forced, the log goes on with the next segment.
    long logStart = Math.max(item.logStartOffset(), begin.baseOffset());
    if (first == 0 && logStart == partition.logStartOffset()) {
      return;
    }
    if (logStart > Math.max(partition.logStartOffset(), heldFrom(item))) {
      refused.add(
          new MetadataEvent.TrimRefused(
              item.partition(),
              conflict(
                  "the table of partition "
                      + item.partition()
                      + " has not reached offset "
                      + logStart)));
      return;
    }
    StoredProducers table =
        first > 0 && first == lastIndex && open != null && !open.isBegun()
            ? open.producersAtBase()
            : null;
    applied.add(
        new MetadataEvent.Trimmed(
            item.partition(),
            logStart,
            begin.id(),
            first == 0 ? partition.producersAtStart() : table));
  }

  /// Only retention names a topic version. DeleteRecords and a mirror's trim may overtake a table.
  private long heldFrom(TrimItem item) {
    TopicRecord topic = state.topic(item.partition().topic());
    return topic == null || item.topicVersion() == -1
        ? Long.MAX_VALUE
        : state.heldFrom(topic, item.partition().index());
  }

  /// Whether a segment lies wholly below an offset.
  static boolean isBelow(SegmentRecord segment, long offset) {
    return segment.state() instanceof SegmentState.Sealed sealed && sealed.endOffset() <= offset;
  }

  private static Refusal conflict(String message) {
    return new Refusal(CONFLICT, message);
  }
}
