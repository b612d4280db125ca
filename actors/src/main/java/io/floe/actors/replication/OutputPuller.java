package io.floe.actors.replication;

import io.floe.actors.compaction.message.CompactionCalls;
import io.floe.actors.compaction.message.CompactionMessage;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.consensus.compaction.RewriteTarget;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/// Runs this node's [RewriteTarget]. A [RepairTask] copies each output as if the metadata already
/// listed this store for it, so the task proposes nothing.
public final class OutputPuller extends AbstractMatchingBehavior<OutputPuller.Command> {
  public sealed interface Command {}

  /// An owner asks for a copy.
  ///
  /// @param spareBytes free space beyond the reserve
  public record Requested(NodeId from, CopyRequest request, long spareBytes) implements Command {}

  record Applied(MetadataState state) implements Command {}

  private record ForTask(Pull pull, RepairTask.Signal signal) implements Command {}

  private record NotBegun(SegmentId output) implements Command {}

  private final Replication.Parts parts;
  private final Set<SegmentId> copying;
  private final CompactionCalls calls;
  private final CopyPacer pacer;
  private final FetchSlots slots = new FetchSlots();
  private final RewriteTarget core;
  private final Map<SegmentId, Pull> pulls = new HashMap<>();

  /// The outputs that this actor has put into `copying`. They stay until their rewrites are over,
  /// so that it never deletes what a repair has copied.
  private final Set<SegmentId> claimed = new HashSet<>();

  private OutputPuller(
      ActorContext<Command> context,
      Replication.Parts parts,
      MetadataState state,
      Set<SegmentId> copying) {
    super(context);
    context.setLoggerName(OutputPuller.class);
    this.parts = parts;
    this.copying = copying;
    calls = new CompactionCalls(parts.plane().calls());
    pacer = new CopyPacer(parts.repairBytesPerSecond(), System.nanoTime());
    core = new RewriteTarget(parts.self(), state, new Store());
  }

  /// @param copying the segments being copied here; the store takes one copy of a segment at a time
  static Behavior<Command> create(
      Replication.Parts parts, MetadataState state, Set<SegmentId> copying) {
    return Behaviors.setup(context -> new OutputPuller(context, parts, state, copying));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Requested asked -> core.requested(asked.from(), asked.request(), asked.spareBytes());
      case Applied applied -> core.applied(applied.state());
      case ForTask each -> each.pull().task.handle(each.signal());
      case NotBegun skipped -> core.pullEnded(skipped.output(), false);
    }
    return this;
  }

  private final class Store implements RewriteTarget.Host {
    @Override
    public boolean holds(SegmentId output) {
      return parts.store().holds(output) && parts.store().status(output) == null;
    }

    @Override
    public void pull(PartitionId partition, SegmentRecord output, NodeId source) {
      // This actor's metadata may be behind that of the repair, which copies committed outputs.
      SegmentId id = output.id();
      if (copying.add(id)) {
        if (holds(id)) {
          copying.remove(id);
        } else {
          claimed.add(id);
        }
      }
      if (claimed.contains(id)) {
        Pull pull = new Pull(partition, output, source);
        pulls.put(id, pull);
        pull.task.begin();
      } else {
        getContext().getSelf().tell(new NotBegun(id));
      }
    }

    @Override
    public void abort(SegmentId output) {
      Pull pull = pulls.get(output);
      if (pull != null) {
        pull.isAborted = true;
        pull.task.stateChanged();
      }
    }

    @Override
    public void settled(SegmentId output, boolean isListed) {
      if (claimed.remove(output)) {
        if (!isListed) {
          parts.finalizer().delete(output);
        }
        copying.remove(output);
      }
    }

    @Override
    public void report(NodeId owner, CopyReport report) {
      calls.tell(owner, new CompactionMessage.Report(report));
    }
  }

  private final class Pull implements RepairTask.Host {
    private final SegmentRecord output;
    private final RepairTask task;
    private boolean isAborted;

    Pull(PartitionId partition, SegmentRecord output, NodeId source) {
      this.output = output;
      task =
          new RepairTask(
              parts,
              SegmentDescription.of(partition, output),
              (SegmentState.Sealed) output.state(),
              null,
              output.replicas().size(),
              List.of(source),
              this,
              true);
    }

    @Override
    public void later(RepairTask.Signal signal) {
      getContext().getSelf().tell(new ForTask(this, signal));
    }

    @Override
    public void after(Duration pause, RepairTask.Signal signal) {
      getContext().scheduleOnce(pause, getContext().getSelf(), new ForTask(this, signal));
    }

    @Override
    public void propose(MetadataCommand command) {
      throw new IllegalStateException("a target proposes nothing: " + command);
    }

    @Override
    public FeatureLevel featureLevel() {
      throw new IllegalStateException("only a proposal needs the feature level");
    }

    @Override
    public @Nullable SegmentState state() {
      return isAborted ? null : output.state();
    }

    @Override
    public CopyPacer pacer() {
      return pacer;
    }

    @Override
    public FetchSlots slots() {
      return slots;
    }

    @Override
    public long throttle() {
      return ReplicationThrottle.UNLIMITED;
    }

    @Override
    public void received(int sizeBytes) {
      if (equals(pulls.get(output.id()))) {
        core.copied(output.id(), sizeBytes);
      }
    }

    @Override
    public void installed() {}

    @Override
    public void done(boolean isListed) {
      if (pulls.remove(output.id(), this)) {
        core.pullEnded(output.id(), isListed);
      }
    }
  }
}
