package io.floe.tables.files;

import io.floe.tables.host.Warehouse;
import java.nio.ByteBuffer;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;

/// A stored file. Small reads share one request, and a small file takes only one.
record StoredInput(Warehouse warehouse, String location, long sizeBytes) implements InputFile {
  private static final int WINDOW_BYTES = 256 << 10;

  @Override
  public long getLength() {
    return sizeBytes;
  }

  @Override
  public boolean exists() {
    return true;
  }

  @Override
  public SeekableInputStream newStream() {
    return new Reading();
  }

  private final class Reading extends SeekableInputStream {
    private final byte[] window = new byte[(int) Math.min(WINDOW_BYTES, sizeBytes)];
    private long windowStart = -WINDOW_BYTES;
    private long position;

    @Override
    public long getPos() {
      return position;
    }

    @Override
    public void seek(long target) {
      position = target;
    }

    @Override
    public int read() {
      return position >= sizeBytes ? -1 : window[indexOf(position++)] & 0xFF;
    }

    @Override
    public int read(byte[] target, int start, int length) {
      int count = (int) Math.min(length, sizeBytes - position);
      if (count <= 0) {
        return length == 0 ? 0 : -1;
      }
      if (count > window.length) {
        warehouse.read(location, position, ByteBuffer.wrap(target, start, count));
      } else {
        int index = indexOf(position);
        count = Math.min(count, window.length - index);
        System.arraycopy(window, index, target, start, count);
      }
      position += count;
      return count;
    }

    /// Moves the window if it lacks that position.
    private int indexOf(long wanted) {
      if (wanted < windowStart || wanted >= windowStart + window.length) {
        long start = Math.min(wanted, sizeBytes - window.length);
        windowStart = -WINDOW_BYTES;
        warehouse.read(location, start, ByteBuffer.wrap(window));
        windowStart = start;
      }
      return (int) (wanted - windowStart);
    }
  }
}
