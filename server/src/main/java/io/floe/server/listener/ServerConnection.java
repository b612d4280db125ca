package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.group.Groups;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.api.wire.WireException;
import io.floe.server.listener.ReadHandler.Job;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection: a thread that takes requests and a thread that reads the log and sends.
///
/// What a connection can make the node hold is bounded: requests that are not answered by
/// `requests-max` (then it is not read any more), bytes of appends by `connection-bytes-max` and by
/// `request-memory` of all connections, reads to one slice (the writing thread reads the next when
/// the last is sent), waits by `awaits-max`.
///
/// Thread-safety: [#start], [#run], [#sendTopicUpdates], [#sweep], [#drain] and [#close] from any
/// thread.
final class ServerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);

  /// Of a client that keeps up: 16 KiB a second.
  private static final long NANOS_PER_BYTE_MAX = TimeUnit.SECONDS.toNanos(1) / (16 << 10);

  /// The protocol has no authentication.
  private final Caller caller = Caller.ANONYMOUS;

  private final Log log;
  private final NativeServerSettings settings;
  private final SocketChannel channel;
  private final String peer;
  private final ByteBound allBytes;
  private final ByteBound ownBytes;
  private final RequestMetrics metrics;
  private final Runnable onEnd;
  private final AppendHandler appends;
  private final FrameReader in;
  private final FrameWriter out;
  private final ReadHandler reads;
  private final Awaits awaits;
  private final GroupHandler groups;
  private final TopicUpdates topics;
  private final Semaphore requests;
  private final LinkedBlockingQueue<Job> jobs = new LinkedBlockingQueue<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Thread reading;
  private final Thread writing;

  private @Nullable Integer topicsWaiting;
  private long topicsWaitingSinceNanos;
  private boolean isHandshakeDone;
  private int version;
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
      Log log,
      Groups groups,
      NativeServerSettings settings,
      SocketChannel channel,
      ByteBound allBytes,
      RequestMetrics metrics,
      Runnable onEnd)
      throws IOException {
    this.log = log;
    this.settings = settings;
    this.channel = channel;
    this.peer = String.valueOf(channel.getRemoteAddress());
    this.allBytes = allBytes;
    this.ownBytes = new ByteBound(settings.connectionBytesMax());
    this.metrics = metrics;
    this.onEnd = onEnd;
    this.appends = new AppendHandler(caller, log, settings.batchBytesMax());
    this.in = new FrameReader(this::receive, settings.frameBytesMax(), this::admit);
    this.out = new FrameWriter(channel);
    this.requests = new Semaphore(settings.requestsMax());
    this.reads =
        new ReadHandler(
            caller,
            log,
            settings.fetchBytesMax(),
            channel,
            out,
            this::sending,
            jobs::add,
            metrics,
            requests::release);
    this.awaits = new Awaits(settings.awaitsMax(), metrics, this::woken);
    this.topics = new TopicUpdates(log);
    this.groups = new GroupHandler(caller, groups);
    this.reading = thread(this::read, "floe-native-" + number + "-in");
    this.writing = thread(this::write, "floe-native-" + number + "-out");
  }

  private static Thread thread(Runnable body, String name) {
    Thread thread = new Thread(null, body, name, 256 << 10);
    thread.setDaemon(true);
    return thread;
  }

  void start() {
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
        handle(RequestCodec.decode(frame), frame.limit());
        releaseUnfinished();
        if (isEnding) {
          return;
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

  private void handle(RequestCodec.Received received, int bytes) {
    int correlation = received.correlation();
    String api = RequestLabels.api(received.request());
    long startNanos = receivedNanos;
    if (!isHandshakeDone && !(received.request() instanceof Request.Hello)) {
      throw new WireException("the first request must be a hello");
    }
    switch (received.request()) {
      case Request.Hello hello -> handshake(correlation, hello);
      case Request.Ping _ -> reply(correlation, api, startNanos, new Reply.Pong());
      case Request.Topics wanted -> topics(correlation, wanted.mayWait());
      case Request.ProducerId _ ->
          log.nextProducerId(caller)
              .whenComplete(
                  (id, failure) ->
                      reply(
                          correlation,
                          api,
                          startNanos,
                          id == null
                              ? new Reply.Failed(false, "no producer id is available: " + failure)
                              : new Reply.ProducerId(id)));
      case Request.Produce produce -> {
        appends.append(
            produce,
            version,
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
      case Request.Commit commit ->
          groups.commit(commit, answer -> reply(correlation, api, startNanos, answer));
      case Request.Committed committed ->
          groups.committed(committed, answer -> reply(correlation, api, startNanos, answer));
      case Request.Heartbeat beat ->
          groups.heartbeat(beat, answer -> reply(correlation, api, startNanos, answer));
      case Request.Cancel _ -> {
        awaits.cancel(correlation);
        metrics.record(api, RequestMetrics.NO_ERROR, startNanos);
        requests.release();
      }
    }
  }

  private void handshake(int correlation, Request.Hello hello) {
    if (isHandshakeDone) {
      throw new WireException("a second hello");
    }
    version = Math.min(hello.versionMax(), Wire.VERSION_MAX);
    if (version < hello.versionMin() || version < Wire.VERSION_MIN) {
      metrics.record(RequestLabels.HELLO, "UNSUPPORTED_VERSION", receivedNanos);
      isEnding = true;
      end(
          new Reply.Failed(
              true,
              "no common version: the client speaks "
                  + hello.versionMin()
                  + " to "
                  + hello.versionMax()
                  + ", this node "
                  + Wire.VERSION_MIN
                  + " to "
                  + Wire.VERSION_MAX));
      return;
    }
    isHandshakeDone = true;
    reply(
        correlation,
        RequestLabels.HELLO,
        receivedNanos,
        new Reply.Welcome(
            version, log.metadata().clusterId(), log.nodeId(), settings.frameBytesMax()));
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
    if (!awaits.add(correlation, partition, await.offset())) {
      throw new WireException("correlation " + correlation + " waits already");
    }
  }

  private void woken(int correlation) {
    jobs.add(
        () -> {
          out.put(ReplyCodec.encode(correlation, new Reply.Woken()));
          awaits.answered(correlation);
        });
  }

  // ---- topics

  private void topics(int correlation, boolean mayWait) {
    Reply.Topics piece;
    synchronized (topics) {
      if (mayWait) {
        if (topicsWaiting != null) {
          throw new WireException("two requests for topics wait");
        }
        piece = topics.next();
        if (piece == null) {
          topicsWaiting = correlation;
          topicsWaitingSinceNanos = receivedNanos;
        }
      } else {
        piece = topics.nextOrNothing();
      }
      if (piece == null) {
        // As an await, it holds nothing.
        requests.release();
      } else {
        reply(correlation, RequestLabels.TOPICS, receivedNanos, piece);
      }
    }
  }

  /// Answers the request that waits for a change, if there is one.
  void sendTopicUpdates() {
    synchronized (topics) {
      Integer correlation = topicsWaiting;
      Reply.Topics piece = correlation == null ? null : topics.next();
      if (correlation != null && piece != null) {
        topicsWaiting = null;
        metrics.record(RequestLabels.TOPICS, RequestMetrics.NO_ERROR, topicsWaitingSinceNanos);
        jobs.add(() -> out.put(ReplyCodec.encode(correlation, piece)));
      }
    }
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
    try {
      channel.shutdownInput();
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
      channel.close();
    } catch (IOException e) {
      LOG.debug("close failed", e);
    }
    awaits.close();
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
