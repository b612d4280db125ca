package io.floe.transport;

import io.aeron.driver.FlowControl;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.media.UdpChannelTransport;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.Nullable;

/// The sockets of one driver, and what the driver does between its duty cycles.
///
/// Thread-safety: the driver's thread, except where stated.
final class UdpEndpoints implements IdleStrategy {
  static final String NO_NATIVE_CALLS =
      "offload needs Linux on amd64 or aarch64, and the JVM flag --enable-native-access";

  static final String SWITCHED_OFF = "floe.replication.udp-offload is off";

  /// A new gap is reported at once. Aeron would repeat that every 0.1 ms, which fills a slow link.
  private static final long NAK_DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(1);

  private static final long NAK_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final TransportSettings settings;
  private final WakeableIdle idle;
  private final UdpCounters counters;
  private final Runnable onData;
  private final List<SendEndpoint> senders = new CopyOnWriteArrayList<>();
  private final Map<InetSocketAddress, SendEndpoint> byPeer = new ConcurrentHashMap<>();
  private final Map<Long, PublicationFlow> flows = new ConcurrentHashMap<>();
  private volatile @Nullable String receiveRefusal;
  private long probedNanos = System.nanoTime();

  /// @param onData runs on the driver's thread when an image has received data
  UdpEndpoints(
      TransportSettings settings, WakeableIdle idle, UdpCounters counters, Runnable onData) {
    this.settings = settings;
    this.idle = idle;
    this.counters = counters;
    this.onData = onData;
  }

  /// Makes a driver use these endpoints.
  MediaDriver.Context install(MediaDriver.Context driver) {
    return driver
        .sharedIdleStrategy(this)
        // Polling a socket that is not readable costs no system call.
        .sendToStatusMessagePollRatio(1)
        // SendWindow needs status messages and NAKs without delay, also while data keeps arriving.
        .receiverPollToSlowWorkRatio(1)
        .unicastFlowControlSupplier(this::newFlow)
        .nakUnicastDelayNs(NAK_DELAY_NANOS)
        .nakUnicastRetryDelayRatio(NAK_RETRY_NANOS / NAK_DELAY_NANOS)
        // SendWindow knows whether a retransmission is still on its way.
        .retransmitUnicastLingerNs(0)
        .sendChannelEndpointSupplier(
            (channel, status, context) -> new SendEndpoint(channel, status, context, this))
        .receiveChannelEndpointSupplier(
            (channel, dispatcher, status, context) ->
                new ReceiveEndpoint(channel, dispatcher, status, context, this));
  }

  private FlowControl newFlow(UdpChannel channel, int streamId, long registration) {
    if (!SendWindow.isLimited(Lane.of(streamId))) {
      return new UnicastFlowControl();
    }
    PublicationFlow flow = new PublicationFlow(this, channel.remoteData(), registration);
    flows.put(registration, flow);
    return flow;
  }

  /// Null unless it is an open publication of `DATA` or `BULK`. Any thread.
  @Nullable PublicationFlow flow(long registration) {
    return flows.get(registration);
  }

  void removeFlow(long registration) {
    flows.remove(registration);
  }

  /// Why datagrams to some peer are sent one by one; null if they are not. Any thread.
  @Nullable String sendRefusal() {
    for (SendEndpoint sender : senders) {
      String refusal = sender.refusal();
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /// Why datagrams are read one by one; null if they are not. Any thread.
  @Nullable String receiveRefusal() {
    return receiveRefusal;
  }

  /// Any thread.
  boolean hasRemotePeer() {
    return senders.stream()
        .anyMatch(sender -> !sender.udpChannel().remoteData().getAddress().isLoopbackAddress());
  }

  /// The socket to a peer; null while it has none. Any thread.
  @Nullable SendEndpoint to(InetSocketAddress peer) {
    return byPeer.get(peer);
  }

  void receiveRefused(String cause) {
    receiveRefusal = cause;
  }

  TransportSettings settings() {
    return settings;
  }

  UdpCounters counters() {
    return counters;
  }

  void onData() {
    onData.run();
  }

  WakeableIdle.Readiness watch(UdpChannelTransport transport) {
    try {
      return idle.watch(transport.receiveDatagramChannel());
    } catch (ClosedChannelException _) {
      // The driver is closing.
      return new WakeableIdle.Readiness();
    }
  }

  void add(SendEndpoint sender) {
    senders.add(sender);
    byPeer.put(sender.udpChannel().remoteData(), sender);
  }

  void remove(SendEndpoint sender) {
    senders.remove(sender);
    byPeer.remove(sender.udpChannel().remoteData(), sender);
  }

  @Override
  public void idle(int workCount) {
    long nowNanos = System.nanoTime();
    if (nowNanos - probedNanos >= TailProbe.DELAY_NANOS / 2) {
      probedNanos = nowNanos;
      for (int i = 0; i < senders.size(); i++) {
        senders.get(i).sendDueProbes(nowNanos);
      }
    }
    idle.idle(workCount);
  }

  @Override
  public void idle() {
    idle(0);
  }

  @Override
  public void reset() {
    idle.reset();
  }
}
