package io.floe.consensus.metadata.quorum;

import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Who is admitted to the metadata group, who votes, who inherits the office. Liveness only: Raft's
/// own rules make each answer safe.
///
/// Thread-safety: stateless.
public final class QuorumPolicy {
  /// What a node hears that does not belong to its cluster any more.
  public static final String REMOVED =
      "this node was removed from the cluster; start it with an empty data directory to add it"
          + " again";

  private QuorumPolicy() {}

  /// What a member says to a node that asks to be admitted.
  ///
  /// @param problem empty if nothing is in the way
  /// @param isFatal whether waiting will not help
  /// @param isNew whether it is to be added as an observer
  /// @param former the member that it was with another store, which is gone: the leader decides
  ///   when it is removed, and the asker is new then; null when there is none
  public record Verdict(String problem, boolean isFatal, boolean isNew, @Nullable MemberId former) {
    private static final Verdict KNOWN = new Verdict("", false, false);
    private static final Verdict NEW = new Verdict("", false, true);

    /// Of a node without a former self.
    public Verdict(String problem, boolean isFatal, boolean isNew) {
      this(problem, isFatal, isNew, null);
    }
  }

  /// Somebody who asks.
  ///
  /// @param clusterId the one that its directory belongs to, or null
  /// @param memberAt commit index at which it knows that it was a member; 0 if it never was
  public record Asker(MemberId id, String address, @Nullable String clusterId, long memberAt) {}

  /// The member who is asked.
  ///
  /// @param membership as of `commitIndex`, or later
  public record Asked(
      MemberId id, String address, String clusterId, Membership membership, long commitIndex) {}

  /// Judges an asker.
  ///
  /// @param knownAddress where the asked member reaches the node with the asker's id, or null
  /// @param isKnownAlive whether it heard from that node within moments
  public static Verdict judge(
      Asked asked, Asker asker, @Nullable String knownAddress, boolean isKnownAlive) {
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

  /// What a node is told that finds its lost disk again, too late.
  private static String replaced(NodeId node) {
    return "node "
        + node
        + " belongs to the cluster with another data directory, which took the place of this one:"
        + " start it with that, or with an empty one";
  }

  /// What a node is told whose former self is a member of a group that can change nothing.
  public static String withoutLeader(MemberId former, Membership membership) {
    return "node "
        + former.node()
        + " is a member of the cluster with another store, which is gone, and the metadata group has"
        + " no leader who could replace it: more than half of its voters, nodes "
        + membership.voters().stream().map(MemberId::node).toList()
        + ", must run with the disks that they had. Start those that are down; as long as too many"
        + " of these disks are missing, nothing is changed";
  }

  /// What a node is told that speaks as a member which is alive elsewhere.
  public static String twice(NodeId node, String address) {
    return "node "
        + node
        + " is alive at "
        + address
        + " with the same data directory, or this is a copy of it: stop one of the two; a new node"
        + " starts with an empty directory";
  }

  static String otherCluster(String address, String theirs, String own) {
    return "node at "
        + address
        + " belongs to cluster "
        + theirs
        + ", the data directory to cluster "
        + own;
  }

  /// The member with a node's id, in whatever incarnation, or null.
  public static @Nullable MemberId member(Membership membership, NodeId node) {
    for (MemberId member : membership.members()) {
      if (member.node().equals(node)) {
        return member;
      }
    }
    return null;
  }

  /// Who becomes a voter next: the first that may and whose rack has no voter, else the first that
  /// may. Null for nobody.
  ///
  /// @param mayVote whether an observer was heard from within moments and has nearly all of the log
  /// @param rackOf name of a node's rack; null for one of its own
  public static @Nullable MemberId toPromote(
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

  /// Who takes the office of a leader that leaves: the voter that is furthest. Null for nobody.
  ///
  /// @param match how far a member's log is known to reach
  public static @Nullable MemberId heir(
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
