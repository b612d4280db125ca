package io.floe.gateway.walrus;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.tls.TlsChannel;
import io.floe.model.TopicId;
import io.floe.security.listener.LoginAttempt;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One client, on a virtual thread of its own: reads a frame, carries out its command, writes the
/// reply, and so on.
///
/// A record that a reply handed out has arrived when the next whole frame comes on this connection,
/// or when the client closed it in good order after the reply was sent. It has not when the
/// connection broke, when it ended in the middle of a frame, or when the client had closed before
/// the reply reached it: then its system answers with a reset, which is looked for after a short
/// grace by one byte of urgent data that no client's stream shows.
///
/// Thread-safety: [#run] on its thread; the rest from any.
final class WalrusConnection implements Runnable {
  /// Topics whose last receipt is kept, to be sent again with the next `GET`.
  private static final int RECEIPTS_MAX = 64;

  /// How soon a throttled connection notices that the listener closes.
  private static final long PAUSE_STEP_MILLIS = 100;

  private final SocketChannel channel;

  /// The socket itself, or TLS on it.
  private final ByteChannel transport;

  private final Caller caller;
  private final WalrusCommands commands;
  private final WalrusSettings settings;
  private final Counters counters;
  private final RequestMetrics metrics;
  private final LimitRefusals refusals;
  private final Holder holder;
  private final AtomicLong sequence = new AtomicLong();
  private final byte[] lengthBytes = new byte[Frames.LENGTH_BYTES];
  private final Map<TopicId, Delivery> receipts =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<TopicId, Delivery> eldest) {
          return size() > RECEIPTS_MAX;
        }
      };

  /// Handed out and not known to have arrived.
  private @Nullable Delivery current;

  /// Tells the writer of the last one that has.
  private CompletableFuture<?> receipt = CompletableFuture.completedFuture(null);

  private volatile boolean isExecuting;
  private volatile boolean isClosing;
  private volatile long writingSinceNanos;

  WalrusConnection(
      LoginAttempt attempt,
      Caller caller,
      WalrusCommands commands,
      WalrusSettings settings,
      Counters counters,
      RequestMetrics metrics,
      LimitRefusals refusals) {
    this.refusals = refusals;
    this.channel = attempt.socket();
    this.transport = attempt.channel();
    this.caller = caller;
    this.commands = commands;
    this.settings = settings;
    this.counters = counters;
    this.metrics = metrics;
    this.holder = commands.connections().begin();
  }

  @Override
  public void run() {
    boolean isReceived = false;
    try {
      isReceived = serve(channel.socket());
    } catch (IOException e) {
      // It broke: whatever is on its way comes back.
    } finally {
      try {
        Delivery last = current;
        if (last != null) {
          commands.settle(holder, last, isReceived);
        }
      } finally {
        abort();
        awaitReceipt();
        commands.connections().end(holder);
      }
    }
  }

  /// Else the writer may hear that this connection is gone before it hears of the receipt, and give
  /// the record to another one. Ends with the time that a command may take.
  private void awaitReceipt() {
    var _ = receipt.join();
  }

  /// @return whether the last reply has arrived
  private boolean serve(Socket socket) throws IOException {
    InputStream in =
        transport instanceof TlsChannel
            ? Channels.newInputStream(transport)
            : socket.getInputStream();
    while (!isClosing) {
      socket.setSoTimeout(millis(settings.idleTimeout()));
      int first = in.read();
      if (first < 0) {
        return hasTakenTheReply(socket);
      }
      long deadlineNanos = System.nanoTime() + settings.transferTimeout().toNanos();
      lengthBytes[0] = (byte) first;
      readFully(socket, in, lengthBytes, 1, Frames.LENGTH_BYTES - 1, deadlineNanos);
      long length = Frames.length(lengthBytes);
      if (length > Frames.REQUEST_BYTES_MAX) {
        String cause =
            "a request has %d bytes, and the limit is %d"
                .formatted(length, Frames.REQUEST_BYTES_MAX);
        refusals.record(Limit.WALRUS_REQUEST_BYTES, cause, caller);
      }
      switch (Frames.judge(length)) {
        case TAKE -> {
          byte[] frame = new byte[(int) length];
          readFully(socket, in, frame, 0, frame.length, deadlineNanos);
          answer(ByteBuffer.wrap(frame));
        }
        case SKIP -> {
          skip(socket, in, length, deadlineNanos);
          refuse();
        }
        case CLOSE -> {
          refuse();
          linger(socket, socket.getInputStream());
          return true;
        }
      }
    }
    return false;
  }

  private void answer(ByteBuffer frame) throws IOException {
    isExecuting = true;
    try {
      arrived();
      Reply reply = execute(frame);
      current = reply.delivery();
      write(reply.bytes());
    } finally {
      isExecuting = false;
    }
  }

  /// A command that throws gets an error reply, and then ends the connection: that returns a record
  /// which the command may have taken for this connection and not delivered.
  private Reply execute(ByteBuffer frame) throws IOException {
    long receivedNanos = System.nanoTime();
    String api = RequestMetrics.UNKNOWN_API;
    try {
      WalrusCommand command = CommandParser.parse(frame);
      api = api(command);
      throttle(command);
      Reply reply = commands.execute(caller, command, holder, sequence, receipts);
      count(api, isError(reply.bytes()), receivedNanos);
      return reply;
    } catch (RuntimeException | Error e) {
      count(api, true, receivedNanos);
      write(Reply.error("internal error; the command may have been carried out").bytes());
      throw e;
    }
  }

  private static String api(WalrusCommand command) {
    return switch (command) {
      case WalrusCommand.Register _ -> "REGISTER";
      case WalrusCommand.Put _ -> "PUT";
      case WalrusCommand.Get _ -> "GET";
      case WalrusCommand.State _ -> "STATE";
      case WalrusCommand.Metrics _ -> "METRICS";
      case WalrusCommand.Fetch _ -> "FETCH";
      case WalrusCommand.Invalid _ -> RequestMetrics.UNKNOWN_API;
    };
  }

  private void count(String api, boolean isError, long receivedNanos) {
    if (isError) {
      counters.errors.increment();
    }
    metrics.record(api, isError ? "ERR" : RequestMetrics.NO_ERROR, receivedNanos);
  }

  private static boolean isError(ByteBuffer bytes) {
    int at = bytes.position();
    return bytes.remaining() >= 3
        && bytes.get(at) == 'E'
        && bytes.get(at + 1) == 'R'
        && bytes.get(at + 2) == 'R';
  }

  private void throttle(WalrusCommand command) throws IOException {
    for (long pause; (pause = commands.pauseMillis(caller, command)) > 0; ) {
      for (long left = pause; left > 0; left -= PAUSE_STEP_MILLIS) {
        if (isClosing) {
          throw new IOException("the listener closes");
        }
        try {
          Thread.sleep(Math.min(left, PAUSE_STEP_MILLIS));
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException();
        }
      }
    }
  }

  /// A whole frame came: the client has what was handed out before it.
  private void arrived() {
    Delivery last = current;
    if (last == null) {
      return;
    }
    current = null;
    receipts.put(last.topic(), last);
    // The next GET of this topic takes the receipt along; if there is none for long, or of another
    // topic, others must not wait for it.
    receipt = commands.sendReceipt(holder, last);
  }

  private void refuse() throws IOException {
    arrived();
    counters.badFrames.increment();
    count(RequestMetrics.UNKNOWN_API, true, System.nanoTime());
    write(Reply.error("invalid frame length").bytes());
  }

  private void write(ByteBuffer bytes) throws IOException {
    ByteBuffer frame = Frames.frame(bytes);
    // Odd, so that it is never the 0 of "not writing".
    writingSinceNanos = System.nanoTime() | 1;
    try {
      while (frame.hasRemaining()) {
        transport.write(frame);
      }
    } finally {
      writingSinceNanos = 0;
    }
  }

  private static void readFully(
      Socket socket, InputStream in, byte[] target, int from, int count, long deadlineNanos)
      throws IOException {
    int at = from;
    while (at < from + count) {
      socket.setSoTimeout(millisLeft(deadlineNanos));
      int read = in.read(target, at, from + count - at);
      if (read < 0) {
        throw new EOFException("in the middle of a frame");
      }
      at += read;
    }
  }

  private static void skip(Socket socket, InputStream in, long count, long deadlineNanos)
      throws IOException {
    byte[] waste = new byte[8 << 10];
    long left = count;
    while (left > 0) {
      socket.setSoTimeout(millisLeft(deadlineNanos));
      int read = in.read(waste, 0, (int) Math.min(waste.length, left));
      if (read < 0) {
        throw new EOFException("in the middle of a frame");
      }
      left -= read;
    }
  }

  /// A close with unread bytes would be a reset, which can overtake the reply.
  private static void linger(Socket socket, InputStream in) throws IOException {
    socket.shutdownOutput();
    long deadlineNanos = System.nanoTime() + Duration.ofSeconds(1).toNanos();
    byte[] waste = new byte[8 << 10];
    try {
      while (System.nanoTime() - deadlineNanos < 0) {
        socket.setSoTimeout(millisLeft(deadlineNanos));
        if (in.read(waste) < 0) {
          return;
        }
      }
    } catch (SocketTimeoutException e) {
      // It has had its time.
    }
  }

  private boolean hasTakenTheReply(Socket socket) {
    if (current == null) {
      return true;
    }
    try {
      Thread.sleep(settings.receiptGrace());
      socket.sendUrgentData(0);
      return true;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static int millis(Duration duration) {
    return (int) Math.min(Integer.MAX_VALUE, Math.max(1, duration.toMillis()));
  }

  private static int millisLeft(long deadlineNanos) throws SocketTimeoutException {
    long left = deadlineNanos - System.nanoTime();
    if (left <= 0) {
      throw new SocketTimeoutException("a frame took too long");
    }
    return millis(Duration.ofNanos(left));
  }

  /// A client that does not read its reply is cut off.
  void sweep(long nowNanos) {
    long since = writingSinceNanos;
    if (since != 0 && nowNanos - since > settings.transferTimeout().toNanos()) {
      abort();
    }
  }

  /// Ends it when nothing is being carried out.
  void beginClose() {
    isClosing = true;
    if (!isExecuting) {
      abort();
    }
  }

  void abort() {
    try {
      channel.close();
    } catch (IOException e) {
      // It is closed for us.
    }
  }
}
