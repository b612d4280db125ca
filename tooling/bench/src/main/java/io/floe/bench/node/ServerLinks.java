package io.floe.bench.node;

import io.floe.bench.BenchException;
import io.floe.multijvm.net.Ethernet;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The network of `floe bench server`, which Floe and Kafka share: Ethernet for clusters where the
/// machine allows it, and otherwise loopback.
///
/// Thread-safety: none.
final class ServerLinks implements AutoCloseable {
  static final int LOSS_PER_MILLE = 1;
  static final Duration ROUND_TRIP = Duration.ofMillis(1);

  /// Chance spares this many packets once in 500 million steps.
  private static final long PACKETS_WITHOUT_LOSS_MAX = 20_000;

  private final Network network;
  private final @Nullable Ethernet ethernet;
  private final int nodes;
  private final String description;

  private ServerLinks(Network network, @Nullable Ethernet ethernet, int nodes, String description) {
    this.network = network;
    this.ethernet = ethernet;
    this.nodes = nodes;
    this.description = description;
  }

  /// @param nodes of each system
  static ServerLinks open(int nodes) throws IOException {
    if (nodes == 1) {
      return new ServerLinks(Networks.loopback(), null, nodes, "loopback");
    }
    Network network;
    try {
      network = Networks.open();
    } catch (IOException e) {
      return loopbackAfter(e, nodes);
    }
    return on(network, nodes);
  }

  /// Takes the network over.
  static ServerLinks on(Network network, int nodes) throws IOException {
    try {
      Ethernet ethernet = Ethernet.of(network, 2 * nodes);
      return new ServerLinks(
          network,
          ethernet,
          nodes,
          ("a namespace for each node, MTU %d; TCP (%s) and UDP packets are cut in software and"
                  + " joined by GRO")
              .formatted(Ethernet.MTU, ethernet.congestionControl()));
    } catch (IOException e) {
      network.close();
      return loopbackAfter(e, nodes);
    }
  }

  private static ServerLinks loopbackAfter(IOException cause, int nodes) {
    String why = "loopback instead of Ethernet, so no target applies: " + cause.getMessage();
    return new ServerLinks(Networks.loopback(), null, nodes, why);
  }

  boolean isEthernet() {
    return ethernet != null;
  }

  String describe() {
    return description;
  }

  Hosts floeHosts() {
    return new Hosts(network, 0, nodes);
  }

  Hosts kafkaHosts() {
    return new Hosts(network, nodes, nodes);
  }

  /// Why these links cannot run a workload.
  Optional<String> obstacle(ServerWorkload workload) throws IOException {
    if (workload != ServerWorkload.LOSS && workload != ServerWorkload.DELAY) {
      return Optional.empty();
    }
    if (ethernet == null) {
      return Optional.of("it needs network namespaces");
    }
    if (workload == ServerWorkload.DELAY) {
      try {
        ethernet.beginDelay(ROUND_TRIP);
      } catch (IOException e) {
        return Optional.of("it needs the kernel's netem (sch_netem)");
      }
      ethernet.endDelay();
    }
    return Optional.empty();
  }

  /// Gives the links the loss or the delay of a workload, if it has any.
  void impair(ServerWorkload workload) throws IOException {
    if (workload == ServerWorkload.LOSS) {
      Objects.requireNonNull(ethernet).beginLoss(LOSS_PER_MILLE);
    } else if (workload == ServerWorkload.DELAY) {
      Objects.requireNonNull(ethernet).beginDelay(ROUND_TRIP);
    }
  }

  /// Ends [#impair].
  ///
  /// @return what was lost, if the workload has loss
  Optional<Ethernet.Loss> restore(ServerWorkload workload) throws IOException {
    if (workload == ServerWorkload.LOSS) {
      return Optional.of(proven(Objects.requireNonNull(ethernet).endLoss()));
    }
    if (workload == ServerWorkload.DELAY) {
      Objects.requireNonNull(ethernet).endDelay();
    }
    return Optional.empty();
  }

  /// @throws BenchException when the counters show that single packets were not dropped
  static Ethernet.Loss proven(Ethernet.Loss loss) {
    boolean isSpared = loss.dropped() == 0 && loss.packets() > PACKETS_WITHOUT_LOSS_MAX;
    if (loss.packets() == 0 || isSpared || loss.oversized() > 0) {
      throw new BenchException("the links did not lose single packets: " + loss);
    }
    return loss;
  }

  @Override
  public void close() throws IOException {
    network.close();
  }
}
