package io.floe.tables.files;

import io.floe.storage.objects.ObjectBody;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.Warehouse;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.jspecify.annotations.Nullable;

/// A file that is uploaded when its stream is closed. A small one never touches the local disk, so
/// a table can still advance after its hold on retention has filled that disk.
final class SpooledOutput extends PositionOutputStream implements OutputFile {
  private static final int MEMORY_BYTES_MAX = 4 << 20;

  private final Warehouse warehouse;
  private final String location;
  private final MessageDigest md5 = ObjectBody.newMd5();
  private ByteArrayOutputStream memory = new ByteArrayOutputStream();
  private @Nullable FileChannel spool;
  private long sizeBytes;
  private boolean hasSpoolFailed;
  private boolean isClosed;

  SpooledOutput(Warehouse warehouse, String location) {
    this.warehouse = warehouse;
    this.location = location;
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public PositionOutputStream create() {
    return this;
  }

  @Override
  public PositionOutputStream createOrOverwrite() {
    return this;
  }

  @Override
  public InputFile toInputFile() {
    return new StoredInput(warehouse, location, sizeBytes);
  }

  @Override
  public long getPos() {
    return sizeBytes;
  }

  @Override
  public void write(int value) {
    memory.write(value);
    md5.update((byte) value);
    sizeBytes++;
  }

  @Override
  public void write(byte[] bytes, int start, int length) {
    memory.write(bytes, start, length);
    md5.update(bytes, start, length);
    sizeBytes += length;
    if (memory.size() > MEMORY_BYTES_MAX) {
      spill();
    }
  }

  private void spill() {
    try {
      if (spool == null) {
        // Linux unlinks it at once, so a crash leaves nothing behind.
        Path file =
            Files.createDirectories(warehouse.spool()).resolve(UUID.randomUUID().toString());
        spool =
            FileChannel.open(
                file,
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      memory.writeTo(Channels.newOutputStream(spool));
      memory.reset();
    } catch (IOException e) {
      hasSpoolFailed = true;
      discard();
      throw TableFailures.unavailable("cannot spool a file in " + warehouse.spool() + ": " + e);
    }
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    try {
      byte[] tail = memory.toByteArray();
      FileChannel head = spool;
      Supplier<InputStream> content =
          () ->
              new SequenceInputStream(
                  head == null ? InputStream.nullInputStream() : fromStart(head),
                  new ByteArrayInputStream(tail));
      warehouse.write(location, new ObjectBody(sizeBytes, ObjectBody.finish(md5), content));
    } finally {
      discard();
    }
  }

  private static InputStream fromStart(FileChannel file) {
    try {
      return new BufferedInputStream(Channels.newInputStream(file.position(0))) {
        @Override
        public void close() {
          // The upload's next attempt needs the channel.
        }
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean hasSpoolFailed() {
    return hasSpoolFailed;
  }

  void discard() {
    isClosed = true;
    memory = new ByteArrayOutputStream(0);
    try {
      if (spool != null) {
        spool.close();
      }
    } catch (IOException _) {
      // Nothing needs its content.
    }
  }
}
