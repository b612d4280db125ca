package io.floe.storage.engine;

import io.floe.storage.format.StoreMeta;
import java.io.IOException;

/// One directory of a [MultiDirectoryStore].
///
/// Thread-safety: any thread.
final class MemberStore {
  /// A disk with less would be full again before a new segment has grown much.
  static final long ROOM_BYTES = 64L << 20;

  /// How a directory is used.
  enum Role {
    /// Listed, and waits until the store may record it. It is empty.
    PENDING,
    /// Gets new segments.
    ACTIVE,
    /// Not listed: its segments move to the active ones.
    DRAINING,
    /// Was emptied, and is closed.
    REMOVED
  }

  final FileSegmentStore store;
  final boolean isListed;
  volatile Role role;
  private volatile long usableBytes;

  MemberStore(FileSegmentStore store, boolean isListed, Role role) {
    this.store = store;
    this.isListed = isListed;
    this.role = role;
    measure();
  }

  /// Asks the file system for its free space. Blocks.
  void measure() {
    try {
      usableBytes = store.usableBytes();
    } catch (IOException e) {
      // The last value stays. A write will report what is wrong with the disk.
    }
  }

  /// As of the last [#measure].
  long usableBytes() {
    return usableBytes;
  }

  boolean takesSegments() {
    return role == Role.ACTIVE && usableBytes >= ROOM_BYTES && store.shortage() == null;
  }

  StoreMeta.Directory record() {
    return new StoreMeta.Directory(store.incarnation(), store.directory().toAbsolutePath());
  }
}
