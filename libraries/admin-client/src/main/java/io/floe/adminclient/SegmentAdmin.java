package io.floe.adminclient;

import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.VerificationReport;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.model.NodeId;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.OffsetGaps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists, verifies, moves and force-seals segments.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class SegmentAdmin {
  private final TunnelClient tunnel;

  SegmentAdmin(TunnelClient tunnel) {
    this.tunnel = tunnel;
  }

  public TopicSegments list(String topic) {
    try {
      return list(AdminConfigs.CHAIN_OF, topic);
    } catch (RemoteException e) {
      if (!TunnelClient.mayBeUnknownReport(e)) {
        throw e;
      }
      return list(AdminConfigs.SEGMENTS_OF, topic);
    }
  }

  /// The gaps of each partition that has any. Empty for a server that lists no segments, such as
  /// Kafka, and for a topic that has been deleted.
  public Map<Integer, OffsetGaps> gaps(String topic) {
    try {
      return list(AdminConfigs.SEGMENTS_OF, topic).gaps().stream()
          .collect(
              Collectors.groupingBy(
                  TopicSegments.Gap::partition,
                  Collectors.mapping(
                      gap -> new ForcedGap(gap.segment(), gap.fromOffset(), gap.toOffset(), ""),
                      Collectors.collectingAndThen(Collectors.toList(), OffsetGaps::new))));
    } catch (RemoteException e) {
      // Kafka checks the right to the report's name first.
      if (TunnelClient.mayBeUnknownReport(e) || e.kind() == RemoteException.Kind.DENIED) {
        return Map.of();
      }
      throw e;
    }
  }

  private TopicSegments list(String report, String topic) {
    return tunnel.report(
        "list the segments of topic " + topic,
        report + topic,
        text -> ReportCodec.decodeSegments(topic, text));
  }

  /// The moves that would spread leaders and open replicas evenly.
  public List<PlannedMove> planRebalance() {
    return tunnel.report("plan a rebalance", AdminConfigs.REBALANCE, ReportCodec::decodeMoves);
  }

  /// Asks the writer of a segment to make a move; returns before it is done.
  public void move(NodeId writer, PlannedMove move) {
    NodeOperation roll =
        move.movesReplica()
            ? new NodeOperation.Move(
                move.partition(), move.segment(), writer, move.from(), move.to())
            : new NodeOperation.Move(move.partition(), move.segment(), move.to(), null, null);
    tunnel.operate("move " + move.partition(), writer.value(), roll);
  }

  /// Makes a node start to verify its sealed replicas.
  ///
  /// @param token names the run: 1 to 36 letters, digits and `-`
  /// @param topic null for all topics
  public void verify(int node, String token, @Nullable String topic) {
    tunnel.operate(
        "verify the replicas of node " + node, node, new NodeOperation.Verify(token, topic));
  }

  /// The progress of a run; null if the node does not know the token, as after a restart.
  public @Nullable VerificationReport verification(int node, String token) {
    return tunnel.verification("ask node " + node + " what it verified", node, token);
  }

  /// Makes a node seal a partition's open segment without its recovery quorum; returns before it is
  /// done.
  public void forceSeal(int node, PartitionName partition, String reason) {
    tunnel.operate(
        "seal " + partition + " by force", node, new NodeOperation.ForceSeal(partition, reason));
  }

  /// Removes the sealed segments that only lost nodes or stores had; returns when it is done.
  ///
  /// @param node any node, which carries it out
  /// @param lost nodes that will not return; stores that are known to be lost always count
  public void giveUp(int node, PartitionName partition, Set<NodeId> lost, String reason) {
    tunnel.operate(
        "give up segments of " + partition,
        node,
        new NodeOperation.GiveUp(partition, List.copyOf(lost), reason));
  }
}
