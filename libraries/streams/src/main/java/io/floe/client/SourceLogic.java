package io.floe.client;

import io.floe.model.Exhaustive;
import io.floe.model.transaction.Isolation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of a source.
///
/// Each partition has a cursor. A cursor is queued for a read, is reading, is waiting at the end of
/// the log, or is backing off after a failed read. At most one read per partition is in flight,
/// which preserves the log's order.
///
/// All cursors share one budget, [ConsumerSettings#bufferBytesMax()]. A read reserves its maximum
/// size and starts only while at most half the budget is in use, so reads stay large and the limit
/// holds. Cursors take turns to read and to emit one batch, so a busy partition cannot starve the
/// others.
///
/// A partition's failure is queued behind its batches, so every earlier record is delivered first.
///
/// Thread-safety: the stage's own callbacks only. Reads and wake-ups return through an
/// [AsyncCallback], which drops messages after the stage has stopped.
@SuppressWarnings("serial") // The lambdas for Pekko are serializable, but never serialized.
final class SourceLogic<T> extends TimerGraphStageLogic {
  private static final Logger LOG = LoggerFactory.getLogger(SourceLogic.class);
  private static final Object REFRESH = new Object();

  private static final class Cursor {
    final AssignedPartition assigned;
    final ArrayDeque<PartitionReader.Batch> batches = new ArrayDeque<>();

    /// Where the next read starts. Becomes an offset when a read has resolved it.
    StartAt readAt;

    boolean isReady;
    boolean isDropped;
    long failingSinceNanos = -1;
    boolean wasWokenWithoutData;

    /// Whether a read has succeeded, which proves that the offset existed in the log.
    boolean hasRead;

    @Nullable RuntimeException failure;
    LogClient.@Nullable Await wait;
    CompletableFuture<Void> read = CompletableFuture.completedFuture(null);

    Cursor(AssignedPartition assigned) {
      this.assigned = assigned;
      this.readAt = assigned.start();
    }
  }

  private record ReadResult(Cursor cursor, PartitionReader.Outcome outcome) {}

  private record Lookup(@Nullable Partitions partitions, @Nullable Throwable failure) {}

  private final Outlet<T> out;
  private final ConsumerSettings<?, ?> settings;
  private final Isolation isolation;
  private final SourceRun<T> run;
  private final AsyncCallback<Lookup> lookedUp;
  private final AsyncCallback<GroupSession.Event> groupEvents;
  private final StageControl control;
  private final AsyncCallback<ReadResult> readCompleted;
  private final AsyncCallback<Cursor> woken;
  private final AsyncCallback<Throwable> crashed;

  private final List<Cursor> cursors = new ArrayList<>();
  private final ArrayDeque<Cursor> readQueue = new ArrayDeque<>();
  private final ArrayDeque<Cursor> ready = new ArrayDeque<>();
  private @Nullable Partitions partitions;
  private @Nullable Executor executor;
  private boolean hasDemanded;
  private long bufferedBytes;
  private long reservedBytes;

  /// The batch that is being emitted: at the head of the cursor's queue.
  private @Nullable Cursor current;

  private SourceStage.@Nullable Elements<T> elements;

  SourceLogic(SourceShape<T> shape, ConsumerSettings<?, ?> settings, SourceRun<T> run) {
    super(shape);
    this.out = shape.out();
    this.settings = settings;
    this.isolation = SourceRun.isolation(settings);
    this.run = run;
    this.lookedUp = createAsyncCallback(this::onLookup);
    this.groupEvents = createAsyncCallback(this::onGroup);
    this.readCompleted = createAsyncCallback(this::onRead);
    this.woken = createAsyncCallback(this::onWoken);
    this.crashed = createAsyncCallback(this::failStage);
    AsyncCallback<Boolean> ending = createAsyncCallback(any -> completeStage());
    this.control = run.control(() -> ending.invoke(true));
    setHandler(
        out,
        new AbstractOutHandler() {
          @Override
          public void onPull() {
            hasDemanded = true;
            emit();
          }
        });
  }

  StageControl control() {
    return control;
  }

  @Override
  public void preStart() {
    executor = materializer().system().dispatchers().lookup(settings.dispatcher());
    Function<ConsumerSettings<?, ?>, CompletionStage<Partitions>> subscription = run.partitions();
    if (subscription != null) {
      subscription
          .apply(settings)
          .whenComplete((partitions, failure) -> lookedUp.invoke(new Lookup(partitions, failure)));
    } else if (run.session() != null) {
      run.session().start(groupEvents::invoke);
    }
  }

  private void onGroup(GroupSession.Event event) {
    if (event instanceof GroupSession.Assigned assigned) {
      run.decoder().assigned(assigned.owned());
      run.notifyAssigned(assigned);
      assigned.partitions().forEach(this::add);
      startReads();
    } else if (event instanceof GroupSession.Revoked revoked) {
      cursors.removeIf(
          cursor -> {
            boolean isRevoked = revoked.partitions().contains(cursor.assigned.name());
            if (isRevoked) {
              drop(cursor);
            }
            return isRevoked;
          });
      run.notifyRevoked(revoked);
      if (run.session() != null && !revoked.isLost()) {
        run.session().released(revoked.partitions());
      }
      emit();
    } else if (event instanceof GroupSession.Failed failed) {
      failStage(failed.cause());
    } else {
      throw Exhaustive.unhandled(GroupSession.Event.class, event);
    }
  }

