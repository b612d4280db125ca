package io.floe.cli.options;

import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.model.units.Durations;
import java.util.OptionalLong;

/// The value of `--timeout`: a number of seconds, or a duration with a unit.
public final class Timeouts {
  private Timeouts() {}

  /// The timeout in seconds, at least 1.
  public static int parseSeconds(String text, Terminal terminal) {
    int seconds;
    try {
      seconds = Integer.parseInt(text.strip());
      if (seconds >= 1_000 && seconds % 1_000 == 0) {
        terminal.warn(
            "--timeout %s is in seconds, so it means %s; for milliseconds write %sms"
                .formatted(text, Durations.describe(seconds * 1_000L), text));
      }
    } catch (NumberFormatException e) {
      OptionalLong millis = Durations.parseMillis(text);
      if (millis.isEmpty()
          || millis.getAsLong() % 1_000 != 0
          || millis.getAsLong() / 1_000 > Integer.MAX_VALUE) {
        throw CommandFailure.usage(
            "--timeout " + text + ": must be a whole number of seconds, such as 30, 30s or 2m");
      }
      seconds = (int) (millis.getAsLong() / 1_000);
    }
    if (seconds < 1) {
      throw CommandFailure.usage("--timeout " + text + ": must be at least 1 second");
    }
    return seconds;
  }
}
