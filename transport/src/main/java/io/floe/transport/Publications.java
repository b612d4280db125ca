package io.floe.transport;

import io.aeron.ExclusivePublication;
import io.aeron.exceptions.RegistrationException;
import io.floe.model.NodeId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and removes the Aeron publications behind the send lanes of one peer.
///
/// Thread-safety: the transport's thread.
final class Publications {
  private static final Logger LOG = LoggerFactory.getLogger(Publications.class);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Handshakes of the peer, about 5 s of them, after which a publication that it does not receive
  /// is replaced. A driver that once had no room for a publication's image ignores it for ever.
  private static final int UNANSWERED_HANDSHAKES_MAX = 20;

  /// After the path's MTU has fallen, a gap of this age is a fragment that no longer fits.
  private static final long OVERSIZED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long NO_REGISTRATION = -1;

  /// Why a lane's retransmissions do not arrive.
  enum Stall {
    /// Its log has fragments that the path no longer carries. They cannot be cut again.
    OVERSIZED,
    UNEXPLAINED
  }

  private final NodeId node;
  private final SendLane[] lanes;
  private final LaneResizer[] resizers = new LaneResizer[Lane.COUNT];
  private final long[] registrations = new long[Lane.COUNT];
  private final long[] retryNanos = new long[Lane.COUNT];

  /// Handshakes of the peer since each lane was last connected or got its publication.
  private final int[] unanswered = new int[Lane.COUNT];

  private final Delivery delivery = new Delivery(System.nanoTime());
  private @Nullable InetSocketAddress destination;
  private @Nullable String problem;
  private volatile @Nullable SendEndpoint endpoint;

  Publications(NodeId node, SendLane[] lanes) {
    this.node = node;
    this.lanes = lanes;
    Arrays.setAll(resizers, lane -> new LaneResizer(node, lane, lanes[lane]));
    Arrays.fill(registrations, NO_REGISTRATION);
    Arrays.fill(retryNanos, System.nanoTime());
  }

