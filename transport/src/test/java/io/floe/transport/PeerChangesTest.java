package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Peers that move, restart, or have other settings than this node.
class PeerChangesTest {
  private static Station start(TransportSettings.Builder settings, PeerAddress.Resolver resolver)
      throws TransportException {
    return new Station(settings.build(), DriverSpace.ofSystem(), resolver);
  }

  @Test
  void followsANameThatIsUnknownAtFirstAndThenChangesItsAddress() throws Exception {
    AtomicReference<@Nullable String> record = new AtomicReference<>();
    AtomicInteger failedLookups = new AtomicInteger();
    PeerAddress.Resolver dns =
        host -> {
          String ip = record.get();
          if (ip == null) {
            failedLookups.incrementAndGet();
            throw new UnknownHostException(host);
          }
          return InetAddress.ofLiteral(ip);
        };
    try (Station a = start(Station.settings(1, 1), dns)) {
      int port;
      try (Station b = Station.start(2, 1, new DataAddress("127.0.0.2", 0))) {
        port = b.transport.address().port();
        a.transport.peer(b.node, new DataAddress("node-2.test", port));
        b.knows(a);
        Station.await("a failed lookup", () -> failedLookups.get() > 0);
        record.set("127.0.0.2");
        a.awaitSession(b);
        a.transport.registered(b.node, new ProcessIncarnation(1));
      }
      try (Station moved = Station.start(2, 2, new DataAddress("127.0.0.3", port))) {
        moved.knows(a);
        record.set("127.0.0.3");
        a.transport.registered(moved.node, new ProcessIncarnation(2));

        moved.awaitSession(a);
        a.send(moved, StreamKind.DATA, new byte[] {7});
        assertThat(moved.awaitMessage().bytes()).containsExactly(7);
      }
    }
  }

  @Test
  void aLookupThatHangsDoesNotDelayOtherPeers() throws Exception {
    CompletableFuture<InetAddress> answer = new CompletableFuture<>();
    CompletableFuture<String> asked = new CompletableFuture<>();
    PeerAddress.Resolver dns =
        host -> {
          asked.complete(host);
          return answer.join();
        };
    try (Station a = start(Station.settings(1, 1), dns);
        Station b = Station.start(2)) {
      a.transport.peer(new NodeId(3), new DataAddress("slow.test", 1));
      Station.await("the lookup", asked::isDone);

      Station.connect(a, b);
      a.send(b, StreamKind.DATA, new byte[] {7});
      assertThat(b.awaitMessage().bytes()).containsExactly(7);
    } finally {
      answer.cancel(false);
    }
  }

  @Test
  void replacesItsPublicationsWhenAnotherProcessOfThePeerRegisters(@TempDir Path directory)
      throws Exception {
    try (Station a = Station.start(Station.settings(1, 1).directory(directory).build());
        Station b = Station.start(2, 5, settings -> settings)) {
      Station.connect(a, b);
      File logs = find(directory, "publications").toFile();
      List<String> before = List.of(logs.list());
      assertThat(before).hasSize(Lane.COUNT);
      // The process that has the session may be announced late.
      a.transport.registered(b.node, new ProcessIncarnation(4));
      a.transport.registered(b.node, new ProcessIncarnation(5));
      a.transport.registered(b.node, new ProcessIncarnation(6));

      Station.await("the loss", () -> a.events.size() > 1);
      assertThat(a.events.get(1)).isEqualTo("lost 2: the peer registered process 6");
      Station.await(
          "new publications",
          () ->
              Stream.of(logs.list()).filter(name -> !before.contains(name)).count() == Lane.COUNT);
    }
  }

  /// A missing directory fails the receiver's log buffers as a full one does.
  @Test
  @Tag("full")
  void connectsOnceTheReceiverCanAllocateLogBuffersAgain(@TempDir Path directory) throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(Station.settings(2, 1).directory(directory).build())) {
      Path images = find(directory, "images");
      Files.delete(images);
      b.knows(a);
      a.knows(b);
      Station.await("the failure", () -> hasLoggedAnError(images.resolveSibling("cnc.dat")));
      Files.createDirectory(images);

      Station.await("a session", Duration.ofSeconds(60), () -> a.sessions.containsKey(b.node));
    }
  }

  private static boolean hasLoggedAnError(Path cncFile) {
    try {
      return Files.readString(cncFile, StandardCharsets.ISO_8859_1).contains("/images/");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path find(Path directory, String name) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.endsWith(name)).findAny().orElseThrow();
    }
  }

  @Test
  void nodesWithTheSmallestAndTheLargestSizesExchangeLargeMessages() throws Exception {
    TransportSettings small =
        Station.settings(1, 1)
            .loopbackMtuBytes(TransportSettings.MTU_BYTES_MIN)
            .termBytes(TransportSettings.TERM_BYTES_MIN)
            .acksTermBytes(TransportSettings.TERM_BYTES_MIN)
            .receiveWindowBytes(TransportSettings.RECEIVE_WINDOW_BYTES_MIN)
            .build();
    TransportSettings large =
        Station.settings(2, 1)
            .mtuBytes(TransportSettings.MTU_BYTES_MAX)
            .loopbackMtuBytes(TransportSettings.MTU_BYTES_MAX)
            .termBytes(8 << 20)
            .acksTermBytes(2 << 20)
            .receiveWindowBytes(TransportSettings.RECEIVE_WINDOW_BYTES_MAX)
            .build();
    byte[] message = new byte[1_200_000];
    new Random(1).nextBytes(message);
    try (Station a = Station.start(small);
        Station b = Station.start(large)) {
      Station.connect(a, b);
      for (StreamKind stream : StreamKind.values()) {
        a.send(b, stream, message);
        b.send(a, stream, message);
        assertThat(b.awaitMessage().bytes()).isEqualTo(message);
        assertThat(a.awaitMessage().bytes()).isEqualTo(message);
      }
      assertThat(a.events).hasSize(1);
    }
  }
}
