package io.floe.cli.config;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.Config;
import io.floe.actors.node.HostPort;
import io.floe.cli.output.StandardOutput;
import io.floe.server.ServerSettings;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import picocli.CommandLine;

/// `floe config check` in this process, with an environment and properties of its own.
final class ConfigCheck {
  final Map<String, String> environment = new HashMap<>();
  final Properties properties = new Properties();
  final List<String> warnings = new ArrayList<>();

  private static ConfigCommand.Check parse(String... arguments) {
    ConfigCommand.Check command = new ConfigCommand.Check();
    new CommandLine(command)
        .registerConverter(HostPort.class, HostPort::parse)
        .parseArgs(arguments);
    return command;
  }

  private NodeConfiguration load(ConfigCommand.Check command) {
    return ConfigurationLoader.load(command.node, environment, properties, warnings::add, _ -> {});
  }

  ServerSettings server(String... arguments) {
    return load(parse(arguments)).server();
  }

  Config config(String... arguments) {
    return server(arguments).config();
  }

  List<String> mistakes(String... arguments) {
    InvalidConfigurationException thrown =
        catchThrowableOfType(InvalidConfigurationException.class, () -> server(arguments));
    return Objects.requireNonNull(thrown, "the configuration was accepted").mistakes();
  }

  /// The lines of standard output, with single spaces.
  List<String> output(String... arguments) {
    ConfigCommand.Check command = parse(arguments);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    command.print(load(command), new StandardOutput(out));
    return out.toString(StandardCharsets.UTF_8).replaceAll(" +", " ").lines().toList();
  }
}
