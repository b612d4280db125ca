package io.floe.gateway.kafka.fetch;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.internal.UnalignedRecords;

/// Batches in memory on their way into a fetch response. They can be sent once.
///
/// Ownership: the buffers belong to a slice, which is closed after the response was sent.
final class BufferRecords implements UnalignedRecords {
  private final ByteBuffer[] buffers;
  private final int sizeBytes;

  BufferRecords(ByteBuffer[] buffers, int sizeBytes) {
    this.buffers = buffers;
    this.sizeBytes = sizeBytes;
  }

  @Override
  public int sizeInBytes() {
    return sizeBytes;
  }

  @Override
  public int writeTo(TransferableChannel channel, int position, int length) throws IOException {
    return (int) channel.write(buffers);
  }
}
