package io.floe.actors.partition;

import io.floe.actors.replication.FollowedProducers;
import io.floe.actors.replication.ReplicaFinalizer;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the footers of sealed segments and deletes segments, in the background: those that this
/// life of the process rolls, and those that a former life left without a footer, a few at a time.
///
/// Nothing waits for a footer but the next start, which would find the same segments again. So a
/// full disk is no reason to stop: the footer is tried again until there is space.
///
/// Thread-safety: any thread.
public final class Footers implements ReplicaFinalizer {
  private static final Logger LOG = LoggerFactory.getLogger(Footers.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /// So many recovered segments are sealed together, and share their syncs.
  private static final int RECOVERED_AT_ONCE = 16;

  private final SegmentStore store;
  private final Executor mayBlock;
  private final Jobs jobs;
  private final Consumer<Throwable> onFatal;
  private final ProducerStates tables;
  private final OutcomeLists outcomes;
  private volatile boolean isStopped;

  /// When the last copy that was to be finished has been read. One after another: a replay reads
  /// all headers of a segment, and after a fail-over the new writers' producer tables are loaded by
  /// the same threads.
  private CompletableFuture<Boolean> read = CompletableFuture.completedFuture(true);

  /// @param self this node's store
  /// @param others where producer tables come from that are not here
  /// @param mayBlock runs what reads the disk
  /// @param onFatal called when the store failed
  public Footers(
      ObjectSegments objects,
      SegmentStore store,
      ReplicaId self,
      PeerProducerStates others,
      Executor mayBlock,
      Jobs jobs,
      Consumer<Throwable> onFatal) {
    this.store = store;
    this.mayBlock = mayBlock;
    this.jobs = jobs;
    this.onFatal = onFatal;
    this.tables =
        new ProducerStates(
            objects,
            store,
            self,
            others,
            mayBlock,
            () -> jobs.after("producer-state", ProducerStates.FETCH_PAUSE));
    this.outcomes =
        new OutcomeLists(objects, store, self, others, mayBlock, OutcomeLists.CACHE_WEIGHT_MAX);
  }

  ProducerStates tables() {
    return tables;
  }

  OutcomeLists outcomes() {
    return outcomes;
  }

  /// Leaves the rest to the next start: the store is about to be closed.
  public void stop() {
    isStopped = true;
  }

  /// Writes a footer. What keeps it from that for good is fatal for the node.
  void write(SegmentId segment, long endOffset, byte[] producerState) {
    var _ =
        sealed(segment, endOffset, producerState)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    onFatal.accept(cause(failure));
                  }
                });
  }

  @Override
  public void delete(SegmentId segment) {
    var _ =
        store
            .delete(segment)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    // The metadata does not list it any more: the next start deletes it.
                    LOG.atWarn()
                        .addKeyValue("segment", segment)
                        .addKeyValue("cause", cause(failure).toString())
                        .log("segment not deleted yet");
                  }
                });
  }

  @Override
  public FollowedProducers followed() {
    return tables.followed();
  }

  @Override
  public CompletionStage<@Nullable Void> finish(
      SegmentId segment, long endOffset, long digest, byte @Nullable [] tableAtBase) {
    return afterOthers(
            () -> {
              try {
                refuseOther(segment, endOffset, digest);
                byte[] followed = followed().encodeAt(segment, endOffset);
                return followed != null
                    ? followed
                    : tableAtEnd(segment, endOffset, tableAtBase).encode();
              } catch (StoreException | Differs e) {
                throw new CompletionException(e);
              }
            })
        .thenCompose(
            table ->
                sealed(segment, endOffset, table)
                    .whenComplete((_, _) -> tables.forgetReplay(segment)));
  }

  private synchronized CompletableFuture<byte[]> afterOthers(Supplier<byte[]> reading) {
    CompletableFuture<byte[]> made = read.thenApplyAsync(done -> reading.get(), mayBlock);
    read = made.handle((table, failure) -> true);
    return made;
  }

  /// A copy that a fence began and a sealer filled has no table at its base in the store, and after
  /// a restart of the node nowhere.
  private ProducerState tableAtEnd(SegmentId segment, long endOffset, byte @Nullable [] tableAtBase)
      throws StoreException, Differs {
    try {
      // A table without some batches would abort transactions whose markers other replicas have.
      return tables.atEnd(segment, endOffset, tableAtBase, outcomes.mayBeStored());
    } catch (StoreException e) {
      throw notReadable(e);
    }
  }

  /// A replica that cannot be read is repaired from another one; only a failed store or an
  /// unsupported format version ends the node.
  private static Differs notReadable(StoreException e) throws StoreException {
    e.throwIfUnsupported();
    if (e.category() == StoreException.Category.FAILED) {
      throw e;
    }
    return new Differs(String.valueOf(e.getMessage()));
  }

  private void refuseOther(SegmentId segment, long endOffset, long digest)
      throws StoreException, Differs {
    long found;
    try {
      found = store.reads().digestAt(segment, endOffset);
    } catch (StoreException e) {
      throw notReadable(e);
    } catch (IllegalArgumentException e) {
      throw new Differs(String.valueOf(e.getMessage()));
    }
    if (found != digest) {
      throw new Differs(
          "segment "
              + segment
              + " has digest "
              + Long.toHexString(found)
              + " at offset "
              + endOffset
              + ", sealed was "
              + Long.toHexString(digest));
    }
  }

  /// Deletes what no partition lists, and writes the footers that are missing.
  public void settle(StartupRecovery startupRecovery) {
    startupRecovery.toDelete().forEach(this::delete);
    if (!startupRecovery.toFinish().isEmpty()) {
      Map<SegmentId, byte[]> tablesAtBase = new HashMap<>();
      for (RecoveredSegment recovered : store.recovered()) {
        tablesAtBase.put(recovered.spec().id(), recovered.producerStateAtBase());
      }
      startupRecovery
          .toFinish()
          .forEach(
              finish ->
                  tables.add(finish, Objects.requireNonNull(tablesAtBase.get(finish.segment()))));
      Iterator<StartupRecovery.Finish> left = startupRecovery.toFinish().iterator();
      mayBlock.execute(() -> finishNext(left, startupRecovery.toFinish().size()));
    }
  }

  private void finishNext(Iterator<StartupRecovery.Finish> left, int count) {
    if (isStopped) {
      return;
    }
    if (!left.hasNext()) {
      LOG.atInfo().addKeyValue("segments", count).log("startup recovery wrote the missing footers");
      return;
    }
    List<CompletableFuture<?>> group = new ArrayList<>();
    while (left.hasNext() && group.size() < RECOVERED_AT_ONCE) {
      group.add(finishRecovered(left.next()).toCompletableFuture());
    }
    var _ =
        CompletableFuture.allOf(group.toArray(CompletableFuture[]::new))
            .whenCompleteAsync((_, _) -> finishNext(left, count), mayBlock);
  }

  private CompletionStage<?> finishRecovered(StartupRecovery.Finish finish) {
    SegmentId segment = finish.segment();
    return tableAtEnd(finish)
        .thenCompose(table -> sealed(segment, finish.endOffset(), table.encode()))
        .whenCompleteAsync(
            (done, failure) -> {
              // Retention or compaction may have deleted it meanwhile.
              if (failure == null || (!isStopped && !store.holds(segment))) {
                tables.remove(segment);
              } else if (!isStopped) {
                LOG.atError()
                    .addKeyValue("segment", segment)
                    .addKeyValue("cause", cause(failure).toString())
                    .log("a recovered segment has no footer yet; the next start tries again");
              }
            },
            mayBlock);
  }

  private CompletionStage<ProducerState> tableAtEnd(StartupRecovery.Finish finish) {
    try {
      return CompletableFuture.completedFuture(tables.atEnd(finish.chain(), finish.index()));
    } catch (StoreException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Seals, as often as the disk is full.
  private CompletionStage<@Nullable Void> sealed(SegmentId segment, long endOffset, byte[] table) {
    return store
        .seal(segment, endOffset, table)
        .<CompletionStage<@Nullable Void>>handle(
            (done, failure) -> {
              if (failure == null) {
                return CompletableFuture.completedFuture(null);
              }
              if (isStopped
                  || !(cause(failure) instanceof StoreException e)
                  || e.category() != StoreException.Category.NO_SPACE) {
                return CompletableFuture.failedFuture(failure);
              }
              LOG.atWarn()
                  .addKeyValue("segment", segment)
                  .addKeyValue("cause", e.getMessage())
                  .log("no space for a footer: tried again");
              return jobs.after("footer", RETRY)
                  .thenComposeAsync(_ -> sealed(segment, endOffset, table), mayBlock);
            })
        .thenCompose(stage -> stage);
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
