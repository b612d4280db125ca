package io.floe.cli.output;

import java.io.Console;
import java.util.Locale;
import java.util.Set;

/// Asks the user before a change that cannot be undone.
public final class Confirmation {
  private Confirmation() {}

  /// Returns if the user answers yes.
  ///
  /// @throws CommandFailure on any other answer, or if there is no terminal
  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal.
  public static void ask(String question) {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new CommandFailure("nothing was changed: there is no terminal to ask on, so add --yes");
    }
    String answer = console.readLine("%s [y/N] ", question);
    if (answer == null || !Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT))) {
      throw new CommandFailure("nothing was changed");
    }
  }
}
