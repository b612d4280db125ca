package io.floe.actors.node;

import io.floe.consensus.recovery.HeldReplica;
import io.floe.consensus.recovery.HeldReplica.End;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.RecoveryReport;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The segment store of a stopped node, opened to list its replicas or to quarantine some. Opening
/// runs the store's crash recovery, as every start of the node does.
///
/// Thread-safety: none.
final class StoppedStore implements AutoCloseable {
  /// An inventory lists this many of an unsealed replica's last batch boundaries, and one in this
  /// many of the others. A cut between two listed ones keeps less than it could, and reports that.
  private static final int BOUNDARIES = 1_024;

  private final SegmentStore store;

  StoppedStore(Path directory) throws StoreException {
    this(SegmentStores.openRecorded(settings(directory)));
  }

  private StoppedStore(SegmentStore store) {
    this.store = store;
  }

  /// Opens the store to apply a recovery's plan, which makes the loss of a journal final.
  static StoppedStore acceptingLoss(Path directory) throws StoreException {
    return new StoppedStore(SegmentStores.openAcceptingLoss(settings(directory)));
  }

  private static StoreSettings settings(Path directory) {
    StoreSettings defaults = StoreSettings.of(directory);
    return new StoreSettings(
        directory,
        StoreSettings.Io.FILE_CHANNEL,
        defaults.inflightBytesMax(),
        defaults.tailCacheBytes(),
        defaults.writeBackBytes(),
        defaults.openFilesMax(),
        defaults.indexIntervalBytes(),
        defaults.hotFileBytes(),
        // A pooled file is overwritten later, and the quarantine links to the same file.
        0);
  }

  private StoreLayout layoutOf(SegmentId id) {
    return new StoreLayout(store.directoryOf(id));
  }

  /// @param unreadable see [Inventory#unreadable()]
  record Contents(List<HeldReplica> replicas, List<SegmentId> unreadable) {}

  StoreIncarnation incarnation() {
    return store.incarnation();
  }

  /// Lists the replicas.
  ///
  /// @param isVerified whether to read and check the sealed ones
  Contents list(boolean isVerified, Consumer<String> progress) throws StoreException, IOException {
    List<HeldReplica> replicas = new ArrayList<>();
    List<SegmentId> unreadable = new ArrayList<>();
    Map<SegmentId, RecoveredSegment> unsealed = new HashMap<>();
    store.recovered().forEach(segment -> unsealed.put(segment.spec().id(), segment));
    Map<PartitionId, Long> laterBases = new HashMap<>();
    List<SegmentId> ids = store.segments();
    for (SegmentId id : ids.reversed()) {
      int done = replicas.size() + unreadable.size();
      progress.accept("reading replica " + (done + 1) + " of " + ids.size());
      RecoveredSegment open = unsealed.get(id);
      HeldReplica replica = null;
      if (open == null) {
        replica = sealed(id, isVerified);
      } else if (!open.spec().isRewritten()) {
        // Only its footer says which offsets a rewritten segment covers.
        replica = unsealed(open, laterBases.getOrDefault(open.spec().partition(), -1L));
      }
      if (replica == null || isAllDamaged(replica)) {
        unreadable.add(id);
      } else {
        replicas.add(replica);
        if (!replica.isRewritten()) {
          laterBases.put(replica.partition(), replica.baseOffset());
        }
      }
    }
    return new Contents(replicas.reversed(), unreadable.reversed());
  }

  private static boolean isAllDamaged(HeldReplica replica) {
    return replica.damaged().stream()
        .anyMatch(
            range -> range.from() <= replica.baseOffset() && range.to() >= replica.end().offset());
  }

