package io.floe.actors.partition;

import io.floe.api.log.AppendResult;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/// What is left of a deleted partition's router: it answers appends that were already on their way,
/// deletes the segments once their writer has ended, and ends when nothing came for a while.
///
/// Not before: a writer that appends to a segment that the store has just forgotten would hear that
/// the store failed.
final class Gone extends AbstractMatchingBehavior<PartitionCommand> {
  /// No caller holds on to a deleted partition for so long between looking it up and appending.
  private static final Duration SILENCE = Duration.ofMinutes(1);

  private final PartitionShared shared;
  private final PartitionState served;
  private final @Nullable ActorRef<SegmentWriterCommand> writer;
  private final Why why;

  /// What became of the partition.
  enum Why {
    DELETED,
    /// Another node writes it.
    MOVED
  }

  private Gone(
      ActorContext<PartitionCommand> context,
      PartitionShared shared,
      PartitionState served,
      @Nullable ActorRef<SegmentWriterCommand> writer,
      Why why) {
    super(context);
    context.setLoggerName(Gone.class);
    this.why = why;
    this.shared = shared;
    this.served = served;
    this.writer = writer;
  }

  /// @param writer the router's child that still writes, watched by it and told to end; or null
  static Behavior<PartitionCommand> create(
      PartitionShared shared,
      PartitionState served,
      @Nullable ActorRef<SegmentWriterCommand> writer,
      Why why) {
    return Behaviors.setup(
        context -> {
          context.setReceiveTimeout(SILENCE, PartitionCommand.Delete.DELETE);
          Gone gone = new Gone(context, shared, served, writer, why);
          if (writer == null) {
            gone.deleteSegments();
          }
          return gone;
        });
  }

  private void deleteSegments() {
    if (why == Why.MOVED) {
      return;
    }
    served.record().chain().forEach(segment -> shared.footers().delete(segment.id()));
  }

  @Override
  public Behavior<PartitionCommand> onSignal(Signal signal) {
    if (signal instanceof ChildFailed failed) {
      shared.onFatal().accept(failed.getCause());
    } else if (signal instanceof Terminated terminated
        && writer != null
        && terminated.getRef().path().equals(writer.path())) {
      deleteSegments();
    }
    return this;
  }

  @Override
  public Behavior<PartitionCommand> onMessage(PartitionCommand command) {
    return switch (command) {
      case PartitionCommand.Append append -> {
        append
            .onResult()
            .accept(
                why == Why.DELETED
                    ? new AppendResult.Refused(
                        AppendResult.Reason.UNKNOWN_PARTITION,
                        "partition " + served.id() + " was deleted")
                    : new AppendResult.Refused(
                        AppendResult.Reason.NOT_WRITER,
                        "another node writes partition " + served.id() + " now"));
        yield this;
      }
      case PartitionCommand.HandedOver handedOver -> {
        handedOver.queued().forEach(this::onMessage);
        yield this;
      }
      case PartitionCommand.Drain drain -> {
        drain.drained().complete(true);
        yield this;
      }
      case PartitionCommand.Delete silence -> Behaviors.stopped();
      case PartitionCommand.ProducersLoaded ignored -> this;
      case PartitionCommand.ChainChanged ignored -> this;
      case PartitionCommand.SettingsChanged ignored -> this;
      case PartitionCommand.WriterDrained ignored -> this;
      case PartitionCommand.Ended ended -> {
        ended.writer().tell(SegmentWriterCommand.HandOver.HAND_OVER);
        shared.onWriterFenced().accept(served.id(), ended.segment());
        yield this;
      }
      case PartitionCommand.StopWriter stop -> {
        stop.stopped().complete(true);
        yield this;
      }
      case PartitionCommand.Confirm confirm -> {
        confirm.answer().complete(false);
        yield this;
      }
      case PartitionCommand.OfTransactions message -> {
        message.fail("this node does not write partition " + served.id() + " now");
        yield this;
      }
      case PartitionCommand.Roll _, PartitionCommand.RepeatMove _ -> this;
      case PartitionCommand.HandingOver ignored -> this;
      case PartitionCommand.Leave ignored -> this;
      case PartitionCommand.Closing closing -> {
        closing.writer().tell(SegmentWriterCommand.HandOver.HAND_OVER);
        yield this;
      }
    };
  }
}
