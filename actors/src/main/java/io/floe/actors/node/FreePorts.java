package io.floe.actors.node;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// TCP ports of the loopback interface for nodes that must know each other's addresses before they
/// start, and find them free again after a kill: seeds in demos and tests.
///
/// A port that the kernel chose (port 0) does not do: once closed, it may go to the next connection
/// of any program. These lie below the kernel's range, and the UDP port of the same number stays
/// bound until this process ends, which keeps other users of this class off them.
///
/// Thread-safety: any thread.
public final class FreePorts {
  private static final int FIRST = 10_000;

  /// Where Linux begins to give ports away, by default.
  private static final int END = 32_768;

  private static final int TRIES = 1_000;
  private static final Queue<DatagramSocket> CLAIMS = new ConcurrentLinkedQueue<>();

  private FreePorts() {}

  /// A port that nothing listens on, and that no earlier call of a running process got.
  ///
  /// Errors: `IllegalStateException` when none is found.
  public static int next() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    IOException last = null;
    for (int i = 0; i < TRIES; i++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      try {
        // The claim comes first: probing a port that another process has claimed could make that
        // process's node fail to listen on it.
        CLAIMS.add(new DatagramSocket(port, loopback));
        new ServerSocket(port, 1, loopback).close();
        return port;
      } catch (IOException taken) {
        last = taken;
      }
    }
    throw new IllegalStateException(
        "no free port from " + FIRST + " to " + END + ": " + last, last);
  }

  /// So many addresses on 127.0.0.1, each with a port of [#next].
  public static List<HostPort> addresses(int count) {
    return Stream.generate(() -> new HostPort("127.0.0.1", next())).limit(count).toList();
  }
}
