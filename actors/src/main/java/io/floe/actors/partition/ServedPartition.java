package io.floe.actors.partition;

import io.floe.actors.keys.VersionLookups;
import io.floe.actors.metrics.TopicTraffic;
import io.floe.actors.transit.Passage;
import io.floe.actors.transit.RelayedAppend;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.RackTraffic;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.transit.Route;
import io.floe.model.ClusterClock;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.Marker;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// A partition as this node's listeners see it. Appends go to the partition's router; reads go
/// directly to the store and involve no actor.
final class ServedPartition implements PartitionLog {
  private static final long CONFIRM_TIMEOUT_SECONDS = 3;

  /// Covers loading the producer state, a coordinator's answer and the commit of a marker.
  private static final long ASK_TIMEOUT_SECONDS = 25;

  private final PartitionState state;
  private final TieredSegmentSource source;
  private final PartitionReader reader;
  private final StableOffsets stable;
  private final CommittedReader committed;
  private final Executor mayBlock;
  private final AppendLimiter appends;
  private final ClusterClock clock;
  private final TopicTraffic traffic;
  private final DuplicateAppendTimes duplicateTimes;

  /// Null for a follower's replica, which takes no appends.
  private final @Nullable ActorRef<PartitionCommand> router;

  /// Set before a partition that takes appends is published.
  private @Nullable ParcelRoute parcels;

  /// As [#parcels]; null unless the topic is versioned.
  private @Nullable VersionLookups lookups;

  ServedPartition(
      PartitionState state,
      LocalSegmentSource replicas,
      OutcomeLists lists,
      @Nullable ActorRef<PartitionCommand> router,
      long pendingBytesMax,
      Executor mayBlock,
      ClusterClock clock,
      TopicTraffic traffic) {
    this.clock = clock;
    this.traffic = traffic;
    this.state = state;
    this.source = new TieredSegmentSource(replicas, lists.objects(), () -> state.record().chain());
    this.router = router;
    this.reader = new PartitionReader(state, source, this::confirmLeadership, mayBlock);
    this.mayBlock = mayBlock;
    this.stable = new StableOffsets(state, lists, source, mayBlock, this::startWriter);
    this.committed = new CommittedReader(state, reader, stable, lists, source, mayBlock);
    state.listen(stable);
    this.duplicateTimes = new DuplicateAppendTimes(reader, mayBlock);
    this.appends = new AppendLimiter(state.id(), pendingBytesMax, traffic);
  }

  static ServedPartition of(
      PartitionShared shared, PartitionState state, @Nullable ActorRef<PartitionCommand> router) {
    return new ServedPartition(
        state,
        LocalSegmentSource.of(shared),
        shared.footers().outcomes(),
        router,
        shared.pendingBytesMax(),
        shared.mayBlock(),
        shared.clock(),
        shared.traffic().of(state.id().topic()));
  }

  /// A partition that this node writes.
  static ServedPartition led(
      PartitionShared shared,
      PartitionState state,
      ActorRef<PartitionCommand> router,
      PartitionDirectory directory,
      boolean isVersioned) {
    ServedPartition served = of(shared, state, router);
    if (isVersioned) {
      served.lookups = directory.keys().lookups(served);
      served.appends.lookUpVersions(served.lookups);
    }
    served.parcels = new ParcelRoute(shared.transit(), directory, state);
    return served;
  }

  PartitionState state() {
    return state;
  }

  /// Ends all waits and answers all pending appends, after the node's actors have stopped.
  void stopped() {
    state.stopped();
    appends.stop();
  }

  @Override
  public PartitionId id() {
    return state.id();
  }

  @Override
  public int epoch() {
    return state.epoch();
  }

  @Override
  public long logStartOffset() {
    return state.logStartOffset();
  }

  @Override
  public long highWatermark() {
    return state.highWatermark();
  }

  @Override
  public long lastStableOffset() {
    return stable.current();
  }