  /// Forgets a partition: nothing of it is emitted any more.
  private void drop(Cursor cursor) {
    cursor.isDropped = true;
    stopWaiting(cursor);
    cancelTimer(cursor);
    readQueue.remove(cursor);
    ready.remove(cursor);
    if (cursor.equals(current)) {
      current = null;
      elements = null;
    }
    for (PartitionReader.Batch batch : cursor.batches) {
      bufferedBytes -= batch.sizeBytes();
    }
    cursor.batches.clear();
  }

  private void onLookup(Lookup result) {
    Partitions all = result.partitions();
    Throwable failure = result.failure();
    if (all == null) {
      failStage(ClientErrors.unwrap(failure));
      return;
    }
    partitions = all;
    all.atStart().forEach(this::add);
    if (all.mayGrow()) {
      scheduleWithFixedDelay(
          REFRESH, settings.partitionRefreshInterval(), settings.partitionRefreshInterval());
    }
    startReads();
  }

  @Override
  public void postStop() {
    for (Cursor cursor : cursors) {
      stopWaiting(cursor);
    }
    run.ended(
        control,
        CompletableFuture.allOf(
            cursors.stream().map(cursor -> cursor.read).toArray(CompletableFuture<?>[]::new)));
  }

  @Override
  public void onTimer(Object key) {
    if (key instanceof Cursor cursor) {
      readQueue.add(cursor);
    } else if (partitions != null) {
      partitions.added().forEach(this::add);
    }
    startReads();
  }

  private void add(AssignedPartition assigned) {
    Cursor cursor = new Cursor(assigned);
    cursors.add(cursor);
    readQueue.add(cursor);
  }

  private void startReads() {
    if (!hasDemanded || executor == null) {
      return;
    }
    while (!readQueue.isEmpty() && bufferedBytes + reservedBytes <= settings.bufferBytesMax() / 2) {
      Cursor cursor = readQueue.remove();
      reservedBytes += settings.fetchBytesMax();
      AssignedPartition assigned = cursor.assigned;
      StartAt from = cursor.readAt;
      cursor.read =
          run.log()
              .read(assigned, from, isolation, settings.fetchBytesMax(), executor)
              .<Void>handle(
                  (outcome, failure) -> {
                    readCompleted(cursor, outcome, failure);
                    return null;
                  })
              .toCompletableFuture();
    }
  }

  /// Runs on any thread. A failed read must be reported too, or the cursor would stall. An `Error`
  /// fails the stream.
  private void readCompleted(
      Cursor cursor, PartitionReader.@Nullable Outcome outcome, @Nullable Throwable failure) {
    if (outcome != null) {
      readCompleted.invoke(new ReadResult(cursor, outcome));
      return;
    }
    Throwable cause = ClientErrors.unwrap(failure);
    if (cause instanceof Error error) {
      crashed.invoke(error);
    } else {
      readCompleted.invoke(
          new ReadResult(cursor, new PartitionReader.TryAgain("read failed: " + cause)));
    }
  }

  private void onRead(ReadResult result) {
    Cursor cursor = result.cursor();
    reservedBytes -= settings.fetchBytesMax();
    if (cursor.isDropped) {
      startReads();
      return;
    }
    PartitionReader.Outcome outcome = result.outcome();
    if (outcome instanceof PartitionReader.Data data) {
      clearFailures(cursor);
      cursor.hasRead = true;
      cursor.readAt = data.next();
      for (PartitionReader.Batch batch : data.batches()) {
        cursor.batches.add(batch);
        bufferedBytes += batch.sizeBytes();
      }
      if (!data.batches().isEmpty()) {
        enqueue(cursor);
      }
      if (data.skippedFrom() < data.next().value()) {
        run.decoder().skipped(cursor.assigned.name(), data.skippedFrom(), data.next());
      }
      if (data.failure() == null) {
        readQueue.add(cursor);
      } else {
        fail(cursor, data.failure());
      }
    } else if (outcome instanceof PartitionReader.AtEnd atEnd) {
      cursor.failingSinceNanos = -1;
      cursor.hasRead = true;
      cursor.readAt = atEnd.place();
      await(cursor, atEnd.place().value());
    } else if (outcome instanceof PartitionReader.EpochEnded ended) {
      clearFailures(cursor);
      LOG.atWarn()
          .addKeyValue("topic", cursor.assigned.name().topic())
          .addKeyValue("partition", cursor.assigned.name().partition())
          .addKeyValue("offset", ended.endOffset())
          .log(
              "the log was truncated below the read position {}; resuming at the end of the epoch",
              ended.offset());
      cursor.readAt = StartAt.offset(ended.endOffset());
      readQueue.add(cursor);
    } else if (outcome instanceof PartitionReader.OutOfRange outside) {
      if (cursor.hasRead && outside.offset() > outside.logEndOffset()) {
        // The records read so far were committed, so this node is lagging.
        backOff(cursor, "the node's log ends at " + outside.logEndOffset());
      } else {
        clearFailures(cursor);
        reset(cursor, outside);
      }
    } else if (outcome instanceof PartitionReader.TryAgain failed) {
      backOff(cursor, failed.message());
    } else if (outcome instanceof PartitionReader.Failed failed) {
      fail(cursor, failed.failure());
    } else if (outcome instanceof PartitionReader.Denied denied) {
      fail(cursor, denied.refusal());
    } else {
      throw Exhaustive.unhandled(PartitionReader.Outcome.class, outcome);
    }
    startReads();
    emit();
  }

