package io.floe.multijvm.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// The system calls that set up devices, for which Java has no API.
@SuppressWarnings("restricted")
final class Libc {
  static final int IFREQ_BYTES = 40;
  static final int IFNAMSIZ = 16;
  static final int O_RDWR = 2;

  private static final int SCHED_FIFO = 1;
  private static final int O_RDONLY = 0;
  private static final int CLONE_NEWNET = 0x40000000;
  private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO_OFFSET =
      CALL_STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  static final Function OPEN = Function.of("open", 2, ADDRESS, JAVA_INT);
  static final Function IOCTL = Function.of("ioctl", 2, JAVA_INT, JAVA_LONG, ADDRESS);
  static final Function CLOSE = Function.of("close", -1, JAVA_INT);
  private static final Function SETNS = Function.of("setns", -1, JAVA_INT, JAVA_INT);
  private static final Function SCHED_SETSCHEDULER =
      Function.of("sched_setscheduler", -1, JAVA_INT, JAVA_INT, ADDRESS);

  private Libc() {}

  /// Gives the calling thread the lowest real-time priority, if that is allowed. It then wakes on
  /// time also when the cores are busy, so it must sleep nearly always.
  static void wakePromptly() {
    try (Arena arena = Arena.ofConfined()) {
      SCHED_SETSCHEDULER.call(arena, 0, SCHED_FIFO, arena.allocateFrom(JAVA_INT, 1));
    } catch (IOException notAllowed) {
      // The thread is then late more often, which the measured round trips show.
    }
  }

  /// Runs `action` in a network namespace. A socket or device that it opens stays in there.
  static <T> T inNamespace(Path namespace, Callable<T> action) throws IOException {
    FutureTask<T> task =
        new FutureTask<>(
            () -> {
              enter(namespace);
              return action.call();
            });
    // A thread stays in the namespace that it enters, so this one does nothing else.
    Thread.ofPlatform().name("in-namespace").start(task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static void enter(Path namespace) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int file = OPEN.call(arena, arena.allocateFrom(namespace.toString()), O_RDONLY);
      try {
        SETNS.call(arena, file, CLONE_NEWNET);
      } finally {
        CLOSE.call(arena, file);
      }
    }
  }

  /// A function of the C library that returns an `int`, which is negative after an error.
  record Function(String name, MethodHandle handle) {
    /// @param fixed the number of arguments before the variadic ones; -1 if it has none of those
    static Function of(String name, int fixed, MemoryLayout... arguments) {
      Linker linker = Linker.nativeLinker();
      List<Linker.Option> options = new ArrayList<>();
      options.add(Linker.Option.captureCallState("errno"));
      if (fixed >= 0) {
        options.add(Linker.Option.firstVariadicArg(fixed));
      }
      return new Function(
          name,
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow(name),
              FunctionDescriptor.of(JAVA_INT, arguments),
              options.toArray(Linker.Option[]::new)));
    }

    int call(Arena arena, Object... arguments) throws IOException {
      MemorySegment state = arena.allocate(CALL_STATE);
      int result;
      try {
        result = (int) handle.bindTo(state).invokeWithArguments(arguments);
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call " + name, e);
      }
      if (result < 0) {
        throw new IOException(name + " failed with errno " + state.get(JAVA_INT, ERRNO_OFFSET));
      }
      return result;
    }
  }
}
