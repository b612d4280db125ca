package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.Fence;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.files.FilePool;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.StoreFences;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.read.TailCache;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.RecoveredTail;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.StoreThread;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fences segments in four steps.
///
/// 1. *Stop.* Each segment's tail drops appends, and recovery writes of lower attempts.
/// 2. *Settle.* The writes that the tail has already accepted become durable, so that the response
///    covers every byte that may still be acknowledged.
/// 3. *Persist* all fences of the call together.
/// 4. *Respond* with each segment's durable end.
///
/// A failed call returns no response. Its segments stay stopped in memory, which is always safe.
///
/// Thread-safety: [#stop] any thread; [#fence] the maintenance thread.
public final class Fencing {
  private static final Logger LOG = LoggerFactory.getLogger(Fencing.class);

  private final HeldSegments held;
  private final FenceTable fences;
  private final MarkTable marks;
  private final StoreThread thread;
  private final AppendPipeline appends;
  private final StoreLayout layout;
  private final ChunkPool pool;
  private final FilePool files;

  public Fencing(
      HeldSegments held,
      FenceTable fences,
      MarkTable marks,
      StoreThread thread,
      AppendPipeline appends,
      StoreLayout layout,
      ChunkPool pool,
      FilePool files) {
    this.held = held;
    this.fences = fences;
    this.marks = marks;
    this.thread = thread;
    this.appends = appends;
    this.layout = layout;
    this.pool = pool;
    this.files = files;
  }

  public static void requireDistinct(List<FenceRequest> requests) {
    Set<SegmentId> seen = new HashSet<>();
    for (FenceRequest request : requests) {
      if (!seen.add(request.spec().id())) {
        throw new IllegalArgumentException(
            "segment " + request.spec().id() + " appears twice in one fence call");
      }
    }
  }

  /// Stops the tails of those segments that have one. It runs on the caller's thread, and does not
  /// wait for the maintenance thread.
  public void stop(List<FenceRequest> requests) {
    for (FenceRequest request : requests) {
      SegmentTail tail = held.tail(request.spec().id());
      if (tail != null) {
        tail.fence(new Fence(request.spec().id(), request.attempt()));
      }
    }
  }

