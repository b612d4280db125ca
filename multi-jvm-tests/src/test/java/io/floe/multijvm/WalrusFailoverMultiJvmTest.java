package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Walrus clients of three nodes, and a SIGKILL for the node that writes their topic: what was
/// answered by `OK` is handed out, in order, and again only where an answer was lost.
@Tag("full")
final class WalrusFailoverMultiJvmTest {
  private static final String TOPIC = "logs";
  private static final Pattern LEADER = Pattern.compile("\"leader_node\":(\\d+)");
  private static final int KILLS = 2;

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path temporary;

  private final List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
  private Cluster cluster = new Cluster(nodes, Path.of("."), 0);

  @AfterEach
  void closeClients() {
    cluster.close();
  }

  /// Goes on at the next node when a connection breaks or its node cannot carry a command out.
  private static final class Client implements AutoCloseable {
    private final List<Integer> ports;
    private int next;
    private @Nullable Socket socket;

    /// Commands of which nobody knows whether they were carried out.
    private int unanswered;

    Client(List<Integer> ports, int first) {
      this.ports = ports;
      this.next = first;
    }

    int unanswered() {
      return unanswered;
    }

    /// Asks until there is an answer that is no error.
    String ask(String command) throws InterruptedException {
      long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
      while (true) {
        String problem;
        try {
          String reply = exchange(command);
          if (!reply.startsWith("ERR")) {
            return reply;
          }
          problem = reply;
        } catch (IOException e) {
          problem = e.toString();
        }
        close();
        unanswered++;
        assertThat(System.nanoTime()).as("%s: %s", command, problem).isLessThan(end);
        Thread.sleep(20);
      }
    }

    private String exchange(String command) throws IOException {
      Socket open = socket;
      if (open == null) {
        next = (next + 1) % ports.size();
        open = new Socket(InetAddress.getLoopbackAddress(), ports.get(next));
        open.setTcpNoDelay(true);
        open.setSoTimeout(60_000);
        socket = open;
      }
      byte[] text = command.getBytes(StandardCharsets.UTF_8);
      ByteBuffer frame = ByteBuffer.allocate(4 + text.length).order(ByteOrder.LITTLE_ENDIAN);
      open.getOutputStream().write(frame.putInt(text.length).put(text).array());
      DataInputStream in = new DataInputStream(open.getInputStream());
      byte[] reply = new byte[Integer.reverseBytes(in.readInt())];
      in.readFully(reply);
      return new String(reply, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
      Socket open = socket;
      socket = null;
      if (open != null) {
        try {
          open.close();
        } catch (IOException e) {
          // It is given up in any case.
        }
      }
    }
  }

  /// Puts numbers, one after the other.
  private final class Writer extends Thread {
    final AtomicInteger acknowledged = new AtomicInteger();
    final AtomicBoolean isStopped = new AtomicBoolean();
    final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    final Client client = new Client(ports, 0);

    @Override
    public void run() {
      try (client) {
        while (!isStopped.get()) {
          assertThat(client.ask("PUT " + TOPIC + " " + acknowledged.get())).isEqualTo("OK");
          acknowledged.incrementAndGet();
          // Each GET waits for the receipt of the one before: the reader would never catch up.
          Thread.sleep(20);
        }
      } catch (InterruptedException | RuntimeException | AssertionError e) {
        failure.set(e);
      }
    }

    void awaitMore(int count) throws InterruptedException {
      int wanted = acknowledged.get() + count;
      while (acknowledged.get() < wanted) {
        assertThat(failure.get()).isNull();
        Thread.sleep(10);
      }
    }
  }

  @Test
  void nothingIsSkippedWhenTheNodeThatWritesIsKilled() throws Exception {
    cluster =
        new Cluster(
            nodes, temporary, 3, id -> List.of("--walrus", "127.0.0.1:" + ports.get(id - 1)));
    cluster.form(3);
    Writer writer = new Writer();
    List<Integer> read = new ArrayList<>();
    try (Client reader = new Client(ports, 1)) {
      assertThat(reader.ask("REGISTER " + TOPIC)).isEqualTo("OK");
      writer.start();
      for (int kill = 0; kill < KILLS; kill++) {
        writer.awaitMore(50);
        readTo(reader, writer.acknowledged.get() - 10, read);
        Matcher leader = LEADER.matcher(reader.ask("STATE " + TOPIC));
        assertThat(leader.find()).isTrue();
        int killed = Integer.parseInt(leader.group(1));
        cluster.kill(killed);
        writer.awaitMore(50);
        readTo(reader, writer.acknowledged.get() - 10, read);
        cluster.launch(killed).awaitReady(Nodes.READY_LIMIT);
      }
      writer.isStopped.set(true);
      writer.join(Duration.ofSeconds(70).toMillis());
      assertThat(writer.failure.get()).isNull();
      assertThat(writer.isAlive()).isFalse();
      readTo(reader, writer.acknowledged.get(), read);
      for (int i = 0; i < ports.size(); i++) {
        try (Client other = new Client(ports, i)) {
          assertThat(other.ask("GET " + TOPIC)).isEqualTo("EMPTY");
        }
      }
      List<Integer> first = read.stream().distinct().toList();
      assertThat(first).as("in order").isSorted().hasSize(writer.acknowledged.get());
      int again = read.size() - first.size();
      int lostAnswers = writer.client.unanswered() + reader.unanswered();
      assertThat(again).isLessThanOrEqualTo(lostAnswers);
      System.out.printf(
          "RESULT writer of a Walrus topic killed %d times: %d records, %d handed out again, %d"
              + " answers lost%n",
          KILLS, first.size(), again, lostAnswers);
    }
  }

  /// Reads until so many different numbers came.
  private static void readTo(Client reader, int count, List<Integer> read) throws Exception {
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    int seen = (int) read.stream().distinct().count();
    while (seen < count) {
      String reply = reader.ask("GET " + TOPIC);
      if (reply.startsWith("OK ")) {
        int number = Integer.parseInt(reply.substring(3));
        seen += read.contains(number) ? 0 : 1;
        read.add(number);
      } else {
        assertThat(reply).isEqualTo("EMPTY");
        assertThat(System.nanoTime()).as("%d of %d", seen, count).isLessThan(end);
        Thread.sleep(5);
      }
    }
  }
}
