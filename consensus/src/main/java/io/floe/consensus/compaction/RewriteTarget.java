package io.floe.consensus.compaction;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Copies the outputs of other nodes' rewrites to this node, while its metadata lists them as
/// pending and its disk has room for all of them.
///
/// Thread-safety: none.
public final class RewriteTarget {
  /// What the core needs of its node. None of these may call the core.
  public interface Host {
    /// Whether the store has the segment, synced and with its footer.
    boolean holds(SegmentId output);

    /// Copy a segment, and then call [RewriteTarget#pullEnded].
    ///
    /// @param output as it will be in the chain, with all targets as its replicas
    void pull(PartitionId partition, SegmentRecord output, NodeId source);

    /// End a pull and delete what it has copied; [RewriteTarget#pullEnded] follows.
    void abort(SegmentId output);

    /// The rewrite is over and no pull runs: delete a pulled output unless it is listed here.
    void settled(SegmentId output, boolean isListed);

    /// Send a report, which may get lost.
    void report(NodeId owner, CopyReport report);
  }

  private static final class Copy {
    final CopyRequest request;
    final NodeId owner;
    boolean isPulling;
    long copiedBytes;

    Copy(CopyRequest request, NodeId owner) {
      this.request = request;
      this.owner = owner;
    }
  }

  private record Early(CopyRequest request, long spareBytes) {}

  private final ReplicaId self;
  private final Host host;

  /// An entry stays until its rewrite is over, because a pull can end after the cancellation.
  private final SortedMap<SegmentId, Copy> copies = new TreeMap<>();

  /// Requests that are ahead of this node's metadata. An owner has one rewrite at a time.
  private final SortedMap<NodeId, Early> early = new TreeMap<>();

  private MetadataState metadata;

  public RewriteTarget(ReplicaId self, MetadataState metadata, Host host) {
    this.self = self;
    this.metadata = metadata;
    this.host = host;
  }

  /// An owner asks for a copy.
  ///
  /// @param spareBytes free space beyond the reserve, just measured
  public void requested(NodeId from, CopyRequest request, long spareBytes) {
    SegmentId output = request.output();
    if (output.value() >= metadata.nextSegmentId()) {
      early.put(from, new Early(request, spareBytes));
      return;
    }
    PendingRewrite pending = pending(request);
    if (pending == null
        || !pending.owner().node().equals(from)
        || !pending.targets().contains(self)) {
      return;
    }
    Copy copy = copies.computeIfAbsent(output, _ -> new Copy(request, from));
    if (!copy.isPulling && host.holds(output)) {
      report(copy, CopyReport.Status.HELD);
    } else if (spareBytes < bytesToCome(copy)) {
      if (copy.isPulling) {
        host.abort(output);
      }
      report(copy, CopyReport.Status.NO_SPACE);
    } else {
      if (!copy.isPulling) {
        copy.isPulling = true;
        host.pull(request.partition(), describe(request, pending), from);
      }
      report(copy, CopyReport.Status.COPYING);
    }
  }

  private long bytesToCome(Copy wanted) {
    long bytes = wanted.isPulling ? 0 : wanted.request.sizeBytes();
    for (Copy copy : copies.values()) {
      bytes += copy.isPulling ? copy.request.sizeBytes() - copy.copiedBytes : 0;
    }
    return bytes;
  }

  private SegmentRecord describe(CopyRequest request, PendingRewrite pending) {
    PartitionRecord partition = Objects.requireNonNull(metadata.partition(request.partition()));
    SegmentRecord first = partition.chain().get(partition.indexOf(pending.first()));
    SegmentRecord last = partition.chain().get(partition.indexOf(pending.last()));
    long endOffset = ((SegmentState.Sealed) last.state()).endOffset();
    return new SegmentRecord(
        pending.output(),
        first.epoch(),
        first.baseOffset(),
        pending.owner(),
        pending.targets(),
        1,
        new SegmentState.Sealed(endOffset, request.digest(), pending.targets(), false),
        // The ages are known only at the commit, and no store keeps them.
        new RecordAges(0, 0));
  }

  public void copied(SegmentId output, int sizeBytes) {
    Copy copy = copies.get(output);
    if (copy != null) {
      copy.copiedBytes += sizeBytes;
    }
  }

  /// A pull that failed starts again with the owner's next request.
  public void pullEnded(SegmentId output, boolean isHeld) {
    Copy copy = Objects.requireNonNull(copies.get(output));
    copy.isPulling = false;
    if (!isHeld) {
      copy.copiedBytes = 0;
    }
    if (pending(copy.request) == null) {
      settle(copy);
    } else if (isHeld) {
      report(copy, CopyReport.Status.HELD);
    }
  }

  public void applied(MetadataState state) {
    metadata = state;
    for (Copy copy : List.copyOf(copies.values())) {
      if (pending(copy.request) == null) {
        settle(copy);
      }
    }
    if (!early.isEmpty()) {
      SortedMap<NodeId, Early> waiting = new TreeMap<>(early);
      early.clear();
      waiting.forEach((from, each) -> requested(from, each.request(), each.spareBytes()));
    }
  }

  /// The rewrite was committed or cancelled.
  private void settle(Copy copy) {
    SegmentId output = copy.request.output();
    if (copy.isPulling) {
      host.abort(output);
      return;
    }
    copies.remove(output);
    PartitionRecord partition = metadata.partition(copy.request.partition());
    int index = partition == null ? -1 : partition.indexOf(output);
    host.settled(
        output,
        partition != null && index >= 0 && partition.chain().get(index).holders().contains(self));
  }

  private @Nullable PendingRewrite pending(CopyRequest request) {
    PartitionRecord partition = metadata.partition(request.partition());
    PendingRewrite pending = partition == null ? null : partition.compaction().pending();
    return pending != null && pending.output().equals(request.output()) ? pending : null;
  }

  private void report(Copy copy, CopyReport.Status status) {
    host.report(copy.owner, new CopyReport(copy.request.output(), self, status, copy.copiedBytes));
  }
}
