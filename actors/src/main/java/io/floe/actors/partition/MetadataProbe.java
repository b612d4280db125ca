package io.floe.actors.partition;

import io.floe.actors.metadata.MetadataProtocol;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// Keeps [MetadataFreshness] up to date with a linearizable read of the metadata every two seconds.
/// A cluster without a compacted topic sends none.
public final class MetadataProbe {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// The probe's only message.
  public enum Tick {
    TICK
  }

  private MetadataProbe() {}

  public static Behavior<Tick> create(
      MetadataFreshness freshness, ActorRef<MetadataProtocol> metadataLog) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Tick.TICK, INTERVAL);
          return Behaviors.receive(
              (context, _) -> {
                probe(context, freshness, metadataLog);
                return Behaviors.same();
              });
        });
  }

  private static void probe(
      ActorContext<Tick> context,
      MetadataFreshness freshness,
      ActorRef<MetadataProtocol> metadataLog) {
    long askedNanos = freshness.nowNanos();
    MetadataState state = freshness.metadata();
    if (!MetadataFreshness.compacts(state)
        || state.topics().stream().noneMatch(TopicRecord::isCompacted)) {
      // So that the first compacted topic is readable at once.
      freshness.confirmed(state.version(), askedNanos);
      return;
    }
    var _ =
        AskPattern.<MetadataProtocol, Optional<MetadataCopy>>ask(
                metadataLog,
                MetadataProtocol.Read::new,
                MetadataFreshness.AGE_MIN,
                context.getSystem().scheduler())
            .thenAccept(
                read ->
                    read.ifPresent(
                        copy -> freshness.confirmed(copy.state().version(), askedNanos)));
  }
}
