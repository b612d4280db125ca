package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.Draw;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which segments need a seal on failure, and when this node is the one to begin it.
///
/// Every node computes an order of the live nodes for each segment and attempt: the stores that
/// hold it, then the others. The first begins at once, each next one a step later, so that they do
/// not all begin; and as the order is another one for each attempt, sealers that fail do not meet
/// in the same order for ever. Nodes that believe in other live sets have other orders: the
/// conditional command settles that.
///
/// A node that this one alone cannot reach is not down ([#isAgreed]).
///
/// Nothing is triggered that could not be finished, since an OPEN segment whose writer comes back
/// may go on, and a SEALING one may not: the recovery quorum must be live, and enough nodes for a
/// successor.
public final class SealTriggers {
  /// Further in the order than this nobody waits for a turn.
  private static final int TURNS_MAX = 8;

  /// Up to this attempt an unreachable sealer is replaced without a backoff.
  private static final int ATTEMPTS_WITHOUT_BACKOFF = 5;

  private static final int BACKOFF_STALLS_MAX = 4;

  /// A writer that has a quorum without a damaged follower rolls sooner than this, which no client
  /// notices.
  private static final int STALLS_UNTIL_DAMAGE_IS_SEALED = 4;

  private final LivenessView livenessView;
  private final List<NodeRecord> liveNodes;
  private final NodeId self;
  private final Settings settings;
  private final Predicate<SegmentId> isSealing;
  private final Set<SegmentId> damagedHere;
  private final List<SealTrigger> triggers = new ArrayList<>();

  /// The open segments of the plan whose writer is gone.
  private long orphans;

  /// How patient to be.
  ///
  /// @param stepNanos between one turn and the next; a multiple of what a command takes
  /// @param stallNanos how long a writer without its quorum may take; a sealer that seems to live
  ///   may take four times as long, and twice that with each new attempt: it may have a thousand
  ///   segments at once, and every attempt begins from the start
  public record Settings(long stepNanos, long stallNanos) {
    public Settings {
      if (stepNanos < 1 || stallNanos < 1) {
        throw new IllegalArgumentException(
            "steps of " + stepNanos + " ns and stalls of " + stallNanos + " ns must be positive");
      }
    }
  }

  private SealTriggers(
      LivenessView livenessView,
      NodeId self,
      Settings settings,
      Predicate<SegmentId> isSealing,
      Set<SegmentId> damagedHere) {
    this.livenessView = livenessView;
    liveNodes = livenessView.liveNodes();
    this.self = self;
    this.settings = settings;
    this.isSealing = isSealing;
    this.damagedHere = damagedHere;
  }

  /// Plans. O(partitions).
  ///
  /// @param isSealing segments whose seal this node is working on
  /// @param damagedHere unsealed segments whose replica on this node is damaged
  /// @return in partition order
  public static List<SealTrigger> plan(
      LivenessView livenessView,
      NodeId self,
      Settings settings,
      Predicate<SegmentId> isSealing,
      Set<SegmentId> damagedHere) {
    List<PartitionId> candidates = SealCandidates.scan(livenessView, self, damagedHere);
    return plan(candidates, livenessView, self, settings, isSealing, damagedHere);
  }

  /// Plans for the [SealCandidates], in their order.
  static List<SealTrigger> plan(
      Collection<PartitionId> candidates,
      LivenessView livenessView,
      NodeId self,
      Settings settings,
      Predicate<SegmentId> isSealing,
      Set<SegmentId> damagedHere) {
    SealTriggers planner = new SealTriggers(livenessView, self, settings, isSealing, damagedHere);
    SuccessorPlanner successors = new SuccessorPlanner(livenessView);
    Map<TopicId, Boolean> hasSuccessors = new HashMap<>();
    planner.orphans = candidates.stream().filter(planner::isOrphan).count();
    for (PartitionId id : candidates) {
      TopicRecord topic = Objects.requireNonNull(livenessView.metadata().topic(id.topic()));
      SegmentRecord last = topic.partitions().get(id.index()).last();
      if (hasSuccessors.computeIfAbsent(topic.id(), _ -> successors.isPossible(topic))
          && planner.hasRecoveryQuorum(last)) {
        planner.plan(id, last);
      }
    }
    return planner.triggers;
  }