  public List<FenceAnswer> fence(List<FenceRequest> requests, StoreIncarnation incarnation)
      throws StoreException {
    thread.throwIfFailed();
    try {
      List<FenceAnswer.@Nullable Refused> refusals = new ArrayList<>();
      for (FenceRequest request : requests) {
        refusals.add(refusal(request));
      }
      SortedMap<Long, List<SegmentId>> newByAttempt = new TreeMap<>();
      for (int i = 0; i < requests.size(); i++) {
        FenceRequest request = requests.get(i);
        if (refusals.get(i) == null && applyInMemory(request)) {
          newByAttempt
              .computeIfAbsent(request.attempt(), _ -> new ArrayList<>())
              .add(request.spec().id());
        }
      }
      newByAttempt.forEach(Fencing::log);
      List<CompletableFuture<Void>> syncs = new ArrayList<>();
      for (int i = 0; i < requests.size(); i++) {
        SegmentTail tail = held.tail(requests.get(i).spec().id());
        if (refusals.get(i) == null && tail != null) {
          tail.lifecycle().awaitDurable();
          syncs.add(tail.settle());
        }
      }
      for (CompletableFuture<Void> sync : syncs) {
        appends.await(sync);
      }
      save();
      List<FenceAnswer> answers = new ArrayList<>();
      for (int i = 0; i < requests.size(); i++) {
        FenceAnswer.Refused refused = refusals.get(i);
        answers.add(refused != null ? refused : fenced(requests.get(i), incarnation));
      }
      return answers;
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE && thread.failure() == null) {
        thread.fail(
            new StoreException(
                StoreException.Category.FAILED, "cannot write a fence: " + e.getMessage(), e));
      }
      throw e;
    }
  }

  private FenceAnswer.@Nullable Refused refusal(FenceRequest request) {
    SegmentId id = request.spec().id();
    StoredSegment stored = held.stored(id);
    if (stored != null && stored.isSealed()) {
      return new FenceAnswer.Refused(id, FenceAnswer.Refused.Reason.SEALED, 0);
    }
    Fence existing = fences.of(id);
    if (existing != null && existing.attempt() > request.attempt()) {
      return new FenceAnswer.Refused(
          id, FenceAnswer.Refused.Reason.HIGHER_ATTEMPT, existing.attempt());
    }
    return null;
  }

  /// Logs one line for all segments. A line for each segment of a failover would delay the fences.
  private static void log(long attempt, List<SegmentId> segments) {
    LOG.atInfo()
        .addKeyValue("attempt", attempt)
        .addKeyValue("segments", segments)
        .log("segments fenced");
  }

  /// Applies the fence in memory, and creates the segment if the store lacks it. Returns whether
  /// the fence is new.
  private boolean applyInMemory(FenceRequest request) {
    SegmentId id = request.spec().id();
    if (held.stored(id) == null) {
      StoredSegment stored = new StoredSegment(id, layout.log(id), new TailCache(pool));
      // If a concurrent open has created the segment first, its tail is fenced instead.
      held.add(RecoveredTail.empty(request.spec(), request.producerStateAtBase(), stored));
    }
    Fence existing = fences.of(id);
    boolean isNew = existing == null || existing.attempt() < request.attempt();
    if (isNew) {
      fences.put(entry(request));
    }
    SegmentTail tail = held.tail(id);
    if (tail != null) {
      tail.fence(new Fence(id, request.attempt()));
    }
    return isNew;
  }

  /// The fence's stored entry. An empty segment may have no file, so the next recovery must be able
  /// to recreate it from this entry alone.
  private StoreFences.Entry entry(FenceRequest request) {
    SegmentTail tail = held.tail(request.spec().id());
    RecoveredTail recovered = held.recovered(request.spec().id());
    byte @Nullable [] producerState = tail == null ? null : tail.producerStateAtBase();
    if (recovered != null && !recovered.isRecorded()) {
      producerState = recovered.segment().producerStateAtBase();
    }
    SegmentSpec spec = request.spec();
    if (tail != null) {
      spec = tail.spec();
    } else if (recovered != null) {
      spec = recovered.segment().spec();
    }
    return new StoreFences.Entry(
        spec, request.attempt(), producerState == null ? new byte[0] : producerState);
  }

  /// Persists the fences. On a full disk it deletes pooled files and retries, because a fence must
  /// not fail while unused files take up space.
  private void save() throws StoreException {
    while (true) {
      try {
        fences.save();
        return;
      } catch (StoreException e) {
        if (e.category() != StoreException.Category.NO_SPACE || !files.freeOldest()) {
          throw e;
        }
      }
    }
  }

  private FenceAnswer fenced(FenceRequest request, StoreIncarnation incarnation)
      throws StoreException {
    ReplicaStatus status = status(request.spec().id());
    if (status == null) {
      throw new StoreException(
          StoreException.Category.IO, "segment " + request.spec().id() + " went away");
    }
    return new FenceAnswer.Fenced(
        request.spec().id(),
        request.attempt(),
        incarnation,
        status.durableEnd(),
        status.digest(),
        status.inDoubt(),
        status.damaged());
  }

  /// The status of an unsealed replica, or null if the store has none. Thread-safety: any thread.
  public @Nullable ReplicaStatus status(SegmentId id) {
    SegmentTail tail = held.tail(id);
    RecoveredTail recovered = held.recovered(id);
    if (tail == null && recovered == null) {
      // The segment may have been resumed between the two lookups.
      tail = held.tail(id);
    }
    StoreMarks.Marks marked = marks.of(id);
    if (tail != null) {
      SegmentEnd durable = tail.durable();
      Fence fence = tail.fence();
      return new ReplicaStatus(
          tail.spec(),
          durable.offset(),
          durable.digest(),
          marked.inDoubt().behind(durable.offset()),
          marked.damaged(),
          fence,
          true);
    }
    if (recovered == null) {
      return null;
    }
    RecoveredSegment segment = recovered.segment();
    return new ReplicaStatus(
        segment.spec(),
        segment.endOffset(),
        segment.digest(),
        segment.inDoubt(),
        segment.damaged(),
        fences.of(id),
        false);
  }
}
