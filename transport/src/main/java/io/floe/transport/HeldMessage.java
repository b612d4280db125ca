package io.floe.transport;

import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;

/// A message in a pooled array.
final class HeldMessage implements Received {
  private enum State {
    HELD,
    RELEASED,
    /// The listener failed with it. Whether someone still reads it is unknown, so its memory is
    /// never used again.
    ABANDONED
  }

  private final NodeId peer;
  private final StreamKind stream;
  private final long sessionNumber;
  private final MessagePool pool;
  private final HeldBudget budget;
  private final long charge;
  private final byte[] array;
  private final ByteBuffer bytes;
  private final AtomicReference<State> state = new AtomicReference<>(State.HELD);

  /// @param charge what was taken from the budget
  HeldMessage(
      NodeId peer,
      StreamKind stream,
      long sessionNumber,
      MessagePool pool,
      HeldBudget budget,
      long charge,
      int length) {
    this.peer = peer;
    this.stream = stream;
    this.sessionNumber = sessionNumber;
    this.pool = pool;
    this.budget = budget;
    this.charge = charge;
    this.array = pool.take(length);
    this.bytes = ByteBuffer.wrap(array, 0, length).slice();
  }

  byte[] array() {
    return array;
  }

  int length() {
    return bytes.capacity();
  }

  @Override
  public NodeId peer() {
    return peer;
  }

  @Override
  public StreamKind stream() {
    return stream;
  }

  @Override
  public long sessionNumber() {
    return sessionNumber;
  }

  @Override
  public ByteBuffer bytes() {
    if (state.get() == State.RELEASED) {
      throw new IllegalStateException("the message was released");
    }
    return bytes;
  }

  @Override
  public void release() {
    if (state.compareAndSet(State.HELD, State.RELEASED)) {
      budget.giveBack(charge);
      pool.give(array);
    } else if (state.get() == State.RELEASED) {
      throw new IllegalStateException("the message is already released");
    }
  }

  /// Takes the message back from a listener that failed.
  void abandon() {
    if (state.compareAndSet(State.HELD, State.ABANDONED)) {
      budget.giveBack(charge);
    }
  }
}
