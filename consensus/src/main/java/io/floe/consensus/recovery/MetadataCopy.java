package io.floe.consensus.recovery;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.consensus.raft.core.DurableEvent;
import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.Entry;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCodec;
import io.floe.consensus.raft.core.Snapshot;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.MetadataState;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata as a surviving log or a backup has it. It may be stale, and a log's last entries
/// may never have been committed: a log does not record which were.
///
/// @param index of its last entry
/// @param term of that entry
/// @param membership of the metadata quorum; [Membership#NONE] for a backup, and for the log of a
///   node that cannot start because one of its directories is outdated
public record MetadataCopy(long index, long term, Membership membership, MetadataState state) {
  /// Raft's order of logs: a later copy has every entry that an earlier one knows to be committed.
  static final Comparator<MetadataCopy> OLDEST_FIRST =
      Comparator.comparingLong(MetadataCopy::term).thenComparingLong(MetadataCopy::index);

  /// Applies a whole log. Returns null if it ends before the cluster was founded.
  ///
  /// Errors: [io.floe.consensus.BrokenInvariant] if this release cannot read the log.
  public static @Nullable MetadataCopy replay(DurableState log) {
    ReplicatedMetadata metadata = new ReplicatedMetadata();
    metadata.restore(log.snapshot());
    Membership membership = log.snapshot().membership();
    long term = log.snapshot().lastTerm();
    for (Entry entry : log.entries()) {
      if (entry.index() > metadata.appliedIndex()) {
        metadata.apply(entry);
        term = entry.term();
        if (entry.kind() == Entry.Kind.CONFIG) {
          membership = RaftCodec.decodeMembership(entry.payload());
        }
      }
    }
    return metadata.state().isFounded()
        ? new MetadataCopy(metadata.appliedIndex(), term, membership, metadata.state())
        : null;
  }

  /// Reads what [#encodeState] wrote.
  ///
  /// Errors: [MalformedBytes], also for the state of a later release.
  public static MetadataCopy decode(long index, long term, Membership membership, byte[] state) {
    ReplicatedMetadata metadata = new ReplicatedMetadata();
    try {
      metadata.restore(new Snapshot(index, term, membership, Payload.of(state)));
    } catch (BrokenInvariant | IllegalArgumentException unreadable) {
      throw new MalformedBytes(
          "this release cannot read its metadata: " + unreadable.getMessage(), unreadable);
    }
    if (!metadata.state().isFounded()) {
      throw new MalformedBytes("its metadata belongs to no cluster");
    }
    return new MetadataCopy(index, term, membership, metadata.state());
  }

  /// The state as the data of a snapshot without sessions.
  public byte[] encodeState() {
    Payload noSessions = new ReplicatedMetadata().freeze().sessions();
    return new ReplicatedMetadata.Frozen(index, noSessions, state).encode().bytes();
  }

  /// The first batch of a metadata log that starts from this copy.
  public List<DurableEvent> asNewLog() {
    return List.of(
        new DurableEvent.HardState(term, null),
        new DurableEvent.SnapshotInstalled(
            new Snapshot(index, term, membership, Payload.of(encodeState()))));
  }
}
