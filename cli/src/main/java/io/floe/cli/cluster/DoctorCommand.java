package io.floe.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.PartitionName;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.HttpOption;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `floe doctor`.
@Command(
    name = "doctor",
    description = "Say what is wrong with a cluster, and what is safe to do.",
    footer = {
      "",
      "Examples:",
      "  floe doctor",
      "  floe doctor --bootstrap 10.0.0.7:9092 || alarm",
      "  floe doctor --http 10.0.0.7:9640",
      "",
      "The first line is the verdict. Findings follow, worst first: partitions that",
      "cannot be written, replicas that are missing or behind, full disks. The last",
      "line says which nodes are safe to stop. The command changes nothing. The node",
      "that it asks compares all nodes: their links, addresses, keys and settings.",
      "",
      "Exit codes: 0 healthy, 1 something is wrong, or no node answers.",
    })
public final class DoctorCommand implements Runnable {
  private static final int PARTITIONS_SHOWN = 5;

  /// The kinds of INFO finding that the verdict of a healthy cluster mentions.
  private static final List<Map.Entry<String, String>> CAVEATS =
      List.of(
          Map.entry(Finding.UNPROTECTED, "a security warning"),
          Map.entry(Finding.LIMIT_REACHED, "requests that limits refused"),
          Map.entry("FILE_SYSTEM_UNSUPPORTED", "an unsupported file system"),
          Map.entry("SETTINGS_DIFFER", "settings that differ between nodes"),
          Map.entry("VOTERS_IN_ONE_RACK", "too many voters in one rack"),
          Map.entry("TABLE_MAY_DIFFER", "tables that may differ from their sources"),
          Map.entry("CLOCK_OFF", "a clock that is off"),
          Map.entry("CLOCKS_DISAGREE", "a clock that is off"),
          Map.entry("NODE_IMPAIRED", "a slow node"),
          Map.entry("LISTENER_SHARED", "addresses that clients may not reach"),
          Map.entry("ADDRESS_LOOPBACK", "addresses that clients may not reach"));

  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Option(names = "--json", description = "Print one JSON object.")
  boolean isJson;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = HttpOption.Address.class,
      description = "Ask this HTTP listener instead of a Kafka listener.")
  HttpOption.@Nullable Target http;

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (http == null) {
      try (ClusterConnection log = node.connect()) {
        report(log.cluster().health(), log.cluster()::liveNodeCount);
      } catch (RemoteException e) {
        if (e.kind() != RemoteException.Kind.UNREACHABLE) {
          throw e;
        }
        throw new RemoteException(
            e.getMessage()
                + "; a running node does not answer either while it lacks the metadata quorum, which 'floe doctor --http HOST:PORT' shows",
            e.kind());
      }
    } else if (spec != null
        && spec.commandLine().getParseResult().hasMatchedOption("--bootstrap")) {
      throw CommandFailure.usage("--http cannot be combined with --bootstrap");
    } else {
      ApiClient api = http.client(node.profile());
      report(health(api), () -> api.get("/v1/cluster").path("liveNodes").asInt());
    }
  }

  private void report(ClusterHealth health, IntSupplier liveNodes) {
    try (StandardOutput out = StandardOutput.open()) {
      if (isJson) {
        writeJson(out, health);
      } else {
        // Only a healthy cluster is asked for its nodes: all of them are live then, and it answers.
        lines(health, health.isHealthy() && liveNodes.getAsInt() == 1).forEach(out::line);
      }
    }
    if (!health.isHealthy()) {
      throw new CommandFailure("the cluster is not healthy");
    }
  }

  private static ClusterHealth health(ApiClient api) {
    JsonNode report = api.get("/v1/health");
    try {
      return new ClusterHealth(
          report.required("findings").valueStream().map(DoctorCommand::finding).toList(),
          nodes(report.required("safeToStop")));
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      throw api.notFloe("its response is not a health report");
    }
  }

  private static Finding finding(JsonNode json) {
    return new Finding(
        Severity.valueOf(json.required("severity").asText()),
        json.path("kind").asText(),
        nodes(json.path("nodes")),
        json.path("partitionCount").asInt(),
        json.path("partitions").valueStream().map(name -> partition(name.asText())).toList(),
        json.path("what").asText(),
        json.path("advice").asText());
  }

  private static PartitionName partition(String name) {
    int dash = name.lastIndexOf('-');
    return new PartitionName(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
  }

  private static List<NodeId> nodes(JsonNode ids) {
    return ids.valueStream().map(id -> new NodeId(id.asInt())).toList();
  }

  /// @param isSingleNode whether the cluster is healthy and has one node
  static List<String> lines(ClusterHealth health, boolean isSingleNode) {
    List<String> lines = new ArrayList<>(List.of(verdict(health)));
    for (Finding finding : health.findings()) {
      if (isSingleNode && finding.kind().equals(Finding.FACTOR_LOWERED)) {
        // True of every topic with the default replication factor. The last line covers it.
        continue;
      }
      lines.add(finding.severity() + "  " + finding.what());
      if (finding.partitionCount() > 0) {
        lines.add("       " + partitions(finding));
      }
      lines.add("       → " + finding.advice());
    }
    if (isSingleNode) {
      lines.add(
          "single node: each partition has one replica, so stopping the node stops the service");
      return lines;
    }
    lines.add(
        health.safeToStop().isEmpty()
            ? "no node is safe to stop now"
            : "safe to stop, one at a time: "
                + health.safeToStop().stream()
                    .map(id -> "node " + id)
                    .collect(Collectors.joining(", ")));
    return lines;
  }

  private static String verdict(ClusterHealth health) {
    if (health.isHealthy()) {
      List<String> kinds = health.findings().stream().map(Finding::kind).toList();
      StringJoiner except = new StringJoiner(" and ", ", except for ", "").setEmptyValue("");
      CAVEATS.stream()
          .filter(caveat -> kinds.contains(caveat.getKey()))
          .map(Map.Entry::getValue)
          .distinct()
          .forEach(except::add);
      return "healthy: all is well" + except;
    }
    return Stream.of(
            count(health, Severity.ERROR, "error"), count(health, Severity.WARN, "warning"))
        .filter(count -> !count.isEmpty())
        .collect(Collectors.joining(", ", "NOT HEALTHY: ", ""));
  }

  private static String count(ClusterHealth health, Severity severity, String noun) {
    long count = health.findings().stream().filter(f -> f.severity() == severity).count();
    return count == 0 ? "" : count + " " + noun + (count == 1 ? "" : "s");
  }

  private static String partitions(Finding finding) {
    List<String> shown = names(finding).stream().limit(PARTITIONS_SHOWN).toList();
    int more = finding.partitionCount() - shown.size();
    return (finding.partitionCount() == 1
            ? "1 partition: "
            : finding.partitionCount() + " partitions: ")
        + String.join(", ", shown)
        + (more > 0 ? " and " + more + " more" : "");
  }

  private static List<String> names(Finding finding) {
    return finding.partitions().stream().map(PartitionName::toString).toList();
  }

  static void writeJson(StandardOutput out, ClusterHealth health) {
    Json.line(
        out,
        json -> {
          json.writeBooleanField("healthy", health.isHealthy());
          json.writeArrayFieldStart("safeToStop");
          for (NodeId id : health.safeToStop()) {
            json.writeNumber(id.value());
          }
          json.writeEndArray();
          json.writeArrayFieldStart("findings");
          for (Finding finding : health.findings()) {
            json.writeStartObject();
            json.writeStringField("severity", finding.severity().name());
            json.writeStringField("kind", finding.kind());
            json.writeArrayFieldStart("nodes");
            for (NodeId id : finding.nodes()) {
              json.writeNumber(id.value());
            }
            json.writeEndArray();
            json.writeNumberField("partitionCount", finding.partitionCount());
            Json.strings(json, "partitions", names(finding));
            json.writeStringField("what", finding.what());
            json.writeStringField("advice", finding.advice());
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
