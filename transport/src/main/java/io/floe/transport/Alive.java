package io.floe.transport;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The payload of a heartbeat.
///
/// ```
/// byte  0   8 bytes   stampNanos
///       8   8 bytes   echoedStampNanos
///      16   8 bytes   sinceEchoedNanos
///      24   8 bytes   silentNanos            release 0.2.0 sends and reads no more
///      32   1 byte    flags: 1 knowsKeyUpdates
///      33   4 bytes   roomBytes
///      37   4 bytes   publications, for each of the three stream lanes
/// ```
///
/// Little-endian.
///
/// @param stampNanos the sender's clock
/// @param echoedStampNanos the latest stamp that the sender has received; 0 if none
/// @param sinceEchoedNanos how long ago that arrived
/// @param silentNanos how long ago anything arrived
/// @param roomBytes the sender's [TermSizes#roomBytes()]; 0 if it cannot follow a lane that moves
/// @param publications Aeron's session id of the publication that the sender reads on each lane
record Alive(
    long stampNanos,
    long echoedStampNanos,
    long sinceEchoedNanos,
    long silentNanos,
    boolean knowsKeyUpdates,
    int roomBytes,
    List<Integer> publications) {
  private static final int TIMES_BYTES = 4 * Long.BYTES;
  private static final int RESIZE_BYTES = Lane.COUNT * Integer.BYTES;
  private static final int KNOWS_KEY_UPDATES = 1;

  boolean followsMoves() {
    return roomBytes > 0;
  }

  int publication(int lane) {
    return publications.get(lane - 1);
  }

  ByteBuffer encode() {
    ByteBuffer out =
        ByteBuffer.allocate(TIMES_BYTES + 1 + RESIZE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(stampNanos).putLong(echoedStampNanos).putLong(sinceEchoedNanos);
    out.putLong(silentNanos).put((byte) (knowsKeyUpdates ? KNOWS_KEY_UPDATES : 0));
    out.putInt(roomBytes);
    publications.forEach(out::putInt);
    return out.flip();
  }

  /// Returns null if the payload is too short for the times.
  static @Nullable Alive decode(byte[] payload, int length) {
    if (length < TIMES_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(payload, 0, length).order(ByteOrder.LITTLE_ENDIAN);
    long stamp = in.getLong();
    long echoed = in.getLong();
    long sinceEchoed = in.getLong();
    long silent = in.getLong();
    boolean knowsKeyUpdates = in.hasRemaining() && (in.get() & KNOWS_KEY_UPDATES) != 0;
    int room = in.remaining() >= RESIZE_BYTES ? in.getInt() : 0;
    List<Integer> publications = new ArrayList<>();
    for (int lane = 1; room > 0 && lane < Lane.COUNT; lane++) {
      publications.add(in.getInt());
    }
    return new Alive(stamp, echoed, sinceEchoed, silent, knowsKeyUpdates, room, publications);
  }
}
