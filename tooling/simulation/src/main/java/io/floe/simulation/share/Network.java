package io.floe.simulation.share;

import io.floe.simulation.World;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Delays, and the calls from a leader to another node, which may be lost, late or repeated.
final class Network {
  private static final int TIMEOUT_MILLIS = 60;

  private final World<ShareCase> world;

  Network(World<ShareCase> world) {
    this.world = world;
  }

  long nowMillis() {
    return world.nowNanos() / World.MILLISECOND;
  }

  void after(long millis, Runnable action) {
    world.after(millis * World.MILLISECOND, action);
  }

  void soon(long millisMax, Runnable action) {
    world.soon(millisMax * World.MILLISECOND, action);
  }

  /// Whether a fault happens now; it is counted if so.
  boolean strikes(int oneIn, ShareCase fault) {
    boolean strikes = world.strikes(oneIn);
    if (strikes) {
      world.count(fault);
    }
    return strikes;
  }

  /// Calls `onResponse` or `onTimeout`, once. The request may still be served after the timeout.
  ///
  /// @param server gets the way to respond, and need not use it
  <T> void call(Consumer<Consumer<T>> server, Consumer<T> onResponse, Runnable onTimeout) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    Consumer<Runnable> end =
        outcome -> {
          if (!hasEnded.getAndSet(true)) {
            outcome.run();
          }
        };
    Runnable serve =
        () ->
            server.accept(
                response -> {
                  if (!strikes(40, ShareCase.RESPONSE_LOST)) {
                    soon(3, () -> end.accept(() -> onResponse.accept(response)));
                  }
                });
    if (!strikes(40, ShareCase.REQUEST_LOST)) {
      soon(strikes(40, ShareCase.REQUEST_DELAYED) ? 600 : 3, serve);
    }
    if (strikes(20, ShareCase.REQUEST_REPEATED)) {
      soon(600, serve);
    }
    after(TIMEOUT_MILLIS, () -> end.accept(onTimeout));
  }
}
