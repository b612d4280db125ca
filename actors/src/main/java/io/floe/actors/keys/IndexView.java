package io.floe.actors.keys;

import io.floe.model.keys.KeyDigest;
import io.floe.storage.keys.IndexEntry;
import io.floe.storage.keys.RunIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A partition's whole key index: this node's, and another node's for the offsets before its base.
///
/// Thread-safety: any thread that may block.
///
/// @param older null if the local index is complete
record IndexView(RunIndex local, @Nullable RemoteIndex older) {
  long position() {
    return local.position();
  }

  /// The latest entries of those keys that have one. They may lie beyond the position.
  Map<KeyDigest, IndexEntry> latest(List<KeyDigest> keys) throws IOException {
    Map<KeyDigest, IndexEntry> found = new HashMap<>();
    List<KeyDigest> missing = new ArrayList<>();
    for (KeyDigest key : keys) {
      IndexEntry entry = local.latest(key);
      if (entry == null) {
        missing.add(key);
      } else {
        found.put(key, entry);
      }
    }
    if (older != null) {
      found.putAll(older.latest(missing));
    }
    return found;
  }

  /// A key's first entries with at least this offset and this version.
  List<IndexEntry> history(KeyDigest key, long offset, long version, int limit) throws IOException {
    List<IndexEntry> found = new ArrayList<>();
    long localFrom = older == null ? offset : Math.max(offset, older.end());
    if (older != null && offset < localFrom) {
      found.addAll(older.history(IndexEntry.bound(key, offset, version), limit));
    }
    found.addAll(local.history(IndexEntry.bound(key, localFrom, version), limit - found.size()));
    return found;
  }
}
