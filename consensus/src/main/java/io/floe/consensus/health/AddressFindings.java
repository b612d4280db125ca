package io.floe.consensus.health;

import io.floe.consensus.placement.LivenessView;
import io.floe.model.NodeId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Finds running nodes that advertise the same address, or one that only their own machine can use.
/// A stopped node does not count, because its successor or another pod may rightly have taken its
/// address.
final class AddressFindings {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost\\.?|127(\\.\\d+){3}|\\[?::1]?");

  private AddressFindings() {}

  static List<Finding> of(LivenessView view, Connectivity connectivity) {
    Map<String, Set<NodeId>> clients = new TreeMap<>();
    Map<String, Set<NodeId>> data = new TreeMap<>();
    Map<String, Set<NodeId>> local = new TreeMap<>();
    Set<String> remoteListeners = new TreeSet<>();
    for (NodeRecord node : view.metadata().nodes()) {
      NodeReport report = connectivity.reports().get(node.id());
      if (!view.isLive(node.id()) && report == null) {
        continue;
      }
      for (KafkaEndpoint endpoint : node.kafkaEndpoints()) {
        add(clients, address(endpoint.host(), endpoint.port()), node.id());
        if (LOOPBACK.matcher(endpoint.host()).matches()) {
          local.computeIfAbsent(endpoint.listener(), _ -> new TreeSet<>()).add(node.id());
        } else {
          remoteListeners.add(endpoint.listener());
        }
      }
      if (report != null && report.nativeAddress() != null) {
        add(clients, report.nativeAddress(), node.id());
      }
      if (node.dataPort() != 0) {
        add(data, address(node.dataHost(), node.dataPort()), node.id());
      }
    }
    List<Finding> findings =
        shared(
            clients,
            "clients",
            "the advertised-host and advertised-port of their listeners (floe.gateway, floe.native). Until then, clients reach only one of them");
    findings.addAll(
        shared(data, "other nodes", "floe.replication.advertised-host and advertised-port"));
    // If all nodes advertise loopback, they run on the clients' machine or behind its mapped ports.
    local.keySet().retainAll(remoteListeners);
    local.forEach((listener, nodes) -> findings.add(loopback(listener, nodes)));
    return findings;
  }

  private static Finding loopback(String listener, Set<NodeId> nodes) {
    return new Finding(
        Finding.Kind.ADDRESS_LOOPBACK,
        List.copyOf(nodes),
        List.of(),
        "the Kafka listener %s advertises a loopback address on %s, but not on the other nodes"
            .formatted(listener, NodeNames.all(nodes)),
        "set its advertised-host (floe.gateway) there, and restart; clients on other machines cannot reach the partitions that such a node leads");
  }

  static String address(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  private static void add(Map<String, Set<NodeId>> owners, String address, NodeId node) {
    String spelling =
        address
            .toLowerCase(Locale.ROOT)
            .replace(".:", ":")
            .replaceFirst("^localhost:", "127.0.0.1:");
    owners.computeIfAbsent(spelling, _ -> new TreeSet<>()).add(node);
  }

  private static List<Finding> shared(
      Map<String, Set<NodeId>> owners, String audience, String settings) {
    // Clients can use a node's own address, and may never use the shared one.
    Set<NodeId> reachable = new TreeSet<>();
    owners.values().stream().filter(nodes -> nodes.size() == 1).forEach(reachable::addAll);
    List<Finding> findings = new ArrayList<>();
    owners.forEach(
        (address, nodes) -> {
          if (nodes.size() > 1) {
            findings.add(
                new Finding(
                    reachable.containsAll(nodes)
                        ? Finding.Kind.LISTENER_SHARED
                        : Finding.Kind.ADDRESS_SHARED,
                    List.copyOf(nodes),
                    List.of(),
                    "%s advertise the same address to %s: %s"
                        .formatted(NodeNames.all(nodes), audience, address),
                    "give each node an address of its own, and restart those that change; see "
                        + settings));
          }
        });
    return findings;
  }
}
