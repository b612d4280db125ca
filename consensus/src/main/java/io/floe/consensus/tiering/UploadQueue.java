package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Chooses the segments that a node uploads, and commits their objects in offset order.
///
/// Partitions take turns, and a partition may run a few uploads ahead of its oldest. The metadata
/// alone says what is done, so a lost answer or another leader's commit needs no handling.
///
/// Thread-safety: none.
public final class UploadQueue {
  /// Uploads of one partition that may be running or waiting for their commit.
  private static final int AHEAD_MAX = 4;

  private static final long RETRY_MILLIS = 2_000;

  /// One upload.
  public record Job(ObjectKey key, SegmentRecord segment) {}

  private record Failure(long atMillis, String cause) {}

  private final WriterId self;
  private final Set<SegmentId> running = new TreeSet<>();
  private final Map<SegmentId, RemoteSegment.Uploaded> uploaded = new TreeMap<>();
  private final Map<SegmentId, Failure> failures = new TreeMap<>();

  /// The next segments of each partition that this node leads; none of the lists is empty.
  private final NavigableMap<PartitionId, List<SegmentRecord>> wanted = new TreeMap<>();

  private MetadataState state = MetadataState.EMPTY;
  private @Nullable PartitionId lastServed;
  private int backlog;

  public UploadQueue(WriterId self) {
    this.self = self;
  }

  /// O(chain entries of tiered topics).
  public void follow(MetadataState latest) {
    state = latest;
    wanted.clear();
    backlog = 0;
    Set<SegmentId> ids = new TreeSet<>();
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition :
          topic.isUploading() ? topic.partitions() : List.<PartitionRecord>of()) {
        if (partition.last().writer().equals(self)) {
          List<SegmentRecord> pending =
              partition.chain().stream().filter(UploadQueue::needsObject).toList();
          backlog += pending.size();
          if (!pending.isEmpty()) {
            List<SegmentRecord> next = pending.subList(0, Math.min(AHEAD_MAX, pending.size()));
            wanted.put(new PartitionId(topic.id(), partition.index()), next);
            next.forEach(segment -> ids.add(segment.id()));
          }
        }
      }
    }
    failures.keySet().retainAll(ids);
    uploaded.keySet().retainAll(ids);
    uploaded.values().removeIf(object -> object.key().sweep() < state.tiering().sweptBelow());
  }

  private static boolean needsObject(SegmentRecord segment) {
    return segment.isSealed() && !segment.isEvicted() && !segment.sealed().hasIntactObject();
  }

  /// The sealed segments without an object in the partitions that this node leads.
  public int backlog() {
    return backlog;
  }

  /// Why a segment's last upload failed; null if none that is still wanted did.
  public @Nullable String problem() {
    return failures.values().stream().map(Failure::cause).findFirst().orElse(null);
  }

  /// The next upload, which must lead to [#succeeded] or [#failed]; null if there is none now.
  public @Nullable Job next(long nowMillis, long nonce) {
    List<Map<PartitionId, List<SegmentRecord>>> order =
        lastServed == null
            ? List.of(wanted)
            : List.of(wanted.tailMap(lastServed, false), wanted.headMap(lastServed, true));
    for (Map<PartitionId, List<SegmentRecord>> part : order) {
      for (Map.Entry<PartitionId, List<SegmentRecord>> partition : part.entrySet()) {
        for (SegmentRecord segment : partition.getValue()) {
          Failure failure = failures.get(segment.id());
          if (failure != null && Math.abs(nowMillis - failure.atMillis()) < RETRY_MILLIS) {
            break;
          }
          if (!uploaded.containsKey(segment.id()) && running.add(segment.id())) {
            lastServed = partition.getKey();
            return new Job(
                new ObjectKey(
                    state.clusterId(),
                    partition.getKey(),
                    segment.id(),
                    state.tiering().sweep(),
                    nonce),
                segment);
          }
        }
      }
    }
    return null;
  }

  public void succeeded(RemoteSegment.Uploaded object) {
    SegmentId id = object.key().segment();
    running.remove(id);
    failures.remove(id);
    uploaded.put(id, object);
  }

  public void failed(Job job, String cause, long nowMillis) {
    running.remove(job.segment().id());
    failures.put(job.segment().id(), new Failure(nowMillis, cause));
  }

  /// The objects that are next in their partitions; null if there are none.
  public TieringCommand.@Nullable CommitUploads commit() {
    List<RemoteSegment.Uploaded> objects = new ArrayList<>();
    for (List<SegmentRecord> segments : wanted.values()) {
      segments.stream()
          .map(segment -> uploaded.get(segment.id()))
          .takeWhile(Objects::nonNull)
          .forEach(objects::add);
    }
    return objects.isEmpty()
        ? null
        : new TieringCommand.CommitUploads(
            objects.subList(0, Math.min(objects.size(), MetadataLimits.TIERING_ITEMS_MAX)));
  }
}
