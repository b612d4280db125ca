package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Compares the objects that the metadata lists with a listing of the store.
///
/// An audit can outlast sweeps, so an object counts as damaged only if the metadata still needs it
/// afterwards.
///
/// Thread-safety: none.
public final class ObjectAudit {
  /// Hears the results.
  public interface Listener {
    /// A segment's object is there and has the right size. Fails with damage if it is corrupt.
    void present(SegmentRecord segment, RemoteSegment.Uploaded object) throws TieringException;

    /// A segment's object, or an archive's page, is missing or corrupt.
    void damaged(SegmentRecord entry, String problem);
  }

  /// Checks no contents, and ignores the results.
  static final Listener LISTING_ONLY =
      new Listener() {
        @Override
        public void present(SegmentRecord segment, RemoteSegment.Uploaded object) {}

        @Override
        public void damaged(SegmentRecord entry, String problem) {}
      };

  private record Damage(SegmentRecord entry, String problem) {}

  private final Bucket bucket;
  private final Supplier<MetadataState> metadata;
  private final Listener listener;
  private final LongSet listed = new LongSet();
  private final List<ObjectKey> damaged = new ArrayList<>();
  private final List<ObjectKey> cleared = new ArrayList<>();

  private ObjectAudit(Bucket bucket, Supplier<MetadataState> metadata, Listener listener) {
    this.metadata = metadata;
    this.bucket = bucket;
    this.listener = listener;
  }

  /// Returns the commands that make the metadata agree with what was found.
  public static List<TieringCommand> run(
      Bucket bucket, MetadataState state, Supplier<MetadataState> latest, Listener listener)
      throws TieringException {
    ObjectAudit audit =
        new ObjectAudit(
            bucket,
            () ->
                Collections.max(
                    List.of(state, latest.get()), Comparator.comparingLong(MetadataState::version)),
            listener);
    Catalog catalog = new Catalog(bucket);
    for (String owner : state.tiering().ancestors().plus(state.clusterId())) {
      bucket.list(
          owner + "/",
          (text, sizeBytes) ->
              ObjectKey.parse(text).ifPresent(key -> audit.listed.add(key.nonce() + sizeBytes)));
    }
    // An empty listing of the wrong store proves nothing.
    catalog.requireUsedBy(state.clusterId());
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord entry : partition.chain()) {
          RemoteSegment remote = entry.remote();
          if (remote != null
              && audit.isIntact(entry, partition.logStartOffset(), entry.sealed().endOffset())
              && remote.isDamaged()) {
            audit.cleared.add(remote.key());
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

  /// Checks the offsets of a chain entry between `from` and `to`.
  private boolean isIntact(SegmentRecord entry, long from, long to) throws TieringException {
    List<Damage> found = new ArrayList<>();
    check(entry, from, to, found);
    if (!found.isEmpty()) {
      reportIfNeeded(Objects.requireNonNull(entry.remote()), found, to);
    }
    return found.isEmpty();
  }

  private void reportIfNeeded(RemoteSegment remote, List<Damage> found, long to)
      throws TieringException {
    PartitionRecord now = metadata.get().partition(remote.key().partition());
    if (now == null) {
      return;
    }
    found.removeIf(each -> each.entry().sealed().endOffset() <= now.logStartOffset());
    if (found.isEmpty()) {
      return;
    }
    if (now.chain().stream()
        .map(SegmentRecord::remote)
        .anyMatch(each -> each != null && each.key().equals(remote.key()))) {
      found.forEach(each -> listener.damaged(each.entry(), each.problem()));
      if (!remote.isDamaged()) {
        damaged.add(remote.key());
      }
    } else if (now.chain().getFirst().isArchive()) {
      // The entry has moved into a newer archive, unless it was rewritten or uploaded again.
      var _ =
          isIntact(
              now.chain().getFirst(),
              Math.max(now.logStartOffset(), found.getFirst().entry().baseOffset()),
              to);
    }
  }

  private void check(SegmentRecord entry, long from, long to, List<Damage> found)
      throws TieringException {
    if (entry.sealed().endOffset() <= from || entry.baseOffset() >= to) {
      return;
    }
    try {
      switch (Objects.requireNonNull(entry.remote())) {
        case RemoteSegment.Uploaded object -> {
          if (listed.contains(object.key().nonce() + object.objectBytes())) {
            listener.present(entry, object);
          } else {
            found.add(new Damage(entry, "the object is missing, or has another size"));
          }
        }
        case RemoteSegment.Archived archive -> {
          for (SegmentRecord child : IndexPage.read(bucket, archive)) {
            check(child, from, to, found);
          }
        }
      }
    } catch (TieringException e) {
      if (!e.isDamage()) {
        throw e;
      }
      found.add(new Damage(entry, String.valueOf(e.getMessage())));
    }
  }
}
