package io.floe.transport;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/// Messages between this node and its peers.
///
/// Between two nodes there is at most one *session* at a time, with three lanes ([StreamKind]) in
/// each direction. Within a session each message arrives once, whole and in its lane's order; when
/// that cannot be kept, the session is lost, both ends hear it, and the next one begins with
/// nothing of the one before. What was sent last in a lost session may have arrived or not.
///
/// Thread-safety: all methods, from any thread; none waits for the network. [#offer] holds a lock
/// of its lane while it copies (and seals) the message.
public interface Transport extends AutoCloseable {
  /// Starts the driver and the transport's thread and listens.
  ///
  /// @throws TransportException when the address is taken or cannot be bound, or no directory has
  ///   room for the driver
  static Transport start(TransportSettings settings, TransportListener listener)
      throws TransportException {
    return AeronTransport.start(settings, listener, DriverSpace.ofSystem(), InetAddress::getByName);
  }

  /// Where it listens: the host of the settings and the port that was bound.
  DataAddress address();

  /// Makes a node a peer: sessions with it are sought until it is forgotten. The same address again
  /// changes nothing; another one loses the session and seeks the peer there. A host name is looked
  /// up again and again while there is no session.
  void peer(NodeId node, DataAddress address);

  /// Says which process of a peer is the current one. If it replaces an earlier process, the
  /// session and the publications of that process are discarded. Nothing happens if it is no peer.
  void registered(NodeId node, ProcessIncarnation process);

  /// Ends the session as the peer's silence would. A peer that is alive forms a new one by itself.
  ///
  /// @param then runs after the listener has heard of the loss, on the transport's thread, and must
  ///   not block. It also runs if there was no session, but not if the node is no peer.
  void drop(NodeId node, String cause, Runnable then);

  /// Ends the session and takes no more. A node that comes back after this may do so as an older
  /// process. Nothing happens if it is no peer.
  void forget(NodeId node);

  /// Replaces the keys. A session whose key is not among the new ones is lost and begins again.
  ///
  /// @throws IllegalArgumentException if the mode is not that of the settings
  void useKeys(Authentication authentication);

  /// Sends one message: the remaining bytes of the header and of each part, one after the other.
  /// Positions and limits are not changed; the bytes are read before this returns and not after.
  ///
  /// Heap and direct buffers alike go into the log buffer without another copy; with AES-GCM, or
  /// for a message above an eighth of the lane's term, there is one. At most one message of the
  /// latter kind is in hand per lane, and until it went out the lane is full.
  Offer offer(NodeId peer, StreamKind stream, ByteBuffer header, ByteBuffer... parts);

  /// Runs the task once, on the transport's thread, when an offer may succeed again after
  /// `BACK_PRESSURED` or `NOT_CONNECTED` (at once, if it may now), and when the peer is forgotten
  /// or the transport closed, failed or never knew the peer (the offer then says so). It must not
  /// block. Ask again after each refused offer; several tasks for one lane all run.
  void whenWritable(NodeId peer, StreamKind stream, Runnable task);

  /// Longest message that the peer takes and this side sends; while there is no session, what this
  /// side would send.
  int messageBytesMax(NodeId peer);

  /// Nanoseconds since anything authentic was heard of the peer; `Long.MAX_VALUE`: never. Peers
  /// send signs of life several times in `peerTimeout`, so an owner may suspect a peer before its
  /// session is lost.
  long silentNanos(NodeId peer);

  /// An age beyond which every message of `DATA` has left this node and is not known to need a
  /// retransmission. Younger ones may still wait here, so a message of `ACKS` would overtake them.
  /// It is a few milliseconds unless the link or the peer is slow, and 0 for a node that is no
  /// peer.
  long inTransitNanos(NodeId peer);

  /// A snapshot; the counters of one peer may be a moment apart.
  TransportStatistics statistics();

  /// Takes leave of the peers, ends both threads and deletes the driver's directory. No listener
  /// method runs after it. A second call does nothing.
  ///
  /// @throws IllegalStateException from the transport's own thread
  @Override
  void close();
}
