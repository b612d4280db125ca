package io.floe.actors.compaction;

import io.floe.actors.compaction.message.CompactionMessage;
import io.floe.api.admin.PartitionCompaction;
import io.floe.consensus.compaction.CompactionContext;
import io.floe.consensus.compaction.CompactionPass;
import io.floe.consensus.compaction.CompactionRules;
import io.floe.consensus.compaction.CompactionSchedule;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.consensus.compaction.PassEffects;
import io.floe.consensus.compaction.PassEvent;
import io.floe.consensus.compaction.PassInput;
import io.floe.consensus.compaction.PassResult;
import io.floe.consensus.compaction.PassScope;
import io.floe.consensus.compaction.RewriteEvent;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.repair.RateMeter;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The shell of one [CompactionPass]: it hands the core's effects to the pass's thread, the
/// metadata log and the peers, and measures progress.
///
/// Thread-safety: belongs to the [Compactor].
final class PassRun implements PassEffects {
  private static final Logger LOG = LoggerFactory.getLogger(PassRun.class);

  /// What a pass needs of the actor.
  interface Host {
    /// Passes the event to [PassRun#step] in the actor. Any thread may call.
    void later(PassRun run, PassEvent event);

    void survey(PassRun run);

    void propose(PassRun run, long proposal, MetadataCommand command);

    void ended(PassRun run, PassResult result);
  }

  private final CompactionParts parts;
  private final PartitionId partition;
  private final Executor thread;
  private final Host host;
  private final CompactionPass core;
  private final PassWork work;
  private final RateMeter rate;
  private final long beganNanos = System.nanoTime();
  private @Nullable PassScope scope;
  private @Nullable WorkPace pace;
  private long coveredBytes;

  /// What had been read when the last step was committed, or the scan ended.
  private long readBytesAtStep;

  private long countedReadBytes;
  private long countedWrittenBytes;
  private long activity;
  private long activeNanos = beganNanos;

  /// A pass that runs on `thread`, where it shares `rate` with earlier and later passes.
  PassRun(
      CompactionParts parts,
      CompactionSchedule.Turn turn,
      Executor thread,
      RateMeter rate,
      Host host) {
    this.parts = parts;
    this.partition = turn.partition();
    this.thread = thread;
    this.host = host;
    core = new CompactionPass(partition, parts.self(), turn.isForced(), CompactionRules.SAFE, this);
    work = new PassWork(parts, partition);
    this.rate = rate;
  }

  PartitionId partition() {
    return partition;
  }

  /// Null until the survey has ended.
  @Nullable PassScope scope() {
    return scope;
  }

  void step(PassEvent event, CompactionContext context) {
    if (event instanceof PassEvent.Surveyed surveyed) {
      scope = surveyed.scope();
    }
    core.step(event, context);
    if (event instanceof PassEvent.Scanned || core.coveredBytes() != coveredBytes) {
      coveredBytes = core.coveredBytes();
      readBytesAtStep = work.readBytes();
    }
    long now = coveredBytes + core.copiedBytes() + (pace == null ? 0 : pace.activity());
    if (now != activity) {
      activity = now;
      activeNanos = context.nowNanos();
    }
  }

  /// Adds what has been read and written since the last call.
  void countIn(CompactionMonitor monitor) {
    long read = work.readBytes();
    long written = work.writtenBytes();
    monitor.transferred(read - countedReadBytes, written - countedWrittenBytes);
    countedReadBytes = read;
    countedWrittenBytes = written;
  }

  PartitionCompaction.State state() {
    return switch (core.state()) {
      case SURVEYING, PREPARING, SCANNING -> PartitionCompaction.State.SCANNING;
      case WAITING_FOR_SPACE -> PartitionCompaction.State.BLOCKED;
      case RESERVING, REWRITING, ADVANCING, ENDED -> PartitionCompaction.State.REWRITING;
    };
  }

  /// What the pass is doing, for an operator.
  String activity() {
    String metadata = "waiting for the metadata quorum";
    return switch (core.state()) {
      case SURVEYING, PREPARING, SCANNING -> "scanning";
      case RESERVING, WAITING_FOR_SPACE -> "waiting for free disk space";
      case ADVANCING, ENDED -> metadata;
      case REWRITING ->
          switch (Objects.requireNonNull(core.rewriteState())) {
            case WRITING, VERIFYING -> "writing a segment";
            case COPYING -> "waiting for replicas to copy a segment";
            case BEGINNING, COMMITTING, COMMITTED, ABANDONED -> metadata;
          };
    };
  }

  /// When the pass last read, wrote, copied or committed something.
  long activeNanos() {
    return activeNanos;
  }