  @Override
  public CompletableFuture<Long> exactLastStableOffset() {
    return stable
        .exact(mayBlock)
        .exceptionally(
            failure -> {
              StoreException cause = SegmentSource.causeOf(failure);
              throw new LogReadException(
                  "the transactions of partition "
                      + id()
                      + " cannot be read: "
                      + cause.getMessage(),
                  cause);
            });
  }

  /// Any request starts an idle leader's writer, which asks the coordinators about the transactions
  /// that it inherits.
  private void startWriter() {
    if (router != null) {
      router.tell(new PartitionCommand.OfTransactions.ListProducers(new CompletableFuture<>()));
    }
  }

  @Override
  public Wait awaitStableBeyond(long offset, Runnable wake) {
    return stable.awaitBeyond(state.readStart(offset), wake);
  }

  @Override
  public long logEndOffset() {
    return state.logEndOffset();
  }

  @Override
  public List<NodeId> holders(long offset) {
    return state.holders(offset, System.nanoTime());
  }

  @Override
  public @Nullable EpochEnd endOf(int epoch) {
    return state.endOf(epoch);
  }

  @Override
  public Wait awaitBeyond(long offset, Runnable wake) {
    return state.awaitBeyond(state.readStart(offset), wake);
  }

  @Override
  public void append(ByteBuffer batch, BatchInfo info, Consumer<AppendResult> onResult) {
    append(batch, info, 0, () -> {}, onResult);
  }

