package io.floe.storage.compaction;

import io.floe.storage.format.StoreLayout;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A temporary file of blocks of words, created at the first write and never synced.
///
/// Each block ends with a CRC, because one wrong bit could remove a live record. The file is not
/// mapped: a full disk must cause an exception, not a signal.
///
/// Thread-safety: none.
final class ScratchFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchFile.class);

  private static final int TRANSFER_WORDS = 8 << 10;

  final ScratchSpace space;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer transfer = ByteBuffer.allocate(0);
  private @Nullable FileChannel channel;
  private long sizeBytes;
  private boolean isClosed;

  ScratchFile(ScratchSpace space) {
    this.space = space;
  }

  /// Appends the first `count` words, at least one, and returns the block's position.
  long write(long[] words, int count) throws CleaningException {
    long position = sizeBytes;
    long blockBytes = (long) count * Long.BYTES + Integer.BYTES;
    space.reserveDisk(blockBytes);
    sizeBytes += blockBytes;
    crc.reset();
    try {
      FileChannel file = channel();
      for (int done = 0; done < count; done += TRANSFER_WORDS) {
        int part = Math.min(TRANSFER_WORDS, count - done);
        transfer.clear().asLongBuffer().put(words, done, part);
        crc.update(transfer.array(), 0, part * Long.BYTES);
        transfer.position(part * Long.BYTES);
        if (done + part == count) {
          transfer.putInt((int) crc.getValue());
        }
        space.transferring(transfer.flip().remaining());
        while (transfer.hasRemaining()) {
          file.write(transfer, position + (long) done * Long.BYTES + transfer.position());
        }
      }
    } catch (IOException e) {
      throw failure("write", e);
    }
    return position;
  }

  /// Reads a whole block into the start of `words`.
  void read(long position, long[] words, int count) throws CleaningException {
    crc.reset();
    try {
      FileChannel file = channel();
      for (int done = 0; done < count; done += TRANSFER_WORDS) {
        int part = Math.min(TRANSFER_WORDS, count - done);
        transfer.clear().limit(part * Long.BYTES + (done + part == count ? Integer.BYTES : 0));
        space.transferring(transfer.remaining());
        while (transfer.hasRemaining()) {
          if (file.read(transfer, position + (long) done * Long.BYTES + transfer.position()) < 0) {
            throw new EOFException("the file ends early");
          }
        }
        crc.update(transfer.array(), 0, part * Long.BYTES);
        transfer.flip().asLongBuffer().get(words, done, part);
      }
      if (transfer.getInt(transfer.limit() - Integer.BYTES) != (int) crc.getValue()) {
        throw new IOException("the block at position " + position + " does not match its CRC");
      }
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  private FileChannel channel() throws IOException {
    if (isClosed) {
      throw new IllegalStateException("the pass is closed");
    }
    if (channel == null) {
      Files.createDirectories(space.directory);
      // On Unix the name is removed at once, so a killed process leaves nothing.
      channel =
          FileChannel.open(
              space.directory.resolve(UUID.randomUUID() + StoreLayout.TEMPORARY),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      transfer =
          ByteBuffer.allocate(TRANSFER_WORDS * Long.BYTES + Integer.BYTES)
              .order(ByteOrder.nativeOrder());
    }
    return channel;
  }

  private CleaningException failure(String verb, IOException cause) {
    return new CleaningException(
        CleaningException.Category.IO,
        "cannot " + verb + " a scratch file in " + space.directory + ": " + cause,
        cause);
  }

  @Override
  public void close() {
    isClosed = true;
    space.releaseDisk(sizeBytes);
    sizeBytes = 0;
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("path", space.directory)
          .setCause(e)
          .log("cannot close a scratch file");
    }
  }
}
