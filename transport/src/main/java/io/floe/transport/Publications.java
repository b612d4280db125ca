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

  private static final long NO_REGISTRATION = -1;

  private final NodeId node;
  private final SendLane[] lanes;
  private final LaneResizer[] resizers = new LaneResizer[Lane.COUNT];
  private final long[] registrations = new long[Lane.COUNT];
  private final long[] retryNanos = new long[Lane.COUNT];

  /// Handshakes of the peer since each lane was last connected or got its publication.
  private final int[] unanswered = new int[Lane.COUNT];

  private @Nullable InetSocketAddress destination;
  private @Nullable String problem;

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
        poll(plane, address, ip, lane, nowNanos);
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

  private void poll(
      MediaPlane plane, PeerAddress address, InetAddress ip, int lane, long nowNanos) {
    try {
      ExclusivePublication publication = plane.publication(registrations[lane]);
      if (publication != null) {
        InetSocketAddress to = new InetSocketAddress(ip, address.advertised().port());
        lanes[lane].writer(new FragmentWriter(publication, plane.datagramBytesMax(to)));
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
