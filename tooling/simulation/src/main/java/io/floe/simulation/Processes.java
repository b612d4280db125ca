package io.floe.simulation;

import io.floe.consensus.BrokenInvariant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sequential procedures in a [World]. Each has a thread, but only the one that the world has
/// resumed runs, so a seed still decides everything.
///
/// @param <E> the checked exception of a failed request
public final class Processes<E extends Exception> implements AutoCloseable {
  /// One turn of a process. After a failed request it begins again, as a node's threads do.
  public interface Turn<E extends Exception> {
    void run() throws E;
  }

  /// Unwinds a process at the end of a run.
  private static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1;

    Ended() {
      super(null, null, false, false);
    }
  }

  /// The cases as which a simulation counts the faults of requests.
  public record Faults<F extends Enum<F>>(
      World<F> world, F requestFailed, F answerLost, F longPause) {
    void countFailedRequest() {
      world.count(requestFailed);
    }

    void countLostAnswer() {
      world.count(answerLost);
    }

    void countLongPause() {
      world.count(longPause);
    }
  }

  private final World<?> world;
  private final Faults<?> faults;
  private final Function<String, E> failed;
  private final Semaphore back = new Semaphore(0);
  private final List<Semaphore> all = new ArrayList<>();
  private Semaphore current = back;
  private boolean isClosed;
  private @Nullable Throwable failure;

  public Processes(Faults<?> faults, Function<String, E> failed) {
    this.world = faults.world();
    this.faults = faults;
    this.failed = failed;
  }

  /// Repeats a turn, with drawn pauses.
  public void start(String name, int pauseMillisMax, Turn<E> turn) {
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
              } catch (RuntimeException e) {
                throw e;
              } catch (Exception e) {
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
  public void sleep(long millis) {
    if (isClosed) {
      throw new Ended(); // A process may make requests while it unwinds.
    }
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
  public <T> T request(Supplier<String> name, Request<T, E> effect) throws E {
    delay();
    if (world.strikes(150)) {
      faults.countFailedRequest();
      throw failed.apply("request lost");
    }
    world.tell(name);
    T result = effect.run();
    delay();
    if (world.strikes(150)) {
      faults.countLostAnswer();
      throw failed.apply("answer lost");
    }
    return result;
  }

  /// The effect of a request.
  public interface Request<T, E extends Exception> {
    T run() throws E;
  }

  private void delay() {
    boolean isLong = world.strikes(200);
    if (isLong) {
      faults.countLongPause();
    }
    sleep(1 + world.below(isLong ? 20_000 : 20));
  }

  @Override
  public void close() {
    isClosed = true;
    all.forEach(Semaphore::release);
  }
}
