package io.floe.cli.security;

import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.StandardOutput;
import io.floe.security.setup.ClusterDirectory;
import io.floe.security.setup.ClusterDirectory.Terms;
import io.floe.security.setup.ClusterSecrets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe security …`, which writes files and talks to no node.
@Command(
    name = "security",
    description = "Create the certificates, keys and settings of a secured cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SecurityCommand.Init.class,
      SecurityCommand.AddNode.class,
      SecurityCommand.AddClient.class,
      SecurityCommand.Renew.class,
    },
    footer = {
      "",
      "Examples:",
      "  floe security init --nodes floe-1,floe-2,floe-3 --out secrets",
      "",
      "For a single node, 'floe start --secure' is enough.",
    })
public final class SecurityCommand {
  @Mixin HelpOption help = new HelpOption();

  /// `--days`.
  static final class Lifetime {
    private static final int DAYS_MAX = 3650;

    @Option(
        names = "--days",
        paramLabel = "N",
        description = "How long certificates are valid (default: ${DEFAULT-VALUE}).")
    int days = ClusterSecrets.LIFETIME_DAYS;

    Instant expiry() {
      if (days < 1 || days > DAYS_MAX) {
        throw CommandFailure.usage("--days " + days + ": must be between 1 and " + DAYS_MAX);
      }
      return Instant.now().plus(Duration.ofDays(days));
    }
  }

  /// The options for the certificates of nodes.
  static final class NodeTerms {
    @Option(
        names = "--alt-names",
        split = ",",
        paramLabel = "HOST",
        description = "More names or IP addresses for the certificates, such as a load balancer's.")
    List<String> altNames = new ArrayList<>();

    @Mixin Lifetime lifetime = new Lifetime();

    Terms get() {
      return new Terms(stripped(altNames), lifetime.expiry());
    }
  }

  /// `--dir`.
  static final class Existing {
    @Option(
        names = "--dir",
        required = true,
        paramLabel = "DIR",
        description = "The directory that 'floe security init' wrote.")
    Path directory = Path.of("");

    ClusterDirectory get() {
      return new ClusterDirectory(directory);
    }
  }

  private static List<String> stripped(List<String> names) {
    return names.stream().map(String::strip).toList();
  }

  private static void print(String text) {
    try (StandardOutput out = StandardOutput.open()) {
      text.lines().forEach(out::line);
    }
  }

  /// A path as a shell takes it.
  private static String quoted(Path path) {
    String text = path.toString();
    return text.matches("[\\w./:@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  @Command(
      name = "init",
      description = "Write all that a secured cluster and its first administrator need.",
      sortOptions = false,
      footer = {
        "",
        "Examples:",
        "  floe security init --nodes floe-1,floe-2,floe-3 --out secrets",
        "  floe security init --kubernetes floe.logs.svc.cluster.local --out secrets",
        "",
        "DIR/nodes has a directory for each node, with its floe.conf. DIR/clients has",
        "the profiles of the user admin, whose password is random. DIR/authority has",
        "the keys of the CAs, which no node needs. Nothing is overwritten.",
      })
  static final class Init implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Option(
        names = "--nodes",
        split = ",",
        paramLabel = "HOST",
        description = "The host names or IP addresses of nodes 1, 2, 3 and so on.")
    List<String> nodes = new ArrayList<>();

    @Option(
        names = "--kubernetes",
        paramLabel = "SERVICE",
        description = "Instead of --nodes: the full DNS name of the Helm chart's Service.")
    @Nullable String service;

    @Option(
        names = "--out",
        required = true,
        paramLabel = "DIR",
        description = "A new or empty directory.")
    Path out = Path.of("");

    @Mixin NodeTerms terms = new NodeTerms();

    @Override
    public void run() {
      if (nodes.isEmpty() == (service == null)) {
        throw CommandFailure.usage("give either --nodes or --kubernetes");
      }
      if (out.toString().isEmpty()) {
        throw CommandFailure.usage("--out: the name is empty");
      }
      ClusterDirectory directory = new ClusterDirectory(out);
      String name = service;
      if (name == null) {
        List<String> hosts = stripped(nodes);
        SetupFailures.run(() -> directory.create(hosts, terms.get()));
        print(
            "Wrote %s. Next:\n1. Copy each node's directory to its machine, and start it there:"
                .formatted(out));
        for (String host : hosts) {
          Path config = directory.node(host).resolve(ClusterDirectory.CONFIG_FILE);
          print("     floe start --config %s".formatted(quoted(config)));
        }
      } else {
        Path secret = SetupFailures.get(() -> directory.createForKubernetes(name, terms.get()));
        print(
            """
            Wrote %s. Next:
            1. Create the Secret, and install the chart with --set security.secret=floe-security:
                 kubectl --namespace %s create secret generic floe-security --from-file=%s"""
                .formatted(out, name.split("\\.", 3)[1], quoted(secret)));
      }
      print(
          """
          2. Connect as the administrator:
               floe cluster status --profile %s
          3. Keep %s in a safe place, away from the nodes. It issues certificates."""
              .formatted(quoted(directory.adminProfile()), directory.authority()));
    }
  }

  @Command(
      name = "add-node",
      description = "Write the directory of a node that will join the cluster.",
      sortOptions = false,
      footer = {"", "Examples:", "  floe security add-node floe-4 --node-id 4 --dir secrets"})
  static final class AddNode implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Parameters(paramLabel = "HOST", description = "Its host name or IP address.")
    String host = "";

    @Option(
        names = "--node-id",
        required = true,
        paramLabel = "N",
        description = "An id that no node of the cluster has.")
    int id;

    @Mixin Existing directory = new Existing();

    @Mixin NodeTerms terms = new NodeTerms();

    @Override
    public void run() {
      SetupFailures.run(() -> directory.get().addNode(id, host, terms.get()));
      Path node = directory.get().node(host);
      print(
          "Wrote %s. Copy it to its machine, and start it there:\n  floe start --config %s"
              .formatted(node, quoted(node.resolve(ClusterDirectory.CONFIG_FILE))));
    }
  }

  @Command(
      name = "add-client",
      description = "Issue a certificate with which a client logs in.",
      sortOptions = false,
      footer = {
        "",
        "Examples:",
        "  floe security add-client billing --dir secrets",
        "  floe security add-client billing --dir data/security --days 90",
        "",
        "It writes client.pem, client.key, ca.pem and the profile client.properties",
        "into DIR/clients/NAME. By default the client's principal is User:CN=NAME.",
      })
  static final class AddClient implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Parameters(paramLabel = "NAME", description = "The certificate's common name.")
    String name = "";

    @Mixin Existing directory = new Existing();

    @Mixin Lifetime lifetime = new Lifetime();

    @Override
    public void run() {
      Path written = SetupFailures.get(() -> directory.get().addClient(name, lifetime.expiry()));
      print(
          "Wrote %s. Grant it rights with: floe acl allow --user CN=%s ..."
              .formatted(written, name));
    }
  }

  @Command(
      name = "renew",
      description = "Replace the certificates of nodes with new ones for the same keys.",
      sortOptions = false,
      footer = {
        "",
        "Examples:",
        "  floe security renew floe-1 floe-2 floe-3 --dir secrets",
        "  floe security renew floe-1 --dir secrets --alt-names kafka.example.com",
        "",
        "It prints the files to copy to the nodes, which reload them while they run.",
      })
  static final class Renew implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Parameters(arity = "1..*", paramLabel = "HOST", description = "Directories in DIR/nodes.")
    List<String> hosts = new ArrayList<>();

    @Mixin Existing directory = new Existing();

    @Mixin NodeTerms terms = new NodeTerms();

    @Override
    public void run() {
      SetupFailures.get(() -> directory.get().renew(hosts, terms.get()))
          .forEach(file -> print(file.toString()));
    }
  }
}
