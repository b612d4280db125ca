package io.floe.actors.partition;

import io.floe.consensus.isolation.Outcome;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The outcome lists of sealed segments, with one bounded cache for the node.
///
/// An evicted segment's list comes from its object. Any other comes from the local footer, else
/// from a peer's, else from the segment's batches. If none of that works, the future fails with a
/// `StoreException`: a list is never assumed to be empty. A rewritten segment has no list, because
/// compaction has resolved its transactions.
///
/// Thread-safety: any thread that may block.
final class OutcomeLists {
  /// In transactions, of which each takes about 60 bytes.
  static final long CACHE_WEIGHT_MAX = 500_000;

  /// What an empty list takes.
  private static final int LIST_WEIGHT = 10;

  private final ObjectSegments objects;
  private final SegmentStore store;
  private final ReplicaId self;
  private final PeerProducerStates peers;
  private final Executor mayBlock;
  private final long weightMax;

  /// The least recently used first. Its lock also guards `loading` and `weight`.
  private final SequencedMap<SegmentId, Entry> cache = new LinkedHashMap<>(16, 0.75f, true);

  private final Map<SegmentId, CompletableFuture<Entry>> loading = new HashMap<>();
  private long weight;
  private volatile boolean mayBeStored;

  /// A segment's list, and what reads of the segment have found out.
  ///
  /// @param isFromLocalFooter whether it was made from this node's replica alone
  /// @param resolved how its open transactions ended, by producer id
  /// @param reported the lost markers that were logged
  record Entry(
      OutcomeList list,
      boolean isFromLocalFooter,
      Map<Long, Outcome> resolved,
      Set<Outcome> reported) {
    Entry(OutcomeList list, boolean isFromLocalFooter) {
      this(list, isFromLocalFooter, new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet());
    }

    long weight() {
      return LIST_WEIGHT + list.outcomes().size() + 3L * list.openCount();
    }
  }

  OutcomeLists(
      ObjectSegments objects,
      SegmentStore store,
      ReplicaId self,
      PeerProducerStates peers,
      Executor mayBlock,
      long weightMax) {
    this.objects = objects;
    this.store = store;
    this.self = self;
    this.peers = peers;
    this.mayBlock = mayBlock;
    this.weightMax = weightMax;
  }

  ObjectSegments objects() {
    return objects;
  }

  /// Whether a sealed segment, or a file that this node found at its start, may hold a transaction.
  ///
  /// The first transaction follows the creation of `__transaction_state`, and so does the seal of
  /// its segment. A node that has not applied that creation therefore needs no list. Only batches
  /// that arrive for an open segment can be ahead of its metadata.
  boolean mayBeStored() {
    return mayBeStored;
  }

  /// Must be called before any chain that is newer than `__transaction_state` is published.
  void transactionsEnabled() {
    mayBeStored = true;
  }

  /// The list of the sealed segment at `index`, which must not be a rewritten one.
  ///
  /// @param known the list if the caller has it, else null
  CompletableFuture<Entry> of(
      List<SegmentRecord> chain, int index, SegmentSource source, @Nullable OutcomeList known) {
    SegmentId segment = chain.get(index).id();
    if (chain.get(index).isRewritten()) {
      return CompletableFuture.failedFuture(
          new StoreException(
              StoreException.Category.IO, "segment " + segment + " is rewritten and has no list"));
    }
    CompletableFuture<Entry> result;
    synchronized (cache) {
      Entry cached = cache.get(segment);
      if (cached != null) {
        return CompletableFuture.completedFuture(cached);
      }
      result = new CompletableFuture<>();
      CompletableFuture<Entry> running = loading.putIfAbsent(segment, result);
      if (running != null) {
        return running;
      }
    }
    var _ =
        CompletableFuture.completedFuture(index)
            .thenCompose(
                at ->
                    known == null
                        ? load(chain, at, source)
                        : CompletableFuture.completedFuture(new Entry(known, false)))
            .whenComplete(
                (entry, failure) -> {
                  synchronized (cache) {
                    loading.remove(segment);
                    if (entry != null) {
                      keep(segment, entry);
                    }
                  }
                  if (failure == null) {
                    result.complete(entry);
                  } else {
                    result.completeExceptionally(failure);
                  }
                });
    return result;
  }

  /// As [#of], for batches that came from a peer. The local replica is damaged then, if there is
  /// one, and its footer may have been made without them.
  CompletableFuture<Entry> ofProxied(List<SegmentRecord> chain, int index, SegmentSource source) {
    return of(chain, index, source, null)
        .thenCompose(
            entry ->
                entry.isFromLocalFooter()
                    ? loadElsewhere(chain, index, source)
                        .thenApply(better -> keep(chain.get(index).id(), better))
                    : CompletableFuture.completedFuture(entry));
  }

  private Entry keep(SegmentId segment, Entry entry) {
    synchronized (cache) {
      Entry replaced = cache.put(segment, entry);
      weight += entry.weight() - (replaced == null ? 0 : replaced.weight());
      while (weight > weightMax) {
        weight -= cache.pollFirstEntry().getValue().weight();
      }
    }
    return entry;
  }

