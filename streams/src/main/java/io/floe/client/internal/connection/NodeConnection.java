package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Frame;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.api.wire.WireException;
import io.floe.client.internal.ClientThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One TCP connection to one node. It connects in the background and sends requests in the order of
/// the calls. It never reconnects: when it closes, every pending request fails with
/// [ConnectionLostException].
///
/// Replies are read as soon as they arrive; a caller reserves memory before it requests much data.
///
/// Thread-safety: any thread. Futures complete on the connection's own threads; what depends on
/// them must not block.
final class NodeConnection {
  private static final int NO_CORRELATION = 0;

  private static final class Waiting {
    final CompletableFuture<Reply> future = new CompletableFuture<>();
    boolean isSent;
  }

  private record Outgoing(int correlation, Request request) {}

  private final HostPort address;
  private final RemoteSettings settings;

  /// Receives the handshake reply before any other. An exception from it closes the connection.
  private final Consumer<Reply.Welcome> onWelcome;

  private final Runnable onEnd;
  private final SocketChannel channel;
  private final LinkedBlockingQueue<Outgoing> outgoing = new LinkedBlockingQueue<>();
  private final Map<Integer, Waiting> waiting = new HashMap<>();
  private int lastCorrelation;
  private boolean isOpen;
  private @Nullable String endCause;
  private volatile long lastReadNanos = System.nanoTime();
  private volatile long lastUsedNanos = System.nanoTime();

  NodeConnection(
      HostPort address, RemoteSettings settings, Consumer<Reply.Welcome> onWelcome, Runnable onEnd)
      throws IOException {
    this.address = address;
    this.settings = settings;
    this.onWelcome = onWelcome;
    this.onEnd = onEnd;
    this.channel = SocketChannel.open();
  }

  void start() {
    ClientThreads.start("floe-client-in-" + address, this::run);
  }

  HostPort address() {
    return address;
  }

  /// Sends a request.
  CompletableFuture<Reply> ask(Request request) {
    return ask(request, correlation -> {});
  }

  /// Sends a request.
  ///
  /// @param sent receives the correlation id, for [#cancel]
  CompletableFuture<Reply> ask(Request request, Consumer<Integer> sent) {
    Waiting pending = new Waiting();
    synchronized (waiting) {
      if (endCause == null) {
        lastUsedNanos = System.nanoTime();
        int correlation = nextCorrelation();
        waiting.put(correlation, pending);
        sent.accept(correlation);
        outgoing.add(new Outgoing(correlation, request));
        return pending.future;
      }
    }
    pending.future.completeExceptionally(
        new ConnectionLostException(address + ": " + endCause, false));
    return pending.future;
  }

  private int nextCorrelation() {
    do {
      lastCorrelation++;
    } while (lastCorrelation == NO_CORRELATION || waiting.containsKey(lastCorrelation));
    return lastCorrelation;
  }

  /// Cancels an await. Its future never completes.
  void cancel(int correlation) {
    synchronized (waiting) {
      if (waiting.remove(correlation) != null && endCause == null) {
        outgoing.add(new Outgoing(correlation, new Request.Cancel()));
      }
    }
  }

  // ---- its threads

  private void run() {
    String cause = "closed by the node";
    try {
      int timeoutMillis = Math.toIntExact(settings.connectTimeout().toMillis());
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel
          .socket()
          .connect(new InetSocketAddress(address.host(), address.port()), timeoutMillis);
      lastReadNanos = System.nanoTime();
      synchronized (waiting) {
        isOpen = true;
      }
      FrameWriter out = new FrameWriter(channel);
      out.put(
          RequestCodec.encode(
              NO_CORRELATION,
              new Request.Hello(Wire.VERSION_MIN, Wire.VERSION_MAX, settings.client())));
      out.flush();
      FrameReader in = new FrameReader(this::readSocket, settings.replyBytesMax(), bytes -> {});
      int frameBytesMax = welcome(in.next()).frameBytesMax();
      ClientThreads.start("floe-client-out-" + address, () -> write(out, frameBytesMax));
      ByteBuffer frame;
      while ((frame = in.next()) != null) {
        received(ReplyCodec.decode(frame));
      }
    } catch (IOException | RuntimeException e) {
      cause = e.getMessage() == null ? e.toString() : e.getMessage();
    }
    end(cause);
  }

