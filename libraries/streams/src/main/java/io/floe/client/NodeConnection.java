package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.group.GroupError;
import io.floe.api.log.KeyReadException;
import io.floe.api.share.ShareError;
import io.floe.api.wire.Frame;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.api.wire.WireException;
import io.floe.model.transaction.TransactionError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One TCP connection to one node. It connects in the background and sends requests in the order of
/// the calls. It never reconnects: when it closes, every pending request fails with
/// [ConnectionLostException], or with [ClientSecurityException] if TLS or a login was refused. A
/// denied request fails with that too.
///
/// Replies are read as soon as they arrive; a caller reserves memory before it requests much data.
///
/// Thread-safety: any thread. Futures complete on the connection's own threads; what depends on
/// them must not block.
final class NodeConnection {
  private static final int NO_CORRELATION = 0;
  private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

  /// The part of a session after which the client logs in again.
  private static final double RENEWAL_POINT = 0.75;

  private static final long TOKEN_RETRY_MILLIS = 1_000;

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
  private final LinkedBlockingQueue<Outgoing> outgoing = new LinkedBlockingQueue<>();
  private final Map<Integer, Waiting> waiting = new HashMap<>();
  private final Set<Consumer<String>> retainers = new HashSet<>();
  private int lastCorrelation;
  private volatile SocketChannel channel;

  /// What the node has accepted.
  private volatile @Nullable Credentials credentials;

  private boolean isOpen;
  private @Nullable String endCause;
  private @Nullable ClientSecurityException refusal;

