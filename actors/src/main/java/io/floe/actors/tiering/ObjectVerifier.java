package io.floe.actors.tiering;

import io.floe.api.admin.ObjectVerification;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.tiering.ObjectAudit;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One run of `floe tiering verify`.
///
/// Thread-safety: [#report] from any thread.
final class ObjectVerifier implements Runnable, ObjectAudit.Listener {
  private static final int LISTED_MAX = 100;

  private final RemoteTier tier;
  private final NodeHost host;
  private final TieringMonitor monitor;
  private final boolean isDeep;
  private final long startedMillis;
  private final List<ObjectVerification.Damage> damage = new ArrayList<>();
  private final List<String> otherDamage = new ArrayList<>();

  /// The clusters that wrote the objects.
  private final Set<String> owners = new TreeSet<>();

  private boolean isRunning = true;
  private int restorePoints;
  private long objects;
  private long bytes;
  private long damaged;
  private @Nullable String problem;

  ObjectVerifier(RemoteTier tier, NodeHost host, TieringMonitor monitor, boolean isDeep) {
    this.tier = tier;
    this.host = host;
    this.monitor = monitor;
    this.isDeep = isDeep;
    startedMillis = host.nowMillis();
  }

  synchronized ObjectVerification report() {
    return new ObjectVerification(
        startedMillis,
        isDeep,
        isRunning,
        objects,
        bytes,
        damaged + otherDamage.size(),
        damage,
        restorePoints,
        otherDamage,
        problem);
  }

  @Override
  public void run() {
    String failure = null;
    try {
      MetadataState state = host.confirmedMetadata().state();
      for (TieringCommand command : ObjectAudit.run(tier.bucket, state, host::metadata, this)) {
        host.commit(command);
      }
      checkPoints();
      checkPins(state);
      tier.catalog.requireMarker(state.clusterId());
    } catch (TieringException e) {
      failure = e.getMessage();
    } catch (RuntimeException e) {
      failure = monitor.unexpected(e);
    }
    synchronized (this) {
      problem = failure;
      isRunning = false;
    }
  }

  private void checkPoints() throws TieringException {
    MetadataState state = host.confirmedMetadata().state();
    for (TieringState.Point point : state.tiering().points()) {
      try {
        var _ = tier.catalog.read(state.clusterId(), point);
        synchronized (this) {
          restorePoints++;
        }
      } catch (TieringException e) {
        if (!e.isDamage()) {
          throw e;
        }
        // Otherwise a sweep has just deleted it.
        if (host.confirmedMetadata().state().tiering().points().contains(point)) {
          addOther("restore point " + point.number() + " cannot be used: " + e.getMessage());
        }
      }
    }
  }

  /// A recovered cluster writes its pins with its first point.
  private void checkPins(MetadataState state) throws TieringException {
    TieringState tiering = state.tiering();
    for (String ancestor : tiering.newest() == null ? Set.<String>of() : tiering.ancestors()) {
      if (owners.contains(ancestor)
          && !tiering.retired().contains(ancestor)
          && !tier.catalog.hasPin(ancestor, state.clusterId())) {
        addOther(
            "this cluster's pin on cluster "
                + ancestor
                + " is missing, so that cluster's sweeps may delete restored records; if it is dead, retire it");
      }
    }
  }

  private synchronized void addOther(String what) {
    otherDamage.add(what);
  }

  @Override
  public void present(SegmentRecord segment, RemoteSegment.Uploaded object)
      throws TieringException {
    // Only its contents can clear an object in which damage was found.
    if (isDeep || object.isDamaged()) {
      tier.bucket.check(segment, true);
    }
    owners.add(object.key().clusterId());
    synchronized (this) {
      objects++;
      bytes += object.objectBytes();
    }
  }

  @Override
  public synchronized void damaged(SegmentRecord entry, String what) {
    ObjectKey key = Objects.requireNonNull(entry.remote()).key();
    MetadataState now = host.metadata();
    TopicRecord topic = now.topic(key.partition().topic());
    PartitionRecord partition = now.partition(key.partition());
    // A long run meets objects that were deleted or rewritten, and then swept, since it began.
    if (topic == null
        || partition == null
        || entry.sealed().endOffset() <= partition.logStartOffset()
        || (partition.indexOf(entry.id()) < 0 && !partition.chain().getFirst().isArchive())) {
      return;
    }
    objects++;
    if (damaged++ < LISTED_MAX) {
      damage.add(
          new ObjectVerification.Damage(
              topic.name(),
              partition.index(),
              entry.baseOffset(),
              entry.sealed().endOffset(),
              key.toString(),
              !entry.isEvicted(),
              what));
    }
  }
}
