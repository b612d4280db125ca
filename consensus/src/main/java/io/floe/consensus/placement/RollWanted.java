package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;

/// An open segment whose successor would have better places. Its writer rolls it when it can.
///
/// @param writer node that writes it, who is to act
/// @param liveCopies replicas that can be asked now; the fewer the more urgent
/// @param why what the successor would have better
public record RollWanted(
    PartitionId partition, SegmentId segment, NodeId writer, int liveCopies, Why why) {

  /// What is not as the topic wishes.
  public enum Why {
    /// A replica is dead and there is another node, or the replica set is smaller than it could be.
    MORE_COPIES,
    /// One of the replicas is on a node that drains, and there are others.
    DRAINING,
    /// The replicas are in fewer racks than they could be.
    RACKS,
    /// The topic's ack quorum is not the segment's, as after a change of a setting or of the number
    /// of nodes.
    ACK_QUORUM,
    /// The replica set is larger than the topic wishes, since it wishes fewer copies now.
    FEWER_COPIES,
    /// A preferred node could take a replica, or could take over from a writer that is not
    /// preferred or that an operator asked to move.
    ASSIGNMENT,
    /// The writer could hand over to a node that is earlier in the assignment. This can wait until
    /// no node has failed or returned for a while.
    PREFERRED_LEADER
  }
}
