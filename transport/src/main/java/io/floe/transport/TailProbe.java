package io.floe.transport;

import static io.aeron.protocol.DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/// An early heartbeat after a lane's last datagram. A receiver notices a lost datagram only when a
/// later one arrives, and Aeron's own heartbeat follows after 100 ms.
///
/// It also accompanies Aeron's heartbeats from the start of a term. The padding at the previous
/// term's end can put those beyond the receiver's window. The receiver then drops them, and would
/// never ask for a window that was lost whole.
///
/// Thread-safety: the driver's thread.
final class TailProbe {
  /// Longer than the pause between the messages of a busy lane.
  static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final ByteBuffer packet = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
  private final DataHeaderFlyweight heartbeat = new DataHeaderFlyweight(packet);
  private boolean isArmed;
  private long sentNanos;

  TailProbe(int lane) {
    heartbeat
        .streamId(Lane.streamId(lane))
        .version(HeaderFlyweight.CURRENT_VERSION)
        .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
        .headerType(HeaderFlyweight.HDR_TYPE_DATA)
        .frameLength(0);
  }

  /// A block was sent. A retransmission does not move the tail back.
  void onSent(DirectBuffer block, long nowNanos) {
    int publication = Datagrams.field(block, SESSION_ID_FIELD_OFFSET);
    int term = Datagrams.field(block, TERM_ID_FIELD_OFFSET);
    int end = Datagrams.field(block, TERM_OFFSET_FIELD_OFFSET) + block.capacity();
    int termsAhead = term - heartbeat.termId();
    if (publication != heartbeat.sessionId()
        || termsAhead > 0
        || (termsAhead == 0 && end > heartbeat.termOffset())) {
      heartbeat.sessionId(publication).termId(term).termOffset(end);
      isArmed = true;
      sentNanos = nowNanos;
    }
  }

  /// Whether the last block was of this publication.
  boolean follows(int publication) {
    return publication == heartbeat.sessionId();
  }

  /// The driver has sent a heartbeat of the publication that this probe follows.
  void onHeartbeat(DirectBuffer sent) {
    isArmed |= Datagrams.field(sent, TERM_ID_FIELD_OFFSET) - heartbeat.termId() == 1;
  }

  boolean isDue(long nowNanos) {
    return isArmed && nowNanos - sentNanos >= DELAY_NANOS;
  }

  /// The heartbeat, which is then no longer due.
  ByteBuffer take() {
    isArmed = false;
    return packet.clear();
  }
}
