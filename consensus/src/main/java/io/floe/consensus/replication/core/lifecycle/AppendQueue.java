package io.floe.consensus.replication.core.lifecycle;

import java.util.ArrayDeque;

/// Admits appends to a [WriterCore] in arrival order, and holds them while the store prepares
/// space. An assigned offset must be written, so space is reserved before the writer sees a batch.
///
/// The caller bounds the queue by limiting the partition's unanswered bytes.
///
/// Thread-safety: none.
///
/// @param <R> the shell's request
public final class AppendQueue<R> {
  /// The store's answer to a reservation.
  public enum Space {
    READY,
    /// The shell calls [AppendQueue#spaceAvailable] when it is worth asking again.
    PREPARING,
    NO_SPACE,
    /// The store has failed, or the segment is fenced, sealed or deleted.
    FAILED
  }

  /// Connects the queue to the store and the writer.
  public interface Effects<R> {
    /// Whether the request exceeded a limit upstream. The writer must still see and refuse it, or
    /// the producer's next batch could pass as its first.
    boolean isOverload(R request);

    /// Whether the request is a marker that ends an open transaction. An overfull segment still
    /// takes those: they are small and few, and readers wait for them.
    default boolean endsTransaction(R request) {
      return false;
    }

    Space reserve(R request);

    /// Gives the writer an append for which space is reserved.
    void appendReserved(R request);

    /// Gives the writer an append that it will refuse, answer as a duplicate or queue for the
    /// successor.
    ///
    /// @param isOutOfSpace whether to send [WriterEvent.AppendWithoutSpace]
    void appendUnreserved(R request, boolean isOutOfSpace);
  }

  private final RollCoordinator rolls;
  private final WriterRules rules;
  private final Effects<R> effects;
  private final ArrayDeque<R> waiting = new ArrayDeque<>();
  private boolean isPreparing;

  public AppendQueue(RollCoordinator rolls, WriterRules rules, Effects<R> effects) {
    this.rolls = rolls;
    this.rules = rules;
    this.effects = effects;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  public void append(R request, long nowNanos) {
    if (rules.mustQueue(waiting.size()) || !admit(request, nowNanos)) {
      waiting.add(request);
    }
  }

  /// Handles [WriterEffects#offerAgain]. The request stays ahead of later ones, because the queue
  /// is empty during a roll.
  public void requeue(R request) {
    waiting.add(request);
  }

  /// Handles `TransactionEffects.release`. The request came before all that wait here.
  public void release(R request) {
    waiting.addFirst(request);
  }

  public void spaceAvailable() {
    isPreparing = false;
  }

  /// Admits the requests that can proceed. The shell calls this after every event. Once the segment
  /// is no longer open, no request waits for space: the writer refuses it or keeps it for the
  /// successor.
  public void flush(long nowNanos) {
    while (!waiting.isEmpty() && !(isPreparing && rolls.isOpen())) {
      R first = waiting.remove();
      if (!admit(first, nowNanos)) {
        waiting.addFirst(first);
      }
    }
  }

  /// Returns false when the store is still preparing space for the request.
  private boolean admit(R request, long nowNanos) {
    isPreparing = false;
    rolls.rollIfOverfull(nowNanos);
    boolean isRefused =
        effects.isOverload(request) || (rolls.isOverfull() && !effects.endsTransaction(request));
    if (isRefused || !rolls.isOpen()) {
      effects.appendUnreserved(request, isRefused);
      return true;
    }
    switch (effects.reserve(request)) {
      case READY -> {
        effects.appendReserved(request);
        rolls.appended(nowNanos);
      }
      case PREPARING -> isPreparing = true;
      case NO_SPACE -> {
        // If this starts a roll, the request is the first to wait for the successor.
        rolls.spaceRefused(nowNanos);
        effects.appendUnreserved(request, true);
      }
      case FAILED -> {
        rolls.reservationFailed();
        effects.appendUnreserved(request, false);
      }
    }
    return !isPreparing;
  }
}
