package io.floe.cli.mirror;

import io.floe.api.mirror.MirrorStatus;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.http.v1.admin.Change;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe mirror`, with its subcommands that make one call.
@Command(
    name = "mirror",
    description = "Copy the topics of another cluster at their offsets.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      MirrorDefinition.Create.class, MirrorCommand.ListAll.class, MirrorCommand.Status.class,
          MirrorVerifyCommand.class,
      MirrorPromoteCommand.class, MirrorFailoverCommand.class, MirrorDefinition.Alter.class,
          MirrorCommand.Pause.class,
      MirrorCommand.Resume.class, MirrorCommand.Delete.class
    },
    footer = {
      "",
      "Examples:",
      "  floe mirror create old --source kafka-1:9092 --topics 'orders.*'",
      "  floe mirror verify old",
      "  floe mirror promote old"
    })
public final class MirrorCommand {
  @Mixin HelpOption help = new HelpOption();

  @Command(
      name = "list",
      description = "List the mirrors with their lag.",
      footer = {"", "Examples:", "  floe mirror list", "  floe mirror list --json"})
  static final class ListAll implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.list(MirrorName.ALL, MirrorStatus.class, MirrorText::list);
    }
  }

  @Command(
      name = "status",
      description = "Show a mirror's topics, their lag, and what was not copied.",
      footer = {"", "Examples:", "  floe mirror status old", "  floe mirror status old --json"})
  static final class Status implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin MirrorName mirror = new MirrorName();
    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.send("GET", mirror.path(), null, MirrorStatus.class, MirrorText::status);
    }
  }

  @Command(
      name = "pause",
      description = "Stop copying. The topics stay readable.",
      footer = {"", "Examples:", "  floe mirror pause old", "  floe mirror pause old orders"})
  static final class Pause implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin MirrorName.WithTopics mirror = new MirrorName.WithTopics();
    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.send(
          "POST", mirror.path() + "/pause", mirror.body(), Change.class, MirrorCommand::text);
    }
  }

  @Command(
      name = "resume",
      description = "Continue with paused topics, and retry failed ones.",
      footer = {"", "Examples:", "  floe mirror resume old", "  floe mirror resume old orders"})
  static final class Resume implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin MirrorName.WithTopics mirror = new MirrorName.WithTopics();
    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.send(
          "POST", mirror.path() + "/resume", mirror.body(), Change.class, MirrorCommand::text);
    }
  }

  @Command(
      name = "delete",
      description = "Delete a mirror whose topics are promoted or deleted.",
      footer = {
        "",
        "Promoted topics, group offsets and ACLs stay.",
        "",
        "Examples:",
        "  floe mirror delete old",
        "  floe mirror delete old --json"
      })
  static final class Delete implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin MirrorName mirror = new MirrorName();
    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.send("DELETE", mirror.path(), null, Change.class, MirrorCommand::text);
    }
  }

  private static List<String> text(Change change) {
    return List.of(change.message());
  }
}
