package io.floe.storage;

import io.floe.model.DirectMemory;
import java.nio.file.Path;
import java.util.Locale;

/// How a store works. See `reference.conf` for each value's meaning and why.
///
/// @param io which [io.floe.storage.io.StorageIo]: chosen automatically unless named
/// @param inflightBytesMax appended and not yet durable bytes in the whole store before
///   [OpenSegment#reserve] answers PREPARING
/// @param tailCacheBytes memory for recently appended bytes
/// @param writeBackBytes memory for durable bytes that only the journal has
/// @param openFilesMax files kept open for writing; idle ones are closed beyond it. Half as many
///   again stay open for reads. Lowered when the process may not open so many
/// @param indexIntervalBytes bytes between two entries of the sparse index; 128 KiB where a segment
///   was idle
/// @param hotFileBytes files of deleted segments are used again by busy ones when they are between
///   half and twice as large
/// @param poolFilesMax how many such files wait at most
public record StoreSettings(
    Path directory,
    Io io,
    long inflightBytesMax,
    long tailCacheBytes,
    long writeBackBytes,
    int openFilesMax,
    int indexIntervalBytes,
    long hotFileBytes,
    int poolFilesMax) {

  /// Which implementation does the I/O.
  public enum Io {
    AUTO,
    IO_URING,
    FILE_CHANNEL;

    /// The one that a setting names: `auto`, `io_uring` or `file_channel`.
    ///
    /// Errors: `IllegalArgumentException` that names the setting.
    public static Io of(String setting, String value) {
      for (Io io : values()) {
        if (io.name().toLowerCase(Locale.ROOT).equals(value)) {
          return io;
        }
      }
      throw new IllegalArgumentException(
          setting + " is \"" + value + "\" and must be auto, io_uring or file_channel");
    }
  }

  public StoreSettings withOpenFilesMax(int files) {
    return new StoreSettings(
        directory,
        io,
        inflightBytesMax,
        tailCacheBytes,
        writeBackBytes,
        files,
        indexIntervalBytes,
        hotFileBytes,
        poolFilesMax);
  }

  /// The settings of one of several directories, which share the memory and the open files.
  public StoreSettings share(Path part, int parts) {
    return new StoreSettings(
        part,
        io,
        Math.ceilDiv(inflightBytesMax, parts),
        tailCacheBytes / parts,
        Math.ceilDiv(writeBackBytes, parts),
        Math.ceilDiv(openFilesMax, parts),
        indexIntervalBytes,
        hotFileBytes,
        poolFilesMax);
  }

  /// The defaults, for a directory. The store's memory stays below half of the JVM's limit on
  /// direct memory.
  public static StoreSettings of(Path directory) {
    long tailCacheBytes = Math.min(128L << 20, DirectMemory.limitBytes() / 6);
    long writeBackBytes = Math.min(256L << 20, DirectMemory.limitBytes() / 6);
    return new StoreSettings(
        directory,
        Io.AUTO,
        tailCacheBytes / 2,
        tailCacheBytes,
        writeBackBytes,
        4096,
        16 << 10,
        64L << 20,
        8);
  }
}
