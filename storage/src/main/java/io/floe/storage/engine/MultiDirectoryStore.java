package io.floe.storage.engine;

import io.floe.model.ClusterClock;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.CommitDurations;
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
import io.floe.storage.StoreDisk;
import io.floe.storage.StoreException;
import io.floe.storage.StoreStatistics;
import io.floe.storage.engine.MemberStore.Role;
import io.floe.storage.engine.SegmentLocations.Claimed;
import io.floe.storage.engine.SegmentLocations.Moving;
import io.floe.storage.engine.SegmentLocations.Use;
import io.floe.storage.recovery.Fencing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A store on several disks. Each directory is a [FileSegmentStore] with its own journal and
/// threads, and each call goes to the one that [SegmentLocations] names. Appends do not pass
/// through this class.
///
/// Thread-safety: any thread. Source: ADR 56.
final class MultiDirectoryStore implements SegmentStore {
  /// Between two measurements of free space, and between two rounds of draining.
  private static final long INTERVAL_MILLIS = 1_000;

  private final MemberStore first;
  private final List<MemberStore> members;
  private final SegmentLocations locations;
  private final StoreMembership membership;
  private final RoutedReads reads;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private volatile List<RecoveredSegment> recovered;

  @FunctionalInterface
  private interface Round {
    void run() throws InterruptedException;
  }

  /// @param members beginning with the first directory; no two hold the same segment
  MultiDirectoryStore(List<MemberStore> members) {
    this.members = List.copyOf(members);
    first = members.getFirst();
    locations = new SegmentLocations(members);
    membership = new StoreMembership(first, locations);
    reads = new RoutedReads(locations);
    recovered =
        stores()
            .flatMap(
                store -> store.recovered().stream().filter(each -> store.holds(each.spec().id())))
            .sorted(Comparator.comparing(each -> each.spec().id()))
            .toList();
  }

  /// Begins to measure the disks and to empty the directories that are not listed.
  void start(long moveBytesPerSecond) {
    repeat("floe-store-space", () -> members.forEach(MemberStore::measure));
    if (members.stream().anyMatch(member -> !member.isListed)) {
      DiskDrainer drainer =
          new DiskDrainer(locations, moveBytesPerSecond, closing, membership::emptied);
      repeat("floe-store-drain", drainer::drain);
    }
  }

