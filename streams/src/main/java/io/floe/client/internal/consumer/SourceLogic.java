package io.floe.client.internal.consumer;

import io.floe.client.ConsumerException;
import io.floe.client.ConsumerSettings;
import io.floe.client.OutOfRangePolicy;
import io.floe.client.StartAt;
import io.floe.client.TopicPartition;
import io.floe.client.internal.ClientErrors;
import io.floe.client.internal.connection.AssignedPartition;
import io.floe.client.internal.connection.LogClient;
import io.floe.client.internal.connection.PartitionReader;
import io.floe.client.internal.group.GroupSession;
import io.floe.model.Exhaustive;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
/// Each partition has a cursor, and a cursor goes round: it *wants* a read, a read is under way,
/// the read brought batches and it wants the next, or the read found the end and it *waits* for the
/// partition to wake it, or the read failed and it *rests* before it wants again. At most one read
/// of a partition is under way, so its order is the log's.
///
/// Reads are paid from one budget for all cursors, [ConsumerSettings#bufferBytesMax()]: a read
/// reserves its bound before it starts, and starts only while at most half the budget is in use, so
/// that reads are large and the bound holds. Cursors want in a queue and emit in a queue, one batch
/// a turn: a full partition cannot starve the others.
///
/// A failure of a partition waits behind its batches: every record before the failure's place is
/// delivered first.
///
/// Thread-safety: as every stage, its own callbacks only; reads and wakes come back by
/// [AsyncCallback], which drops what arrives after the end.
@SuppressWarnings("serial") // The lambdas for Pekko are serializable, but never serialized.
final class SourceLogic<T> extends TimerGraphStageLogic {
  private static final Logger LOG = LoggerFactory.getLogger(SourceLogic.class);
  private static final Object REFRESH = new Object();

  private static final class Cursor {
    final AssignedPartition assigned;
    final ArrayDeque<PartitionReader.Batch> batches = new ArrayDeque<>();

    /// Where the next read starts; not an offset until a read found the place.
    StartAt readAt;

    boolean isReady;
    boolean isGone;
    long failingSinceNanos = -1;
    boolean wokeInVain;

    /// Whether a read has found the place: the offset is one of the log's.
    boolean hasRead;

    @Nullable ConsumerException failure;
    LogClient.@Nullable Await wait;
    CompletableFuture<Void> read = CompletableFuture.completedFuture(null);

    Cursor(AssignedPartition assigned) {
      this.assigned = assigned;
      this.readAt = assigned.start();
    }
  }

  private record Returned(Cursor cursor, PartitionReader.Outcome outcome) {}

  private record Found(@Nullable Partitions partitions, @Nullable Throwable failure) {}

  private final Outlet<T> out;
  private final ConsumerSettings<?, ?> settings;
  private final SourceRun<T> run;
  private final AsyncCallback<Found> found;
  private final AsyncCallback<GroupSession.Event> grouped;
  private final StageControl control;
  private final AsyncCallback<Returned> returned;
  private final AsyncCallback<Cursor> woken;
  private final AsyncCallback<Throwable> crashed;

