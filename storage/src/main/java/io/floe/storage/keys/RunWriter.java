package io.floe.storage.keys;

import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// Writes a run's file in one pass, with one page of each level in memory. See [RunPage].
///
/// Thread-safety: none.
final class RunWriter {
  private final FileChannel channel;
  private final RunRange range;
  private final ByteBuffer buffer = ByteBuffer.allocate(16 * RunPage.BYTES);
  private final List<RunPage> levels = new ArrayList<>(List.of(RunPage.atLevel(0)));
  private long pages;

  private RunWriter(FileChannel channel, RunRange range) {
    this.channel = channel;
    this.range = range;
  }

  /// Writes and syncs a temporary file, and returns its path. A failure leaves no file.
  static Path write(Path directory, RunRange range, Entries entries) throws IOException {
    Files.createDirectories(directory);
    Path temporary = Files.createTempFile(directory, range.fileName(), StoreLayout.TEMPORARY);
    try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      new RunWriter(channel, range).writeAll(entries);
      channel.force(false);
      return temporary;
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(temporary);
      throw e;
    }
  }

  private void writeAll(Entries entries) throws IOException {
    long count = 0;
    for (IndexEntry entry; (entry = entries.next()) != null; count++) {
      add(0, entry, 0);
    }
    for (int level = 0; level < levels.size() - 1; level++) {
      finishPage(level);
    }
    put(levels.getLast());
    RunPage trailer = new RunPage();
    trailer
        .bytes
        .putInt(RunPage.MAGIC)
        .putInt(RunPage.FORMAT)
        .putLong(range.from())
        .putLong(range.to())
        .putLong(count)
        .putLong(range.fingerprint())
        .putLong(range.last().endOffset())
        .putInt(range.last().epoch());
    put(trailer);
    drain();
  }

  private void add(int level, IndexEntry entry, long child) throws IOException {
    if (level == levels.size()) {
      levels.add(RunPage.atLevel(level));
    }
    if (levels.get(level).isFull()) {
      finishPage(level);
    }
    levels.get(level).add(entry, child);
  }

  private void finishPage(int level) throws IOException {
    RunPage page = levels.get(level);
    add(level + 1, page.entry(0), put(page));
    page.clear();
  }

  private long put(RunPage page) throws IOException {
    if (!buffer.hasRemaining()) {
      drain();
    }
    buffer.put(page.sealed(range.from(), range.to(), pages));
    return pages++;
  }

  private void drain() throws IOException {
    for (buffer.flip(); buffer.hasRemaining(); ) {
      channel.write(buffer);
    }
    buffer.clear();
  }
}