  /// A handshake of the peer has arrived.
  void onHandshake() {
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      unanswered[lane]++;
    }
  }

  /// A session is up, so the next problem is a new one.
  void onSession() {
    problem = null;
  }

  /// Takes the next step towards a publication on every lane.
  void prepare(MediaPlane plane, PeerAddress address, TermSizes sizes, long nowNanos) {
    InetAddress ip = address.ip();
    if (ip == null) {
      return;
    }
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      if (registrations[lane] == NO_REGISTRATION) {
        if (nowNanos - retryNanos[lane] >= 0) {
          destination = new InetSocketAddress(ip, address.advertised().port());
          registrations[lane] = plane.addPublication(destination, lane, sizes.idleBytes(lane));
        }
      } else if (lanes[lane].publication() == null) {
        poll(plane, address, lane, nowNanos);
      } else if (lanes[lane].isConnected()) {
        unanswered[lane] = 0;
      } else if (unanswered[lane] >= UNANSWERED_HANDSHAKES_MAX) {
        report(
            address,
            "it is heard but does not receive: it has no room for log buffers (see its log), or UDP"
                + " does not pass to its advertised address and back");
        remove(plane, lane);
      }
    }
  }

  /// Gives the lanes the datagram size that the path carries. The control lane keeps the smallest.
  void followPath(MediaPlane plane) {
    SendEndpoint socket = destination == null ? null : plane.endpoints().to(destination);
    endpoint = socket;
    for (int lane = Lane.CONTROL + 1; socket != null && lane < Lane.COUNT; lane++) {
      lanes[lane].datagramBytesMax(socket.path().bytes());
    }
  }

  /// The path's MTU; null while there is no socket to the peer. Any thread.
  TransportStatistics.@Nullable Mtu mtu() {
    SendEndpoint socket = endpoint;
    return socket == null ? null : socket.path().settled();
  }

  /// Null while there is no socket to the peer. Any thread.
  TransportStatistics.@Nullable Congestion congestion() {
    SendEndpoint socket = endpoint;
    return socket == null ? null : socket.congestion();
  }

  /// Notes how far `DATA` has left this node.
  void followDelivery(MediaPlane plane, long nowNanos) {
    SendLane lane = lanes[StreamKind.DATA.lane];
    long loggedNanos = lane.loggedNanos(nowNanos);
    ExclusivePublication log = lane.publication();
    PublicationFlow flow = log == null ? null : plane.endpoints().flow(log.registrationId());
    if (log != null && flow != null) {
      delivery.follow(log.registrationId(), log.position(), flow.passedPosition(), loggedNanos);
    }
  }

  /// See [Transport#inTransitNanos]. Any thread.
  long inTransitNanos(long nowNanos) {
    return Math.max(0, nowNanos - delivery.deliveredNanos());
  }

  /// Returns null unless the lane has a gap that will not be filled.
  ///
  /// @param timeoutNanos the age at which that is assumed of any gap
  @Nullable Stall stall(int lane, long timeoutNanos, long nowNanos) {
    Stall ofRetired = stall(resizers[lane].retired(), timeoutNanos, nowNanos);
    return ofRetired != null ? ofRetired : stall(lanes[lane].writer(), timeoutNanos, nowNanos);
  }

  private @Nullable Stall stall(@Nullable FragmentWriter log, long timeoutNanos, long nowNanos) {
    SendEndpoint socket = endpoint;
    if (socket == null || log == null) {
      return null;
    }
    long ageNanos = socket.gaps().ageNanos(log.publication().sessionId(), nowNanos);
    if (ageNanos >= OVERSIZED_NANOS && log.largestDatagramBytes() > socket.path().bytes()) {
      return Stall.OVERSIZED;
    }
    return ageNanos >= timeoutNanos ? Stall.UNEXPLAINED : null;
  }

  /// Removes a stalled lane's publication with all that it has not delivered. The driver would keep
  /// one that is only closed.
  void discard(MediaPlane plane, int lane) {
    ExclusivePublication publication = lanes[lane].publication();
    if (publication != null) {
      publication.revokeOnClose();
    }
    remove(plane, lane);
  }

  /// Adapts the term lengths to the traffic. The session must be up.
  void resize(MediaPlane plane, TermSizes sizes, Alive peer, long roundTripNanos, long nowNanos) {
    if (destination != null && peer.followsMoves()) {
      for (int lane = Lane.CONTROL + 1; lane < Lane.COUNT; lane++) {
        resizers[lane].tick(plane, destination, sizes, peer, roundTripNanos, nowNanos);
      }
    }
  }

  /// There is no session, so each lane needs only the publication that it has now.
  void cancelResizes(MediaPlane plane) {
    for (LaneResizer resizer : resizers) {
      resizer.cancel(plane);
    }
  }

  private void poll(MediaPlane plane, PeerAddress address, int lane, long nowNanos) {
    try {
      ExclusivePublication publication = plane.publication(registrations[lane]);
      if (publication != null) {
        lanes[lane].writer(new FragmentWriter(publication));
        unanswered[lane] = 0;
      }
    } catch (RegistrationException e) {
      registrations[lane] = NO_REGISTRATION;
      retryNanos[lane] = nowNanos + RETRY_NANOS;
      report(address, MediaPlane.describe(e));
    }
  }

  private void report(PeerAddress address, String cause) {
    if (!cause.equals(problem)) {
      problem = cause;
      LOG.atWarn()
          .addKeyValue("peer", node)
          .addKeyValue("address", address.advertised())
          .addKeyValue("cause", cause)
          .log("Cannot send to the peer; retrying");
    }
  }

  /// @param plane null if the driver is gone, and its publications with it
  void remove(@Nullable MediaPlane plane, int lane) {
    resizers[lane].cancel(plane);
    ExclusivePublication publication = lanes[lane].publication();
    lanes[lane].writer(null);
    if (plane != null && !plane.isBroken()) {
      if (publication != null) {
        publication.close();
      } else if (registrations[lane] != NO_REGISTRATION) {
        plane.removePublication(registrations[lane]);
      }
    }
    registrations[lane] = NO_REGISTRATION;
  }

  void removeAll(@Nullable MediaPlane plane) {
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      remove(plane, lane);
      retryNanos[lane] = System.nanoTime();
    }
  }
}
