package io.floe.storage.write;

import io.floe.storage.DurabilityListener;
import io.floe.storage.Fence;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.TailSlice;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.read.StoredSegment;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A segment that takes appends: it grants reservations, copies batches and enforces the fence. A
/// fenced segment drops appends, and takes recovery writes of the fence's attempt or a higher one.
///
/// [TailCommitter] makes the appended bytes durable, and [TailLifecycle] prepares, cools and closes
/// the segment.
///
/// Thread-safety: see [OpenSegment]; the other methods any thread. This object's monitor is the one
/// lock of both parts, the [AppendBuffer] and the [CommitState]. Bytes are copied outside it.
public final class SegmentTail implements OpenSegment {
  /// The most records of a segment that can be acknowledged and unsynced, and so be lost with the
  /// machine.
  public static final long UNSYNCED_RECORDS_MAX = 1 << 20;

  /// The attempt number of an append that is not a recovery write.
  private static final long NORMAL = -1;

  /// What all tails of a store share.
  ///
  /// @param preparer asked to make a NEW or COLD tail WARM; answers by [#notifySpace]
  public record Context(
      AppendPipeline appends,
      Consumer<SegmentTail> preparer,
      SpaceReserve reserve,
      int indexIntervalBytes) {}

  private final SegmentSpec spec;
  private final AppendPipeline appends;
  private final Backlog backlog;
  private final Consumer<SegmentTail> preparer;
  private final SpaceReserve spaceReserve;
  private final StoredSegment stored;
  private final AppendBuffer buffer;
  private final CommitState commits;
  private final TailLifecycle lifecycle;
  final TailCommitter committer;

  private volatile DurabilityListener listener;
  private volatile @Nullable Fence fence;
  private volatile boolean isWaitingInflight;
  private volatile boolean mayUseReserve;

  // Guarded by this.
  private long reservedPosition;
  private boolean isAppending;

  /// Starts a new segment.
  public static SegmentTail create(
      SegmentSpec spec,
      byte[] producerStateAtBase,
      StoredSegment stored,
      DurabilityListener listener,
      Context context) {
    return resume(
        RecoveredTail.empty(spec, producerStateAtBase.clone(), stored),
        0,
        () -> {},
        listener,
        context);
  }

  /// Continues a segment that recovery found or that a fence created.
  ///
  /// @param doubtEnd the end of a range in doubt past the recovered end, or 0
  /// @param onDoubtRewritten runs on the store thread when that range is durable again
  public static SegmentTail resume(
      RecoveredTail found,
      long doubtEnd,
      Runnable onDoubtRewritten,
      DurabilityListener listener,
      Context context) {
    SegmentTail tail = new SegmentTail(found, doubtEnd, onDoubtRewritten, listener, context);
    found
        .stored()
        .show(
            found.spec().baseOffset(), found.segment().endOffset(), found.position(), tail.index());
    return tail;
  }

  private SegmentTail(
      RecoveredTail found,
      long doubtEnd,
      Runnable onDoubtRewritten,
      DurabilityListener listener,
      Context context) {
    RecoveredSegment segment = found.segment();
    SegmentEnd start = new SegmentEnd(segment.endOffset(), found.position(), segment.digest());
    this.spec = segment.spec();
    this.appends = context.appends;
    this.backlog = context.appends.backlog();
    this.preparer = context.preparer;
    this.spaceReserve = context.reserve;
    this.stored = found.stored();
    this.buffer =
        new AppendBuffer(
            spec,
            stored.cache,
            found.index().below(start.position()),
            context.indexIntervalBytes,
            start);
    this.commits = new CommitState(spec, start);
    this.reservedPosition = start.position();
    this.listener = listener;
    this.lifecycle = new TailLifecycle(this, buffer, commits, appends);
    this.committer =
        new TailCommitter(this, buffer, commits, appends, found, doubtEnd, onDoubtRewritten);
  }

  // The appending thread.

  @Override
  public Space reserve(int sizeBytes) {
    return reserveFor(NORMAL, sizeBytes);
  }

  @Override
  public Space reserveRecovery(long attempt, int sizeBytes) {
    return reserveFor(attempt, sizeBytes);
  }

  private boolean admits(long attempt) {
    Fence now = fence;
    return now == null ? attempt == NORMAL : now.admits(attempt);
  }

  private Space reserveFor(long attempt, int sizeBytes) {
    if (appends.refusesAppends() || !admits(attempt)) {
      return Space.FAILED;
    }
    if (!backlog.admits(sizeBytes)) {
      if (!isWaitingInflight) {
        isWaitingInflight = true;
        backlog.await(this);
      }
      // The backlog may have drained before this tail was queued; no notice would come.
      if (!backlog.admits(sizeBytes)) {
        return appends.shortage() == null ? Space.PREPARING : Space.NO_SPACE;
      }
    }
    boolean mustPrepare;
    Space answer;
    synchronized (this) {
      if (lifecycle.isClosed() || !admits(attempt)) {
        return Space.FAILED;
      }
      // Recovery writes go on: a partition needs its seal to move to a node with space.
      if (attempt == NORMAL && lacksSpace()) {
        return Space.NO_SPACE;
      }
      lifecycle.used(System.nanoTime());
      if (lifecycle.isWarm()) {
        reservedPosition = Math.max(reservedPosition, buffer.position() + sizeBytes);
        return Space.READY;
      }
      answer = lifecycle.hasNoSpace() ? Space.NO_SPACE : Space.PREPARING;
      mustPrepare = lifecycle.requestPreparation(sizeBytes);
    }
    if (mustPrepare) {
      preparer.accept(this);
    }
    return answer;
  }

