package io.floe.cli.segment;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ClusterDescription;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe segment verify`.
@Command(
    name = "verify",
    description = "Verify the replicas of sealed segments on every node.",
    footer = {
      "",
      "Examples:",
      "  floe segment verify orders",
      "  floe segment verify --all",
      "",
      "Each node checks the batches, footer and digest of its sealed replicas",
      "against the metadata, one at a time and at up to",
      "floe.replication.repair-rate bytes a second. Damaged, differing and",
      "missing replicas are repaired from other nodes automatically. Open",
      "segments are skipped. Interrupting the command does not stop the nodes.",
      "They also scrub in the background (floe.replication.scrub-interval).",
      "",
      "Exit codes: 0 all replicas are healthy, 1 one is not, or a node could not be",
      "asked.",
    })
public final class SegmentVerifyCommand implements Runnable {
  private static final long POLL_MILLIS = 300;

  /// A node that fails so many times in a row to answer is given up. Two, since a node that is away
  /// costs the whole timeout of a call, 15 s, each time.
  private static final int FAILURES_MAX = 2;

  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption bootstrap = new BootstrapOption();

  @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Verify this topic.")
  @Nullable String topic;

  @Option(names = "--all", description = "Verify all topics.")
  boolean isAll;

  @Option(names = "--json", description = "Print one JSON object.")
  boolean isJson;

  /// What came of it.
  ///
  /// @param nodes by id
  /// @param problems by the id of the node that could not be asked to the end
  public record Findings(Map<Integer, VerificationReport> nodes, Map<Integer, String> problems) {
    public boolean isSound() {
      return problems.isEmpty() && badCount() == 0;
    }

    int badCount() {
      return nodes.values().stream().mapToInt(VerificationReport::foundCount).sum();
    }

    int checked() {
      return nodes.values().stream().mapToInt(VerificationReport::checked).sum();
    }

    int total() {
      return nodes.values().stream().mapToInt(VerificationReport::total).sum();
    }

    long checkedBytes() {
      return nodes.values().stream().mapToLong(VerificationReport::checkedBytes).sum();
    }

    int openSegments() {
      return nodes.values().stream().mapToInt(VerificationReport::openSegments).sum();
    }
  }

  @Override
  public void run() {
    if (isAll == (topic != null)) {
      throw CommandFailure.usage("name a TOPIC or say --all");
    }
    Findings findings;
    try (ClusterConnection log = bootstrap.connect();
        StandardOutput out = StandardOutput.open()) {
      if (topic != null) {
        // Nodes have no copies of a mistyped name, and find nothing wrong with them.
        log.topics().require(topic);
      }
      findings = verify(log, Terminal.standardError());
      if (isJson) {
        writeJson(out, findings);
      } else {
        lines(findings).forEach(out::line);
      }
    }
    if (!findings.isSound()) {
      throw new CommandFailure(
          findings.badCount() > 0
              ? findings.badCount() + " replicas failed verification"
              : "not every node could be asked");
    }
  }

  private Findings verify(ClusterConnection log, Terminal terminal) {
    String token = UUID.randomUUID().toString();
    TreeMap<Integer, VerificationReport> found = new TreeMap<>();
    TreeMap<Integer, String> problems = new TreeMap<>();
    TreeMap<Integer, Integer> failures = new TreeMap<>();
    TreeSet<Integer> waiting = new TreeSet<>();
    for (ClusterDescription.ClusterNode node : log.cluster().describe().nodes()) {
      if (node.kafka().isEmpty()) {
        problems.put(node.id(), "not reachable");
        continue;
      }
      try {
        log.segments().verify(node.id(), token, topic);
        waiting.add(node.id());
      } catch (RemoteException e) {
        problems.put(node.id(), String.valueOf(e.getMessage()));
      }
    }
    while (!waiting.isEmpty()) {
      pause();
      for (int node : List.copyOf(waiting)) {
        try {
          VerificationReport now = log.segments().verification(node, token);
          if (now == null) {
            problems.put(node, "it no longer knows the request; it has probably restarted");
            waiting.remove(node);
          } else {
            found.put(node, now);
            failures.remove(node);
            if (now.isDone()) {
              waiting.remove(node);
            }
          }
        } catch (RemoteException e) {
          if (failures.merge(node, 1, Integer::sum) >= FAILURES_MAX) {
            problems.put(node, String.valueOf(e.getMessage()));
            waiting.remove(node);
          }
        }
      }
      Findings far = new Findings(found, problems);
      terminal.progress(
          "verified "
              + far.checked()
              + " of "
              + far.total()
              + " replicas, "
              + mebibytes(far.checkedBytes())
              + " MiB; waiting for "
              + (waiting.size() == 1 ? "node " : "nodes ")
              + waiting);
    }
    terminal.clearProgress();
    return new Findings(found, problems);
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure("interrupted; the nodes continue to verify", e);
    }
  }

  private static long mebibytes(long bytes) {
    return bytes / (1 << 20);
  }

  public static List<String> lines(Findings findings) {
    List<String> lines = new ArrayList<>();
    for (Map.Entry<Integer, VerificationReport> node : findings.nodes().entrySet()) {
      VerificationReport report = node.getValue();
      for (ReplicaCheck replica : report.found()) {
        lines.add(
            replica.verdict()
                + "  "
                + replica.partition()
                + " segment "
                + replica.segment()
                + ", offsets ["
                + replica.baseOffset()
                + ", "
                + replica.endOffset()
                + ") on node "
                + node.getKey()
                + ": "
                + replica.problem());
      }
      if (report.foundCount() > report.found().size()) {
        lines.add(
            (report.foundCount() - report.found().size())
                + " more on node "
                + node.getKey()
                + " not listed");
      }
    }
    findings
        .problems()
        .forEach((node, problem) -> lines.add("node " + node + " was not asked: " + problem));
    lines.add(
        "verified "
            + findings.checked()
            + " replicas on "
            + findings.nodes().size()
            + (findings.nodes().size() == 1 ? " node, " : " nodes, ")
            + mebibytes(findings.checkedBytes())
            + " MiB: "
            + result(findings));
    if (findings.badCount() > 0) {
      lines.add("they are repaired from other nodes automatically; verify again later");
    }
    if (findings.openSegments() > 0) {
      lines.add(findings.openSegments() + " replicas of open segments were skipped");
    }
    return lines;
  }

  private static String result(Findings findings) {
    if (findings.badCount() > 0) {
      return findings.badCount() + " failed verification";
    }
    return findings.problems().isEmpty() ? "all are healthy" : "these are healthy";
  }

  public static void writeJson(StandardOutput out, Findings findings) {
    Json.line(
        out,
        json -> {
          json.writeBooleanField("sound", findings.isSound());
          json.writeNumberField("replicas", findings.checked());
          json.writeNumberField("bytes", findings.checkedBytes());
          json.writeNumberField("openSegments", findings.openSegments());
          json.writeNumberField("badReplicas", findings.badCount());
          // Earlier names of the last two fields.
          json.writeNumberField("copies", findings.checked());
          json.writeNumberField("badCopies", findings.badCount());
          json.writeArrayFieldStart("bad");
          for (Map.Entry<Integer, VerificationReport> node : findings.nodes().entrySet()) {
            VerificationReport report = node.getValue();
            for (ReplicaCheck replica : report.found()) {
              writeReplica(json, node.getKey(), replica);
            }
          }
          json.writeEndArray();
          json.writeArrayFieldStart("notAsked");
          for (Map.Entry<Integer, String> problem : findings.problems().entrySet()) {
            json.writeStartObject();
            json.writeNumberField("node", problem.getKey());
            json.writeStringField("problem", problem.getValue());
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }

  private static void writeReplica(JsonGenerator json, int node, ReplicaCheck replica)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("node", node);
    json.writeStringField("topic", replica.partition().topic());
    json.writeNumberField("partition", replica.partition().index());
    json.writeNumberField("segment", replica.segment().value());
    json.writeNumberField("baseOffset", replica.baseOffset());
    json.writeNumberField("endOffset", replica.endOffset());
    json.writeStringField("verdict", replica.verdict().name());
    json.writeStringField("problem", replica.problem());
    json.writeEndObject();
  }
}
