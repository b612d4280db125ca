package io.floe.storage.engine;

import io.floe.model.ClusterClock;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.DurabilityListener;
import io.floe.storage.Fence;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.JournalFormat;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreStatistics;
import io.floe.storage.StoreTuning;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.recovery.Fencing;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The store of one data directory. It hands each call to one of its [StoreComponents].
///
/// Thread-safety: any thread.
final class FileSegmentStore implements SegmentStore {
  private static final Logger LOG = LoggerFactory.getLogger(FileSegmentStore.class);

  private final StoreDirectory directory;
  private final StoreLayout layout;
  private final HeldSegments held;
  private final StoreComponents parts;
  private final int indexIntervalBytes;
  private final StoreIncarnation incarnation;

  /// The incarnation by which the cluster knows the store that this directory belongs to.
  private final StoreIncarnation owner;

  private List<RecoveredSegment> recovered;
  private volatile boolean isClosed;

  /// Assembles the store from its recovered state and starts it.
  FileSegmentStore(
      StoreDirectory directory,
      StoreSettings settings,
      StoreTuning tuning,
      StoreOpener.Recovered state)
      throws StoreException, IOException {
    this.directory = directory;
    layout = state.volume().layout();
    incarnation = state.volume().meta().incarnation();
    owner = state.volume().meta().owner();
    indexIntervalBytes = settings.indexIntervalBytes();
    held = state.held();
    recovered = state.unsealed();
    parts = new StoreComponents(directory, settings, tuning, state);
    LOG.atInfo()
        .addKeyValue("path", layout.directory())
        .addKeyValue("io", directory.disk.io().name())
        .addKeyValue("segments", held.count())
        .addKeyValue("unsealed", recovered.size())
        .log("store is open");
    if (layout.isJournalElsewhere() && !state.journal().isOnOtherDevice()) {
      LOG.atWarn()
          .addKeyValue("path", layout.journalDirectory())
          .log("floe.store.journal-dir is on the device of the segments; is its volume mounted?");
    }
  }

  @Override
  public StoreIncarnation incarnation() {
    return incarnation;
  }

  @Override
  public String ioName() {
    return directory.disk.io().name();
  }

  @Override
  public List<RecoveredSegment> recovered() {
    return recovered;
  }

  @Override
  public CompletionStage<Void> raiseJournalFormat(JournalFormat format) {
    return parts.metaFile.raiseFormat(format);
  }

  /// See [StoreMetaFile#recordOthers].
  CompletableFuture<Void> recordOthers(Supplier<List<StoreMeta.Directory>> others) {
    return parts.metaFile.recordOthers(others);
  }

  /// Stops the store as a failed write does.
  void fail(String message, Exception cause) {
    directory.thread.fail(
        new StoreException(
            StoreException.Category.FAILED, message + ": " + cause.getMessage(), cause));
  }

  boolean holdsSealed(SegmentId id) {
    StoredSegment segment = held.stored(id);
    return segment != null && segment.isSealed();
  }

  boolean hasUnsealed() {
    return !held.unsealed().isEmpty();
  }

  List<SegmentSpec> unsealed() {
    return held.unsealedSpecs();
  }

  /// Whether every deletion is finished, and no reader holds a deleted file. Blocks.
  boolean hasNoDataFiles() throws StoreException {
    return Disk.awaitValue(
        parts.maintenance.compute(() -> held.count() == 0 && parts.deleter.isFinished()));
  }

  @Override
  public void dateSealsBy(ClusterClock clock) {
    directory.disk.dateBy(clock);
  }

  @Override
  public void forgetRecovered() {
    recovered = List.of();
  }

  @Override
  public OpenSegment open(
      SegmentSpec spec, byte[] producerStateAtBase, DurabilityListener listener) {
    return parts.tailOpener.open(spec, producerStateAtBase, listener);
  }

  @Override
  public OpenSegment resume(SegmentId segment, DurabilityListener listener) throws StoreException {
    return parts.tailOpener.resume(segment, listener);
  }

