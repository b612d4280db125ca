package io.floe.gateway.network;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.jspecify.annotations.Nullable;

/// One client's connection: its requests in flight, in order, and the one answer being sent.
///
/// Reading stops while too many requests or bytes are in flight, and goes on when answers were
/// sent. It also stops while the client is throttled. An answer is first taken up when all answers
/// before it are out.
///
/// Thread-safety: confined to its network thread, but for [#wake], [#throttle] and
/// [#releaseRequest].
public final class Connection {
  /// How far a request may be behind while others wait for memory to be received at all: longer
  /// than a lost packet takes to come again.
  private static final double SHORT_TIMEOUT_SECONDS = 2;

  static final String REVOKED = "its user was deleted";

  private static final AtomicLong OPENED = new AtomicLong();

  private final long number = OPENED.incrementAndGet();
  private final long openedNanos = System.nanoTime();
  private final String id;
  private final Session session;
  private final ConnectionMemory memory;
  private final InetAddress clientAddress;
  private final NetworkThread thread;
  private final Selector selector;
  private final NetworkSettings settings;
  private final ArrayDeque<Exchange> inFlight = new ArrayDeque<>();
  private final List<Runnable> goneHooks = new ArrayList<>(0);
  private final AtomicBoolean isWoken = new AtomicBoolean();

  /// The longest pause that was asked for since the network thread last looked.
  private final AtomicLong throttleMillis = new AtomicLong();

  private long inFlightBytes;
  private boolean isMuted;
  private boolean isGone;
  private boolean isDraining;
  private boolean isClosing;
  private boolean isThrottled;
  private long throttleEndNanos;

  /// Whether there was traffic since the last sweep.
  private boolean isActive = true;

  private long activeNanos;

  private @Nullable ConnectionWatch watch;
  private @Nullable TlsWriter tls;
  private @Nullable TimedSend sending;
  private Answer.@Nullable Message sendingMessage;

  /// The request that is being received, as the last sweep saw it.
  private @Nullable NetworkReceive partial;

  private Pace partialPace;

  Connection(
      String id,
      Session session,
      InetAddress clientAddress,
      NetworkThread thread,
      Selector selector,
      NetworkSettings settings) {
    this.id = id;
    this.session = session;
    this.memory = new ConnectionMemory(session, thread.memory(), settings.requestBytesMax());
    this.clientAddress = clientAddress;
    this.thread = thread;
    this.selector = selector;
    this.settings = settings;
    partialPace = newPace(0);
  }

  private Pace newPace(long nowNanos) {
    return new Pace(settings.transferBytesPerSecondMin(), nowNanos);
  }

  public String id() {
    return id;
  }

  String listener() {
    return session.listener().name();
  }

  Session session() {
    return session;
  }

  ConnectionMemory memory() {
    return memory;
  }

  void writeThrough(TlsWriter writer) {
    tls = writer;
  }

  @Nullable ConnectionWatch watch() {
    return watch;
  }

  void watch(ConnectionWatch given) {
    watch = given;
  }

  boolean isClosedByWatch(long nowNanos) {
    return watch != null && !isDraining && watch.isToBeClosed(nowNanos, isIdle());
  }

  void markActive() {
    isActive = true;
  }

  long number() {
    return number;
  }

  public InetAddress clientAddress() {
    return clientAddress;
  }

  /// Something changed for the first exchange or another: look again, on the network thread.
  void wake() {
    if (isWoken.compareAndSet(false, true)) {
      thread.enqueue(this);
    }
  }

  void releaseRequest(ByteBuffer request) {
    memory.release(request);
  }

  boolean isIdle() {
    return inFlight.isEmpty();
  }

  Exchange received(ByteBuffer request) {
    Exchange exchange = new Exchange(this, request);
    inFlight.add(exchange);
    inFlightBytes += exchange.requestBytes();
    muteOrUnmute();
    return exchange;
  }

  /// Stops reading for good; what is in flight is still answered.
  void drain() {
    isDraining = true;
    if (session.login() == null && isIdle()) {
      // Nothing is lost, and a channel cannot be muted during its TLS handshake.
      thread.close(this);
    } else {
      muteOrUnmute();
    }
  }

  /// Stops reading, and closes the connection when what is in flight has been answered.
  void closeWhenAnswered() {
    isClosing = true;
    drain();
  }

