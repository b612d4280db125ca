package io.floe.consensus.transit;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/// The frames that a replica cannot take yet, in the order of their arrival. The first waits for
/// room in the store, or for the block that its stubs refer to.
///
/// Only a frame that continues an open replica waits for its block. A fence therefore empties the
/// queue of stubs at the next [#resume], and the writes of a recovery never wait for the object
/// store.
///
/// Thread-safety: none.
///
/// @param <F> a frame with batches or with stubs
public final class FrameQueue<F> {

  /// Whether a frame's batches can be put together.
  public enum Bodies {
    PRESENT,
    LOADING,
    LOST
  }

  /// The replica that takes the frames. No method may call the queue.
  public interface Replica<F> {
    /// [Bodies#PRESENT] for a frame of whole batches.
    Bodies bodies(F frame);

    /// Whether the replica's core would append a frame of stubs.
    boolean isNext(F frame);

    /// Gives a frame to the core, and releases it.
    ///
    /// @return false if the store is still preparing room for it
    boolean process(F frame);

    /// Tells the core of a frame of stubs that lacks its bodies, and releases it.
    void drop(F frame);
  }

  private final Deque<F> waiting = new ArrayDeque<>();
  private final TransitRules rules;
  private final Replica<F> replica;

  public FrameQueue(TransitRules rules, Replica<F> replica) {
    this.rules = rules;
    this.replica = replica;
  }

  /// Returns whether the frame has to wait.
  public boolean add(F frame) {
    boolean waits = !waiting.isEmpty() || !tryPass(frame);
    if (waits) {
      waiting.add(frame);
    }
    return waits;
  }

  /// Call it when the store has room, a load has ended, or the replica is no longer open.
  public void resume() {
    while (!waiting.isEmpty() && tryPass(waiting.getFirst())) {
      waiting.removeFirst();
    }
  }

  public boolean isWaitingForBlock() {
    return !waiting.isEmpty() && replica.bodies(waiting.getFirst()) == Bodies.LOADING;
  }

  public void clear(Consumer<F> release) {
    waiting.forEach(release);
    waiting.clear();
  }

  private boolean tryPass(F frame) {
    Bodies bodies = replica.bodies(frame);
    if (bodies == Bodies.PRESENT) {
      return replica.process(frame);
    }
    if (bodies == Bodies.LOADING && (replica.isNext(frame) || !rules.waitsOnlyForWantedBlocks())) {
      return false;
    }
    replica.drop(frame);
    return true;
  }
}
