package io.floe.actors.replication;

import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.core.repair.RepairCore;
import io.floe.consensus.replication.core.repair.RepairEffects;
import io.floe.consensus.replication.core.repair.RepairEvent;
import io.floe.consensus.replication.core.repair.RepairState;
import io.floe.consensus.replication.core.repair.RepairTrace;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.BatchRun;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.transport.Received;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes one whole copy of a sealed segment here: a thin shell around [RepairCore]. The bytes go to
/// a file of their own, which takes the place of whatever the store holds when it is complete.
///
/// Thread-safety: belongs to the repairer's actor; answers of others come back through `later`.
final class RepairTask implements RepairEffects {
  private static final Logger LOG = LoggerFactory.getLogger(RepairTask.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// After a refusal by a source that is over its leader throttle.
  private static final Duration BUSY_PAUSE = Duration.ofMillis(40);

  /// After a failed fetch. Without a session, each fetch fails at once.
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /// A longer pause is taken in parts, because the rate may change or the task end meanwhile.
  private static final long PAUSE_NANOS_MAX = 1_000_000_000L;

  private final Replication.Parts parts;
  private final SegmentDescription segment;
  private final SegmentState.Sealed sealed;
  private final boolean isRewritten;
  private final List<NodeId> sources;
  private final RepairCore core;
  private final Host host;
  private @Nullable SegmentCopy copy;

  /// As of the source; follows the batches when it is that of the base.
  private @Nullable ProducerState table;

  /// The batches of the event that the core judges.
  private @Nullable ByteBuffer judged;

  private CompletionStage<@Nullable Void> written = CompletableFuture.completedStage(null);

  /// Completes when the store has let go of a copy that was given up: it takes no other one of the
  /// segment before.
  private CompletionStage<Void> aborted = CompletableFuture.completedStage(null);

  /// The completion of something that the task started. It reaches [#handle] through the actor.
  sealed interface Signal {}

  private record Step(RepairEvent event) implements Signal {}

  private record ProducerStateFetched(
      @SuppressWarnings("ArrayRecordComponent") byte @Nullable [] bytes) implements Signal {}

  /// The previous bytes are written.
  private record FetchDue(NodeId source, long requestId, long from, long to) implements Signal {}

  private record Arrived(
      FetchDue fetch, ReplicationMessage.@Nullable OfSegment message, @Nullable Received bytes)
      implements Signal {}

  private record PauseOver(FetchDue fetch, CopyPacer.Turn turn) implements Signal {}

  private record WriteFailed(Throwable failure) implements Signal {}

  private record Installed(@Nullable Throwable failure) implements Signal {}

  /// The answer to [Host#propose]; null if there was none in time.
  record Answered(@Nullable Outcome outcome) implements Signal {}

  private record Recheck() implements Signal {}

  private record Ended(boolean isListed) implements Signal {}

  /// What the task needs of the actor.
  interface Host {
    /// Passes the signal to [RepairTask#handle] in the actor. Any thread may call.
    void later(Signal signal);

    void after(Duration pause, Signal signal);

    void propose(MetadataCommand command);

    FeatureLevel featureLevel();

    /// The state of the segment now; null when no chain lists it.
    @Nullable SegmentState state();

    /// Shared with the host's other tasks, past and future.
    CopyPacer pacer();

    /// Shared like the pacer.
    FetchSlots slots();

    /// The follower throttle that applies to this task now.
    long throttle();

    /// Batches of this size have arrived.
    void received(int sizeBytes);

    void installed();

    void done(boolean isListed);
  }

  /// @param replaced who is to leave the list for this store, or null
  /// @param wished how many copies the topic wants
  /// @param isRewritten whether the segment is the output of a rewrite
  RepairTask(
      Replication.Parts parts,
      SegmentDescription segment,
      SegmentState.Sealed sealed,
      @Nullable ReplicaId replaced,
      int wished,
      List<NodeId> sources,
      Host host,
      boolean isRewritten) {
    this.isRewritten = isRewritten;
    this.parts = parts;
    this.segment = segment;
    this.sealed = sealed;
    this.sources = List.copyOf(sources);
    this.host = host;
    this.core =
        new RepairCore(
            segment,
            parts.self(),
            ReplicaStart.absent(segment),
            sealed,
            replaced,
            wished,
            RepairTrace.NONE);
  }

  void begin() {
    step(new RepairEvent.Begin(sources));
  }

  SegmentDescription segment() {
    return segment;
  }

  List<NodeId> sources() {
    return sources;
  }

  /// The metadata changed.
  void stateChanged() {
    SegmentState now = host.state();
    step(now == null ? new RepairEvent.Gone() : new RepairEvent.StateApplied(now));
  }

  private void step(RepairEvent event) {
    core.step(event, this);
  }

  private void stepLater(RepairEvent event) {
    host.later(new Step(event));
  }

  void handle(Signal signal) {
    switch (signal) {
      case Step step -> step(step.event());
      case ProducerStateFetched fetched -> hasTable(fetched.bytes());
      case FetchDue due -> fetchInTurn(due, host.pacer().nextTurn());
      case Arrived arrived -> {
        host.slots().fetchEnded();
        arrived(arrived.fetch(), arrived.message(), arrived.bytes());
      }
      case PauseOver over -> fetchInTurn(over.fetch(), over.turn());
      case WriteFailed failed -> failedWrite(failed.failure());
      case Installed installed -> onInstalled(installed.failure());
      case Answered answered -> onAnswered(answered.outcome());
      case Recheck recheck -> stateChanged();
      case Ended ended -> host.done(ended.isListed());
    }
  }

  @Override
  public void prepare(NodeId source) {
    if (segment.baseOffset() == 0 && !isRewritten) {
      hasTable(ReplicaFinalizer.emptyTable(0));
      return;
    }
    parts
        .plane()
        .fetchTable(
            source, segment.id(), TIMEOUT, bytes -> host.later(new ProducerStateFetched(bytes)));
  }

  private void hasTable(byte @Nullable [] bytes) {
    if (core.state() != RepairState.PREPARING) {
      return; // Dropped meanwhile: nobody would end the copy, and the store would take no other.
    }
    ProducerState decoded = null;
    if (bytes != null) {
      try {
        decoded = ProducerState.decode(bytes);
      } catch (IllegalArgumentException e) {
        LOG.atWarn()
            .addKeyValue("segment", segment.id())
            .log("a source sent invalid producer state: {}", e.getMessage());
      }
    }
    // The batches of a rewritten segment do not lead from the table at its base to that at its end.
    boolean isUsable =
        decoded != null
            && ((decoded.endOffset() == segment.baseOffset() && !isRewritten)
                || decoded.endOffset() == sealed.endOffset());
    if (decoded != null && isUsable) {
      if (decoded.endOffset() == segment.baseOffset()) {
        decoded.beginSegment();
      }
      table = decoded;
      copy = parts.store().beginCopy(spec());
    }
    // An effect must not call the core: this may be one.
    stepLater(isUsable ? new RepairEvent.Prepared() : new RepairEvent.PrepareFailed());
  }

  private SegmentSpec spec() {
    return isRewritten
        ? SegmentSpec.rewritten(
            segment.id(), segment.partition(), segment.baseOffset(), segment.epoch())
        : new SegmentSpec(
            segment.id(), segment.partition(), segment.baseOffset(), segment.epoch(), false);
  }

  @Override
  public void rewriteFrom(long offset) {
    // A new copy begins with the next preparation.
    abort();
  }

  private void abort() {
    SegmentCopy begun = copy;
    copy = null;
    if (begun != null) {
      aborted = begun.abort();
    }
  }

  /// The repairer may begin the same copy again as soon as it hears this.
  private void end(boolean isListed) {
    var _ = aborted.whenComplete((done, failure) -> host.later(new Ended(isListed)));
  }

  @Override
  public void fetch(NodeId source, long requestId, long from, long to) {
    var _ =
        written.whenComplete(
            (done, failure) ->
                host.later(
                    failure == null
                        ? new FetchDue(source, requestId, from, to)
                        : new WriteFailed(failure)));
  }

  private void failedWrite(Throwable failure) {
    LOG.atWarn()
        .addKeyValue("segment", segment.id())
        .addKeyValue("cause", failure.toString())
        .log("cannot write the repaired replica");
    abort();
    end(false);
  }

  private void fetchInTurn(FetchDue due, CopyPacer.Turn turn) {
    if (core.state() != RepairState.COPYING) {
      return;
    }
    long pauseNanos = host.pacer().pauseNanos(turn, host.throttle(), System.nanoTime());
    if (pauseNanos > 0) {
      host.after(Duration.ofNanos(Math.min(pauseNanos, PAUSE_NANOS_MAX)), new PauseOver(due, turn));
      return;
    }
    host.slots().whenFree(() -> send(due));
  }

  private boolean send(FetchDue due) {
    if (core.state() != RepairState.COPYING) {
      return false;
    }
    int maxBytes = host.pacer().fetchBytes(host.throttle());
    parts
        .plane()
        .fetch(
            due.source(),
            id ->
                new ReplicationMessage.Fetch(
                    id, segment.id(), due.from(), due.to(), maxBytes, true),
            TIMEOUT,
            (message, bytes) -> host.later(new Arrived(due, message, bytes)));
    return true;
  }

  private void arrived(
      FetchDue due, ReplicationMessage.@Nullable OfSegment message, @Nullable Received received) {
    if (message instanceof ReplicationMessage.FetchRefused refused
        && refused.reason() == ReplicationMessage.FetchRefused.Reason.BUSY) {
      host.after(BUSY_PAUSE, due);
      return;
    }
    long requestId = due.requestId();
    if (!(message instanceof ReplicationMessage.Fetched fetched) || received == null) {
      step(new RepairEvent.FetchFailed(requestId));
      return;
    }
    try {
      ByteBuffer bytes = received.bytes();
      BatchRun run =
          BatchRun.verify(
              bytes, fetched.fromOffset(), segment.epoch(), isRewritten, core.acceptedDigest());
      judged = bytes;
      host.pacer().received(bytes.remaining(), host.throttle(), System.nanoTime());
      host.received(bytes.remaining());
      ReplicationMessage.Fetched ofCore =
          new ReplicationMessage.Fetched(
              requestId,
              fetched.segment(),
              fetched.fromOffset(),
              fetched.nextOffset(),
              fetched.highWatermark(),
              fetched.digest());
      step(
          new RepairEvent.FetchArrived(
              ofCore, run.isValid() && run.endOffset() == fetched.nextOffset(), run.digest()));
    } finally {
      judged = null;
      received.release();
    }
  }

  @Override
  public void append(long baseOffset, long endOffset, long digest) {
    SegmentCopy begun = copy;
    ByteBuffer bytes = judged;
    ProducerState followed = table;
    if (begun == null || bytes == null || followed == null) {
      throw new IllegalStateException("nothing to copy of segment " + segment.id());
    }
    if (followed.endOffset() == baseOffset) {
      replay(followed, bytes);
    }
    parts.metrics().copiedForRepair(bytes.remaining());
    // It is copied before the call returns.
    CompletionStage<Void> appended = begun.append(bytes);
    written = written.thenCombine(appended, (first, second) -> null);
    var _ =
        appended.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                stepLater(new RepairEvent.Durable(endOffset));
              } else {
                host.later(new WriteFailed(failure));
              }
            });
  }

  private static void replay(ProducerState table, ByteBuffer batches) {
    int position = batches.position();
    while (position < batches.limit()) {
      long baseOffset = BatchHeader.baseOffset(batches, position);
      table.passOver(baseOffset);
      table.replay(BatchInfo.of(batches, position), baseOffset);
      position += BatchHeader.sizeBytes(batches, position);
    }
  }

  @Override
  public void finish(long endOffset, long digest) {
    SegmentCopy begun = copy;
    ProducerState followed = table;
    if (begun == null || followed == null) {
      throw new IllegalStateException("nothing to finish of segment " + segment.id());
    }
    var _ =
        begun
            .finish(endOffset, digest, followed.encode())
            .whenComplete((done, failure) -> host.later(new Installed(failure)));
  }

  private void onInstalled(@Nullable Throwable failure) {
    if (failure == null) {
      host.installed();
      step(new RepairEvent.Finished());
    } else {
      LOG.atWarn()
          .addKeyValue("segment", segment.id())
          .addKeyValue("cause", failure.toString())
          .log("cannot install the repaired replica");
      step(new RepairEvent.Unfinished());
    }
  }

  @Override
  public void proposeReplaceReplica(SegmentState.Sealed seen, @Nullable ReplicaId replaced) {
    host.propose(
        MetadataCommand.ReplaceReplica.offering(
            host.featureLevel(),
            segment.partition(),
            segment.id(),
            seen,
            replaced,
            parts.self(),
            parts.writer().incarnation()));
  }

  private void onAnswered(@Nullable Outcome outcome) {
    if (outcome == null || outcome.isNotStored()) {
      step(new RepairEvent.ProposalUnknown());
    } else if (outcome.reply() instanceof CommandResult.Refused) {
      step(new RepairEvent.ProposalRefused());
    } else {
      stateChanged();
    }
  }

  @Override
  public void readMetadata() {
    host.after(Duration.ofMillis(300), new Recheck());
  }

  @Override
  public void delete() {
    abort();
    parts.finalizer().delete(segment.id());
  }

  @Override
  public void interrupted(String why, RepairEvent.Retry retry) {
    LOG.atInfo()
        .addKeyValue("segment", segment.id())
        .log("the repair was interrupted and will resume: {}", why);
    host.after(RETRY_PAUSE, new Step(retry));
  }

  @Override
  public void failed(String why) {
    LOG.atInfo().addKeyValue("segment", segment.id()).log("the repair failed: {}", why);
    abort();
    end(false);
  }

  @Override
  public void done(boolean isListed) {
    if (!isListed) {
      abort(); // An installed copy stays.
    }
    end(isListed);
  }
}
