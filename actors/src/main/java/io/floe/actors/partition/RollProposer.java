package io.floe.actors.partition;

import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.node.RollBatcher;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/// Runs this node's [RollBatcher].
public final class RollProposer extends AbstractMatchingBehavior<RollProposer.Command>
    implements RollBatcher.Effects<ActorRef<SegmentWriterCommand>> {
  /// The metadata log answers in milliseconds, and the next rolls wait for that. After this time
  /// the writers look up the outcome themselves.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  public sealed interface Command {}

  /// Answered by [SegmentWriterCommand.RollAnswered].
  record Propose(MetadataCommand.SealAndOpen roll, ActorRef<SegmentWriterCommand> writer)
      implements Command {}

  private record Answered(@Nullable Outcome outcome) implements Command {}

  private final ActorRef<MetadataProtocol> metadataLog;
  private final RollBatcher<ActorRef<SegmentWriterCommand>> batcher = new RollBatcher<>(this);

  private RollProposer(ActorContext<Command> context, ActorRef<MetadataProtocol> metadataLog) {
    super(context);
    context.setLoggerName(RollProposer.class);
    this.metadataLog = metadataLog;
  }

  public static Behavior<Command> create(ActorRef<MetadataProtocol> metadataLog) {
    return Behaviors.setup(context -> new RollProposer(context, metadataLog));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Propose each -> each.roll().items().forEach(item -> batcher.add(item, each.writer()));
      case Answered(Outcome outcome) when outcome != null ->
          batcher.answered(outcome.reply(), outcome.events());
      case Answered _ -> batcher.timedOut();
    }
    return this;
  }

  @Override
  public void propose(MetadataCommand.SealAndOpen command) {
    getContext()
        .ask(
            Outcome.class,
            metadataLog,
            TIMEOUT,
            (ActorRef<Outcome> replyTo) -> new MetadataProtocol.Submit(command, replyTo),
            (outcome, _) -> new Answered(outcome));
  }

  @Override
  public void answer(
      ActorRef<SegmentWriterCommand> writer, CommandResult result, List<MetadataEvent> events) {
    writer.tell(new SegmentWriterCommand.RollAnswered(new Outcome(result, events)));
  }

  @Override
  public void unknown(ActorRef<SegmentWriterCommand> writer) {
    writer.tell(new SegmentWriterCommand.RollAnswered(null));
  }
}
