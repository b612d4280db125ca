package io.floe.actors.metadata;

import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.metadata.MetadataState;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// An entry of the metadata log that was applied here.
///
/// @param state after it
/// @param replyTo null when another node proposed it
public record AppliedEntry(
    MetadataState state, Outcome outcome, @Nullable ActorRef<Outcome> replyTo) {

  public List<MetadataEvent> events() {
    return outcome.events();
  }
}
