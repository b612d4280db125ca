package io.floe.actors.partition;

import io.floe.actors.keys.VersionLookups;
import io.floe.actors.metrics.TopicTraffic;
import io.floe.actors.transit.Passage;
import io.floe.api.limits.Limit;
import io.floe.api.log.AppendResult;
import io.floe.consensus.replication.core.VersionClaim;
import io.floe.model.ClusterClock;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.transaction.Marker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// Bounds the mailbox of a partition's router by the bytes of unanswered appends.
///
/// An append over the limit is passed on without its bytes, so that the writer refuses it in order
/// with the producer's other batches. Every append is answered exactly once, even if the actors
/// stop while it is in a mailbox.
///
/// Thread-safety: any thread.
final class AppendLimiter {
  static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private static final List<Limit> WRITER_LIMITS =
      List.of(Limit.APPENDS_IN_FLIGHT, Limit.ROLL_QUEUE, Limit.PARTITION_TRANSACTIONS);

  private final PartitionId id;
  private final long pendingBytesMax;
  private final TopicTraffic traffic;
  private final AtomicLong pendingBytes = new AtomicLong();
  private final Set<Answer> unanswered = ConcurrentHashMap.newKeySet();
  private volatile boolean isStopped;

  /// Null unless the topic is versioned. Set before the partition is published.
  private @Nullable VersionLookups lookups;

  /// Makes every append pass the lookups on its way to the router.
  void lookUpVersions(VersionLookups given) {
    lookups = given;
  }

  AppendLimiter(PartitionId id, long pendingBytesMax, TopicTraffic traffic) {
    this.traffic = traffic;
    this.id = id;
    this.pendingBytesMax = pendingBytesMax;
  }

  void send(
      ActorRef<PartitionCommand> router,
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      AppendKind kind,
      Passage passage,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    Answer answer = new Answer(info, true, onTaken, onResult);
    answer.passage = passage;
    send(router, batch, info, connection, kind, answer);
  }

  /// The metrics count its records, which may be fewer than its offsets.
  void sendMirrored(
      ActorRef<PartitionCommand> router,
      ByteBuffer batch,
      Passage passage,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    BatchInfo info = BatchInfo.of(batch, 0);
    Answer answer = new Answer(info, true, onTaken, onResult);
    answer.passage = passage;
    answer.records = BatchHeader.recordCount(batch, 0);
    send(router, batch, info, 0, new AppendKind.Mirrored(BatchHeader.baseOffset(batch, 0)), answer);
  }

  /// A marker passes the limit: the batches that fill it may be waiting for that marker.
  void sendMarker(
      ActorRef<PartitionCommand> router,
      Marker marker,
      ClusterClock clock,
      Consumer<AppendResult> onResult) {
    ByteBuffer batch = PartitionCommand.Append.batchOf(marker, clock);
    BatchInfo info = BatchInfo.of(batch, 0);
    Answer answer = new Answer(info, false, () -> {}, onResult);
    send(router, batch, info, 0, new AppendKind.TransactionEnd(marker.number()), answer);
  }

  /// Passes on the header of a batch that a listener has refused, and has counted already.
  void sendRefused(ActorRef<PartitionCommand> router, BatchInfo info, Runnable onRecorded) {
    send(
        router,
        EMPTY,
        info,
        0,
        AppendKind.Plain.PLAIN,
        new Answer(info, false, () -> {}, _ -> onRecorded.run()));
  }

