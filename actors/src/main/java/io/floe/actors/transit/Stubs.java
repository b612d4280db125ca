package io.floe.actors.transit;

import io.floe.consensus.transit.StubLog;
import io.floe.model.batch.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/// The bytes that follow an `AppendStubs` message, and stand for its batches.
///
/// ```
///   0                61         65
///   +----------------+----------+
///   | batch header   | position |  for each batch; big-endian
///   +----------------+----------+
/// ```
///
/// The header is the stored one, with its final offset, epoch, time and CRC. The position is that
/// of the rest of the batch in the message's block.
public final class Stubs {
  static final int STUB_BYTES = BatchHeader.SIZE_BYTES + Integer.BYTES;

  private Stubs() {}

  /// The stub of a batch that a writer appends.
  public static ByteBuffer of(ByteBuffer batch, long baseOffset, int epoch, int position) {
    ByteBuffer stub = ByteBuffer.allocate(STUB_BYTES);
    stub.put(0, batch, batch.position(), BatchHeader.SIZE_BYTES);
    BatchHeader.stamp(stub, 0, baseOffset, epoch);
    return stub.putInt(BatchHeader.SIZE_BYTES, position);
  }

  static int position(ByteBuffer stub) {
    return stub.getInt(BatchHeader.SIZE_BYTES);
  }

  public static ByteBuffer join(List<StubLog.Batch<ByteBuffer>> batches) {
    ByteBuffer stubs = ByteBuffer.allocate(batches.size() * STUB_BYTES);
    batches.forEach(batch -> stubs.put(Objects.requireNonNull(batch.stub()).duplicate()));
    return stubs.flip();
  }

  /// The whole batches, which are yet to be verified. They are empty if a stub is cut off or points
  /// outside the block, or if the stubs claim more bytes than it has.
  static ByteBuffer rebuild(ByteBuffer stubs, Block block) {
    if (stubs.limit() % STUB_BYTES != 0) {
      return ByteBuffer.allocate(0);
    }
    int bodiesBytes = 0;
    for (int at = 0; at < stubs.limit(); at += STUB_BYTES) {
      long length = bodyBytes(stubs, at);
      int position = stubs.getInt(at + BatchHeader.SIZE_BYTES);
      if (length < 0
          || position < 0
          || Math.max(position, bodiesBytes) + length > block.sizeBytes()) {
        return ByteBuffer.allocate(0);
      }
      bodiesBytes += (int) length;
    }
    int headersBytes = stubs.limit() / STUB_BYTES * BatchHeader.SIZE_BYTES;
    ByteBuffer batches = ByteBuffer.allocate(headersBytes + bodiesBytes);
    for (int at = 0; at < stubs.limit(); at += STUB_BYTES) {
      batches.put(stubs.slice(at, BatchHeader.SIZE_BYTES));
      block.read(stubs.getInt(at + BatchHeader.SIZE_BYTES), (int) bodyBytes(stubs, at), batches);
    }
    return batches.flip();
  }

  private static long bodyBytes(ByteBuffer stubs, int at) {
    return (long) stubs.getInt(at + BatchHeader.LENGTH)
        + BatchHeader.LENGTH_PREFIX_BYTES
        - BatchHeader.SIZE_BYTES;
  }
}