  @Override
  public void append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    send(batch, info, AppendKind.Plain.PLAIN, connection, onTaken, onResult);
  }

  @Override
  public void appendTransactional(
      ByteBuffer batch,
      BatchInfo info,
      TransactionalWrite write,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    send(batch, info, new AppendKind.Transactional(write), connection, onTaken, onResult);
  }

  private void send(
      ByteBuffer batch,
      BatchInfo info,
      AppendKind kind,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    if (state.isDeleted() || router == null) {
      AppendResult refused = notServed();
      traffic.appendAnswered(refused, 0, 0, 0);
      onTaken.run();
      onResult.accept(refused);
      return;
    }
    if (parcels != null && parcels.isUsed()) {
      parcels.send(
          batch,
          onTaken,
          onResult,
          (served, released, taken, passage) ->
              served.sendNow(released, info, kind, connection, passage, taken, onResult));
    } else {
      sendNow(batch, info, kind, connection, Passage.DIRECT, onTaken, onResult);
    }
  }

  private void sendNow(
      ByteBuffer batch,
      BatchInfo info,
      AppendKind kind,
      long connection,
      Passage passage,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    Consumer<AppendResult> timed =
        duplicateTimes.around(
            batch, lookups == null ? onResult : confirmingConflicts(lookups, onResult));
    appends.send(router(), batch, info, connection, kind, passage, onTaken, timed);
  }

  /// A deposed leader's last version of a key may be outdated.
  private Consumer<AppendResult> confirmingConflicts(
      VersionLookups counter, Consumer<AppendResult> onResult) {
    return result -> {
      if (result instanceof AppendResult.Refused refused && refused.conflict() != null) {
        counter.countConflict();
        var _ =
            confirmLeadership()
                .thenAccept(
                    isConfirmed ->
                        ListenerCallback.run(
                            () ->
                                onResult.accept(
                                    isConfirmed ? refused : PartitionDirectory.notWriter(id()))));
      } else {
        onResult.accept(result);
      }
    };
  }

  /// Takes a batch that has been through another node's parcels.
  void appendRelayed(RelayedAppend request, ByteBuffer batch, Passage passage, Runnable onTaken) {
    Consumer<AppendResult> onResult = request.onResult();
    if (request.isNotice()) {
      onTaken.run();
      // The relay's listener has an error of its own, and ignores this result.
      appends.sendRefused(
          router(), request.info(), () -> onResult.accept(PartitionDirectory.notWriter(id())));
      return;
    }
    countByRack(RackTraffic.PRODUCE, passage.route() != Route.STORE, batch.remaining());
    AppendKind kind =
        request.write() == null
            ? AppendKind.Plain.PLAIN
            : new AppendKind.Transactional(request.write());
    sendNow(batch, request.info(), kind, request.connection(), passage, onTaken, onResult);
  }

  private ActorRef<PartitionCommand> router() {
    return Objects.requireNonNull(router);
  }

  @Override
  public void appendMirrored(ByteBuffer batch, Consumer<AppendResult> onResult) {
    if (state.isDeleted() || router == null) {
      onResult.accept(notServed());
    } else if (parcels != null && parcels.isUsed()) {
      parcels.send(
          batch,
          () -> {},
          onResult,
          (served, released, taken, passage) ->
              served.appends.sendMirrored(served.router(), released, passage, taken, onResult));
    } else {
      appends.sendMirrored(router, batch, Passage.DIRECT, () -> {}, onResult);
    }
  }

  private AppendResult.Refused notServed() {
    return new AppendResult.Refused(
        AppendResult.Reason.UNKNOWN_PARTITION, "partition " + id() + " is not served here");
  }

  @Override
  public void appendMarker(Marker marker, Consumer<AppendResult> onResult) {
    if (state.isDeleted() || router == null) {
      onResult.accept(notServed());
    } else {
      appends.sendMarker(router, marker, clock, onResult);
    }
  }

  @Override
  public CompletionStage<Boolean> resolveTransaction(long producerId) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    return ask(new PartitionCommand.OfTransactions.Resolve(producerId, result), result);
  }

  @Override
  public CompletionStage<List<ActiveProducer>> producers() {
    CompletableFuture<List<ActiveProducer>> result = new CompletableFuture<>();
    return ask(new PartitionCommand.OfTransactions.ListProducers(result), result);
  }

  private <T> CompletionStage<T> ask(
      PartitionCommand.OfTransactions message, CompletableFuture<T> result) {
    if (router == null || !state.isActive()) {
      message.fail(notServed().message());
      return result;
    }
    router.tell(message);
    return result
        .orTimeout(ASK_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(
            failure -> {
              throw failure instanceof LogReadException known
                  ? known
                  : new LogReadException(
                      "the writer of partition " + id() + " did not answer", failure);
            });
  }

  /// The writer refuses the batch again, in order with the producer's other batches.
  @Override
  public void refused(BatchInfo first, Runnable onRecorded) {
    if (state.isDeleted() || router == null) {
      onRecorded.run();
    } else if (parcels != null && parcels.isUsed()) {
      parcels.send(
          AppendLimiter.EMPTY,
          () -> {},
          _ -> onRecorded.run(),
          (served, _, _, _) -> served.appends.sendRefused(served.router(), first, onRecorded));
    } else {
      appends.sendRefused(router, first, onRecorded);
    }
  }

  @Override
  public void countInvalid() {
    traffic.invalidBatch();
  }

  @Override
  public void countDelivered(int sizeBytes) {
    traffic.delivered(sizeBytes);
  }

  @Override
  public void countByRack(RackTraffic kind, boolean crosses, int sizeBytes) {
    traffic.countByRack(kind, crosses, sizeBytes);
  }

  @Override
  public CompletableFuture<Boolean> confirmLeadership() {
    if (router == null || !state.isActive()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    router.tell(new PartitionCommand.Confirm(answer));
    return answer.completeOnTimeout(false, CONFIRM_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes) {
    return reader.read(state.readStart(offset), maxBytes);
  }

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes, Isolation isolation) {
    return isolation == Isolation.READ_COMMITTED
        ? committed.read(state.readStart(offset), maxBytes)
        : read(offset, maxBytes);
  }

  @Override
  public long readableBytes(long offset, long limitBytes) {
    return reader.readableBytes(state.readStart(offset), limitBytes);
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(long timestamp) {
    return OffsetLookup.firstAtOrAfter(state, source, mayBlock, timestamp);
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> maxTimestamp() {
    return OffsetLookup.maxTimestamp(state, source, mayBlock);
  }
}
