package io.floe.storage.engine;

import io.floe.model.StoreIncarnation;
import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.JournalLink;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the journal of a store's directory, and refuses one that does not belong to the segments
/// as they are now. With such a journal, recovery would take acknowledged records for never
/// written. It changes no file.
///
/// Thread-safety: stateless. Source: ADR 75.
final class JournalSearch {
  private JournalSearch() {}

  /// Returns the directory that has the journal, or null if the journal is to be rebuilt.
  ///
  /// @throws StoreException if the journal is not usable, or cannot be moved to its place
  static @Nullable Path find(Path store, StoreMeta meta, JournalPlace place)
      throws StoreException, IOException {
    Path recorded = meta.journal();
    if (place instanceof JournalPlace.Salvaged && isGivenUp(store, meta)) {
      return null;
    }
    if (!(place instanceof JournalPlace.Configured configured)) {
      return recorded == null ? store : requireOwn(store, meta, recorded, false);
    }
    requireUnshared(configured.root(), meta.owner());
    Path wanted = configured.directoryOf(store, meta.incarnation());
    boolean isWantedElsewhere = configured.root() != null;
    if (recorded != null
        && isWantedElsewhere
        && (problem(store, meta, recorded) != null || original(store, recorded) != null)
        && isPaired(store, wanted)) {
      // The volume is mounted at another path, or the operator has copied it.
      return requireOwn(store, meta, wanted, true);
    }
    Path found =
        recorded == null ? store : requireOwn(store, meta, recorded, isSame(recorded, wanted));
    if (isWantedElsewhere
        && !isSame(found, wanted)
        && Files.exists(StoreLayout.linkIn(wanted))
        && !isPaired(store, wanted)) {
      throw refusal(
          "%s holds a journal of %s from another time. If the data directory is an older copy, use"
              + " the current one; otherwise delete %1$s",
          wanted, store);
    }
    return found;
  }

  /// The operator gives a journal up by deleting the store's link to it.
  static boolean isGivenUp(Path store, StoreMeta meta) {
    return meta.journal() != null && Files.notExists(StoreLayout.linkIn(store));
  }

  /// @param isNamed whether the operator has named this journal for this directory, or it is only
  ///   read
  static Path requireOwn(Path store, StoreMeta meta, Path journal, boolean isNamed)
      throws StoreException, IOException {
    if (isGivenUp(store, meta)) {
      throw refusal(
          "%s is missing, so the journal in %s counts as lost: run 'floe cluster recover', or in a"
              + " cluster empty all of the node's directories and let the cluster re-replicate",
          StoreLayout.linkIn(store), journal);
    }
    String problem = problem(store, meta, journal);
    if (problem != null) {
      throw refusal(
          "%s. If that is lost: in a cluster, empty all of the node's directories and let the cluster"
              + " re-replicate; on a single node, delete %s and run 'floe cluster recover'",
          problem, StoreLayout.linkIn(store));
    }
    // Opening a copy would take the journal away from the original.
    Path original = isNamed ? null : original(store, journal);
    if (original != null) {
      throw refusal(
          "%s is a copy of %s, whose journal is in %s: copy the journal too, and start the node"
              + " with that copy as floe.store.journal-dir",
          store, original, journal);
    }
    return journal;
  }

  /// The directory that last used a journal, if `store` is a copy of it and it is still there.
  static @Nullable Path original(Path store, Path journal) throws StoreException, IOException {
    JournalLink link = read(journal);
    return link != null && !isSame(link.otherSide(), store) && isPaired(link.otherSide(), journal)
        ? link.otherSide()
        : null;
  }

  private static @Nullable String problem(Path store, StoreMeta meta, Path journal)
      throws StoreException, IOException {
    StoreLayout layout = new StoreLayout(store, journal);
    for (Path file : List.of(StoreLayout.linkIn(journal), layout.journal(0), layout.journal(1))) {
      if (Files.notExists(file)) {
        return ("the journal of %s is missing (there is no %s), and it may hold acknowledged"
                + " records: mount its volume there, or set floe.store.journal-dir to its new place")
            .formatted(store, file);
      }
    }
    JournalLink ofJournal = read(journal);
    JournalLink ofStore = read(store);
    if (ofJournal != null && !ofJournal.incarnation().equals(meta.incarnation())) {
      return "%s is the journal of %s (%s), not of %s: use this directory's own journal"
          .formatted(
              journal,
              ofJournal.owner().equals(meta.owner()) ? "another directory" : "another node",
              ofJournal.otherSide(),
              store);
    }
    if (ofJournal == null || ofStore == null || ofJournal.matches(ofStore)) {
      return null;
    }
    boolean isJournalOlder = ofJournal.number() < ofStore.number();
    return "%s is older than %s: the node has since run with a later copy of it. Use that copy"
        .formatted(isJournalOlder ? journal : store, isJournalOlder ? store : journal);
  }

  /// Refuses a directory of journals that another store uses.
  ///
  /// @param owner null if the store is new
  static void requireUnshared(@Nullable Path root, @Nullable StoreIncarnation owner)
      throws StoreException, IOException {
    if (root == null || Files.notExists(root)) {
      return;
    }
    if (!Files.isDirectory(root)) {
      throw refusal("floe.store.journal-dir is %s, which is not a directory", root);
    }
    try (Stream<Path> children = Files.list(root)) {
      for (Path journal : children.filter(StoreLayout::isJournalDirectory).sorted().toList()) {
        JournalLink link = read(journal);
        if (link != null && !link.owner().equals(owner)) {
          throw refusal(
              "%s belongs to another node, or to an earlier data directory of this one (%s): mount"
                  + " the right volumes or correct floe.store.journal-dir, or delete it if those"
                  + " segments are gone",
              journal, link.otherSide());
        }
      }
    }
  }

  /// Whether both directories have an intact link, and the two match.
  static boolean isPaired(Path store, Path journal) throws StoreException, IOException {
    JournalLink ofStore = read(store);
    JournalLink ofJournal = read(journal);
    return ofStore != null && ofJournal != null && ofStore.matches(ofJournal);
  }

  /// The link in a directory; null if it is missing, or damaged, which proves nothing.
  static @Nullable JournalLink read(Path directory) throws StoreException, IOException {
    Path file = StoreLayout.linkIn(directory);
    if (!Files.exists(file)) {
      return null;
    }
    try {
      return JournalLink.decode(ChecksummedFile.read(file), file);
    } catch (StoreException e) {
      e.throwIfUnsupported();
      return null;
    }
  }

  /// Sees through symbolic links and bind mounts.
  static boolean isSame(Path one, Path other) throws IOException {
    return one.equals(other)
        || (Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private static StoreException refusal(String format, Object... arguments) {
    return new StoreException(StoreException.Category.WRONG_IDENTITY, format.formatted(arguments));
  }
}
