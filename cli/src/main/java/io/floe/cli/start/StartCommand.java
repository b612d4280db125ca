package io.floe.cli.start;

import io.floe.actors.node.NodeRejoinException;
import io.floe.actors.node.NodeStartException;
import io.floe.api.admin.Loggers;
import io.floe.api.spi.ListenException;
import io.floe.cli.config.NodeConfiguration;
import io.floe.cli.config.NodeOptions;
import io.floe.cli.logging.NodeLogging;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.OutputClosedException;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.http.HttpServer;
import io.floe.http.HttpSettings;
import io.floe.http.diagnostics.Diagnostics;
import io.floe.server.ServerSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe start`: a node in this process, until a signal ends it.
@Command(
    name = "start",
    description =
        "Start a node. It prints one READY line when it accepts clients and counts as a member of its cluster.",
    sortOptions = false,
    footer = {
      "",
      "Examples:",
      "  floe start",
      "  floe start --secure",
      "  floe start --config /etc/floe/floe.conf",
      "  floe start --data-dir /var/lib/floe --kafka 0.0.0.0:9092",
      "  floe start --http 127.0.0.1:8080",
      "  floe start --native 0.0.0.0:9094",
      "  floe start --kafka 127.0.0.1:0 --set floe.store.io=file_channel",
      "  floe start --log-format json",
      "  floe start --walrus 127.0.0.1:9091",
      "",
      "Precedence: options, --set, FLOE_SET_... variables, the file, defaults.",
      "'floe config check' shows the result. A mistake in it gives exit code 2.",
      "",
      "The READY line on standard output holds a JSON object: nodeId, kafka, cluster,",
      "data, dataDir, io (io_uring or file_channel), native, http and httpUrl unless",
      "they are off, and walrus where that is on. These are bound addresses;",
      "listeners, advertisedListeners, advertisedCluster, advertisedData and",
      "advertisedNative add the named and advertised ones. Logs go to standard error.",
      "SIGTERM and Ctrl-C stop the node cleanly with exit code 0, or 1 when that took",
      "more than 9 s. A failed disk, a failed start or another fatal error ends it",
      "with 1, and a full heap with 3.",
    })
public final class StartCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);

  @Mixin HelpOption help = new HelpOption();

  @Mixin NodeOptions options = new NodeOptions();

  @Option(
      names = "--secure",
      description =
          "Secure a single node: create certificates, the user admin and its profiles in the data"
              + " directory, once. Later starts stay secured.")
  boolean isSecure;

  private static final Duration START_PAUSE = Duration.ofSeconds(5);

  /// READY waits so long for the other nodes; clients are served before it. A lost node keeps new
  /// ones out until it is given up, which takes some 10 s.
  private static final Duration MEMBERSHIP_TIMEOUT = Duration.ofSeconds(15);

  /// How long a stop may take before it is cut short.
  private static final Duration STOP_LIMIT = Duration.ofSeconds(9);

  @Override
  public Integer call() throws InterruptedException {
    NameLookups.shortenCache();
    List<String> warnings = new ArrayList<>();
    NodeConfiguration configuration =
        options.load(warnings, settings -> SecureStart.prepare(settings, isSecure));
    if (isSecure) {
      SecureStart.requireInForce(configuration.server());
    }
    boolean isJson = configuration.log().isJson();
    NodeLogging logging =
        NodeLogging.install(
            configuration.log(), configuration.server().nodeId(), configuration.secrets()::redact);
    warnings.forEach(isJson ? logging::warn : Terminal.standardError()::warn);
    try {
      return run(configuration, logging);
    } catch (RuntimeException e) {
      // The reason for the end comes after the counts of repeats.
      logging.flush();
      if (!isJson || e instanceof OutputClosedException) {
        throw e;
      }
      boolean isExpected = e instanceof CommandFailure;
      logging.fatal(isExpected ? String.valueOf(e.getMessage()) : "unexpected error", e);
      return e instanceof CommandFailure failure ? failure.exitCode() : ExitCodes.FAILURE;
    }
  }

  private int run(NodeConfiguration configuration, NodeLogging logging)
      throws InterruptedException {
    ServerSettings settings = fitToMemory(configuration.server());
    HttpServer http = startHttp(settings, new ProcessDiagnostics(configuration, logging));
    ProcessEnd end = ProcessEnd.install(http, STOP_LIMIT, logging);
    try {
      RunningNode node = start(settings, logging.levels());
      logging.setNodeId(node.ready().nodeId());
      end.owns(node);
      reportFileSystems(node, settings);
      http.attach(node.api(), node.node()::isMember);
      SecureStart.finish(configuration, node);
      node.awaitMembership(MEMBERSHIP_TIMEOUT);
      try (StandardOutput out = StandardOutput.open()) {
        out.line(
            node.ready().withHttp(Objects.toString(http.address(), null), http.url()).format());
      }
      int code = awaitEnd(node, http, end, logging.levels());
      end.expectExit(code != ExitCodes.OK);
      return code;
    } catch (RuntimeException e) {
      end.expectExit(true);
      throw e;
    }
  }

  private static void reportFileSystems(RunningNode node, ServerSettings settings) {
    node.node().log().findings().register(FileSystemFindings.examine(settings));
  }

  private static ServerSettings fitToMemory(ServerSettings settings) {
    try {
      return settings.fittedToMemory();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  static HttpServer startHttp(ServerSettings settings, Diagnostics diagnostics) {
    try {
      return HttpServer.start(HttpSettings.of(settings.config()), diagnostics);
    } catch (ListenException e) {
      throw RunningNode.cannotListen(e);
    }
  }

  ServerSettings settings() {
    return options.load().server();
  }

  /// A node that the cluster removed, after a long pause say, comes back in the same process, on
  /// the same ports.
  private int awaitEnd(RunningNode first, HttpServer http, ProcessEnd end, Loggers loggers)
      throws InterruptedException {
    RunningNode node = first;
    while (true) {
      try {
        return node.awaitEnd();
      } catch (NodeRejoinException removed) {
        if (end.isStopping()) {
          // Nodes that stop together may remove each other.
          return ExitCodes.OK;
        }
        LOG.warn("{}: it starts again", removed.getMessage());
        http.detach();
        node.close();
        ServerSettings settings = first.restartSettings();
        node = start(settings, loggers);
        end.owns(node);
        reportFileSystems(node, settings);
        http.attach(node.api(), node.node()::isMember);
        LOG.info("the node is back");
      }
    }
  }

  /// Retries for as long as the cluster cannot be reached or has removed the node: a node with a
  /// wiped disk may wait for an operator, and a first seed for the other seeds.
  private static RunningNode start(ServerSettings settings, Loggers loggers)
      throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      NameLookups.awaitOwnNames(settings);
      try {
        return RunningNode.start(settings, loggers);
      } catch (CommandFailure failure) {
        if (!(failure.getCause() instanceof NodeStartException cause
            && (cause.isTimeout() || cause.isRemoval()))) {
          throw failure;
        }
        LOG.warn("{} (attempt {}): it starts again", failure.getMessage(), attempt);
        Thread.sleep(START_PAUSE);
      }
    }
  }
}
