package io.floe.consensus.raft.core;

import io.floe.consensus.BrokenInvariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the effects of a step, and holds back those that must wait for the disk.
///
/// One batch is written at a time, while the next one accumulates. A held-back message or vote
/// waits for the newest batch that existed when it was added. Messages are therefore released in
/// the order in which they were added, and never before the state that they promise is durable.
final class Outbox {
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private List<RaftEffect> effects = new ArrayList<>();
  private List<DurableEvent> nextBatch = new ArrayList<>();
  private long nextPrevIndex;
  private List<Entry> nextEntries = new ArrayList<>();
  private long batchId;
  private boolean isWriting;

  /// An action that waits until a batch is durable.
  sealed interface Dependent {
    record Message(RaftMessage message) implements Dependent {}

    record OwnVote(long term) implements Dependent {}
  }

  private record Waiting(long batchId, Dependent dependent) {}

  void add(RaftEffect effect) {
    effects.add(effect);
  }

  void send(RaftMessage message) {
    effects.add(new RaftEffect.Send(message));
  }

  void answer(long token, Outcome outcome) {
    effects.add(new RaftEffect.Answered(token, outcome));
  }

  void refuse(long token, Outcome.Reason reason, @Nullable MemberId leader) {
    answer(token, new Outcome.Refused(reason, leader));
  }

  void persist(DurableEvent event) {
    if (event instanceof DurableEvent.Appended appended) {
      addEntries(appended);
      return;
    }
    closeEntries();
    if (event instanceof DurableEvent.HardState
        && !nextBatch.isEmpty()
        && nextBatch.getLast() instanceof DurableEvent.HardState) {
      nextBatch.removeLast(); // The batch is atomic, so only the later term and vote matter.
    }
    nextBatch.add(event);
  }

  private void addEntries(DurableEvent.Appended appended) {
    if (nextEntries.isEmpty() || appended.prevIndex() != nextPrevIndex + nextEntries.size()) {
      closeEntries();
      nextPrevIndex = appended.prevIndex();
    }
    nextEntries.addAll(appended.entries());
  }

  private void closeEntries() {
    if (!nextEntries.isEmpty()) {
      nextBatch.add(new DurableEvent.Appended(nextPrevIndex, nextEntries));
      nextEntries = new ArrayList<>();
    }
  }

  private boolean hasNextBatch() {
    return !nextBatch.isEmpty() || !nextEntries.isEmpty();
  }

  /// Whether any change is not yet durable.
  boolean hasPendingWrites() {
    return isWriting || hasNextBatch();
  }

  /// Sends a message once all changes that were persisted before this call are durable.
  void sendWhenDurable(RaftMessage message) {
    if (!hasPendingWrites()) {
      send(message);
      return;
    }
    Waiting added = new Waiting(newestBatchId(), new Dependent.Message(message));
    if (!waiting.isEmpty() && isReplacedBy(waiting.getLast(), added)) {
      waiting.removeLast();
    }
    waiting.add(added);
  }

  void whenDurable(Dependent dependent) {
    waiting.add(new Waiting(newestBatchId(), dependent));
  }

  private long newestBatchId() {
    return hasNextBatch() ? batchId + 1 : batchId;
  }

  /// Whether the newer ack makes the older one redundant. Acks are cumulative, and replacing them
  /// keeps them from piling up behind a slow disk.
  private static boolean isReplacedBy(Waiting older, Waiting newer) {
    return older.batchId() == newer.batchId()
        && older.dependent() instanceof Dependent.Message(RaftMessage.AppendAck before)
        && newer.dependent() instanceof Dependent.Message(RaftMessage.AppendAck after)
        && before.header().equals(after.header())
        && before.matchIndex() <= after.matchIndex();
  }

  /// Records that a batch is durable, and returns the actions that waited for it, in order.
  List<Dependent> persisted(long id) {
    if (!isWriting || id != batchId) {
      throw new BrokenInvariant(
          "R9 one batch at a time", "batch " + id + " is durable, " + batchId + " was written");
    }
    isWriting = false;
    List<Dependent> released = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.getFirst().batchId() <= id) {
      released.add(waiting.removeFirst().dependent());
    }
    return released;
  }

  /// Ends a step: starts the next write unless one is in progress, and returns the effects.
  List<RaftEffect> drain(RaftLog log) {
    if (!isWriting && hasNextBatch()) {
      closeEntries();
      effects.add(new RaftEffect.Persist(++batchId, nextBatch));
      nextBatch = new ArrayList<>();
      isWriting = true;
      log.writeBegins();
    }
    return drain();
  }

  /// Returns the effects without starting a write.
  List<RaftEffect> drain() {
    List<RaftEffect> drained = effects;
    effects = new ArrayList<>();
    return drained;
  }
}
