package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_SEGMENT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Judges the items of a [BeginSeals], each by itself.
final class BeginSealDecision {
  private BeginSealDecision() {}

  static Decision decide(MetadataState state, BeginSeals command) {
    if (state.node(command.sealer()) == null) {
      return new Decision.Refused(
          new Refusal(UNKNOWN_NODE, "sealer " + command.sealer() + " is not registered"));
    }
    int count = command.items().size();
    if (count < 1 || count > MetadataLimits.SEAL_ITEMS_MAX) {
      return new Decision.Refused(
          new Refusal(
              LIMIT_REACHED,
              "a seal of " + count + " segments is not 1 to " + MetadataLimits.SEAL_ITEMS_MAX));
    }
    List<MetadataEvent.SealBegun> begun = new ArrayList<>(count);
    List<MetadataEvent.SealRefused> refused = new ArrayList<>();
    TreeSet<PartitionId> seen = new TreeSet<>();
    for (BeginSealItem item : command.items()) {
      Refusal problem = problem(state, item);
      if (problem == null && !seen.add(item.partition())) {
        problem = new Refusal(CONFLICT, "partition " + item.partition() + " is named twice");
      }
      if (problem == null) {
        begun.add(
            new MetadataEvent.SealBegun(
                item.partition(), item.segment(), item.expectedAttempt() + 1));
      } else {
        refused.add(new MetadataEvent.SealRefused(item.partition(), item.segment(), problem));
      }
    }
    return begun.isEmpty()
        ? new Decision.Refused(refused.getFirst().refusal())
        : new Decision.Accepted(
            List.of(new MetadataEvent.SegmentSealsBegun(command.sealer(), begun, refused)));
  }

  private static @Nullable Refusal problem(MetadataState state, BeginSealItem item) {
    PartitionRecord partition = state.partition(item.partition());
    if (partition == null) {
      return new Refusal(UNKNOWN_TOPIC, "partition " + item.partition() + " does not exist");
    }
    SegmentRecord last = partition.last();
    if (!last.id().equals(item.segment())) {
      return new Refusal(
          UNKNOWN_SEGMENT,
          "segment " + item.segment() + " is not the last of partition " + item.partition());
    }
    long attempt = last.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
    return attempt == item.expectedAttempt()
        ? null
        : new Refusal(
            CONFLICT,
            "segment "
                + last.id()
                + " is at attempt "
                + attempt
                + ", not at "
                + item.expectedAttempt());
  }
}
