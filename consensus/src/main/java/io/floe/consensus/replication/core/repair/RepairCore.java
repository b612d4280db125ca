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

/// Repairs this node's replica of a sealed segment from another replica. It copies a lost replica
/// in full, an incomplete or lagging one from its end, and a damaged one from its first bad offset.
/// A replica that the metadata already lists only needs its data. Any other is then proposed with
/// `ReplaceReplica`.
///
/// Invariants:
/// - Nothing is proposed until the whole segment is synced with the sealed digest, and the footer
///   is durable (I7).
/// - If a proposal's outcome is unknown, the repair reads the metadata. It keeps the replica until
///   it knows the outcome.
/// - The replica is deleted only after the replica list has changed, which invalidates every
///   earlier proposal. A refusal is not enough: another proposal, even of an earlier repair, may
///   still be in flight.
/// - If another repair finishes first and makes this replica unnecessary, the replica is deleted on
///   that same metadata entry. The removal of superfluous replicas decides by the same entry.
/// - A chunk with a wrong digest is not written. A replica whose prefix does not match is rewritten
///   from the base offset.
/// - A failed fetch does not discard what was copied, until [#RETRIES_MAX] retries in a row have
///   failed too. Otherwise a segment that takes longer to copy than the time between two timeouts
///   would never be repaired, and its attempts would keep the sources overloaded.
///
/// Thread-safety: none. Errors: [BrokenInvariant] if an event violates an invariant. Source:
/// `docs/internals/replication.md`.
public final class RepairCore {
  static final int RETRIES_MAX = 8;

  private final SegmentDescription segment;
  private final ReplicaId self;
  private final @Nullable ReplicaId replaced;
  private final int replicationFactor;
  private final RepairTrace trace;
  private final boolean hasBadTail;

  private RepairState state = RepairState.IDLE;
  private Sealed sealed;
  private List<NodeId> sources = List.of();

  /// The index of the current source. The repair starts with the first, and takes the next after
  /// each failure.
  private int source = -1;

  /// Zero until this attempt has copied something: before that, it has nothing to lose.
  private int retriesLeft;

  private boolean isPrepared;
  private boolean wasTruncated;
  private long acceptedEnd;
  private long acceptedDigest;
  private long durableEnd;
  private long requestId;
  private boolean isRefused;

  /// The newest state on which this repair or an earlier one may have proposed the replica.
  private Sealed proposedOn;

  private boolean isStepping;

  /// @param start the state of the replica in the store
  /// @param sealed the segment's state in this node's applied metadata
  /// @param replaced the replica that this store replaces in the list, or null if it is only added
  /// @param replicationFactor the topic's replication factor
  public RepairCore(
      SegmentDescription segment,
      ReplicaId self,
      ReplicaStart start,
      Sealed sealed,
      @Nullable ReplicaId replaced,
      int replicationFactor,
      RepairTrace trace) {
    this.segment = segment;
    this.self = self;
    this.sealed = sealed;
    proposedOn = sealed;
    this.replaced = replaced;
    this.replicationFactor = replicationFactor;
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

  /// The chain digest at the end of the written records.
  public long acceptedDigest() {
    return acceptedDigest;
  }

  /// Handles one event and emits its effects.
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
          fetchFailed("nothing from node " + sources.get(source), effects);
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
      case RepairEvent.Gone e -> deleteReplica("left the chain", effects);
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
    if (hasBadTail && !wasTruncated) {
      effects.rewriteFrom(acceptedEnd);
      wasTruncated = true;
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
    continueCopy(effects);
  }

  private void continueCopy(RepairEffects effects) {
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
      fetchFailed("bad bytes from node " + sources.get(source), effects);
    } else if ((fetched.digest() != 0 && fetched.digest() != event.digest())
        || (isLast && event.digest() != sealed.digest())) {
      // Either the local prefix or the fetched chunk is wrong, and the digest does not show which.
      rewrite(effects);
      failed("node " + sources.get(source) + " has another digest", effects);
    } else {
      acceptedEnd = fetched.nextOffset();
      acceptedDigest = event.digest();
      retriesLeft = RETRIES_MAX;
      effects.append(fetched.fromOffset(), fetched.nextOffset(), event.digest());
      if (!isLast) {
        continueCopy(effects);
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
      return; // The sync was for records that have since been truncated.
    }
    durableEnd = Math.max(durableEnd, endOffset);
    if (state == RepairState.COPYING && acceptedEnd >= sealed.endOffset()) {
      continueCopy(effects);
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
      return; // The state is stale, because a repair starts only after SEALED.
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
    } else if (wasListed || !isStillNeeded()) {
      abandon("not wanted", effects);
    } else if (state == RepairState.PROPOSING) {
      if (isRefused && now.equals(proposedOn)) {
        abandon("refused", effects);
      } else {
        propose(effects);
      }
    }
  }

  /// Whether the replica is still needed. Another repair may have changed the replica list.
  private boolean isStillNeeded() {
    return replaced == null
        ? !ReplicaDisposition.isSuperfluous(sealed, self, replicationFactor)
        : sealed.replicas().contains(replaced);
  }

  private void propose(RepairEffects effects) {
    isRefused = false;
    proposedOn = sealed;
    effects.proposeReplaceReplica(sealed, replaced);
  }

  /// Ends the repair, and deletes the replica unless a proposal for it may still be applied. A
  /// replica that is kept is deleted at the next change of the replica list or the next startup.
  private void abandon(String reason, RepairEffects effects) {
    if (sealed.equals(proposedOn)) {
      end(false, reason, effects);
    } else {
      deleteReplica(reason, effects);
    }
  }

  private void deleteReplica(String reason, RepairEffects effects) {
    effects.delete();
    end(false, reason, effects);
  }

  private void end(boolean isListed, String reason, RepairEffects effects) {
    become(RepairState.DONE, reason);
    effects.done(isListed);
  }

  private void fetchFailed(String reason, RepairEffects effects) {
    if (retriesLeft == 0) {
      failed(reason, effects);
      return;
    }
    retriesLeft--;
    become(RepairState.IDLE, reason);
    effects.interrupted(reason, new RepairEvent.Retry(sources));
  }

  private void failed(String reason, RepairEffects effects) {
    requestId++;
    become(RepairState.IDLE, reason);
    effects.failed(reason);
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