  /// The scan counts as one half, and the steps as the other. It stays below 1, because copying and
  /// committing follow the last read.
  double progress() {
    long totalBytes = scope == null ? 0 : scope.cleanBytes() + scope.dirtyBytes();
    long doneBytes =
        state() == PartitionCompaction.State.SCANNING
            ? work.readBytes()
            : totalBytes + coveredBytes + work.readBytes() - readBytesAtStep;
    return totalBytes == 0 ? 0 : Math.min(0.99, doneBytes / (2.0 * totalBytes));
  }

  @Override
  public void survey() {
    host.survey(this);
  }

  @Override
  public void measureSpace(List<NodeId> nodes) {
    Map<NodeId, Long> spareBytes = new ConcurrentHashMap<>();
    CompletableFuture<?>[] answers =
        nodes.stream()
            .map(node -> spareBytes(node).thenAccept(bytes -> spareBytes.put(node, bytes)))
            .toArray(CompletableFuture<?>[]::new);
    var _ =
        CompletableFuture.allOf(answers)
            .whenComplete(
                (_, _) -> host.later(this, new PassEvent.SpaceMeasured(new TreeMap<>(spareBytes))));
  }

  private CompletableFuture<Long> spareBytes(NodeId node) {
    return node.equals(parts.self().node())
        ? CompletableFuture.completedFuture(parts)
            .thenApplyAsync(CompactionParts::spareBytes, thread)
        : parts
            .calls()
            .ask(node, new CompactionMessage.AskSpace(), CompactionMessage.Space.class)
            .thenApply(CompactionMessage.Space::spareBytes);
  }

  @Override
  public void scan(List<PassInput> inputs, CleaningRule rule, long scratchBytesMax) {
    TopicRecord topic = parts.metadata().get().topic(partition.topic());
    if (topic != null) { // Otherwise the next tick ends the pass.
      run(pace -> work.scan(topic, inputs, rule, scratchBytesMax, pace), PassEvent.Failed::new);
    }
  }

  @Override
  public void write(PendingRewrite rewrite) {
    run(
        pace -> work.write(rewrite, pace),
        problem -> new RewriteEvent.WorkFailed(rewrite.output(), problem));
  }

  @Override
  public void verify(SegmentId output) {
    run(pace -> work.verify(output, pace), problem -> new RewriteEvent.WorkFailed(output, problem));
  }

  private void run(Function<WorkPace, PassEvent> task, Function<String, PassEvent> onProblem) {
    WorkPace own = new WorkPace(rate, parts::spareBytes);
    pace = own;
    execute(
        () -> {
          PassEvent event;
          try {
            own.worked();
            event = task.apply(own);
          } catch (WorkPace.Stopped e) {
            event = onProblem.apply(String.valueOf(e.getMessage()));
          } catch (RuntimeException | Error e) {
            // Errors too: a missing native codec must not keep other partitions from their turn.
            LOG.atError().addKeyValue("partition", partition).setCause(e).log("compaction failed");
            event = onProblem.apply(e.toString());
          }
          host.later(this, event);
        },
        problem -> host.later(this, onProblem.apply(problem)));
  }

  private void execute(Runnable task, Consumer<String> onRefused) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      onRefused.accept(String.valueOf(e.getMessage()));
    }
  }

  private void cleanUp(Runnable task) {
    execute(task, cause -> LOG.warn("the files of a pass stay until the next start: {}", cause));
  }

  @Override
  public void propose(long proposal, MetadataCommand command) {
    host.propose(this, proposal, command);
  }

  @Override
  public void send(NodeId target, CopyRequest request) {
    parts.calls().tell(target, new CompactionMessage.Copy(request));
  }

  @Override
  public void discard(SegmentId output) {
    cancel();
    // After the write has ended, which may have begun after the node applied the cancellation.
    cleanUp(
        () -> {
          var _ = parts.store().delete(output);
        });
  }

  @Override
  public void ended(PassResult result) {
    close();
    log(result);
    host.ended(this, result);
  }

  /// Stops the work and frees the scratch space.
  void close() {
    cancel();
    cleanUp(work::close);
  }

  private void cancel() {
    if (pace != null) {
      pace.cancel();
    }
  }

  private void log(PassResult result) {
    if (result.kind() == PassResult.Kind.FINISHED && result.steps() == 0) {
      return;
    }
    TopicRecord topic = parts.metadata().get().topic(partition.topic());
    PassScope.Reason reason = scope == null ? null : scope.reason();
    LOG.atLevel(result.kind() == PassResult.Kind.FAILED ? Level.WARN : Level.INFO)
        .addKeyValue("topic", topic == null ? partition.topic() : topic.name())
        .addKeyValue("partition", partition.index())
        .addKeyValue("reason", reason == null ? "FORCED" : reason)
        .addKeyValue("bytesBefore", result.bytesBefore())
        .addKeyValue("bytesAfter", result.bytesAfter())
        .addKeyValue("durationMillis", (System.nanoTime() - beganNanos) / 1_000_000)
        .log(
            result.cause() == null ? "compaction pass finished" : "compaction pass stopped: {}",
            result.cause());
  }
}
