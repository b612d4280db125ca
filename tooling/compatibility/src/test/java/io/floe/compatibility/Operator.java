package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Runs `floe` commands and notes their exit codes and JSON fields, one fact a line.
final class Operator implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final SortedSet<String> facts = new TreeSet<>();
  private final CommandShell shell;
  private final List<String> connection = new ArrayList<>();

  /// @param options for every command that runs against the cluster
  Operator(String bootstrap, String... options) throws IOException {
    connection.addAll(List.of("--bootstrap", bootstrap));
    connection.addAll(List.of(options));
    this.shell = new CommandShell();
  }

  SortedSet<String> facts() {
    return facts;
  }

  /// Runs a command against the cluster and returns the JSON objects that it printed.
  List<JsonNode> run(String command, String... unlisted) throws Exception {
    return note(command, shell.run(connected(command, unlisted)));
  }

  /// @param unlisted arguments that differ from run to run, and so are no part of a fact
  List<JsonNode> runLocal(String command, String... unlisted) throws Exception {
    return note(command, shell.run(arguments(command, unlisted)));
  }

  /// Runs a command with `--json` without noting anything, for polling.
  List<JsonNode> peek(String command, String... more) throws Exception {
    return parse(shell.run(arguments(command, more)));
  }

  /// Like [#peek], against the cluster.
  List<JsonNode> peekCluster(String command) throws Exception {
    return parse(shell.run(connected(command)));
  }

  /// Runs a command against the cluster, and notes all that it prints.
  void noteOutput(String command) throws Exception {
    CommandShell.Result result = shell.run(connected(command));
    note(command, result);
    facts.add("floe " + command + " prints " + result.output());
  }

  /// Runs a command against the cluster in a process of its own.
  void pipeInto(String command, String input) throws Exception {
    try (FloeProcess process = FloeProcess.floe(connected(command))) {
      process.input().append(input).close();
      noteProcess(command, process);
    }
  }

  /// Runs a command against the cluster in a process whose output nobody reads.
  void runWithClosedOutput(String command) throws Exception {
    try (FloeProcess process = FloeProcess.floe(connected(command))) {
      process.closeOutput();
      facts.add("floe " + command + " exits with " + process.awaitExit() + " on a closed pipe");
    }
  }

  void noteProcess(String command, FloeProcess process) throws Exception {
    List<String> output = process.readLines();
    note(command, new CommandShell.Result(process.awaitExit(), output));
  }

  private List<JsonNode> note(String command, CommandShell.Result result) throws IOException {
    facts.add("floe " + command + " exits with " + result.exitCode());
    if (!command.contains("--json")) {
      return List.of();
    }
    String name = "floe " + command.substring(0, command.indexOf(" -")) + " --json";
    List<JsonNode> objects = parse(result);
    for (JsonNode object : objects) {
      // The lines of `inspect` are of several kinds.
      String kind = command.startsWith("inspect") ? " type=" + object.path("type").asText() : "";
      facts.addAll(JsonFields.of(name + kind, object));
    }
    return objects;
  }

  private static List<JsonNode> parse(CommandShell.Result result) throws IOException {
    List<JsonNode> objects = new ArrayList<>();
    for (String line : result.output()) {
      objects.add(JSON.readTree(line));
    }
    return objects;
  }

  private List<String> connected(String command, String... more) {
    List<String> arguments = arguments(command, more);
    arguments.addAll(connection);
    return arguments;
  }

  static List<String> arguments(String command, String... more) {
    List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
    arguments.addAll(List.of(more));
    return arguments;
  }

  @Override
  public void close() throws IOException {
    shell.close();
  }
}
