package io.floe.cli.config;

import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.node.HostPort;
import io.floe.cli.config.Setting.Source;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.http.HttpSettings;
import io.floe.server.ServerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that configure a node. Each is another way to set a key, so none has a default here.
public final class NodeOptions {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A configuration file in HOCON (default: $FLOE_CONFIG, or none).")
  @Nullable Path file;

  @Option(
      names = {"-d", "--data-dir"},
      paramLabel = "DIR",
      description = "The data directory (default: floe.node.data-dir, $FLOE_DATA_DIR or ./data).")
  @Nullable Path dataDir;

  @Option(
      names = "--node-id",
      paramLabel = "N",
      description =
          "Id of a new node; required with --seeds (default: floe.node.id, the id in the data"
              + " directory, or 1).")
  @Nullable Integer nodeId;

  @Option(
      names = "--kafka",
      paramLabel = "HOST:PORT",
      description =
          "The Kafka listener; port 0 picks a free port (default:"
              + " floe.gateway.listen-host and listen-port, which are 127.0.0.1:9092).")
  @Nullable HostPort kafka;

  @Option(
      names = "--walrus",
      paramLabel = "HOST:PORT",
      description = "The Walrus listener (default: floe.walrus.listen, which is off).")
  @Nullable HostPort walrus;

  @Option(
      names = "--native",
      paramLabel = "HOST:PORT",
      description =
          "The native listener, for Pekko Streams clients and for streams inside other"
              + " nodes, or 'off' (default: floe.native.listen, or a free port on the host of"
              + " --cluster).")
  @Nullable String nativeClients;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description =
          "The HTTP listener, for the console, the admin API, metrics and probes, or 'off'"
              + " (default: floe.http.listen, or 127.0.0.1:9640, or a free port if that is taken).")
  @Nullable String http;

  @Option(
      names = "--cluster",
      paramLabel = "HOST:PORT",
      description =
          "The Pekko Cluster address, for membership and metadata (default:"
              + " floe.cluster.listen, which is 127.0.0.1:25520).")
  @Nullable HostPort cluster;

  @Option(
      names = "--data",
      paramLabel = "HOST:PORT",
      description =
          "The UDP address for replication (default: floe.replication.listen, or a free port on"
              + " the host of --cluster).")
  @Nullable HostPort data;

  @Option(
      names = "--seeds",
      paramLabel = "HOST:PORT[,HOST:PORT...]",
      description =
          "The --cluster addresses of the cluster's first nodes, in the same order on"
              + " every node (default: floe.cluster.seeds, or none for a single-node cluster).")
  List<String> seedLists = new ArrayList<>();

  @Option(
      names = "--rack",
      paramLabel = "NAME",
      description =
          "Failure domain of the node; replicas are spread over racks (default: floe.node.rack).")
  @Nullable String rack;

  @Option(
      names = "--found-cluster",
      description =
          "Found a new cluster even if some seeds are unreachable. Use it only if no seed"
              + " belongs to a cluster yet.")
  boolean foundCluster;

  @Option(
      names = "--reset-admin-password",
      description =
          "Set the first user's password to the one in floe.security.first-user.password-file,"
              + " if it is lost.")
  boolean resetsPassword;

  @Option(
      names = "--log-format",
      paramLabel = "text|json",
      description = "The format of standard error (default: floe.log.format, which is text).")
  @Nullable String logFormat;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Override a setting (docs/reference/configuration.md); may be repeated.")
  Map<String, String> overrides = new LinkedHashMap<>();

  /// Reads these options and the other sources of this process, and prints the warnings.
  ///
  /// @throws CommandFailure with the last mistake, after printing all others
  public NodeConfiguration load() {
    List<String> warnings = new ArrayList<>();
    NodeConfiguration configuration = load(warnings, _ -> {}, false);
    warnings.forEach(Terminal.standardError()::warn);
    return configuration;
  }

  /// Like [#load()], for a start. If there is no mistake it leaves the warnings to the caller.
  ///
  /// A certificate that is not valid yet is a failure and not a wrong configuration, so that a
  /// supervisor tries again: the clock may be behind at boot.
  ///
  /// @param beforeSecurity gets the settings without those of `floe start --secure`, whose files it
  ///   may write
  public NodeConfiguration load(List<String> warnings, Consumer<ServerSettings> beforeSecurity) {
    return load(warnings, beforeSecurity, true);
  }

  private NodeConfiguration load(
      List<String> warnings, Consumer<ServerSettings> beforeSecurity, boolean isStart) {
    try {
      return ConfigurationLoader.load(
          this, System.getenv(), System.getProperties(), warnings::add, beforeSecurity);
    } catch (InvalidConfigurationException e) {
      Terminal terminal = Terminal.standardError();
      warnings.forEach(terminal::warn);
      List<String> mistakes = e.mistakes();
      mistakes.subList(0, mistakes.size() - 1).forEach(terminal::note);
      throw isStart && mistakes.stream().allMatch(each -> each.contains(" is not valid before "))
          ? new CommandFailure(mistakes.getLast())
          : CommandFailure.usage(mistakes.getLast());
    }
  }

  /// As if only `--config` and `--data-dir` had been given.
  public static NodeOptions ofFile(Path file, @Nullable Path dataDir) {
    NodeOptions options = new NodeOptions();
    options.file = file;
    options.dataDir = dataDir;
    return options;
  }

  /// The keys that the options other than `--config` and `--set` stand for.
  List<Setting> settings() {
    List<Setting> all = new ArrayList<>();
    add(
        all,
        "--data-dir",
        StartSettings.DATA_DIR,
        dataDir == null ? null : dataDir.toAbsolutePath());
    add(all, "--node-id", StartSettings.NODE_ID, nodeId);
    if (kafka != null) {
      add(all, "--kafka", StartSettings.KAFKA_HOST, kafka.host());
      add(all, "--kafka", StartSettings.KAFKA_PORT, kafka.port());
    }
    add(all, "--walrus", StartSettings.WALRUS, walrus);
    add(all, "--native", StartSettings.NATIVE, nativeClients);
    add(all, "--http", HttpSettings.LISTEN, http);
    add(all, "--cluster", StartSettings.CLUSTER, cluster);
    add(all, "--data", StartSettings.DATA, data);
    if (!seedLists.isEmpty()) {
      // As a list, so that a blank one is a mistake and not a single-node cluster.
      all.add(
          new Setting(
              StartSettings.SEEDS,
              ConfigValueFactory.fromIterable(seedLists),
              Source.OPTION,
              "--seeds"));
    }
    add(all, "--log-format", LogKeys.FORMAT, logFormat);
    add(all, "--rack", "floe.node.rack", rack);
    add(all, "--found-cluster", StartSettings.FOUND, foundCluster ? "true" : null);
    add(
        all,
        "--reset-admin-password",
        StartSettings.RESET_PASSWORD,
        resetsPassword ? "true" : null);
    return all;
  }

  private static void add(List<Setting> all, String option, String key, @Nullable Object value) {
    if (value != null) {
      all.add(
          new Setting(key, ConfigValueFactory.fromAnyRef(value.toString()), Source.OPTION, option));
    }
  }
}
