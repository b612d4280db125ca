package io.floe.storage.keys;

import io.floe.model.keys.KeyDigest;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An open run: immutable index entries, sorted by key and offset. See [RunPage].
///
/// Thread-safety: any thread that is never interrupted. Errors: [Damaged], and
/// `ClosedChannelException` after [#close].
final class RunFile {
  static final String SUFFIX = ".run";
  private static final Pattern NAME = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})\\.run");

  /// A run cannot be read, or is not what was written.
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;

    final transient RunFile run;

    Damaged(RunFile run, String cause) {
      super(run.path + " " + cause);
      this.run = run;
    }
  }

  /// A later release has written the file.
  static final class Newer extends IOException {
    private static final long serialVersionUID = 1;

    Newer(Path path, int format) {
      super(
          "%s has format %d, and this release reads format %d"
              .formatted(path, format, RunPage.FORMAT));
    }
  }

  final Path path;
  final long from;
  final long to;
  final long entries;
  final RunRange range;

  private final FileChannel channel;
  private final long rootNumber;
  private final RunPage root;

  private RunFile(Path path, FileChannel channel, long from, long to) throws IOException {
    this.path = path;
    this.channel = channel;
    this.from = from;
    this.to = to;
    rootNumber = channel.size() / RunPage.BYTES - 2;
    if (rootNumber < 0) {
      throw new Damaged(this, "is too short");
    }
    ByteBuffer trailer = read(rootNumber + 1, new RunPage()).bytes.clear();
    int magic = trailer.getInt();
    int format = trailer.getInt();
    if (magic == RunPage.MAGIC && format > RunPage.FORMAT) {
      throw new Newer(path, format);
    }
    if (magic != RunPage.MAGIC || trailer.getLong() != from || trailer.getLong() != to) {
      throw new Damaged(this, "has no trailer");
    }
    entries = trailer.getLong();
    range =
        new RunRange(
            from,
            to,
            trailer.getLong(),
            new RunIndex.LastBatch(trailer.getLong(), trailer.getInt()));
    root = read(rootNumber, new RunPage());
  }

  /// Null if the file's name is not that of a run.
  static @Nullable RunFile open(Path path) throws IOException {
    Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
    if (!name.matches()) {
      return null;
    }
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    try {
      return new RunFile(
          path, channel, Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  long sizeBytes() {
    return (rootNumber + 2) * RunPage.BYTES;
  }

  private RunPage read(long number, RunPage page) throws IOException {
    ByteBuffer bytes = page.bytes.clear();
    try {
      while (bytes.hasRemaining()) {
        if (channel.read(bytes, number * RunPage.BYTES + bytes.position()) < 0) {
          throw new EOFException("it ends early");
        }
      }
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      throw new Damaged(this, "cannot be read: " + e.getMessage());
    }
    if (!page.isIntact(from, to, number)) {
      throw new Damaged(this, "has a wrong checksum in page " + number);
    }
    return page;
  }

  /// Reads entries in order. It begins at the leaf that has the last entry before a bound, if any
  /// has.
  private final class Cursor implements Entries {
    private final RunPage scratch;
    private RunPage page = root;
    private long number = rootNumber;
    private int index;

    Cursor(IndexEntry bound, RunPage scratch) throws IOException {
      this.scratch = scratch;
      while (page.level() > 0) {
        number = page.child(Math.max(0, page.countBefore(bound) - 1));
        page = read(number, scratch);
      }
      index = page.countBefore(bound);
    }

    @Override
    public @Nullable IndexEntry next() throws IOException {
      while (page.level() > 0 || index == page.count()) {
        if (number + 1 >= rootNumber) {
          return null;
        }
        page = read(++number, scratch);
        index = 0;
      }
      return page.entry(index++);
    }
  }

  /// The entries that follow a bound.
  Entries from(IndexEntry bound) throws IOException {
    return new Cursor(bound, new RunPage());
  }

  @Nullable IndexEntry latest(KeyDigest key, RunPage scratch) throws IOException {
    IndexEntry bound = IndexEntry.bound(key, Long.MAX_VALUE, 0);
    Cursor cursor = new Cursor(bound, scratch);
    IndexEntry before = cursor.index == 0 ? null : cursor.page.entry(cursor.index - 1);
    return before != null && before.hasKeyOf(bound) ? before : null;
  }

  void close() throws IOException {
    channel.close();
  }

  void delete() throws IOException {
    channel.close();
    Files.deleteIfExists(path);
  }
}
