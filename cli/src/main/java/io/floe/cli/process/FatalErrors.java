package io.floe.cli.process;

import io.floe.cli.output.ExitCodes;
import java.util.function.BiConsumer;

/// What an uncaught throwable does to the process. The JVM would end only its thread, and leave a
/// process that hangs, or that exits with 0 once its other threads are done.
///
/// Source: ADR 45.
public final class FatalErrors {
  private FatalErrors() {}

  /// Ends the process with [ExitCodes#FAILURE] after an uncaught `Error` in any thread, or any
  /// uncaught throwable in the calling thread. The shutdown hooks run.
  ///
  /// A `StackOverflowError` counts as an exception: it harms no other thread, and a client's
  /// request may cause one.
  ///
  /// @param onFatal reports why the process ends
  /// @param onOther reports an exception that has cost only its thread's task
  public static void install(
      BiConsumer<Thread, Throwable> onFatal, BiConsumer<Thread, Throwable> onOther) {
    Thread main = Thread.currentThread();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, thrown) -> {
          boolean isError = thrown instanceof Error && !(thrown instanceof StackOverflowError);
          if (!isError && !thread.equals(main)) {
            onOther.accept(thread, thrown);
            return;
          }
          try {
            onFatal.accept(thread, thrown);
          } finally {
            exit();
          }
        });
  }

  /// On a thread of its own, because a shutdown hook may wait for the failed thread, or be it.
  private static void exit() {
    try {
      Thread.ofPlatform()
          .daemon(false)
          .name("floe-exit")
          .start(() -> System.exit(ExitCodes.FAILURE));
    } catch (OutOfMemoryError _) {
      // No thread can be started, so no hook can either.
      Runtime.getRuntime().halt(ExitCodes.FAILURE);
    }
  }
}
