package io.floe.cli.cluster;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ClusterDescription;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.Loss;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Gap;
import io.floe.api.admin.TopicSegments.Replica;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe cluster force-seal`.
@Command(
    name = "force-seal",
    description =
        "Make a partition writable after its replicas were lost. ACKNOWLEDGED RECORDS MAY BE LOST"
            + " PERMANENTLY.",
    footer = {
      "",
      "Examples:",
      "  floe cluster force-seal orders 3     # what would be lost",
      "  floe cluster force-seal orders 3 --accept-loss --reason 'disks burnt'",
      "  floe cluster force-seal --lost-node 2",
      "",
      "Use it only when 'floe doctor' shows a partition as not writable and the",
      "missing data directories will never return. If a node is only down, start",
      "it instead. Without --accept-loss the command changes nothing and prints",
      "what would be lost.",
      "",
      "Sealed segments whose replicas are all missing are dropped. The open",
      "segment is sealed at the end of its longest readable replica, and",
      "acknowledged records after that are lost. The partition continues beyond",
      "every offset that a lost replica may have held. 'floe doctor' and",
      "'floe segment list' show the gap and the reason permanently. A replica",
      "that returns later is ignored.",
    })
public final class ForceSealCommand implements Runnable {
  private static final long POLL_MILLIS = 300;
  private static final long TIMEOUT_NANOS = 60_000_000_000L;

  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption bootstrap = new BootstrapOption();

  @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "Name of the topic.")
  @Nullable String topic;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PARTITION",
      description = "Number of the partition.")
  @Nullable Integer partition;

  @Option(
      names = "--lost-node",
      paramLabel = "ID",
      split = ",",
      description =
          "Instead of a topic and a partition: give up everything that only this node had, because"
              + " its disk is permanently lost. Separate several nodes with commas.")
  Set<Integer> lostNodes = new TreeSet<>();

  @Option(names = "--accept-loss", description = "Seal, and accept the loss.")
  boolean isLossAccepted;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "The reason, which is stored permanently; required with --accept-loss.")
  String reason = "";

  @Override
  public void run() {
    if (isLossAccepted && reason.isBlank()) {
      throw CommandFailure.usage("--accept-loss needs a --reason, which is stored permanently");
    }
    if (lostNodes.isEmpty() == (topic == null) || (topic == null) != (partition == null)) {
      throw CommandFailure.usage("say either TOPIC and PARTITION or --lost-node ID");
    }
    if (lostNodes.stream().anyMatch(id -> id < 0)) {
      throw CommandFailure.usage("--lost-node takes node ids, which are 0 or more");
    }
    Set<NodeId> lost = new LinkedHashSet<>(lostNodes.stream().map(NodeId::new).toList());
    try (ClusterConnection log = bootstrap.connect();
        StandardOutput out = StandardOutput.open()) {
      List<Loss> losses = new ArrayList<>();
      if (topic != null && partition != null) {
        TopicSegments all = log.segments().list(topic);
        sayWhatIsNotListed(all);
        Loss loss = lossOf(all, partition);
        explanation(loss).forEach(out::line);
        losses.add(loss);
      } else {
        losses.addAll(lossesWith(log, lost));
        summary(lost, losses).forEach(out::line);
      }
      out.flush();
      if (losses.isEmpty()) {
        return;
      }
      if (!isLossAccepted) {
        throw new CommandFailure(
            "nothing was changed; add --accept-loss and --reason TEXT to give it up");
      }
      Set<Integer> reachable = reachable(log);
      for (Loss loss : losses) {
        giveUp(log, loss, reachable);
      }
      out.line("");
      long deadline = System.nanoTime() + TIMEOUT_NANOS;
      for (Loss loss : losses) {
        if (!loss.sealed().isEmpty()) {
          out.line(loss.partition() + ": gave up " + offsetsOf(loss.sealed()));
        }
        Segment open = loss.open();
        if (open != null) {
          out.line(loss.partition() + ": " + result(open, await(log, loss, open, deadline)));
        }
      }
    }
  }

  private void giveUp(ClusterConnection log, Loss loss, Set<Integer> reachable) {
    Segment open = loss.open();
    int node = sealer(reachable, open == null ? List.of() : open.live());
    if (!loss.sealed().isEmpty()) {
      log.segments().giveUp(node, loss.partition(), loss.nodes(), reason);
    }
    if (open != null) {
      log.segments().forceSeal(node, loss.partition(), reason);
    }
  }

  private static Loss lossOf(TopicSegments all, int partition) {
    List<Segment> chain = all.chain(partition);
    if (chain.isEmpty()) {
      throw new CommandFailure("topic " + all.topic() + " has no partition " + partition);
    }
    return Loss.ofOpenSegment(all.topic(), chain);
  }

  private static List<Loss> lossesWith(ClusterConnection log, Set<NodeId> nodes) {
    Terminal terminal = Terminal.standardError();
    List<Loss> losses = new ArrayList<>();
    for (String topic : log.topics().listAll()) {
      terminal.progress("checking " + topic);
      TopicSegments all = log.segments().list(topic);
      sayWhatIsNotListed(all);
      Set<Integer> partitions = new TreeSet<>();
      all.segments().forEach(line -> partitions.add(line.partition()));
      for (int partition : partitions) {
        Loss loss = Loss.with(nodes, topic, all.chain(partition));
        if (loss != null) {
          losses.add(loss);
        }
      }
    }
    terminal.clearProgress();
    return losses;
  }

  private static void sayWhatIsNotListed(TopicSegments all) {
    if (all.omitted() > 0) {
      Terminal terminal = Terminal.standardError();
      terminal.clearProgress();
      terminal.say(
          "!! "
              + all.omitted()
              + " older segments of "
              + all.topic()
              + " are not listed; those that are lost are given up, too");
    }
  }

  private static @Nullable Segment last(TopicSegments segments, int partition) {
    Segment last = null;
    for (Segment segment : segments.segments()) {
      last = segment.partition() == partition ? segment : last;
    }
    return last;
  }

  private static Set<Integer> reachable(ClusterConnection log) {
    Set<Integer> reachable = new TreeSet<>();
    for (ClusterDescription.ClusterNode node : log.cluster().describe().nodes()) {
      if (!node.kafka().isEmpty()) {
        reachable.add(node.id());
      }
    }
    return reachable;
  }

  /// A node that has a copy of it, or any.
  private static int sealer(Set<Integer> reachable, List<Replica> replicas) {
    return replicas.stream()
        .map(replica -> replica.node().value())
        .filter(reachable::contains)
        .findFirst()
        .or(() -> reachable.stream().findFirst())
        .orElseThrow(() -> new CommandFailure("no node can be asked"));
  }

  private static String offsetsOf(List<Segment> sealed) {
    return sealed.size()
        + (sealed.size() == 1 ? " sealed segment" : " sealed segments")
        + " with offsets from "
        + sealed.getFirst().baseOffset()
        + " to "
        + (sealed.getLast().endOffset() - 1);
  }

  public static List<String> explanation(Loss loss) {
    Segment open = Objects.requireNonNull(loss.open());
    List<String> good = ReportCodec.encodeReplicas(open.live());
    List<String> missing = ReportCodec.encodeReplicas(open.missing());
    int needed = open.recoveryQuorum();
    List<String> lines = new ArrayList<>();
    lines.add("partition " + loss.partition() + ", segment " + open.id());
    lines.add("  begins at offset   " + open.baseOffset());
    lines.add("  state              " + ReportCodec.encodeState(open.state()));
    lines.add("  replicas reachable " + (good.isEmpty() ? "none" : String.join(", ", good)));
    lines.add("  replicas missing   " + (missing.isEmpty() ? "none" : String.join(", ", missing)));
    lines.add(
        "  to know what was acknowledged, "
            + needed
            + " of "
            + open.replicas().size()
            + " replicas have to answer");
    lines.add("");
    if (good.isEmpty()) {
      lines.add(
          "!! NO REPLICA IS LEFT: EVERY RECORD FROM OFFSET " + open.baseOffset() + " ON IS LOST,");
      lines.add("!! acknowledged or not.");
    } else if (good.size() >= needed) {
      lines.add(
          "!! ENOUGH REPLICAS ANSWER. The seal most likely needs no force: wait, and read the");
      lines.add("!! logs. Where replicas are damaged, records that only those hold ARE LOST; with");
      lines.add("!! floe.durability=written also those that only missing replicas hold.");
    } else {
      lines.add("!! ACKNOWLEDGED RECORDS THAT ONLY MISSING REPLICAS HOLD ARE LOST PERMANENTLY,");
      lines.add("!! from where the longest of the replicas that answer ends.");
    }
    if (loss.sealed().isEmpty()) {
      lines.add("!! Everything below offset " + open.baseOffset() + " is safe.");
    } else {
      lines.add("!! ALSO LOST: " + offsetsOf(loss.sealed()) + ",");
      lines.add("!! which no other node has.");
    }
    lines.add("!! If a missing replica's disk still exists, start its node instead.");
    return lines;
  }

  public static List<String> summary(Set<NodeId> nodes, List<Loss> losses) {
    String who =
        (nodes.size() == 1 ? "node " : "nodes ")
            + nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    if (losses.isEmpty()) {
      return List.of("nothing is lost with " + who);
    }
    List<String> lines = new ArrayList<>();
    lines.add(losses.size() + " partitions lose records with " + who + ":");
    for (Loss loss : losses) {
      List<String> parts = new ArrayList<>();
      if (!loss.sealed().isEmpty()) {
        parts.add(offsetsOf(loss.sealed()));
      }
      Segment open = loss.open();
      if (open != null) {
        parts.add(
            open.live().isEmpty()
                ? "NO REPLICA IS LEFT of what begins at offset " + open.baseOffset()
                : "what only "
                    + String.join(", ", ReportCodec.encodeReplicas(open.missing()))
                    + " had");
      }
      lines.add("  " + loss.partition() + ": " + String.join("; ", parts));
    }
    lines.add("!! Acknowledged records are among them. If such a disk still exists, start");
    lines.add("!! its node with it instead.");
    return lines;
  }

  private static TopicSegments await(
      ClusterConnection log, Loss loss, Segment open, long deadline) {
    Terminal terminal = Terminal.standardError();
    do {
      try {
        Thread.sleep(POLL_MILLIS);
        TopicSegments now = log.segments().list(loss.partition().topic());
        Segment last = last(now, loss.partition().index());
        if (last != null && !last.id().equals(open.id())) {
          terminal.clearProgress();
          return now;
        }
        terminal.progress("waiting for the seal of " + loss.partition());
      } catch (RemoteException e) {
        terminal.progress(String.valueOf(e.getMessage()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CommandFailure("interrupted; the seal continues", e);
      }
    } while (System.nanoTime() - deadline < 0);
    throw new CommandFailure(
        loss.partition()
            + " is not sealed yet: the next segment needs as many live nodes as the topic's ack"
            + " quorum; see 'floe doctor'");
  }

  private static String result(Segment open, TopicSegments now) {
    Segment next = last(now, open.partition());
    for (Gap gap : now.gaps()) {
      if (gap.partition() == open.partition() && gap.segment().equals(open.id())) {
        return "sealed by force at offset "
            + gap.fromOffset()
            + "; the log continues at "
            + gap.toOffset()
            + (next == null ? "" : ", written by node " + next.writer());
      }
    }
    return "sealed without loss, enough replicas answered in the end";
  }
}
