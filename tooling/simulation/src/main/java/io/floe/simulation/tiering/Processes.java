package io.floe.simulation.tiering;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.tiering.TieringException;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sequential procedures in a [World]. Each has a thread, but only the one that the world has
/// resumed runs, so a seed still decides everything.
final class Processes implements AutoCloseable {
  /// One turn of a process. After a failed request it begins again, as a node's threads do.
  interface Turn {
    void run() throws TieringException;
  }

  /// Unwinds a process at the end of a run.
  private static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1;

    Ended() {
      super(null, null, false, false);
    }
  }

  private final World<TieringCase> world;
  private final Semaphore back = new Semaphore(0);
  private final List<Semaphore> all = new ArrayList<>();
  private Semaphore current = back;
  private boolean isClosed;
  private @Nullable Throwable failure;

  Processes(World<TieringCase> world) {
    this.world = world;
  }

  /// Repeats a turn, with drawn pauses.
  void start(String name, int pauseMillisMax, Turn turn) {
    Semaphore own = new Semaphore(0);
    all.add(own);
    Thread.startVirtualThread(
        () -> {
          try {
            await(own);
            while (true) {
              sleep(1 + world.below(pauseMillisMax));
              try {
                turn.run();
              } catch (TieringException e) {
                world.tell(() -> name + " failed: " + e.getMessage());
              }
            }
          } catch (RuntimeException | Error e) {
            failure = e;
          } finally {
            back.release();
          }
        });
    world.after(0, () -> resume(own));
  }

  /// Called by a process: lets the others run.
  void sleep(long millis) {
    Semaphore own = current;
    world.after(millis * World.MILLISECOND, () -> resume(own));
    back.release();
    await(own);
  }

  private void await(Semaphore own) {
    own.acquireUninterruptibly();
    if (isClosed) {
      throw new Ended();
    }
  }

  private void resume(Semaphore process) {
    current = process;
    process.release();
    back.acquireUninterruptibly();
    if (failure instanceof BrokenInvariant broken) {
      throw broken;
    }
    if (failure != null) {
      throw new IllegalStateException("a process ended", failure);
    }
  }

  /// Called by a process: one request, which may be slow or fail, before or after its effect.
  <T> T request(Supplier<String> name, Request<T> effect) throws TieringException {
    delay();
    if (world.strikes(150)) {
      world.count(TieringCase.REQUEST_FAILED);
      throw new TieringException("request lost");
    }
    world.tell(name);
    T result = effect.run();
    delay();
    if (world.strikes(150)) {
      world.count(TieringCase.ANSWER_LOST);
      throw new TieringException("answer lost");
    }
    return result;
  }

  interface Request<T> {
    T run() throws TieringException;
  }

  private void delay() {
    boolean isLong = world.strikes(200);
    if (isLong) {
      world.count(TieringCase.LONG_PAUSE);
    }
    sleep(1 + world.below(isLong ? 20_000 : 20));
  }

  @Override
  public void close() {
    isClosed = true;
    all.forEach(Semaphore::release);
  }
}
