package io.floe.storage.keys;

import io.floe.model.keys.KeyDigest;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The key index of one partition: contiguous runs on disk, and then a table in memory.
///
/// It has the records from [#base()] up to [#position()]. A damaged run makes the call that finds
/// it fail, and closes the index. Opening it again continues from before that run.
///
/// Thread-safety: one thread at a time calls [#add], [#advance] and [#flush]. Any thread that is
/// never interrupted may call the others. Source: `docs/internals/keys.md`.
public final class RunIndex implements AutoCloseable {
  /// A batch that the index has seen, by which it can tell that the log has lost records.
  public record LastBatch(long endOffset, int epoch) {
    public static final LastBatch NONE = new LastBatch(0, -1);
  }

  private record Parts(List<RunFile> runs, KeyTable table, long tableFrom) {}

  @FunctionalInterface
  private interface Search<T extends @Nullable Object> {
    T in(Parts parts) throws IOException;
  }

  private final Path directory;
  private final IndexScope scope;
  private final Set<RunFile> merging = new HashSet<>();

  private volatile Parts parts;
  private volatile long position;
  private volatile LastBatch last;
  private volatile boolean isClosed;

  /// The offset after the last entry, which is beyond the position in the middle of a batch.
  private long addedEnd;

  private RunIndex(Path directory, IndexScope scope, List<RunFile> runs, long position) {
    this.directory = directory;
    this.scope = scope;
    this.position = position;
    addedEnd = position;
    parts = new Parts(List.copyOf(runs), new KeyTable(), position);
    last = runs.isEmpty() ? LastBatch.NONE : runs.getLast().range.last();
  }

  /// Opens what is valid in the directory, which need not exist.
  public static RunIndex open(Path directory, IndexScope scope, long logStart) throws IOException {
    List<RunFile> runs = RunDirectory.open(directory, scope, logStart);
    return new RunIndex(directory, scope, runs, runs.isEmpty() ? logStart : runs.getLast().to);
  }

  /// Closes this index, deletes its runs, and begins an empty one at an offset.
  public synchronized RunIndex restartAt(long offset) throws IOException {
    isClosed = true;
    for (RunFile run : parts.runs.reversed()) {
      run.delete();
    }
    return new RunIndex(directory, scope, List.of(), offset);
  }

  public IndexScope scope() {
    return scope;
  }

  public long base() {
    Parts now = parts;
    return now.runs.isEmpty() ? now.tableFrom : now.runs.getFirst().from;
  }

  public long position() {
    return position;
  }

  /// The offset up to which the index is on disk.
  public long flushedEnd() {
    return parts.tableFrom;
  }

  public LastBatch lastBatch() {
    return last;
  }

  public boolean isClosed() {
    return isClosed;
  }

  public int runCount() {
    return parts.runs.size();
  }

  public long diskBytes() {
    return parts.runs.stream().mapToLong(RunFile::sizeBytes).sum();
  }

  public long memoryBytes() {
    return (long) parts.table.size() * KeyTable.BYTES_PER_ENTRY;
  }

  /// Adds a record, unless it has been added before. Searches may find it before [#advance].
  public void add(long high, long low, long offset, long value) throws IOException {
    if (offset < addedEnd) {
      return;
    }
    if (parts.table.size() == KeyTable.ENTRIES_MAX) {
      flush();
    }
    parts.table.add(high, low, offset, value);
    addedEnd = offset + 1;
  }

  /// Notes that every record below `offset` has been added.
  ///
  /// @param epoch of the batch that ends there; -1 after offsets without a batch
  public void advance(long offset, int epoch) {
    if (epoch >= 0) {
      last = new LastBatch(offset, epoch);
    }
    addedEnd = Math.max(addedEnd, offset);
    position = Math.max(position, offset);
  }

  /// Writes the table as a run.
  public void flush() throws IOException {
    Parts before = parts;
    if (addedEnd > before.tableFrom) {
      RunRange range = range(before.tableFrom, addedEnd, last);
      Path written =
          RunWriter.write(
              directory, range, RunMerge.needed(before.table.sorted(), scope, 0, false));
      synchronized (this) {
        parts = new Parts(with(publish(written, range), List.of()), new KeyTable(), range.to());
      }
    }
  }

  /// Stores the entries below [#base()], which another node's index supplies.
  public void prepend(long from, Entries entries) throws IOException {
    RunRange range = range(from, base(), LastBatch.NONE);
    install(RunWriter.write(directory, range, entries), range, List.of());
  }

  private RunRange range(long from, long to, LastBatch seen) {
    return new RunRange(from, to, scope.fingerprint(from, to), seen);
  }

  private synchronized void install(Path written, RunRange range, List<RunFile> replaced)
      throws IOException {
    parts = new Parts(with(publish(written, range), replaced), parts.table, parts.tableFrom);
    for (RunFile run : replaced) {
      run.delete();
    }
  }

  /// The caller holds the lock, so that a closed index adds no file to its successor's directory.
  /// The directory is not synced: a crash that undoes a rename only leaves more to index.
  private RunFile publish(Path written, RunRange range) throws IOException {
    try {
      requireOpen();
      return Objects.requireNonNull(
          RunFile.open(
              Files.move(
                  written, directory.resolve(range.fileName()), StandardCopyOption.ATOMIC_MOVE)));
    } finally {
      Files.deleteIfExists(written);
    }
  }

