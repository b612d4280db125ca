package io.floe.storage.write;

import io.floe.model.SegmentId;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.read.StoredSegment;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The segments of a store: each as readers see it and, if it is unsealed, either its [SegmentTail]
/// or its [RecoveredTail].
///
/// Thread-safety: any thread reads and adds; only the maintenance thread removes. A segment that is
/// *leaving* (being sealed, deleted or replaced) cannot be opened. Lookups take no lock, so a new
/// segment enters `stored` last: a fence that finds it there must also find its tail.
public final class HeldSegments {
  private final Map<SegmentId, StoredSegment> stored = new ConcurrentSkipListMap<>();
  private final Map<SegmentId, SegmentTail> tails = new ConcurrentHashMap<>();
  private final Map<SegmentId, RecoveredTail> recovered = new ConcurrentSkipListMap<>();

  /// What the journal carries; weakly consistent, either entry of a segment that changes is right.
  private final Map<SegmentId, Journaled> unsealed = new ConcurrentSkipListMap<>();

  private final Set<SegmentId> leaving = new HashSet<>();

  /// Makes a tail from what was recovered.
  @FunctionalInterface
  public interface Resume {
    SegmentTail from(RecoveredTail found) throws StoreException;
  }

  public @Nullable StoredSegment stored(SegmentId id) {
    return stored.get(id);
  }

  public @Nullable SegmentTail tail(SegmentId id) {
    return tails.get(id);
  }

  public @Nullable RecoveredTail recovered(SegmentId id) {
    return recovered.get(id);
  }

  public Collection<SegmentTail> tails() {
    return tails.values();
  }

  public Collection<Journaled> unsealed() {
    return unsealed.values();
  }

  public List<SegmentSpec> unsealedSpecs() {
    return Stream.concat(
            recovered.values().stream().map(found -> found.segment().spec()),
            tails.values().stream().map(SegmentTail::spec))
        .toList();
  }

  /// The digest of an unsealed segment at `offset`, if it is known without reading.
  public OptionalLong knownDigest(SegmentId id, long offset) {
    SegmentTail tail = tail(id);
    if (tail != null) {
      return tail.digestAt(offset);
    }
    RecoveredTail found = recovered(id);
    return found != null && found.segment().endOffset() == offset
        ? OptionalLong.of(found.segment().digest())
        : OptionalLong.empty();
  }

  public int count() {
    return stored.size();
  }

  public List<SegmentId> ids() {
    // Not through a sorted copy, which fails if a segment is removed meanwhile.
    return List.copyOf(stored.keySet());
  }

  /// Sealed segments, at opening.
  public void addSealed(Map<SegmentId, StoredSegment> sealed) {
    stored.putAll(sealed);
  }

  /// False when the store holds the segment already.
  public synchronized boolean add(SegmentTail tail) {
    SegmentId id = tail.spec().id();
    if (leaving.contains(id) || stored.containsKey(id)) {
      return false;
    }
    tails.put(id, tail);
    unsealed.put(id, tail.committer);
    stored.put(id, tail.stored());
    return true;
  }

  /// False when the store holds the segment already.
  public synchronized boolean add(RecoveredTail tail) {
    SegmentId id = tail.segment().spec().id();
    if (leaving.contains(id) || stored.containsKey(id)) {
      return false;
    }
    recovered.put(id, tail);
    unsealed.put(id, tail);
    stored.put(id, tail.stored());
    return true;
  }

  /// The tail of a segment without a footer, made when there is none; null when it is not here,
  /// sealed or leaving.
  public synchronized @Nullable SegmentTail resume(SegmentId id, Resume resume)
      throws StoreException {
    if (leaving.contains(id)) {
      return null;
    }
    SegmentTail open = tails.get(id);
    RecoveredTail found = recovered.get(id);
    if (open == null && found != null) {
      open = resume.from(found);
      tails.put(id, open);
      unsealed.put(id, open.committer);
      recovered.remove(id);
    }
    return open;
  }

  public synchronized void beginLeaving(SegmentId id) {
    leaving.add(id);
  }

  public synchronized void endLeaving(SegmentId id) {
    leaving.remove(id);
  }

  /// It is sealed: nothing of it is appended to or carried any more.
  public synchronized void forgetTail(SegmentId id) {
    tails.remove(id);
    recovered.remove(id);
    unsealed.remove(id);
  }

  /// Removes a segment. If it is unsealed, the journal carries its release until [#endRemoval].
  public synchronized void beginRemoval(SegmentId id) {
    stored.remove(id);
    tails.remove(id);
    recovered.remove(id);
    unsealed.computeIfPresent(id, (_, carried) -> new ReleasedSegment(carried.spec()));
  }

  /// The segment's descriptor is durably gone. A new segment with its id is left alone.
  public synchronized void endRemoval(SegmentId id) {
    if (unsealed.get(id) instanceof ReleasedSegment) {
      unsealed.remove(id);
    }
  }

  /// A sealed copy takes the place of whatever was there. Returns what readers saw before.
  public synchronized @Nullable StoredSegment replace(StoredSegment sealed) {
    forgetTail(sealed.id);
    return stored.put(sealed.id, sealed);
  }
}