  private @Nullable HeldReplica sealed(SegmentId id, boolean isVerified)
      throws StoreException, IOException {
    StoreLayout layout = layoutOf(id);
    if (!Files.exists(layout.footer(id)) || !Files.exists(layout.log(id))) {
      return null;
    }
    SegmentFooter footer;
    try {
      footer =
          SegmentFooter.decode(
              ChecksummedFile.readWithRetries(layout.footer(id)), layout.footer(id));
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.DAMAGED) {
        throw e;
      }
      return null;
    }
    List<io.floe.storage.OffsetRange> damaged =
        isVerified && await(store.verify(id, Long.MAX_VALUE)) instanceof ScrubResult.Damaged found
            ? found.ranges()
            : List.of();
    return replica(
        footer.spec(),
        new End(footer.endOffset(), footer.digest()),
        true,
        damaged,
        List.of(),
        footer.spec().isRewritten() ? ages(id) : null);
  }

  /// Only the metadata has a rewritten segment's ages. For one that it does not list, the newest
  /// surviving record stands in, or else the time at which this replica was written.
  private RecordAges ages(SegmentId id) throws StoreException {
    SegmentReads.Summary summary = store.reads().summary(id);
    long millis =
        summary.maxTimestamp() < 0
            ? summary.writtenMillis()
            : Math.min(summary.maxTimestamp(), summary.writtenMillis());
    return new RecordAges(millis, millis);
  }

  /// @param laterBase where the partition's next segment in this store begins, or -1
  private HeldReplica unsealed(RecoveredSegment segment, long laterBase) throws StoreException {
    SegmentSpec spec = segment.spec();
    long intactEnd =
        segment.damaged().isEmpty() ? segment.endOffset() : segment.damaged().getFirst().from();
    Boundaries boundaries = new Boundaries(spec, laterBase);
    if (intactEnd > spec.baseOffset()) {
      store.reads().visitHeaders(spec.id(), spec.baseOffset(), intactEnd, boundaries);
    }
    return replica(
        spec,
        new End(segment.endOffset(), segment.digest()),
        false,
        segment.damaged(),
        boundaries.before(segment.endOffset()),
        null);
  }

  private static HeldReplica replica(
      SegmentSpec spec,
      End end,
      boolean isSealed,
      List<io.floe.storage.OffsetRange> damaged,
      List<End> earlierEnds,
      @Nullable RecordAges rewritten) {
    return new HeldReplica(
        spec.id(),
        spec.partition(),
        spec.epoch(),
        spec.baseOffset(),
        end,
        isSealed,
        damaged.stream()
            .filter(range -> !range.isEmpty())
            .map(range -> new OffsetRange(range.from(), range.to()))
            .toList(),
        earlierEnds,
        rewritten);
  }

  /// Collects the batch boundaries at which a recovery may cut a replica.
  private static final class Boundaries implements SegmentReads.HeaderVisitor {
    private final long laterBase;
    private final List<End> sparse = new ArrayList<>();
    private final Deque<End> last = new ArrayDeque<>();
    private long digest;
    private long batches;

    Boundaries(SegmentSpec spec, long laterBase) {
      this.laterBase = laterBase;
      digest = ChainDigest.start(spec.id().value());
    }

    @Override
    public void batch(ByteBuffer header) {
      digest =
          ChainDigest.next(
              digest,
              BatchHeader.baseOffset(header, 0),
              BatchHeader.epoch(header, 0),
              BatchHeader.sizeBytes(header, 0),
              BatchHeader.crc(header, 0));
      last.add(new End(BatchHeader.nextOffset(header, 0), digest));
      if (last.size() > BOUNDARIES) {
        End oldest = last.remove();
        if (++batches % BOUNDARIES == 0 || oldest.offset() == laterBase) {
          sparse.add(oldest);
        }
      }
    }

    List<End> before(long endOffset) {
      return Stream.concat(sparse.stream(), last.stream())
          .filter(end -> end.offset() < endOffset)
          .toList();
    }
  }

  /// Stores a sealed segment, durably.
  void add(
      SegmentSpec spec, List<ByteBuffer> batches, long endOffset, long digest, byte[] producerState)
      throws StoreException, IOException {
    SegmentCopy copy = store.beginCopy(spec);
    for (ByteBuffer batch : batches) {
      await(copy.append(batch));
    }
    await(copy.finish(endOffset, digest, producerState));
  }

  /// Saves the files of replicas in a directory, then deletes from the store those that are not
  /// kept there. A repetition finishes what a crash interrupted.
  void quarantine(List<RecoveryReport.Quarantined> replicas, Path directory)
      throws StoreException, IOException {
    List<RecoveryReport.Quarantined> held =
        replicas.stream().filter(replica -> store.holds(replica.segment())).toList();
    if (held.isEmpty()) {
      return;
    }
    FileNames.createDirectories(directory);
    for (RecoveryReport.Quarantined replica : held) {
      SegmentId id = replica.segment();
      StoreLayout layout = layoutOf(id);
      for (Path file : List.of(layout.log(id), layout.footer(id), layout.open(id))) {
        if (Files.exists(file)) {
          save(file, directory.resolve(file.getFileName().toString()), isKept(replica));
        }
      }
    }
    DurableFiles.sync(directory);
    for (RecoveryReport.Quarantined replica : held) {
      if (!isKept(replica)) {
        await(store.delete(replica.segment()));
      }
    }
  }

  private static boolean isKept(RecoveryReport.Quarantined replica) {
    return replica.cause() == RecoveryReport.Cause.TAIL_SUPERSEDED;
  }

  /// Links where it can, which takes no space. A file that stays is truncated later, so it is
  /// copied.
  private static void save(Path file, Path target, boolean isKept) throws IOException {
    Files.deleteIfExists(target);
    if (isKept) {
      DurableFiles.copy(file, target);
      return;
    }
    try {
      Files.createLink(target, file);
    } catch (FileSystemException | UnsupportedOperationException otherFileSystem) {
      DurableFiles.copy(file, target);
    }
  }

  private static <T> T await(CompletionStage<T> stage) throws StoreException, IOException {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof StoreException failure) {
        throw failure;
      }
      throw new IOException(e.getCause());
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
