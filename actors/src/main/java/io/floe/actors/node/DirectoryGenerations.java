package io.floe.actors.node;

import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.StoreMeta;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells an older copy of one of a node's directories from the current one. The directories are
/// those of the store, and that of the metadata log.
///
/// They hold a vector clock. Each write of a [Generation] raises the directory's own number, and
/// repeats the numbers that the others have made durable. So a directory whose own number is below
/// what another one knows of it has gone back in time. A crash or a failed write between any two
/// writes cannot make that true.
///
/// Thread-safety: one thread at a time; the methods block. Source: ADR 63.
final class DirectoryGenerations {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryGenerations.class);

  private final Path dataDir;
  private final StoreDirectories listed;
  private final SortedMap<Long, Long> durable = new TreeMap<>();
  private final Set<Path> failing = new HashSet<>();

  DirectoryGenerations(Path dataDir, StoreDirectories listed) {
    this.dataDir = dataDir;
    this.listed = listed;
  }

  /// As [#load], for a node that is starting.
  void requireCurrent(String clusterId) throws NodeStartException, StoreException, IOException {
    String outdated = load(clusterId);
    if (outdated != null) {
      throw new NodeStartException(
          outdated
              + ". Use that copy. If it is lost, empty all of the node's directories and let the"
              + " cluster re-replicate, or on a single node run 'floe cluster recover'");
    }
  }

  /// Reads the generations, and returns which directory is outdated, or null. Changes no file.
  ///
  /// @param clusterId only its generations count, because a recovery reconciles the directories
  /// @throws StoreException if a disk is missing, or a file is of a later release
  @Nullable String load(String clusterId) throws StoreException, IOException {
    Map<Long, Path> directories = directories();
    Map<Long, Generation> found = new HashMap<>();
    for (Map.Entry<Long, Path> directory : directories.entrySet()) {
      Generation generation = read(directory.getValue(), clusterId);
      if (generation != null) {
        found.put(directory.getKey(), generation);
        generation.numbers().forEach((id, number) -> durable.merge(id, number, Math::max));
      }
    }
    for (Map.Entry<Long, Path> directory : directories.entrySet()) {
      long id = directory.getKey();
      Generation own = found.get(id);
      for (Map.Entry<Long, Path> witness : directories.entrySet()) {
        Generation known = found.get(witness.getKey());
        if (own != null && known != null && own.of(id) < known.of(id)) {
          return "%s is older than %s: the node has since run with a later copy of it"
              .formatted(directory.getValue(), witness.getValue());
        }
      }
    }
    return null;
  }

  /// Null for a damaged file, which proves nothing.
  private static @Nullable Generation read(Path directory, String clusterId)
      throws StoreException, IOException {
    Path file = directory.resolve(Generation.FILE);
    Generation none = new Generation(clusterId, new TreeMap<>());
    try {
      Generation found = Generation.decode(ChecksummedFile.read(file), file);
      return found.clusterId().equals(clusterId) ? found : none;
    } catch (NoSuchFileException _) {
      return none;
    } catch (StoreException e) {
      e.throwIfUnsupported();
      LOG.atWarn()
          .addKeyValue("cause", e.getMessage())
          .log("cannot check whether {} is an older copy", directory);
      return null;
    }
  }

  /// Makes every copy that was taken before this call an older one.
  void advance(String clusterId) throws StoreException, IOException {
    Map<Long, Path> directories = directories();
    durable.keySet().retainAll(directories.keySet());
    List<Map.Entry<Long, Path>> turns = new ArrayList<>(directories.entrySet());
    // The first is written again, so that another directory knows the last one's number.
    turns.addAll(turns.stream().limit(1).toList());
    for (Map.Entry<Long, Path> directory : turns) {
      write(directory.getKey(), directory.getValue(), clusterId);
    }
  }

  private void write(long id, Path directory, String clusterId) {
    SortedMap<Long, Long> next = new TreeMap<>(durable);
    next.merge(id, 1L, Long::sum);
    try {
      DurableFiles.write(
          directory.resolve(Generation.FILE), new Generation(clusterId, next).encode());
      durable.putAll(next);
      failing.remove(directory);
    } catch (IOException e) {
      // A node with a full disk must still start.
      if (failing.add(directory)) {
        LOG.atWarn()
            .addKeyValue("cause", DurableFiles.reason(e))
            .log("cannot write the generation of {}; an older copy would go unnoticed", directory);
      }
    }
  }

  /// Whether one directory can be copied without the others while the node runs, by a snapshot of
  /// its volume.
  boolean areApart() throws StoreException, IOException {
    Map<Long, Path> directories = directories();
    Set<FileStore> volumes = new HashSet<>();
    for (Path directory : directories.values()) {
      volumes.add(Files.getFileStore(directory));
    }
    return directories.size() > 2 || volumes.size() > 1;
  }

  /// By id. They are listed for each use, because disks are added and emptied while the node runs.
  private Map<Long, Path> directories() throws StoreException, IOException {
    List<StoreMeta.Directory> stores =
        SegmentStores.recordedDirectories(StoreConfig.storeIn(dataDir), listed);
    Map<Long, Path> directories = new LinkedHashMap<>();
    stores.forEach(store -> directories.put(store.incarnation().value(), store.path()));
    Path journal = dataDir.resolve(MetadataDirectories.JOURNAL);
    // A wiped log has a refusal of its own, after which the right one can be put back.
    if (!stores.isEmpty() && holdsALog(journal)) {
      directories.put(~stores.getFirst().incarnation().value(), journal);
    }
    return directories;
  }

  private static boolean holdsALog(Path journal) throws IOException {
    if (!Files.isDirectory(journal)) {
      return false;
    }
    try (Stream<Path> files = Files.list(journal)) {
      return files.anyMatch(
          file -> !file.endsWith(Generation.FILE) && !file.endsWith("lost+found"));
    }
  }
}
