package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// The commands and metrics that the user manual names exist. `DocumentedSettingsTest` checks its
/// settings.
final class UserPagesTest {
  /// `floe` where a shell takes it for a command: first, or after a prompt, an operator, a
  /// variable, `kubectl exec --` or the fields of a crontab. The group holds the arguments.
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?:^ *|(?:[$|&;*]|--|[A-Z]=\\S+|') +|\\$\\(|\\./|bin/)floe +((?:[a-z]|--?[a-zA-Z])"
              + "(?:'[^']*'|\"[^\"]*\"|[^|&;<>#)'\"])*)");

  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");
  private static final Pattern METRIC = Pattern.compile("(?<![\\w:/-])floe_[a-z_]+");
  private static final Pattern COMMIT_OR_TEST =
      Pattern.compile("\\b(?=[a-f]*\\d)(?=\\d*[a-f])[0-9a-f]{7,12}\\b|\\b[A-Z]\\w+Test\\b");
  private static final CommandLine FLOE = Floe.commandLine();

  @Test
  void everyCommandLineHasCommandsAndOptionsThatExist() throws IOException {
    assertThat(UserPage.all().stream().flatMap(page -> unknownWords(page).stream())).isEmpty();
  }

  @Test
  void reportsUnknownCommandsAndOptions() {
    String text =
        """
        Run `floe topic
        make` or `./floe doctor --fix`, but not `floe dev any --thing`.
        ```
        $ floe topic create a --partitions=3 -r 2 --shards 4 # --comment
        seq 3 | floe produce a --header 'b= --quoted' \\
          --fast | grep --other
        A=b floe --verbose acl alow
        helm install floe chart --namespace floe
        floe: an --error
        ```
        """;

    assertThat(unknownWords(new UserPage("a.md", text)))
        .containsExactlyInAnyOrder(
            "a.md: floe topic make",
            "a.md: floe doctor --fix",
            "a.md: floe topic create --shards",
            "a.md: floe produce --fast",
            "a.md: floe acl alow");
  }

  @Test
  void everyMetricExists() throws IOException {
    List<String> metrics = Stream.of(Metric.values()).map(Metric::exposedName).toList();
    for (UserPage page : UserPage.all()) {
      // A page may also search for the beginning of a name.
      assertThat(page.matches(METRIC))
          .as(page.name())
          .allMatch(name -> metrics.stream().anyMatch(metric -> metric.startsWith(name)));
    }
  }

  @Test
  void noPageNamesACommitOrATestClass() throws IOException {
    for (UserPage page : UserPage.all()) {
      // Samples may have ids, and a reader's own test.
      assertThat(page.withoutBlocks("", "java").matches(COMMIT_OR_TEST)).as(page.name()).isEmpty();
    }
  }

  private static List<String> unknownWords(UserPage page) {
    List<String> unknown = new ArrayList<>();
    for (String line : page.codeLines()) {
      for (Matcher command = COMMAND.matcher(line); command.find(); ) {
        unknownWords(command.group(1)).forEach(each -> unknown.add(page.name() + ": " + each));
      }
    }
    return unknown;
  }

  private static List<String> unknownWords(String arguments) {
    List<String> unknown = new ArrayList<>();
    CommandSpec command = FLOE.getCommandSpec();
    for (Matcher words = WORD.matcher(arguments); words.find(); ) {
      String word = words.group();
      if (!command.unmatchedArgsBindings().isEmpty()) {
        // A script or the benchmarks read these arguments.
        break;
      } else if (word.matches("--?[a-zA-Z].*")) {
        if (!command.optionsMap().containsKey(word.replaceFirst("=.*", ""))) {
          unknown.add(command.qualifiedName() + " " + word);
        }
      } else if (!command.subcommands().isEmpty() && word.matches("[a-z].*")) {
        CommandLine subcommand = command.subcommands().get(word);
        if (subcommand == null) {
          unknown.add(command.qualifiedName() + " " + word);
          break;
        }
        command = subcommand.getCommandSpec();
      }
    }
    return unknown;
  }
}