  @Override
  public CompletionStage<List<FenceAnswer>> fence(Collection<FenceRequest> requests) {
    List<FenceRequest> all = List.copyOf(requests);
    Fencing.requireDistinct(all);

    parts.fencing.stop(all);
    return parts.maintenance.computeFirst(
        () -> {
          List<FenceAnswer> answers = parts.fencing.fence(all, owner);
          parts.maintenance.fenced(all.size());
          return answers;
        });
  }

  @Override
  public List<Fence> fences() {
    return parts.fences.all();
  }

  @Override
  public @Nullable ReplicaStatus status(SegmentId segment) {
    return parts.fencing.status(segment);
  }

  @Override
  public SegmentCopy beginCopy(SegmentSpec spec) {
    return parts.installer.begin(spec, indexIntervalBytes);
  }

  @Override
  public CompletionStage<ScrubResult> verify(SegmentId segment, long bytesPerSecond) {
    return parts.scrubber.verify(segment, bytesPerSecond);
  }

  @Override
  public CompletionStage<Void> seal(SegmentId segment, long endOffset, byte[] producerState) {
    byte[] state = producerState.clone();
    parts.producerStates.sealBegan(segment, state);
    return parts
        .seals
        .submit(segment, new SegmentSealer.Request(segment, endOffset, state))
        .whenComplete((_, _) -> parts.producerStates.sealEnded(segment, state));
  }

  @Override
  public byte @Nullable [] producerStateOfPendingSeal(SegmentId segment) {
    return parts.producerStates.ofPendingSeal(segment);
  }

  /// The tables are pruned after the queued tasks, so that the empty replicas of a failover share
  /// one write.
  @Override
  public CompletionStage<Void> delete(SegmentId segment) {
    return parts
        .maintenance
        .compute(
            () -> {
              directory.thread.throwIfFailed();
              parts.installer.segmentDeleted(segment);
              parts.deleter.delete(segment);
              return parts.deleter.isInTables(segment);
            })
        .thenCompose(
            isInTables ->
                isInTables
                    ? parts.maintenance.followUp(parts.deleter::pruneTables)
                    : CompletableFuture.completedFuture(null));
  }

  @Override
  public CompletionStage<byte[]> producerState(SegmentId segment) {
    return parts.producerStates.atEnd(segment);
  }

  @Override
  public CompletionStage<byte[]> producerStateAtBase(SegmentId segment) {
    return parts.producerStates.atBase(segment);
  }

  @Override
  public List<SegmentId> segments() {
    return held.ids();
  }

  @Override
  public boolean holds(SegmentId segment) {
    return held.stored(segment) != null;
  }

  @Override
  public Map<SegmentId, Long> sizes() {
    Map<SegmentId, Long> sizes = new TreeMap<>();
    for (SegmentId id : held.ids()) {
      StoredSegment segment = held.stored(id);
      if (segment != null) {
        sizes.put(id, sizeOf(segment));
      }
    }
    return sizes;
  }

  @Override
  public @Nullable Long size(SegmentId id) {
    StoredSegment segment = held.stored(id);
    return segment == null ? null : sizeOf(segment);
  }

  private static long sizeOf(StoredSegment segment) {
    // The file of an unsealed segment may lack bytes, or be a larger one that was reused.
    long durable = segment.view().endPosition();
    if (!segment.isSealed()) {
      return durable;
    }
    try {
      return Files.size(segment.path);
    } catch (IOException e) {
      // Deleted just now.
      return durable;
    }
  }

  @Override
  public long usableBytes() throws IOException {
    return directory.disk.io().usableBytes(layout.directory());
  }

  @Override
  public @Nullable String shortage() {
    return parts.shortage();
  }

  @Override
  public StoreStatistics statistics() {
    return parts.appends.statistics();
  }

  @Override
  public Path directory() {
    return layout.directory();
  }

  @Override
  public Path journalDirectory() {
    return layout.journalDirectory();
  }

  @Override
  public boolean isProbeOverdue() {
    return parts.isProbeOverdue();
  }

  @Override
  public SegmentReads reads() {
    return parts.reader;
  }

  @Override
  public void close() {
    close(false);
  }

  /// @param isRemoved whether the directory is empty and leaves the store, with its journal
  void close(boolean isRemoved) {
    if (isClosed) {
      return;
    }
    isClosed = true;
    parts.stop(isRemoved);
  }
}
