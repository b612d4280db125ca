package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Compares the objects that the metadata lists with a listing of the store.
///
/// Thread-safety: none.
public final class ObjectAudit {
  /// Hears the results.
  public interface Listener {
    /// A segment's object is there and has the right size. Fails with damage if it is corrupt.
    void present(SegmentRecord segment, RemoteSegment.Uploaded object) throws TieringException;

    /// @param entry a segment, or an archive whose page is damaged
    void damaged(SegmentRecord entry, String problem);
  }

  private final Bucket bucket;
  private final Listener listener;
  private final LongSet listed = new LongSet();
  private final List<ObjectKey> damaged = new ArrayList<>();
  private final List<ObjectKey> cleared = new ArrayList<>();

  private ObjectAudit(Bucket bucket, Listener listener) {
    this.bucket = bucket;
    this.listener = listener;
  }

  /// Returns the commands that make the metadata agree with what was found.
  public static List<TieringCommand> run(Bucket bucket, MetadataState state, Listener listener)
      throws TieringException {
    ObjectAudit audit = new ObjectAudit(bucket, listener);
    Catalog catalog = new Catalog(bucket);
    for (String owner : state.tiering().ancestors().plus(state.clusterId())) {
      bucket.list(
          owner + "/",
          (text, sizeBytes) ->
              ObjectKey.parse(text).ifPresent(key -> audit.listed.add(key.nonce() + sizeBytes)));
    }
    // An empty listing of the wrong store proves nothing.
    catalog.requireMarker(state.clusterId());
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord entry : partition.chain()) {
          RemoteSegment remote = entry.remote();
          if (remote != null
              && audit.isIntact(entry, partition.logStartOffset()) == remote.isDamaged()) {
            (remote.isDamaged() ? audit.cleared : audit.damaged).add(remote.key());
          }
        }
      }
    }
    List<TieringCommand> commands = new ArrayList<>();
    TieringCommand.batches(audit.damaged)
        .forEach(keys -> commands.add(new TieringCommand.MarkObjects(keys, true)));
    TieringCommand.batches(audit.cleared)
        .forEach(keys -> commands.add(new TieringCommand.MarkObjects(keys, false)));
    return commands;
  }

  private boolean isIntact(SegmentRecord entry, long logStart) throws TieringException {
    RemoteSegment remote = Objects.requireNonNull(entry.remote());
    if (entry.sealed().endOffset() <= logStart) {
      return true;
    }
    if (!listed.contains(remote.key().nonce() + remote.objectBytes())) {
      listener.damaged(entry, "the object is missing, or has another size");
      return false;
    }
    boolean isIntact = true;
    try {
      switch (remote) {
        case RemoteSegment.Uploaded object -> listener.present(entry, object);
        case RemoteSegment.Archived archive -> {
          for (SegmentRecord child : IndexPage.read(bucket, archive)) {
            isIntact &= isIntact(child, logStart);
          }
        }
      }
    } catch (TieringException e) {
      if (!e.isDamage()) {
        throw e;
      }
      listener.damaged(entry, String.valueOf(e.getMessage()));
      return false;
    }
    return isIntact;
  }
}
