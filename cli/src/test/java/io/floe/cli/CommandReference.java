package io.floe.cli;

import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/// Renders the help of every command as Markdown.
final class CommandReference {
  private static final int WIDTH = 100;

  private CommandReference() {}

  static String render() {
    StringBuilder page = new StringBuilder("# Command line\n\n");
    page.append("<!-- Generated from the help texts by `./floe dev docs`. Do not edit. -->\n\n");
    page.append("Every command prints the same text with `--help`.\n");
    append(page, Floe.commandLine().setUsageHelpAutoWidth(false).setUsageHelpWidth(WIDTH));
    return page.toString();
  }

  private static void append(StringBuilder page, CommandLine command) {
    page.append("\n## ").append(command.getCommandSpec().qualifiedName()).append("\n\n```text\n");
    command
        .getUsageMessage(Ansi.OFF)
        .lines()
        .forEach(line -> page.append(line.stripTrailing()).append('\n'));
    page.append("```\n");
    command.getSubcommands().values().stream()
        .distinct()
        .forEach(subcommand -> append(page, subcommand));
  }
}
