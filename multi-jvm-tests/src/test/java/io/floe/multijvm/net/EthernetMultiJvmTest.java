package io.floe.multijvm.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Node 1 sends to a sink on node 2 by TCP, and the kernel's counters show what the links did.
final class EthernetMultiJvmTest {
  private static final int BYTES = 16 << 20;
  private static final long PACKETS = BYTES / Ethernet.MTU;

  private static Network network;
  private static Ethernet links;
  private static Process sink;
  private static BufferedReader received;
  private static int port;

  @BeforeAll
  static void startSink() throws IOException {
    network = Networks.open();
    Assumptions.assumeTrue(network.canDrop(), network.describe());
    links = Ethernet.of(network, 2);
    List<String> command = new ArrayList<>(network.enter(2));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Sink.class.getName()));
    sink = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    received = sink.inputReader(StandardCharsets.UTF_8);
    port = Integer.parseInt(received.readLine());
  }

  @AfterAll
  static void stop() throws Exception {
    if (sink != null) {
      sink.destroyForcibly().waitFor();
    }
    network.close();
  }

  private static void transfer() throws IOException {
    List<String> command = new ArrayList<>(network.enter(1));
    String copy =
        "dd if=/dev/zero bs=%d count=1 status=none >/dev/tcp/%s/%d"
            .formatted(BYTES, network.address(2), port);
    command.addAll(List.of("bash", "-c", copy));
    Programs.run(command.toArray(String[]::new));
    assertThat(received.readLine()).isEqualTo(Integer.toString(BYTES));
  }

  /// A number in the last line with this start, of a file in the sink's `/proc/net`.
  private static long counter(String file, String start, int column) throws IOException {
    return Long.parseLong(
        Files.readAllLines(Path.of("/proc/" + sink.pid(), "net", file)).stream()
            .map(String::strip)
            .filter(line -> line.startsWith(start))
            .toList()
            .getLast()
            .split(" +", -1)[column]);
  }

  private static long packetsAtDevice() throws IOException {
    return counter("dev", "eth0:", 2);
  }

  private static long packetsAtIp() throws IOException {
    return counter("snmp", "Ip:", 3);
  }

  @Test
  void packetsArriveCutToTheMtuAndAreJoinedAgain() throws IOException {
    long atDevice = packetsAtDevice();
    long atIp = packetsAtIp();
    transfer();
    assertThat(packetsAtDevice() - atDevice).isGreaterThan(PACKETS);
    assertThat(packetsAtIp() - atIp).isLessThan(PACKETS / 2);
  }

  @Test
  void lossDropsSinglePacketsAndCountsThem() throws IOException {
    links.beginLoss(10);
    transfer();
    Ethernet.Loss loss = links.endLoss();
    assertThat(loss.packets()).isGreaterThan(PACKETS);
    assertThat(loss.oversized()).isZero();
    assertThat(loss.percent()).isBetween(0.4, 2.0);

    links.beginLoss(10);
    assertThat(links.endLoss().packets()).as("the next loss counts anew").isLessThan(PACKETS);
  }

  @Test
  void clientsLoseNothing() throws IOException {
    links.beginLoss(1000);
    try {
      connect(Duration.ofMinutes(1));
    } finally {
      var _ = links.endLoss();
    }
  }

  @Test
  void unpluggedNodeIsSilentUntilItIsPluggedIn() throws IOException {
    links.unplug(2);
    try {
      assertThatThrownBy(() -> connect(Duration.ofMillis(200)))
          .isInstanceOf(SocketTimeoutException.class);
    } finally {
      links.plug(2);
    }
    connect(Duration.ofMinutes(1));
  }

  @Test
  @Tag("full")
  void delayLengthensARoundTrip() throws IOException {
    Duration delay = Duration.ofMillis(200);
    try {
      links.beginDelay(delay);
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("qdisc kind is unknown");
      Assumptions.abort("the kernel has no netem");
    }
    try {
      long beganNanos = System.nanoTime();
      connect(Duration.ofMinutes(1));
      assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThan(delay);
    } finally {
      links.endDelay();
    }
  }

  private static void connect(Duration limit) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(network.address(2), port), (int) limit.toMillis());
    }
    assertThat(received.readLine()).isEqualTo("0");
  }

  /// Prints its port, and then the number of bytes of each connection.
  static final class Sink {
    private Sink() {}

    public static void main(String[] arguments) throws IOException {
      try (ServerSocket server = new ServerSocket(0)) {
        server.setSoTimeout(120_000);
        System.out.println(server.getLocalPort());
        while (true) {
          try (Socket socket = server.accept()) {
            System.out.println(socket.getInputStream().transferTo(OutputStream.nullOutputStream()));
          }
        }
      }
    }
  }
}
