package io.floe.storage.engine;

import io.floe.model.StoreIncarnation;
import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The directories that a store must open: the listed ones and those that it has recorded. They are
/// recognized by their incarnations, so a disk may be mounted at another path. Making the plan
/// writes nothing.
///
/// @param meta of the first directory; null if the store is new
/// @param directories beginning with the first
record DirectoryPlan(@Nullable StoreMeta meta, List<Entry> directories) {

  /// @param isRecorded whether it may hold segments
  record Entry(Path path, boolean isListed, boolean isRecorded) {}

  /// @param listed empty for the first directory alone
  /// @throws StoreException if a recorded directory is missing, or a listed one is another store's
  static DirectoryPlan of(Path first, List<Path> listed) throws StoreException, IOException {
    StoreMeta meta = read(first);
    Map<StoreIncarnation, Path> missing = new LinkedHashMap<>();
    if (meta != null) {
      meta.others().forEach(other -> missing.put(other.incarnation(), other.path()));
    }
    Map<Path, Path> distinct = new LinkedHashMap<>();
    for (Path path : listed) {
      distinct.putIfAbsent(resolved(path), path);
    }
    boolean isFirstListed = distinct.remove(resolved(first)) != null || listed.isEmpty();

    List<Entry> directories = new ArrayList<>();
    directories.add(new Entry(first, isFirstListed, true));
    Map<StoreIncarnation, Path> seen = new HashMap<>();
    if (meta != null) {
      seen.put(meta.incarnation(), first);
    }
    for (Path path : distinct.values()) {
      StoreMeta found = read(path);
      if (found != null) {
        requireOwner(path, found, meta == null ? null : meta.incarnation());
        requireUnique(path, seen.put(found.incarnation(), path));
      }
      boolean isRecorded = found != null && missing.remove(found.incarnation()) != null;
      directories.add(new Entry(path, true, isRecorded));
    }
    for (Map.Entry<StoreIncarnation, Path> other : missing.entrySet()) {
      StoreMeta found = read(other.getValue());
      if (found == null || !found.incarnation().equals(other.getKey())) {
        throw new StoreException(
            StoreException.Category.IO,
            ("the disk that was at %s is missing, and it holds segments of this node: mount it"
                    + " there, or list its new place in floe.store.dirs. If it is lost, empty the"
                    + " data directory and all others, and let the cluster re-replicate")
                .formatted(other.getValue()));
      }
      directories.add(new Entry(other.getValue(), false, true));
    }
    return new DirectoryPlan(meta, directories);
  }

  /// The directories that may hold segments, beginning with the first; none if the store is new.
  List<StoreMeta.Directory> recorded() throws StoreException, IOException {
    List<StoreMeta.Directory> recorded = new ArrayList<>();
    for (Entry entry : directories) {
      StoreMeta found = entry.isRecorded ? read(entry.path) : null;
      if (found != null) {
        recorded.add(new StoreMeta.Directory(found.incarnation(), entry.path));
      }
    }
    return recorded;
  }

  static void requireOwner(Path path, StoreMeta found, @Nullable StoreIncarnation owner)
      throws StoreException {
    if (!found.owner().equals(owner)) {
      throw new StoreException(
          StoreException.Category.WRONG_IDENTITY,
          path
              + " belongs to another node, or to an earlier data directory of this one: take it out"
              + " of floe.store.dirs, or delete it if its segments are no longer needed");
    }
  }

  private static void requireUnique(Path path, @Nullable Path same) throws StoreException {
    if (same != null) {
      throw new StoreException(
          StoreException.Category.WRONG_IDENTITY,
          path + " and " + same + " are copies of the same directory: list only the one in use");
    }
  }

  static @Nullable StoreMeta read(Path directory) throws StoreException, IOException {
    Path file = new StoreLayout(directory).meta();
    try {
      return StoreMeta.decode(ChecksummedFile.readWithRetries(file), file);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /// Follows links as far as the path exists.
  private static Path resolved(Path path) throws IOException {
    Path absolute = path.toAbsolutePath();
    Path parent = absolute.getParent();
    return parent == null || Files.exists(absolute)
        ? absolute.toRealPath()
        : resolved(parent).resolve(absolute.getFileName());
  }
}
