package io.floe.actors.partition;

import io.floe.actors.replication.FollowedProducers;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Producer tables at the ends of segments.
///
/// The table is a pure function of the log, so a footer only saves work: where there is none yet,
/// or none that can be read, the table is made from the newest one before it and the batches behind
/// that. Batches that are damaged or missing here are passed over where nobody else has them: their
/// producers cannot be known any more. Any other failure of a read is not: a table that forgot
/// readable batches would let duplicates in.
///
/// A node that followed a segment to its end has the table in memory ([FollowedProducers]), and
/// reads nothing. Any other node without a footer also asks the segment's writer, and takes the
/// first result.
///
/// A rewritten segment no longer has the batches that the table follows from, so only its footer
/// counts. If no replica has an intact one, the producers before its end are forgotten.
///
/// Thread-safety: any thread.
final class ProducerStates {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerStates.class);

  /// Whoever rolled a segment writes its footer a moment after the roll.
  static final Duration FETCH_PAUSE = Duration.ofMillis(100);

  private static final int FETCH_ROUNDS = 30;

  /// A minute: whoever has what is missing here may be starting again.
  private static final int RESTART_ROUNDS = 600;

  private final ObjectSegments objects;
  private final SegmentStore store;
  private final ReplicaId self;
  private final PeerProducerStates others;
  private final Executor mayBlock;
  private final Supplier<CompletionStage<?>> pause;
  private final FollowedProducers followed = new FollowedProducers();

  /// Left-over segments that have no footer yet.
  private final ConcurrentHashMap<SegmentId, LeftOver> startupRecovery = new ConcurrentHashMap<>();

  /// The tables at the ends of segments that were replayed without a gap for a footer, until that
  /// is written. A failover postpones it, and the next writer would replay the segment again.
  private final ConcurrentHashMap<SegmentId, byte[]> replayed = new ConcurrentHashMap<>();

  /// @param tableAtBase as it was given when the segment was opened
  private record LeftOver(
      long endOffset, @SuppressWarnings("ArrayRecordComponent") byte[] tableAtBase) {}

  /// @param isWhole whether no batch was passed over
  private record Made(ProducerState table, boolean isWhole) {}

  /// @param pause completes when the others may be asked again
  ProducerStates(
      ObjectSegments objects,
      SegmentStore store,
      ReplicaId self,
      PeerProducerStates others,
      Executor mayBlock,
      Supplier<CompletionStage<?>> pause) {
    this.objects = objects;
    this.store = store;
    this.self = self;
    this.others = others;
    this.mayBlock = mayBlock;
    this.pause = pause;
  }

  FollowedProducers followed() {
    return followed;
  }

  void add(StartupRecovery.Finish leftOver, byte[] tableAtBase) {
    startupRecovery.put(leftOver.segment(), new LeftOver(leftOver.endOffset(), tableAtBase));
  }

  /// From now on the footer has the segment's table.
  void remove(SegmentId segment) {
    startupRecovery.remove(segment);
  }

  /// The footer for which the segment was replayed is written, or has failed.
  void forgetReplay(SegmentId segment) {
    replayed.remove(segment);
  }

  /// The table at the base of a partition's last segment; belongs to the caller.
  CompletionStage<ProducerState> atBaseOfLast(PartitionRecord partition) {
    int last = partition.chain().size() - 1;
    if (last == 0) {
      try {
        return CompletableFuture.completedFuture(atStart(partition));
      } catch (IllegalArgumentException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
    long base = partition.last().baseOffset();
    SegmentRecord before = partition.chain().get(last - 1);
    if (before.isEvicted() && before.sealed().endOffset() < base) {
      // After a restore, producers are beyond the sequences in the object, and writes must not
      // depend on the object store.
      return CompletableFuture.completedFuture(at(base));
    }
    return atEndOfBefore(partition, last)
        .thenApply(
            table -> {
              if (partition.afterGaps(table.endOffset()) == base) {
                table.passOver(base);
              }
              table.beginSegment();
              return table;
            });
  }

  /// The table at the end of the segment before the one at index `last`; belongs to the caller.
  CompletionStage<ProducerState> atEndOfBefore(PartitionRecord partition, int last) {
    SegmentRecord before = partition.chain().get(last - 1);
    if (before.remote() == null) {
      return ofReplicas(partition, last);
    }
    Supplier<CompletionStage<ProducerState>> ofObject =
        () -> objects.producerState(before).thenApply(ProducerState::decode);
    return before.isEvicted()
        ? ofObject.get()
        : ofReplicas(partition, last).exceptionallyCompose(_ -> ofObject.get());
  }

  private CompletionStage<ProducerState> ofReplicas(PartitionRecord partition, int last) {
    SegmentRecord before = partition.chain().get(last - 1);
    byte[] inMemory =
        before.state() instanceof SegmentState.Sealed sealed
            ? followed.encodeAt(before.id(), sealed.endOffset())
            : null;
    if (inMemory != null) {
      return CompletableFuture.completedFuture(ProducerState.decode(inMemory));
    }
    byte[] kept = replayed.get(before.id());
    ProducerState forFooter = kept == null ? null : tableAt(endOf(before), kept);
    if (forFooter != null) {
      return CompletableFuture.completedFuture(forFooter);
    }
    List<ReplicaId> holders =
        before.state() instanceof SegmentState.Sealed sealed ? sealed.replicas() : List.of();
    List<ReplicaId> elsewhere = holders.stream().filter(holder -> !holder.equals(self)).toList();
    if (!holders.isEmpty() && !holders.contains(self)) {
      // What is here of it, if anything, may end too early: a table that forgot batches would take
      // them a second time.
      return fetched(before, elsewhere, FETCH_ROUNDS);
    }
    boolean hasNoFooter = store.status(before.id()) != null;
    CompletableFuture<Made> made =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return made(partition.chain(), last - 1, atStart(partition));
              } catch (StoreException e) {
                throw new CompletionException(e);
              }
            },
            mayBlock);
    if (elsewhere.isEmpty()) {
      return made.thenApply(Made::table);
    }
    // Replaying a large segment takes seconds, and a writer that handed over has the result.
    Iterator<ReplicaId> writer =
        elsewhere.stream()
            .filter(holder -> hasNoFooter && holder.node().equals(before.writer().node()))
            .iterator();
    CompletionStage<@Nullable ProducerState> ofWriter = fetched(before.id(), endOf(before), writer);
    CompletableFuture<ProducerState> first =
        made.<CompletionStage<ProducerState>>handle(
                (here, failure) ->
                    here != null && here.isWhole()
                        ? CompletableFuture.completedFuture(here.table())
                        : ofWriter.thenCompose(
                            table ->
                                table != null
                                    ? CompletableFuture.completedFuture(table)
                                    : fetchedInstead(here, before, elsewhere)))
            .thenCompose(table -> table);
    var _ = ofWriter.thenApply(table -> table != null && first.complete(table));
    return first;
  }

  /// A copy that a fence began has no table at its base, and what lies before it may not be here.
  /// The others are then asked once: they may be gone, and the next append tries both ways again.
  ///
  /// @param here the local result with batches passed over, or null if there is none
  private CompletionStage<ProducerState> fetchedInstead(
      @Nullable Made here, SegmentRecord segment, List<ReplicaId> holders) {
    return here == null ? fetched(segment, holders, 0) : fetchedOr(here.table(), segment, holders);
  }

  /// A loss of power may have cut the copy here before its footer was written; the others are asked
  /// for what it lacks. When they have lost it too, the partition must go on all the same.
  private CompletionStage<ProducerState> fetchedOr(
      ProducerState here, SegmentRecord segment, List<ReplicaId> holders) {
    return fetched(segment, holders, RESTART_ROUNDS)
        .exceptionally(
            failure -> {
              LOG.atWarn()
                  .addKeyValue("segment", segment.id())
                  .addKeyValue("cause", failure.getMessage())
                  .log("producers of batches that cannot be read are forgotten");
              return here;
            });
  }

  /// The table at the end of a sealed segment of which others have all.
  private CompletionStage<ProducerState> fetched(
      SegmentRecord segment, List<ReplicaId> holders, int roundsLeft) {
    return fetched(segment.id(), endOf(segment), holders.iterator())
        .thenCompose(
            table -> {
              if (table != null) {
                return CompletableFuture.completedFuture(table);
              }
              if (roundsLeft == 0) {
                return CompletableFuture.failedFuture(
                    new StoreException(
                        StoreException.Category.IO,
                        "none of "
                            + holders
                            + " gave the producer state at the end of segment "
                            + segment.id()));
              }
              return pause.get().thenCompose(_ -> fetched(segment, holders, roundsLeft - 1));
            });
  }

  /// From the first holder that has it; null when none does.
  private CompletionStage<@Nullable ProducerState> fetched(
      SegmentId segment, long endOffset, Iterator<ReplicaId> holders) {
    if (!holders.hasNext()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<byte @Nullable []> answer = new CompletableFuture<>();
    others.fetch(holders.next().node(), segment, answer::complete);
    return answer.thenComposeAsync(
        bytes -> {
          ProducerState table = tableAt(endOffset, bytes);
          return table == null
              ? fetched(segment, endOffset, holders)
              : CompletableFuture.completedFuture(table);
        },
        mayBlock);
  }

  /// Null for a table that belongs elsewhere: a copy that is not sealed yet gives the one at its
  /// base.
  private static @Nullable ProducerState tableAt(long offset, byte @Nullable [] bytes) {
    if (bytes == null) {
      return null;
    }
    try {
      ProducerState table = ProducerState.decode(bytes);
      return table.endOffset() == offset ? table : null;
    } catch (IllegalArgumentException e) {
      LOG.atWarn().addKeyValue("cause", e.getMessage()).log("producer state of another node");
      return null;
    }
  }

  /// The table at the base of a partition's first segment, as far as the metadata knows it: the
  /// segments before it may be gone.
  private static ProducerState atStart(PartitionRecord partition) {
    long base = partition.chain().get(0).baseOffset();
    StoredProducers stored = partition.producersAtStart();
    if (stored == null) {
      return at(base);
    }
    ProducerState table = ProducerState.decode(stored.bytes());
    table.passOver(base);
    table.beginSegment();
    return table;
  }

  /// The table at the end of a segment. Reads the disk.
  ProducerState atEnd(PVector<SegmentRecord> chain, int index) throws StoreException {
    return made(chain, index, at(chain.get(0).baseOffset())).table();
  }

  private Made made(PVector<SegmentRecord> chain, int index, ProducerState atStart)
      throws StoreException {
    int from = index;
    ProducerState table = null;
    boolean isWhole = true;
    while (table == null) {
      SegmentRecord segment = chain.get(from);
      table = segment.isRewritten() ? footerOf(segment) : stored(segment, from == index);
      if (table == null && segment.isRewritten()) {
        isWhole = false;
        table = at(endOf(segment));
      }
      if (table == null && from == 0) {
        table = atStart;
      } else if (table == null) {
        from--;
      }
    }
    for (int i = from; i <= index; i++) {
      SegmentRecord segment = chain.get(i);
      // Behind a gap that an operator forced.
      table.passOver(Math.max(table.endOffset(), segment.baseOffset()));
      if (table.endOffset() == segment.baseOffset()) {
        table.beginSegment();
      }
      isWhole &= replay(table, segment.id(), endOf(segment));
    }
    return new Made(table, isWhole);
  }

  /// The table at the end of a copy that has no footer yet. Reads the disk, and keeps a whole table
  /// until [#forgetReplay].
  ///
  /// @param tableAtBase when the store does not keep it
  /// @param mustBeWhole whether a batch that cannot be read is an error
  ProducerState atEnd(
      SegmentId segment, long endOffset, byte @Nullable [] tableAtBase, boolean mustBeWhole)
      throws StoreException {
    try {
      ProducerState table =
          decode(
              segment,
              tableAtBase == null
                  ? store.producerStateAtBase(segment).toCompletableFuture().join()
                  : tableAtBase);
      table.beginSegment();
      if (replay(table, segment, endOffset)) {
        replayed.put(segment, table.encode());
      } else if (mustBeWhole) {
        throw new StoreException(
            StoreException.Category.DAMAGED,
            "segment " + segment + " has batches that cannot be read");
      }
      return table;
    } catch (CompletionException | IllegalArgumentException e) {
      throwIfUnsupported(e);
      throw new StoreException(
          StoreException.Category.DAMAGED,
          "producer state at the base of segment " + segment + ": " + e.getMessage());
    }
  }

  /// Decodes a table of this store. Its file's checksum was right, so another version is not
  /// damage.
  private ProducerState decode(SegmentId segment, byte[] bytes) throws StoreException {
    String unsupported = ProducerState.unsupportedVersion(bytes);
    if (unsupported != null) {
      throw StoreException.unsupported(
          "segment " + segment + " in " + store.directoryOf(segment), unsupported);
    }
    return ProducerState.decode(bytes);
  }

  private static void throwIfUnsupported(RuntimeException failure) throws StoreException {
    if (failure.getCause() instanceof StoreException cause) {
      cause.throwIfUnsupported();
    }
  }

  /// The table at the end of a rewritten segment; null if the footer here is lost or damaged.
  private @Nullable ProducerState footerOf(SegmentRecord segment) throws StoreException {
    String problem = "the replica has no footer";
    try {
      if (store.status(segment.id()) == null) {
        ProducerState table =
            decode(segment.id(), store.producerState(segment.id()).toCompletableFuture().join());
        if (table.endOffset() == endOf(segment)) {
          return table;
        }
        problem = "it is at offset " + table.endOffset();
      }
    } catch (CompletionException e) {
      throwIfUnsupported(e);
      problem = String.valueOf(e.getCause());
      boolean isLost =
          e.getCause() instanceof StoreException cause
              ? cause.category() == StoreException.Category.DAMAGED
              : e.getCause() instanceof NoSuchFileException && store.holds(segment.id());
      if (!isLost) {
        throw new StoreException(
            StoreException.Category.IO,
            "producer state of segment " + segment.id() + ": " + problem,
            e);
      }
    } catch (IllegalArgumentException e) {
      problem = e.getMessage();
    }
    LOG.atWarn()
        .addKeyValue("segment", segment.id())
        .addKeyValue("cause", problem)
        .log("the producer state of a rewritten segment is lost on this node");
    return null;
  }

  /// A table at the segment's end or, for one without a footer, at its base.
  private @Nullable ProducerState stored(SegmentRecord segment, boolean isWanted)
      throws StoreException {
    LeftOver leftOver = startupRecovery.get(segment.id());
    // A segment that was sealed a moment ago may get its footer just now.
    boolean hasNoFooter = leftOver != null || store.status(segment.id()) != null;
    try {
      ProducerState table =
          decode(
              segment.id(),
              leftOver != null
                  ? leftOver.tableAtBase()
                  : hasNoFooter
                      ? store.producerStateAtBase(segment.id()).toCompletableFuture().join()
                      : store.producerState(segment.id()).toCompletableFuture().join());
      long expected = hasNoFooter ? segment.baseOffset() : endOf(segment);
      if (table.endOffset() == expected) {
        return table;
      }
      LOG.atWarn()
          .addKeyValue("segment", segment.id())
          .log("producer state is at {}, not at {}", table.endOffset(), expected);
    } catch (CompletionException | IllegalArgumentException e) {
      throwIfUnsupported(e);
      if (isWanted) {
        LOG.atWarn()
            .addKeyValue("segment", segment.id())
            .addKeyValue("cause", e.getMessage())
            .log("producer state cannot be read: rebuilding it from the log");
      }
    }
    return null;
  }

  private long endOf(SegmentRecord segment) {
    if (segment.state() instanceof SegmentState.Sealed sealed) {
      return sealed.endOffset();
    }
    LeftOver leftOver = startupRecovery.get(segment.id());
    if (leftOver == null) {
      throw new IllegalArgumentException("segment " + segment.id() + " has no end yet");
    }
    return leftOver.endOffset();
  }

  private static ProducerState at(long offset) {
    ProducerState table = new ProducerState();
    table.passOver(offset);
    return table;
  }

  /// Whether no batch had to be passed over.
  private boolean replay(ProducerState table, SegmentId segment, long to) throws StoreException {
    boolean isWhole = true;
    while (table.endOffset() < to) {
      long offset = table.endOffset();
      try {
        store.reads().visitHeaders(segment, offset, to, header -> replay(table, header));
      } catch (StoreException e) {
        if (e.category() != StoreException.Category.DAMAGED) {
          throw e;
        }
        isWhole = false;
        table.passOver(Math.min(to, Math.max(offset + 1, e.readableFrom().orElse(to))));
      }
      if (table.endOffset() == offset) {
        // Nothing more is there, though the metadata says so: reported at the start.
        isWhole = false;
        table.passOver(to);
      }
    }
    return isWhole;
  }

  private static void replay(ProducerState table, ByteBuffer header) {
    long baseOffset = BatchHeader.baseOffset(header, 0);
    if (baseOffset >= table.endOffset()) {
      table.passOver(baseOffset);
      table.replay(BatchInfo.of(header, 0), baseOffset);
    }
  }
}