  private void send(
      ActorRef<PartitionCommand> router,
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      AppendKind kind,
      Answer answer) {
    int sizeBytes = info.sizeBytes();
    long pending = pendingBytes.addAndGet(sizeBytes);
    // A single batch is always admitted, however large.
    boolean isOverLimit = pending > pendingBytesMax && pending > sizeBytes;
    boolean isOverload = !batch.hasRemaining() || (isOverLimit && !info.kind().isMarker());
    unanswered.add(answer);
    if (isOverload) {
      // Admission leaves the bytes out if recompressed batches take too much memory.
      answer.exceeded = batch.hasRemaining() ? Limit.PENDING_APPENDS : Limit.RECOMPRESSION_MEMORY;
      answer.taken();
    }
    PartitionCommand.Append append =
        new PartitionCommand.Append(
            isOverload ? EMPTY : batch, info, connection, isOverload, kind, answer);
    if (lookups == null) {
      router.tell(append);
    } else {
      lookups.submit(
          !isOverload && kind == AppendKind.Plain.PLAIN ? batch : null,
          new Lookup(router, append, answer));
    }
    if (isStopped) {
      // stop() may have run before this append was registered.
      answer.unknown();
    }
  }

  /// Answers all pending and future appends with an unknown outcome.
  void stop() {
    isStopped = true;
    unanswered.forEach(Answer::unknown);
  }

  /// An append that waits for its versions.
  private record Lookup(
      ActorRef<PartitionCommand> router, PartitionCommand.Append append, Answer answer)
      implements VersionLookups.Receiver {
    @Override
    public void found(@Nullable VersionClaim claim) {
      router.tell(
          claim == null
              ? append
              : new PartitionCommand.Append(
                  append.batch(),
                  append.info(),
                  append.connection(),
                  false,
                  new AppendKind.Versioned(claim),
                  answer));
    }

    @Override
    public void unavailable(String cause) {
      answer.lookupProblem = cause;
      answer.taken();
      router.tell(
          new PartitionCommand.Append(EMPTY, append.info(), append.connection(), true, answer));
    }
  }

  /// The callbacks of one append. Only the first result is delivered.
  private final class Answer implements PartitionCommand.Appender {
    private final BatchInfo info;
    private final boolean isCounted;
    private final long startNanos = System.nanoTime();
    private final AtomicReference<@Nullable Runnable> onTaken;
    private final Consumer<AppendResult> onResult;

    /// Why the append was passed on without its bytes. Set before it is sent.
    private @Nullable Limit exceeded;

    /// Why its versions could not be looked up. Set before it is sent.
    private @Nullable String lookupProblem;

    private int records;
    private Passage passage = Passage.DIRECT;

    Answer(BatchInfo info, boolean isCounted, Runnable onTaken, Consumer<AppendResult> onResult) {
      this.info = info;
      records = info.recordCount();
      this.isCounted = isCounted;
      this.onTaken = new AtomicReference<>(onTaken);
      this.onResult = onResult;
    }

    @Override
    public Passage passage() {
      return passage;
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
        // Already answered, so accept() will not release the copy.
        taken();
      }
    }

    @Override
    public void accept(AppendResult given) {
      if (unanswered.remove(this)) {
        AppendResult result =
            lookupProblem != null
                    && given instanceof AppendResult.Refused overload
                    && overload.reason() == AppendResult.Reason.OVERLOADED
                ? new AppendResult.Refused(
                    overload.reason(), "partition " + id + ": " + lookupProblem)
                : given;
        pendingBytes.addAndGet(-info.sizeBytes());
        if (isCounted) {
          traffic.appendAnswered(result, info.sizeBytes(), records, System.nanoTime() - startNanos);
          if (result instanceof AppendResult.Refused refused) {
            report(refused);
          }
        }
        taken();
        ListenerCallback.run(() -> onResult.accept(result));
      }
    }

    private void report(AppendResult.Refused refused) {
      Limit limit =
          refused.reason() == AppendResult.Reason.NO_SPACE
              ? Limit.DISK_SPACE
              : exceeded != null && refused.reason() == AppendResult.Reason.OVERLOADED
                  ? exceeded
                  : Limit.namedIn(refused.message(), WRITER_LIMITS);
      if (limit != null) {
        traffic.refusedAt(limit, refused.message());
      }
    }

    void unknown() {
      accept(new AppendResult.Unknown("partition " + id + ": the node stopped"));
    }
  }
}
