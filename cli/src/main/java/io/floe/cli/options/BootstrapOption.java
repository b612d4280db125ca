package io.floe.cli.options;

import picocli.CommandLine.Option;

/// Which node a client command talks to.
public final class BootstrapOption {
  @Option(
      names = {"-b", "--bootstrap", "--bootstrap-server"},
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:9092",
      description =
          "Comma-separated Kafka listeners; one reachable node is enough (default:"
              + " ${DEFAULT-VALUE}).")
  String bootstrap = "127.0.0.1:9092";

  public String address() {
    return bootstrap;
  }
}
