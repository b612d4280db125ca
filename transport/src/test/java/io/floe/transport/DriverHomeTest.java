package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverHomeTest {
  @TempDir Path parent;

  private TransportSettings.Builder settings(int node) {
    return Station.settings(node, 1).directory(parent);
  }

  private List<String> names() throws IOException {
    try (Stream<Path> found = Files.list(parent)) {
      return found.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void theDirectoryIsThereWhileTheTransportRunsAndGoneAfterwards() throws Exception {
    Station b = Station.start(settings(2).build());
    try (b;
        Station a = Station.start(settings(1).build())) {
      assertThat(names()).hasSize(2);
      assertThat(names().getFirst()).startsWith("floe-1-" + ProcessHandle.current().pid() + "-");
      Station.connect(a, b);
      b.close();
      assertThat(names()).hasSize(1);
      a.awaitLoss(b);
    }
    assertThat(names()).isEmpty();
  }

  @Test
  void aStartThatFailsLeavesNothing() throws Exception {
    try (DatagramSocket taken =
        new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
      DataAddress address = new DataAddress("127.0.0.1", taken.getLocalPort());
      TransportSettings ours = settings(1).build();
      assertThatThrownBy(
              () ->
                  Station.start(
                      TransportSettings.builder(
                              ours.node(), ours.clusterId(), ours.incarnation(), address)
                          .directory(parent)
                          .build()))
          .isInstanceOf(TransportException.class)
          .hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
    }
    assertThat(names()).isEmpty();
  }

  @Test
  void saysWhenThereIsNoRoom() {
    DriverSpace small = new DriverSpace(parent, parent, _ -> 1L << 30);
    assertThatThrownBy(
            () ->
                new Station(
                    settings(1).peersExpected(1_000).build(), small, InetAddress::getByName))
        .isInstanceOf(TransportException.class)
        .hasMessageContaining(parent.toString())
        .hasMessageContaining("MiB are needed for 1000 peers")
        .hasMessageContaining("--shm-size");
  }

  @Test
  void severalTransportsOfOneProcessKeepTheirDirectories() throws Exception {
    try (Station a = Station.start(settings(1).build());
        Station b = Station.start(settings(2).build());
        ChildNode child = ChildNode.start(parent, 9, Duration.ofSeconds(60))) {
      // Neither the second transport here nor another process took the first one's for a left-over.
      assertThat(names()).hasSize(3);
      assertThat(child.node).isNotEqualTo(a.node).isNotEqualTo(b.node);
    }
  }

  @Test
  void removesWhatADeadProcessLeftAndNothingElse() throws Exception {
    // A process that dies without a word while it holds its directory.
    try (ChildNode child = ChildNode.start(parent, 9, Duration.ofSeconds(60))) {
      assertThat(names()).hasSize(1);
      String ofChild = names().getFirst();
      // It lives: nobody touches it.
      try (Station a = Station.start(settings(1).build())) {
        assertThat(names()).hasSize(2).contains(ofChild);
        assertThat(a.transport.address().port()).isPositive();
      }
      child.signal("KILL");
      child.awaitEnd();
      assertThat(names()).containsExactly(ofChild);
    }
    Files.createDirectory(parent.resolve("floe-of-somebody-else"));
    Files.createDirectory(parent.resolve("other"));
    try (Station a = Station.start(settings(1).build())) {
      assertThat(a.transport.address().port()).isPositive();
      assertThat(names())
          .hasSize(3)
          .contains("floe-of-somebody-else", "other")
          .noneMatch(name -> name.startsWith("floe-9"));
    }
  }
}
