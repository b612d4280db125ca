package io.floe.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;

/// Renders the help of every command as Markdown. The common options are described once.
final class CommandReference {
  private static final int WIDTH = 100;

  private CommandReference() {}

  static String render() {
    CommandLine floe = Floe.commandLine().setUsageHelpAutoWidth(false).setUsageHelpWidth(WIDTH);
    CommandLine doctor = floe.getSubcommands().get("doctor");
    List<OptionSpec> common =
        Stream.of("--bootstrap", "--profile", "--verbose", "--help")
            .map(doctor.getCommandSpec()::findOption)
            .toList();
    StringBuilder page = new StringBuilder("# Command line\n\n");
    page.append("<!-- Generated from the help texts by `./floe dev docs`. Do not edit. -->\n\n");
    page.append("Every command prints its text with `--help`. ");
    page.append("These options mean the same in each usage line that has them:\n");
    appendText(
        page,
        new Help(doctor.getCommandSpec(), Help.defaultColorScheme(Ansi.OFF))
            .optionListExcludingGroups(common));
    append(page, floe, common);
    return page.toString();
  }

  private static void append(StringBuilder page, CommandLine command, List<OptionSpec> common) {
    page.append("\n## ").append(command.getCommandSpec().qualifiedName()).append('\n');
    command.getHelpSectionMap().put(SECTION_KEY_OPTION_LIST, help -> ownOptions(help, common));
    appendText(page, command.getUsageMessage(Ansi.OFF));
    command.getSubcommands().values().stream()
        .distinct()
        .forEach(subcommand -> append(page, subcommand, common));
  }

  private static String ownOptions(Help help, List<OptionSpec> common) {
    List<OptionSpec> own =
        help.commandSpec().options().stream()
            .filter(option -> option.group() == null || option.group().heading() == null)
            .filter(option -> common.stream().noneMatch(each -> isSame(each, option)))
            .toList();
    return help.optionListExcludingGroups(own) + help.optionListGroupSections();
  }

  private static boolean isSame(OptionSpec one, OptionSpec other) {
    return Arrays.equals(one.names(), other.names())
        && Arrays.equals(one.description(), other.description());
  }

  private static void appendText(StringBuilder page, String text) {
    page.append("\n```text\n");
    text.lines().forEach(line -> page.append(line.stripTrailing()).append('\n'));
    page.append("```\n");
  }
}
