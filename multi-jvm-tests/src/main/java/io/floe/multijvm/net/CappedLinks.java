package io.floe.multijvm.net;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives each node of an [Ethernet] a link with a limited rate in both directions, and delays the
/// packets between nodes. The clients' link has no limit, and their packets no delay.
///
/// ```
///   eth0: tbf ──▶ port ──▶ line: half a round trip ──▶ receiver's port: tbf ──▶ eth0
///                   └────▶ bridge ──▶ clients
/// ```
///
/// The line is a veth pair with netem, or a [DelayLine] if the kernel has no netem.
///
/// Ownership: close it before the network, with which the rest goes. Thread-safety: none.
public final class CappedLinks implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String LINE = "line";
  private static final String LINE_END = "line-end";

  private final Ethernet ethernet;
  private final Namespaces network;
  private @Nullable DelayLine line;

  /// What the links of some nodes have carried since they were capped, with all headers.
  ///
  /// @param drops packets that found a queue full
  public record Counters(long sentBytes, long receivedBytes, long drops) {
    public Counters since(Counters earlier) {
      return new Counters(
          sentBytes - earlier.sentBytes,
          receivedBytes - earlier.receivedBytes,
          drops - earlier.drops);
    }
  }

  public CappedLinks(Ethernet ethernet) {
    this.ethernet = ethernet;
    network = ethernet.network();
  }

  /// Sets or changes the rate of every node's link.
  public void cap(long bitsPerSecond) throws IOException {
    try {
      // The burst must hold a packet of 64 KiB with the headers of its pieces.
      setQueues("tbf rate " + bitsPerSecond + "bit burst 96kb limit 256kb");
    } catch (IOException e) {
      throw new IOException(
          "a capped link needs tc and the kernel's sch_tbf: " + e.getMessage(), e);
    }
  }

  /// Ends [#cap].
  public void liftCap() throws IOException {
    setQueues(Ethernet.QUEUE);
  }

  private void setQueues(String qdisc) throws IOException {
    StringBuilder ports = new StringBuilder();
    for (int node : ethernet.nodes()) {
      String replace = "qdisc replace dev %s root " + qdisc + "\n";
      ports.append(replace.formatted(Namespaces.port(node)));
      tcAt(node, replace.formatted(network.device(node)), "-batch", "-");
    }
    ethernet.inHub(ports.toString(), "tc", "-batch", "-");
  }

  /// Adds this much to the round trip between any two nodes, for good.
  ///
  /// @return what delays the packets, for people
  /// @throws IOException if the kernel has neither way; the links then work without a delay
  public String delay(Duration roundTrip) throws IOException {
    Duration oneWay = roundTrip.dividedBy(2);
    if (makeNetemLine(oneWay)) {
      divert(LINE_END);
      return "netem";
    }
    try {
      line = DelayLine.open(network.hubFile(), LINE, oneWay);
    } catch (IOException e) {
      throw new IOException(
          "the kernel has no netem, and no tap device with UDP segmentation (/dev/net/tun, Linux"
              + " 6.2): "
              + e.getMessage(),
          e);
    }
    divert(LINE);
    return "a delay line in user space";
  }

  private boolean makeNetemLine(Duration oneWay) throws IOException {
    ethernet.inHub("", "ip", "link", "add", LINE, "type", "veth", "peer", "name", LINE_END);
    // The default queue of 1,000 packets would overflow, and add loss.
    String netem =
        "qdisc add dev %s root netem limit 100000 delay %dus\n"
            .formatted(LINE, oneWay.toNanos() / 1000);
    try {
      ethernet.inHub(netem, "tc", "-batch", "-");
      return true;
    } catch (IOException noNetem) {
      ethernet.inHub("", "ip", "link", "del", LINE);
      return false;
    }
  }

  /// Leads the IP packets between nodes into the line, and from its end to their receivers.
  private void divert(String end) throws IOException {
    ethernet.inHub("", "ip", "link", "set", LINE, "up");
    ethernet.inHub("", "ip", "link", "set", end, "up");
    String redirect =
        "filter add dev %s ingress protocol ip prio 1 u32 match ip dst %s/32"
            + " action mirred egress redirect dev %s\n";
    // The way out comes first, so that a missing kernel module leaves the links working.
    StringBuilder out = new StringBuilder("qdisc add dev " + end + " ingress\n");
    StringBuilder in = new StringBuilder();
    for (int node : ethernet.nodes()) {
      String port = Namespaces.port(node);
      out.append(redirect.formatted(end, network.address(node), port));
      in.append("qdisc add dev " + port + " ingress\n");
      for (int peer : ethernet.nodes()) {
        in.append(redirect.formatted(port, network.address(peer), LINE));
      }
    }
    ethernet.inHub(out.append(in).toString(), "tc", "-batch", "-");
  }

  /// The sums for some nodes.
  public Counters counters(List<Integer> nodes) throws IOException {
    JsonNode ports = JSON.readTree(ethernet.inHub("", "tc", "-s", "-j", "qdisc", "show"));
    long sentBytes = 0;
    long receivedBytes = 0;
    long drops = 0;
    for (int node : nodes) {
      JsonNode own = JSON.readTree(tcAt(node, "", "-s", "-j", "qdisc", "show"));
      JsonNode out = bucket(own, network.device(node));
      JsonNode in = bucket(ports, Namespaces.port(node));
      sentBytes += out.required("bytes").asLong();
      receivedBytes += in.required("bytes").asLong();
      drops += out.required("drops").asLong() + in.required("drops").asLong();
    }
    return new Counters(sentBytes, receivedBytes, drops);
  }

  private static JsonNode bucket(JsonNode qdiscs, String device) throws IOException {
    for (JsonNode qdisc : qdiscs) {
      if (qdisc.path("dev").asText().equals(device) && qdisc.path("kind").asText().equals("tbf")) {
        return qdisc;
      }
    }
    throw new IOException("the link " + device + " has no cap");
  }

  /// Starts to measure the round trips between two nodes.
  public RoundTrips roundTrips(int from, int to) throws IOException {
    return RoundTrips.start(network, from, to);
  }

  private String tcAt(int node, String input, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(network.enter(node));
    command.add("tc");
    command.addAll(List.of(arguments));
    return Programs.feed(input, command.toArray(String[]::new));
  }

  @Override
  public void close() {
    if (line != null) {
      line.close();
    }
  }
}
