package io.floe.actors.partition;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.floe.api.log.LogRead;
import io.floe.consensus.isolation.AbortSearch;
import io.floe.consensus.isolation.IsolationRules;
import io.floe.consensus.isolation.Outcome;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.storage.StoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a partition below its last stable offset, and finds the aborted transactions that overlap
/// each slice. It never looks at the slice's bytes, so they can still be sent from the file.
///
/// The slice and its lists come from one generation of the chain. The lists of a later one no
/// longer have the aborts of the inputs that the slice may have been read from.
///
/// Thread-safety: any thread that may read the disk.
final class CommittedReader {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedReader.class);
  private static final CompletableFuture<Void> DONE = CompletableFuture.allOf();

  private final PartitionState state;
  private final PartitionReader reader;
  private final StableOffsets stable;
  private final OutcomeLists lists;
  private final SegmentSource source;
  private final Executor mayBlock;

  CommittedReader(
      PartitionState state,
      PartitionReader reader,
      StableOffsets stable,
      OutcomeLists lists,
      SegmentSource source,
      Executor mayBlock) {
    this.state = state;
    this.reader = reader;
    this.stable = stable;
    this.lists = lists;
    this.source = source;
    this.mayBlock = mayBlock;
  }

  CompletableFuture<LogRead> read(long offset, int maxBytes) {
    long known = stable.current();
    if (offset < known || offset > state.highWatermark() || !state.isActive()) {
      return read(offset, maxBytes, known);
    }
    return stable
        .exact(Runnable::run)
        .thenCompose(exact -> read(offset, maxBytes, exact))
        .exceptionally(failure -> failed(offset, failure));
  }

  private CompletableFuture<LogRead> read(long offset, int maxBytes, long endOffset) {
    return reader.read(
        offset,
        maxBytes,
        endOffset,
        (record, batches) ->
            // Compaction has resolved every transaction there.
            batches.nextOffset() <= record.compaction().cleanOffset()
                ? completedFuture(batches)
                : new Lookup(offset, maxBytes, endOffset, record, batches).start());
  }

  private LogRead failed(long offset, Throwable failure) {
    if (offset < state.logStartOffset()) {
      return reader.outOfRange(); // Retention deleted a segment during the read.
    }
    StoreException cause = SegmentSource.causeOf(failure);
    return new LogRead.Failed(
        "the transactions of partition " + state.id() + " cannot be read: " + cause.getMessage());
  }

  /// The search for one slice's aborts, a segment at a time. It owns the slice until it returns it.
  private final class Lookup {
    private final long offset;
    private final int maxBytes;
    private final long endOffset;
    private final LogRead.Batches batches;

    /// The newest chain of the slice's generation.
    private PartitionRecord record;

    private @Nullable AbortSearch search;

    /// Of the slice's segment, if that is sealed.
    private OutcomeLists.@Nullable Entry own;

    /// An offset of the segment whose list is next, or in the gap before it.
    private long next;

    Lookup(
        long offset,
        int maxBytes,
        long endOffset,
        PartitionRecord record,
        LogRead.Batches batches) {
      this.endOffset = endOffset;
      this.record = record;
      this.offset = offset;
      this.maxBytes = maxBytes;
      this.batches = batches;
      this.next = batches.nextOffset() - 1;
    }

    CompletableFuture<LogRead> start() {
      return DONE.thenCompose(_ -> step())
          .whenComplete(
              (_, failure) -> {
                if (failure != null) {
                  batches.discard();
                }
              })
          .thenCompose(this::result)
          .exceptionallyCompose(this::retryOrFail);
    }

    private CompletableFuture<LogRead> retryOrFail(Throwable failure) {
      return state
          .swaps()
          .retryOr(
              record,
              next,
              SegmentSource.causeOf(failure),
              mayBlock,
              () -> read(offset, maxBytes, endOffset),
              () -> completedFuture(failed(offset, failure)));
    }

    /// Follows the chain to its latest state, unless compaction has changed it.
    private boolean followChain() {
      PartitionRecord latest = state.transactions().record();
      boolean isSameGeneration =
          latest.compaction().generation() == record.compaction().generation();
      if (isSameGeneration) {
        record = latest;
      }
      return isSameGeneration;
    }

    /// Fails the search so that it is repeated once readers see the new chain.
    private <T> CompletableFuture<T> overtaken() {
      return missing("compaction has changed the partition during the read");
    }

    /// Loops while lists are at hand: a transaction can span thousands of segments.
    private CompletableFuture<AbortSearch> step() {
      while (search == null || !search.isDone()) {
        CompletableFuture<Void> taken = takeNextList();
        if (!taken.isDone() || taken.isCompletedExceptionally()) {
          return taken.thenComposeAsync(_ -> step(), mayBlock);
        }
      }
      return completedFuture(search);
    }

    private CompletableFuture<Void> takeNextList() {
      followChain();
      List<SegmentRecord> chain = record.chain();
      int index = SegmentChain.firstEndingAfter(chain, next);
      if (index < 0 || next < chain.getFirst().baseOffset()) {
        return missing("no segment follows offset " + next);
      }
      SegmentRecord segment = chain.get(index);
      if (!segment.isSealed()) {
        return takeOpenList(chain);
      }
      if (segment.isArchive()) {
        return lists
            .objects()
            .locate(segment, null, next)
            .thenCompose(found -> takeSealedList(List.of(found.segment()), 0));
      }
      return takeSealedList(chain, index);
    }

    private CompletableFuture<Void> takeSealedList(List<SegmentRecord> chain, int index) {
      SegmentRecord segment = chain.get(index);
      next = Math.max(next, segment.baseOffset());
      // Only a recovery leaves an open transaction before a rewritten segment. Its marker is lost.
      if (!lists.mayBeStored() || segment.isRewritten()) {
        accept(segment, new OutcomeLists.Entry(new OutcomeList(segment.baseOffset()), false));
        return DONE;
      }
      if (search == null && PeerSegmentSource.isFromPeer(batches.slice())) {
        return lists.ofProxied(chain, index, source).thenAccept(entry -> accept(segment, entry));
      }
      return lists
          .of(chain, index, source, state.transactions().sealedList(segment.id()))
          .thenAccept(entry -> accept(segment, entry));
    }

    private CompletableFuture<Void> takeOpenList(List<SegmentRecord> chain) {
      SegmentRecord segment = chain.getLast();
      AbortSearch begun = search == null ? begin(Long.MAX_VALUE, new HashMap<>()) : search;
      if (state.transactions().offer(segment.id(), begun)) {
        search = begun;
        return expectDone(begun);
      }
      if (!followChain()) {
        return overtaken();
      }
      if (!record.last().equals(segment)) {
        return DONE; // It was sealed meanwhile.
      }
      if (search == null) {
        return missing("those of segment " + segment.id() + " are not loaded");
      }
      // Its base shows which transactions were lost in a gap before it.
      return lists
          .atBase(chain, chain.size() - 1, source)
          .thenAccept(begun::accept)
          .thenCompose(_ -> expectDone(begun));
    }

    private CompletableFuture<Void> expectDone(AbortSearch ended) {
      return ended.isDone() ? DONE : missing("one below the last stable offset has no outcome");
    }

    private void accept(SegmentRecord segment, OutcomeLists.Entry entry) {
      next = SegmentChain.endOf(segment, -1);
      if (search == null) {
        own = entry;
        search = begin(next, entry.resolved());
      }
      search.accept(entry.list());
    }

    private AbortSearch begin(long segmentEnd, Map<Long, Outcome> resolved) {
      return new AbortSearch(
          offset, batches.nextOffset(), segmentEnd, resolved, IsolationRules.SAFE);
    }

    private <T> CompletableFuture<T> missing(String problem) {
      return CompletableFuture.failedFuture(
          new StoreException(StoreException.Category.IO, problem));
    }

    private CompletableFuture<LogRead> result(AbortSearch done) {
      List<AbortedTransaction> aborts = done.aborts();
      if (aborts.isEmpty()) {
        return completedFuture(batches);
      }
      if (!done.lost().isEmpty() && !followChain()) {
        // A list that was made for the new chain inherits no transaction from a rewritten segment.
        batches.discard();
        return overtaken();
      }
      done.lost().forEach(this::report);
      if (done.endOffset() < batches.nextOffset()) {
        batches.discard();
        return read(offset, maxBytes, done.endOffset());
      }
      return completedFuture(new LogRead.Batches(batches.slice(), batches.nextOffset(), aborts));
    }

    private void report(Outcome lost) {
      if (own != null && own.reported().add(lost)) {
        LOG.atWarn()
            .addKeyValue("partition", state.id())
            .addKeyValue("producer", lost.producerId())
            .addKeyValue("offset", lost.firstOffset())
            .log(
                "a transaction was open where records were lost, after offset {}; it counts as aborted",
                lost.lastOffset());
      }
    }
  }
}
