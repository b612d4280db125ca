package io.floe.cli.start;

import io.floe.cli.logging.NodeLogging;
import io.floe.cli.output.ExitCodes;
import io.floe.http.HttpServer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// How the process of a node ends. SIGTERM and SIGINT run the JVM's shutdown hooks and would then
/// give exit code 143 or 130; a node that stopped cleanly owes its supervisor a 0, so the hook
/// closes the node and halts with the code itself.
///
/// Thread-safety: any thread.
final class ProcessEnd {
  private final AtomicReference<@Nullable RunningNode> node = new AtomicReference<>();
  private final HttpServer http;
  private final Duration stopLimit;
  private final NodeLogging logging;
  private volatile int exitCode = ExitCodes.OK;
  private volatile boolean isStopping;

  private ProcessEnd(HttpServer http, Duration stopLimit, NodeLogging logging) {
    this.http = http;
    this.logging = logging;
    this.stopLimit = stopLimit;
  }

  static ProcessEnd install(HttpServer http, Duration stopLimit, NodeLogging logging) {
    ProcessEnd end = new ProcessEnd(http, stopLimit, logging);
    Runtime.getRuntime().addShutdownHook(new Thread(end::run, "floe-stop"));
    return end;
  }

  void owns(RunningNode started) {
    node.set(started);
  }

  boolean isStopping() {
    return isStopping;
  }

  void exitCode(int code) {
    exitCode = code;
  }

  /// The probes are answered until the node has stopped.
  private void close() {
    http.drain();
    RunningNode running = node.get();
    if (running != null) {
      running.close();
    }
    http.close();
  }

  private void run() {
    isStopping = true;
    Thread closing = Thread.ofPlatform().daemon().name("floe-close").start(this::close);
    try {
      if (!closing.join(stopLimit)) {
        logging.fatal(
            "the node did not stop within "
                + stopLimit.toSeconds()
                + " s and is cut short; nothing acknowledged is lost",
            null);
        exitCode = ExitCodes.FAILURE;
      }
    } catch (InterruptedException e) {
      // Nobody interrupts a shutdown hook; if someone does, end now.
      exitCode = ExitCodes.FAILURE;
    }
    logging.flush();
    System.out.flush();
    System.err.flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
