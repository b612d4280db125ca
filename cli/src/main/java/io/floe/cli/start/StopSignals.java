package io.floe.cli.start;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.util.List;

/// The signals that ask a process to stop. A shutdown hook cannot tell them from a library's call
/// of `System.exit`.
///
/// `sun.misc.Signal` is the JDK's only API for signals (JEP 260). It is called by reflection
/// because javac's warning about it cannot be suppressed.
final class StopSignals {
  private StopSignals() {}

  /// Runs `action` on a new thread for each SIGTERM, SIGINT and SIGHUP, instead of exiting. A
  /// signal that the process was started to ignore, as under `nohup`, stays ignored.
  static void handle(Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      MethodHandle run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
              .bindTo(action);
      Object handler =
          MethodHandleProxies.asInterfaceInstance(
              handlerType, MethodHandles.dropArguments(run, 0, signal));
      for (String name : List.of("TERM", "INT", "HUP")) {
        signal
            .getMethod("handle", signal, handlerType)
            .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
      }
    } catch (InvocationTargetException _) {
      // With -Xrs the JVM leaves these signals to the operating system.
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the Java runtime lacks the module jdk.unsupported", e);
    }
  }
}
