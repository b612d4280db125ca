package io.floe.compatibility;

import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The commands, options and arguments that `floe` accepts, one fact a line.
final class CommandLineSyntax {
  /// Marks the facts that restrict a caller; today's code may drop them but not add any.
  static final String REQUIRES = " requires ";

  private static final int ARGUMENTS_MAX = 3;

  private CommandLineSyntax() {}

  static SortedSet<String> observe() throws ClassNotFoundException {
    return of(new CommandLine(Class.forName(FloeProcess.MAIN)));
  }

  static SortedSet<String> of(CommandLine command) {
    SortedSet<String> facts = new TreeSet<>();
    add(command.getCommandName(), command.getCommandSpec(), facts);
    return facts;
  }

  private static void add(String command, CommandSpec spec, SortedSet<String> facts) {
    facts.add(command);
    for (OptionSpec option : spec.options()) {
      for (String name : option.names()) {
        addOption(command + " " + name, option, facts);
      }
      if (option.required()) {
        facts.add(command + REQUIRES + option.longestName());
      }
    }
    long min = spec.positionalParameters().stream().mapToLong(each -> each.arity().min()).sum();
    long max = spec.positionalParameters().stream().mapToLong(each -> each.arity().max()).sum();
    for (long count = min; count <= Math.min(max, ARGUMENTS_MAX); count++) {
      facts.add(command + " takes " + count + " arguments");
    }
    spec.subcommands()
        .forEach((name, sub) -> add(command + " " + name, sub.getCommandSpec(), facts));
  }

  private static void addOption(String option, ArgSpec spec, SortedSet<String> facts) {
    if (spec.arity().min() == 0) {
      facts.add(option);
    }
    if (spec.arity().max() > 0) {
      facts.add(option + " VALUE");
    }
    if (spec.isMultiValue()) {
      facts.add(option + " may be repeated");
    }
    Iterable<String> choices = spec.completionCandidates();
    if (choices != null) {
      choices.forEach(choice -> facts.add(option + " " + choice.toLowerCase(Locale.ROOT)));
    }
  }
}
