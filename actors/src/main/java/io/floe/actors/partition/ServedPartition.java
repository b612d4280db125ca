package io.floe.actors.partition;

import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.placement.LaggingReplicas;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;

/// A partition as the edges of this node see it: appends go to its actor, reads go straight to the
/// store.
///
/// Design. The partition's actors publish through volatile fields; readers never wait for them.
/// Three numbers matter: the *chain* (from the metadata log, by the router), the *high watermark*
/// (below it everything is committed) and the log end (both by the writer of the open segment).
/// They are published in an order that keeps a reader safe: a chain before a high watermark that
/// lies in its last segment, since the router learns of a chain before it starts the writer of its
/// last segment. A reader takes the high watermark first and the chain second, so the segment that
/// holds an offset below the former is always found. Other stores may have synced what this one has
/// not: a reader gets what is below the high watermark and durable here, and waits for the rest.
///
/// The mailbox of the actor is bounded here: bytes of appends that were not answered yet are
/// counted, and beyond the limit the caller hears OVERLOADED.
///
/// Every append is answered exactly once, also when the actors end with it in a mailbox: what was
/// not answered is kept here, and [#stopped()] answers the rest.
///
/// Thread-safety: as [PartitionLog]; the methods that are not in it belong to the actors.
final class ServedPartition implements PartitionLog {
  private static final long LEADERSHIP_SECONDS = 3;
  static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private final PartitionId id;
  private final SegmentReads reads;
  private final @Nullable PeerSegmentSource remote;
  private final Consumer<SegmentId> onDamaged;
  private final long pendingBytesMax;
  private final AtomicLong pendingBytes = new AtomicLong();
  private final HighWatermarkWaits waits = new HighWatermarkWaits();
  private final Set<Answer> unanswered = ConcurrentHashMap.newKeySet();

  private volatile @Nullable ActorRef<PartitionCommand> router;
  private volatile PartitionRecord record;

  /// Ahead of the record's when the log was trimmed a moment ago: files go as soon as that is
  /// known.
  private final AtomicLong logStart;

  /// Both the writer's actor and the router advance it.
  private final AtomicLong highWatermark;

  private final AtomicLong durableHere;
  private volatile long logEndOffset;
  private volatile @Nullable ReplicaProgress progress;
  private volatile boolean isGone;
  private volatile boolean isMoved;
  private volatile boolean isStopped;

  ServedPartition(
      PartitionId id, PartitionRecord record, SegmentReads reads, long pendingBytesMax) {
    this(id, record, reads, null, segment -> {}, pendingBytesMax);
  }

  /// @param remote where a segment is read that is not here; null where all are
  /// @param onDamaged called when a read here met damage
  ServedPartition(
      PartitionId id,
      PartitionRecord record,
      SegmentReads reads,
      @Nullable PeerSegmentSource remote,
      Consumer<SegmentId> onDamaged,
      long pendingBytesMax) {
    this.onDamaged = onDamaged;
    this.remote = remote;
    this.id = id;
    this.record = record;
    this.reads = reads;
    this.pendingBytesMax = pendingBytesMax;
    // Everything before the open segment is sealed, hence committed.
    long committed = committedByTheChain(record);
    this.highWatermark = new AtomicLong(committed);
    this.logStart = new AtomicLong(record.logStartOffset());
    this.durableHere = new AtomicLong(committed);
    this.logEndOffset = committed;
  }

  private static long committedByTheChain(PartitionRecord record) {
    return record.last().state() instanceof SegmentState.Sealed sealed
        ? sealed.endOffset()
        : record.last().baseOffset();
  }

  // ---- what the actor publishes

  void routeTo(ActorRef<PartitionCommand> actor) {
    router = actor;
  }

  void chainChanged(PartitionRecord changed) {
    boolean isNewEpoch = changed.last().epoch() != record.last().epoch();
    trimmed(changed.logStartOffset());
    record = changed;
    long committed = committedByTheChain(changed);
    durableHere(committed);
    highWatermarkAdvanced(committed);
    if (isNewEpoch) {
      waits.wakeAll();
    }
  }

  /// The log begins later now; told before any file goes, by whoever applies the metadata.
  void trimmed(long logStartOffset) {
    logStart.accumulateAndGet(logStartOffset, Math::max);
  }