  /// Whether others, too, have lost the node that a due trigger takes for down: a recovery quorum
  /// of the segment's copies. As long as fewer have, it reaches its own quorum and goes on. Without
  /// this the two ends of one broken link would take the segment from each other for as long as
  /// that lasts.
  ///
  /// A node that this one still hears is down for Pekko's failure detector, of which all nodes hear
  /// alike: nobody has to be asked.
  ///
  /// @param heard whom each node hears on the data plane, this one among them; a node that did not
  ///   say is not in it, and does not agree
  public static boolean isAgreed(
      LivenessView livenessView, NodeId self, SealTrigger due, Map<NodeId, Set<NodeId>> heard) {
    PartitionRecord partition = livenessView.metadata().partition(due.partition());
    NodeId lost = partition == null ? null : takenForDown(partition.last(), due.reason());
    if (partition == null || lost == null || heard.getOrDefault(self, Set.of()).contains(lost)) {
      return true;
    }
    int agreed = 0;
    for (ReplicaId replica : partition.last().replicas()) {
      Set<NodeId> heardThere = heard.get(replica.node());
      agreed +=
          livenessView.isGood(replica) && heardThere != null && !heardThere.contains(lost) ? 1 : 0;
    }
    return agreed >= partition.last().recoveryQuorum();
  }

  /// Whether a writer that gets nothing acknowledged is to give its segment up: without the copies
  /// that take nothing too few are left, and there are enough other stores to seal the segment on
  /// and to open the next one. Those may be slow. Else it stays, since an OPEN segment goes on as
  /// soon as one of them takes records again.
  ///
  /// @param idle copies of the partition's last segment that take nothing, though they may live
  public static boolean isQuorumElsewhere(
      LivenessView livenessView, PartitionId id, Collection<ReplicaId> idle) {
    MetadataState metadata = livenessView.metadata();
    TopicRecord topic = metadata.topic(id.topic());
    PartitionRecord partition = metadata.partition(id);
    if (topic == null || partition == null) {
      return false;
    }
    SegmentRecord last = partition.last();
    List<ReplicaId> others = new ArrayList<>(last.replicas());
    others.removeAll(idle);
    // Where the writer's own disk takes nothing, that is for its node to find out.
    boolean isWriterFit =
        others.stream().anyMatch(replica -> replica.node().equals(last.writer().node()));
    long fit =
        livenessView.liveNodes().stream()
            .filter(node -> !idle.contains(node.replica()) && !livenessView.isExcluded(node.id()))
            .count();
    return isWriterFit
        && livenessView.goodOf(others) < last.ackQuorum()
        && livenessView.goodOf(last.replicas()) >= last.recoveryQuorum()
        && fit >= Math.max(last.ackQuorum(), topic.ackQuorum(metadata.takerCount()));
  }

  private static @Nullable NodeId takenForDown(SegmentRecord last, SealTrigger.Reason reason) {
    return switch (reason) {
      case WRITER_UNREACHABLE -> last.writer().node();
      case SEALER_UNREACHABLE ->
          last.state() instanceof SegmentState.Sealing sealing ? sealing.sealer() : null;
      case WRITER_RESTARTED, QUORUM_UNREACHABLE, REPLICA_DAMAGED, SEAL_FORGOTTEN, SEALER_SLOW ->
          null;
    };
  }

  /// The commands that begin seals, at most 1,000 segments in each.
  public static List<BeginSeals> commands(NodeId sealer, List<SealTrigger> due) {
    List<BeginSeals> commands = new ArrayList<>();
    for (int from = 0; from < due.size(); from += MetadataLimits.SEAL_ITEMS_MAX) {
      int to = Math.min(due.size(), from + MetadataLimits.SEAL_ITEMS_MAX);
      commands.add(
          new BeginSeals(sealer, due.subList(from, to).stream().map(SealTrigger::item).toList()));
    }
    return commands;
  }

  private boolean isOrphan(PartitionId id) {
    SegmentRecord last = Objects.requireNonNull(livenessView.metadata().partition(id)).last();
    return last.state() instanceof SegmentState.Open
        && !(livenessView.isWriterRegistered(last) && livenessView.isLive(last.writer().node()));
  }

  /// Of registered stores that are live.
  private boolean hasRecoveryQuorum(SegmentRecord segment) {
    return livenessView.goodOf(segment.replicas()) >= segment.recoveryQuorum();
  }

  private void plan(PartitionId id, SegmentRecord last) {
    switch (last.state()) {
      case SegmentState.Open _ -> open(id, last);
      case SegmentState.Sealing sealing -> sealing(id, last, sealing);
      case SegmentState.Sealed _ -> {}
    }
  }

