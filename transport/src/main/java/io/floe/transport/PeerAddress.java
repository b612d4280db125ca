package io.floe.transport;

import io.floe.model.NodeId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The advertised address of a peer, and the IP address that its host currently resolves to.
///
/// Aeron is given IP addresses only. It shares one socket among all publications whose address has
/// the same text, so a new publication for a name would inherit the previous IP address. A slow
/// lookup in its driver would also delay the publications of all other peers.
///
/// Thread-safety: the transport's thread, which never waits: each lookup has a thread of its own.
final class PeerAddress {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAddress.class);

  private static final long LOOKUP_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// Looks up a host name; may block.
  @FunctionalInterface
  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  private final NodeId node;
  private final DataAddress advertised;
  private final Resolver resolver;
  private final boolean isLiteral;
  private @Nullable InetAddress ip;
  private @Nullable Future<InetAddress> lookup;
  private long nextLookupNanos = System.nanoTime();
  private boolean isFailureLogged;

  PeerAddress(NodeId node, DataAddress advertised, Resolver resolver) {
    this.node = node;
    this.advertised = advertised;
    this.resolver = resolver;
    this.ip = literal(advertised.host());
    this.isLiteral = ip != null;
  }

  private static @Nullable InetAddress literal(String host) {
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException name) {
      return null;
    }
  }

  DataAddress advertised() {
    return advertised;
  }

  /// Null until a lookup has succeeded. A failed lookup keeps the previous address, so that peers
  /// can reconnect while DNS is down.
  @Nullable InetAddress ip() {
    return ip;
  }

  /// Starts a lookup if one is due, or takes the result of one that has finished.
  ///
  /// @return whether [#ip] has changed
  boolean refresh(long nowNanos) {
    Future<InetAddress> running = lookup;
    if (running == null) {
      if (!isLiteral && nowNanos - nextLookupNanos >= 0) {
        FutureTask<InetAddress> task = new FutureTask<>(() -> resolver.resolve(advertised.host()));
        Thread.ofPlatform().daemon().name("floe-transport-lookup").start(task);
        lookup = task;
      }
      return false;
    }
    if (!running.isDone()) {
      return false;
    }
    lookup = null;
    nextLookupNanos = nowNanos + LOOKUP_INTERVAL_NANOS;
    if (running.state() != Future.State.SUCCESS) {
      logFailure(running.exceptionNow());
      return false;
    }
    isFailureLogged = false;
    InetAddress previous = ip;
    InetAddress found = running.resultNow();
    ip = found;
    if (previous != null && !previous.equals(found)) {
      LOG.atInfo()
          .addKeyValue("peer", node)
          .log(
              "{} now resolves to {} instead of {}",
              advertised.host(),
              found.getHostAddress(),
              previous.getHostAddress());
    }
    return !found.equals(previous);
  }

  /// Drops a lookup in progress, whose result would be out of date when it is next needed.
  void abandonLookup() {
    lookup = null;
  }

  private void logFailure(Throwable cause) {
    if (!isFailureLogged) {
      isFailureLogged = true;
      LOG.atWarn()
          .addKeyValue("peer", node)
          .addKeyValue("address", advertised)
          .addKeyValue("cause", cause.getMessage())
          .log("The peer's host name does not resolve; retrying");
    }
  }
}
