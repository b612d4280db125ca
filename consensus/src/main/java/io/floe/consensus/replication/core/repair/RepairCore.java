package io.floe.consensus.replication.core.repair;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.core.replica.ReplicaDisposition;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.batch.ChainDigest;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.SegmentState.Sealed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Completes this node's copy of a sealed segment from another one: a lost copy anew, a short or
/// damaged one from where it is bad, a lagging one from where it stood. What the metadata lists
/// already only has to be completed; anything else proposes itself by `ReplaceReplica`.
///
/// What it holds to:
/// - Nothing is proposed before [B, L) is synced with digest D and the footer is durable (I7).
/// - A proposal of unknown outcome is followed by reading the metadata; until the outcome is read
///   the copy stays.
/// - The copy is deleted only after the replica list has changed, which ends every earlier offer. A
///   refusal does not: another proposal, even of an earlier repair, may still be on its way.
/// - Where another repair was quicker and nothing is wanted any more, the copy is dropped on that
///   very entry: whoever deletes superfluous copies judges by the same one.
/// - A chunk whose digest differs is not written; a copy whose prefix does not fit is written again
///   from the base.
///
/// Thread-safety: none. Errors: [BrokenInvariant] when an event cannot be true. Source:
/// `docs/internals/replication.md`.
public final class RepairCore {
  private final SegmentDescription segment;
  private final ReplicaId self;
  private final @Nullable ReplicaId replaced;
  private final int wished;
  private final RepairTrace trace;
  private final boolean hasBadTail;

  private RepairState state = RepairState.IDLE;
  private Sealed sealed;
  private List<NodeId> sources = List.of();

  /// Index of the one that is read: the first, after each failure the next.
  private int source = -1;

  private boolean isPrepared;
  private boolean wasCut;
  private long acceptedEnd;
  private long acceptedDigest;
  private long durableEnd;
  private long requestId;
  private boolean isRefused;

  /// The newest state on which this repair or an earlier one may have offered the copy.
  private Sealed offeredOn;

  private boolean isStepping;

  /// @param start what the store has of the segment
  /// @param sealed as this node has it applied
  /// @param replaced who is to leave the list for this store, or null when it only grows
  /// @param wished how many copies the topic wants
  public RepairCore(
      SegmentDescription segment,
      ReplicaId self,
      ReplicaStart start,
      Sealed sealed,
      @Nullable ReplicaId replaced,
      int wished,
      RepairTrace trace) {
    this.segment = segment;
    this.self = self;
    this.sealed = sealed;
    offeredOn = sealed;
    this.replaced = replaced;
    this.wished = wished;
    this.trace = trace;
    isPrepared = start.isPrepared();
    acceptedEnd = start.durableEnd();
    acceptedDigest = start.digest();
    durableEnd = start.durableEnd();
    hasBadTail = start.recordedEnd() > start.durableEnd();
  }

  public RepairState state() {
    return state;
  }

  /// Chain digest at the end of what was written.
  public long acceptedDigest() {
    return acceptedDigest;
  }

  /// Takes one event and says what is to be done.
  public void step(RepairEvent event, RepairEffects effects) {
    if (isStepping) {
      throw new BrokenInvariant("one step at a time", "an effect called the repair");
    }
    if (state == RepairState.DONE) {
      return;
    }
    isStepping = true;
    switch (event) {
      case RepairEvent.Begin e -> begin(e.sources(), effects);
      case RepairEvent.Retry e -> begin(e.sources(), effects);
      case RepairEvent.Prepared e -> {
        isPrepared = true;
        if (state == RepairState.PREPARING) {
          copy(effects);
        }
      }
      case RepairEvent.PrepareFailed e -> {
        if (state == RepairState.PREPARING) {
          failed("no producer state from node " + sources.get(source), effects);
        }
      }
      case RepairEvent.FetchArrived e -> fetched(e, effects);
      case RepairEvent.FetchFailed e -> {
        if (state == RepairState.COPYING && e.requestId() == requestId) {
          failed("nothing from node " + sources.get(source), effects);
        }
      }
      case RepairEvent.Durable e -> durable(e.endOffset(), effects);
      case RepairEvent.Finished e -> finished(effects);
      case RepairEvent.Unfinished e -> {
        if (state == RepairState.FINISHING) {
          rewrite(effects);
          failed("the replica has a different digest", effects);
        }
      }
      case RepairEvent.StateApplied e -> stateApplied(e.state(), effects);
      case RepairEvent.Gone e -> drop("left the chain", effects);
      case RepairEvent.ProposalUnknown e -> readOutcome(effects);
      case RepairEvent.ProposalRefused e -> {
        isRefused = true;
        readOutcome(effects);
      }
      case RepairEvent.StoreFailed e -> become(RepairState.DONE, "store failed");
    }
    isStepping = false;
  }

  private boolean isListed() {
    return sealed.replicas().contains(self);
  }