  /// A new reason to seal an open segment must also make it one of the [SealCandidates].
  private void open(PartitionId id, SegmentRecord last) {
    NodeId writer = last.writer().node();
    if (!livenessView.isWriterRegistered(last)) {
      if (!isSealedByItsOwnNode(last)) {
        inTurn(id, last, 0, SealTrigger.Reason.WRITER_RESTARTED, 0, null);
      }
    } else if (!livenessView.isLive(writer)) {
      inTurn(id, last, 0, SealTrigger.Reason.WRITER_UNREACHABLE, 0, null);
    } else if (livenessView.goodOf(last.replicas()) < last.ackQuorum() && writer.equals(self)) {
      // Only the writer itself: whoever else sees too few of its replicas may be the one cut off.
      add(id, last, 0, SealTrigger.Reason.QUORUM_UNREACHABLE, settings.stallNanos());
    } else if (damagedHere.contains(last.id())
        && livenessView.metadata().featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS)) {
      // The writer cannot tell damage from a full disk, so without a spare node it waits for ever.
      boolean hasQuorumWithout = livenessView.goodOf(last.replicas()) > last.ackQuorum();
      long delayNanos =
          hasQuorumWithout ? STALLS_UNTIL_DAMAGE_IS_SEALED * settings.stallNanos() : 0;
      add(id, last, 0, SealTrigger.Reason.REPLICA_DAMAGED, delayNanos);
    }
  }

  /// The only copy's node seals it itself, when it starts, at the end that its store recovered.
  private boolean isSealedByItsOwnNode(SegmentRecord last) {
    return last.replicas().size() == 1
        && last.replicas().getFirst().node().equals(last.writer().node())
        && livenessView.isRegistered(last.replicas().getFirst());
  }

  private void sealing(PartitionId id, SegmentRecord last, SegmentState.Sealing sealing) {
    if (sealing.sealer().equals(self)) {
      if (!isSealing.test(last.id())) {
        add(id, last, sealing.attempt(), SealTrigger.Reason.SEAL_FORGOTTEN, 0);
      }
    } else if (livenessView.isLive(sealing.sealer())) {
      inTurn(
          id,
          last,
          sealing.attempt(),
          SealTrigger.Reason.SEALER_SLOW,
          (4 * settings.stallNanos()) << Math.min(sealing.attempt() - 1, 4),
          sealing.sealer());
    } else {
      // Where one replica is a recovery quorum, two nodes that reach the metadata but not each
      // other need nobody's agreement. Without a backoff each would replace the other before it
      // finishes.
      int stalls = Math.clamp(sealing.attempt() - ATTEMPTS_WITHOUT_BACKOFF, 0, BACKOFF_STALLS_MAX);
      inTurn(
          id,
          last,
          sealing.attempt(),
          SealTrigger.Reason.SEALER_UNREACHABLE,
          stalls * settings.stallNanos(),
          sealing.sealer());
    }
  }

  private void inTurn(
      PartitionId id,
      SegmentRecord last,
      long attempt,
      SealTrigger.Reason reason,
      long delayNanos,
      @Nullable NodeId except) {
    int turn = turn(last, attempt, except);
    if (turn < TURNS_MAX) {
      long jitter =
          turn == 0
              ? 0
              : Draw.of(last.id().value() ^ attempt, turn) % (settings.stepNanos() / 4 + 1);
      // With many seals a node's first entry takes longer than a step, and the next node would
      // begin them all again. A sealer that has failed is replaced without that allowance.
      long steps = attempt == 0 ? 1 + orphans / MetadataLimits.SEALS_PER_ENTRY : 1;
      add(id, last, attempt, reason, delayNanos + turn * steps * settings.stepNanos() + jitter);
    }
  }

  /// This node's place in the order, or [#TURNS_MAX] if it has no turn. It counts the nodes that
  /// come first: sorting a large cluster for each segment would delay the failover.
  private int turn(SegmentRecord last, long attempt, @Nullable NodeId except) {
    NodeRecord own = livenessView.metadata().node(self);
    if (own == null || !livenessView.isLive(self) || self.equals(except)) {
      return TURNS_MAX;
    }
    Comparator<NodeRecord> order =
        Comparator.<NodeRecord, Boolean>comparing(node -> !holds(last, node))
            .thenComparingLong(node -> Draw.of(last.id().value() * 31 + attempt, node.id().value()))
            .thenComparing(NodeRecord::id);
    int turn = 0;
    for (int i = 0; i < liveNodes.size() && turn < TURNS_MAX; i++) {
      NodeRecord node = liveNodes.get(i);
      if (!node.id().equals(except) && order.compare(node, own) < 0) {
        turn++;
      }
    }
    return turn;
  }

  private static boolean holds(SegmentRecord segment, NodeRecord node) {
    for (ReplicaId replica : segment.replicas()) {
      if (replica.equals(node.replica())) {
        return true;
      }
    }
    return false;
  }

  private void add(
      PartitionId id,
      SegmentRecord last,
      long attempt,
      SealTrigger.Reason reason,
      long delayNanos) {
    triggers.add(new SealTrigger(id, last.id(), attempt, reason, delayNanos));
  }
}
