package io.floe.transport;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses a directory with room for the log buffers of a number of peers.
///
/// @param sharedMemory the first choice
/// @param fallback the second choice, which may be on a disk
/// @param usableBytes free bytes of a directory; negative if it is missing or not writable
record DriverSpace(Path sharedMemory, Path fallback, ToLongFunction<Path> usableBytes) {
  private static final Logger LOG = LoggerFactory.getLogger(DriverSpace.class);

  /// What the driver needs besides the log buffers: counters, command and error buffers.
  private static final long BASE_BYTES = 16L << 20;

  /// What an operator can do about a shortage.
  static final String ADVICE =
      "enlarge /dev/shm (Docker: --shm-size; Kubernetes: an emptyDir with medium Memory), set"
          + " floe.replication.directory to a writable directory with room, or lower"
          + " floe.replication.term-length and floe.replication.acks-term-length on all nodes";

  static DriverSpace ofSystem() {
    return new DriverSpace(
        Path.of("/dev/shm"),
        Path.of(System.getProperty("java.io.tmpdir", "/tmp")),
        DriverSpace::usableBytesOnDisk);
  }

  static long bytesNeeded(TransportSettings settings, int peers) {
    return BASE_BYTES + TermSizes.bytesNeeded(settings, peers);
  }

  /// The term lengths for which a driver's directory has room.
  TermSizes termSizes(TransportSettings settings, int peers, DriverHome home) {
    return TermSizes.of(settings, peers, capacityBytes(home) - BASE_BYTES);
  }

  private long capacityBytes(DriverHome home) {
    return usableBytes.applyAsLong(home.parent()) + usedBytes(home.path().toFile());
  }

  /// The directory in which to make a [DriverHome].
  ///
  /// @throws TransportException when no directory has room
  Path choose(TransportSettings settings, int peers) throws TransportException {
    long needed = bytesNeeded(settings, peers);
    Path configured = settings.directory();
    if (configured != null) {
      long usable = usableBytes.applyAsLong(nearestExisting(configured));
      if (usable < needed) {
        throw noRoom(peers, needed, describe(configured, usable));
      }
      return configured;
    }
    long usable = usableBytes.applyAsLong(sharedMemory);
    return usable >= needed ? sharedMemory : fallBack(peers, needed, usable);
  }

  /// The directory for a running driver that now has more peers: the present one if it has room,
  /// counting what the driver already uses.
  ///
  /// @throws TransportException when no directory has room
  Path grow(TransportSettings settings, int peers, DriverHome home) throws TransportException {
    long needed = bytesNeeded(settings, peers);
    Path parent = home.parent();
    long usable = capacityBytes(home);
    if (usable >= needed) {
      return parent;
    }
    if (settings.directory() != null || !parent.equals(sharedMemory)) {
      throw noRoom(peers, needed, describe(parent, usable));
    }
    return fallBack(peers, needed, usable);
  }

  private Path fallBack(int peers, long needed, long sharedMemoryUsable) throws TransportException {
    String first = describe(sharedMemory, sharedMemoryUsable);
    long usable = usableBytes.applyAsLong(fallback);
    if (usable < needed) {
      throw noRoom(peers, needed, first + ", and " + describe(fallback, usable));
    }
    LOG.atWarn()
        .addKeyValue("cause", shortage(peers, needed, first))
        .log("Log buffers of the transport are in {} and may go to its disk", fallback);
    return fallback;
  }

  private static TransportException noRoom(int peers, long needed, String available) {
    return new TransportException(shortage(peers, needed, available), null);
  }

  private static String shortage(int peers, long needed, String available) {
    return "%d MiB are needed for %d %s, but %s: %s"
        .formatted(
            Math.ceilDiv(needed, 1 << 20), peers, peers == 1 ? "peer" : "peers", available, ADVICE);
  }

  private static String describe(Path directory, long usable) {
    return usable < 0
        ? directory + " is missing or not writable"
        : directory + " has room for " + (usable >> 20) + " MiB";
  }

  private static Path nearestExisting(Path path) {
    Path at = path.toAbsolutePath();
    while (!Files.exists(at) && at.getParent() != null) {
      at = at.getParent();
    }
    return at;
  }

  private static long usableBytesOnDisk(Path path) {
    try {
      return Files.isWritable(path) ? Files.getFileStore(path).getUsableSpace() : -1;
    } catch (IOException e) {
      return -1;
    }
  }

  /// Bytes of the files below a directory. Uses `File`, which takes a file that the driver deletes
  /// meanwhile for an empty one, where `Files.walk` would throw.
  static long usedBytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(DriverSpace::usedBytes).sum();
  }
}
