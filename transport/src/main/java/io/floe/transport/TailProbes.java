package io.floe.transport;

import static io.aeron.protocol.DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/// The [TailProbe]s of one lane, which has two publications while it changes its term length.
///
/// Thread-safety: the driver's thread.
final class TailProbes {
  private TailProbe latest;
  private TailProbe other;

  TailProbes(int lane) {
    latest = new TailProbe(lane);
    other = new TailProbe(lane);
  }

  void onSent(DirectBuffer block, long nowNanos) {
    if (!latest.follows(Datagrams.field(block, SESSION_ID_FIELD_OFFSET))) {
      TailProbe earlier = latest;
      latest = other;
      other = earlier;
    }
    latest.onSent(block, nowNanos);
  }

  void onHeartbeat(DirectBuffer sent) {
    int publication = Datagrams.field(sent, SESSION_ID_FIELD_OFFSET);
    TailProbe probe = latest.follows(publication) ? latest : other;
    if (probe.follows(publication)) {
      probe.onHeartbeat(sent);
    }
  }

  /// A heartbeat that is due, or null.
  @Nullable ByteBuffer poll(long nowNanos) {
    TailProbe probe = other.isDue(nowNanos) ? other : latest;
    return probe.isDue(nowNanos) ? probe.take() : null;
  }
}
