package io.floe.transport;

import io.aeron.driver.Configuration;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/// The driver's listening socket. With receive offload one read returns many datagrams, which go to
/// the driver as few packets ([Datagrams#packetBytes]).
///
/// Thread-safety: the driver's thread.
final class ReceiveEndpoint extends ReceiveChannelEndpoint {
  private final UdpEndpoints owner;
  private final UnsafeBuffer view = new UnsafeBuffer();

  /// What the last read returned beyond the packets that the driver has taken.
  private final ByteBuffer rest =
      ByteBuffer.allocateDirect(Configuration.MAX_UDP_PAYLOAD_LENGTH).limit(0);

  private WakeableIdle.Readiness readiness = new WakeableIdle.Readiness();
  private @Nullable InetSocketAddress source;

  ReceiveEndpoint(
      UdpChannel channel,
      DataPacketDispatcher dispatcher,
      AtomicCounter status,
      MediaDriver.Context context,
      UdpEndpoints owner) {
    super(channel, dispatcher, status, context);
    this.owner = owner;
  }

  @Override
  public void openChannel() {
    super.openChannel();
    UdpSocket socket = UdpSocket.of(receiveDatagramChannel);
    if (!owner.settings().usesOffload()) {
      owner.receiveRefused(UdpEndpoints.SWITCHED_OFF);
    } else if (socket == null) {
      owner.receiveRefused(UdpEndpoints.NO_NATIVE_CALLS);
    } else if (!socket.enableReceiveOffload()) {
      owner.receiveRefused("the kernel lacks UDP_GRO (Linux 5.0)");
    }
    readiness = owner.watch(this);
  }

  @Override
  public @Nullable InetSocketAddress receive(ByteBuffer packet) {
    if (rest.hasRemaining()) {
      int length = packetBytes(rest, rest.position(), rest.remaining());
      packet.clear().put(0, rest, rest.position(), length).position(length);
      rest.position(rest.position() + length);
      return source;
    }
    source = readiness.isReadable() ? readiness.after(super.receive(packet)) : null;
    if (source != null) {
      int total = packet.position();
      int length = packetBytes(packet, 0, total);
      if (length < total) {
        rest.clear().put(0, packet, length, total - length).limit(total - length);
        packet.position(length);
      }
    }
    return source;
  }

  private int packetBytes(ByteBuffer bytes, int from, int length) {
    view.wrap(bytes, from, length);
    return Datagrams.packetBytes(view);
  }

  @Override
  public int onDataPacket(
      DataHeaderFlyweight header,
      UnsafeBuffer buffer,
      int length,
      InetSocketAddress srcAddress,
      int transportIndex) {
    int result = super.onDataPacket(header, buffer, length, srcAddress, transportIndex);
    if (!DataHeaderFlyweight.isHeartbeat(buffer, length)) {
      owner.onData();
    }
    return result;
  }
}