  private void begin(List<NodeId> from, RepairEffects effects) {
    if (state != RepairState.IDLE || from.isEmpty()) {
      return;
    }
    sources = from;
    source = (source + 1) % from.size();
    if (hasBadTail && !wasCut) {
      effects.rewriteFrom(acceptedEnd);
      wasCut = true;
    }
    if (isPrepared) {
      copy(effects);
    } else {
      become(RepairState.PREPARING, "from node " + from.get(source));
      effects.prepare(from.get(source));
    }
  }

  private void copy(RepairEffects effects) {
    become(RepairState.COPYING, "from " + acceptedEnd);
    copyOn(effects);
  }

  private void copyOn(RepairEffects effects) {
    if (acceptedEnd < sealed.endOffset()) {
      requestId++;
      effects.fetch(sources.get(source), requestId, acceptedEnd, sealed.endOffset());
    } else if (durableEnd == acceptedEnd) {
      become(RepairState.FINISHING, "copied");
      effects.finish(sealed.endOffset(), sealed.digest());
    }
  }

  private void fetched(RepairEvent.FetchArrived event, RepairEffects effects) {
    Fetched fetched = event.fetched();
    if (state != RepairState.COPYING
        || fetched.requestId() != requestId
        || fetched.fromOffset() != acceptedEnd) {
      return;
    }
    boolean isLast = fetched.nextOffset() == sealed.endOffset();
    if (!event.isValid() || fetched.nextOffset() > sealed.endOffset()) {
      failed("bad bytes from node " + sources.get(source), effects);
    } else if ((fetched.digest() != 0 && fetched.digest() != event.digest())
        || (isLast && event.digest() != sealed.digest())) {
      // Either of the two is wrong; what is here cannot be told from what comes.
      rewrite(effects);
      failed("node " + sources.get(source) + " has another digest", effects);
    } else {
      acceptedEnd = fetched.nextOffset();
      acceptedDigest = event.digest();
      effects.append(fetched.fromOffset(), fetched.nextOffset(), event.digest());
      if (!isLast) {
        copyOn(effects);
      }
    }
  }

  private void rewrite(RepairEffects effects) {
    acceptedEnd = segment.baseOffset();
    durableEnd = acceptedEnd;
    acceptedDigest = ChainDigest.start(segment.id().value());
    effects.rewriteFrom(acceptedEnd);
  }

  private void durable(long endOffset, RepairEffects effects) {
    if (endOffset > acceptedEnd) {
      return; // Of what was dropped meanwhile.
    }
    durableEnd = Math.max(durableEnd, endOffset);
    if (state == RepairState.COPYING && acceptedEnd >= sealed.endOffset()) {
      copyOn(effects);
    }
  }

  private void finished(RepairEffects effects) {
    if (state != RepairState.FINISHING) {
      return;
    }
    if (isListed()) {
      end(true, "was listed already", effects);
    } else {
      become(RepairState.PROPOSING, "complete");
      propose(effects);
    }
  }

  private void readOutcome(RepairEffects effects) {
    if (state == RepairState.PROPOSING) {
      effects.readMetadata();
    }
  }

  private void stateApplied(SegmentState applied, RepairEffects effects) {
    if (!(applied instanceof Sealed now)) {
      return; // An older version; this repair began at SEALED.
    }
    if (now.endOffset() != sealed.endOffset() || now.digest() != sealed.digest()) {
      throw new BrokenInvariant("I6 SealOnce", now + " after " + sealed);
    }
    boolean wasListed = isListed();
    sealed = now;
    if (isListed()) {
      if (state == RepairState.PROPOSING) {
        end(true, "listed", effects);
      }
    } else if (wasListed || !isStillWanted()) {
      giveUp("not wanted", effects);
    } else if (state == RepairState.PROPOSING) {
      if (isRefused && now.equals(offeredOn)) {
        giveUp("refused", effects);
      } else {
        propose(effects);
      }
    }
  }

  /// Another repair may have changed the list meanwhile.
  private boolean isStillWanted() {
    return replaced == null
        ? !ReplicaDisposition.isSuperfluous(sealed, self, wished)
        : sealed.replicas().contains(replaced);
  }

  private void propose(RepairEffects effects) {
    isRefused = false;
    offeredOn = sealed;
    effects.proposeReplaceReplica(sealed, replaced);
  }

  /// A copy that stays is deleted at the next change of the list or the next start.
  private void giveUp(String reason, RepairEffects effects) {
    if (sealed.equals(offeredOn)) {
      end(false, reason, effects);
    } else {
      drop(reason, effects);
    }
  }

  private void drop(String reason, RepairEffects effects) {
    effects.delete();
    end(false, reason, effects);
  }

  private void end(boolean isListed, String reason, RepairEffects effects) {
    become(RepairState.DONE, reason);
    effects.done(isListed);
  }

  private void failed(String why, RepairEffects effects) {
    requestId++;
    become(RepairState.IDLE, why);
    effects.failed(why);
  }

  private void become(RepairState to, String reason) {
    RepairState from = state;
    state = to;
    trace.became(segment.id(), from, to, reason);
  }

  @Override
  public String toString() {
    return "repair of "
        + self
        + ", segment "
        + segment.id()
        + ", "
        + state
        + ", "
        + acceptedEnd
        + " of "
        + sealed;
  }
}
