package io.floe.transport;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/// The driver's socket to one peer. The driver hands it blocks of up to 64 KiB, which [BlockSender]
/// cuts into datagrams of the size that [PathProbes] has found. [SendWindow] decides when.
///
/// Thread-safety: the driver's thread, except where stated.
final class SendEndpoint extends SendChannelEndpoint {
  /// Several retransmissions fit in this time. After it the path's MTU is in doubt.
  private static final long DOUBT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final UdpEndpoints owner;
  private final PathProbes path;
  private final Gaps gaps = new Gaps(System.nanoTime());
  private final SendWindow window;
  private final NanoClock clock;
  private final Blocks blocks = new Blocks();
  private final TailProbes[] probes = new TailProbes[Lane.COUNT];
  private WakeableIdle.Readiness readiness = new WakeableIdle.Readiness();
  private volatile @Nullable BlockSender sender;
  private boolean isRepeating;
  private volatile int windowBytes;
  private volatile long waitedNanos;

  SendEndpoint(
      UdpChannel channel, AtomicCounter status, MediaDriver.Context context, UdpEndpoints owner) {
    super(channel, status, context);
    this.owner = owner;
    this.clock = context.senderCachedNanoClock();
    InetSocketAddress peer = channel.remoteData();
    TransportSettings settings = owner.settings();
    int configuredBytes =
        peer.getAddress().isLoopbackAddress() ? settings.loopbackMtuBytes() : settings.mtuBytes();
    path = new PathProbes(peer, configuredBytes, super::send, System.nanoTime());
    window = new SendWindow(configuredBytes, System.nanoTime());
    windowBytes = window.bytes();
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      probes[lane] = new TailProbes(lane);
    }
  }

  @Override
  public void openChannel() {
    super.openChannel();
    UdpSocket socket = UdpSocket.of(sendDatagramChannel);
    blocks.socket = socket;
    sender = new BlockSender(blocks, path.bytes(), whyNoOffload(socket), owner.counters());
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

  /// Any thread.
  PathProbes path() {
    return path;
  }

  /// Any thread.
  Gaps gaps() {
    return gaps;
  }

  /// Any thread.
  TransportStatistics.Congestion congestion() {
    return new TransportStatistics.Congestion(windowBytes, waitedNanos);
  }

  /// See [SendWindow#blockBytes].
  int blockBytes() {
    return window.blockBytes();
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
    if (!isRepeating && !window.admits(lane, nowNanos)) {
      sendDueMarker();
      return 0;
    }
    open.datagramBytesMax(path.bytes());
    if (!open.send(lane, block, nowNanos)) {
      return 0;
    }
    int publication = Datagrams.field(block, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET);
    int termOffset = Datagrams.field(block, DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET);
    if (isRepeating) {
      window.onRepeated(publication, termOffset, length);
    } else {
      int term = Datagrams.field(block, DataHeaderFlyweight.TERM_ID_FIELD_OFFSET);
      window.onSent(lane, publication, term, termOffset, length);
    }
    sendDueMarker();
    if (lane != Lane.CONTROL) {
      probes[lane].onSent(block, nowNanos);
    }
    return length;
  }

  private void sendDueMarker() {
    long marker = window.pollMarker(clock.nanoTime());
    if (marker != SendWindow.NO_MARKER) {
      path.sendMarker(marker);
      windowBytes = window.bytes();
      waitedNanos = window.waitedNanos();
    }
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
    path.sendDue(nowNanos);
  }

  @Override
  public void onStatusMessage(
      StatusMessageFlyweight status,
      UnsafeBuffer buffer,
      int length,
      InetSocketAddress source,
      DriverConductorProxy conductor) {
    super.onStatusMessage(status, buffer, length, source, conductor);
    if (Lane.of(status.streamId()) == Lane.CONTROL && status.flags() == 0) {
      long nowNanos = System.nanoTime();
      int routeBytes = Datagrams.routeBytes(blocks.socket, udpChannel().remoteData());
      path.onStatus(status.sessionId(), routeBytes, nowNanos);
      path.sendDue(nowNanos);
      window.wallOffsetNanos(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - nowNanos);
    }
  }

  @Override
  public void onNakMessage(
      NakFlyweight nak, UnsafeBuffer buffer, int length, InetSocketAddress source) {

    Retransmissions.Range range =
        window.onNak(
            Lane.of(nak.streamId()),
            nak.sessionId(),
            nak.termId(),
            nak.termOffset(),
            nak.length(),
            clock.nanoTime());
    if (range == null) {
      // The driver counts an empty NAK, and sends nothing.
      nak.length(0);
    } else {
      if (range.termOffset() == nak.termOffset()) {
        ageGap(nak);
      }
      nak.termOffset(range.termOffset()).length(range.length());
    }
    isRepeating = true;
    try {
      super.onNakMessage(nak, buffer, length, source);
    } finally {
      isRepeating = false;
    }
    sendDueMarker();
  }

  /// A gap ages only with its retransmissions. On a full link, each can take a second.
  private void ageGap(NakFlyweight nak) {
    long nowNanos = System.nanoTime();
    if (gaps.onNak(nak.sessionId(), nak.termId(), nak.termOffset(), nowNanos) >= DOUBT_NANOS) {
      path.doubt(nowNanos);
    }
  }

  @Override
  public void onRttMeasurement(
      RttMeasurementFlyweight message, UnsafeBuffer buffer, int length, InetSocketAddress source) {
    if (message.flags() != 0) {
      super.onRttMeasurement(message, buffer, length, source);
    } else if (message.echoTimestampNs() < 0) {
      window.onAnswer(message.echoTimestampNs(), clock.nanoTime());
      sendDueMarker();
    } else {
      path.onAnswer(message, System.nanoTime());
      window.datagramBytes(path.settled().bytes());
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
