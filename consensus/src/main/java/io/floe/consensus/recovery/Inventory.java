package io.floe.consensus.recovery;

import io.floe.consensus.raft.core.MemberId;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What the data directory of a stopped node holds.
///
/// @param clusterId null for a directory that never belonged to a cluster
/// @param log null if the metadata log is empty or missing
/// @param isVerified whether the sealed replicas were read and checked
/// @param replicas in id order
/// @param unreadable replicas without a readable footer or descriptor, or without a readable record
public record Inventory(
    ReplicaId store,
    @Nullable String clusterId,
    @Nullable MetadataCopy log,
    boolean isVerified,
    List<HeldReplica> replicas,
    List<SegmentId> unreadable) {
  public Inventory {
    replicas = List.copyOf(replicas);
    unreadable = List.copyOf(unreadable);
  }

  public NodeId node() {
    return store.node();
  }

  MemberId member() {
    return new MemberId(store.node(), store.incarnation());
  }

  /// Whether a later inventory shows the same directory with the same records. Damage may differ,
  /// because only one of the two may have looked for it.
  public boolean isUnchangedIn(Inventory later) {
    Map<SegmentId, HeldReplica.End> ends = new TreeMap<>();
    replicas.forEach(replica -> ends.put(replica.id(), replica.end()));
    return store.equals(later.store)
        && Objects.equals(clusterId, later.clusterId)
        && segments().equals(later.segments())
        && later.replicas.stream()
            .allMatch(
                replica -> replica.end().equals(ends.getOrDefault(replica.id(), replica.end())));
  }

  private Set<SegmentId> segments() {
    Set<SegmentId> ids = new TreeSet<>(unreadable);
    replicas.forEach(replica -> ids.add(replica.id()));
    return ids;
  }
}