  private List<RunFile> with(RunFile added, List<RunFile> replaced) {
    return Stream.concat(
            parts.runs.stream().filter(run -> !replaced.contains(run)), Stream.of(added))
        .sorted(Comparator.comparingLong(run -> run.from))
        .toList();
  }

  /// Whether [#merge] has work.
  public synchronized boolean needsMerge(long logStart) {
    return !isClosed
        && !(expired(logStart).isEmpty()
            && RunMerge.choose(parts.runs, merging, logStart).isEmpty());
  }

  private List<RunFile> expired(long logStart) {
    return parts.runs.stream().filter(run -> run.to <= logStart && !merging.contains(run)).toList();
  }

  /// Deletes the runs that retention has passed, and performs one merge if one is due.
  public void merge(long logStart) throws IOException {
    List<RunFile> inputs;
    synchronized (this) {
      requireOpen();
      List<RunFile> expired = expired(logStart);
      parts =
          new Parts(
              parts.runs.stream().filter(run -> !expired.contains(run)).toList(),
              parts.table,
              parts.tableFrom);
      for (RunFile run : expired) {
        run.delete();
      }
      inputs = RunMerge.choose(parts.runs, merging, logStart);
      merging.addAll(inputs);
    }
    try {
      if (!inputs.isEmpty()) {
        merge(inputs, logStart);
      }
    } catch (RunFile.Damaged e) {
      throw discard(e);
    } finally {
      synchronized (this) {
        inputs.forEach(merging::remove);
      }
    }
  }

  private void merge(List<RunFile> inputs, long logStart) throws IOException {
    long neededBytes = 2 * inputs.stream().mapToLong(RunFile::sizeBytes).sum();
    if (Files.getFileStore(Files.createDirectories(directory)).getUsableSpace() < neededBytes) {
      throw new IOException(
          "a merge in %s needs %d bytes of free space".formatted(directory, neededBytes));
    }
    long from = inputs.getFirst().from;
    RunRange range =
        range(Math.max(from, logStart), inputs.getLast().to, inputs.getLast().range.last());
    Entries entries =
        RunMerge.needed(
            RunMerge.union(inputs, IndexEntry.FIRST), scope, logStart, from <= logStart);
    install(RunWriter.write(directory, range, entries), range, inputs);
  }

  /// The key's entry with the highest offset, or null.
  public @Nullable IndexEntry latest(KeyDigest key) throws IOException {
    return this.<@Nullable IndexEntry>search(
        now -> {
          IndexEntry found = now.table.latest(key);
          RunPage scratch = found == null && !now.runs.isEmpty() ? new RunPage() : null;
          for (int i = now.runs.size() - 1; scratch != null && found == null && i >= 0; i--) {
            found = now.runs.get(i).latest(key, scratch);
          }
          return found;
        });
  }

  /// As [#latest], without reading the disk: null also if a run may have the key.
  public @Nullable IndexEntry latestInMemory(KeyDigest key) {
    return parts.table.latest(key);
  }

  /// The first entries of the bound's key that follow the bound.
  public List<IndexEntry> history(IndexEntry bound, int limit) throws IOException {
    return search(
        now -> {
          List<IndexEntry> found = new ArrayList<>();
          for (RunFile run : now.runs) {
            if (run.to > bound.offset() && found.size() < limit) {
              Entries entries = run.from(bound);
              for (IndexEntry entry;
                  found.size() < limit
                      && (entry = entries.next()) != null
                      && entry.hasKeyOf(bound); ) {
                found.add(entry);
              }
            }
          }
          found.addAll(now.table.from(bound, limit - found.size()));
          return found;
        });
  }

  /// The first entries on disk that follow a bound, of all keys.
  public List<IndexEntry> export(IndexEntry bound, int limit) throws IOException {
    return search(
        now -> {
          List<IndexEntry> found = new ArrayList<>();
          Entries entries = RunMerge.union(now.runs, bound);
          for (IndexEntry entry; found.size() < limit && (entry = entries.next()) != null; ) {
            found.add(entry);
          }
          return found;
        });
  }

  private <T extends @Nullable Object> T search(Search<T> search) throws IOException {
    while (true) {
      requireOpen();
      Parts now = parts;
      try {
        return search.in(now);
      } catch (RunFile.Damaged e) {
        throw discard(e);
      } catch (ClosedChannelException e) {
        // A merge has replaced a run, unless an interrupt has closed it.
        if (now.equals(parts)) {
          close();
        }
      }
    }
  }

  private synchronized IOException discard(RunFile.Damaged damage) throws IOException {
    if (!isClosed) {
      RunDirectory.logDamage(damage);
      close();
      damage.run.delete();
    }
    return damage;
  }

  private void requireOpen() throws IOException {
    if (isClosed) {
      throw new IOException("the key index was closed");
    }
  }

  /// Ends running merges, and loses the table.
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    for (RunFile run : parts.runs) {
      run.close();
    }
  }
}
