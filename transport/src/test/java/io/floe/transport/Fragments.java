package io.floe.transport;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/// Builds a sequence of Aeron's fragments, as a term or the kernel's receive offload has them.
final class Fragments {
  private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
  private int length;
  int publication = 7;
  int lane = 1;
  int term = 3;
  int termOffset;

  /// @param fragmentBytes with the header
  Fragments data(int count, int fragmentBytes) {
    for (int i = 0; i < count; i++) {
      add(HeaderFlyweight.HDR_TYPE_DATA, fragmentBytes, BitUtil.align(fragmentBytes, 32));
    }
    return this;
  }

  Fragments padding(int paddedBytes) {
    return add(HeaderFlyweight.HDR_TYPE_PAD, paddedBytes, 32);
  }

  Fragments heartbeat() {
    return add(HeaderFlyweight.HDR_TYPE_DATA, 0, 32);
  }

  Fragments setup() {
    return add(HeaderFlyweight.HDR_TYPE_SETUP, 40, 40);
  }

  private Fragments add(int type, int statedBytes, int sentBytes) {
    UnsafeBuffer fragment = new UnsafeBuffer(new byte[sentBytes]);
    new DataHeaderFlyweight(fragment)
        .sessionId(publication)
        .streamId(Lane.streamId(lane))
        .termId(term)
        .termOffset(termOffset)
        .headerType(type)
        .frameLength(statedBytes);
    bytes.putBytes(length, fragment, 0, sentBytes);
    length += sentBytes;
    termOffset += BitUtil.align(statedBytes, 32);
    return this;
  }

  DirectBuffer build() {
    return new UnsafeBuffer(bytes, 0, length);
  }
}
