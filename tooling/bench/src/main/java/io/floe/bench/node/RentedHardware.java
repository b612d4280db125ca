package io.floe.bench.node;

import io.floe.bench.BenchException;
import io.floe.multijvm.net.CappedLinks;
import io.floe.multijvm.net.Ethernet;
import io.floe.multijvm.net.LoopVolume;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The capped volumes and links of the rented profile. A volume stands for AWS's gp3. A link is far
/// slower than a cloud's, so that two cores can fill those of a whole cluster.
///
/// Ownership: close it after the servers. Thread-safety: none.
final class RentedHardware implements AutoCloseable {
  static final long VOLUME_BYTES_PER_SECOND = 125_000_000;
  static final long LINK_BYTES_PER_SECOND = 5_000_000;

  private static final long DIRTY_BYTES_MAX = 256L << 20;

  private final Path disk;
  private final List<LoopVolume> volumes = new ArrayList<>();
  private Network network = Networks.loopback();
  private @Nullable CappedLinks links;
  private String linksNote = "loopback";
  private boolean hasDelay;
  private long sizeBytes;

  /// Something to do without the caps.
  @FunctionalInterface
  interface Preparation<T> {
    T run() throws IOException, InterruptedException;
  }

  /// @param disk a directory on the disk that takes the volumes' data
  RentedHardware(Path disk) {
    this.disk = disk;
  }

  /// Joins the nodes of two clusters.
  void connect(int nodes) throws InterruptedException {
    try {
      network = Networks.open();
      Ethernet ethernet = Ethernet.of(network, 2 * nodes);
      links = new CappedLinks(ethernet);
      links.cap(LINK_BYTES_PER_SECOND * Byte.SIZE);
      linksNote =
          "%d Mbit/s in each direction for each node, MTU %d, TCP with %s; %s"
              .formatted(
                  LINK_BYTES_PER_SECOND * Byte.SIZE / 1_000_000,
                  Ethernet.MTU,
                  ethernet.congestionControl(),
                  delay(links));
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private String delay(CappedLinks capped) throws IOException, InterruptedException {
    String line;
    try {
      line = capped.delay(ServerLinks.ROUND_TRIP);
    } catch (IOException e) {
      return "NO DELAY between nodes, so latency has no target: " + e.getMessage();
    }
    hasDelay = true;
    Duration measured = capped.roundTrips(1, 2).median();
    return "%s adds %d ms between nodes, and an idle round trip took %.2f ms"
        .formatted(line, ServerLinks.ROUND_TRIP.toMillis(), (double) measured.toNanos() / 1e6);
  }

  /// A new capped volume.
  LoopVolume volume(long bytes) throws IOException {
    // The images are sparse. A full disk below them would look like a broken volume.
    sizeBytes += bytes;
    long freeBytes = Files.getFileStore(disk).getUsableSpace();
    if (sizeBytes > freeBytes) {
      throw new BenchException(
          "--rented: the volumes need at least %d GiB, and %s has %d GiB free; name another disk with --dir"
              .formatted(Math.ceilDiv(sizeBytes, 1L << 30), disk.getParent(), freeBytes >> 30));
    }
    try {
      LoopVolume volume = LoopVolume.create(disk, bytes);
      volumes.add(volume);
      volume.writeThrough(DIRTY_BYTES_MAX);
      volume.cap(VOLUME_BYTES_PER_SECOND);
      return volume;
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private static BenchException unavailable(IOException cause) {
    return new BenchException("--rented: " + cause.getMessage(), cause);
  }

  Network network() {
    return network;
  }

  /// Only after [#connect].
  CappedLinks links() {
    return Objects.requireNonNull(links);
  }

  boolean hasDelay() {
    return hasDelay;
  }

  List<String> describe() {
    return List.of(
        "volumes: a loop device for each node, write-through, %d MB/s of writes, at most %d MiB of dirty pages, no discard"
            .formatted(VOLUME_BYTES_PER_SECOND / 1_000_000, DIRTY_BYTES_MAX >> 20),
        "network: " + linksNote);
  }

  /// Lifts the caps for what is not measured, which saves its time.
  <T> T uncapped(Preparation<T> preparation) throws IOException, InterruptedException {
    for (LoopVolume volume : volumes) {
      volume.liftCap();
    }
    if (links != null) {
      links.liftCap();
    }
    T result = preparation.run();
    for (LoopVolume volume : volumes) {
      volume.cap(VOLUME_BYTES_PER_SECOND);
    }
    if (links != null) {
      links.cap(LINK_BYTES_PER_SECOND * Byte.SIZE);
    }
    return result;
  }

  /// After a failure here, the run's registry removes the rest when the process ends.
  @Override
  public void close() throws IOException {
    if (links != null) {
      links.close();
    }
    network.close();
    for (LoopVolume volume : volumes) {
      volume.close();
    }
  }
}
