package io.floe.simulation.mirror;

import io.floe.mirror.core.FetchedBatches;
import io.floe.mirror.core.MirrorCore;
import io.floe.mirror.core.MirrorCore.Request;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorPartition.Epoch;
import io.floe.model.mirror.MirrorTopic;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One leadership of the mirrored partition: the shell around a [MirrorCore]. Its requests, appends
/// and proposals take time, and may fail.
final class MirrorLeader implements MirrorCore.Host {
  static final String NO_FALSE_FAILURE = "a sound source fails no topic";
  static final String MEMORY = "each response is released once";

  final MirrorCore core;

  private final World world;
  private final SourceLog source;
  private final CopiedLog log;
  private final List<Runnable> proposals;
  private final int epoch;
  private final Deque<Runnable> appends = new ArrayDeque<>();
  private final Deque<Runnable> answers = new ArrayDeque<>();
  private @Nullable Runnable inFlight;
  private SourceLog.@Nullable View served;
  private long sourceStart;
  private int heldResponses;
  boolean hasFaults = true;

  /// @param proposals outlive this leadership
  MirrorLeader(World world, SourceLog source, CopiedLog log, List<Runnable> proposals) {
    this.world = world;
    this.source = source;
    this.log = log;
    this.proposals = proposals;
    epoch = world.partition().last().epoch();
    core = new MirrorCore(this, world.rules);
  }

  private boolean fails(int oneIn) {
    return hasFaults && world.oneIn(oneIn);
  }

  private boolean seesTopic() {
    return world.rules.isSameTopic(world.topic(), source.id);
  }

  /// Makes a request, lets the source serve it, or delivers the response.
  void network() {
    Runnable step = inFlight;
    inFlight = null;
    if (step != null) {
      step.run();
      return;
    }
    Request request = core.next(world.nowNanos);
    if (request != null) {
      core.sent();
      inFlight = () -> inFlight = serve(request);
    }
  }

  /// Reads the source's metadata, and this cluster's.
  void refresh() {
    boolean isActive = world.topic().status() == MirrorTopic.Status.MIRRORING && seesTopic();
    core.sourceLeader(isActive ? source.leaderEpoch : MirrorCore.NO_LEADER);
    long start = Math.min(sourceStart, log.end);
    if (start > world.partition().logStartOffset()) {
      proposals.add(
          () ->
              world.change(
                  new MirrorChange.Trim(
                      List.of(new MirrorChange.LogStart(World.PARTITION, start)))));
    }
  }

  private Runnable serve(Request request) {
    world.tell(request.toString());
    if (request.leaderEpoch() != source.leaderEpoch || !seesTopic() || fails(25)) {
      return () -> core.requestFailed(request, world.nowNanos);
    }
    long start = source.logStart;
    return switch (request.kind()) {
      case EPOCH_END -> {
        SourceLog.EpochEnd end = source.endOf((int) request.value());
        if (end.epoch() < request.value()) {
          world.count(MirrorCase.OLDER_EPOCH_ANSWERED);
        }
        yield () -> core.epochEnds(request, end.epoch(), end.offset());
      }
      case LOG_START ->
          () -> {
            served = null;
            core.logStarts(request, start, world.nowNanos);
          };
      case FETCH ->
          source.isInRange(request.value())
              ? fetch(request, start)
              : () -> core.outOfRange(request);
    };
  }

  private Runnable fetch(Request request, long start) {
    FetchedBatches batches = source.fetch(request.value());
    SourceLog.View view = source.view();
    long end = source.highWatermark();
    if (!batches.batches().hasRemaining() && request.value() < end && source.stableEnd() == end) {
      return () -> {
        served = view;
        core.foundNothing(request, end, world.nowNanos);
      };
    }
    return () -> {
      served = view;
      sourceStart = start;
      heldResponses++;
      core.fetched(
          request,
          batches,
          () -> World.check(--heldResponses >= 0, MEMORY, "twice"),
          world.nowNanos);
    };
  }

  /// The writer takes an append, or the core learns a result.
  void local() {
    Runnable next =
        answers.isEmpty() || (!appends.isEmpty() && world.oneIn(2))
            ? appends.poll()
            : answers.poll();
    if (next != null) {
      next.run();
    }
  }

  /// Some appends are written, and nobody learns it.
  void crash() {
    while (!appends.isEmpty() && !world.oneIn(3)) {
      appends.remove().run();
    }
  }

  void checkReleased() {
    core.sourceLeader(MirrorCore.NO_LEADER);
    while (!appends.isEmpty() || !answers.isEmpty()) {
      local();
    }
    World.check(heldResponses == 0, MEMORY, heldResponses + " are held");
  }

  @Override
  public MirrorPartition stored() {
    return world.state.mirrors().partition(World.PARTITION);
  }

  @Override
  public long logEnd() {
    return log.end;
  }

  @Override
  public void append(ByteBuffer batch) {
    SourceLog.View view = served;
    appends.add(
        () -> {
          boolean isAppended = !fails(30) && log.append(batch, view);
          if (!isAppended) {
            world.count(MirrorCase.APPEND_REFUSED);
          }
          answers.add(() -> core.appended(batch.remaining(), isAppended, world.nowNanos));
        });
  }

  @Override
  public boolean mayJump() {
    return true;
  }

  @Override
  public boolean isCompacted() {
    return world.hasSparseSource;
  }

  @Override
  public boolean mayLackBatches() {
    return world.hasSparseSource && !source.mergesEpochs;
  }

  @Override
  public void requireVerification(String reason) {
    world.count(MirrorCase.VERIFICATION_REQUIRED);
    boolean timesOut = fails(4);
    if (timesOut) {
      answers.add(() -> core.verificationRequired(false, world.nowNanos));
    }
    proposals.add(
        () -> {
          boolean isCommitted =
              world.change(new MirrorChange.RequireVerification(World.PARTITION.topic()));
          if (!timesOut) {
            answers.add(() -> core.verificationRequired(isCommitted, world.nowNanos));
          }
        });
  }

  @Override
  public void beginEpoch(Epoch expected, Epoch next, long skippedTo) {
    MirrorChange change =
        new MirrorChange.BeginEpochs(
            List.of(
                new MirrorChange.EpochStart(World.PARTITION, epoch, expected, next, skippedTo)));
    Runnable answer = () -> core.epochProposed(world.nowNanos);
    boolean timesOut = fails(4);
    if (timesOut) {
      world.count(MirrorCase.EPOCH_PROPOSAL_LATE);
      answers.add(answer);
    }
    if (skippedTo > 0) {
      world.count(MirrorCase.SOURCE_OVERTOOK);
    }
    proposals.add(
        () -> {
          world.change(change);
          // The roll that a jump asks for may not start.
          if (world.hasSparseSource && !fails(3)) {
            log.seal(source.view());
          }
          if (!timesOut) {
            answers.add(answer);
          }
        });
  }

  @Override
  public void fail(String reason, boolean hasDiverged) {
    // After a promotion the log has other records, and the metadata refuses the failure.
    World.check(source.isFaulty || !world.topic().isMirrored(), NO_FALSE_FAILURE, reason);
    world.count(hasDiverged ? MirrorCase.DIVERGENCE_FOUND : MirrorCase.CORRUPTION_FOUND);
    proposals.add(
        () -> world.change(new MirrorChange.Fail(World.PARTITION.topic(), reason, hasDiverged)));
  }
}