  private int readSocket(ByteBuffer into) throws IOException {
    int read = channel.read(into);
    lastReadNanos = System.nanoTime();
    return read;
  }

  private Reply.Welcome welcome(@Nullable ByteBuffer frame) {
    if (frame == null) {
      throw new WireException("closed by the node before the handshake");
    }
    Reply reply = ReplyCodec.decode(frame).reply();
    if (reply instanceof Reply.Welcome welcome) {
      onWelcome.accept(welcome);
      return welcome;
    } else if (reply instanceof Reply.Failed failed) {
      throw new WireException(failed.message());
    }
    throw new WireException("unexpected handshake reply: " + reply);
  }

  private void received(ReplyCodec.Received received) {
    Waiting pending;
    synchronized (waiting) {
      pending = waiting.remove(received.correlation());
    }
    if (pending != null) {
      pending.future.complete(received.reply());
    } else if (received.reply() instanceof Reply.Failed failed && failed.isFatal()) {
      throw new WireException(failed.message());
    }
    // Otherwise the request was cancelled.
  }

  private void write(FrameWriter out, int frameBytesMax) {
    try {
      while (true) {
        Outgoing next = outgoing.poll();
        if (next == null) {
          out.flush();
          next = outgoing.take();
        }
        synchronized (waiting) {
          if (endCause != null) {
            return;
          }
          Waiting pending = waiting.get(next.correlation());
          if (pending != null) {
            pending.isSent = true;
          } else if (!(next.request() instanceof Request.Cancel)) {
            // Cancelled before it was sent. The node ignores the cancel that follows.
            continue;
          }
        }
        Frame frame = RequestCodec.encode(next.correlation(), next.request());
        int bytes = frame.sizeBytes() - Wire.LENGTH_BYTES;
        if (bytes <= frameBytesMax) {
          out.put(frame);
        } else {
          // The node would close the connection and fail all other requests on it.
          received(
              new ReplyCodec.Received(
                  next.correlation(),
                  tooLarge(
                      next.request(), bytes + " bytes, the node's limit is " + frameBytesMax)));
        }
      }
    } catch (IOException | RuntimeException e) {
      end(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      end("interrupted");
    }
  }

  private static Reply tooLarge(Request request, String message) {
    return request instanceof Request.Produce
        ? new Reply.AppendRefused(Reply.Refusal.INVALID, "a batch needs a frame of " + message)
        : new Reply.Failed(false, "the request needs a frame of " + message);
  }

  // ---- ends

  /// Closes a dead or idle connection, and pings a quiet one.
  ///
  /// @param idleNanos close it when nobody has used it for this long
  void checkTimeouts(long nowNanos, long idleNanos) {
    long silentNanos = nowNanos - lastReadNanos;
    boolean hasPending;
    synchronized (waiting) {
      if (!isOpen) {
        return;
      }
      hasPending = !waiting.isEmpty();
    }
    if (hasPending && silentNanos > settings.silenceTimeout().toNanos()) {
      end("no response for " + silentNanos / 1_000_000 + " ms");
    } else if (!hasPending && nowNanos - lastUsedNanos > idleNanos) {
      end("idle");
    } else if (silentNanos > settings.silenceTimeout().toNanos() / 3) {
      ping();
    }
  }

  private void ping() {
    long used = lastUsedNanos;
    var unused = ask(new Request.Ping());
    // A ping does not count as use.
    lastUsedNanos = used;
  }

  void end(String cause) {
    List<Waiting> left;
    synchronized (waiting) {
      if (endCause != null) {
        return;
      }
      endCause = cause;
      left = new ArrayList<>(waiting.values());
      waiting.clear();
    }
    try {
      channel.close();
    } catch (IOException e) {
      // It is gone either way.
    }
    // Wakes the writing thread.
    outgoing.add(new Outgoing(NO_CORRELATION, new Request.Cancel()));
    onEnd.run();
    for (Waiting pending : left) {
      pending.future.completeExceptionally(
          new ConnectionLostException(address + ": " + cause, pending.isSent));
    }
  }
}
