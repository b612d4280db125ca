package io.floe.actors.metrics;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.transport.TransportStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The findings about kernel limits that slow down replication.
public record NetworkFindings(Supplier<TransportStatistics> transport) implements FindingSource {
  @Override
  public List<Finding> findings() {
    TransportStatistics statistics = transport.get();
    if (statistics.peers().isEmpty()) {
      return List.of();
    }
    TransportStatistics.Network network = statistics.network();
    List<Finding> findings = new ArrayList<>();
    if (network.sendRefusal() != null) {
      findings.add(offloadOff("sends", network.sendRefusal()));
    }
    if (network.receiveRefusal() != null) {
      findings.add(offloadOff("reads", network.receiveRefusal()));
    }
    if (network.hasRemotePeer() && network.windowBytes() < network.configuredWindowBytes()) {
      findings.add(
          info(
              "WINDOW_LOWERED",
              "the kernel limits the receive window of replication to %d KiB"
                  .formatted(network.windowBytes() >> 10),
              "a peer sends at most one window per round trip: raise net.core.rmem_max and"
                  + " net.core.wmem_max to at least %d and restart the node"
                      .formatted(network.configuredWindowBytes())));
    }
    return findings;
  }

  private static Finding offloadOff(String verb, String cause) {
    return info(
        "UDP_OFFLOAD_OFF",
        "replication " + verb + " one datagram per system call",
        "this takes several times the CPU; the cause: " + cause);
  }

  private static Finding info(String kind, String what, String advice) {
    return new Finding(Severity.INFO, kind, List.of(), 0, List.of(), what, advice);
  }
}
