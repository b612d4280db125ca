package io.floe.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way by which entries of the [AppendJournal] reach the page cache.
///
/// A mapping needs no system call, but reports a full disk with a bus error. Where an overwrite can
/// need space, entries are therefore written, which fails with an exception.
///
/// Thread-safety: any thread, for different parts of the file.
sealed interface JournalFile extends AutoCloseable {
  @SuppressWarnings("MustBeClosedChecker") // The arena lives as long as the mapping.
  static JournalFile mapped(Path path) throws IOException {
    Arena arena = Arena.ofShared();
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      var mapping = file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, file.length(), arena);
      return new Mapped(arena, mapping.asByteBuffer());
    } catch (IOException e) {
      arena.close();
      throw e;
    }
  }

  static JournalFile written(Path path, int entryBytesMax) throws IOException {
    return new Written(new RandomAccessFile(path.toFile(), "rw"), entryBytesMax);
  }

  /// Begins an entry for a position of the file, and returns its index in [#bytes]. The caller must
  /// call [#end].
  int begin(int position);

  /// Where entries are built, with absolute operations only.
  ByteBuffer bytes();

  /// Hands the built entry to the kernel. Returns false if that failed.
  boolean tryStore(int position, int sizeBytes);

  void end();

  @Override
  void close();

  /// Entries are built in place.
  record Mapped(Arena arena, ByteBuffer bytes) implements JournalFile {
    @Override
    public int begin(int position) {
      return position;
    }

    @Override
    public boolean tryStore(int position, int sizeBytes) {
      return true;
    }

    @Override
    public void end() {}

    @Override
    public synchronized void close() {
      if (arena.scope().isAlive()) {
        arena.close();
      }
    }
  }

  /// Entries are built one at a time in one buffer. A `FileChannel` would close itself when an
  /// appending thread is interrupted.
  final class Written implements JournalFile {
    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

    private final RandomAccessFile file;
    private final ByteBuffer bytes;
    private final ReentrantLock lock = new ReentrantLock();

    private Written(RandomAccessFile file, int entryBytesMax) {
      this.file = file;
      this.bytes = ByteBuffer.allocate(entryBytesMax);
    }

    @Override
    @SuppressWarnings("LockNotBeforeTry") // Released by end.
    public int begin(int position) {
      lock.lock();
      return 0;
    }

    @Override
    public ByteBuffer bytes() {
      return bytes;
    }

    @Override
    public boolean tryStore(int position, int sizeBytes) {
      try {
        file.seek(position);
        file.write(bytes.array(), 0, sizeBytes);
        return true;
      } catch (IOException e) {
        // The append waits for the store, which reports what is wrong with the disk.
        return false;
      }
    }

    @Override
    public void end() {
      lock.unlock();
    }

    @Override
    public void close() {
      try {
        file.close();
      } catch (IOException e) {
        LOG.atWarn().setCause(e).log("cannot close the append journal");
      }
    }
  }
}
