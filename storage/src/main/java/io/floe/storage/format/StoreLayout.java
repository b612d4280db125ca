package io.floe.storage.format;

import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.OptionalLong;

/// Where a store keeps what.
///
/// ```
/// LOCK                     held by the one process that has the store open
/// store.meta               incarnation
/// generation               written by the node, to tell this directory from an older copy
/// marks                    what is in doubt or damaged
/// boot                     the start of the machine in which bytes were written to be synced later
/// unsynced                 the same after a write or a sync failed: those bytes may be gone
/// fences-0, fences-1       which segments are fenced, twice
/// new-segments             descriptors of segments that have no files yet
/// checkpoint               how far unsealed segments need not be read by the next opening
/// reserve.tmp              disk space that is held back for what only the journal has
/// tail-0.journal, tail-1…  the tail journal, unless store.meta names another directory for it
/// journal.link             here and in that directory: ties the two together
/// segments/<2 hex>/<id>.log      batches, nothing else
/// segments/<2 hex>/<id>.open     spec and producer table of a segment without a footer
/// segments/<2 hex>/<id>.footer   of a sealed one
/// segments/<2 hex>/<id>.deleted  its data file goes when the last reader let go
/// segments/<2 hex>/<id>.copy     data of a copy on its way in
/// segments/<2 hex>/<id>.copied   footer of a copy that is whole: it counts from now on
/// pool/<number>.log        files to be used again
/// scratch/                 temporary files of compaction; emptied when the store opens
/// ```
///
/// Ids are allocated in order, and 256 neighbours share a directory: opening many segments at once
/// then syncs few directories.
///
/// @param journalDirectory has the journal's files
public record StoreLayout(Path directory, Path journalDirectory) {
  private static final String JOURNAL_PREFIX = "journal-";

  public static final String LOG = ".log";
  public static final String OPEN = ".open";
  public static final String FOOTER = ".footer";
  public static final String DELETED = ".deleted";
  public static final String TEMPORARY = ".tmp";
  public static final String COPY = ".copy";
  public static final String COPIED = ".copied";

  /// Copies of the file with the fences.
  public static final int FENCES = 2;

  /// Of a store that has its journal with its segments, or for other files than the journal's.
  public StoreLayout(Path directory) {
    this(directory, directory);
  }

  /// The journal's directory for one directory of a store, under `floe.store.journal-dir`.
  public static Path journalIn(Path root, StoreIncarnation incarnation) {
    return root.resolve(JOURNAL_PREFIX + incarnation);
  }

  public static boolean isJournalDirectory(Path path) {
    return String.valueOf(path.getFileName()).startsWith(JOURNAL_PREFIX);
  }

  /// The [JournalLink] of a store's directory, or of its journal's.
  public static Path linkIn(Path side) {
    return side.resolve("journal.link");
  }

  public boolean isJournalElsewhere() {
    return !journalDirectory.equals(directory);
  }

  public Path lock() {
    return directory.resolve("LOCK");
  }

  public Path meta() {
    return directory.resolve("store.meta");
  }

  public Path marks() {
    return directory.resolve("marks");
  }

  public Path boot() {
    return directory.resolve("boot");
  }

  public Path unsynced() {
    return directory.resolve("unsynced");
  }

  public Path newSegments() {
    return directory.resolve("new-segments");
  }

  public Path checkpoint() {
    return directory.resolve("checkpoint");
  }

  public Path reserve() {
    return directory.resolve("reserve" + TEMPORARY);
  }

  public Path fences(int number) {
    return directory.resolve("fences-" + number);
  }

  public Path journal(int number) {
    return journalDirectory.resolve("tail-" + number + ".journal");
  }

  public Path segments() {
    return directory.resolve("segments");
  }

  public Path pool() {
    return directory.resolve("pool");
  }

  public Path scratch() {
    return directory.resolve("scratch");
  }

  public Path segmentDirectory(SegmentId id) {
    return segments().resolve(HexFormat.of().toHexDigits((byte) (id.value() >>> 8)));
  }

  public Path log(SegmentId id) {
    return segmentDirectory(id).resolve(id + LOG);
  }

  public Path open(SegmentId id) {
    return segmentDirectory(id).resolve(id + OPEN);
  }

  public Path footer(SegmentId id) {
    return segmentDirectory(id).resolve(id + FOOTER);
  }

  public Path deleted(SegmentId id) {
    return segmentDirectory(id).resolve(id + DELETED);
  }

  public Path copy(SegmentId id) {
    return segmentDirectory(id).resolve(id + COPY);
  }

  public Path copied(SegmentId id) {
    return segmentDirectory(id).resolve(id + COPIED);
  }

  public static Path temporary(Path target) {
    return target.resolveSibling(target.getFileName() + TEMPORARY);
  }

  /// The number in a name of the form `<number><suffix>`.
  public static OptionalLong number(String name, String suffix) {
    if (!name.endsWith(suffix)) {
      return OptionalLong.empty();
    }
    String digits = name.substring(0, name.length() - suffix.length());
    if (digits.isEmpty() || digits.length() > 19 || !digits.chars().allMatch(Character::isDigit)) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(Long.parseLong(digits));
  }
}
