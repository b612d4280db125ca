package io.floe.multijvm.net;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Makes the links of a namespace network behave like Ethernet, for measurements.
///
/// By default a veth link passes a 64 KiB packet of TCP or UDP uncut, whatever its MTU. Here a node
/// hands such packets to its device, as it does to a card with segmentation offload. The bridge's
/// port towards the receiver cuts them to the MTU, and the receiver's device joins them again
/// (GRO). TCP and UDP thus keep their offloads, and both pay the same for cutting in software.
///
/// ```
///   eth0 ── 64 KiB ──▶ bridge ──▶ port: cuts ── 1500 bytes ──▶ eth0: GRO
/// ```
///
/// Ownership: all that it changes goes when the network is closed. Thread-safety: none.
public final class Ethernet {
  /// The default of veth links and bridges.
  public static final int MTU = 1500;

  private static final ObjectMapper JSON = new ObjectMapper();

  /// A switch's buffer. Without a queue, veth drops what exceeds its ring of 256 packets.
  static final String QUEUE = "pfifo limit 10000";

  private static final String LOSS_TABLE = "table bridge loss";
  private static final String COUNT_TABLE = "table bridge racks";

  private final Namespaces network;
  private final List<Integer> nodes;

  /// What passed between nodes while they lost packets.
  ///
  /// @param packets all of them, also the dropped ones
  /// @param oversized those above the MTU, whose loss would have been that of many packets
  public record Loss(long packets, long dropped, long oversized) {
    public double percent() {
      return packets == 0 ? 0 : 100.0 * (double) dropped / (double) packets;
    }
  }

  private Ethernet(Namespaces network, List<Integer> nodes) {
    this.network = network;
    this.nodes = nodes;
  }

  /// Makes nodes 1 to `count`, and sets their links and that of the clients.
  ///
  /// @throws IOException also when the network is loopback, with the reason
  public static Ethernet of(Network network, int count) throws IOException {
    if (!(network instanceof Namespaces namespaces)) {
      throw new IOException(((Loopback) network).reason());
    }
    Ethernet links = new Ethernet(namespaces, IntStream.rangeClosed(1, count).boxed().toList());
    for (int end : links.ends()) {
      var _ = network.address(end);
      Offloads.set(namespaces.hubFile(), Namespaces.port(end), Offloads.SEGMENTATION, false);
      Offloads.set(namespaces.file(end), namespaces.device(end), Offloads.GRO, true);
    }
    links.setQueues(QUEUE);
    return links;
  }

  Namespaces network() {
    return network;
  }

  List<Integer> nodes() {
    return nodes;
  }

  private List<Integer> ends() {
    return IntStream.rangeClosed(Network.CLIENTS, nodes.size()).boxed().toList();
  }

  /// New namespaces take it from the machine.
  public String congestionControl() throws IOException {
    return Files.readString(Path.of("/proc/sys/net/ipv4/tcp_congestion_control")).strip();
  }

  /// Cuts a node off silently, as a loss of power does: its peers get no reset and no ICMP error.
  public void unplug(int node) throws IOException {
    inHub("", "ip", "link", "set", Namespaces.port(node), "nomaster");
  }

  /// Ends [#unplug].
  public void plug(int node) throws IOException {
    inHub("", "ip", "link", "set", Namespaces.port(node), "master", "bridge");
  }

  /// Drops 1 to 1,000 of a thousand packets between any two nodes, at random. Clients lose nothing.
  public void beginLoss(int perMille) throws IOException {
    // The bridge must see single packets, so the senders cut them meanwhile.
    setSegmentation(false);
    inHub(
        """
        %s {
          counter passing {}
          counter oversized {}
          counter dropped {}
          chain forward {
            type filter hook forward priority 0;
            iifname "%s" accept
            oifname "%2$s" accept
            ether type != ip accept
            counter name passing
            meta length > %d counter name oversized
            numgen random mod 1000 <= %d counter name dropped drop
          }
        }
        """
            .formatted(LOSS_TABLE, Namespaces.port(Network.CLIENTS), MTU, perMille - 1),
        "nft",
        "-f",
        "-");
  }

  /// Ends [#beginLoss].
  public Loss endLoss() throws IOException {
    Map<String, Long> packets = endTable(LOSS_TABLE, "packets");
    return new Loss(
        packets.getOrDefault("passing", 0L),
        packets.getOrDefault("dropped", 0L),
        packets.getOrDefault("oversized", 0L));
  }

  /// Bytes of IP packets.
  ///
  /// @param ofClients between the clients and the nodes outside their rack
  public record Crossings(long betweenNodes, long ofClients) {}

  /// Counts the bytes between racks, where each node has its own.
  ///
  /// @param clientsRack the node in the clients' rack
  /// @param storePort of the object store, whose traffic is free
  public void beginCount(int clientsRack, int storePort) throws IOException {
    setSegmentation(false);
    inHub(
        """
        %1$s {
          counter nodes {}
          counter clients {}
          chain forward {
            type filter hook forward priority 0;
            ether type != ip accept
            oifname "%2$s" tcp dport %4$d accept
            iifname "%2$s" tcp sport %4$d accept
            iifname "%2$s" oifname "%3$s" accept
            iifname "%3$s" oifname "%2$s" accept
            iifname "%2$s" counter name clients accept
            oifname "%2$s" counter name clients accept
            counter name nodes
          }
        }
        """
            .formatted(
                COUNT_TABLE,
                Namespaces.port(Network.CLIENTS),
                Namespaces.port(clientsRack),
                storePort),
        "nft",
        "-f",
        "-");
  }

  /// Ends [#beginCount].
  public Crossings endCount() throws IOException {
    Map<String, Long> bytes = endTable(COUNT_TABLE, "bytes");
    return new Crossings(bytes.getOrDefault("nodes", 0L), bytes.getOrDefault("clients", 0L));
  }

  /// Deletes a table, and returns one field of each of its counters.
  private Map<String, Long> endTable(String table, String field) throws IOException {
    Map<String, Long> values = new HashMap<>();
    String listed = inHub("", "nft", "-j", "list counters " + table);
    for (JsonNode item : JSON.readTree(listed).path("nftables")) {
      JsonNode counter = item.path("counter");
      values.put(counter.path("name").asText(), counter.path(field).asLong());
    }
    inHub("", "nft", "delete " + table);
    setSegmentation(true);
    return values;
  }

  private void setSegmentation(boolean isOn) throws IOException {
    for (int node : nodes) {
      Offloads.set(network.file(node), network.device(node), Offloads.SEGMENTATION, isOn);
    }
  }

  /// Adds this much to every round trip, also to those of the clients.
  ///
  /// @throws IOException when the kernel has no netem
  public void beginDelay(Duration roundTrip) throws IOException {
    // The default queue of 1,000 packets would overflow, and add loss.
    setQueues("netem limit 100000 delay " + roundTrip.toNanos() / 2000 + "us");
  }

  /// Ends [#beginDelay].
  public void endDelay() throws IOException {
    setQueues(QUEUE);
  }

  private void setQueues(String qdisc) throws IOException {
    StringBuilder batch = new StringBuilder();
    for (int end : ends()) {
      batch.append("qdisc replace dev %s root %s\n".formatted(Namespaces.port(end), qdisc));
    }
    inHub(batch.toString(), "tc", "-batch", "-");
  }

  String inHub(String input, String... command) throws IOException {
    List<String> all = new ArrayList<>(List.of("nsenter", "--net=" + network.hubFile()));
    all.addAll(List.of(command));
    return Programs.feed(input, all.toArray(String[]::new));
  }
}
