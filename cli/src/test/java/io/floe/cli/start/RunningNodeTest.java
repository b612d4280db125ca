package io.floe.cli.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.cli.Floe;
import io.floe.cli.process.ReadyLine;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// What `floe start` makes of its command line, in this process.
final class RunningNodeTest {
  @TempDir Path dir;

  private static StartCommand parse(String... arguments) {
    CommandLine floe = Floe.commandLine();
    floe.parseArgs(arguments);
    return Objects.requireNonNull(floe.getSubcommands().get("start")).getCommand();
  }

  private RunningNode start(String... arguments) {
    Stream<String> own = Stream.of("--data-dir", dir.toString(), "--cluster", "127.0.0.1:0");
    String[] all = Stream.concat(Stream.of(arguments), own).toArray(String[]::new);
    return RunningNode.start(parse(all).settings());
  }

  @Test
  void hasWhatTheUserSetThenWhatANodeWantsThenTheDefaults() throws Exception {
    int port = FreePorts.next();
    try (RunningNode running =
        start(
            "start",
            "--set",
            "floe.gateway.listen-port=" + port,
            "--set",
            "floe.store.io=file_channel")) {
      assertThat(running.ready().kafka()).isEqualTo("127.0.0.1:" + port);
      Config config = running.node().system().settings().config();
      // Not the 8 MiB of programs that use the journal alone.
      assertThat(config.getBytes("floe.journal.write-bytes-max")).isEqualTo(96L << 20);
      assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
      for (String reader : List.of("floe.store", "floe.journal", "floe.snapshot-store")) {
        assertThat(config.getString(reader + ".io")).as(reader).isEqualTo("file_channel");
      }
      // However large a write of the journal may be.
      assertThat(sizeBytes(dir.resolve("metadata"))).isLessThan(2 << 20);
    }
  }

  @Test
  void keepsItsBoundAndAdvertisedAddressesWhenItRejoins() throws Exception {
    // On 127.0.0.1, another test could take a port while the node is down.
    String host = "127.0.0.77:";
    ServerSettings settings =
        parse(
                "start",
                "--data-dir=" + dir,
                "--cluster=" + host + 0,
                "--kafka=" + host + 0,
                "--set=floe.cluster.advertised-host=localhost",
                "--set=floe.gateway.listeners.outside.listen-port=0",
                "--set=floe.gateway.listeners.outside.advertised-host=example.com",
                "--set=floe.gateway.listeners.outside.advertised-port=443")
            .settings();
    ReadyLine ready;
    try (RunningNode first = RunningNode.start(settings)) {
      ready = first.ready();
      settings = first.restartSettings();
    }

    ReadyLine.Advertised advertised = Objects.requireNonNull(ready.advertised());
    assertThat(Stream.of(ready.cluster(), ready.data(), ready.nativeClients()))
        .allMatch(address -> address.startsWith(host))
        .map(address -> address.replace(host, "localhost:"))
        .containsExactly(advertised.cluster(), advertised.data(), advertised.nativeClients());
    assertThat(advertised.advertisedListeners())
        .isEqualTo("PLAINTEXT://" + ready.kafka() + ",OUTSIDE://example.com:443");
    assertThat(ReadyLine.parse(ready.format())).isEqualTo(ready);
    try (RunningNode again = RunningNode.start(settings)) {
      assertThat(again.ready()).isEqualTo(ready);
    }
  }

  @Test
  void readsSeedsWithSpacesAndATrailingCommaButNotAnEmptyList() {
    assertThat(
            parse("start", "--node-id", "1", "--seeds", "a:1, [::1]:2, ", "--seeds", "c:3")
                .settings()
                .seeds())
        .map(HostPort::toString)
        .containsExactly("a:1", "[::1]:2", "c:3");
    assertThatThrownBy(() -> parse("start", "--seeds", " ").settings())
        .hasMessageStartingWith("--seeds: ");
  }

  @Test
  void namesTheOptionWhosePortIsTaken() throws IOException {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    try (ServerSocket tcp = new ServerSocket(0, 1, loopback);
        DatagramSocket udp = new DatagramSocket(0, loopback)) {
      String takenTcp = "127.0.0.1:" + tcp.getLocalPort();
      assertThatThrownBy(() -> start("start", "--kafka", "127.0.0.1:0", "--walrus", takenTcp))
          .hasMessageContaining("--walrus");
      String takenUdp = "127.0.0.1:" + udp.getLocalPort();
      assertThatThrownBy(() -> start("start", "--kafka", "127.0.0.1:0", "--data", takenUdp))
          .hasMessageContaining("--data");
    }
  }

  @Test
  void namesTheOptionWhoseAddressIsMalformed() {
    assertThatThrownBy(() -> start("start", "--native", "no"))
        .hasMessage("--native: 'no' is not HOST:PORT, nor off");
  }

  @Test
  void refusesAnAdvertisedHostWithAPort() {
    for (String setting : List.of("floe.gateway", "floe.native")) {
      String override = setting + ".advertised-host=floe1:9092";
      assertThatThrownBy(() -> start("start", "--kafka", "127.0.0.1:0", "--set", override))
          .hasMessageContainingAll(setting, "advertised-host", "'floe1:9092' is not a host name");
    }
  }

  private static long sizeBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(RunningNodeTest::size).sum();
    }
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
