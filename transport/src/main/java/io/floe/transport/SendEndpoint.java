package io.floe.transport;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/// The driver's socket to one peer. The driver hands it blocks of up to 64 KiB, which [BlockSender]
/// cuts into datagrams.
///
/// Thread-safety: the driver's thread, except where stated.
final class SendEndpoint extends SendChannelEndpoint {
  private final UdpEndpoints owner;
  private final NanoClock clock;
  private final Blocks blocks = new Blocks();
  private final TailProbes[] probes = new TailProbes[Lane.COUNT];
  private WakeableIdle.Readiness readiness = new WakeableIdle.Readiness();
  private volatile @Nullable BlockSender sender;

  SendEndpoint(
      UdpChannel channel, AtomicCounter status, MediaDriver.Context context, UdpEndpoints owner) {
    super(channel, status, context);
    this.owner = owner;
    this.clock = context.senderCachedNanoClock();
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      probes[lane] = new TailProbes(lane);
    }
  }

  @Override
  public void openChannel() {
    super.openChannel();
    UdpSocket socket = UdpSocket.of(sendDatagramChannel);
    blocks.socket = socket;
    int datagramBytesMax = Datagrams.bytesMax(owner.settings(), udpChannel().remoteData());
    sender = new BlockSender(blocks, datagramBytesMax, whyNoOffload(socket), owner.counters());
    readiness = owner.watch(this);
    owner.add(this);
  }

  private @Nullable String whyNoOffload(@Nullable UdpSocket socket) {
    if (!owner.settings().usesOffload()) {
      return UdpEndpoints.SWITCHED_OFF;
    }
    if (socket == null) {
      return UdpEndpoints.NO_NATIVE_CALLS;
    }
    return socket.canSegment() ? null : "the kernel lacks UDP_SEGMENT (Linux 4.18)";
  }

  /// Why each datagram takes a system call; null if it does not. Any thread.
  @Nullable String refusal() {
    BlockSender open = sender;
    return open == null ? null : open.refusal();
  }

  @Override
  public int send(ByteBuffer buffer) {
    int length = buffer.remaining();
    UnsafeBuffer block = blocks.wrap(buffer);
    BlockSender open = sender;
    if (open == null || !Datagrams.isBlock(block)) {
      if (DataHeaderFlyweight.isHeartbeat(block, length)) {
        probes[laneOf(block)].onHeartbeat(block);
      }
      return super.send(buffer);
    }
    int lane = laneOf(block);
    long nowNanos = clock.nanoTime();
    if (!open.send(lane, block, nowNanos)) {
      return 0;
    }
    if (lane != Lane.CONTROL) {
      probes[lane].onSent(block, nowNanos);
    }
    return length;
  }

  private static int laneOf(UnsafeBuffer packet) {
    return Lane.of(Datagrams.field(packet, DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET));
  }

  void sendDueProbes(long nowNanos) {
    for (TailProbes ofLane : probes) {
      ByteBuffer due;
      while ((due = ofLane.poll(nowNanos)) != null) {
        super.send(due);
      }
    }
  }

  /// Status messages and NAKs.
  @Override
  public @Nullable InetSocketAddress receive(ByteBuffer packet) {
    return readiness.isReadable() ? readiness.after(super.receive(packet)) : null;
  }

  @Override
  public void close() {
    owner.remove(this);
    super.close();
  }

  /// Sends parts of the driver's current buffer, which is a mapped term, without copying them.
  private final class Blocks implements BlockSender.Socket {
    private final UnsafeBuffer view = new UnsafeBuffer();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private int start;
    private @Nullable UdpSocket socket;

    UnsafeBuffer wrap(ByteBuffer current) {
      buffer = current;
      start = current.position();
      view.wrap(current, start, current.remaining());
      return view;
    }

    @Override
    public boolean sendOne(int at, int length) {
      return SendEndpoint.super.send(buffer.limit(start + at + length).position(start + at))
          == length;
    }

    @Override
    public int sendSegments(int at, int length, int segmentBytes) {
      return socket == null
          ? -UdpSocket.EOPNOTSUPP
          : socket.sendSegments(view.addressOffset() + at, length, segmentBytes);
    }
  }
}
