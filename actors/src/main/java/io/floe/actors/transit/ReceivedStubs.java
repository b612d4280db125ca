package io.floe.actors.transit;

import io.floe.consensus.transit.FrameQueue;
import io.floe.consensus.transit.Route;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The stubs of one frame at a follower, with the load of their block.
///
/// Ownership: holds the block until [#release]. Thread-safety: one thread at a time.
public final class ReceivedStubs {
  private final ByteBuffer stubs;
  private final BlockLoader.@Nullable Load load;

  /// @param bytes copied, so that the transport's buffer does not wait for the store
  ReceivedStubs(ByteBuffer bytes, BlockLoader.@Nullable Load load) {
    stubs = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    this.load = load;
  }

  public FrameQueue.Bodies bodies() {
    Route outcome = load == null ? Route.FAILED : load.outcome().getNow(null);
    if (outcome == null) {
      return FrameQueue.Bodies.LOADING;
    }
    return outcome == Route.STORE ? FrameQueue.Bodies.PRESENT : FrameQueue.Bodies.LOST;
  }

  /// Runs a task that does not block, on any thread, when the bodies are no longer loading.
  public void whenLoaded(Runnable task) {
    if (load != null) {
      var _ = load.outcome().thenRun(task);
    }
  }

  /// The whole batches, which are yet to be verified. Their bodies must be present.
  public ByteBuffer rebuild() {
    return Stubs.rebuild(stubs, Objects.requireNonNull(load).block());
  }

  public void release() {
    if (load != null) {
      load.block().release();
    }
  }
}
