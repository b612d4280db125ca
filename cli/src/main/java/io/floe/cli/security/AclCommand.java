package io.floe.cli.security;

import io.floe.adminclient.ClusterConnection;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.model.security.Acl;
import io.floe.model.security.Permission;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe acl …`. Each command prints the ACLs that it added, removed or found.
@Command(
    name = "acl",
    description = "Allow or deny users access to topics, groups and the cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      AclCommand.Allow.class,
      AclCommand.Deny.class,
      AclCommand.Remove.class,
      AclCommand.ListAcls.class,
    },
    footer = {
      "",
      "Examples:",
      "  floe acl allow --user alice --operation read --topic orders",
      "  floe acl list",
      "",
      "What no ACL allows is denied, and a denial wins over an allowance.",
    })
public final class AclCommand {
  @Mixin HelpOption help = new HelpOption();

  /// What all subcommands share.
  abstract static class Subcommand implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin AclOptions options = new AclOptions();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object per ACL.")
    boolean isJson;

    void add(Permission permission) {
      List<Acl> acls = options.acls(permission, true);
      try (ClusterConnection cluster = node.connect()) {
        cluster.acls().add(acls);
      }
      print(acls);
    }

    void print(List<Acl> acls) {
      try (StandardOutput out = StandardOutput.open()) {
        if (isJson) {
          acls.forEach(acl -> json(out, acl));
          return;
        }
        TextTable table =
            new TextTable(
                "permission", "principal", "operation", "resource", "pattern", "name", "host");
        for (Acl acl : acls) {
          table.row(
              AclOptions.word(acl.permission()),
              acl.principal(),
              AclOptions.word(acl.operation()),
              AclOptions.word(acl.resourceType()),
              AclOptions.word(acl.patternType()),
              acl.name(),
              acl.host());
        }
        table.lines().forEach(out::line);
      }
    }

    private static void json(StandardOutput out, Acl acl) {
      Json.line(
          out,
          json -> {
            json.writeStringField("permission", acl.permission().name());
            json.writeStringField("principal", acl.principal());
            json.writeStringField("operation", acl.operation().name());
            json.writeStringField("resourceType", acl.resourceType().name());
            json.writeStringField("patternType", acl.patternType().name());
            json.writeStringField("name", acl.name());
            json.writeStringField("host", acl.host());
          });
    }
  }

  @Command(
      name = "allow",
      description = "Add ACLs that allow operations.",
      sortOptions = false,
      footer = {
        "",
        "Examples:",
        "  floe acl allow --user alice --operation write --topic orders",
        "  floe acl allow --user bob --operation read --topic orders --group billing",
        "  floe acl allow --user carol --operation all --topic team- --prefix",
        "  floe acl allow --user prometheus --operation describe --cluster",
        "",
        "A producer needs write on its topic. A consumer needs read on its topic and",
        "on its group. Both imply describe.",
      })
  static final class Allow extends Subcommand {
    @Override
    public void run() {
      add(Permission.ALLOW);
    }
  }

  @Command(
      name = "deny",
      description = "Add ACLs that deny operations, whatever others allow.",
      sortOptions = false,
      footer = {"", "Examples:", "  floe acl deny --user '*' --operation delete --topic orders"})
  static final class Deny extends Subcommand {
    @Override
    public void run() {
      add(Permission.DENY);
    }
  }

  @Command(
      name = "remove",
      description = "Remove the ACLs that the same options added.",
      sortOptions = false,
      footer = {
        "",
        "Examples:",
        "  floe acl remove --user alice --operation write --topic orders",
        "  floe acl remove --deny --user '*' --operation delete --topic orders",
        "",
        "It fails if none of them exists.",
      })
  static final class Remove extends Subcommand {
    @Option(names = "--deny", description = "Remove ACLs that deny, instead of those that allow.")
    boolean isDeny;

    @Override
    public void run() {
      List<Acl> wanted = options.acls(isDeny ? Permission.DENY : Permission.ALLOW, false);
      List<Acl> removed;
      try (ClusterConnection cluster = node.connect()) {
        removed = cluster.acls().remove(wanted);
      }
      if (removed.isEmpty()) {
        throw new CommandFailure(
            "there is no such ACL; --deny, --prefix and --host must match 'floe acl list' too");
      }
      print(removed);
    }
  }

  @Command(
      name = "list",
      description = "List all ACLs, or those that apply to some users or resources.",
      sortOptions = false,
      footer = {"", "Examples:", "  floe acl list", "  floe acl list --user alice --topic orders"})
  static final class ListAcls extends Subcommand {
    @Override
    public void run() {
      try (ClusterConnection cluster = node.connect()) {
        print(options.select(cluster.acls().list()));
      }
    }
  }
}
