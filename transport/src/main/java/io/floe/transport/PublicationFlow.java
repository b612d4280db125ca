package io.floe.transport;

import io.aeron.driver.UnicastFlowControl;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Aeron's flow control for a publication of `DATA` or `BULK`. It keeps the receiver's window, and
/// makes the driver cut blocks no longer than the [SendWindow] wants them.
///
/// Thread-safety: the driver's thread, except where stated.
final class PublicationFlow extends UnicastFlowControl {
  /// After a retransmission, a gap may remain for this long without another one.
  private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final UdpEndpoints owner;
  private final InetSocketAddress peer;
  private final long registration;
  private @Nullable SendEndpoint endpoint;
  private long receiverLimit;
  private long senderPosition;
  private boolean hasRepeated;
  private long repairingUntilNanos = System.nanoTime();
  private volatile long passedPosition;

  PublicationFlow(UdpEndpoints owner, InetSocketAddress peer, long registration) {
    this.owner = owner;
    this.peer = peer;
    this.registration = registration;
  }

  /// Up to where the publication is in the network or beyond, and nothing is known to be lost. Any
  /// thread.
  long passedPosition() {
    return passedPosition;
  }

  private void passed(long position) {
    if (position > passedPosition) {
      passedPosition = position;
    }
  }

  @Override
  public long onStatusMessage(
      StatusMessageFlyweight status,
      InetSocketAddress receiver,
      long senderLimit,
      int initialTermId,
      int positionBitsToShift,
      long nowNanos) {
    long position =
        LogBufferDescriptor.computePosition(
            status.consumptionTermId(),
            status.consumptionTermOffset(),
            positionBitsToShift,
            initialTermId);
    passed(position);
    receiverLimit = Math.max(receiverLimit, position + status.receiverWindowLength());
    return limit();
  }

  /// The driver calls this in each duty cycle in which the publication sends nothing.
  @Override
  public long onIdle(long nowNanos, long senderLimit, long position, boolean isEndOfStream) {
    senderPosition = position;
    if (hasRepeated) {
      hasRepeated = false;
      repairingUntilNanos = nowNanos + REPAIR_NANOS;
    }
    // A receiver reports its position only after a quarter of its window, however long that takes.
    if (nowNanos - repairingUntilNanos >= 0) {
      passed(position);
    }
    return limit();
  }

  @Override
  public int maxRetransmissionLength(int termOffset, int length, int termBytes, int mtuBytes) {
    hasRepeated = true;
    return super.maxRetransmissionLength(termOffset, length, termBytes, mtuBytes);
  }

  private long limit() {
    if (endpoint == null) {
      endpoint = owner.to(peer);
    }
    int blockBytes = endpoint == null ? Integer.MAX_VALUE : endpoint.blockBytes();
    return blockBytes >= TransportSettings.MTU_BYTES_MAX
        ? receiverLimit
        : Math.min(receiverLimit, senderPosition + blockBytes);
  }

  @Override
  public void close() {
    owner.removeFlow(registration);
  }
}
