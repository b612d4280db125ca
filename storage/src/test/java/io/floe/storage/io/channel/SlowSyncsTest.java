package io.floe.storage.io.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SlowSyncsTest {
  private static final int SLOW_FILES = 32;

  @Test
  void aWriteAndItsSyncDoNotWaitForTheSyncsOfOtherFiles(@TempDir Path directory) throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (FileChannelIo io = FileChannelIo.create(64)) {
      try {
        for (int i = 0; i < SLOW_FILES; i++) {
          io.sync(new ChannelFile(io, directory.resolve("data-" + i), new HeldSync(released)), i);
        }
        StorageFile journal = io.open(directory.resolve("journal"), StorageIo.Mode.CREATE, false);
        List<Long> ended = new ArrayList<>();

        io.write(journal, 0, Arena.ofAuto().allocate(512), 100);
        io.reap((operation, _) -> ended.add(operation), TimeUnit.MINUTES.toNanos(1));
        io.sync(journal, 101);
        io.reap((operation, _) -> ended.add(operation), TimeUnit.MINUTES.toNanos(1));

        assertThat(ended).containsExactly(100L, 101L);
      } finally {
        released.complete(null);
      }
    }
  }

  /// A file that can only be synced, and whose syncs wait.
  private static final class HeldSync extends FileChannel {
    private final CompletableFuture<Void> released;

    HeldSync(CompletableFuture<Void> released) {
      this.released = released;
    }

    @Override
    public void force(boolean metaData) {
      released.join();
    }

    @Override
    protected void implCloseChannel() {}

    @Override
    public int read(ByteBuffer to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] to, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int read(ByteBuffer to, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer from) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer from, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long position() {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel position(long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long size() {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel truncate(long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel from, long position, long count) {
      throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }
  }
}
