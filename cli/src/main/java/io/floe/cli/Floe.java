package io.floe.cli;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.RemoteException;
import io.floe.cli.cluster.ClusterCommand;
import io.floe.cli.cluster.DoctorCommand;
import io.floe.cli.config.ConfigCommand;
import io.floe.cli.debug.DebugCommand;
import io.floe.cli.demo.DemoCommand;
import io.floe.cli.group.GroupCommand;
import io.floe.cli.inspect.InspectCommand;
import io.floe.cli.mirror.MirrorCommand;
import io.floe.cli.options.ConsumeFrom;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ControlCharacters;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.OutputClosedException;
import io.floe.cli.output.Terminal;
import io.floe.cli.perf.PerfCommand;
import io.floe.cli.process.FatalErrors;
import io.floe.cli.process.NodeProcessException;
import io.floe.cli.records.ConsumeCommand;
import io.floe.cli.records.GetCommand;
import io.floe.cli.records.ProduceCommand;
import io.floe.cli.recovery.MetadataCommands;
import io.floe.cli.schedule.ScheduleCommand;
import io.floe.cli.schema.SchemaCommand;
import io.floe.cli.security.AclCommand;
import io.floe.cli.security.QuotaCommand;
import io.floe.cli.security.SecurityCommand;
import io.floe.cli.security.UserCommand;
import io.floe.cli.segment.SegmentCommand;
import io.floe.cli.start.StartCommand;
import io.floe.cli.table.TableCommand;
import io.floe.cli.tiering.TieringCommand;
import io.floe.cli.topic.TopicCommand;
import io.floe.cli.transaction.TransactionCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `floe` command. `./floe` starts it with the right JVM and class path.
@Command(
    name = "floe",
    versionProvider = Floe.Version.class,
    description =
        "A distributed log streaming engine: durable topics for Kafka clients, Pekko Streams and"
            + " the shell.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      StartCommand.class,
      ConfigCommand.class,
      TopicCommand.class,
      ClusterCommand.class,
      MetadataCommands.class,
      DoctorCommand.class,
      DebugCommand.class,
      SegmentCommand.class,
      TieringCommand.class,
      SchemaCommand.class,
      MirrorCommand.class,
      TableCommand.class,
      ScheduleCommand.class,
      GroupCommand.class,
      TransactionCommand.class,
      SecurityCommand.class,
      UserCommand.class,
      AclCommand.class,
      QuotaCommand.class,
      ProduceCommand.class,
      ConsumeCommand.class,
      GetCommand.class,
      PerfCommand.class,
      InspectCommand.class,
      CompletionCommand.class,
      DemoCommand.class,
      BenchCommand.class,
      ScriptCommands.Dist.class,
      ScriptCommands.Test.class,
      ScriptCommands.Dev.class,
    },
    footer = {
      "",
      "A first minute:",
      "  floe start                                 # in one terminal",
      "  floe topic create greetings --partitions 3 # in another",
      "  echo 'hello' | floe produce greetings",
      "  floe consume greetings --until-end",
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong command line or configuration, 3 the heap",
      "is full, 141 the reader of the output has closed it.",
    })
public final class Floe implements Runnable {
  @Spec @Nullable CommandSpec spec;

  @Mixin HelpOption help = new HelpOption();

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Show the version.")
  boolean isVersionWanted;

  @Option(
      names = "--verbose",
      scope = CommandLine.ScopeType.INHERIT,
      description = "Show log lines of the client, and stack traces of errors.")
  boolean isVerbose;

  public static void main(String[] args) {
    // Read by logback.xml, before the first logger exists. A tool is silent but for its errors.
    List<String> words = List.of(args);
    String called = words.stream().filter(word -> !word.startsWith("-")).findFirst().orElse("");
    if (!called.equals("start")) {
      System.setProperty("floe.tool-log-level", words.contains("--verbose") ? "INFO" : "OFF");
    }
    FatalErrors.install(Floe::reportUncaught, Floe::reportUncaught);
    try {
      System.exit(execute(Arguments.restore(args)));
    } catch (CommandFailure failure) {
      Terminal.standardError().note(String.valueOf(failure.getMessage()));
      System.exit(failure.exitCode());
    }
  }

  private static void reportUncaught(Thread thread, Throwable thrown) {
    PrintWriter err = new PrintWriter(System.err, true, System.err.charset());
    say(err, "unexpected error in thread " + thread.getName());
    printTrace(err, thrown);
  }

  static int execute(String... args) {
    CommandLine line = commandLine();
    int code = line.execute(args);
    line.getOut().flush();
    line.getErr().flush();
    return code;
  }

