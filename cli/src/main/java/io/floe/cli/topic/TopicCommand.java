package io.floe.cli.topic;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.CreatedTopic;
import io.floe.adminclient.RemoteException;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `floe topic …`.
@Command(
    name = "topic",
    description =
        "Create, list, describe, alter, compact, trim and delete topics, and replay dead letters.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TopicCommand.Create.class,
      TopicCommand.ListNames.class,
      TopicDescribeCommand.class,
      TopicCommand.Alter.class,
      TopicDefaultsCommand.class,
      TopicCompactCommand.class,
      TopicTrimCommand.class,
      TopicReplayCommand.class,
      TopicCommand.Delete.class,
    },
    footer = {"", "Examples:", "  floe topic create orders --partitions 6", "  floe topic list"})
public final class TopicCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(
          spec.commandLine(),
          "expected a subcommand: create, list, describe, alter, defaults, compact, trim, replay or delete");
    }
  }

  /// `floe topic create`.
  @Command(
      name = "create",
      description = "Create a topic and wait until it can be used.",
      footer = {
        "",
        "Examples:",
        "  floe topic create orders --partitions 6",
        "  floe topic create pinned --replica-assignment 1:2,2:3,3:1",
        "  floe topic create audit --config retention.ms=30d --if-not-exists",
        "",
        "All settings: docs/reference/kafka-compatibility.md, \"Topic configs\".",
      })
  static final class Create implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Parameters(paramLabel = "NAME", description = "Letters, digits, '.', '_' and '-'.")
    String name = "";

    @Option(
        names = {"-p", "--partitions"},
        paramLabel = "N",
        description = "How many partitions (default: 1).")
    @Nullable Integer partitions;

    @Option(
        names = {"-r", "--replicas", "--replication-factor"},
        paramLabel = "N",
        description = "Replication factor (default: the cluster's choice).")
    @Nullable Integer replicas;

    @Option(
        names = {"-c", "--config"},
        paramLabel = "KEY=VALUE",
        description = TopicSettings.HELP)
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(
        names = AssignmentOption.NAME,
        paramLabel = "NODES,...",
        description =
            "The preferred nodes of each partition, the leader first, as in 1:2,2:3. Replaces --partitions and --replicas.")
    @Nullable String assignment;

    @Option(
        names = "--if-not-exists",
        description = "Succeed, and change nothing, if the topic already exists.")
    boolean isExistingAllowed;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean isJson;

    @Override
    public void run() {
      if (assignment != null && (partitions != null || replicas != null)) {
        throw CommandFailure.usage(
            AssignmentOption.NAME + " cannot be combined with --partitions or --replicas");
      }
      AssignmentOption assigned =
          assignment == null ? null : AssignmentOption.parse(assignment, false);
      if (partitions != null && partitions < 1) {
        throw CommandFailure.usage("--partitions " + partitions + ": must be at least 1");
      }
      if (replicas != null && replicas < 1) {
        throw CommandFailure.usage("--replicas " + replicas + ": must be at least 1");
      }
      Map<String, String> settings = TopicSettings.convert(configs, Terminal.standardError());
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        CreatedTopic created;
        try {
          created =
              assigned != null
                  ? log.topics().create(name, assigned.partitions(), settings)
                  : log.topics()
                      .create(
                          name,
                          partitions == null ? 1 : partitions,
                          replicas == null ? -1 : replicas,
                          settings);
        } catch (RemoteException e) {
          if (!isExistingAllowed || e.kind() != RemoteException.Kind.TOPIC_EXISTS) {
            throw e;
          }
          reportExisting(out, log.topics().existing(name));
          return;
        }
        if (created == null) {
          reportUndescribed(out);
        } else if (isJson) {
          writeJson(out, created, true);
        } else {
          out.line(
              "created "
                  + name
                  + " with "
                  + Nouns.counted(created.partitions(), "partition")
                  + ", "
                  + Nouns.counted(created.replicas(), "replica")
                  + " each"
                  + reduction(created));
        }
      }
    }

    private void reportUndescribed(StandardOutput out) {
      if (isJson) {
        Json.line(
            out,
            json -> {
              json.writeStringField("topic", name);
              json.writeBooleanField("created", true);
            });
      } else {
        out.line("created " + name);
      }
    }

    private void reportExisting(StandardOutput out, CreatedTopic topic) {
      if (isJson) {
        writeJson(out, topic, false);
      } else {
        out.line(
            name
                + " already exists with "
                + Nouns.counted(topic.partitions(), "partition")
                + "; nothing was changed");
      }
    }

    private void writeJson(StandardOutput out, CreatedTopic topic, boolean isNew) {
      Json.line(
          out,
          json -> {
            json.writeStringField("topic", name);
            json.writeStringField("id", topic.id().toString());
            json.writeNumberField("partitions", topic.partitions());
            json.writeNumberField("replicas", topic.replicas());
            if (isExistingAllowed) {
              json.writeBooleanField("created", isNew);
            }
          });
    }

    /// Fewer copies than asked for: as many as there are nodes.
    private String reduction(CreatedTopic created) {
      return replicas != null && created.replicas() < replicas
          ? " (asked for " + replicas + "; there are no more nodes)"
          : "";
    }
  }

  /// `floe topic list`.
  @Command(
      name = "list",
      description = "Print the names of all topics, one per line.",
      footer = {
        "",
        "Examples:",
        "  floe topic list",
        "  floe topic list --bootstrap 10.0.0.7:9092 | grep '^audit'",
      })
  static final class ListNames implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object per line.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        List<String> names = log.topics().list();
        if (names.isEmpty() && log.isSecured()) {
          Terminal.standardError().note("there is no topic that this user may describe");
        }
        for (String name : names) {
          if (isJson) {
            Json.line(out, json -> json.writeStringField("topic", name));
          } else {
            out.line(name);
          }
        }
      }
    }
  }

  /// `floe topic alter`.
  @Command(
      name = "alter",
      description = "Change a topic's settings atomically.",
      footer = {
        "",
        "Examples:",
        "  floe topic alter orders --config retention.ms=1d",
        "  floe topic alter orders --config retention.bytes=1GiB",
        "  floe topic alter orders --delete-config segment.ms",
        "  floe topic alter orders --replicas 3",
        "  floe topic alter orders --partitions 12",
        "  floe topic alter pinned --replica-assignment 2:3,3:1,auto",
        "",
        "After partitions are added, new records of a key may go to a different",
        "partition than its older records.",
        "",
        "All settings: docs/reference/kafka-compatibility.md, \"Topic configs\".",
      })
  static final class Alter implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Parameters(paramLabel = "NAME", description = "The topic.")
    String name = "";

    @Option(
        names = {"-p", "--partitions"},
        paramLabel = "N",
        description =
            "The new number of partitions, which can only grow. Cannot be combined with other changes.")
    @Nullable Integer partitions;

    @Option(
        names = {"-r", "--replicas", "--replication-factor"},
        paramLabel = "N",
        description = "The new replication factor.")
    @Nullable Integer replicas;

    @Option(
        names = {"-c", "--config"},
        paramLabel = "KEY=VALUE",
        description = TopicSettings.HELP)
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(
        names = AssignmentOption.NAME,
        paramLabel = "NODES,...",
        description =
            "The preferred nodes of each partition, as in 1:2,2:3, or auto for a partition or the whole topic. Cannot be combined with other changes.")
    @Nullable String assignment;

    @Option(
        names = "--delete-config",
        paramLabel = "KEY",
        description = "A setting to reset to its default; may be repeated.")
    List<String> deleted = List.of();

    @Override
    public void run() {
      boolean isOtherChange = replicas != null || !configs.isEmpty() || !deleted.isEmpty();
      if (assignment != null) {
        if (isOtherChange || partitions != null) {
          throw CommandFailure.usage(
              AssignmentOption.NAME + ": make the other changes by a second call");
        }
        reassign(AssignmentOption.parse(assignment, true));
        return;
      }
      if (partitions == null && !isOtherChange) {
        throw CommandFailure.usage(
            "say what to change: --config KEY=VALUE, --delete-config KEY, --replica-assignment NODES, --replicas N or"
                + " --partitions N");
      }
      if (partitions != null && isOtherChange) {
        // Kafka's protocol has no request that does both or none.
        throw CommandFailure.usage("--partitions: make the other changes by a second call");
      }
      if (replicas != null && replicas < 1) {
        throw CommandFailure.usage("--replicas " + replicas + ": must be at least 1");
      }
      TopicSettings.checkDeleted(deleted, Terminal.standardError());
      Map<String, String> settings = TopicSettings.convert(configs, Terminal.standardError());
      for (String key : deleted) {
        if (settings.containsKey(key)) {
          throw CommandFailure.usage(key + " is both set and deleted");
        }
      }
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        if (partitions != null) {
          log.topics().addPartitions(name, partitions);
          out.line("altered " + name + ", which has " + partitions + " partitions now");
          return;
        }
        log.topics().alter(name, replicas == null ? -1 : replicas, settings, deleted);
        out.line(
            "altered "
                + name
                + (replicas == null
                    ? ""
                    : "; replicas are added or removed in the background, 'floe topic describe "
                        + name
                        + "' shows how many there are"));
      }
    }

    private void reassign(AssignmentOption assigned) {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        assigned.alter(log.topics(), name);
        out.line(
            "altered "
                + name
                + "; 'floe topic describe "
                + name
                + "' shows the partitions that are still moving");
      }
    }
  }

  /// `floe topic delete`.
  @Command(
      name = "delete",
      description = "Delete topics and all their records.",
      footer = {"", "Examples:", "  floe topic delete orders", "  floe topic delete old-a old-b"})
  static final class Delete implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Which topics.")
    List<String> names = List.of();

    @Option(names = "--if-exists", description = "Skip topics that do not exist.")
    boolean isMissingAllowed;

    @Override
    public void run() {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        for (String name : names) {
          try {
            log.topics().delete(name);
            out.line("deleted " + name);
          } catch (RemoteException e) {
            if (!isMissingAllowed || e.kind() != RemoteException.Kind.UNKNOWN_TOPIC) {
              throw e;
            }
            out.line(name + " does not exist");
          }
        }
      }
    }
  }
}
