package io.floe.consensus.compaction;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.Refusal;
import org.jspecify.annotations.Nullable;

/// The one metadata command that a pass awaits. It is proposed again while its outcome is unknown,
/// which is safe because each command of compaction applies at most once.
final class Proposals {
  private static final long RETRY_NANOS = 1_000_000_000L;
  static final long TIMEOUT_NANOS = 120_000_000_000L;
  static final String TIMED_OUT = "the metadata quorum does not answer";

  private long latest;
  private @Nullable MetadataCommand command;
  private boolean isInFlight;
  private long firstNanos;
  private long sentNanos;

  void propose(MetadataCommand next, long nowNanos, RewriteEffects effects) {
    command = next;
    firstNanos = nowNanos;
    send(next, nowNanos, effects);
  }

  private void send(MetadataCommand sent, long nowNanos, RewriteEffects effects) {
    isInFlight = true;
    sentNanos = nowNanos;
    effects.propose(++latest, sent);
  }

  /// Returns the awaited command's result if the event carries it, and repeats the command if due.
  @Nullable CommandResult step(RewriteEvent event, long nowNanos, RewriteEffects effects) {
    MetadataCommand awaited = command;
    if (awaited == null) {
      return null;
    }
    if (event instanceof RewriteEvent.Answered answered && answered.proposal() == latest) {
      isInFlight = false;
      CommandResult result = answered.result();
      boolean isNotStored =
          result instanceof CommandResult.Refused refused
              && refused.refusal().reason() == Refusal.Reason.NOT_STORED;
      if (result != null && !isNotStored) {
        command = null;
        return result;
      }
    }
    if (!isInFlight && nowNanos - sentNanos >= RETRY_NANOS) {
      send(awaited, nowNanos, effects);
    }
    return null;
  }

  boolean isTimedOut(long nowNanos) {
    return command != null && nowNanos - firstNanos >= TIMEOUT_NANOS;
  }
}