  private static void clearFailures(Cursor cursor) {
    cursor.failingSinceNanos = -1;
    cursor.wasWokenWithoutData = false;
  }

  private void await(Cursor cursor, long offset) {
    if (cursor.wasWokenWithoutData) {
      // A partition that is not being served wakes its waiters at once; do not spin on it.
      cursor.wasWokenWithoutData = false;
      scheduleOnce(cursor, settings.retryBackoff());
    } else {
      cursor.wait =
          run.log()
              .awaitBeyond(cursor.assigned.id(), offset, isolation, () -> woken.invoke(cursor));
    }
  }

  private void onWoken(Cursor cursor) {
    if (cursor.isDropped) {
      return;
    }
    stopWaiting(cursor);
    cursor.wasWokenWithoutData = true;
    readQueue.add(cursor);
    startReads();
  }

  private static void stopWaiting(Cursor cursor) {
    LogClient.Await wait = cursor.wait;
    if (wait != null) {
      cursor.wait = null;
      wait.cancel();
    }
  }

  private void reset(Cursor cursor, PartitionReader.OutOfRange outside) {
    boolean isEarliest = cursor.readAt instanceof StartAt.Earliest;
    // Retention advanced the log start just after "earliest" was resolved.
    if (isEarliest || settings.outOfRange() == OutOfRangePolicy.EARLIEST) {
      cursor.readAt = StartAt.offset(outside.logStartOffset());
      readQueue.add(cursor);
    } else if (settings.outOfRange() == OutOfRangePolicy.LATEST) {
      cursor.readAt = StartAt.offset(outside.endOffset());
      readQueue.add(cursor);
    } else {
      fail(
          cursor,
          new ConsumerException.OffsetOutOfRange(
              cursor.assigned.name(),
              outside.offset(),
              outside.logStartOffset(),
              outside.logEndOffset()));
    }
  }

  private void backOff(Cursor cursor, String message) {
    long now = System.nanoTime();
    if (cursor.failingSinceNanos < 0) {
      cursor.failingSinceNanos = now;
    }
    if (now - cursor.failingSinceNanos > settings.unavailableTimeout().toNanos()) {
      long offset = cursor.readAt instanceof StartAt.Offset at ? at.value() : -1;
      fail(cursor, new ConsumerException.Unavailable(cursor.assigned.name(), offset, message));
    } else {
      scheduleOnce(cursor, settings.retryBackoff());
    }
  }

  private void fail(Cursor cursor, RuntimeException failure) {
    cursor.failure = failure;
    enqueue(cursor);
  }

  private void enqueue(Cursor cursor) {
    if (!cursor.isReady) {
      cursor.isReady = true;
      ready.add(cursor);
    }
  }

  /// Emits when there is demand and something to emit. A failure needs no demand.
  private void emit() {
    try {
      while (isAvailable(out) || current == null) {
        if (current == null && !openNext()) {
          break;
        }
        if (!isAvailable(out)) {
          break;
        }
        T element = elements == null ? null : elements.next();
        if (element == null) {
          endBatch();
        } else {
          push(out, element);
        }
      }
    } catch (ConsumerException | ClientSecurityException e) {
      failStage(e);
      return;
    }
    startReads();
  }

  /// Opens the next cursor's next batch; returns false if there is none. Throws the cursor's
  /// failure when no batch precedes it.
  private boolean openNext() {
    Cursor next = ready.poll();
    if (next == null) {
      return false;
    }
    PartitionReader.Batch batch = next.batches.peek();
    if (batch == null) {
      if (next.failure != null) {
        throw next.failure;
      }
      throw new IllegalStateException("a cursor without a batch was ready: " + next.assigned);
    }
    current = next;
    elements = run.decoder().open(next.assigned.name(), batch.bytes(), batch.fromOffset());
    return true;
  }

  private void endBatch() {
    Cursor ended = current;
    current = null;
    elements = null;
    if (ended != null) {
      bufferedBytes -= ended.batches.remove().sizeBytes();
      ended.isReady = false;
      if (!ended.batches.isEmpty() || ended.failure != null) {
        enqueue(ended);
      }
      startReads();
    }
  }
}
