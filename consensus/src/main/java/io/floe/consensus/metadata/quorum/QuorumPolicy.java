package io.floe.consensus.metadata.quorum;

import io.floe.consensus.metadata.core.ClusterId;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Chooses whom the metadata quorum admits, promotes and transfers leadership to. These choices
/// affect only liveness: Raft's own rules make each of them safe.
///
/// Thread-safety: stateless.
final class QuorumPolicy {
  static final String REMOVED =
      "this node was removed from the cluster; start it with an empty data directory to add it"
          + " again";

  private QuorumPolicy() {}

  /// A member's judgement of a probe.
  ///
  /// @param problem why the sender cannot be admitted, or empty
  /// @param isFatal whether waiting will not help
  /// @param isNew whether the sender is to be added as an observer
  /// @param previous the sender's previous incarnation, which the leader must remove first, or null
  record Verdict(String problem, boolean isFatal, boolean isNew, @Nullable MemberId previous) {
    private static final Verdict KNOWN = new Verdict("", false, false);
    private static final Verdict NEW = new Verdict("", false, true);

    Verdict(String problem, boolean isFatal, boolean isNew) {
      this(problem, isFatal, isNew, null);
    }
  }

  /// The sender of a probe.
  ///
  /// @param clusterId the one that its directory belongs to, or null
  /// @param memberAt commit index at which it knows that it was a member; 0 if it never was
  record Asker(MemberId id, String address, @Nullable String clusterId, long memberAt) {}

  /// The member that received the probe.
  ///
  /// @param membership as of `commitIndex`, or later
  record Asked(
      MemberId id, String address, String clusterId, Membership membership, long commitIndex) {}

  /// Judges a probe.
  ///
  /// @param knownAddress where the asked member reaches the node with the asker's id, or null
  /// @param isKnownAlive whether it heard from that node recently
  static Verdict judge(
      Asked asked, Asker asker, @Nullable String knownAddress, boolean isKnownAlive) {
    if (ClusterId.succeeds(asked.clusterId(), asker.clusterId())) {
      // A node that has never been a member may have nothing yet, and then follows by itself.
      return new Verdict(recovered(asked.clusterId()), asker.memberAt() > 0, false);
    }
    if (asker.clusterId() != null && !asked.clusterId().equals(asker.clusterId())) {
      return new Verdict(
          otherCluster(asked.address(), asked.clusterId(), asker.clusterId()), true, false);
    }
    MemberId known = member(asked.membership(), asker.id().node());
    if (asker.id().equals(known)) {
      return Verdict.KNOWN;
    }
    if (asker.memberAt() > 0) {
      // Was removed, unless this log is the older one.
      return asker.memberAt() <= asked.commitIndex()
          ? new Verdict(known == null ? REMOVED : replaced(known.node()), true, false)
          : Verdict.KNOWN;
    }
    if (known == null) {
      return Verdict.NEW;
    }
    String at = known.equals(asked.id()) ? asked.address() : knownAddress;
    boolean isAlive =
        known.equals(asked.id()) || (at != null && !at.equals(asker.address()) && isKnownAlive);
    return isAlive
        ? new Verdict(
            "node id "
                + known.node()
                + " is in use by a live node at "
                + at
                + ": choose another by --node-id",
            true,
            false)
        : new Verdict("", false, false, known);
  }

  /// The error for a node that starts with a disk that has since been replaced.
  private static String replaced(NodeId node) {
    return "node "
        + node
        + " belongs to the cluster with another data directory, which took the place of this one:"
        + " start it with that, or with an empty one";
  }

  /// The reason to wait for a wiped node whose previous incarnation no leader can remove.
  static String withoutLeader(MemberId previous, Membership membership) {
    return "node "
        + previous.node()
        + " is a member of the cluster with another store, which is gone, and the metadata quorum has"
        + " no leader that could replace it: more than half of its voters, nodes "
        + membership.voters().stream().map(MemberId::node).toList()
        + ", must run with the disks that they had. Start those that are down; as long as too many"
        + " of these disks are missing, nothing is changed. If they are lost for good, see 'floe cluster"
        + " recover --help'";
  }

  /// The error for a process that has the identity of a live member.
  static String duplicate(NodeId node, String address) {
    return "node "
        + node
        + " is alive at "
        + address
        + " with the same data directory, or this is a copy of it: stop one of the two; a new node"
        + " starts with an empty directory";
  }

  /// The error for a node whose release does not support the cluster's feature level.
  static String unsupported(int level, LevelRange levels) {
    return "the cluster is at feature level "
        + level
        + ", but this release of Floe supports only "
        + levels
        + (level > levels.highest()
            ? ": start this node with a newer release"
            : ": finalize the cluster's previous upgrade before you install this release");
  }

  /// The error for a node whose data directory took no part in its cluster's recovery.
  static String recovered(String clusterId) {
    return "the cluster was recovered as cluster "
        + clusterId
        + " without this data directory, which can no longer be used and is left as it is: move it"
        + " away, and start this node with an empty one";
  }

  static String otherCluster(String address, String theirs, String own) {
    return "node at "
        + address
        + " belongs to cluster "
        + theirs
        + ", the data directory to cluster "
        + own;
  }

  static boolean isOnlyVoter(Membership membership, MemberId member) {
    return membership.voters().equals(List.of(member));
  }

  /// The member with a node's id, in whatever incarnation, or null.
  static @Nullable MemberId member(Membership membership, NodeId node) {
    for (MemberId member : membership.members()) {
      if (member.node().equals(node)) {
        return member;
      }
    }
    return null;
  }

  /// The observer to promote next, or null. An observer in a rack without a voter is preferred.
  ///
  /// @param mayVote whether an observer was heard from recently and has nearly all of the log
  /// @param rackOf name of a node's rack; null for one of its own
  static @Nullable MemberId toPromote(
      Membership membership,
      int votersMax,
      Predicate<MemberId> mayVote,
      Function<NodeId, @Nullable String> rackOf) {
    if (membership.voters().size() >= votersMax) {
      return null;
    }
    Set<@Nullable String> taken = new HashSet<>();
    for (MemberId voter : membership.voters()) {
      taken.add(rackOf.apply(voter.node()));
    }
    MemberId first = null;
    for (MemberId observer : membership.observers()) {
      if (mayVote.test(observer)) {
        String rack = rackOf.apply(observer.node());
        if (rack == null || !taken.contains(rack)) {
          return observer;
        }
        first = first == null ? observer : first;
      }
    }
    return first;
  }

  /// The live voter with the longest log, to take over from `leader`, or null.
  ///
  /// @param match how far a member's log is known to reach
  static @Nullable MemberId successor(
      Membership membership,
      MemberId leader,
      ToLongFunction<MemberId> match,
      Predicate<NodeId> isHeard) {
    MemberId best = null;
    for (MemberId voter : membership.voters()) {
      if (!voter.equals(leader)
          && isHeard.test(voter.node())
          && (best == null || match.applyAsLong(voter) > match.applyAsLong(best))) {
        best = voter;
      }
    }
    return best;
  }
}
