package io.floe.consensus.raft.core;

import io.floe.consensus.BrokenInvariant;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The leader's view of the replication to one other member.
///
/// In PROBE the leader sends one append at a time, to find the last index at which the logs match.
/// In REPLICATE it pipelines a bounded number of appends ahead of their acks. In SNAPSHOT it sends
/// the chunks of a snapshot. The transitions are:
/// - PROBE to REPLICATE: the member acknowledges an append.
/// - REPLICATE to PROBE: the member rejects an append.
/// - PROBE or REPLICATE to SNAPSHOT: the next entry to send has been compacted.
/// - SNAPSHOT to PROBE: an ack reaches the snapshot's last index or the log's base index.
///
/// Invariant: `matchIndex < nextIndex`. Source: Raft thesis §3.5, §10.2.1 (pipelining).
final class Progress {
  enum State {
    PROBE,
    REPLICATE,
    SNAPSHOT
  }

  /// An append that was sent and is not yet acknowledged.
  private record Flight(long lastIndex, int bytes) {}

  private final ArrayDeque<Flight> inflight = new ArrayDeque<>();
  private long inflightBytes;
  private State state = State.PROBE;
  private long matchIndex;
  private long nextIndex;
  private @Nullable SnapshotSending sending;

  /// Whether a probe is in flight.
  boolean isProbeSent;

  /// Whether the member has responded since the last quorum check.
  boolean isActive;

  /// Whether the member has responded to a heartbeat without having acknowledged every entry. An
  /// append or its ack may have been lost.
  boolean isEmptyAppendDue;

  long ackedRound;
  long sentCommitIndex;

  Progress(long nextIndex) {
    this.nextIndex = nextIndex;
  }

  State state() {
    return state;
  }

  long matchIndex() {
    return matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  @Nullable SnapshotSending sending() {
    return sending;
  }

  boolean hasRoom(RaftSettings settings) {
    return inflight.size() < settings.appendsInFlightMax()
        && inflightBytes < settings.appendBytesInFlightMax();
  }

  void sent(long lastIndex, int bytes) {
    inflight.add(new Flight(lastIndex, bytes));
    inflightBytes += bytes;
    nextIndex = lastIndex + 1;
  }

  /// Records that the member's log matches the leader's up to `index`.
  ///
  /// @param baseIndex the base index of the leader's log
  void acked(long index, long baseIndex) {
    boolean hasAdvanced = index > matchIndex;
    if (hasAdvanced) {
      matchIndex = index;
      nextIndex = Math.max(nextIndex, index + 1);
    }
    while (!inflight.isEmpty() && inflight.getFirst().lastIndex() <= matchIndex) {
      inflightBytes -= inflight.removeFirst().bytes();
    }
    switch (state) {
      case PROBE -> {
        if (index == matchIndex) {
          become(State.REPLICATE, matchIndex + 1);
        }
      }
      case SNAPSHOT -> {
        // If the log has since been compacted past this snapshot, the leader sends the next one.
        boolean isInstalled = sending != null && matchIndex >= sending.snapshot.lastIndex();
        if (isInstalled || matchIndex >= baseIndex) {
          become(State.PROBE, matchIndex + 1);
        }
      }
      case REPLICATE -> {}
    }
    check();
  }

  /// Moves the next index back after the member has rejected the entries that follow `prevIndex`.
  void rejected(long prevIndex, long conflictTerm, long conflictIndex, RaftLog log) {
    switch (state) {
      case SNAPSHOT -> {}
      case REPLICATE -> {
        if (prevIndex > matchIndex) {
          become(State.PROBE, nextProbeIndex(prevIndex, conflictTerm, conflictIndex, log));
        }
      }
      case PROBE -> {
        if (prevIndex == nextIndex - 1) {
          become(State.PROBE, nextProbeIndex(prevIndex, conflictTerm, conflictIndex, log));
        }
      }
    }
    check();
  }

  /// The next index to probe, skipping whole terms (Raft paper §5.3, end). Of the member's entries
  /// of the conflicting term, only those can match that have the same term in the leader's log.
  private long nextProbeIndex(long prevIndex, long conflictTerm, long conflictIndex, RaftLog log) {
    long next = Math.min(conflictIndex, prevIndex);
    if (conflictTerm > 0) {
      long last = log.lastIndexWithTermAtMost(conflictTerm, prevIndex - 1, next - 1);
      if (log.matches(last, conflictTerm)) {
        next = last + 1;
      }
    }
    return Math.max(next, matchIndex + 1);
  }

  void beginSnapshot(SnapshotSending snapshotSending) {
    become(State.SNAPSHOT, nextIndex);
    sending = snapshotSending;
  }

  private void become(State to, long next) {
    state = to;
    nextIndex = next;
    inflight.clear();
    inflightBytes = 0;
    isProbeSent = false;
    sending = null;
  }

  private void check() {
    if (matchIndex >= nextIndex) {
      throw new BrokenInvariant("R10 progress", toString());
    }
  }

  @Override
  public String toString() {
    return state + ", match " + matchIndex + ", next " + nextIndex + ", in flight " + inflight;
  }
}
