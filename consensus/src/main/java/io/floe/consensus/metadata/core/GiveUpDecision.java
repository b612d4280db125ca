package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_SEGMENT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;

/// Judges a [GiveUpSegments].
final class GiveUpDecision {
  private GiveUpDecision() {}

  static Decision decide(MetadataState state, GiveUpSegments command) {
    PartitionRecord partition = state.partition(command.partition());
    if (partition == null) {
      return new Decision.Refused(
          new Refusal(UNKNOWN_TOPIC, "partition " + command.partition() + " does not exist"));
    }
    int first = partition.indexOf(command.first());
    int last = partition.indexOf(command.last());
    if (first < 0 || last < first) {
      return new Decision.Refused(
          new Refusal(
              UNKNOWN_SEGMENT,
              "partition "
                  + command.partition()
                  + " has no segments "
                  + command.first()
                  + " to "
                  + command.last()));
    }
    PVector<SegmentRecord> chain = partition.chain();
    Refusal problem = SealDecision.gapProblem(command.partition(), partition, command.reason());
    for (int i = first; i <= last && problem == null; i++) {
      problem = problem(chain.get(i), command);
      if (problem == null && i > first && !isNext(chain.get(i - 1), chain.get(i))) {
        problem = new Refusal(CONFLICT, "there is a gap before segment " + chain.get(i).id());
      }
    }
    return problem != null || !(chain.get(last).state() instanceof SegmentState.Sealed sealed)
        ? new Decision.Refused(
            problem == null ? new Refusal(CONFLICT, "the last segment is not sealed") : problem)
        : new Decision.Accepted(
            List.of(
                new MetadataEvent.SegmentsGivenUp(
                    command.partition(),
                    command.first(),
                    new ForcedGap(
                        command.last(),
                        chain.get(first).baseOffset(),
                        sealed.endOffset(),
                        command.reason()))));
  }

  /// Gaps never overlap: none may lie within what is given up.
  private static boolean isNext(SegmentRecord before, SegmentRecord segment) {
    return before.state() instanceof SegmentState.Sealed sealed
        && sealed.endOffset() == segment.baseOffset();
  }

  /// A copy that the proposer did not know of may be a good one.
  private static @Nullable Refusal problem(SegmentRecord segment, GiveUpSegments command) {
    if (segment.isSealed() && !segment.sealed().isLostWithReplicas()) {
      return new Refusal(CONFLICT, "segment " + segment.id() + " is in the object store");
    }
    return segment.state() instanceof SegmentState.Sealed sealed
            && command.lost().containsAll(sealed.replicas())
        ? null
        : new Refusal(
            CONFLICT,
            "segment "
                + segment.id()
                + " is "
                + segment.state()
                + ", not sealed with copies on "
                + command.lost()
                + " alone");
  }
}
