package io.floe.api.group;

import io.floe.api.Caller;
import io.floe.model.PartitionId;
import io.floe.model.transaction.ProducerIdentity;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The cluster's consumer groups, from any of its nodes: the same groups that Kafka's clients see.
/// A native member and a Kafka consumer can share one.
///
/// Each group has a *coordinator*: the node that writes the group's partition of the internal topic
/// `__consumer_offsets`. A call goes to it, wherever it is, and is answered once what it changed is
/// on the ack quorum's disks. Nothing here keeps state between calls: whoever calls keeps its
/// member id, its epoch and its assignment.
///
/// **Order.** Two commits of one caller that are in flight at once may arrive in any order. Wait
/// for the answer of the first, or the older offsets may win.
///
/// Thread-safety: any thread; nothing blocks. Stages complete on a thread of the log, which must
/// not be blocked either.
///
/// Errors: a stage completes exceptionally only with a [GroupException], whose
/// [GroupException#error()] says what to do, or with `AccessDeniedException` if the caller lacks a
/// right to the group or to one of the topics. Every call is answered within
/// [#CALL_TIMEOUT_SECONDS].
public interface Groups {
  /// After so long a call fails with [GroupError#COORDINATOR_UNAVAILABLE].
  int CALL_TIMEOUT_SECONDS = 15;

  /// For a node that has no groups: refuses everything.
  Groups NONE = new NoGroups();

  /// Commits offsets; the partitions are committed together.
  ///
  /// With a member ([OffsetCommit#member()]) the commit is refused when the member is not in the
  /// group ([GroupError#UNKNOWN_MEMBER]), or has an older epoch than the group has given it and one
  /// of the partitions not since then ([GroupError#STALE_EPOCH]): beat first, then commit again
  /// what is still assigned. Without one it is refused while the group has members
  /// ([GroupError#UNKNOWN_MEMBER]): only groups that nobody joined can be used as a plain store of
  /// offsets.
  ///
  /// When the outcome is unknown the stage fails with [GroupError#COORDINATOR_UNAVAILABLE], and the
  /// same commit may be sent again.
  CompletionStage<CommitResult> commit(Caller caller, OffsetCommit commit);

  /// Commits offsets inside the producer's transaction, to which this adds the group (KIP-890).
  /// They take effect when it commits. The member is checked as in [#commit], so a member that has
  /// lost its partitions cannot commit (KIP-447). Also fails with `TransactionException`.
  CompletionStage<CommitResult> commitInTransaction(
      Caller caller, String transactionalId, ProducerIdentity producer, OffsetCommit commit);

  /// What was committed last. Partitions without a committed offset are not in the answer. Never
  /// older than any commit that was acknowledged before the call, by whichever node. While an open
  /// transaction holds an offset for one of the partitions, it fails with the retriable
  /// [GroupError#COORDINATOR_UNAVAILABLE].
  CompletionStage<Map<GroupPartition, CommittedOffset>> committed(Caller caller, OffsetQuery query);

  /// Joins a group, stays in it, or leaves it, in the shape of KIP-848: one kind of call, repeated
  /// every [Membership#heartbeatIntervalMillis()].
  ///
  /// - Join: epoch 0 and a member id that the caller draws (a random UUID) and keeps for its life.
  /// - Beat: the epoch of the last answer, and what the member holds now when that changed. After a
  ///   call that failed: all that a join says, and what it holds. The lost answer may have had an
  ///   assignment, which is repeated only for that.
  /// - Leave: [GroupHeartbeat#leave]. A static member (with an instance id) may leave for a while:
  ///   [GroupHeartbeat#leaveForAWhile].
  ///
  /// The answer's assignment, when there is one, is the target: give up (commit, then stop reading)
  /// what is not in it, then say so in the next beat, and begin with what is new in it. The
  /// coordinator gives a partition to another member only once its owner said that it let go, or
  /// was silent for the session timeout.
  ///
  /// [GroupError#FENCED_EPOCH] and [GroupError#UNKNOWN_MEMBER]: the member is out; it stops reading
  /// at once and joins anew with epoch 0. What it had not committed may be read again by others.
  CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat);

  /// The committed offsets in a partition of the offsets topic, or the states in one of the share
  /// groups' topic, as an `OffsetsExport`. Fails unless this process is its coordinator. Only the
  /// node itself calls this, for a restore point.
  default CompletionStage<byte[]> exportOffsets(PartitionId partition) {
    return NoGroups.refused();
  }

  /// Commits offsets that a mirror has read from its source. Only the node itself calls this.
  ///
  /// A partition with an offset that was committed here is left alone, and is in the result with
  /// [GroupError#INVALID_REQUEST]. Fails with [GroupError#UNKNOWN_MEMBER] while the group has
  /// members, and with a retriable error unless the coordinator knows the mirror at this version.
  ///
  /// @param offsets without a member, and only of the mirror's unpromoted topics
  default CompletionStage<CommitResult> commitMirrored(
      String mirror, long version, OffsetCommit offsets) {
    return NoGroups.refused();
  }

  /// The cluster's share groups.
  default ShareGroups shareGroups() {
    return ShareGroups.NONE;
  }

  /// The administration of this node's groups. Null unless a coordinator runs in this process.
  default @Nullable GroupAdmin admin() {
    return null;
  }

  /// Refuses everything.
  final class NoGroups implements Groups {
    private NoGroups() {}

    private static <T> CompletionStage<T> refused() {
      return CompletableFuture.failedStage(
          new GroupException(
              GroupError.NO_COORDINATOR,
              "no group coordinator in this node: add floe-gateway to the class path"));
    }

    @Override
    public CompletionStage<CommitResult> commit(Caller caller, OffsetCommit commit) {
      return refused();
    }

    @Override
    public CompletionStage<CommitResult> commitInTransaction(
        Caller caller, String transactionalId, ProducerIdentity producer, OffsetCommit commit) {
      return refused();
    }

    @Override
    public CompletionStage<Map<GroupPartition, CommittedOffset>> committed(
        Caller caller, OffsetQuery query) {
      return refused();
    }

    @Override
    public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
      return refused();
    }
  }
}
