package io.floe.transport;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Sends the probes of a [PathMtu], and logs its results.
///
/// A probe is Aeron's request for a round-trip measurement, padded to the size in question. The
/// driver of every release answers it, and a lost one holds up no lane.
///
/// Thread-safety: the driver's thread, except where stated.
final class PathProbes {
  private static final Logger LOG = LoggerFactory.getLogger(PathProbes.class);

  /// A receiver sends five status messages in this time. One that sends none is not probed.
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final InetSocketAddress peer;
  private final int configuredBytes;
  private final Consumer<ByteBuffer> socket;
  private final ByteBuffer packet;
  private final RttMeasurementFlyweight probe;
  private final PathMtu mtu;
  private long heardNanos;
  private volatile int bytes;
  private volatile int settledBytes;

  PathProbes(
      InetSocketAddress peer, int configuredBytes, Consumer<ByteBuffer> socket, long nowNanos) {
    this.peer = peer;
    this.configuredBytes = configuredBytes;
    this.socket = socket;
    packet = ByteBuffer.allocateDirect(configuredBytes);
    probe = new RttMeasurementFlyweight(packet);
    probe
        .streamId(Lane.streamId(Lane.CONTROL))
        .version(HeaderFlyweight.CURRENT_VERSION)
        .flags(RttMeasurementFlyweight.REPLY_FLAG)
        .headerType(HeaderFlyweight.HDR_TYPE_RTTM);
    mtu = new PathMtu(configuredBytes, nowNanos);
    bytes = mtu.bytes();
    settledBytes = configuredBytes;
    heardNanos = nowNanos - SILENT_NANOS;
  }

  /// The largest datagram to send. Any thread.
  int bytes() {
    return bytes;
  }

  /// What the last check found, or the configured size before the first. Any thread.
  TransportStatistics.Mtu settled() {
    return new TransportStatistics.Mtu(settledBytes, configuredBytes);
  }

  /// The peer receives a publication of the control lane, and so answers probes that name it.
  ///
  /// @param routeBytes the largest payload that the kernel's route carries
  void onStatus(int publication, int routeBytes, long nowNanos) {
    probe.sessionId(publication);
    heardNanos = nowNanos;
    mtu.limit(Math.min(configuredBytes, routeBytes), nowNanos);
    publish();
  }

  /// See [PathMtu#doubt].
  void doubt(long nowNanos) {
    mtu.doubt(nowNanos);
  }

  void sendDue(long nowNanos) {
    int largeBytes = nowNanos - heardNanos < SILENT_NANOS ? mtu.poll(nowNanos) : 0;
    if (largeBytes > 0) {
      send(largeBytes, 1);
      send(RttMeasurementFlyweight.HEADER_LENGTH, 0);
    }
  }

  private void send(int sizeBytes, int largeBit) {
    probe.echoTimestampNs((long) mtu.trial() << 1 | largeBit).frameLength(sizeBytes);
    socket.accept(packet.clear().limit(sizeBytes));
  }

  /// Sends a marker of [SendWindow], which is negative. A probe's echo never is.
  void sendMarker(long marker) {
    probe.echoTimestampNs(marker).frameLength(RttMeasurementFlyweight.HEADER_LENGTH);
    socket.accept(packet.clear().limit(RttMeasurementFlyweight.HEADER_LENGTH));
  }

  void onAnswer(RttMeasurementFlyweight answer, long nowNanos) {
    long echo = answer.echoTimestampNs();
    mtu.answered((int) (echo >> 1), (echo & 1) == 1, nowNanos);
    publish();
  }

  private void publish() {
    bytes = mtu.bytes();
    int found = mtu.settledBytes();
    if (found != 0 && found != settledBytes) {
      LOG.atLevel(found < settledBytes ? Level.WARN : Level.INFO)
          .addKeyValue("address", new DataAddress(peer.getHostString(), peer.getPort()))
          .addKeyValue("configuredBytes", configuredBytes)
          .log("The MTU of the path to a peer changed from {} to {} bytes", settledBytes, found);
      settledBytes = found;
    }
  }
}
