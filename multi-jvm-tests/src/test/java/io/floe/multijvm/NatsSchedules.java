package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/// A nats-server from the `PATH` with one stream of schedules, for [ScheduleMeasurement]. It syncs
/// each write, and is spoken to in its text protocol.
final class NatsSchedules implements ScheduleMeasurement.Contender {
  private static final int IN_FLIGHT_MAX = 4_096;

  private final Process server;
  private final Socket socket;
  private final OutputStream out;
  private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);
  private final LongConsumer onDelivery;
  private final AtomicReference<String> failure = new AtomicReference<>();
  private long count;

  NatsSchedules(Path directory, LongConsumer onDelivery) throws Exception {
    this.onDelivery = onDelivery;
    int port = FreePorts.next();
    Path config =
        Files.writeString(
            directory.resolve("nats.conf"),
            "listen: 127.0.0.1:%d\njetstream { store_dir: \"%s\", sync_interval: always }\n"
                .formatted(port, directory.resolve("nats")));
    server =
        new ProcessBuilder("nats-server", "-c", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("nats.log").toFile())
            .start();
    Eventually.eventually(
        () -> assertThat(directory.resolve("nats.log")).content().contains("Server is ready"));
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    out = new BufferedOutputStream(socket.getOutputStream());
    Thread.ofPlatform().daemon().start(this::read);
    write("CONNECT {\"headers\":true,\"verbose\":false}\r\nSUB reply 1\r\nSUB out 2\r\n");
    request(
        "$JS.API.STREAM.CREATE.s",
        "{\"name\":\"s\",\"subjects\":[\"later.*\",\"jobs\"],\"allow_msg_schedules\":true}");
    request(
        "$JS.API.CONSUMER.CREATE.s",
        "{\"stream_name\":\"s\",\"config\":{\"filter_subject\":\"jobs\",\"deliver_subject\":\"out\",\"ack_policy\":\"none\",\"mem_storage\":true}}");
  }

  private void request(String subject, String body) throws Exception {
    inFlight.acquire();
    write("PUB %s reply %d\r\n%s\r\n".formatted(subject, body.length(), body));
    flush();
  }

  private synchronized void write(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  @Override
  public void schedule(long dueMillis, String value) throws Exception {
    String headers =
        "NATS/1.0\r\nNats-Schedule: @at "
            + Instant.ofEpochMilli(dueMillis)
            + "\r\nNats-Schedule-Target: jobs\r\n\r\n";
    inFlight.acquire();
    write(
        "HPUB later."
            + count++
            + " reply "
            + headers.length()
            + " "
            + (headers.length() + value.length())
            + "\r\n"
            + headers
            + value
            + "\r\n");
  }

  @Override
  public void flush() throws InterruptedException {
    inFlight.acquire(IN_FLIGHT_MAX);
    inFlight.release(IN_FLIGHT_MAX);
    assertThat(failure.get()).isNull();
  }

  private void read() {
    try (var in =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split(" ", -1);
        if (line.equals("PING")) {
          write("PONG\r\n");
        }
        if (!words[0].endsWith("MSG")) {
          continue;
        }
        char[] body = new char[Integer.parseInt(words[words.length - 1]) + 2];
        for (int at = 0; at < body.length; ) {
          at += Math.max(1, in.read(body, at, body.length - at));
        }
        String text =
            new String(body)
                .substring(words[0].equals("HMSG") ? Integer.parseInt(words[words.length - 2]) : 0);
        if (words[2].equals("2")) {
          onDelivery.accept(ScheduleMeasurement.dueOf(text));
        } else {
          if (text.contains("\"error\"")) {
            failure.set(text);
          }
          inFlight.release();
        }
      }
    } catch (IOException e) {
      failure.set(e.toString());
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
    server.destroyForcibly();
  }
}