  /// When to log in again; null while that is under way, or if it is not needed.
  private volatile @Nullable Long renewalNanos;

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
        if (!(request instanceof Request.Ping || request instanceof Request.Authenticate)) {
          lastUsedNanos = System.nanoTime();
        }
        int correlation = nextCorrelation();
        waiting.put(correlation, pending);
        sent.accept(correlation);
        outgoing.add(new Outgoing(correlation, request));
        return pending.future;
      }
    }
    fail(pending);
    return pending.future;
  }

  private void fail(Waiting pending) {
    pending.future.completeExceptionally(
        refusal == null
            ? new ConnectionLostException(address + ": " + endCause, pending.isSent)
            : refusal);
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

  /// Keeps the connection open while it is idle, because the node holds state for it.
  ///
  /// @param onEnd receives the cause when the connection ends later, after its requests have failed
  void retain(Consumer<String> onEnd) {
    synchronized (waiting) {
      retainers.add(onEnd);
    }
  }

  /// Undoes [#retain].
  void release(Consumer<String> onEnd) {
    synchronized (waiting) {
      retainers.remove(onEnd);
    }
  }

  // ---- its threads

  private void run() {
    String cause = "closed by the node";
    try {
      ClientHandshake.Result open = logIn();
      onWelcome.accept(open.welcome());
      renewBefore(open.sessionMillis());
      ClientThreads.start("floe-client-out-" + address, () -> write(open.out(), open.welcome()));
      ByteBuffer frame;
      while ((frame = open.in().next()) != null) {
        received(ReplyCodec.decode(frame));
      }
    } catch (ClientSecurityException e) {
      end(e);
    } catch (IOException | RuntimeException e) {
      cause = e.getMessage() == null ? e.toString() : e.getMessage();
    }
    end(cause);
  }

  /// A node closes the socket after a refused login, so each candidate needs its own.
  private ClientHandshake.Result logIn() throws IOException {
    Iterator<@Nullable Credentials> candidates = settings.logins().inOrder().iterator();
    while (true) {
      Credentials candidate = candidates.next();
      try {
        ClientHandshake.Result open = connect(candidate);
        credentials = candidate;
        settings.logins().accepted(candidate);
        return open;
      } catch (ClientSecurityException e) {
        if (e.reason() != ClientSecurityException.Reason.AUTHENTICATION || !candidates.hasNext()) {
          throw e;
        }
        replaceChannel();
      }
    }
  }

  private ClientHandshake.Result connect(@Nullable Credentials candidate) throws IOException {
    int timeoutMillis = Math.toIntExact(settings.connectTimeout().toMillis());
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.socket().connect(new InetSocketAddress(address.host(), address.port()), timeoutMillis);
    lastReadNanos = System.nanoTime();
    synchronized (waiting) {
      isOpen = true;
    }
    return ClientHandshake.run(
        channel, address, settings, candidate, () -> lastReadNanos = System.nanoTime());
  }

  private void replaceChannel() throws IOException {
    channel.close();
    synchronized (waiting) {
      if (endCause != null) {
        throw new ClosedChannelException();
      }
      isOpen = false;
      channel = SocketChannel.open();
    }
  }

  private void renewBefore(long sessionMillis) {
    if (sessionMillis >= 0) {
      renewAfter((long) (sessionMillis * RENEWAL_POINT));
    }
  }

  private void renewAfter(long millis) {
    renewalNanos =
        System.nanoTime() + Math.min(TimeUnit.MILLISECONDS.toNanos(millis), Long.MAX_VALUE / 2);
  }

  /// Logs in again, between the other requests. If the session ends first, the node closes the
  /// connection, and the callers retry on a new one.
  private void renew() {
    ClientLogin login;
    try {
      login = new ClientLogin(address, credentials);
    } catch (ClientSecurityException e) {
      LOG.atWarn().addKeyValue("cause", e.getMessage()).log("the session was not extended yet");
      renewAfter(TOKEN_RETRY_MILLIS);
      return;
    }
    try {
      renewBefore(login.run(step -> ask(step).join()));
    } catch (ClientSecurityException e) {
      end(e);
    } catch (IOException | CompletionException e) {
      end("the session was not extended");
    }
  }

  private void received(ReplyCodec.Received received) {
    if (received.reply() instanceof Reply.Denied denied && denied.reason() != Reply.Denial.ACCESS) {
      throw ClientHandshake.refusal(address, denied);
    }
    Waiting pending;
    synchronized (waiting) {
      pending = waiting.remove(received.correlation());
    }
    if (pending != null && received.reply() instanceof Reply.Denied denied) {
      pending.future.completeExceptionally(ClientHandshake.refusal(address, denied));
    } else if (pending != null) {
      pending.future.complete(received.reply());
    } else if (received.reply() instanceof Reply.Failed failed && failed.isFatal()) {
      throw new WireException(failed.message());
    }
    // Otherwise the request was cancelled, or a node that throttles shows that it is alive.
  }

  private void write(FrameWriter out, Reply.Welcome node) {
    int frameBytesMax = node.frameBytesMax();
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
        Request request = next.request();
        boolean hasTransactions = node.version() >= Wire.TRANSACTIONS_SINCE;
        if (!hasTransactions && request instanceof Request.Read read) {
          // A cluster with such a node has no transactions, so both levels read the same.
          request = read.withoutIsolation();
        }
        if (node.version() < Wire.SHARE_RETURN_SINCE
            && request instanceof Request.ShareAcknowledge acknowledge) {
          request = acknowledge.withoutReturns();
        }
        Frame frame = RequestCodec.encode(next.correlation(), request);
        int bytes = frame.sizeBytes() - Wire.LENGTH_BYTES;
        if (next.request() instanceof Request.CheckTopic && node.version() < Wire.SECURITY_SINCE) {
          // An older node does not know the request, and hides nothing.
          received(new ReplyCodec.Received(next.correlation(), new Reply.Pong()));
        } else if (!hasTransactions && request.needsTransactions()) {
          received(new ReplyCodec.Received(next.correlation(), noTransactions(node)));
        } else if (node.version() < Wire.SHARE_GROUPS_SINCE && request.needsShareGroups()) {
          received(new ReplyCodec.Received(next.correlation(), noShareGroups(node, request)));
        } else if (node.version() < Wire.KEYS_SINCE && request.needsKeys()) {
          String message =
              "the node at %s cannot read by key: upgrade the cluster".formatted(address);
          received(
              new ReplyCodec.Received(
                  next.correlation(),
                  new Reply.KeyNotRead(KeyReadException.Kind.INVALID, message)));
        } else if (bytes <= frameBytesMax) {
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

  private Reply noTransactions(Reply.Welcome node) {
    return new Reply.TransactionRefused(
        TransactionError.UNSUPPORTED_VERSION,
        "the node at %s speaks version %d of the native protocol, and transactions need %d: upgrade the cluster"
            .formatted(address, node.version(), Wire.TRANSACTIONS_SINCE));
  }

  private Reply noShareGroups(Reply.Welcome node, Request request) {
    String message =
        "the node at %s speaks version %d of the native protocol, and share groups need %d: upgrade the cluster"
            .formatted(address, node.version(), Wire.SHARE_GROUPS_SINCE);
    return request instanceof Request.ShareHeartbeat
        ? new Reply.GroupRefused(GroupError.INVALID_REQUEST, message)
        : new Reply.ShareRefused(ShareError.UNSUPPORTED, message);
  }

  private static Reply tooLarge(Request request, String message) {
    return request instanceof Request.Produce
        ? new Reply.AppendRefused(Reply.Refusal.INVALID, "a batch needs a frame of " + message)
        : new Reply.Failed(false, "the request needs a frame of " + message);
  }

  // ---- ends

  /// Closes a dead or idle connection, pings a quiet one, and extends its session.
  ///
  /// @param idleNanos close it when nobody has used it for this long
  void checkTimeouts(long nowNanos, long idleNanos) {
    long silentNanos = nowNanos - lastReadNanos;
    boolean hasPending;
    synchronized (waiting) {
      if (!isOpen) {
        return;
      }
      hasPending = !waiting.isEmpty() || !retainers.isEmpty();
    }
    if (hasPending && silentNanos > settings.silenceTimeout().toNanos()) {
      end("no response for " + silentNanos / 1_000_000 + " ms");
    } else if (!hasPending && nowNanos - lastUsedNanos > idleNanos) {
      end("idle");
    } else if (silentNanos > settings.silenceTimeout().toNanos() / 3) {
      var unused = ask(new Request.Ping());
    }
    Long renewal = renewalNanos;
    if (renewal != null && nowNanos - renewal >= 0) {
      renewalNanos = null;
      ClientThreads.run(this::renew);
    }
  }

  void end(String cause) {
    end(cause, null);
  }

  private void end(ClientSecurityException cause) {
    end(String.valueOf(cause.getMessage()), cause);
  }

  private void end(String cause, @Nullable ClientSecurityException refused) {
    List<Waiting> left;
    List<Consumer<String>> retaining;
    synchronized (waiting) {
      if (endCause != null) {
        return;
      }
      endCause = cause;
      refusal = refused;
      left = new ArrayList<>(waiting.values());
      waiting.clear();
      retaining = List.copyOf(retainers);
    }
    try {
      channel.close();
    } catch (IOException e) {
      // It is gone either way.
    }
    // Wakes the writing thread.
    outgoing.add(new Outgoing(NO_CORRELATION, new Request.Cancel()));
    onEnd.run();
    left.forEach(this::fail);
    retaining.forEach(retainer -> retainer.accept(address + ": " + cause));
  }
}