  /// The reserve is no help to appends that would wait behind a flush without space.
  private boolean lacksSpace() {
    return mayUseReserve
        ? appends.shortage() != null && !commits.takesAppends()
        : appends.shortage() != null || spaceReserve.shortage() != null;
  }

  @Override
  public void allowReserve() {
    mayUseReserve = true;
  }

  @Override
  public synchronized void giveBack() {
    reservedPosition = buffer.position();
  }

  @Override
  public void append(ByteBuffer batches, long baseOffset) {
    var _ = append(NORMAL, batches, baseOffset);
  }

  @Override
  public boolean appendRecovery(long attempt, ByteBuffer batches, long baseOffset) {
    if (attempt < 1) {
      throw new IllegalArgumentException("attempt is " + attempt + ", must be 1 or more");
    }
    return append(attempt, batches, baseOffset);
  }

  private boolean append(long attempt, ByteBuffer batches, long baseOffset) {
    long records = AppendBuffer.countRecords(batches);
    if (!admits(attempt)) {
      return false;
    }
    if (baseOffset != buffer.endOffset()) {
      throw new IllegalArgumentException(
          "base offset is " + baseOffset + ", must be the end offset " + buffer.endOffset());
    }
    long from = buffer.position();
    int sizeBytes = batches.remaining();
    synchronized (this) {
      if (!admits(attempt)) {
        return false;
      }
      if (from + sizeBytes > reservedPosition) {
        throw new IllegalStateException(
            "append of "
                + sizeBytes
                + " bytes at "
                + from
                + ", reserved up to "
                + reservedPosition);
      }
      if (lifecycle.isClosed()) {
        // Its memory may belong to another segment by now.
        buffer.skipTo(baseOffset + records);
        return false;
      }
      isAppending = true;
    }
    try {
      take(batches, from, baseOffset);
    } finally {
      synchronized (this) {
        isAppending = false;
        if (!admits(attempt)) {
          // The segment was fenced meanwhile, so the rest of the reservation stays unused.
          reservedPosition = buffer.position();
        }
      }
    }
    return true;
  }

  private void take(ByteBuffer batches, long from, long baseOffset) {
    buffer.copy(batches, from, baseOffset);
    backlog.addInflight(batches.remaining());
    int recordBytesMax = appends.recordBytesMax(spec);
    boolean isLarge;
    boolean mustQueue;
    synchronized (this) {
      buffer.publish(batches, from, baseOffset);
      isLarge = commits.appended(buffer.endOffset(), buffer.position(), recordBytesMax);
      mustQueue = !commits.wantsBypass() && committer.tryQueue();
    }
    if (isLarge) {
      appends.markLarge(this);
    } else if (mustQueue) {
      appends.markDirty(this);
    }
  }

  // Any thread.

  @Override
  public SegmentSpec spec() {
    return spec;
  }

  @Override
  public long endOffset() {
    return buffer.endOffset();
  }

  @Override
  public long durableEnd() {
    return commits.durable().offset();
  }

  @Override
  public long sizeBytes() {
    return buffer.position();
  }

  @Override
  public long digest() {
    return buffer.digest();
  }

  @Override
  public CompletableFuture<Void> settle() {
    if (!spec.isSyncedLater()) {
      return CompletableFuture.completedFuture(null);
    }
    boolean hasUnsyncedWrites;
    synchronized (this) {
      commits.settle();
      hasUnsyncedWrites = commits.hasUnsyncedWrites();
    }
    return hasUnsyncedWrites
        ? CompletableFuture.allOf(appends.flush(this), appends.syncJournal())
        : appends.syncJournal();
  }

  @Override
  public synchronized @Nullable TailSlice unsyncedSlice(long fromOffset, int maxBytes) {
    return lifecycle.isClosed() ? null : buffer.slice(fromOffset, maxBytes);
  }

  @Override
  public @Nullable Fence fence() {
    return fence;
  }

  /// Refuses appends, and recovery writes of lower attempts, from now on. Never lowers the fence.
  public synchronized void fence(Fence now) {
    Fence known = fence;
    if (known == null || known.attempt() < now.attempt()) {
      fence = now;
      if (!isAppending) {
        reservedPosition = buffer.position();
      }
    }
  }

  public TailLifecycle lifecycle() {
    return lifecycle;
  }

  public StoredSegment stored() {
    return stored;
  }

  public SparseIndex index() {
    return buffer.index();
  }

  /// Null if only the descriptor has it.
  public synchronized byte @Nullable [] producerStateAtBase() {
    return committer.producerStateAtBase();
  }

  /// The digest at a batch boundary that is still in memory.
  synchronized OptionalLong digestAt(long offset) {
    return buffer.digestAt(offset);
  }

  public SegmentEnd durable() {
    return commits.durable();
  }

  /// Whether the journal may have a record of this segment.
  public synchronized boolean isRecorded() {
    return committer.isRecorded();
  }

  /// Whether everything appended is durable.
  synchronized boolean isDurable() {
    return !isAppending
        && !commits.isInGroup()
        && commits.durable().position() == buffer.position();
  }

  /// Whether bytes are being copied. Needs the lock.
  boolean isAppending() {
    return isAppending;
  }

  /// Whether reserved space is still unused. Needs the lock.
  boolean hasReservation() {
    return reservedPosition > buffer.position();
  }

  public void listener(DurabilityListener now) {
    listener = now;
  }

  void notifyDurable(long endOffset) {
    listener.onDurable(endOffset);
  }

  /// Tells the listener that a reservation may now get another answer.
  public void notifySpace() {
    isWaitingInflight = false;
    listener.onSpace();
  }

  public void notifyFailed(StoreException cause) {
    lifecycle.fail();
    listener.onFailed(cause);
  }
}
