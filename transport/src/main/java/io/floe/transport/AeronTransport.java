package io.floe.transport;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentRunner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What callers see of the transport's thread.
///
/// Thread-safety: all methods, any thread.
final class AeronTransport implements Transport {
  private static final Logger LOG = LoggerFactory.getLogger(AeronTransport.class);

  private static final int CLOSE_RETRY_MILLIS = 5_000;

  private final TransportSettings settings;
  private final TransportAgent agent;
  private final AgentRunner runner;
  private final ConcurrentHashMap<NodeId, Peer> peers = new ConcurrentHashMap<>();
  private final Object lifecycle = new Object();
  private volatile boolean isClosed;

  private AeronTransport(TransportSettings settings, TransportAgent agent) {
    this.settings = settings;
    this.agent = agent;
    this.runner =
        new AgentRunner(
            agent.idle(),
            e -> LOG.atError().setCause(e).log("Error on the transport thread"),
            null,
            agent);
  }

  static AeronTransport start(
      TransportSettings settings,
      TransportListener listener,
      DriverSpace space,
      PeerAddress.Resolver resolver)
      throws TransportException {
    DriverHome home = DriverHome.create(space.choose(settings, settings.peersExpected()), settings);
    TransportAgent agent = null;
    boolean isStarted = false;
    try {
      agent = new TransportAgent(settings, listener, home, space, resolver);
      agent.launch();
      AeronTransport transport = new AeronTransport(settings, agent);
      AgentRunner.startOnThread(
          transport.runner,
          task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            return thread;
          });
      isStarted = true;
      LOG.atInfo().addKeyValue("node", settings.node()).log("Transport on {}", agent.address());
      return transport;
    } finally {
      if (!isStarted) {
        CloseHelper.quietClose(agent == null ? null : agent.idle());
        home.close();
      }
    }
  }

  @Override
  public DataAddress address() {
    return agent.address();
  }

  @Override
  public void peer(NodeId node, DataAddress address) {
    if (node.equals(settings.node())) {
      throw new IllegalArgumentException("node " + node + " is this node, not a peer");
    }
    if (address.port() == 0) {
      throw new IllegalArgumentException("peer " + node + " has no port");
    }
    synchronized (lifecycle) {
      if (isClosed) {
        return;
      }
      Peer known = peers.get(node);
      if (known == null) {
        Peer peer = agent.newPeer(node, address);
        peers.put(node, peer);
        agent.execute(() -> agent.add(peer));
      } else {
        agent.execute(() -> agent.move(known, address));
      }
    }
  }

  @Override
  public void registered(NodeId node, ProcessIncarnation process) {
    Peer peer = peers.get(node);
    if (peer != null) {
      agent.execute(() -> agent.registered(peer, process));
    }
  }

  @Override
  public void drop(NodeId node, String cause, Runnable then) {
    Peer peer = peers.get(node);
    if (peer != null) {
      agent.execute(
          () -> {
            peer.over(cause);
            then.run();
          });
    }
  }

  @Override
  public void forget(NodeId node) {
    synchronized (lifecycle) {
      Peer peer = peers.remove(node);
      if (peer != null) {
        agent.execute(() -> agent.forget(peer));
      }
    }
  }

  @Override
  public void useKeys(Authentication authentication) {
    if (authentication.mode() != settings.authentication().mode()) {
      throw new IllegalArgumentException("a running transport cannot change its mode");
    }
    agent.execute(() -> agent.useKeys(authentication));
  }

  @Override
  public Offer offer(NodeId node, StreamKind stream, ByteBuffer header, ByteBuffer... parts) {
    if (isClosed || agent.isFailed()) {
      return Offer.CLOSED;
    }
    Peer peer = peers.get(node);
    if (peer == null) {
      return Offer.NOT_CONNECTED;
    }
    SendLane lane = peer.send(stream.lane);
    Offer result = lane.offer(header, parts);
    if (result == Offer.SENT) {
      agent.wakeDriver();
      if (lane.hasPieces()) {
        agent.idle().wake();
      }
    }
    return result;
  }

  @Override
  public void whenWritable(NodeId node, StreamKind stream, Runnable task) {
    Peer peer = peers.get(node);
    if (peer != null) {
      peer.send(stream.lane).await(task);
      agent.idle().wake();
      if (peer.isForgotten()) {
        // It may have been added after the last look at it.
        agent.execute(peer::runAllWaiting);
      }
    } else {
      agent.execute(() -> runAlone(task));
    }
    if (agent.hasEnded()) {
      agent.runLeftOver();
      if (peer != null) {
        peer.runAllWaiting();
      }
    }
  }

  private static void runAlone(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("A whenWritable task failed");
    }
  }

  @Override
  public int messageBytesMax(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? settings.messageBytesMax() : peer.messageBytesMax();
  }

  @Override
  public long silentNanos(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? Long.MAX_VALUE : peer.silentNanos();
  }

  @Override
  public long inTransitNanos(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? 0 : peer.inTransitNanos();
  }

  @Override
  public TransportStatistics statistics() {
    Map<NodeId, TransportStatistics.Peer> ofPeers = new HashMap<>();
    peers.forEach((node, peer) -> ofPeers.put(node, peer.statistics()));
    return agent.statistics(Map.copyOf(ofPeers));
  }

  @Override
  public void close() {
    if (agent.isOwnThread()) {
      throw new IllegalStateException("the transport cannot be closed from its own thread");
    }
    synchronized (lifecycle) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    agent.closing();
    runner.close(
        CLOSE_RETRY_MILLIS,
        thread -> LOG.atWarn().log("The transport's thread is busy: {}", where(thread)));
    CloseHelper.quietClose(agent.idle());
    agent.home().close();
    LOG.atInfo().addKeyValue("node", settings.node()).log("Transport closed");
  }

  private static String where(@Nullable Thread thread) {
    return thread == null || thread.getStackTrace().length == 0
        ? "unknown"
        : thread.getStackTrace()[0].toString();
  }
}