  private CompletableFuture<Entry> load(
      List<SegmentRecord> chain, int index, SegmentSource source) {
    SegmentRecord segment = chain.get(index);
    if (segment.isEvicted()) {
      return loadFromObject(segment);
    }
    long end = SegmentChain.endOf(segment, -1);
    List<NodeId> holders = PeerSegmentSource.holders(segment, self);
    OutcomeList local =
        decode(bytesOf(store.producerState(segment.id())), segment.baseOffset(), end);
    // A marker that was lost to the writer of this footer may be intact on another replica.
    if (local != null && (!local.hasLoss() || holders.isEmpty())) {
      return CompletableFuture.completedFuture(new Entry(local, true));
    }
    return loadElsewhere(chain, index, source);
  }

  /// Without its footer an object cannot be read, so there is nothing to rebuild the list from.
  private CompletableFuture<Entry> loadFromObject(SegmentRecord segment) {
    return objects
        .producerState(segment)
        .thenCompose(
            bytes -> {
              OutcomeList list = decode(bytes, segment.baseOffset(), segment.sealed().endOffset());
              return list != null
                  ? CompletableFuture.completedFuture(new Entry(list, false))
                  : CompletableFuture.failedFuture(
                      new StoreException(
                          StoreException.Category.IO,
                          "the object of segment " + segment.id() + " has no outcome list"));
            });
  }

  private CompletableFuture<Entry> loadElsewhere(
      List<SegmentRecord> chain, int index, SegmentSource source) {
    SegmentRecord segment = chain.get(index);
    Iterator<NodeId> holders = PeerSegmentSource.holders(segment, self).iterator();
    return fetch(segment, SegmentChain.endOf(segment, -1), holders)
        .thenCompose(
            fetched ->
                fetched == null
                    ? rebuild(chain, index, source)
                    : CompletableFuture.completedFuture(fetched))
        .thenApply(list -> new Entry(list, false));
  }

  /// From the first peer that has a footer without a loss; null if none has.
  private CompletableFuture<@Nullable OutcomeList> fetch(
      SegmentRecord segment, long end, Iterator<NodeId> holders) {
    if (!holders.hasNext()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<byte @Nullable []> answer = new CompletableFuture<>();
    peers.fetch(holders.next(), segment.id(), answer::complete);
    return answer.thenComposeAsync(
        bytes -> {
          OutcomeList list = decode(bytes, segment.baseOffset(), end);
          return list == null || list.hasLoss()
              ? fetch(segment, end, holders)
              : CompletableFuture.completedFuture(list);
        },
        mayBlock);
  }

  private CompletableFuture<OutcomeList> rebuild(
      List<SegmentRecord> chain, int index, SegmentSource source) {
    SegmentRecord segment = chain.get(index);
    // On another stack: the segment before may have to be rebuilt too.
    return CompletableFuture.completedFuture(index)
        .thenComposeAsync(at -> atBase(chain, at, source), mayBlock)
        .thenComposeAsync(
            list ->
                replay(segment, source, list::replay, list::batchesLost)
                    .run(segment.baseOffset(), SegmentChain.endOf(segment, -1))
                    .thenApply(_ -> list),
            mayBlock);
  }

  /// See [TransactionReplay].
  TransactionReplay replay(
      SegmentRecord segment,
      SegmentSource source,
      ObjLongConsumer<BatchInfo> onBatch,
      @Nullable LongConsumer onLoss) {
    return new TransactionReplay(store.reads(), source, mayBlock, segment, onBatch, onLoss);
  }

  /// The list with which the segment at `index` begins; belongs to the caller.
  CompletableFuture<OutcomeList> atBase(
      List<SegmentRecord> chain, int index, SegmentSource source) {
    long base = chain.get(index).baseOffset();
    OutcomeList stored =
        decode(bytesOf(store.producerStateAtBase(chain.get(index).id())), base, base);
    return stored == null
        ? openAt(base, chain, index - 1, source)
        : CompletableFuture.completedFuture(stored.next(base));
  }

  /// The transactions that are open at `offset`, where a segment after the one at `index` begins.
  CompletableFuture<OutcomeList> openAt(
      long offset, List<SegmentRecord> chain, int index, SegmentSource source) {
    int before = index;
    while (before >= 0 && SegmentChain.isEmpty(chain.get(before))) {
      before--;
    }
    // No transaction is open across a gap. One that began before the first segment, or in a
    // rewritten one, matters only from its next batch on, which opens it again.
    if (before < 0
        || chain.get(before).isRewritten()
        || SegmentChain.endOf(chain.get(before), -1) < offset) {
      return CompletableFuture.completedFuture(new OutcomeList(offset));
    }
    return of(chain, before, source, null).thenApply(entry -> entry.list().next(offset));
  }

  private static byte @Nullable [] bytesOf(CompletionStage<byte[]> stored) {
    try {
      return stored.toCompletableFuture().join();
    } catch (CompletionException e) {
      return null;
    }
  }

  /// Null unless the bytes are a table at `end`. A replica without a footer gives that at its base.
  private static @Nullable OutcomeList decode(byte @Nullable [] table, long base, long end) {
    try {
      return table == null ? null : ProducerState.decodeOutcomes(table, base, end);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
