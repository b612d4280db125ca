package io.floe.cli.output;

import java.io.PrintStream;
import java.util.function.Supplier;

/// Standard error as a person may see it: messages, and one line of progress that is redrawn when
/// it is a terminal and left out when it is not.
///
/// Thread-safety: none.
public final class Terminal {
  private static final long REDRAW_NANOS = 200_000_000;

  private final PrintStream err;
  private final boolean isTerminal;
  private boolean hasProgress;
  private long lastDrawnNanos = System.nanoTime() - REDRAW_NANOS;

  public Terminal(PrintStream err, boolean isTerminal) {
    this.err = err;
    this.isTerminal = isTerminal;
  }

  /// The launcher knows whether file descriptor 2 is a terminal; the JDK has no way to ask.
  public static Terminal standardError() {
    return new Terminal(System.err, Boolean.getBoolean("floe.stderr.terminal"));
  }

  public boolean isTerminal() {
    return isTerminal;
  }

  /// Prints text of one or more lines, with all other control characters escaped.
  public void say(String text) {
    clearProgress();
    for (String line : text.split("\n", -1)) {
      err.println(ControlCharacters.escape(line));
    }
    err.flush();
  }

  /// Prints one line under the program's name.
  public void note(String message) {
    say("floe: " + ControlCharacters.escape(message));
  }

  /// Prints one line about input that was accepted but is probably a mistake.
  public void warn(String message) {
    note("warning: " + message);
  }

  /// Redraws the progress line, at most five times a second.
  public void progress(String line) {
    progress(() -> line);
  }

  /// As [#progress(String)], for callers that come so often that making the line would cost more
  /// than their work: it is asked for only when it is drawn.
  public void progress(Supplier<String> line) {
    long now = System.nanoTime();
    if (isTerminal && now - lastDrawnNanos >= REDRAW_NANOS) {
      lastDrawnNanos = now;
      err.print("\r\u001b[K" + ControlCharacters.escape(line.get()));
      err.flush();
      hasProgress = true;
    }
  }

  public void clearProgress() {
    if (hasProgress) {
      err.print("\r\u001b[K");
      err.flush();
      hasProgress = false;
    }
  }
}