  void runAfter(long millis, Runnable action) {
    thread.runAt(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), this, action);
  }

  void throttle(long millis) {
    throttleMillis.accumulateAndGet(millis, Math::max);
    wake();
  }

  private void beginThrottle(long millis) {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    if (!isThrottled) {
      isThrottled = true;
      throttleEndNanos = endNanos;
      thread.runAt(endNanos, this, this::endThrottle);
      muteOrUnmute();
    } else if (endNanos - throttleEndNanos > 0) {
      throttleEndNanos = endNanos;
    }
  }

  private void endThrottle() {
    if (System.nanoTime() - throttleEndNanos < 0) {
      thread.runAt(throttleEndNanos, this, this::endThrottle);
    } else {
      isThrottled = false;
      muteOrUnmute();
    }
  }

  private void muteOrUnmute() {
    // The selector forgets a channel whose write failed and still hands out the request that it
    // read from it before; then it throws when asked to mute it.
    if (isGone || (selector.channel(id) == null && selector.closingChannel(id) == null)) {
      return;
    }
    boolean isFull =
        isDraining
            || isThrottled
            || inFlight.size() >= settings.inFlightRequestsMax()
            || inFlightBytes >= settings.inFlightBytesMax();
    if (isFull && !isMuted) {
      isMuted = true;
      selector.mute(id);
    } else if (!isFull && isMuted) {
      isMuted = false;
      selector.unmute(id);
    }
  }

  /// Takes up whatever can be done for the first exchanges.
  void advance() {
    isWoken.set(false);
    if (throttleMillis.get() > 0) {
      beginThrottle(throttleMillis.getAndSet(0));
    }
    if (!isGone && session.isRevoked()) {
      thread.close(this, REVOKED);
    }
    while (!isGone && sending == null) {
      Exchange first = inFlight.peek();
      if (first == null) {
        if (isClosing) {
          thread.close(this);
        }
        return;
      }
      Runnable whenFirst = first.takeWhenFirst();
      if (whenFirst != null) {
        whenFirst.run();
      }
      switch (first.given()) {
        case null -> {
          return;
        }
        case Answer.Message message -> send(message);
        case Answer.Silence ignored -> finishFirst();
        case Answer.Hangup hangup -> thread.close(this, hangup.reason());
      }
    }
  }

  private void send(Answer.Message message) {
    TimedSend send = new TimedSend(message.send(), newPace(System.nanoTime()), tls);
    sending = send;
    sendingMessage = message;
    selector.send(new NetworkSend(id, send));
    writeNow();
  }

  /// Most answers fit into the socket's buffer. Written at once they save the selector a turn and
  /// the kernel two changes of what it watches for; the selector writes what is left.
  private void writeNow() {
    KafkaChannel channel = selector.channel(id);
    if (channel == null || !channel.ready()) {
      return;
    }
    try {
      channel.write();
    } catch (IOException e) {
      // The selector hears the same when it writes, and closes the connection.
      return;
    }
    if (channel.maybeCompleteSend() != null) {
      finishSending();
    }
  }

  /// The selector has sent the rest of the answer.
  void sent() {
    if (sending != null) {
      finishSending();
      advance();
    }
  }

  private void finishSending() {
    Answer.Message message = sendingMessage;
    sending = null;
    sendingMessage = null;
    if (message != null) {
      message.release().run();
    }
    finishFirst();
  }

  private void finishFirst() {
    Exchange first = inFlight.remove();
    inFlightBytes -= first.requestBytes();
    muteOrUnmute();
  }

  /// The socket is gone: lets go of everything, once.
  void abandon() {
    if (isGone) {
      return;
    }
    isGone = true;
    session.close();
    sending = null;
    sendingMessage = null;
    for (Exchange exchange : inFlight) {
      exchange.abandon();
    }
    inFlight.clear();
    goneHooks.forEach(Runnable::run);
  }

  void onGone(Runnable action) {
    if (isGone) {
      action.run();
    } else {
      goneHooks.add(action);
    }
  }

  /// Runs deadlines that have passed. Says why the connection should be closed, or null.
  @Nullable String sweep(long nowNanos, @Nullable NetworkReceive receiving, boolean isMemoryShort) {
    for (Exchange exchange : inFlight) {
      Runnable due = exchange.takeDue(nowNanos);
      if (due != null) {
        due.run();
      }
    }
    if (session.isRevoked()) {
      return REVOKED;
    }
    double timeoutSeconds = settings.transferTimeout().toNanos() / 1e9;
    TimedSend answer = sending;
    if (answer != null && answer.behindSeconds(nowNanos) > timeoutSeconds && isMemoryShort) {
      return "reads its response too slowly while others wait for memory";
    }
    if (receiving == null || isMuted || isWaitingForMemory(receiving)) {
      partial = null;
      return null;
    }
    if (!receiving.equals(partial)) {
      partial = receiving;
      partialPace = newPace(nowNanos);
      return null;
    }
    if (thread.memory().isShort()) {
      // It holds all that it announced, whatever has come of it.
      timeoutSeconds = Math.min(timeoutSeconds, SHORT_TIMEOUT_SECONDS);
    }
    return partialPace.behindSeconds(receiving.bytesRead(), nowNanos) > timeoutSeconds
        ? "sends a request too slowly"
        : null;
  }

  boolean isLoginOverdue(long nowNanos) {
    return session.login() == null
        && nowNanos - openedNanos >= session.listener().loginLimits().timeout().toNanos();
  }

  /// Whether the idle timeout has passed. The time of a throttle does not count.
  boolean isTimedOut(long nowNanos) {
    if (isActive || isThrottled) {
      isActive = isThrottled;
      activeNanos = nowNanos;
    }
    return nowNanos - activeNanos > settings.idleTimeout().toNanos();
  }

  private static boolean isWaitingForMemory(NetworkReceive receiving) {
    return receiving.requiredMemoryAmountKnown() && !receiving.memoryAllocated();
  }
}
