package io.floe.actors.partition;

import io.floe.actors.replication.DataPlane;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.consensus.node.Impairment;
import io.floe.consensus.node.ImpairmentDetector;
import io.floe.consensus.node.StalledLinks;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.NodeId;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDisk;
import io.floe.storage.StoreStatistics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs this node's [ImpairmentDetector], and reports its verdict and the stalled links.
///
/// Thread-safety: the [StatusExchange]; [#findings] any thread.
public final class ImpairmentWatch implements FindingSource {
  private static final Logger LOG = LoggerFactory.getLogger(ImpairmentWatch.class);

  private static final String NETWORK_ADVICE =
      "look for a firewall or link that drops larger UDP datagrams, and try"
          + " floe.replication.udp-offload = off on the sender";

  private final SegmentStore store;
  private final StalledLinks stalls;
  private final ImpairmentDetector detector;
  private final CommitMeter meter = new CommitMeter();
  private volatile @Nullable Impairment impairment;

  public ImpairmentWatch(NodeId self, SegmentStore store, DataPlane plane) {
    this.store = store;
    stalls = plane.stalls();
    detector = new ImpairmentDetector(self, plane.deprioritized(), stalls);
  }

  ImpairmentDetector detector() {
    return detector;
  }

  /// Call it once a second.
  void check(LivenessView view, long nowNanos) {
    Map<Path, StoreStatistics> disks = new HashMap<>();
    for (StoreDisk disk : store.disks()) {
      disks.put(disk.store().directory(), disk.store().statistics());
    }
    CommitMeter.Reading reading = meter.read(disks);
    Impairment found =
        detector.check(reading.meanCommitNanos(), reading.writtenBytes(), view.live(), nowNanos);
    if (found != null && impairment == null) {
      LOG.atWarn().addKeyValue("cause", cause(found)).log("this node gives up its leaders");
    } else if (found == null && impairment != null) {
      LOG.atInfo().log("this node can lead partitions again");
    }
    impairment = found;
  }

  @Override
  public List<Finding> findings() {
    return findings(impairment, stalls.recent(System.nanoTime()));
  }

  static List<Finding> findings(
      @Nullable Impairment impairment, Map<NodeId, StalledLinks.Stall> stalls) {
    List<Finding> findings = new ArrayList<>();
    if (impairment != null) {
      // A cluster with one slower machine works, and may stay so.
      findings.add(
          finding(
              impairment instanceof Impairment.Stalls ? Severity.WARN : Severity.INFO,
              "NODE_IMPAIRED",
              cause(impairment),
              "the node gives up its leaders until it has recovered for a minute or more; "
                  + advice(impairment)));
    }
    for (boolean isOutbound : new boolean[] {true, false}) {
      List<NodeId> peers =
          stalls.entrySet().stream()
              .filter(each -> each.getValue().isOutbound() == isOutbound)
              .map(Map.Entry::getKey)
              .toList();
      if (!peers.isEmpty()) {
        String nodes =
            peers.stream()
                .map(NodeId::toString)
                .collect(Collectors.joining(", ", peers.size() == 1 ? "node " : "nodes ", ""));
        findings.add(
            finding(
                Severity.WARN,
                "REPLICATION_STALLED",
                "replication " + (isOutbound ? "to " : "from ") + nodes + " has stalled",
                "heartbeats arrive and records do not; " + NETWORK_ADVICE));
      }
    }
    return findings;
  }

  private static String cause(Impairment impairment) {
    return switch (impairment) {
      case Impairment.SlowDisk disk ->
          "the disk is slow (a commit takes %s, against %s on other nodes)"
              .formatted(millis(disk.commitNanos()), millis(disk.peersCommitNanos()));
      case Impairment.SlowResponses late ->
          "the process is slow (it responds %s late, against %s for other nodes)"
              .formatted(millis(late.delayNanos()), millis(late.peersDelayNanos()));
      case Impairment.Stalls links -> "the links to " + links.peers() + " nodes have stalled";
    };
  }

  private static String advice(Impairment impairment) {
    return switch (impairment) {
      case Impairment.SlowDisk _ -> "check the device, its I/O limits and what else uses it";
      case Impairment.SlowResponses _ ->
          "check its CPU limit, garbage collection, swapping and network link";
      case Impairment.Stalls _ -> NETWORK_ADVICE;
    };
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
  }

  private static Finding finding(Severity severity, String kind, String what, String advice) {
    return new Finding(severity, kind, List.of(), 0, List.of(), what, advice);
  }
}
