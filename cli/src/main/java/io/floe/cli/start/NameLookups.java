package io.floe.cli.start;

import io.floe.actors.node.HostPort;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How `floe start` uses DNS where IP addresses change, as in Kubernetes. None of it applies to an
/// application that embeds a node, which owns its JVM's settings.
final class NameLookups {
  private static final Logger LOG = LoggerFactory.getLogger(NameLookups.class);

  private static final String CACHE_SECONDS = "1";

  /// The value in the JDK's own `java.security`.
  private static final String JDK_NEGATIVE_CACHE_SECONDS = "10";

  private static final Duration PAUSE = Duration.ofMillis(500);

  private NameLookups() {}

  /// Lowers the JVM's cache of names from 30 s, and of unknown names from 10 s, unless the user has
  /// set them. The JVM reads both at its first lookup.
  static void shortenCache() {
    if (Security.getProperty("networkaddress.cache.ttl") == null) {
      Security.setProperty(
          "networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", CACHE_SECONDS));
    }
    if (JDK_NEGATIVE_CACHE_SECONDS.equals(
        Security.getProperty("networkaddress.cache.negative.ttl"))) {
      Security.setProperty(
          "networkaddress.cache.negative.ttl",
          System.getProperty("sun.net.inetaddr.negative.ttl", CACHE_SECONDS));
    }
  }

  /// Waits until the names that a member of a cluster binds resolve to this machine, for at most
  /// `floe.node.start-timeout`. The start then reports what is still wrong. A node without seeds
  /// does not wait, because its name is more likely misspelt than late.
  static void awaitOwnNames(ServerSettings settings) throws InterruptedException {
    if (settings.seeds().isEmpty()) {
      return;
    }
    Duration limit = settings.config().getDuration("floe.node.start-timeout");
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    for (HostPort bind : List.of(settings.cluster(), settings.data())) {
      String problem = problem(bind.host());
      if (problem != null && System.nanoTime() - deadlineNanos < 0) {
        LOG.warn("{} {}; waiting up to {} s for DNS", bind.host(), problem, limit.toSeconds());
      }
      while (problem != null && System.nanoTime() - deadlineNanos < 0) {
        Thread.sleep(PAUSE);
        problem = problem(bind.host());
      }
    }
  }

  /// Why a host cannot be bound yet; null if it can, or if it is no name, so that waiting is
  /// futile.
  private static @Nullable String problem(String host) {
    if (host.contains(":") || host.matches("[0-9.]+")) {
      return null;
    }
    InetAddress address;
    try {
      address = InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      return "is unknown";
    }
    try {
      new DatagramSocket(new InetSocketAddress(address, 0)).close();
      return null;
    } catch (IOException e) {
      return "resolves to "
          + address.getHostAddress()
          + ", which is not an address of this machine";
    }
  }
}
