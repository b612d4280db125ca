package io.floe.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.Nullable;

/// Lets a thread sleep in the kernel while it has nothing to do, until a packet comes on a watched
/// channel, somebody wakes it, or a pause is over. So an idle node costs next to nothing, and a
/// message after a pause waits for no sleeper.
///
/// The thread looks for work once more after it has said that it is going to sleep: what somebody
/// gave it before is found then, and who gives it something later sees that it must be woken.
///
/// Pauses begin with a millisecond, the shortest that the kernel's call knows, and double: just
/// after work there may be a timer to keep, such as that of a lost packet.
///
/// Thread-safety: [#wake()] and [#watch] from any thread, the rest from the one that idles.
final class WakeableIdle implements IdleStrategy, AutoCloseable {
  /// Rounds without work before the thread goes to sleep.
  private static final int CHECKS = 3;

  /// Rounds with work after which the thread asks which channels have become readable.
  private static final int BUSY_ROUNDS_PER_SELECT = 4;

  /// Whether reading a channel may return something. It saves the system call on an empty one.
  static final class Readiness {
    private boolean isReadable = true;

    boolean isReadable() {
      return isReadable;
    }

    /// Notes and returns the result of a read, which is null if the channel was empty.
    <T> @Nullable T after(@Nullable T result) {
      isReadable = result != null;
      return result;
    }
  }

  private final Selector selector;
  private final long pauseMillisMin;
  private final long pauseMillisMax;
  private final Runnable afterWork;
  private final AtomicBoolean isGoingToSleep = new AtomicBoolean();
  private volatile boolean hasChannels;
  private int checks;
  private int busyRounds;
  private long pauseMillis;

  /// @param afterWork runs after each round that did something: wakes who may go on now
  WakeableIdle(TransportSettings settings, Runnable afterWork) {
    this(1, Math.max(1, settings.idlePauseMax().toMillis()), afterWork);
  }

  WakeableIdle(long pauseMillisMin, long pauseMillisMax, Runnable afterWork) {
    this.pauseMillisMin = pauseMillisMin;
    this.pauseMillisMax = pauseMillisMax;
    this.pauseMillis = pauseMillisMin;
    this.afterWork = afterWork;
    try {
      this.selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a selector", e);
    }
  }

  /// Wakes the thread when something can be read from the channel, until that is closed.
  Readiness watch(SelectableChannel channel) throws ClosedChannelException {
    Readiness readiness = new Readiness();
    channel.register(selector, SelectionKey.OP_READ, readiness);
    hasChannels = true;
    selector.wakeup();
    return readiness;
  }

  /// Cheap when the thread is awake.
  void wake() {
    if (isGoingToSleep.get() && isGoingToSleep.compareAndSet(true, false)) {
      selector.wakeup();
    }
  }

  @Override
  public void idle(int workCount) {
    if (workCount > 0) {
      reset();
      afterWork.run();
      if (hasChannels && ++busyRounds >= BUSY_ROUNDS_PER_SELECT) {
        select(0);
      }
    } else {
      idle();
    }
  }

  @Override
  public void idle() {
    if (checks < CHECKS) {
      checks++;
      Thread.onSpinWait();
    } else if (!isGoingToSleep.get()) {
      isGoingToSleep.set(true);
    } else {
      select(pauseMillis);
      pauseMillis = Math.min(2 * pauseMillis, pauseMillisMax);
    }
  }

  private void select(long timeoutMillis) {
    busyRounds = 0;
    try {
      if (timeoutMillis == 0) {
        selector.selectNow(WakeableIdle::markReadable);
      } else {
        selector.select(WakeableIdle::markReadable, timeoutMillis);
      }
    } catch (ClosedSelectorException _) {
      // The thread is about to end.
      Thread.onSpinWait();
    } catch (IOException e) {
      throw new UncheckedIOException("the transport's thread cannot sleep", e);
    }
  }

  private static void markReadable(SelectionKey key) {
    ((Readiness) key.attachment()).isReadable = true;
  }

  @Override
  public void reset() {
    checks = 0;
    pauseMillis = pauseMillisMin;
    isGoingToSleep.set(false);
  }

  @Override
  public void close() throws IOException {
    selector.close();
  }
}
