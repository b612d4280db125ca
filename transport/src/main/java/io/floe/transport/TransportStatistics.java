package io.floe.transport;

import io.floe.model.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counters since the start. All grow only, except where said.
///
/// @param peers every peer that is not forgotten
/// @param naksSent lost packets that this node asked for again (several may be asked for at once)
/// @param naksReceived what peers asked for
/// @param retransmits packets sent again
/// @param driverRestarts how often the driver was started anew after an error
/// @param framesOfOtherSessions frames dropped because their session is over or was never here
/// @param framesRefused frames dropped because they were malformed, forged or of a stranger
/// @param handshakesRefused handshakes refused
/// @param network how the kernel carries the traffic
/// @param sharedMemoryBytes what the driver has mapped. Changes
public record TransportStatistics(
    Map<NodeId, Peer> peers,
    long naksSent,
    long naksReceived,
    long retransmits,
    long driverRestarts,
    long framesOfOtherSessions,
    long framesRefused,
    long handshakesRefused,
    Network network,
    long sharedMemoryBytes) {

  /// The sockets. Only the two counts never fall.
  ///
  /// @param datagramsSent those that carried frames, retransmissions included
  /// @param sendCalls the system calls that sent them
  /// @param sendRefusal why datagrams to some peer are sent one by one; null if they are not
  /// @param receiveRefusal why datagrams are read one by one; null if they are not
  /// @param hasRemotePeer whether a peer's address is not a loopback address
  /// @param windowBytes the receive window in force
  /// @param configuredWindowBytes more than that if the kernel limits the socket buffer
  public record Network(
      long datagramsSent,
      long sendCalls,
      @Nullable String sendRefusal,
      @Nullable String receiveRefusal,
      boolean hasRemotePeer,
      int windowBytes,
      int configuredWindowBytes) {}

  /// One peer.
  ///
  /// @param sessionNumber of the present session; 0: none. Changes
  /// @param sessions that came about
  /// @param roundTripNanos of the latest exchange of signs of life, the sleep of idle threads
  ///   included; -1: none yet. Changes
  /// @param streams all three
  /// @param mtu null while nothing is sent to the peer. Changes
  /// @param congestion null while nothing is sent to the peer
  public record Peer(
      long sessionNumber,
      long sessions,
      long roundTripNanos,
      Map<StreamKind, Stream> streams,
      @Nullable Mtu mtu,
      @Nullable Congestion congestion) {}

  /// The congestion control of the path to a peer. It begins anew with a new address or process.
  ///
  /// @param windowBytes what may be in the network. Changes
  /// @param waitedNanos how long data has waited for that window
  public record Congestion(int windowBytes, long waitedNanos) {}

  /// The largest UDP payload on the path to a peer.
  ///
  /// @param bytes what the route and the probes allow, within `configuredBytes`
  public record Mtu(int bytes, int configuredBytes) {}

  /// One lane with one peer, both directions.
  ///
  /// @param bytesSent of messages, without headers
  /// @param bytesHeld received and not released. Changes
  /// @param receivePauses how often the lane was not read because its budget was spent
  public record Stream(
      long messagesSent,
      long bytesSent,
      long backPressured,
      long notConnected,
      long messagesReceived,
      long bytesReceived,
      long bytesHeld,
      long receivePauses) {}
}