  void highWatermarkAdvanced(long offset) {
    if (highWatermark.getAndAccumulate(offset, Math::max) < offset) {
      if (logEndOffset < offset) {
        logEndOffset = offset;
      }
      waits.passed(readableEnd());
    }
  }

  /// The open segment is synced here up to an offset; what is sealed can be read elsewhere as well.
  void durableHere(long offset) {
    if (durableHere.getAndAccumulate(offset, Math::max) < offset) {
      waits.passed(readableEnd());
    }
  }

  private long readableEnd() {
    return Math.min(highWatermark.get(), durableHere.get());
  }

  /// A writer begins with a segment here: none of its copies has any of it.
  void writerBegins(SegmentRecord segment) {
    long[] ends = new long[segment.replicas().size()];
    Arrays.fill(ends, segment.baseOffset());
    progress = new ReplicaProgress(segment, new AtomicLongArray(ends));
  }

  /// A replica of the segment that is written here is synced up to an offset.
  ///
  /// @param replica its place among the segment's replicas
  void replicaDurable(SegmentRecord segment, int replica, long offset) {
    ReplicaProgress known = progress;
    // A writer that has ended may still hear of its segment.
    if (known != null && known.segment().id().equals(segment.id())) {
      known.ends().set(replica, offset);
    }
  }

  /// How far each replica of a segment is synced, as the writer heard.
  private record ReplicaProgress(SegmentRecord segment, AtomicLongArray ends) {}

  /// Adds the copies of the open segment that lack some of what was written here.
  void addBehind(List<LaggingReplicas.Behind> behind) {
    ReplicaProgress known = progress;
    if (known == null) {
      return;
    }
    SegmentRecord segment = known.segment();
    long end = logEndOffset;
    for (int i = 0; i < known.ends().length(); i++) {
      long durable = known.ends().get(i);
      if (durable < end && segment.id().equals(record.last().id())) {
        behind.add(
            new LaggingReplicas.Behind(
                segment.id(), segment.replicas().get(i).node(), durable, end));
      }
    }
  }

  void logEndAdvanced(long offset) {
    logEndOffset = offset;
  }

  /// The topic is deleted.
  void gone() {
    isGone = true;
    waits.wakeAll();
  }

  /// Another node writes the partition now. What is committed here can still be read by who holds
  /// on to it; nobody waits for more.
  void moved() {
    isMoved = true;
    waits.wakeAll();
  }

  /// The node's actors have ended: nobody else answers any more.
  void stopped() {
    isStopped = true;
    waits.wakeAll();
    unanswered.forEach(Answer::unknown);
  }

  PartitionRecord record() {
    return record;
  }

  // ---- what the edges see

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public int epoch() {
    return record.last().epoch();
  }

  @Override
  public long logStartOffset() {
    return logStart.get();
  }

  @Override
  public long highWatermark() {
    return highWatermark.get();
  }

  @Override
  public long logEndOffset() {
    return logEndOffset;
  }

  @Override
  public List<NodeId> holders(long offset) {
    PartitionRecord current = record;
    SegmentRecord last = current.last();
    ReplicaProgress known = progress;
    List<NodeId> holders = new ArrayList<>();
    if (isGone || isMoved || offset < current.logStartOffset() || offset >= highWatermark.get()) {
      return holders;
    }
    SegmentRecord segment = segmentOf(current.chain(), offset);
    for (int i = 0; i < last.replicas().size(); i++) {
      ReplicaId replica = last.replicas().get(i);
      boolean isHolder =
          segment.state() instanceof SegmentState.Sealed sealed
              ? sealed.replicas().contains(replica)
              : known != null
                  && known.segment().id().equals(segment.id())
                  && known.ends().get(i) > offset;
      if (isHolder && !replica.node().equals(last.writer().node())) {
        holders.add(replica.node());
      }
    }
    return holders;
  }

  @Override
  public void append(ByteBuffer batch, BatchInfo info, Consumer<AppendResult> onResult) {
    append(batch, info, 0, () -> {}, onResult);
  }

