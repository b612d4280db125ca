package io.floe.storage.engine;

import io.floe.storage.FileSegmentStore;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.io.StorageIo;

/// Opens a data directory as a [SegmentStore].
public final class SegmentStores {
  private SegmentStores() {}

  /// Opens a directory, or makes it. Blocks until the ends of all segments without a footer are
  /// verified, from where the last checkpoint ends.
  ///
  /// @throws StoreException LOCKED, WRONG_IDENTITY, DAMAGED or IO, naming the path
  public static SegmentStore open(StoreSettings settings) throws StoreException {
    return FileSegmentStore.open(settings, StoreTuning.of(settings));
  }

  /// As [#open(StoreSettings)], on an I/O of the caller's, which the store closes: for tests that
  /// make it fail.
  public static SegmentStore open(StoreSettings settings, StorageIo io) throws StoreException {
    return FileSegmentStore.open(settings, StoreTuning.of(settings), () -> io);
  }
}
