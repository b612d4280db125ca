package io.floe.transport;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.RegistrationException;
import io.floe.model.Backoff;
import io.floe.model.InlineTasks;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The transport's thread: receives, keeps sessions, and starts the driver anew when it broke.
///
/// # When the driver breaks
///
/// Aeron's client closes itself when its conductor, or the driver's, stood still for too long, and
/// the driver's thread may die. Then all sessions are lost, and a new driver is launched in a new
/// directory on the same port, with pauses that double up to five seconds. When that does not
/// succeed for a minute, or ten drivers break within a minute, the transport has failed.
///
/// Thread-safety: [#execute] and what is said to be for any thread; the rest is the thread's own.
final class TransportAgent implements Agent, Inbound.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(TransportAgent.class);

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Backoff RESTART = Backoff.ofMillis(100, 5_000);
  private static final long RESTART_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
  private static final int RESTARTS_PER_MINUTE_MAX = 10;
  private static final long FAREWELL_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
  private static final int FREE_PORT_TRIES = 20;
  private static final int REPORTS_MAX = 1_000;

  /// The driver is woken to advance the receive windows after this much has been read: a quarter of
  /// the smallest window. It sees smaller amounts after its next pause.
  private static final long READ_BYTES_PER_WAKE = TransportSettings.TERM_BYTES_MIN / 8;

  /// Kept for later messages.
  private static final long POOL_BYTES = 32L << 20;

  /// Fragments of one image in one round, by lane: acks first and often, copies last.
  private static final int[] LANES_IN_ORDER = {1, 0, 2, 3};

  private static final int[] FRAGMENTS = {64, 256, 64, 64};

  private record Report(int node, HandshakeRefusal reason) {}

  private final TransportSettings settings;
  private final TransportListener listener;
  private final DriverSpace space;
  private final Peer.Shared shared;
  private final long cluster;
  private final MessagePool pool = new MessagePool(POOL_BYTES);
  private final ConcurrentLinkedQueue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();
  private final List<List<Inbound>> inbounds = new ArrayList<>();
  private final Set<Report> reports = new HashSet<>();
  private final List<Long> restartNanos = new ArrayList<>();

  private final WakeableIdle idle;

  /// Written by the thread only.
  private volatile @Nullable MediaPlane plane;

  private volatile DriverHome home;
  private TermSizes termSizes;
  private DataAddress address;
  private int planes;
  private long brokenNanos;
  private long nextLaunchNanos;
  private int failedLaunches;
  private long tickedNanos;
  private long sampledNanos;
  private long readSinceWakeBytes;
  private final long[] earlierCounters = new long[3];
  private final long[] planeCounters = new long[3];

  /// Also written by the driver's thread.
  private volatile @Nullable String lastAeronError;

  // Read by any thread.
  private volatile boolean isFailed;
  private volatile boolean isClosing;
  private volatile boolean hasEnded;
  private volatile @Nullable Thread thread;
  private volatile boolean isWaitingForDriver;
  private final UdpCounters udpCounters = new UdpCounters();
  private volatile long sharedMemoryBytes;
  private volatile long naksSent;
  private volatile long naksReceived;
  private volatile long retransmits;
  private final AtomicLong restarts = new AtomicLong();
  private final AtomicLong framesOfOtherSessions = new AtomicLong();
  private final AtomicLong framesRefused = new AtomicLong();
  private final AtomicLong handshakesRefused = new AtomicLong();

  TransportAgent(
      TransportSettings settings,
      TransportListener listener,
      DriverHome home,
      DriverSpace space,
      PeerAddress.Resolver resolver) {
    this.settings = settings;
    this.listener = listener;
    this.home = home;
    this.space = space;
    this.termSizes = space.termSizes(settings, settings.peersExpected(), home);
    this.address = settings.bind();
    this.idle = new WakeableIdle(settings, () -> {});
    this.cluster = Keys.clusterHash(settings.clusterId());
    this.shared =
        new Peer.Shared(
            settings,
            listener,
            new KeyRing(settings.authentication(), settings.clusterId()),
            cluster,
            new SecureRandom(),
            new Peer.SessionNumbers(),
            resolver,
            idle::wake);
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      inbounds.add(new ArrayList<>());
    }
  }

  /// Launches the first driver; before the thread starts.
  ///
  /// @throws TransportException when the address cannot be bound or the driver does not start
  void launch() throws TransportException {
    RuntimeException last = null;
    int tries = settings.bind().port() == 0 ? FREE_PORT_TRIES : 1;
    for (int i = 0; i < tries; i++) {
      try {
        address = new DataAddress(settings.bind().host(), port());
        plane = launchPlane();
        return;
      } catch (RegistrationException e) {
        // Somebody was faster with the free port.
        last = e;
      } catch (IOException | RuntimeException e) {
        throw new TransportException("the transport cannot start on " + settings.bind(), e);
      }
    }
    throw new TransportException(
        "the transport cannot listen on "
            + settings.bind()
            + ": "
            + (last == null ? "" : last.getMessage()),
        last);
  }

  private int port() throws IOException {
    if (settings.bind().port() != 0) {
      return settings.bind().port();
    }
    InetAddress host = InetAddress.getByName(settings.bind().host());
    try (DatagramSocket probe = new DatagramSocket(new InetSocketAddress(host, 0))) {
      return probe.getLocalPort();
    }
  }

  private MediaPlane launchPlane() {
    planes++;
    Path directory = home.path().resolve("aeron-" + planes);
    return MediaPlane.launch(
        settings,
        directory,
        address,
        this::onImage,
        this::onImageGone,
        this::onDriverWork,
        idle::wake,
        udpCounters,
        this::unmap,
        this::onAeronError);
  }

  // Any thread.

  /// Runs a task on the thread, in order.
  void execute(Runnable task) {
    commands.add(task);
    idle.wake();
  }

  /// How the thread idles.
  WakeableIdle idle() {
    return idle;
  }

  /// Says that there is something to send.
  void wakeDriver() {
    MediaPlane on = plane;
    if (on != null) {
      on.wakeDriver();
    }
  }

  private void onDriverWork() {
    if (isWaitingForDriver) {
      idle.wake();
    }
  }

  DataAddress address() {
    return address;
  }

  DriverHome home() {
    return home;
  }

  boolean isFailed() {
    return isFailed;
  }

  /// Says that the end of the thread, which comes now, is wanted.
  void closing() {
    isClosing = true;
  }

  /// Whether the thread has run for the last time.
  boolean hasEnded() {
    return hasEnded;
  }

  /// Runs what came too late for the thread.
  void runLeftOver() {
    runCommands();
  }

  boolean isOwnThread() {
    return Thread.currentThread() == thread;
  }

  TransportStatistics statistics(Map<NodeId, TransportStatistics.Peer> ofPeers) {
    return new TransportStatistics(
        ofPeers,
        naksSent,
        naksReceived,
        retransmits,
        restarts.get(),
        framesOfOtherSessions.get(),
        framesRefused.get(),
        handshakesRefused.get(),
        network(),
        sharedMemoryBytes);
  }

  private TransportStatistics.Network network() {
    MediaPlane on = plane;
    return new TransportStatistics.Network(
        udpCounters.datagramsSent(),
        udpCounters.sendCalls(),
        on == null ? null : on.endpoints().sendRefusal(),
        on == null ? null : on.endpoints().receiveRefusal(),
        on != null && on.endpoints().hasRemotePeer(),
        on == null ? settings.receiveWindowBytes() : on.windowBytes(),
        settings.receiveWindowBytes());
  }

  Peer newPeer(NodeId node, DataAddress at) {
    return new Peer(shared, node, at);
  }

  // The thread.

  void add(Peer peer) {
    peers.put(peer.node().value(), peer);
    if (peers.size() > settings.peersExpected() && !isFailed && !isClosing) {
      makeRoom(peer);
      countPeers();
    }
  }

  private void countPeers() {
    termSizes = space.termSizes(settings, Math.max(settings.peersExpected(), peers.size()), home);
  }

  /// Moves the driver to another directory if a peer does not fit into the present one.
  private void makeRoom(Peer added) {
    try {
      Path parent = space.grow(settings, peers.size(), home);
      if (!parent.equals(home.parent())) {
        DriverHome larger = DriverHome.create(parent, settings);
        closePlane("the media driver moves to " + parent);
        home.close();
        home = larger;
        scheduleLaunch(System.nanoTime());
      }
    } catch (TransportException e) {
      LOG.atError()
          .addKeyValue("peer", added.node())
          .addKeyValue("cause", e.getMessage())
          .log("No room for the log buffers of a new peer; replication with it will fail");
    }
  }

  void registered(Peer peer, ProcessIncarnation process) {
    if (!peer.isForgotten()) {
      peer.registered(plane, process.value());
    }
  }

  void move(Peer peer, DataAddress to) {
    if (!peer.isForgotten() && !peer.address().equals(to)) {
      peer.move(plane, to);
    }
  }

  void useKeys(Authentication authentication) {
    shared.keys().replace(authentication);
    peers.values().forEach(Peer::onKeysChanged);
  }

  void forget(Peer peer) {
    if (!peer.isForgotten()) {
      peers.remove(peer.node().value());
      reports.removeIf(report -> report.node() == peer.node().value());
      peer.forget(plane, "the peer was forgotten");
      countPeers();
    }
  }

  @Override
  public String roleName() {
    return "floe-transport-" + settings.node();
  }

  @Override
  public void onStart() {
    thread = Thread.currentThread();
    long now = System.nanoTime();
    tickedNanos = now - TICK_NANOS;
    sampledNanos = now;
  }

  @Override
  public int doWork() {
    int work = runCommands();
    if (isFailed) {
      peers.values().forEach(Peer::runAllWaiting);
      return work;
    }
    try {
      return work + (plane == null ? relaunch() : run(plane));
    } catch (RuntimeException e) {
      breakPlane(e);
      return 1;
    } catch (Error e) {
      fail(e);
      return 1;
    }
  }

  private int runCommands() {
    int work = 0;
    Runnable command;
    while ((command = commands.poll()) != null) {
      command.run();
      work++;
    }
    return work;
  }

  private int run(MediaPlane on) {
    int work = on.work();
    if (on.isBroken()) {
      breakPlane(null);
      return 1;
    }
    int received = receive();
    long now = System.nanoTime();
    boolean isTick = now - tickedNanos >= TICK_NANOS;
    if (isTick) {
      tickedNanos = now;
    }
    boolean isWaiting = false;
    for (Peer peer : peers.values()) {
      if (isTick) {
        peer.tick(on, termSizes, now);
      }
      work += peer.work();
      isWaiting |= peer.isWaitingForDriver();
    }
    if (isWaiting != isWaitingForDriver) {
      isWaitingForDriver = isWaiting;
    }
    if (work > 0 || readSinceWakeBytes >= READ_BYTES_PER_WAKE) {
      readSinceWakeBytes = 0;
      on.wakeDriver();
    }
    if (now - sampledNanos >= SAMPLE_NANOS) {
      sampledNanos = now;
      sample(on);
    }
    return work + received;
  }

  /// Also runs the writers and replicas that the messages woke.
  private int receive() {
    InlineTasks inline = InlineTasks.ofThisThread();
    inline.collect();
    try {
      int work = 0;
      for (int lane : LANES_IN_ORDER) {
        List<Inbound> ofLane = inbounds.get(lane);
        for (int i = 0; i < ofLane.size(); i++) {
          Inbound inbound = ofLane.get(i);
          long before = inbound.image().position();
          work += inbound.poll(FRAGMENTS[lane]);
          readSinceWakeBytes += inbound.image().position() - before;
        }
      }
      return work;
    } finally {
      inline.run();
    }
  }

  private void sample(MediaPlane on) {
    sharedMemoryBytes = on.counter(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED);
    planeCounters[0] = on.counter(SystemCounterDescriptor.NAK_MESSAGES_SENT);
    planeCounters[1] = on.counter(SystemCounterDescriptor.NAK_MESSAGES_RECEIVED);
    planeCounters[2] = on.counter(SystemCounterDescriptor.RETRANSMITS_SENT);
    naksSent = earlierCounters[0] + planeCounters[0];
    naksReceived = earlierCounters[1] + planeCounters[1];
    retransmits = earlierCounters[2] + planeCounters[2];
  }

  private void onImage(int lane, Image image) {
    inbounds.get(lane).add(new Inbound(image, lane, this, settings, cluster, pool));
  }

  private void onImageGone(Image image) {
    for (List<Inbound> ofLane : inbounds) {
      for (int i = ofLane.size() - 1; i >= 0; i--) {
        Inbound inbound = ofLane.get(i);
        if (inbound.image() == image) {
          ofLane.remove(i);
          Session session = inbound.boundSession();
          inbound.discard();
          if (session != null) {
            session.peer().onImageGone(session, inbound.lane());
          }
        }
      }
    }
  }

  private void onAeronError(Throwable e) {
    // Whether it broke the client is seen at the next round. A repeated error is logged once.
    String text = MediaPlane.describe(e);
    if (!text.equals(lastAeronError)) {
      lastAeronError = text;
      LOG.atWarn().addKeyValue("cause", text).log("Aeron reports an error");
    }
    LOG.atDebug().setCause(e).log("Aeron error");
  }

  private void unmap() {
    for (Peer peer : peers.values()) {
      peer.unmap();
    }
  }

  private void breakPlane(@Nullable RuntimeException cause) {
    long now = System.nanoTime();
    String what = cause == null ? "the media driver or its client failed" : cause.toString();
    LOG.atWarn().addKeyValue("cause", what).setCause(cause).log("Restarting the media driver");
    closePlane("the media driver failed");
    restarts.incrementAndGet();
    scheduleLaunch(now);
    restartNanos.removeIf(at -> now - at > RESTART_NANOS_MAX);
    restartNanos.add(now);
    if (restartNanos.size() > RESTARTS_PER_MINUTE_MAX) {
      fail(
          new IllegalStateException(
              "the media driver failed " + restartNanos.size() + " times within a minute", cause));
    }
  }

  private void scheduleLaunch(long now) {
    brokenNanos = now;
    nextLaunchNanos = now;
    failedLaunches = 0;
  }

  private void closePlane(String cause) {
    for (Peer peer : peers.values()) {
      peer.over(cause);
      peer.removePublications(null);
    }
    for (List<Inbound> ofLane : inbounds) {
      ofLane.forEach(Inbound::discard);
      ofLane.clear();
    }
    MediaPlane closing = plane;
    plane = null;
    for (int i = 0; i < earlierCounters.length; i++) {
      earlierCounters[i] += planeCounters[i];
      planeCounters[i] = 0;
    }
    if (closing != null) {
      closing.close();
    }
  }

  private int relaunch() {
    long now = System.nanoTime();
    if (now - nextLaunchNanos < 0) {
      return 0;
    }
    try {
      plane = launchPlane();
      LOG.atInfo().log("The media driver restarted on {}", address);
    } catch (RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("cause", e.toString())
          .log("The media driver failed to start; retrying");
      if (now - brokenNanos > RESTART_NANOS_MAX) {
        fail(e);
        return 1;
      }
      nextLaunchNanos = System.nanoTime() + RESTART.pauseNanos(++failedLaunches);
    }
    return 1;
  }

  /// The end, told once.
  void fail(Throwable cause) {
    if (isFailed) {
      return;
    }
    isFailed = true;
    LOG.atError().setCause(cause).log("The transport has failed");
    closePlane("the transport failed");
    try {
      listener.onFailed(cause);
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("The listener failed");
    }
  }

  @Override
  public void onClose() {
    if (!isClosing) {
      fail(new IllegalStateException("the transport thread was interrupted"));
    }
    MediaPlane on = plane;
    long deadlineNanos = System.nanoTime() + FAREWELL_NANOS_MAX;
    for (Peer peer : peers.values()) {
      ExclusivePublication control = peer.send(Lane.CONTROL).publication();
      if (peer.leave() && on != null && control != null) {
        on.awaitSent(control, deadlineNanos);
      }
    }
    closePlane("the transport was closed");
    drain();
    hasEnded = true;
    // For who did not see that yet.
    drain();
  }

  private void drain() {
    runCommands();
    peers.values().forEach(Peer::runAllWaiting);
  }

  // What comes in.

  @Override
  public @Nullable Session session(int node, long id) {
    Peer peer = peers.get(node);
    return peer == null ? null : peer.session(id);
  }

  @Override
  public void onHandshake(FrameHeader header, byte[] payload, int length, byte[] tag) {
    int sender = header.sender();
    Keys signer = shared.keys().signerOf(header, payload, length, tag);
    if (signer == null) {
      framesRefused.incrementAndGet();
      refuse(
          sender,
          HandshakeRefusal.WRONG_KEY,
          "its handshake is not authenticated with this node's key");
      return;
    }
    Handshake handshake = Handshake.decode(payload, length);
    if (handshake == null) {
      refuse(sender, HandshakeRefusal.MALFORMED, "its handshake is malformed");
      return;
    }
    if (!MessageDigest.isEqual(
        handshake.clusterId().getBytes(StandardCharsets.US_ASCII),
        settings.clusterId().getBytes(StandardCharsets.US_ASCII))) {
      refuse(sender, HandshakeRefusal.WRONG_CLUSTER, "it belongs to " + handshake.clusterId());
      return;
    }
    int own = settings.node().value();
    if (handshake.toNode() != own) {
      refuse(
          sender,
          HandshakeRefusal.WRONG_NODE,
          "it expects node " + handshake.toNode() + " at the address of node " + own);
      return;
    }
    if (sender == own) {
      refuse(sender, HandshakeRefusal.SAME_NODE, "two nodes have the id " + own);
      return;
    }
    long ownIncarnation = settings.incarnation().value();
    if (handshake.toIncarnation() > ownIncarnation) {
      refuse(
          sender,
          HandshakeRefusal.NEWER_SELF,
          "it knows process "
              + handshake.toIncarnation()
              + " of this node, this is the older process "
              + ownIncarnation);
      return;
    }
    Peer peer = peers.get(sender);
    if (peer == null) {
      refuse(sender, HandshakeRefusal.UNKNOWN_NODE, "it is not a peer of this node");
      return;
    }
    if (handshake.incarnation() < peer.newestIncarnation()) {
      refuse(
          sender,
          HandshakeRefusal.OLD_INCARNATION,
          "it is process "
              + handshake.incarnation()
              + ", process "
              + peer.newestIncarnation()
              + " was heard before");
      return;
    }
    reports.removeIf(report -> report.node() == sender);
    peer.onHandshake(handshake, signer);
  }

  @Override
  public void onAlien(FrameHeader header, HandshakeRefusal reason, String detail) {
    refuse(header.sender(), reason, detail);
  }

  private void refuse(int sender, HandshakeRefusal reason, String detail) {
    handshakesRefused.incrementAndGet();
    // Whoever can send packets can claim to be many nodes.
    if (sender < 0 || reports.size() >= REPORTS_MAX || !reports.add(new Report(sender, reason))) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("peer", sender)
        .addKeyValue("cause", detail)
        .log("A node was refused: {}", reason);
    try {
      listener.onRefused(new NodeId(sender), reason, detail);
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("The listener failed");
    }
  }

  @Override
  public void onFrameRefused() {
    framesRefused.incrementAndGet();
  }

  @Override
  public void onFrameOfOtherSession() {
    framesOfOtherSessions.incrementAndGet();
  }
}
