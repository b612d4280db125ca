package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.cli.demo.DemoCommand;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.OutputClosedException;
import io.floe.cli.output.StandardOutput;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class FloeTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... args) {
    CommandLine line = Floe.commandLine();
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(err));
    return line.execute(args);
  }

  private static List<CommandLine> all(CommandLine line) {
    List<CommandLine> commands = new ArrayList<>(List.of(line));
    line.getSubcommands().values().forEach(sub -> commands.addAll(all(sub)));
    return commands;
  }

  @Test
  void showsEveryCommandInItsHelp() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString())
        .contains("start", "topic", "produce", "consume", "inspect", "bench", "demo", "test", "dev")
        .contains("Exit codes");
  }

  @Test
  void describesEveryCommandAndOptionInLinesThatFitATerminal() {
    for (CommandLine command : all(Floe.commandLine())) {
      String name = command.getCommandSpec().qualifiedName();
      assertThat(command.getCommandSpec().usageMessage().description()).as(name).isNotEmpty();
      for (CommandLine.Model.OptionSpec option : command.getCommandSpec().options()) {
        assertThat(option.description()).as(name + " " + option.longestName()).isNotEmpty();
      }
      for (String line : command.getCommandSpec().usageMessage().footer()) {
        assertThat(line.length()).as(name + ": " + line).isLessThanOrEqualTo(79);
      }
    }
  }

  /// A command's parent lists only the first element of its description.
  @Test
  void summarizesEveryCommandInWholeSentences() {
    for (CommandLine command : all(Floe.commandLine())) {
      assertThat(command.getCommandSpec().usageMessage().description())
          .as(command.getCommandSpec().qualifiedName())
          .singleElement()
          .asString()
          .endsWith(".");
    }
  }

  @Test
  void readsAListenerAsKafkaWritesIt() {
    CommandLine.ParseResult parsed =
        Floe.commandLine().parseArgs("start", "--kafka", "PLAINTEXT://[::1]:9092");

    assertThat(parsed.subcommand().matchedOptionValue("--kafka", new HostPort("default", 0)))
        .isEqualTo(new HostPort("::1", 9092));
  }

  @Test
  void refusesTwoStartsThatContradict() {
    assertThat(run("consume", "t", "--from-beginning", "--from", "latest", "-b", "no-port"))
        .isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("--from-beginning contradicts --from latest");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--group=g",
        "--from=earliest",
        "--from-beginning",
        "--partition=0",
        "--until-end",
        "--isolation-level=read_committed"
      })
  void refusesOptionsThatAShareGroupWouldIgnore(String option) {
    assertThat(run("consume", "t", "--share-group", "workers", option, "-b", "no-port"))
        .isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString())
        .contains(option.split("=", -1)[0] + " cannot be used with --share-group");
  }

  @Test
  void escapesControlCharactersInErrors() {
    run("no\033[2J\nsuch");
    run("produce", "t", "-H", "a\033\nb", "--verbose");

    assertThat(err.toString())
        .contains("'floe no\\u001b[2J\\nsuch'", "floe: --header a\\u001b\\nb:", "\tat ")
        .doesNotContain("\033");
  }

  @Test
  void refusesAnArgumentFileThatIsNotUtf8(@TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("args"), "--acks Köln", StandardCharsets.ISO_8859_1);

    assertThat(run("produce", "t", "@" + file)).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("in an @file is not valid UTF-8");
  }

  /// All but those whose help comes from elsewhere: the script, the benchmarks.
  @Test
  void showsExamplesOfEveryCommand() {
    for (CommandLine command : all(Floe.commandLine())) {
      CommandLine.Model.CommandSpec spec = command.getCommandSpec();
      if (spec.findOption("--help") != null) {
        assertThat(spec.usageMessage().footer())
            .as(spec.qualifiedName())
            .anyMatch(line -> line.startsWith("  ") && line.contains(spec.qualifiedName()));
      }
    }
  }

  @Test
  void refusesOptionsThatContradictJsonInput() {
    String produce = "produce t --bootstrap 127.0.0.1:" + FreePorts.next() + " ";
    for (String options :
        List.of(
            "--from-json --key-separator :",
            "--keep-partitions",
            "--from-json --keep-partitions --partition 0")) {
      assertThat(run((produce + options).split(" ", -1))).isEqualTo(ExitCodes.USAGE);
    }
    assertThat(err.toString())
        .containsSubsequence("name their keys", "needs --from-json", "contradicts --partition");
  }

  @Test
  void answersAWrongCommandLineWithOneSentenceAndCode2() {
    assertThat(run("topic", "creat")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString())
        .startsWith("floe: there is no command 'floe topic creat'\n")
        .contains("Did you mean: topic create");
    assertThat(run("consume", "t", "--from", "noon")).isEqualTo(ExitCodes.USAGE);
    assertThat(run("consume")).isEqualTo(ExitCodes.USAGE);
    assertThat(run()).isEqualTo(ExitCodes.USAGE);
    assertThat(run("topic")).isEqualTo(ExitCodes.USAGE);
    assertThat(run("topic", "create", "t", "--partitions", "0")).isEqualTo(ExitCodes.USAGE);
    assertThat(run("topic", "alter", "t")).isEqualTo(ExitCodes.USAGE);
    assertThat(run("topic", "alter", "t", "--replicas", "0")).isEqualTo(ExitCodes.USAGE);
    assertThat(run("produce", "t", "--acks", "2")).isEqualTo(ExitCodes.USAGE);
    assertThat(run("consume", "t", "--json", "--print", "key")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).doesNotContain("\tat ");
  }

  @Test
  void saysInOneLineThatNoNodeIsThere() {
    String nowhere = "127.0.0.1:" + FreePorts.next();

    assertThat(run("topic", "list", "--bootstrap", nowhere)).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString().lines().toList())
        .singleElement()
        .asString()
        .startsWith("floe: ")
        .contains(nowhere);
  }

  @Test
  void showsAStackTraceOnlyWhenAsked() {
    String nowhere = "127.0.0.1:" + FreePorts.next();

    run("topic", "list", "--bootstrap", nowhere, "--verbose");

    assertThat(err.toString()).contains("\tat ");
  }

  @Test
  void tellsAReaderThatWentAwayFromAFullDisk() {
    assertThat(failureOfWriting("Broken pipe")).isInstanceOf(OutputClosedException.class);
    assertThat(failureOfWriting("No space left on device"))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("No space left");
  }

  private static Throwable failureOfWriting(String message) {
    java.io.OutputStream broken =
        new java.io.OutputStream() {
          @Override
          public void write(int b) throws java.io.IOException {
            throw new java.io.IOException(message);
          }
        };
    return org.assertj.core.api.Assertions.catchThrowable(
        () -> new StandardOutput(broken).write('x'));
  }

  @Test
  void spoilsARecordOfTheDemoWithEachChangedByte() {
    byte[] record = DemoCommand.DemoRecord.bytes(3, 1234567, 100);

    assertThat(DemoCommand.DemoRecord.number(record)).isEqualTo(1234567);
    assertThat(DemoCommand.DemoRecord.isIntact(record, 3, 1234567, 100)).isTrue();
    for (int i = 0; i < record.length; i++) {
      byte[] changed = record.clone();
      changed[i] ^= 1;
      assertThat(DemoCommand.DemoRecord.isIntact(changed, 3, 1234567, 100))
          .as("byte %d", i)
          .isFalse();
    }
    assertThat(DemoCommand.DemoRecord.isIntact(null, 3, 1, 100)).isFalse();
  }
}
