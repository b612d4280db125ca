package io.floe.consensus.recovery;

import java.util.List;
import java.util.Map;
import io.floe.consensus.raft.core.MemberId;
import io.floe.model.NodeId;
import org.jspecify.annotations.Nullable;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.SegmentId;
import java.util.TreeMap;

/// What the data directory of a stopped node holds.
///
/// @param clusterId null for a directory that never belonged to a cluster
/// @param log null if the metadata log is empty or cannot be read
/// @param logProblem why the log cannot be read, or empty
/// @param isVerified whether the sealed replicas were read and checked
/// @param replicas in id order
/// @param unidentified replicas whose partition and offsets cannot be read
public record Inventory(
    ReplicaId store,
    @Nullable String clusterId,
    @Nullable MetadataCopy log,
    String logProblem,
    boolean isVerified,
    List<HeldReplica> replicas,
    List<SegmentId> unidentified) {
  public Inventory {
    replicas = List.copyOf(replicas);
    unidentified = List.copyOf(unidentified);
  }

  public NodeId node() {
    return store.node();
  }

  MemberId member() {
    return new MemberId(store.node(), store.incarnation());
  }

  /// Whether both list the same store with the same records. Only damage may differ, because only
  /// one of them may have looked for it.
  public boolean hasSameRecords(Inventory other) {
    return store.equals(other.store)
        && unidentified.equals(other.unidentified)
        && ends().equals(other.ends());
  }

  private Map<SegmentId, HeldReplica.End> ends() {
    Map<SegmentId, HeldReplica.End> ends = new TreeMap<>();
    replicas.forEach(replica -> ends.put(replica.id(), replica.end()));
    return ends;
  }
}
