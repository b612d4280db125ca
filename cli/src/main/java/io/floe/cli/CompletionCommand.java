package io.floe.cli;

import io.floe.cli.options.HelpOption;
import io.floe.cli.output.StandardOutput;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/// `floe completion`.
@Command(
    name = "completion",
    description = "Print a script that completes commands and options in a shell.",
    footer = {
      "",
      "Examples:",
      "  floe completion bash > ~/.local/share/bash-completion/completions/floe",
      "  floe completion zsh > ~/.floe.zsh      # and source it in ~/.zshrc",
      "  floe completion fish > ~/.config/fish/completions/floe.fish"
    })
final class CompletionCommand implements Runnable {
  enum Shell {
    BASH,
    ZSH,
    FISH
  }

  /// Whether the words before the cursor are these commands. With a second argument, more may
  /// follow.
  private static final String FISH_CONDITION =
      """
      function __floe_at
          set -l typed (string match -rv '^-' -- (commandline -opc))[2..]
          test "$argv[1]" = "$typed"; and return
          test (count $argv) = 2; and string match -q -- "$argv[1] *" "$typed"
      end
      complete -c floe -f
      """;

  @Mixin HelpOption help = new HelpOption();

  @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish.")
  Shell shell = Shell.BASH;

  @Override
  public void run() {
    try (StandardOutput out = StandardOutput.open()) {
      out.write(script(shell).getBytes(StandardCharsets.UTF_8));
    }
  }

  static String script(Shell shell) {
    CommandLine root = Floe.commandLine();
    if (shell != Shell.FISH) {
      // Picocli's one script serves both.
      return AutoComplete.bash("floe", root);
    }
    StringBuilder script = new StringBuilder(FISH_CONDITION);
    addFish(script, root.getCommandSpec(), "");
    return script.toString();
  }

  private static void addFish(StringBuilder script, CommandSpec command, String path) {
    String prefix =
        "complete -c floe -n \"__floe_at '"
            + path
            + (command.subcommands().isEmpty() ? "' arguments\"" : "'\"");
    for (OptionSpec option : command.options()) {
      if (option.hidden()) {
        continue;
      }
      script.append(prefix);
      for (String name : option.names()) {
        script.append(
            name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1));
      }
      script
          .append(option.arity().min() > 0 ? " -r" : "")
          .append(values(option))
          .append(described(option.description()));
    }
    command.positionalParameters().stream()
        .map(CompletionCommand::values)
        .filter(each -> !each.isEmpty())
        .forEach(each -> script.append(prefix).append(each).append('\n'));
    command
        .subcommands()
        .forEach(
            (name, line) -> {
              if (!line.getCommandSpec().usageMessage().hidden()) {
                script
                    .append(prefix)
                    .append(" -a ")
                    .append(name)
                    .append(described(line.getCommandSpec().usageMessage().description()));
                addFish(script, line.getCommandSpec(), (path + " " + name).strip());
              }
            });
  }

  private static String values(CommandLine.Model.ArgSpec argument) {
    Iterable<String> candidates = argument.completionCandidates();
    return candidates != null
        ? " -a " + quoted(String.join(" ", candidates).toLowerCase(Locale.ROOT))
        : List.of(argument.auxiliaryTypes()).contains(Path.class) ? " -F" : "";
  }

  private static String described(String[] description) {
    return " -d " + quoted(String.join(" ", description).split("\\.( |$)", 2)[0]) + "\n";
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
