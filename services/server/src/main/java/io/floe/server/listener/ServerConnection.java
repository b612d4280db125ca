package io.floe.server.listener;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.security.Quotas;
import io.floe.api.tls.TlsChannel;
import io.floe.api.wire.Frame;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.ShareSessions;
import io.floe.api.wire.Wire;
import io.floe.api.wire.WireException;
import io.floe.model.security.QuotaKind;
import io.floe.security.listener.LoginAttempt;
import io.floe.server.listener.ReadHandler.Job;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection after its [Handshake]: a thread that takes requests and a thread that
/// reads the log and sends.
///
/// What a connection can make the node hold is bounded: requests that are not answered by
/// `requests-max` (then it is not read any more), bytes of appends by `connection-bytes-max` and by
/// `request-memory` of all connections, reads to one slice (the writing thread reads the next when
/// the last is sent), waits by `awaits-max`.
///
/// Thread-safety: [#start], [#run], [#followMetadata], [#sweep], [#drain] and [#close] from any
/// thread.
final class ServerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);

  /// Of a client that keeps up: 16 KiB a second.
  private static final long NANOS_PER_BYTE_MAX = TimeUnit.SECONDS.toNanos(1) / (16 << 10);

  /// How often a client that is not being read hears that the node is alive.
  private static final long KEEP_ALIVE_MILLIS = 250;

  private final Session session;
  private final Caller caller;
  private final LimitRefusals refusals;
  private final RequestAccess access;
  private final Quotas quotas;
  private final Log log;
  private final NativeServerSettings settings;
  private final SocketChannel socket;

  /// The socket itself, or TLS on it.
  private final ByteChannel channel;

  private final String peer;
  private final ByteBound allBytes;
  private final ByteBound ownBytes;
  private final RequestMetrics metrics;
  private final Runnable onEnd;
  private final AppendHandler appends;
  private final FrameReader in;
  private final FrameWriter out;
  private final ReadHandler reads;
  private final KeyHandler keys;
  private final Awaits awaits;
  private final CoordinatorHandler coordinators;
  private final ShareSessions shares;
  private final ShareFetches shareFetches;
  private final TopicRequests topics;
  private final Semaphore requests;
  private final LinkedBlockingQueue<Job> jobs = new LinkedBlockingQueue<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Thread reading;
  private final Thread writing;

  /// Those that the awaits were last checked against; used by [#followMetadata] only.
  private Object checkedAcls;

  private volatile boolean isDraining;
  private boolean isEnding;
  private int unfinishedBytes;
  private volatile long receivedNanos = System.nanoTime();

  /// Until when the client has kept up with the frame that is being received, and whose memory is
  /// taken; 0 while none is.
  private volatile long keptUpNanos;

  /// When the bytes that are being sent were begun; 0 while none are. When what is being sent must
  /// have been taken; 0 while nothing is.
  private volatile long sendUntilNanos;

  ServerConnection(
      int number,
      LogService node,
      NativeServerSettings settings,
      LoginAttempt attempt,
      Session session,
      ByteBound allBytes,
      RequestMetrics metrics,
      Runnable onEnd)
      throws IOException {
    this.log = node.log();
    this.session = session;
    this.caller = session.caller();
    this.access = new RequestAccess(session, node.security().access(), log);
    this.checkedAcls = log.metadata().security().acls();
    this.quotas = node.security().quotas();
    this.settings = settings;
    this.socket = attempt.socket();
    this.channel = attempt.channel();
    this.peer = String.valueOf(socket.getRemoteAddress());
    this.allBytes = allBytes;
    this.refusals = log.refusals();
    this.ownBytes = new ByteBound(settings.connectionBytesMax());
    this.metrics = metrics;
    this.onEnd = onEnd;
    this.appends = new AppendHandler(session, access, log, settings.batchBytesMax());
    this.in = new FrameReader(this::receive, settings.frameBytesMax(), this::admit);
    this.out = new FrameWriter(channel);
    this.requests = new Semaphore(settings.requestsMax());
    FetchThrottle throttle = new FetchThrottle(caller, quotas, node.jobs(), jobs::add);
    this.keys = new KeyHandler(caller, access, throttle, log, jobs::add);
    this.reads =
        new ReadHandler(
            caller,
            access,
            throttle,
            log,
            settings.fetchBytesMax(),
            channel,
            out,
            this::sending,
            jobs::add,
            metrics,
            requests::release);
    this.awaits = new Awaits(settings.awaitsMax(), metrics, this::woken);
    this.topics =
        new TopicRequests(new TopicUpdates(log, access, session.version()), metrics, this::send);
    this.coordinators = new CoordinatorHandler(caller, access, node);
    this.shares =
        new ShareSessions(
            node.groups().shareGroups(), caller, settings.awaitsMax(), settings.fetchBytesMax());
    this.shareFetches =
        new ShareFetches(
            shares, new FetchThrottle(caller, quotas, node.jobs(), jobs::add), jobs::add);
    this.reading = thread(this::read, "floe-native-" + number + "-in");
    this.writing = thread(this::write, "floe-native-" + number + "-out");
  }

  private static Thread thread(Runnable body, String name) {
    Thread thread = new Thread(null, body, name, 256 << 10);
    thread.setDaemon(true);
    return thread;
  }

  /// Answers the hello, and begins to serve.
  void start(int helloCorrelation) {
    send(
        helloCorrelation,
        new Reply.Welcome(
            session.version(), log.metadata().clusterId(), log.nodeId(), settings.frameBytesMax()));
    reading.start();
    writing.start();
  }

  // ---- requests

  private void admit(int bytes) throws IOException {
    ownBytes.take(bytes);
    boolean isTaken = false;
    try {
      allBytes.take(bytes);
      isTaken = true;
    } finally {
      if (!isTaken) {
        ownBytes.give(bytes);
      }
    }
    unfinishedBytes = bytes;
    keptUpNanos = System.nanoTime();
  }

  private int receive(ByteBuffer into) throws IOException {
    int bytes = channel.read(into);
    long keptUp = keptUpNanos;
    if (keptUp != 0) {
      // Never ahead, or a quick beginning would pay for standing still.
      keptUpNanos = Math.min(System.nanoTime(), keptUp + bytes * NANOS_PER_BYTE_MAX);
    }
    return bytes;
  }

  private void release(int bytes) {
    allBytes.give(bytes);
    ownBytes.give(bytes);
  }

  /// The frame that is being received gives its bytes back when it never becomes a request.
  private void releaseUnfinished() {
    release(unfinishedBytes);
    unfinishedBytes = 0;
  }

  private void read() {
    String cause = "the client disconnected";
    try {
      ByteBuffer frame;
      while ((frame = in.next()) != null) {
        keptUpNanos = 0;
        receivedNanos = System.nanoTime();
        requests.acquire();
        if (closeIfSessionEnded()) {
          return;
        }
        RequestCodec.Received received = RequestCodec.decode(frame);
        handle(received, frame.limit());
        releaseUnfinished();
        if (isEnding) {
          return;
        }
        if (received.request() instanceof Request.Produce) {
          pause(quotas.charge(caller, QuotaKind.PRODUCE_BYTES, frame.limit()));
        }
      }
      // The client may have closed its side only, or the node stops: what is in flight is answered.
      awaits.close();
      if (requests.tryAcquire(
          settings.requestsMax(), settings.shutdownTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        end(null);
        return;
      }
    } catch (WireException e) {
      if (e.isTooLarge()) {
        refusals.record(Limit.NATIVE_FRAME_BYTES, String.valueOf(e.getMessage()), caller);
      }
      LOG.atWarn()
          .addKeyValue("peer", peer)
          .addKeyValue("cause", e.getMessage())
          .log("native connection closed: malformed request");
      metrics.record(RequestMetrics.UNKNOWN_API, RequestLabels.INVALID_REQUEST, System.nanoTime());
      end(new Reply.Failed(true, String.valueOf(e.getMessage())));
      return;
    } catch (IOException e) {
      cause = String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      cause = "interrupted";
    } catch (RuntimeException | Error e) {
      LOG.atError().addKeyValue("peer", peer).setCause(e).log("a native request failed");
      cause = "a request failed: " + e;
    } finally {
      releaseUnfinished();
      if (!isEnding) {
        close(cause);
      }
    }
  }

  /// Reads nothing for a while, and holds no memory meanwhile.
  private void pause(long millis) throws InterruptedException {
    for (long left = millis; left > 0 && !isDraining; left -= KEEP_ALIVE_MILLIS) {
      Thread.sleep(Math.min(left, KEEP_ALIVE_MILLIS));
      receivedNanos = System.nanoTime();
      if (left > KEEP_ALIVE_MILLIS && jobs.isEmpty()) {
        // The client's pings are not read, so it would take the connection for dead.
        send(0, new Reply.Pong());
      }
    }
  }

  private void handle(RequestCodec.Received received, int bytes) throws InterruptedException {
    int correlation = received.correlation();
    String api = RequestLabels.api(received.request());
    long startNanos = receivedNanos;
    if (received.request().needsTransactions()) {
      requireVersion(Wire.TRANSACTIONS_SINCE, api);
    } else if (received.request().needsShareGroups()) {
      requireVersion(Wire.SHARE_GROUPS_SINCE, api);
    } else if (received.request().needsKeys()) {
      requireVersion(Wire.KEYS_SINCE, api);
    }
    Reply denial = access.check(received.request());
    if (denial != null) {
      reply(correlation, api, startNanos, denial);
      return;
    }
    switch (received.request()) {
      case Request.Hello _ -> throw new WireException("a second hello");
      case Request.Authenticate step -> {
        Reply answer = session.reauthenticate(step);
        reply(correlation, api, startNanos, answer);
        if (answer instanceof Reply.Denied) {
          end(null);
        }
      }
      case Request.Ping _, Request.CheckTopic _ ->
          reply(correlation, api, startNanos, new Reply.Pong());
      case Request.Topics wanted -> {
        if (!topics.ask(
            correlation,
            wanted.mayWait(),
            startNanos,
            piece -> reply(correlation, api, startNanos, piece))) {
          // As an await, it holds nothing.
          requests.release();
        }
      }
      case Request.ProducerId wanted ->
          log.nextProducerId(caller)
              .whenComplete(
                  (id, failure) ->
                      reply(
                          correlation,
                          api,
                          startNanos,
                          id == null ? noProducerId(wanted, failure) : new Reply.ProducerId(id)));
      case Request.Produce produce -> {
        appends.append(
            produce,
            answer -> {
              release(bytes);
              reply(correlation, api, startNanos, answer);
            });
        // The bytes are the log's until it answers. If the append threw, they are still ours.
        unfinishedBytes = 0;
      }
      case Request.Locate locate -> locate(correlation, startNanos, locate);
      case Request.Fetch fetch -> jobs.add(() -> reads.fetch(correlation, startNanos, fetch));
      case Request.Await await -> await(correlation, await);
      case Request.DescribeKeys describe ->
          reply(correlation, api, startNanos, keys.describe(describe));
      case Request.ReadKey read -> {
        Consumer<Reply> answer = replier(correlation, api);
        jobs.add(() -> keys.read(read, answer));
      }
      case Request.Commit commit -> coordinators.commit(commit, replier(correlation, api));
      case Request.Committed query -> coordinators.committed(query, replier(correlation, api));
      case Request.Heartbeat beat -> coordinators.heartbeat(beat, replier(correlation, api));
      case Request.InitTransactions init -> coordinators.init(init, replier(correlation, api));
      case Request.CommitInTransaction commit ->
          coordinators.commit(commit, replier(correlation, api));
      case Request.EndTransaction end -> coordinators.end(end, replier(correlation, api));
      case Request.ShareHeartbeat beat -> coordinators.heartbeat(beat, replier(correlation, api));
      case Request.ShareFetch fetch ->
          shareFetches.fetch(fetch, answer -> sendAcquired(correlation, api, startNanos, answer));
      case Request.ShareAwait await -> {
        shares.handle(
            await,
            answer -> {
              metrics.record(api, RequestLabels.error(answer), startNanos);
              send(correlation, answer);
            });
        // A wait is bounded by its own limit. Its permit returns behind the replies that it has
        // caused, or a client that reads none could queue them without end.
        jobs.add(requests::release);
      }
      case Request.Share share -> shares.handle(share, replier(correlation, api));
      case Request.Cancel _ -> {
        awaits.cancel(correlation);
        metrics.record(api, RequestMetrics.NO_ERROR, startNanos);
        requests.release();
      }
    }
  }

  private void requireVersion(int version, String api) {
    if (session.version() < version) {
      throw new WireException(
          "this %s request needs version %d, the connection has %d"
              .formatted(api, version, session.version()));
    }
  }

  /// Answers a share fetch, on the writing thread.
  private void sendAcquired(int correlation, String api, long startNanos, Reply reply)
      throws IOException {
    metrics.record(api, RequestLabels.error(reply), startNanos);
    Frame frame = ReplyCodec.encode(correlation, reply);
    sending(frame.sizeBytes());
    out.put(frame);
    requests.release();
  }

  /// Replies to the request that is being handled, from any thread.
  private Consumer<Reply> replier(int correlation, String api) {
    long startNanos = receivedNanos;
    return answer -> reply(correlation, api, startNanos, answer);
  }

  private Reply noProducerId(Request request, Throwable failure) {
    Reply denial = access.denied(request, failure);
    return denial == null
        ? new Reply.Failed(false, "no producer id is available: " + failure)
        : denial;
  }

  private void locate(int correlation, long startNanos, Request.Locate locate) {
    PartitionLog partition = log.partition(caller, locate.partition());
    if (partition == null || locate.position() != Request.Position.LATEST) {
      jobs.add(() -> reads.locate(correlation, startNanos, locate));
      return;
    }
    // The end is only worth something if no other node can have committed behind it.
    partition
        .confirmLeadership()
        .whenComplete(
            (isConfirmed, failure) -> {
              if (Boolean.TRUE.equals(isConfirmed)) {
                jobs.add(() -> reads.locate(correlation, startNanos, locate));
              } else {
                reply(
                    correlation,
                    RequestLabels.LOCATE,
                    startNanos,
                    Reply.NotRead.of(
                        Reply.ReadError.NOT_SERVED, "another node may write the partition by now"));
              }
            });
  }

  private void await(int correlation, Request.Await await) {
    PartitionLog partition = log.partition(caller, await.partition());
    if (partition == null || awaits.isFull()) {
      // Let the client look: its fetch hears why, or finds nothing and comes back after a pause.
      reply(correlation, RequestLabels.AWAIT, receivedNanos, new Reply.Woken());
      return;
    }
    // An await is bounded by its own limit.
    requests.release();
    if (!awaits.add(correlation, partition, await)) {
      throw new WireException("correlation " + correlation + " waits already");
    }
  }

  private void woken(int correlation, Request.Await await) {
    jobs.add(
        () -> {
          Reply denial = access.checkAgain(await);
          out.put(ReplyCodec.encode(correlation, denial == null ? new Reply.Woken() : denial));
          awaits.answered(correlation);
        });
  }

  /// Tells the client of changed topics, and ends the waits that changed ACLs deny.
  @SuppressWarnings("ReferenceEquality") // Unchanged ACLs are the same object.
  void followMetadata() {
    if (closeIfSessionEnded()) {
      return;
    }
    Object acls = log.metadata().security().acls();
    if (access.isOn() && acls != checkedAcls) {
      checkedAcls = acls;
      awaits.wakeUnless(access::isStillAllowed);
      shares.wakeAll();
    }
    topics.sendUpdates();
  }

  private boolean closeIfSessionEnded() {
    String cause = session.endCause();
    if (cause != null) {
      LOG.atInfo()
          .addKeyValue("peer", peer)
          .addKeyValue("cause", cause)
          .log("native connection closed: its login has ended");
      close(cause);
    }
    return cause != null;
  }

  // ---- replies

  /// Runs work for this connection on a thread that is not its own. If the work throws, the
  /// connection is closed, so that the client sends its requests again instead of waiting.
  void run(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error e) {
      LOG.atError().addKeyValue("peer", peer).setCause(e).log("a native request failed");
      close("a request failed: " + e);
    }
  }

  /// Queues a reply that does not count toward `requests-max`.
  private void send(int correlation, Reply reply) {
    jobs.add(() -> out.put(ReplyCodec.encode(correlation, reply)));
  }

  private void reply(int correlation, String api, long startNanos, Reply reply) {
    metrics.record(api, RequestLabels.error(reply), startNanos);
    jobs.add(
        () -> {
          out.put(ReplyCodec.encode(correlation, reply));
          requests.release();
        });
  }

  private void write() {
    try {
      while (!isClosed.get()) {
        Job job = jobs.poll();
        if (job == null) {
          out.flush();
          sendUntilNanos = 0;
          job = jobs.take();
        }
        sending(0);
        job.run();
      }
    } catch (IOException e) {
      close(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      close("closed");
    } catch (RuntimeException | Error e) {
      LOG.atError().addKeyValue("peer", peer).setCause(e).log("a native response failed");
      close("a response failed: " + e);
    } finally {
      // Whatever ended this thread: a client must not wait for what nobody sends.
      close("no longer written");
      reads.close();
    }
  }

  /// A large answer has the time for each of its megabytes.
  private void sending(int sizeBytes) {
    long parts = 1L + (sizeBytes >> 20);
    // Odd, so that it is never the 0 of "not sending".
    sendUntilNanos = (System.nanoTime() + parts * settings.sendTimeout().toNanos()) | 1;
  }

  /// Closes behind all answers.
  private void end(@Nullable Reply last) {
    isEnding = true;
    jobs.add(
        () -> {
          if (last != null) {
            out.put(ReplyCodec.encode(0, last));
          }
          out.flush();
          if (channel instanceof TlsChannel tls) {
            tls.shutdownOutput();
          }
          close("done");
        });
  }

  // ---- ends

  /// Closes a connection that has been silent or stuck for too long.
  void sweep(long nowNanos) {
    long sendUntil = sendUntilNanos;
    long keptUp = keptUpNanos;
    if (sendUntil != 0 && nowNanos - sendUntil > 0) {
      LOG.atWarn()
          .addKeyValue("peer", peer)
          .log("native connection closed: the client is not reading responses");
      close("it does not read");
    } else if (keptUp != 0
        && nowNanos - keptUp > settings.receiveTimeout().toNanos()
        && allBytes.isShort()) {
      LOG.atWarn()
          .addKeyValue("peer", peer)
          .log("native connection closed: it sends too slowly while others wait for memory");
      close("it sends too slowly");
    } else if (nowNanos - receivedNanos > settings.idleTimeout().toNanos()) {
      close("it is silent");
    }
  }

  /// Reads no more; answers what is in flight, then closes.
  void drain() {
    isDraining = true;
    try {
      socket.shutdownInput();
    } catch (IOException e) {
      close("closed");
    }
  }

  void close(String cause) {
    if (!isClosed.compareAndSet(false, true)) {
      return;
    }
    LOG.atDebug()
        .addKeyValue("peer", peer)
        .addKeyValue("cause", cause)
        .log("native connection closed");
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("close failed", e);
    }
    awaits.close();
    shares.close();
    // Where they wait for memory, for answers, for something to send. The writing thread is not
    // interrupted: it may read a file, and an interrupt would close the file for everyone.
    reading.interrupt();
    jobs.add(() -> {});
    onEnd.run();
  }

  void join(long deadlineNanos) throws InterruptedException {
    for (Thread thread : new Thread[] {reading, writing}) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      if (left > 0) {
        thread.join(left);
      }
    }
  }
}
