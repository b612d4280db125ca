package io.floe.cli.security;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.adminclient.ClusterConnection;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.model.security.IpAddresses;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.units.Sizes;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe quota …`. Each command prints the quotas that it set, removed or found.
@Command(
    name = "quota",
    description = "Limit how fast users and clients may produce, fetch and connect.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      QuotaCommand.SetQuotas.class,
      QuotaCommand.Remove.class,
      QuotaCommand.ListQuotas.class,
    },
    footer = {
      "",
      "Examples:",
      "  floe quota set --user alice --produce 10MiB",
      "  floe quota list"
    })
public final class QuotaCommand {
  /// Stands for Kafka's default entity.
  private static final String DEFAULT = "*";

  private static final QuotaEntity NOBODY = new QuotaEntity(null, null, null);

  @Mixin HelpOption help = new HelpOption();

  /// What all subcommands share.
  abstract static class Subcommand implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Option(
        names = "--user",
        paramLabel = "NAME",
        description = "A user, or '*' for each user without a quota of its own.")
    @Nullable String user;

    @Option(
        names = "--client-id",
        paramLabel = "ID",
        description = "A client id, or '*'; with --user, only that user's clients.")
    @Nullable String clientId;

    @Option(names = "--ip", paramLabel = "IP", description = "A client's IP address, or '*'.")
    @Nullable String ip;

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object per quota.")
    boolean isJson;

    QuotaEntity named() {
      return new QuotaEntity(
          name("--user", user == null ? null : user.replaceFirst("^User:", "")),
          name("--client-id", clientId),
          name("--ip", ip == null ? null : IpAddresses.canonical(ip)));
    }

    QuotaEntity entity() {
      if (named().equals(NOBODY) || (ip != null && (user != null || clientId != null))) {
        throw CommandFailure.usage("give --user, --client-id, both of them, or --ip");
      }
      return named();
    }

    /// An empty name, as from an unset variable, must not select the default of all users.
    private static @Nullable String name(String option, @Nullable String given) {
      if ("".equals(given)) {
        throw CommandFailure.usage(option + ": the name is empty; the default is written '*'");
      }
      return DEFAULT.equals(given) ? QuotaEntity.DEFAULT : given;
    }

    void print(Map<QuotaEntity, Map<QuotaKind, Double>> quotas) {
      try (StandardOutput out = StandardOutput.open()) {
        TextTable table = new TextTable("user", "client id", "ip", "quota", "per second");
        quotas.forEach(
            (entity, rates) ->
                rates.forEach(
                    (kind, value) -> {
                      String rate = BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
                      if (isJson) {
                        Json.line(out, json -> write(json, entity, kind, rate));
                      } else {
                        table.row(
                            cell(entity.user()),
                            cell(entity.clientId()),
                            cell(entity.ip()),
                            kind.key(),
                            rate);
                      }
                    }));
        if (!isJson) {
          table.lines().forEach(out::line);
        }
      }
    }

    private static void write(JsonGenerator json, QuotaEntity entity, QuotaKind kind, String rate)
        throws IOException {
      json.writeStringField("user", entity.user() == null ? null : cell(entity.user()));
      json.writeStringField("clientId", entity.clientId() == null ? null : cell(entity.clientId()));
      json.writeStringField("ip", entity.ip() == null ? null : cell(entity.ip()));
      json.writeStringField("quota", kind.key());
      json.writeFieldName("perSecond");
      json.writeNumber(rate);
    }

    private static String cell(@Nullable String name) {
      return name == null ? "-" : name.equals(QuotaEntity.DEFAULT) ? DEFAULT : name;
    }
  }

  @Command(
      name = "set",
      description = "Set quotas, which apply per second on each node.",
      sortOptions = false,
      footer = {
        "",
        "Examples:",
        "  floe quota set --user alice --produce 10MiB --fetch 20MiB",
        "  floe quota set --user '*' --partition-mutations 5",
        "  floe quota set --ip 192.0.2.7 --connections 20",
      })
  static final class SetQuotas extends Subcommand {
    @Option(
        names = "--produce",
        paramLabel = "SIZE",
        description = "Bytes produced, such as 10MiB (producer_byte_rate).")
    @Nullable String produce;

    @Option(
        names = "--fetch",
        paramLabel = "SIZE",
        description = "Bytes fetched (consumer_byte_rate).")
    @Nullable String fetch;

    @Option(
        names = "--partition-mutations",
        paramLabel = "N",
        description = "Partitions created or deleted (controller_mutation_rate).")
    @Nullable Double mutations;

    @Option(
        names = "--connections",
        paramLabel = "N",
        description = "New connections, for --ip (connection_creation_rate).")
    @Nullable Double connections;

    @Option(
        names = "--request-time",
        paramLabel = "PERCENT",
        description = "Time spent on Kafka requests; 100 is one thread (request_percentage).")
    @Nullable Double requestTime;

    @Override
    public void run() {
      QuotaEntity entity = entity();
      Map<QuotaKind, Double> rates = new EnumMap<>(QuotaKind.class);
      rates.compute(QuotaKind.PRODUCE_BYTES, (_, _) -> bytes("--produce", produce));
      rates.compute(QuotaKind.FETCH_BYTES, (_, _) -> bytes("--fetch", fetch));
      rates.compute(QuotaKind.PARTITION_MUTATIONS, (_, _) -> mutations);
      rates.compute(QuotaKind.CONNECTIONS, (_, _) -> connections);
      rates.compute(QuotaKind.REQUEST_TIME, (_, _) -> requestTime);
      if (rates.isEmpty()) {
        throw CommandFailure.usage(
            "give --produce, --fetch, --partition-mutations, --connections or --request-time");
      }
      try (ClusterConnection cluster = node.connect()) {
        cluster.quotas().set(entity, rates);
      }
      print(Map.of(entity, rates));
    }

    private static @Nullable Double bytes(String option, @Nullable String text) {
      if (text == null) {
        return null;
      }
      String size = text.strip().replaceFirst("/s$", "");
      OptionalLong bytes = Sizes.parseBytes(size.matches("\\d+") ? size + "b" : size);
      if (bytes.isEmpty()) {
        throw CommandFailure.usage(option + " " + text + ": must be a size, such as 10MiB");
      }
      return (double) bytes.getAsLong();
    }
  }

  @Command(
      name = "remove",
      description = "Remove some quotas of a user, client or address, or all of them.",
      sortOptions = false,
      footer = {
        "",
        "Examples:",
        "  floe quota remove --user alice",
        "  floe quota remove --user alice --fetch",
        "",
        "It fails if none of them exists.",
      })
  static final class Remove extends Subcommand {
    @Option(names = "--produce", description = "The quota on bytes produced.")
    boolean isProduce;

    @Option(names = "--fetch", description = "The quota on bytes fetched.")
    boolean isFetch;

    @Option(names = "--partition-mutations", description = "The quota on partition mutations.")
    boolean isMutations;

    @Option(names = "--connections", description = "The quota on new connections.")
    boolean isConnections;

    @Option(names = "--request-time", description = "The quota on request time.")
    boolean isRequestTime;

    @Override
    public void run() {
      QuotaEntity entity = entity();
      List<QuotaKind> chosen = Stream.of(QuotaKind.values()).filter(this::isChosen).toList();
      try (ClusterConnection cluster = node.connect()) {
        Map<QuotaKind, Double> rates = new EnumMap<>(QuotaKind.class);
        rates.putAll(cluster.quotas().list().getOrDefault(entity, Map.of()));
        rates.keySet().removeIf(kind -> !chosen.isEmpty() && !chosen.contains(kind));
        if (rates.isEmpty()) {
          throw new CommandFailure("there is no such quota; 'floe quota list' shows them");
        }
        cluster.quotas().remove(entity, rates.keySet());
        print(Map.of(entity, rates));
      }
    }

    private boolean isChosen(QuotaKind kind) {
      return switch (kind) {
        case PRODUCE_BYTES -> isProduce;
        case FETCH_BYTES -> isFetch;
        case PARTITION_MUTATIONS -> isMutations;
        case CONNECTIONS -> isConnections;
        case REQUEST_TIME -> isRequestTime;
      };
    }
  }

  @Command(
      name = "list",
      description = "List all quotas, or those of a user, client or address.",
      sortOptions = false,
      footer = {"", "Examples:", "  floe quota list", "  floe quota list --user alice --json"})
  static final class ListQuotas extends Subcommand {
    @Override
    public void run() {
      QuotaEntity wanted = named();
      try (ClusterConnection cluster = node.connect()) {
        Map<QuotaEntity, Map<QuotaKind, Double>> quotas =
            new LinkedHashMap<>(cluster.quotas().list());
        quotas
            .keySet()
            .removeIf(
                entity ->
                    differs(wanted.user(), entity.user())
                        || differs(wanted.clientId(), entity.clientId())
                        || differs(wanted.ip(), entity.ip()));
        print(quotas);
      }
    }

    private static boolean differs(@Nullable String wanted, @Nullable String actual) {
      return wanted != null && !wanted.equals(actual);
    }
  }
}
