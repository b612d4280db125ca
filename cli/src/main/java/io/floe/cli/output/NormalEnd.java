package io.floe.cli.output;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Lets a command end its normal way when it is interrupted (Ctrl-C, SIGTERM): what it has read is
/// printed, and a member of a group leaves it instead of being waited for.
///
/// The JVM ends as soon as its shutdown hooks have: this one tells the command to stop and waits
/// until [#close()], for a limited time.
///
/// Thread-safety: one thread begins, sets and closes it.
public final class NormalEnd implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final CountDownLatch isOver = new CountDownLatch(1);
  private final Thread hook = new Thread(this::end, "floe-interrupted");
  private volatile @Nullable Runnable stop;

  private NormalEnd() {}

  public static NormalEnd install() {
    NormalEnd end = new NormalEnd();
    Runtime.getRuntime().addShutdownHook(end.hook);
    return end;
  }

  /// Sets what makes the command end soon. It is called from another thread.
  public void stopBy(Runnable stop) {
    this.stop = stop;
  }

  private void end() {
    Runnable told = stop;
    if (told == null) {
      return;
    }
    told.run();
    try {
      if (!isOver.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        System.err.println("floe: cut short after " + LIMIT.toSeconds() + " s");
      }
    } catch (InterruptedException e) {
      // Nobody interrupts a shutdown hook; if someone does, end now.
    }
  }

  @Override
  public void close() {
    isOver.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // It is running.
    }
  }
}
