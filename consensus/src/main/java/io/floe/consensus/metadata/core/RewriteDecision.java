package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_SEGMENT;

import io.floe.consensus.metadata.core.MetadataCommand.BeginRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CancelRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CommitRewrite;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteBegun;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCancelled;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCommitted;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Judges the replacement of neighbouring sealed segments by one new segment, whatever it holds.
public final class RewriteDecision {
  private final MetadataState state;
  private final TopicRecord topic;
  private final PartitionRecord partition;

  RewriteDecision(MetadataState state, TopicRecord topic, PartitionRecord partition) {
    this.state = state;
    this.topic = topic;
    this.partition = partition;
  }

  /// How many registered stores must hold an output before it replaces these inputs (I28).
  ///
  /// The ack quorum shrinks while nodes drain, but sealed segments keep their replicas. An output
  /// therefore also needs as many holders as its best replicated input, up to a majority of the
  /// replication factor.
  public static int holdersRequired(
      MetadataState state, TopicRecord topic, List<SegmentRecord> inputs) {
    int most = 0;
    for (SegmentRecord input : inputs) {
      most = Math.max(most, registered(state, input.holders()).size());
    }
    return Math.max(
        topic.ackQuorum(state.takerCount()), Math.min(most, topic.replicationFactor() / 2 + 1));
  }

  Decision begin(BeginRewrite command) {
    PendingRewrite pending = partition.compaction().pending();
    if (pending != null && !pending.output().equals(command.supersedes())) {
      return refused(CONFLICT, "the rewrite into segment " + pending.output() + " is pending");
    }
    List<SegmentRecord> inputs = inputs(partition, command.first(), command.last());
    if (inputs.isEmpty()) {
      return refused(
          UNKNOWN_SEGMENT,
          "partition "
              + command.partition()
              + " has no segments "
              + command.first()
              + " to "
              + command.last());
    }
    Refusal problem = inputsProblem(inputs);
    if (problem == null) {
      problem = targetsProblem(command, holdersRequired(state, topic, inputs));
    }
    if (problem != null) {
      return new Decision.Refused(problem);
    }
    MetadataEvent begun =
        new RewriteBegun(
            command.partition(),
            new PendingRewrite(
                new SegmentId(state.nextSegmentId()),
                command.first(),
                command.last(),
                command.owner(),
                command.targets()));
    return new Decision.Accepted(
        pending == null
            ? List.of(begun)
            : List.of(new RewriteCancelled(command.partition(), pending), begun));
  }

  Decision cancel(CancelRewrite command) {
    PendingRewrite pending = partition.compaction().pending();
    return new Decision.Accepted(
        pending != null && pending.output().equals(command.output())
            ? List.of(new RewriteCancelled(command.partition(), pending))
            : List.of());
  }

  /// Accepts with a [RewriteCommitted], which the output's object follows if it has one.
  Decision commit(CommitRewrite command) {
    PendingRewrite pending = partition.compaction().pending();
    if (pending == null || !pending.output().equals(command.output())) {
      return refused(
          UNKNOWN_SEGMENT, "no rewrite into segment " + command.output() + " is pending");
    }
    if (!pending.targets().containsAll(command.holders())) {
      return refused(
          CONFLICT,
          "holders " + command.holders() + " are not among the targets " + pending.targets());
    }
    List<SegmentRecord> inputs = inputs(partition, pending.first(), pending.last());
    List<ReplicaId> holders = registered(state, command.holders());
    int required = holdersRequired(state, topic, inputs);
    if (holders.size() < required) {
      return refused(
          CONFLICT,
          "segment "
              + command.output()
              + " has "
              + holders.size()
              + " registered holders, fewer than "
              + required);
    }
    RemoteSegment.Uploaded object = command.object();
    String objectProblem = objectProblem(command, inputs);
    if (objectProblem != null) {
      return refused(CONFLICT, objectProblem);
    }
    SegmentRecord output =
        new SegmentRecord(
            pending.output(),
            inputs.getFirst().epoch(),
            inputs.getFirst().baseOffset(),
            pending.owner(),
            pending.targets(),
            required,
            new SegmentState.Sealed(endOf(inputs.getLast()), command.digest(), holders, false),
            command.ages());
    MetadataEvent swap =
        new RewriteCommitted(
            command.partition(), output, inputs.stream().map(SegmentRecord::id).toList());
    return new Decision.Accepted(
        object == null
            ? List.of(swap)
            : List.of(swap, new TieringEvent.RemoteSet(object.committedAt(state.version() + 1))));
  }

  /// In a tiered topic the uploaded prefix stays whole, so that every restore point has it.
  private @Nullable String objectProblem(CommitRewrite command, List<SegmentRecord> inputs) {
    RemoteSegment.Uploaded object = command.object();
    if (object == null) {
      return topic.isTiered() ? "segment " + command.output() + " has no object" : null;
    }
    return inputs.stream().allMatch(input -> input.remote() instanceof RemoteSegment.Uploaded)
            && object.digest() == command.digest()
            && object.key().segment().equals(command.output())
            && object.key().partition().equals(command.partition())
        ? TieringDecision.keyProblem(state, object.key())
        : "object " + object.key() + " cannot replace those of the inputs";
  }

  /// The segments from `first` to `last`; empty if the chain has no such run.
  static List<SegmentRecord> inputs(PartitionRecord partition, SegmentId first, SegmentId last) {
    int from = partition.indexOf(first);
    int to = partition.indexOf(last);
    return from < 0 || to < from ? List.of() : partition.chain().subList(from, to + 1);
  }

  static long endOf(SegmentRecord sealed) {
    return ((SegmentState.Sealed) sealed.state()).endOffset();
  }

  static @Nullable Refusal inputsProblem(List<SegmentRecord> inputs) {
    long end = inputs.getFirst().baseOffset();
    for (SegmentRecord input : inputs) {
      if (!(input.state() instanceof SegmentState.Sealed sealed)) {
        return new Refusal(CONFLICT, "segment " + input.id() + " is not sealed");
      }
      if (sealed.damaged()) {
        return new Refusal(CONFLICT, "segment " + input.id() + " is damaged");
      }
      if (input.baseOffset() != end) {
        return new Refusal(CONFLICT, "there is a gap before segment " + input.id());
      }
      end = sealed.endOffset();
    }
    return null;
  }

  private @Nullable Refusal targetsProblem(BeginRewrite command, int required) {
    NodeRecord owner = state.node(command.owner().node());
    if (owner == null || !owner.writer().equals(command.owner())) {
      return new Refusal(UNKNOWN_NODE, "owner " + command.owner() + " is not registered");
    }
    List<ReplicaId> targets = command.targets();
    if (!registered(state, targets).equals(targets) || !targets.contains(owner.replica())) {
      return new Refusal(
          UNKNOWN_NODE,
          "targets " + targets + " are not distinct registered stores with the owner's among them");
    }
    return targets.size() >= required && targets.size() <= MetadataLimits.REPLICATION_FACTOR_MAX
        ? null
        : new Refusal(
            CONFLICT,
            "the rewrite has "
                + targets.size()
                + " targets, not "
                + required
                + " to "
                + MetadataLimits.REPLICATION_FACTOR_MAX);
  }

  /// Without repetitions, and without the stores that were wiped or removed.
  private static List<ReplicaId> registered(MetadataState state, List<ReplicaId> replicas) {
    return replicas.stream()
        .distinct()
        .filter(
            replica -> {
              NodeRecord node = state.node(replica.node());
              return node != null && node.replica().equals(replica);
            })
        .toList();
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
