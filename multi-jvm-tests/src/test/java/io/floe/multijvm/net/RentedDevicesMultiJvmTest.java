package io.floe.multijvm.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.storage.io.FileSystemKind;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Capped volumes and links on the real kernel. A time is only ever compared with the least that a
/// cap or a delay allows, which a slow machine cannot break.
final class RentedDevicesMultiJvmTest {
  private static final int BYTES = 2 << 20;
  private static final long VOLUME_BYTES = 64 << 20;

  @TempDir Path disk;

  private static void assumeVolumes() throws IOException {
    Assumptions.assumeTrue(
        Files.isWritable(Path.of("/dev/loop-control"))
            && !WriteCap.ofThisProcess().files().isEmpty(),
        "a capped volume needs root and a cgroup that controls I/O");
  }

  private static Path sysfs(Path mountPoint) {
    return Path.of("/sys/block").resolve(mountPoint.getFileName());
  }

  private static String id(Path mountPoint) throws IOException {
    return Files.readString(sysfs(mountPoint).resolve("dev")).strip();
  }

  private static List<String> rules(String id) throws IOException {
    return Files.readAllLines(WriteCap.ofThisProcess().files().getFirst()).stream()
        .filter(rule -> rule.startsWith(id + " "))
        .toList();
  }

  private void assertGone(Path mountPoint, String id) throws IOException {
    assertThat(mountPoint).doesNotExist();
    assertThat(sysfs(mountPoint)).doesNotExist();
    assertThat(rules(id)).isEmpty();
    assertThat(disk).isEmptyDirectory();
  }

  @Test
  void volumeHasAJournalCapsAndCountsWriteBackAndLeavesNothing() throws IOException {
    assumeVolumes();
    Path directory;
    String id;
    try (LoopVolume volume = LoopVolume.create(disk, VOLUME_BYTES)) {
      directory = volume.directory();
      id = id(directory);
      assertThat(FileSystemKind.of(directory).name()).isEqualTo("ext4 with a journal");
      volume.cap(BYTES);
      LoopVolume.Counters before = volume.counters();
      long beganNanos = System.nanoTime();
      for (int i = 0; i < 8; i++) {
        Files.write(directory.resolve("file-" + i), new byte[BYTES / 8]);
      }
      Programs.run("sync", "-f", directory.toString());

      assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
          .isGreaterThan(Duration.ofMillis(500));
      LoopVolume.Counters used = volume.counters().since(before);
      assertThat(used.writtenBytes()).isBetween((long) BYTES, 2L * BYTES);
      assertThat(used.writes()).isBetween(1L, BYTES / 4096L);
      assertThat(rules(id)).hasSize(1);
    }
    assertGone(directory, id);
  }

  @Test
  void volumeOfAKilledRunGoesWithTheNextRun() throws Exception {
    assumeVolumes();
    Process dead =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Abandoned.class.getName(),
                disk.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Path directory;
    String id;
    try (var out = dead.inputReader(StandardCharsets.UTF_8)) {
      directory = Path.of(String.valueOf(out.readLine()));
      id = id(directory);
      assertThat(rules(id)).hasSize(1);
    } finally {
      dead.destroyForcibly().waitFor();
    }

    RunRegistry.endDeadRuns();
    assertGone(directory, id);
  }

  @Test
  void cleanUpSparesADeviceWhoseNumberAnotherRunHasTaken() throws IOException {
    assumeVolumes();
    try (LoopVolume volume = LoopVolume.create(disk, VOLUME_BYTES)) {
      volume.cap(BYTES);
      String name = String.valueOf(volume.directory().getFileName());
      int number = Integer.parseInt(name.substring("loop".length()));

      new LoopDevice(number, disk.resolve("of-a-dead-run.img"), disk).remove();

      assertThat(rules(id(volume.directory()))).hasSize(1);
    }
  }

  @Test
  void volumeThatCannotBeMadeLeavesNothing() throws IOException {
    assumeVolumes();
    assertThatThrownBy(() -> LoopVolume.create(disk, 4096))
        .hasMessageContainingAll("cannot make a loop volume", "mkfs.ext4");
    assertThat(disk).isEmptyDirectory();
  }

  @Test
  void linksAreCappedCountedAndDelayed() throws Exception {
    try (Network network = Networks.open()) {
      Assumptions.assumeTrue(network.canDrop(), network.describe());
      try (CappedLinks links = new CappedLinks(Ethernet.of(network, 2))) {
        links.cap(2L * BYTES * Byte.SIZE);
        Duration roundTrip = Duration.ofMillis(20);
        var _ = links.delay(roundTrip);
        assertThat(links.roundTrips(1, 2).median()).isGreaterThan(roundTrip);

        assertThat(transfer((Namespaces) network, 1, 2)).isGreaterThan(Duration.ofMillis(400));
        assertThat(links.counters(List.of(1)).sentBytes()).isGreaterThan(BYTES);
        CappedLinks.Counters second = links.counters(List.of(2));
        assertThat(second.receivedBytes()).isGreaterThan(BYTES);
        assertThat(second.sentBytes()).isLessThan(BYTES / 2);

        // A client's link has no cap, so these meet one direction of the node's link each.
        assertThat(transfer((Namespaces) network, Network.CLIENTS, 1))
            .isGreaterThan(Duration.ofMillis(400));
        assertThat(transfer((Namespaces) network, 1, Network.CLIENTS))
            .isGreaterThan(Duration.ofMillis(400));

        links.liftCap();
        assertThatThrownBy(() -> links.counters(List.of(1))).hasMessageContaining("has no cap");
      }
    }
  }

  private static Duration transfer(Namespaces network, int from, int to) throws Exception {
    String address = network.address(to);
    try (ServerSocket server =
            Libc.inNamespace(
                network.file(to), () -> new ServerSocket(0, 1, InetAddress.ofLiteral(address)));
        Socket sender =
            Libc.inNamespace(network.file(from), () -> new Socket(address, server.getLocalPort()));
        Socket receiver = server.accept()) {
      FutureTask<Long> received =
          new FutureTask<>(
              () -> receiver.getInputStream().transferTo(OutputStream.nullOutputStream()));
      Thread.ofPlatform().daemon().start(received);
      long beganNanos = System.nanoTime();
      sender.getOutputStream().write(new byte[BYTES]);
      sender.shutdownOutput();
      assertThat(received.get()).isEqualTo(BYTES);
      return Duration.ofNanos(System.nanoTime() - beganNanos);
    }
  }

  /// A run that is killed while it has a capped volume.
  static final class Abandoned {
    private Abandoned() {}

    public static void main(String[] arguments) throws Exception {
      LoopVolume volume = LoopVolume.create(Path.of(arguments[0]), VOLUME_BYTES);
      volume.cap(BYTES);
      System.out.println(volume.directory());
      Thread.sleep(60_000);
    }
  }
}
