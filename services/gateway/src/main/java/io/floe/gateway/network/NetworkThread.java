package io.floe.gateway.network;

import io.floe.api.security.Login;
import io.floe.model.InlineTasks;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.network.ServerConnectionId;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One event loop with the connections that were given to it.
///
/// Kafka's own selector does the reading, writing and TLS; this loop gives each received request to
/// the handler at once, so that a connection can have several in flight, and sends the answers in
/// order. Only this thread touches the selector.
///
/// Thread-safety: [#adopt], [#enqueue], [#wakeUp] and [#beginShutdown] from any thread.
final class NetworkThread implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkThread.class);

  /// How often deadlines are looked at; also the longest sleep.
  private static final long SWEEP_MILLIS = 250;

  private static final long FAILURE_PAUSE_NANOS = 100_000_000;

  private record Accepted(SocketChannel socket, Session session, long pauseMillis) {}

  private final int index;
  private final Selector selector;
  private final RequestMemory memory;
  private final ResponseMemory responseMemory;
  private final NetworkSettings settings;
  private final RequestHandler handler;
  private final ConnectionCount counts;
  private final Map<String, Connection> connections = new HashMap<>();
  private final ConcurrentLinkedQueue<Accepted> adopted = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Connection> woken = new ConcurrentLinkedQueue<>();
  private final Set<Accepted> paused = new HashSet<>();
  private final Timers timers = new Timers();
  private final Thread thread;

  private int nextConnection;
  private long nextSweepNanos;
  private volatile boolean isShuttingDown;
  private volatile long shutdownDeadlineNanos;
  private boolean isDraining;

  /// True while the loop is (or may be) asleep in select.
  private volatile boolean isAsleep;

  NetworkThread(
      int index,
      Metrics metrics,
      RequestMemory memory,
      ResponseMemory responseMemory,
      NetworkSettings settings,
      RequestHandler handler,
      ConnectionCount counts) {
    this.index = index;
    this.selector =
        new Selector(
            NetworkReceive.UNLIMITED,
            Selector.NO_IDLE_TIMEOUT_MS, // It would close throttled connections.
            Selector.NO_FAILED_AUTHENTICATION_DELAY,
            metrics,
            Time.SYSTEM,
            "floe-kafka",
            Map.of("thread", Integer.toString(index)),
            false,
            false,
            new ClientChannels(connections::get),
            memory,
            new LogContext("[network " + index + "] "));
    this.memory = memory;
    this.responseMemory = responseMemory;
    this.settings = settings;
    this.handler = handler;
    this.counts = counts;
    this.thread = new Thread(this, "floe-kafka-network-" + index);
    this.thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  RequestMemory memory() {
    return memory;
  }

  /// Takes over an accepted socket that was counted.
  ///
  /// @param pauseMillis how long it must wait for its address's connection quota
  void adopt(SocketChannel socket, Session session, long pauseMillis) {
    adopted.add(new Accepted(socket, session, pauseMillis));
    selector.wakeup();
  }

  void enqueue(Connection connection) {
    woken.add(connection);
    // On the loop itself, and while it is awake, the queue is looked at before the next sleep.
    if (isAsleep && Thread.currentThread() != thread) {
      selector.wakeup();
    }
  }

  /// Runs an action of a connection at that time. Only on this thread.
  void runAt(long dueNanos, Connection connection, Runnable action) {
    timers.add(dueNanos, () -> guarded(connection, action));
  }

  void wakeUp() {
    selector.wakeup();
  }

  /// Stops reading; ends when everything in flight is answered, or at the deadline.
  void beginShutdown(long deadlineNanos) {
    shutdownDeadlineNanos = deadlineNanos;
    isShuttingDown = true;
    selector.wakeup();
  }

  void join(long millis) throws InterruptedException {
    thread.join(millis);
  }

  @Override
  public void run() {
    try {
      while (!isFinished()) {
        try {
          turn();
        } catch (Throwable e) {
          // Whatever it was: without this thread the sockets that it is given would hang for ever.
          LOG.error("a network thread failed; its connections are closed", e);
          startOver();
        }
      }
    } finally {
      closeAll();
    }
  }

  /// A turn that ended half way may have lost requests and answers: clients must connect again.
  private void startOver() {
    for (Connection connection : List.copyOf(connections.values())) {
      guarded(connection, () -> close(connection));
    }
    // What fails at once in every turn must not take the processor.
    LockSupport.parkNanos(FAILURE_PAUSE_NANOS);
  }

  private void turn() throws IOException {
    registerAdopted();
    timers.runDue();
    advanceWoken();
    isAsleep = true;
    // Whoever enqueued before it saw isAsleep did not wake the selector: look once more.
    selector.poll(woken.isEmpty() && adopted.isEmpty() ? timers.sleepMillis(SWEEP_MILLIS) : 0);
    isAsleep = false;
    handleReceived();
    selector.clearCompletedReceives();
    for (NetworkSend send : selector.completedSends()) {
      Connection connection = connections.get(send.destinationId());
      if (connection != null) {
        guarded(connection, connection::sent);
      }
    }
    selector.clearCompletedSends();
    for (String id : selector.disconnected().keySet()) {
      forget(id);
    }
    sweep();
  }

  /// Also runs the writers that the requests woke, while their batches are in this core's cache.
  private void handleReceived() {
    InlineTasks inline = InlineTasks.ofThisThread();
    inline.collect();
    try {
      for (NetworkReceive receive : selector.completedReceives()) {
        received(receive);
      }
    } finally {
      inline.run();
    }
  }

  private boolean isFinished() {
    if (!isShuttingDown) {
      return false;
    }
    if (!isDraining) {
      isDraining = true;
      List.copyOf(connections.values())
          .forEach(connection -> guarded(connection, connection::drain));
    }
    return System.nanoTime() - shutdownDeadlineNanos >= 0
        || connections.values().stream().allMatch(Connection::isIdle);
  }

  private void registerAdopted() {
    Accepted accepted;
    while ((accepted = adopted.poll()) != null) {
      if (accepted.pauseMillis() == 0) {
        register(accepted.socket(), accepted.session());
      } else {
        registerLater(accepted);
      }
    }
  }

  private void registerLater(Accepted accepted) {
    paused.add(accepted);
    timers.add(
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(accepted.pauseMillis()),
        () -> {
          paused.remove(accepted);
          register(accepted.socket(), accepted.session());
        });
  }

  private void register(SocketChannel socket, Session session) {
    InetAddress address = socket.socket().getInetAddress();
    String id = ServerConnectionId.generateConnectionId(socket.socket(), index, nextConnection);
    nextConnection = (nextConnection + 1) & Integer.MAX_VALUE;
    connections.put(id, new Connection(id, session, address, this, selector, settings));
    try {
      selector.register(id, socket);
    } catch (IOException | RuntimeException e) {
      LOG.atDebug().addKeyValue("peer", address).setCause(e).log("connection lost during setup");
      forget(id);
      closeQuietly(socket);
    }
  }

  private void advanceWoken() {
    Connection connection;
    while ((connection = woken.poll()) != null) {
      guarded(connection, connection::advance);
    }
  }

  private void received(NetworkReceive receive) {
    Connection connection = connections.get(receive.source());
    if (connection == null) {
      memory.release(receive.payload());
      return;
    }
    Exchange exchange = connection.received(receive.payload());
    if (connection.session().isRevoked()) {
      close(connection, Connection.REVOKED);
    } else {
      guarded(connection, () -> handler.handle(exchange));
    }
    exchange.letGo();
  }

  /// One connection's mistake or ours in serving it costs that connection, not the others.
  private void guarded(Connection connection, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error e) {
      LOG.atWarn()
          .addKeyValue("peer", connection.id())
          .setCause(e)
          .log("connection closed: its request could not be handled");
      close(connection);
    }
  }

  void close(Connection connection, String reason) {
    LOG.atInfo()
        .addKeyValue("peer", connection.id())
        .addKeyValue("cause", reason)
        .log("connection closed");
    close(connection);
  }

  void close(Connection connection) {
    selector.close(connection.id());
    forget(connection.id());
  }

  private void forget(String id) {
    Connection connection = connections.remove(id);
    if (connection != null) {
      counts.remove(connection.listener(), connection.clientAddress());
      connection.abandon();
    }
  }

  private void sweep() {
    long now = System.nanoTime();
    if (now - nextSweepNanos < 0) {
      return;
    }
    nextSweepNanos = now + SWEEP_MILLIS * 1_000_000;
    boolean isMemoryShort = responseMemory.isShort();
    for (Connection connection : List.copyOf(connections.values())) {
      Session session = connection.session();
      KafkaChannel channel = selector.channel(connection.id());
      String reason =
          connection.sweep(now, channel == null ? null : channel.currentReceive(), isMemoryShort);
      if (reason != null) {
        close(connection, reason);
      } else if (connection.isLoginOverdue(now)) {
        session.fail(
            null,
            Login.NONE,
            "no login within %d ms (floe.security.authentication.timeout)"
                .formatted(session.listener().loginLimits().timeout().toMillis()));
        close(connection);
      } else if (connection.isTimedOut(now) || connection.isClosedByWatch(now)) {
        close(connection);
      }
    }
  }

  private void closeAll() {
    for (String id : List.copyOf(connections.keySet())) {
      forget(id);
    }
    adopted.addAll(paused);
    Accepted accepted;
    while ((accepted = adopted.poll()) != null) {
      SocketChannel socket = accepted.socket();
      accepted.session().close();
      counts.remove(accepted.session().listener().name(), socket.socket().getInetAddress());
      closeQuietly(socket);
    }
    selector.close();
  }

  static void closeQuietly(@Nullable AutoCloseable resource) {
    if (resource == null) {
      return;
    }
    try {
      resource.close();
    } catch (Exception e) {
      LOG.debug("close failed", e);
    }
  }
}
