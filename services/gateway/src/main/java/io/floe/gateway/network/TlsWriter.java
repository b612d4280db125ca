package io.floe.gateway.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.network.TransferableChannel;
import org.jspecify.annotations.Nullable;

/// Encrypts the responses of one connection, after Kafka's transport layer has done the handshake.
///
/// That layer would make a TLS record of each buffer and a system call for each record: two for
/// every partition of a fetch, and another for every 16 KiB. This class fills each record from as
/// many buffers as fit, and writes several records at once.
///
/// Thread-safety: confined to its network thread.
final class TlsWriter implements TransferableChannel {
  /// About eight records.
  static final int SCRATCH_BYTES = 132 << 10;

  /// The engine looks at every buffer that it is given, for each record.
  private static final int BUFFERS_PER_RECORD_MAX = 256;

  private final SSLEngine engine;
  private final WritableByteChannel socket;
  private final ByteBuffer scratch;

  /// Encrypted, but not yet taken by the socket.
  private @Nullable ByteBuffer unsent;

  /// @param scratch shared by the writers of a thread. On the heap, where the JDK encrypts fastest
  TlsWriter(SSLEngine engine, WritableByteChannel socket, ByteBuffer scratch) {
    this.engine = engine;
    this.socket = socket;
    this.scratch = scratch;
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    if (unsent != null) {
      socket.write(unsent);
      if (unsent.hasRemaining()) {
        return 0;
      }
      unsent = null;
    }
    int end = offset + length;
    int next = firstWithBytes(sources, offset, end);
    long consumed = 0;
    while (next < end && unsent == null) {
      scratch.clear();
      int recordBytes = engine.getSession().getPacketBufferSize();
      do {
        consumed += encrypt(sources, next, Math.min(end - next, BUFFERS_PER_RECORD_MAX));
        next = firstWithBytes(sources, next, end);
      } while (next < end && scratch.remaining() >= recordBytes);
      socket.write(scratch.flip());
      if (scratch.hasRemaining()) {
        unsent = ByteBuffer.allocate(scratch.remaining()).put(scratch).flip();
      }
    }
    return consumed;
  }

  private int encrypt(ByteBuffer[] sources, int offset, int length) throws SSLException {
    SSLEngineResult result = engine.wrap(sources, offset, length, scratch);
    // A key update produces a record and consumes nothing.
    if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesProduced() == 0) {
      throw new SSLException("a response cannot be encrypted: " + result);
    }
    return result.bytesConsumed();
  }

  private static int firstWithBytes(ByteBuffer[] buffers, int from, int end) {
    int index = from;
    while (index < end && !buffers[index].hasRemaining()) {
      index++;
    }
    return index;
  }

  @Override
  public long write(ByteBuffer[] sources) throws IOException {
    return write(sources, 0, sources.length);
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    return (int) write(new ByteBuffer[] {source});
  }

  @Override
  public boolean hasPendingWrites() {
    return unsent != null;
  }

  @Override
  public long transferFrom(FileChannel file, long position, long count) {
    throw new UnsupportedOperationException("the read threads load the records of a TLS response");
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