  public static CommandLine commandLine() {
    // Picocli's warning about an unbalanced quote repeats the argument, which may be a secret.
    CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
    CommandLine line = new CommandLine(new Floe());
    ScriptCommands.hideInArchive(line);
    line.registerConverter(HostPort.class, Floe::hostPort);
    line.registerConverter(ConsumeFrom.class, ConsumeFrom::parseOption);
    line.registerConverter(Path.class, Floe::path);
    line.setExecutionStrategy(Floe::runChecked);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setUsageHelpAutoWidth(true);
    line.setParameterExceptionHandler(Floe::reportUsage);
    line.setExecutionExceptionHandler(Floe::reportFailure);
    return line;
  }

  @Override
  public void run() {
    throw new ParameterException(spec().commandLine(), "no command given");
  }

  private CommandSpec spec() {
    if (spec == null) {
      throw new IllegalStateException("not run by picocli");
    }
    return spec;
  }

  private static HostPort hostPort(String text) {
    try {
      // The form of Kafka's `listeners` setting.
      return HostPort.parse(text.replaceFirst("(?i)^\\s*PLAINTEXT://", ""));
    } catch (IllegalArgumentException e) {
      throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  private static Path path(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new CommandLine.TypeConversionException(
          "'" + text + "' cannot be a file name in this locale; set LC_ALL=C.UTF-8");
    }
  }

  private static int runChecked(CommandLine.ParseResult parsed) {
    try {
      Arguments.requireDecoded(parsed.originalArgs(), parsed.expandedArgs());
    } catch (CommandFailure failure) {
      throw new ParameterException(parsed.commandSpec().commandLine(), failure.getMessage());
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static int reportUsage(ParameterException e, String[] args) {
    CommandLine line = e.getCommandLine();
    PrintWriter err = line.getErr();
    boolean isCommandWanted = !line.getSubcommands().isEmpty();
    if (e instanceof CommandLine.UnmatchedArgumentException unmatched
        && isCommandWanted
        && !unmatched.getUnmatched().getFirst().startsWith("-")) {
      say(
          err,
          "there is no command '"
              + line.getCommandSpec().qualifiedName()
              + " "
              + unmatched.getUnmatched().getFirst()
              + "'");
    } else {
      say(err, firstLower(String.valueOf(e.getMessage())));
    }
    String first =
        e instanceof CommandLine.UnmatchedArgumentException unmatched
            ? unmatched.getUnmatched().getFirst()
            : "";
    if (isCommandWanted
        && line.getParent() != null
        && line.getCommandSpec().root().subcommands().containsKey(first)) {
      err.println("Did you mean: floe " + first + "?");
    } else {
      CommandLine.UnmatchedArgumentException.printSuggestions(e, err);
    }
    err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
    return ExitCodes.USAGE;
  }

  private static int reportFailure(
      Exception e, CommandLine line, CommandLine.ParseResult parseResult) {
    PrintWriter err = line.getErr();
    boolean isVerbose = parseResult.expandedArgs().contains("--verbose");
    int code = ExitCodes.FAILURE;
    switch (e) {
      case OutputClosedException closed -> {
        return ExitCodes.OUTPUT_CLOSED;
      }
      case CommandFailure failure -> {
        code = failure.exitCode();
        String message = String.valueOf(failure.getMessage());
        if (failure.getCause() instanceof NodeProcessException) {
          // The message ends with lines from the log of the node.
          say(err, message.lines().findFirst().orElse(""));
          printEscaped(err, message.lines().skip(1));
        } else {
          say(err, message);
        }
      }
      case RemoteException remote -> {
        code = remote.kind() == RemoteException.Kind.INVALID ? ExitCodes.USAGE : ExitCodes.FAILURE;
        say(err, String.valueOf(remote.getMessage()));
      }
      default -> {
        say(err, "unexpected error: " + e);
        if (!isVerbose) {
          err.println("      run it again with --verbose to see where");
        }
      }
    }
    if (isVerbose) {
      printTrace(err, e);
    }
    return code;
  }

  private static void printTrace(PrintWriter err, Throwable thrown) {
    StringWriter trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    printEscaped(err, trace.toString().lines());
  }

  private static void say(PrintWriter err, String message) {
    err.println(Ansi.AUTO.string("@|bold floe:|@ ") + ControlCharacters.escape(message));
  }

  /// Keeps the tabs that indent a stack trace.
  private static void printEscaped(PrintWriter err, Stream<String> lines) {
    lines.forEach(
        line -> {
          String text = line.replaceFirst("^\t+", "");
          err.println("\t".repeat(line.length() - text.length()) + ControlCharacters.escape(text));
        });
  }

  private static String firstLower(String text) {
    // "Unknown option" begins a sentence; after "floe: " it does not. Options stay as they are.
    return text.length() > 1 && Character.isLowerCase(text.charAt(1))
        ? Character.toLowerCase(text.charAt(0)) + text.substring(1)
        : text;
  }

  /// The version of the jar.
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Floe.class.getPackage().getImplementationVersion();
      return new String[] {
        "floe " + (version == null ? "(not packaged)" : version),
        "Java "
            + Runtime.version()
            + ", "
            + System.getProperty("os.name")
            + " "
            + System.getProperty("os.arch")
      };
    }
  }
}