  private void repeat(String name, Round round) {
    Runnable rounds =
        () -> {
          try {
            do {
              round.run();
            } while (!closing.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        };
    threads.add(Thread.ofPlatform().name(name).daemon().start(rounds));
  }

  private Stream<FileSegmentStore> stores() {
    return locations.members().stream().map(member -> member.store);
  }

  /// The first directory answers for a segment that none holds.
  private FileSegmentStore storeOf(SegmentId segment) {
    return Objects.requireNonNullElse(locations.holder(segment), first).store;
  }

  /// Runs a call that may remove the segment, once it is not moving.
  private CompletionStage<Void> change(
      SegmentId segment, Function<SegmentStore, CompletionStage<Void>> call) {
    return switch (locations.claim(segment, Use.COPY)) {
      case Moving moving -> moving.ended().thenCompose(_ -> change(segment, call));
      case Claimed claimed ->
          call.apply(claimed.member().store).whenComplete((_, _) -> locations.release(segment));
    };
  }

  @Override
  public StoreIncarnation incarnation() {
    return first.store.incarnation();
  }

  @Override
  public String ioName() {
    return first.store.ioName();
  }

  @Override
  public List<RecoveredSegment> recovered() {
    return recovered;
  }

  @Override
  public void dateSealsBy(ClusterClock clock) {
    stores().forEach(store -> store.dateSealsBy(clock));
  }

  @Override
  public void forgetRecovered() {
    recovered = List.of();
    stores().forEach(SegmentStore::forgetRecovered);
  }

  @Override
  public CompletionStage<Void> raiseJournalFormat(JournalFormat format) {
    return membership.raiseJournalFormat(format);
  }

  @Override
  public OpenSegment open(
      SegmentSpec spec, byte[] producerStateAtBase, DurabilityListener listener) {
    if (!(locations.claim(spec.id(), Use.APPENDS) instanceof Claimed(MemberStore member))) {
      throw new IllegalArgumentException("segment " + spec.id() + " is in the store already");
    }
    try {
      return member.store.open(spec, producerStateAtBase, listener);
    } finally {
      locations.release(spec.id());
    }
  }

  @Override
  public OpenSegment resume(SegmentId segment, DurabilityListener listener) throws StoreException {
    return storeOf(segment).resume(segment, listener);
  }

  @Override
  public CompletionStage<List<FenceAnswer>> fence(Collection<FenceRequest> requests) {
    List<FenceRequest> all = List.copyOf(requests);
    Fencing.requireDistinct(all);
    Map<SegmentId, FenceAnswer> answers = new ConcurrentHashMap<>();
    Map<MemberStore, List<FenceRequest>> parts = new LinkedHashMap<>();
    for (FenceRequest request : all) {
      SegmentId id = request.spec().id();
      switch (locations.claim(id, Use.APPENDS)) {
        case Moving _ ->
            answers.put(id, new FenceAnswer.Refused(id, FenceAnswer.Refused.Reason.SEALED, 0));
        case Claimed(MemberStore member) ->
            parts.computeIfAbsent(member, _ -> new ArrayList<>()).add(request);
      }
    }
    List<CompletableFuture<Void>> fenced = new ArrayList<>();
    parts.forEach(
        (member, part) ->
            fenced.add(
                member
                    .store
                    .fence(part)
                    .whenComplete((_, _) -> part.forEach(one -> locations.release(one.spec().id())))
                    .thenAccept(some -> some.forEach(one -> answers.put(one.segment(), one)))
                    .toCompletableFuture()));
    return CompletableFuture.allOf(fenced.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ ->
                all.stream()
                    .map(request -> Objects.requireNonNull(answers.get(request.spec().id())))
                    .toList());
  }

  @Override
  public List<Fence> fences() {
    return stores()
        .flatMap(store -> store.fences().stream())
        .sorted(Comparator.comparing(Fence::segment))
        .toList();
  }

  @Override
  public @Nullable ReplicaStatus status(SegmentId segment) {
    return storeOf(segment).status(segment);
  }

  @Override
  public SegmentCopy beginCopy(SegmentSpec spec) {
    return RoutedCopy.begin(spec, locations);
  }

  @Override
  public CompletionStage<ScrubResult> verify(SegmentId segment, long bytesPerSecond) {
    return follow(segment, store -> store.verify(segment, bytesPerSecond));
  }

  /// Repeats a read that failed because the segment has moved.
  private <T> CompletionStage<T> follow(
      SegmentId segment, Function<SegmentStore, CompletionStage<T>> read) {
    FileSegmentStore store = storeOf(segment);
    return read.apply(store)
        .exceptionallyCompose(
            failure -> {
              MemberStore now = locations.holder(segment);
              return now == null || now.store.equals(store)
                  ? CompletableFuture.failedFuture(failure)
                  : read.apply(now.store);
            });
  }

  @Override
  public CompletionStage<Void> seal(SegmentId segment, long endOffset, byte[] producerState) {
    byte[] state = producerState.clone();
    return change(segment, store -> store.seal(segment, endOffset, state));
  }

  @Override
  public CompletionStage<Void> delete(SegmentId segment) {
    return change(segment, store -> store.delete(segment));
  }

  @Override
  public CompletionStage<byte[]> producerState(SegmentId segment) {
    return follow(segment, store -> store.producerState(segment));
  }

  @Override
  public byte @Nullable [] producerStateOfPendingSeal(SegmentId segment) {
    return stores()
        .map(store -> store.producerStateOfPendingSeal(segment))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  @Override
  public CompletionStage<byte[]> producerStateAtBase(SegmentId segment) {
    return storeOf(segment).producerStateAtBase(segment);
  }

  @Override
  public List<SegmentId> segments() {
    return stores().flatMap(store -> store.segments().stream()).distinct().sorted().toList();
  }

  @Override
  public boolean holds(SegmentId segment) {
    return locations.holder(segment) != null;
  }

  @Override
  public Map<SegmentId, Long> sizes() {
    Map<SegmentId, Long> sizes = new TreeMap<>();
    stores().forEachOrdered(store -> sizes.putAll(store.sizes()));
    return sizes;
  }

  @Override
  public @Nullable Long size(SegmentId segment) {
    return stores()
        .map(store -> store.size(segment))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  @Override
  public long usableBytes() throws IOException {
    return locations.emptiest().store.usableBytes();
  }

  @Override
  public Path directory() {
    return locations.emptiest().store.directory();
  }

  @Override
  public Path journalDirectory() {
    return locations.emptiest().store.journalDirectory();
  }

  @Override
  public boolean isProbeOverdue() {
    for (MemberStore member : members) {
      if (member.store.isProbeOverdue()) {
        return true;
      }
    }
    return false;
  }

  /// A full disk does not count once its unsealed segments have left it.
  @Override
  public @Nullable String shortage() {
    MemberStore emptiest = locations.emptiest();
    String causes =
        members.stream()
            .filter(member -> member.equals(emptiest) || member.store.hasUnsealed())
            .map(member -> member.store.shortage())
            .filter(Objects::nonNull)
            .collect(Collectors.joining("; "));
    return causes.isEmpty() ? null : causes;
  }

  @Override
  public List<SegmentSpec> stranded() {
    if (!locations.emptiest().takesSegments()) {
      return List.of();
    }
    return members.stream()
        .filter(member -> !member.takesSegments())
        .flatMap(member -> member.store.unsealed().stream())
        .toList();
  }

  /// Includes the directories that were removed, so that no counter falls.
  @Override
  public StoreStatistics statistics() {
    long writtenBytes = 0;
    long inflightBytes = 0;
    CommitDurations commits = new CommitDurations();
    for (MemberStore member : members) {
      StoreStatistics part = member.store.statistics();
      writtenBytes += part.writtenBytes();
      inflightBytes += part.inflightBytes();
      commits.add(part.commits());
    }
    return new StoreStatistics(writtenBytes, inflightBytes, commits);
  }

  @Override
  public List<StoreDisk> disks() {
    return members.stream()
        .filter(member -> member.role != Role.REMOVED)
        .map(member -> new StoreDisk(member.store, member.role != Role.ACTIVE))
        .toList();
  }

  @Override
  public SegmentReads reads() {
    return reads;
  }

  @Override
  public void close() {
    closing.countDown();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    MultiDirectoryOpener.closeAll(stores().toList());
  }
}
