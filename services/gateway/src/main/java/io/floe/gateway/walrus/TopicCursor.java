package io.floe.gateway.walrus;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.PartitionLog;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// The shared cursor of one topic on the node that writes it, for one tenure of that node: reads
/// what [CursorCore] wants, hands it out, and saves how far everything has arrived.
///
/// Nobody else may save it: this one would write its own place over that. Whoever wants the cursor
/// elsewhere asks this one to [#move].
///
/// Thread-safety: any thread that may block.
final class TopicCursor {
  /// Longest wait for the [CursorStore].
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

  private static final int SEQUENCES_MAX = 10_000;

  /// Bounds how long aborted records keep the lock. The caller asks again.
  private static final long PASS_BYTES_MAX = 16 << 20;

  private final String topic;
  private final PartitionLog log;
  private final int epoch;
  private final CursorStore store;
  private final Jobs jobs;
  private final ReentrantLock lock = new ReentrantLock();
  private final RecordAhead ahead = new RecordAhead(PASS_BYTES_MAX);

  /// Another one after each move.
  private CursorCore core;

  private long moves;

  /// The newest call of each holder.
  private final Map<Holder, Long> sequences =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Holder, Long> eldest) {
          return size() > SEQUENCES_MAX;
        }
      };

  /// Complete when the save that is under way has ended, with whether it was done.
  private CompletableFuture<Boolean> saving = CompletableFuture.completedFuture(true);

  private TopicCursor(
      String topic,
      PartitionLog log,
      int epoch,
      CursorStore store,
      Jobs jobs,
      CursorStore.Place place) {
    this.topic = topic;
    this.log = log;
    this.epoch = epoch;
    this.store = store;
    this.jobs = jobs;
    this.core = new CursorCore(place.offset());
    this.moves = place.moves();
  }

  /// Loads a cursor. Blocks.
  ///
  /// @throws CursorException when the store has no answer
  static TopicCursor load(String topic, PartitionLog log, int epoch, CursorStore store, Jobs jobs)
      throws CursorException {
    try {
      Optional<CursorStore.Place> saved =
          store
              .load(topic)
              .toCompletableFuture()
              .get(STORE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return new TopicCursor(
          topic,
          log,
          epoch,
          store,
          jobs,
          saved.orElseGet(() -> new CursorStore.Place(log.logStartOffset(), 0)));
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new CursorException("the cursor of " + topic + " cannot be read: " + cause, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CursorException("interrupted", e);
    }
  }

  /// Whether it belongs to this tenure of the partition.
  boolean isOf(PartitionLog now) {
    return now.equals(log) && now.epoch() == epoch;
  }

  /// Takes the receipt and hands out the next record. Blocks until the cursor was saved as far as
  /// it then stood: whoever gets the next record can rely on the receipt of the one before.
  WriterReply get(WriterRequest.Get call) {
    CompletableFuture<Boolean> saved;
    WriterReply reply;
    lock.lock();
    try {
      Long newest = sequences.get(call.holder());
      if (newest != null && newest >= call.sequence()) {
        return new WriterReply.Failed("a later call of this connection came first");
      }
      sequences.put(call.holder(), call.sequence());
      if (call.receipt() != WriterRequest.NO_RECEIPT && call.moves() == moves) {
        core.received(call.receipt());
      }
      // What else it was given got lost on its way.
      core.release(call.holder()::equals);
      saved = saveLocked();
      reply = handOutLocked(call.holder());
    } finally {
      lock.unlock();
    }
    if (isDone(saved)) {
      return reply;
    }
    if (reply instanceof WriterReply.Found record) {
      release(call.holder(), record.offset());
    }
    return new WriterReply.NotNow("the cursor of " + topic + " cannot be saved now");
  }

  private WriterReply handOutLocked(Holder holder) {
    while (true) {
      switch (ahead.at(log, core.wanted(), Long.MAX_VALUE)) {
        case null -> core.startsAt(log.logStartOffset());
        case WriterReply.Found record -> {
          if (core.handOut(holder, record.offset())) {
            return new WriterReply.Found(record.offset(), moves, record.payload());
          }
        }
        case WriterReply other -> {
          core.startsAt(ahead.passed());
          return other;
        }
      }
    }
  }

  private static boolean isDone(CompletableFuture<Boolean> saved) {
    try {
      return saved.get(STORE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// A record has arrived, or will not. Does not wait for the save.
  void settle(WriterRequest.Settle call) {
    lock.lock();
    try {
      if (call.moves() != moves) {
        return;
      }
      if (call.isReceived()) {
        core.received(call.offset());
        var _ = saveLocked();
      } else {
        core.release(call.holder(), call.offset());
      }
    } finally {
      lock.unlock();
    }
  }

  /// Goes elsewhere. From there on everything goes out again, also what clients are working on.
  /// Blocks.
  ///
  /// @return whether that was saved; if not, it may be later
  boolean move(long offset) {
    CompletableFuture<Boolean> saved;
    lock.lock();
    try {
      core = CursorCore.movedTo(offset);
      moves++;
      saved = saveLocked();
    } finally {
      lock.unlock();
    }
    return isDone(saved);
  }

  private void release(Holder holder, long offset) {
    lock.lock();
    try {
      core.release(holder, offset);
    } finally {
      lock.unlock();
    }
  }

  /// What holders of a kind hold comes back.
  void release(Predicate<Holder> which) {
    lock.lock();
    try {
      core.release(which);
    } finally {
      lock.unlock();
    }
  }

  /// Whoever holds a record.
  Set<Holder> holders() {
    lock.lock();
    try {
      return core.holders();
    } finally {
      lock.unlock();
    }
  }

  /// Begins to save, or joins the save that will cover it.
  private CompletableFuture<Boolean> saveLocked() {
    if (core.safe() <= core.committed()) {
      return CompletableFuture.completedFuture(true);
    }
    if (!saving.isDone()) {
      // Another offset is on its way: this one goes when it has arrived.
      return saving.thenCompose(done -> saveAgain());
    }
    OptionalLong offset = core.beginCommit();
    return offset.isEmpty() ? saving : saveLocked(offset.getAsLong());
  }

  /// Saves what is saved, again.
  void refresh() {
    lock.lock();
    try {
      // After a move the one before may still be on its way.
      OptionalLong offset = saving.isDone() ? core.beginRefresh() : OptionalLong.empty();
      if (offset.isPresent()) {
        var _ = saveLocked(offset.getAsLong());
      }
    } finally {
      lock.unlock();
    }
  }

  private CompletableFuture<Boolean> saveLocked(long committing) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    saving = ended;
    CursorCore saved = core;
    store
        .save(topic, epoch, new CursorStore.Place(committing, moves))
        .whenComplete(
            (nothing, failure) -> {
              try {
                // Not on the store's thread, which must not wait for this lock.
                jobs.run("walrus-save")
                    .execute(() -> saveEnded(saved, committing, failure == null, ended));
              } catch (RejectedExecutionException _) {
                ended.complete(false);
              }
            });
    return ended;
  }

  private CompletableFuture<Boolean> saveAgain() {
    lock.lock();
    try {
      return saveLocked();
    } finally {
      lock.unlock();
    }
  }

  private void saveEnded(
      CursorCore saved, long offset, boolean isDone, CompletableFuture<Boolean> ended) {
    lock.lock();
    try {
      saved.commitEnded(offset, isDone);
    } finally {
      lock.unlock();
    }
    ended.complete(isDone);
  }
}