  private final List<Cursor> cursors = new ArrayList<>();
  private final ArrayDeque<Cursor> wanting = new ArrayDeque<>();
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
    this.run = run;
    this.found = createAsyncCallback(this::onFound);
    this.grouped = createAsyncCallback(this::onGroup);
    this.returned = createAsyncCallback(this::onReturned);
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
    Supplier<CompletionStage<Partitions>> subscription = run.partitions();
    if (subscription != null) {
      subscription
          .get()
          .whenComplete((partitions, failure) -> found.invoke(new Found(partitions, failure)));
    } else if (run.session() != null) {
      run.session().start(grouped::invoke);
    }
  }

  private void onGroup(GroupSession.Event event) {
    if (event instanceof GroupSession.Assigned given) {
      if (run.handler() != null) {
        run.handler().onAssign(names(given.partitions()));
      }
      given.partitions().forEach(this::add);
      startReads();
    } else if (event instanceof GroupSession.Revoked taken) {
      cursors.removeIf(
          cursor -> {
            boolean isTaken = taken.partitions().contains(cursor.assigned.name());
            if (isTaken) {
              drop(cursor);
            }
            return isTaken;
          });
      if (run.handler() != null) {
        if (taken.isLost()) {
          run.handler().onLost(taken.partitions());
        } else {
          run.handler().onRevoke(taken.partitions());
        }
      }
      if (run.session() != null && !taken.isLost()) {
        run.session().released(taken.partitions());
      }
      emit();
    } else if (event instanceof GroupSession.Failed failed) {
      failStage(failed.cause());
    } else {
      throw Exhaustive.unhandled(GroupSession.Event.class, event);
    }
  }

  static Set<TopicPartition> names(List<AssignedPartition> partitions) {
    return partitions.stream().map(AssignedPartition::name).collect(Collectors.toSet());
  }

  /// Forgets a partition: nothing of it is emitted any more.
  private void drop(Cursor cursor) {
    cursor.isGone = true;
    stopWaiting(cursor);
    cancelTimer(cursor);
    wanting.remove(cursor);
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

  private void onFound(Found result) {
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
    if (key instanceof Cursor rested) {
      wanting.add(rested);
    } else if (partitions != null) {
      partitions.added().forEach(this::add);
    }
    startReads();
  }

  private void add(AssignedPartition assigned) {
    Cursor cursor = new Cursor(assigned);
    cursors.add(cursor);
    wanting.add(cursor);
  }

  private void startReads() {
    if (!hasDemanded || executor == null) {
      return;
    }
    while (!wanting.isEmpty() && bufferedBytes + reservedBytes <= settings.bufferBytesMax() / 2) {
      Cursor cursor = wanting.remove();
      reservedBytes += settings.fetchBytesMax();
      AssignedPartition assigned = cursor.assigned;
      StartAt from = cursor.readAt;
      cursor.read =
          run.log()
              .read(assigned, from, settings.fetchBytesMax(), executor)
              .<Void>handle(
                  (outcome, failure) -> {
                    returned(cursor, outcome, failure);
                    return null;
                  })
              .toCompletableFuture();
    }
  }

  /// On any thread. What a read throws must come back too, or the cursor would stand still; an
  /// `Error` fails the stream.
  private void returned(
      Cursor cursor, PartitionReader.@Nullable Outcome outcome, @Nullable Throwable failure) {
    if (outcome != null) {
      returned.invoke(new Returned(cursor, outcome));
      return;
    }
    Throwable cause = ClientErrors.unwrap(failure);
    if (cause instanceof Error error) {
      crashed.invoke(error);
    } else {
      returned.invoke(new Returned(cursor, new PartitionReader.TryAgain("read failed: " + cause)));
    }
  }

  private void onReturned(Returned result) {
    Cursor cursor = result.cursor();
    reservedBytes -= settings.fetchBytesMax();
    if (cursor.isGone) {
      startReads();
      return;
    }
    PartitionReader.Outcome outcome = result.outcome();
    if (outcome instanceof PartitionReader.Data data) {
      settle(cursor);
      cursor.hasRead = true;
      cursor.readAt = data.next();
      for (PartitionReader.Batch batch : data.batches()) {
        cursor.batches.add(batch);
        bufferedBytes += batch.sizeBytes();
      }
      enqueue(cursor);
      if (data.failure() == null) {
        wanting.add(cursor);
      } else {
        cursor.failure = data.failure();
      }
    } else if (outcome instanceof PartitionReader.AtEnd atEnd) {
      cursor.failingSinceNanos = -1;
      cursor.hasRead = true;
      cursor.readAt = atEnd.place();
      await(cursor, atEnd.place().value());
    } else if (outcome instanceof PartitionReader.EpochEnded ended) {
      settle(cursor);
      LOG.atWarn()
          .addKeyValue("topic", cursor.assigned.name().topic())
          .addKeyValue("partition", cursor.assigned.name().partition())
          .addKeyValue("offset", ended.endOffset())
          .log("the log has lost its records from here to {}; going on here", ended.offset());
      cursor.readAt = StartAt.offset(ended.endOffset());
      wanting.add(cursor);
    } else if (outcome instanceof PartitionReader.OutOfRange outside) {
      if (cursor.hasRead && outside.offset() > outside.logEndOffset()) {
        // What was read was committed: a node says this that has not heard of it yet.
        rest(cursor, "the node's log ends at " + outside.logEndOffset());
      } else {
        settle(cursor);
        reset(cursor, outside);
      }
    } else if (outcome instanceof PartitionReader.TryAgain failed) {
      rest(cursor, failed.message());
    } else if (outcome instanceof PartitionReader.Failed failed) {
      fail(cursor, failed.failure());
    } else {
      throw Exhaustive.unhandled(PartitionReader.Outcome.class, outcome);
    }
    startReads();
    emit();
  }

  private static void settle(Cursor cursor) {
    cursor.failingSinceNanos = -1;
    cursor.wokeInVain = false;
  }

  private void await(Cursor cursor, long offset) {
    if (cursor.wokeInVain) {
      // A partition that stands still wakes its waiters at once; do not spin on it.
      cursor.wokeInVain = false;
      scheduleOnce(cursor, settings.retryBackoff());
    } else {
      cursor.wait = run.log().awaitBeyond(cursor.assigned.id(), offset, () -> woken.invoke(cursor));
    }
  }

  private void onWoken(Cursor cursor) {
    if (cursor.isGone) {
      return;
    }
    stopWaiting(cursor);
    cursor.wokeInVain = true;
    wanting.add(cursor);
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
    // "Earliest" was looked up just before retention moved it: that is not the reader's fault.
    if (isEarliest || settings.outOfRange() == OutOfRangePolicy.EARLIEST) {
      cursor.readAt = StartAt.offset(outside.logStartOffset());
      wanting.add(cursor);
    } else if (settings.outOfRange() == OutOfRangePolicy.LATEST) {
      cursor.readAt = StartAt.offset(outside.highWatermark());
      wanting.add(cursor);
    } else {
      fail(
          cursor,
          ClientErrors.FACTORY.offsetOutOfRange(
              cursor.assigned.name(),
              outside.offset(),
              outside.logStartOffset(),
              outside.logEndOffset()));
    }
  }

  private void rest(Cursor cursor, String message) {
    long now = System.nanoTime();
    if (cursor.failingSinceNanos < 0) {
      cursor.failingSinceNanos = now;
    }
    if (now - cursor.failingSinceNanos > settings.unavailableTimeout().toNanos()) {
      long offset = cursor.readAt instanceof StartAt.Offset at ? at.value() : -1;
      fail(cursor, ClientErrors.FACTORY.unavailable(cursor.assigned.name(), offset, message));
    } else {
      scheduleOnce(cursor, settings.retryBackoff());
    }
  }

  private void fail(Cursor cursor, ConsumerException failure) {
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
    } catch (ConsumerException e) {
      failStage(e);
      return;
    }
    startReads();
  }

  /// Opens the next batch of the next cursor; false when there is none, or when a failure's turn
  /// has come.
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
