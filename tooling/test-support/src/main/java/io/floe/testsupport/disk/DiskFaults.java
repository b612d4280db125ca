package io.floe.testsupport.disk;

import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Faults of the disk of a real process, switched by a test from outside: with
/// `-Dfloe.test.disk-faults=FILE`, which is refused without `-Dfloe.test.unsafe=true`.
///
/// `FILE` holds properties, polled ten times a second; no file means no faults.
///
/// | key | |
/// |---|---|
/// | `sync-delay-millis` | each sync ends so much later |
/// | `sync-fails` | `true`: each sync ends with EIO and syncs nothing |
/// | `no-space` | `true`: each write ends with ENOSPC, as on a full file system that copies on write |
///
/// `FILE.bitten` says how many syncs were `delayed` and `failed` and how many writes `refused`: the
/// proof that a fault was there.
///
/// Thread-safety: any thread.
public final class DiskFaults {
  /// Names the file.
  public static final String FILE = "floe.test.disk-faults";

  /// Must be `true`, too.
  public static final String UNSAFE = "floe.test.unsafe";

  private static final Logger LOG = LoggerFactory.getLogger(DiskFaults.class);
  private static final long POLL_MILLIS = 100;
  private static @Nullable DiskFaults current;

  private final Path file;
  private final AtomicLong delayed = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private volatile long syncDelayNanos;
  private volatile boolean isSyncFailing;
  private volatile boolean isFull;

  DiskFaults(Path file) {
    this.file = file;
  }

  /// Returns `real` with switchable faults if [#FILE] is set, otherwise `real` itself.
  ///
  /// @throws IOException if [#FILE] is set without [#UNSAFE]
  static StorageIo around(StorageIo real) throws IOException {
    String name = System.getProperty(FILE);
    if (name == null) {
      return real;
    }
    if (!Boolean.getBoolean(UNSAFE)) {
      throw new IOException(
          "-D" + FILE + " loses data on purpose and needs -D" + UNSAFE + "=true: for tests only");
    }
    return new SwitchedIo(real, ofProcess(Path.of(name)));
  }

  private static synchronized DiskFaults ofProcess(Path file) {
    DiskFaults there = current;
    if (there == null) {
      LOG.warn("TEST FAULTS: the disk of this process fails when {} says so", file);
      there = new DiskFaults(file);
      current = there;
      Thread.ofPlatform().daemon().name("disk-faults").start(there::watch);
    }
    return there;
  }

  private void watch() {
    String reported = "";
    try {
      while (true) {
        reload();
        String bitten = bitten();
        if (!bitten.equals(reported)) {
          report(bitten);
          reported = bitten;
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      LOG.error("TEST FAULTS: {} cannot be used any more", file, e);
    }
  }

  /// Reads the requested faults from the file.
  void reload() throws IOException {
    Properties requested = new Properties();
    try (var reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      requested.load(reader);
    } catch (NoSuchFileException none) {
      // No faults.
    }
    syncDelayNanos = 1_000_000L * Long.parseLong(requested.getProperty("sync-delay-millis", "0"));
    isSyncFailing = Boolean.parseBoolean(requested.getProperty("sync-fails"));
    isFull = Boolean.parseBoolean(requested.getProperty("no-space"));
  }

  private void report(String bitten) throws IOException {
    Path part = Path.of(file + ".part");
    Files.writeString(part, bitten);
    // Whole or not at all: a test reads it at any moment.
    Files.move(part, Path.of(file + ".bitten"), StandardCopyOption.REPLACE_EXISTING);
  }

  String bitten() {
    return "delayed=" + delayed + "\nfailed=" + failed + "\nrefused=" + refused + "\n";
  }

  long syncDelayNanos() {
    return syncDelayNanos;
  }

  boolean isSyncFailing() {
    return isSyncFailing;
  }

  boolean isFull() {
    return isFull;
  }

  void countDelayed() {
    delayed.incrementAndGet();
  }

  void countFailed() {
    failed.incrementAndGet();
  }

  void countRefused() {
    refused.incrementAndGet();
  }
}
