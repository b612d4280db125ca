package io.floe.cli.start;

import io.floe.cli.logging.NodeLogging;
import io.floe.cli.output.ExitCodes;
import io.floe.http.HttpServer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How the process of a node ends. Every end closes the node first, for a limited time. The exit
/// code is 0 only if a signal asked for the end and nothing failed before it was complete.
///
/// Thread-safety: any thread. Source: ADR 45.
final class ProcessEnd {
  private final HttpServer http;
  private final Duration stopLimit;
  private final NodeLogging logging;
  private volatile @Nullable RunningNode node;
  private volatile boolean isStopping;
  private volatile boolean isExitExpected;
  private volatile boolean hasFailed;

  private ProcessEnd(HttpServer http, Duration stopLimit, NodeLogging logging) {
    this.http = http;
    this.logging = logging;
    this.stopLimit = stopLimit;
  }

  static ProcessEnd install(HttpServer http, Duration stopLimit, NodeLogging logging) {
    ProcessEnd end = new ProcessEnd(http, stopLimit, logging);
    Runtime.getRuntime().addShutdownHook(new Thread(end::onExit, "floe-stop"));
    StopSignals.handle(end::onSignal);
    return end;
  }

  void owns(RunningNode started) {
    node = started;
  }

  boolean isStopping() {
    return isStopping;
  }

  /// Announces that the main thread is about to exit, and has reported any failure.
  void expectExit(boolean isFailure) {
    if (isFailure) {
      hasFailed = true;
    }
    isExitExpected = true;
  }

  private void fail(String message, @Nullable Throwable cause) {
    hasFailed = true;
    logging.fatal(message, cause);
  }

  private void onSignal() {
    stop();
    expectExit(false);
    System.exit(ExitCodes.OK);
  }

  private void onExit() {
    if (!isExitExpected && !hasFailed) {
      // FatalErrors and Pekko both log the error, and then call System.exit.
      fail("the node stops after a fatal error", null);
    }
    try {
      stop();
      logging.flush();
      System.out.flush();
      System.err.flush();
    } finally {
      if (hasFailed) {
        Runtime.getRuntime().halt(ExitCodes.FAILURE);
      }
    }
  }

  /// Returns when the node is closed or its time is over, whichever thread came first.
  private synchronized void stop() {
    if (isStopping) {
      return;
    }
    isStopping = true;
    Thread closing = Thread.ofPlatform().daemon().name("floe-close").start(this::close);
    try {
      if (!closing.join(stopLimit)) {
        fail(
            "the node did not stop within "
                + stopLimit.toSeconds()
                + " s and is cut short; nothing acknowledged is lost",
            null);
      }
    } catch (InterruptedException e) {
      fail("the stop was interrupted", e);
    }
  }

  /// The probes are answered until the node has stopped.
  private void close() {
    try {
      http.drain();
      RunningNode running = node;
      if (running != null) {
        running.close();
        if (running.hasFailed()) {
          hasFailed = true; // The node has logged why.
        }
      }
      http.close();
    } catch (RuntimeException | Error e) {
      fail("the node did not stop cleanly", e);
    }
  }
}
