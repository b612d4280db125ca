package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.MetadataBackup;
import io.floe.api.admin.UpgradeStatus;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.api.admin.tunnel.ReportCodec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Describes and changes the nodes of a cluster and its metadata quorum.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class ClusterAdmin {
  /// Ten seconds in all, which outlasts the election of a leader.
  private static final int BACKUP_ATTEMPTS = 20;

  private static final Duration BACKUP_PAUSE = Duration.ofMillis(500);

  private final Admin admin;
  private final TunnelClient tunnel;

  ClusterAdmin(Admin admin, TunnelClient tunnel) {
    this.admin = admin;
    this.tunnel = tunnel;
  }

  /// How many nodes the connected node considers live.
  public int liveNodeCount() {
    return RemoteFailures.await("list the nodes", admin.describeCluster().nodes()).size();
  }

  /// The cluster as its leader sees it, or, when there is none, as the connected node does.
  public ClusterDescription describe() {
    String action = "describe the cluster";
    DescribeClusterResult cluster = admin.describeCluster();
    Map<Integer, String> addresses = new HashMap<>();
    for (Node node : RemoteFailures.await(action, cluster.nodes())) {
      addresses.put(node.id(), new HostPort(node.host(), node.port()).toString());
    }
    String clusterId = RemoteFailures.await(action, cluster.clusterId());
    QuorumInfo quorum = RemoteFailures.await(action, admin.describeMetadataQuorum().quorumInfo());
    TreeMap<Integer, ClusterDescription.ClusterNode> nodes = new TreeMap<>();
    for (QuorumInfo.ReplicaState voter : quorum.voters()) {
      nodes.put(voter.replicaId(), clusterNode(voter, true, addresses, quorum));
    }
    for (QuorumInfo.ReplicaState observer : quorum.observers()) {
      nodes.put(observer.replicaId(), clusterNode(observer, false, addresses, quorum));
    }
    return new ClusterDescription(
        clusterId,
        quorum.leaderId(),
        quorum.leaderEpoch(),
        quorum.highWatermark(),
        List.copyOf(nodes.values()));
  }

  private static ClusterDescription.ClusterNode clusterNode(
      QuorumInfo.ReplicaState state,
      boolean isVoter,
      Map<Integer, String> addresses,
      QuorumInfo quorum) {
    QuorumInfo.Node node = quorum.nodes().get(state.replicaId());
    List<RaftVoterEndpoint> endpoints = node == null ? List.of() : node.endpoints();
    return new ClusterDescription.ClusterNode(
        state.replicaId(),
        isVoter,
        addresses.getOrDefault(state.replicaId(), ""),
        Math.max(-1, state.logEndOffset() - 1),
        endpoints.stream()
            .map(each -> each.listener() + "://" + new HostPort(each.host(), each.port()))
            .toList());
  }

  /// Makes an observer of the metadata quorum a voter.
  public void addVoter(int node) {
    RemoteFailures.await(
        "add voter " + node,
        admin
            .addRaftVoter(
                node, Uuid.ZERO_UUID, Set.of(new RaftVoterEndpoint("CLUSTER", "0.0.0.0", 1)))
            .all());
  }

  /// Removes a node from the cluster permanently.
  public void removeNode(int node) {
    RemoteFailures.await("remove node " + node, admin.unregisterBroker(node).all());
  }

  /// Makes a voter the leader of the metadata quorum.
  public void transferLeadership(int node) {
    RemoteFailures.await(
        "transfer the leadership to node " + node,
        admin
            .alterPartitionReassignments(
                Map.of(
                    new TopicPartition("__cluster_metadata", 0),
                    Optional.of(new NewPartitionReassignment(List.of(node)))))
            .all());
  }

  /// Starts or stops moving all leaders and replicas off a node.
  public void setDraining(int node, boolean isDraining) {
    tunnel.setDraining(
        (isDraining ? "drain node " : "stop draining node ") + node, node, isDraining);
  }

  /// The feature level and what each node supports, as a node of the newest release sees it.
  public UpgradeStatus upgradeStatus() {
    return newestNode("read the upgrade status").status();
  }

  /// Raises the feature level, for good.
  public void finalizeUpgrade(int level) {
    String action = "finalize feature level " + level;
    int node = newestNode(action).node();
    try {
      tunnel.operate(action, node, new NodeOperation.FinalizeUpgrade(level));
    } catch (RemoteException e) {
      if (e.kind() == RemoteException.Kind.INVALID) {
        // The state of the cluster is in the way; the request may succeed later.
        throw new RemoteException(String.valueOf(e.getMessage()), RemoteException.Kind.FAILED, e);
      }
      throw new RemoteException(
          e.getMessage()
              + " (the level may still rise: repeat the command, and do not roll back a node)",
          e.kind(),
          e);
    }
  }

  private record Reported(int node, UpgradeStatus status) {}

  /// Asks the live nodes in turn, until one supports as much as any node that it has heard from.
  private Reported newestNode(String action) {
    Reported newest = null;
    for (Node node : RemoteFailures.await(action, admin.describeCluster().nodes())) {
      UpgradeStatus status = tunnel.upgradeStatus(action, node.id());
      if (status != null) {
        newest = new Reported(node.id(), status);
        if (status.nodes().stream().allMatch(n -> n.highestLevel() <= status.targetLevel())) {
          break;
        }
      }
    }
    if (newest == null) {
      throw new RemoteException(
          action
              + ": every live node runs a release that supports only feature level 1: upgrade the"
              + " nodes first",
          RemoteException.Kind.UNSUPPORTED);
    }
    return newest;
  }

  /// What is wrong with the cluster and what is safe to do, as the connected node sees it.
  public ClusterHealth health() {
    return tunnel.report("diagnose the cluster", AdminConfigs.DOCTOR, ReportCodec::decodeHealth);
  }

  /// Copies the metadata, with every change that completed before the call.
  public MetadataBackup backupMetadata() {
    String action = "back up the metadata";
    for (int attempt = 0; attempt < BACKUP_ATTEMPTS; attempt++) {
      try {
        Optional<MetadataBackup> backup =
            tunnel.report(action, AdminConfigs.BACKUP, ReportCodec::decodeBackup);
        if (backup.isPresent()) {
          return backup.get();
        }
        Thread.sleep(BACKUP_PAUSE);
      } catch (RemoteException e) {
        throw e.kind() == Kind.UNKNOWN_TOPIC
            ? new RemoteException(
                action + ": the node that answered runs a release without backups",
                Kind.UNSUPPORTED,
                e)
            : e;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new RemoteException(action + ": interrupted", Kind.INTERRUPTED, e);
      }
    }
    throw new RemoteException(
        action + ": the metadata quorum has no leader; 'floe doctor' says why", Kind.TIMEOUT);
  }
}