  @Override
  public void append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    ActorRef<PartitionCommand> actor = router;
    if (isGone || actor == null) {
      onTaken.run();
      onResult.accept(
          new AppendResult.Refused(
              AppendResult.Reason.UNKNOWN_PARTITION, "partition " + id + " is not served here"));
      return;
    }
    int sizeBytes = info.sizeBytes();
    long pending = pendingBytes.addAndGet(sizeBytes);
    // A single batch is always let in, however large.
    boolean isOverload =
        !batch.hasRemaining() || (pending > pendingBytesMax && pending > sizeBytes);
    Answer answer = new Answer(sizeBytes, onTaken, onResult);
    unanswered.add(answer);
    if (isOverload) {
      answer.taken();
    }
    actor.tell(
        new PartitionCommand.Append(
            isOverload ? EMPTY : batch, info, connection, isOverload, answer));
    if (isStopped) {
      // The actor may have ended before the batch reached it, after those left were answered.
      answer.unknown();
    }
  }

  /// The writer refuses it once more, in its turn among the producer's other batches.
  @Override
  public void refused(BatchInfo first, Runnable onTold) {
    append(EMPTY, first, result -> onTold.run());
  }

  /// Who waits for the end of an append. The first answer counts.
  private final class Answer implements PartitionCommand.Appender {
    private final int sizeBytes;
    private final AtomicReference<@Nullable Runnable> onTaken;
    private final Consumer<AppendResult> onResult;

    Answer(int sizeBytes, Runnable onTaken, Consumer<AppendResult> onResult) {
      this.sizeBytes = sizeBytes;
      this.onTaken = new AtomicReference<>(onTaken);
      this.onResult = onResult;
    }

    @Override
    public void taken() {
      Runnable first = onTaken.getAndSet(null);
      if (first != null) {
        ListenerCallback.run(first);
      }
    }

    @Override
    public void copied(Runnable onCopyTaken) {
      taken();
      onTaken.set(onCopyTaken);
      if (!unanswered.contains(this)) {
        // Answered meanwhile: nobody else looks any more.
        taken();
      }
    }

    @Override
    public void accept(AppendResult result) {
      if (unanswered.remove(this)) {
        pendingBytes.addAndGet(-sizeBytes);
        taken();
        ListenerCallback.run(() -> onResult.accept(result));
      }
    }

    void unknown() {
      accept(new AppendResult.Unknown("partition " + id + ": the node stopped"));
    }
  }

  @Override
  public LogRead read(long offset, int maxBytes) {
    long committed = readableEnd();
    PartitionRecord chain = record;
    if (isGone) {
      return new LogRead.Failed("partition " + id + " is deleted");
    }
    if (isStopped) {
      return new LogRead.Failed("the node stopped");
    }
    if (offset < logStart.get()) {
      return belowStart();
    }
    if (offset > Math.max(highWatermark.get(), logEndOffset)) {
      // Another node may have gone on from here and shown more (I20).
      return isLeadershipSure()
          ? new LogRead.OutOfRange(logStart.get(), logEndOffset)
          : new LogRead.AtEnd(committed);
    }
    long from = afterGap(chain.chain(), offset);
    if (from >= committed) {
      return new LogRead.AtEnd(committed);
    }
    SegmentRecord segment = segmentOf(chain.chain(), from);
    long end = Math.min(committed, endOf(segment, committed));
    try {
      LogSlice slice = slice(segment, from, end, maxBytes);
      if (slice.nextOffset() <= from && from < logStart.get()) {
        slice.close();
        return belowStart();
      }
      if (slice.nextOffset() <= from) {
        // Committed, and yet not there: saying "no batches" would make a reader ask for ever.
        slice.close();
        return new LogRead.Failed(
            "offset " + from + " of partition " + id + " is committed but cannot be read");
      }
      return new LogRead.Batches(slice, slice.nextOffset());
    } catch (StoreException e) {
      if (from < logStart.get()) {
        return belowStart(); // The segment went meanwhile.
      }
      if (e.category() == StoreException.Category.DAMAGED) {
        long next = Math.min(end, Math.max(from + 1, e.readableFrom().orElse(end)));
        return new LogRead.Damaged(next, String.valueOf(e.getMessage()));
      }
      return new LogRead.Failed(String.valueOf(e.getMessage()));
    }
  }

  private LogRead belowStart() {
    return new LogRead.OutOfRange(logStart.get(), logEndOffset);
  }

  /// From this store, or from another one where this one has no whole copy.
  private LogSlice slice(SegmentRecord segment, long offset, long end, int maxBytes)
      throws StoreException {
    PeerSegmentSource others = remote;
    boolean isElsewhere = others != null && others.isElsewhere(segment);
    StoreException damage;
    try {
      LogSlice slice = reads.read(segment.id(), offset, end, maxBytes);
      if (others == null || !isElsewhere || slice.nextOffset() > offset) {
        return slice;
      }
      slice.close();
      return others.read(segment, offset, end, maxBytes);
    } catch (StoreException e) {
      boolean isDamaged = tellDamage(segment, e);
      if (e.category() == StoreException.Category.FAILED || others == null) {
        throw e;
      }
      if (!isElsewhere && !isDamaged) {
        throw e;
      }
      damage = e;
    }
    if (!others.hasOthers(segment)) {
      throw damage;
    }
    try {
      return others.read(segment, offset, end, maxBytes);
    } catch (StoreException e) {
      // Lost is only what is damaged on every copy; reading goes on where the first of them can.
      throw e.category() == StoreException.Category.DAMAGED ? first(damage, e) : e;
    }
  }

  private static StoreException first(StoreException here, StoreException elsewhere) {
    return switch (here.category()) {
      case DAMAGED ->
          here.readableFrom().orElse(Long.MAX_VALUE) <= elsewhere.readableFrom().orElse(0)
              ? here
              : elsewhere;
      // The error may pass.
      case UNREADABLE -> here;
      default -> elsewhere;
    };
  }

  /// Has a copy here looked at when a read found it bad.
  private boolean tellDamage(SegmentRecord segment, StoreException e) {
    boolean isDamaged =
        e.category() == StoreException.Category.DAMAGED
            || e.category() == StoreException.Category.UNREADABLE;
    if (isDamaged) {
      onDamaged.accept(segment.id());
    }
    return isDamaged;
  }

  @Override
  public CompletionStage<Boolean> confirmLeadership() {
    ActorRef<PartitionCommand> actor = router;
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    if (actor == null || isGone || isMoved || isStopped) {
      answer.complete(false);
    } else {
      actor.tell(new PartitionCommand.Confirm(answer));
    }
    return answer.completeOnTimeout(false, LEADERSHIP_SECONDS, TimeUnit.SECONDS);
  }

  /// Waits for the answer: only for a reader that asks for what is not there.
  private boolean isLeadershipSure() {
    return confirmLeadership().toCompletableFuture().join();
  }

  @Override
  public long readableBytes(long offset, long limitBytes) {
    long committed = readableEnd();
    PartitionRecord current = record;
    long from = afterGap(current.chain(), offset);
    if (isGone || offset < logStart.get() || from >= committed) {
      return 0;
    }
    SegmentRecord segment = segmentOf(current.chain(), from);
    if (endOf(segment, committed) < committed) {
      // There may be thousands, and each would have to be looked up in a file.
      return limitBytes;
    }
    try {
      return Math.min(reads.bytesBetween(segment.id(), from, committed), limitBytes);
    } catch (StoreException e) {
      // The read itself will tell; a waiting reader must be woken to hear it.
      return limitBytes;
    }
  }

  @Override
  public Wait awaitBeyond(long offset, Runnable wake) {
    long from = afterGap(record.chain(), offset);
    HighWatermarkWaits.Waiting wait = waits.add(from, wake);
    if ((readableEnd() > from || isGone || isMoved || isStopped) && wait.remove()) {
      ListenerCallback.run(wake);
    }
    return wait;
  }

  @Override
  public @Nullable RecordPosition firstAtOrAfter(long timestamp) {
    long committed = readableEnd();
    for (SegmentRecord segment : record.chain()) {
      long end = Math.min(committed, endOf(segment, committed));
      long from = Math.max(segment.baseOffset(), logStart.get());
      if (from < end) {
        SegmentReads.Found found =
            lookUp(
                segment,
                end,
                () -> reads.firstAtOrAfter(segment.id(), timestamp, from, end),
                others -> others.firstAtOrAfter(segment, timestamp, from, end));
        if (found != null) {
          return new RecordPosition(found.offset(), found.timestamp(), segment.epoch());
        }
      }
    }
    return null;
  }

  @Override
  public @Nullable RecordPosition maxTimestamp() {
    long committed = readableEnd();
    RecordPosition best = null;
    PVector<SegmentRecord> chain = record.chain();
    // The newest first: what is older is mostly passed over.
    for (int i = chain.size() - 1; i >= 0; i--) {
      SegmentRecord segment = chain.get(i);
      long least = best == null ? Long.MIN_VALUE : best.timestamp();
      long end = Math.min(committed, endOf(segment, committed));
      long from = Math.max(segment.baseOffset(), logStart.get());
      if (from < end) {
        SegmentReads.Found found =
            lookUp(
                segment,
                end,
                () -> reads.maxTimestamp(segment.id(), from, end),
                others -> others.maxTimestamp(segment, from, end, least));
        if (found != null && found.timestamp() >= least) {
          best = new RecordPosition(found.offset(), found.timestamp(), segment.epoch());
        }
      }
    }
    return best;
  }

  @Override
  public @Nullable EpochEnd endOf(int epoch) {
    long committed = highWatermark.get();
    PVector<SegmentRecord> chain = record.chain();
    SegmentRecord segment = chain.get(lastOf(chain, each -> each.epoch() <= epoch));
    if (segment.epoch() <= epoch) {
      // What is sealed is committed, even if the high watermark says so only a moment later.
      return new EpochEnd(segment.epoch(), endOf(segment, committed));
    }
    // Retention removed the epoch's segments, which may all have been empty: the epoch ended where
    // the log begins now, or before. "Unknown" would make a consumer reset its position and skip
    // records. No writer has epoch 0, so it can only stand for records that were removed.
    long begin = chain.get(0).baseOffset();
    return epoch > 0 || (epoch == 0 && begin > 0) ? new EpochEnd(epoch, begin) : null;
  }

  private interface LookUp {
    SegmentReads.@Nullable Found find() throws StoreException;
  }

  private interface RemoteLookUp {
    SegmentReads.@Nullable Found find(PeerSegmentSource others) throws StoreException;
  }

  private SegmentReads.@Nullable Found lookUp(
      SegmentRecord segment, long end, LookUp here, RemoteLookUp elsewhere) {
    PeerSegmentSource others = remote;
    try {
      if (others == null || !others.isElsewhere(segment)) {
        return here.find();
      }
      if (holds(segment)) {
        try {
          return here.find();
        } catch (StoreException e) {
          if (!tellDamage(segment, e)) {
            throw e;
          }
        }
      }
      return elsewhere.find(others);
    } catch (StoreException e) {
      if (end <= logStart.get()) {
        return null; // The segment went meanwhile.
      }
      throw new LogReadException(
          "partition " + id + ", segment " + segment.id() + ": " + e.getMessage(), e);
    }
  }

  /// Whether everything up to the end of a sealed segment is here.
  private boolean holds(SegmentRecord segment) {
    if (!(segment.state() instanceof SegmentState.Sealed sealed)) {
      return true;
    }
    try {
      reads.digestAt(segment.id(), sealed.endOffset());
      return true;
    } catch (StoreException | IllegalArgumentException e) {
      return false;
    }
  }

  private static long endOf(SegmentRecord segment, long committed) {
    return segment.state() instanceof SegmentState.Sealed sealed ? sealed.endOffset() : committed;
  }

  /// Where a reader at an offset goes on: there, or after the gap that a forced seal left. Nobody
  /// ever gets a record in between, so that one who waits there would wait for ever.
  private static long afterGap(PVector<SegmentRecord> chain, long offset) {
    int index = indexOf(chain, offset);
    boolean isInGap =
        index + 1 < chain.size()
            && chain.get(index).state() instanceof SegmentState.Sealed sealed
            && offset >= sealed.endOffset();
    return isInGap ? chain.get(index + 1).baseOffset() : offset;
  }

  private static SegmentRecord segmentOf(PVector<SegmentRecord> chain, long offset) {
    return chain.get(indexOf(chain, offset));
  }

  /// The last segment whose base is at or below the offset.
  private static int indexOf(PVector<SegmentRecord> chain, long offset) {
    return lastOf(chain, segment -> segment.baseOffset() <= offset);
  }

  /// The last segment of those at the chain's beginning that are meant; the first when none is.
  private static int lastOf(PVector<SegmentRecord> chain, Predicate<SegmentRecord> isMeant) {
    int low = 0;
    int high = chain.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (isMeant.test(chain.get(middle))) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
