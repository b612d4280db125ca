package io.floe.transport;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Two processes on this machine: how many bytes a second go from one to the other, how long a
/// message of 1 KiB takes there and back, and what both cost when nothing goes on.
///
/// Usage: `TransportBenchmark MODES MTUS SIZES [SECONDS [IDLE_MICROS [WINDOW_KIB]]]`, lists with
/// commas; for example `NONE,AES_GCM 1408,8192 1024,262144 3`.
final class TransportBenchmark implements TransportListener {
  private static final NodeId DRIVER = new NodeId(1);
  private static final NodeId SINK = new NodeId(2);

  private final Semaphore replies = new Semaphore(0);
  private final Semaphore isUp = new Semaphore(0);
  private final AtomicLong bytes = new AtomicLong();
  private final boolean isSink;
  private volatile @Nullable Transport transport;

  private TransportBenchmark(boolean isSink) {
    this.isSink = isSink;
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments[0].equals("sink")) {
      sink(arguments);
      return;
    }
    int seconds = arguments.length > 3 ? Integer.parseInt(arguments[3]) : 3;
    String idleMicros = arguments.length > 4 ? arguments[4] : "1000";
    String windowKib = arguments.length > 5 ? arguments[5] : "2048";
    System.out.printf(
        "%-12s %6s %8s %9s %10s %9s %6s %6s %7s%n",
        "mode", "mtu", "bytes", "MiB/s", "messages/s", "cpu s/GiB", "NAKs", "idle%", "RTT us");
    for (String mode : arguments[0].split(",", -1)) {
      for (String mtu : arguments[1].split(",", -1)) {
        new TransportBenchmark(false)
            .run(mode, mtu, arguments[2].split(",", -1), seconds, idleMicros, windowKib);
      }
    }
  }

  private static TransportSettings settings(
      NodeId node, String mode, String mtu, String idleMicros, String windowKib) {
    ByteBuffer key = ByteBuffer.allocate(32);
    Authentication authentication =
        switch (Authentication.Mode.valueOf(mode)) {
          case NONE -> Authentication.none();
          case HMAC_SHA256 -> Authentication.hmacSha256(key);
          case AES_GCM -> Authentication.aesGcm(key);
        };
    return TransportSettings.builder(
            node, "benchmark", new ProcessIncarnation(1), new DataAddress("127.0.0.1", 0))
        .authentication(authentication)
        .loopbackMtuBytes(Integer.parseInt(mtu))
        .idlePauseMax(Duration.ofNanos(1_000L * Long.parseLong(idleMicros)))
        .receiveWindowBytes(Integer.parseInt(windowKib) << 10)
        .peerTimeout(Duration.ofSeconds(10))
        .build();
  }

  private static void sink(String[] arguments) throws Exception {
    TransportBenchmark listener = new TransportBenchmark(true);
    try (Transport transport =
        Transport.start(
            settings(SINK, arguments[1], arguments[2], arguments[3], arguments[4]), listener)) {
      listener.transport = transport;
      transport.peer(DRIVER, DataAddress.parse(arguments[5]));
      System.out.println("READY " + transport.address());
      while (System.in.read() >= 0) {
        System.out.println(listener.bytes.get());
      }
    }
  }

  private void run(
      String mode, String mtu, String[] sizes, int seconds, String idleMicros, String windowKib)
      throws Exception {
    try (Transport by = Transport.start(settings(DRIVER, mode, mtu, idleMicros, windowKib), this)) {
      transport = by;
      Process process = startSink(mode, mtu, idleMicros, windowKib, by.address());
      try (BufferedReader out =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
        String ready = out.readLine();
        by.peer(SINK, DataAddress.parse(ready.substring("READY ".length())));
        isUp.acquire();
        roundTrips(by, 2_000);
        throughput(by, 32 << 10, 2);
        Histogram times = roundTrips(by, 5_000);
        double idle = idlePercent(process);
        for (String size : sizes) {
          int length = Integer.parseInt(size);
          long naks = by.statistics().naksReceived();
          long cpu = cpuNanos(process);
          double perSecond = throughput(by, length, seconds);
          double cpuSeconds = (cpuNanos(process) - cpu) / 1e9;
          System.out.printf(
              Locale.ROOT,
              "%-12s %6s %8d %9.1f %10.0f %9.2f %6d %6.1f %7s%n",
              mode,
              mtu,
              length,
              perSecond * length / (1 << 20),
              perSecond,
              cpuSeconds / (perSecond * length * seconds / (1 << 30)),
              by.statistics().naksReceived() - naks,
              idle,
              times.getValueAtPercentile(50) / 1_000
                  + "/"
                  + times.getValueAtPercentile(99) / 1_000);
        }
      } finally {
        process.destroy();
        process.waitFor();
      }
    }
  }

  private static Process startSink(
      String mode, String mtu, String idleMicros, String windowKib, DataAddress driver)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.add("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("-Xmx512m");
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(TransportBenchmark.class.getName());
    command.addAll(List.of("sink", mode, mtu, idleMicros, windowKib, driver.toString()));
    return new ProcessBuilder(command)
        .directory(Path.of(".").toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /// Messages a second.
  private double throughput(Transport by, int length, int seconds) throws InterruptedException {
    ByteBuffer header = ByteBuffer.allocate(64);
    ByteBuffer body = ByteBuffer.allocateDirect(length - 64);
    Semaphore writable = new Semaphore(0);
    long start = System.nanoTime();
    long end = start + TimeUnit.SECONDS.toNanos(seconds);
    long count = 0;
    long now;
    do {
      Offer offer = by.offer(SINK, StreamKind.DATA, header, body);
      if (offer == Offer.SENT) {
        count++;
      } else if (offer == Offer.BACK_PRESSURED) {
        by.whenWritable(SINK, StreamKind.DATA, writable::release);
        writable.acquire();
      } else {
        throw new IllegalStateException("the offer was answered " + offer);
      }
      now = System.nanoTime();
    } while (now - end < 0);
    return count / ((now - start) / 1e9);
  }

  private Histogram roundTrips(Transport by, int count) throws InterruptedException {
    Histogram times = new Histogram(3);
    ByteBuffer message = ByteBuffer.allocate(1 << 10);
    for (int i = 0; i < count; i++) {
      long start = System.nanoTime();
      if (by.offer(SINK, StreamKind.ACKS, message) != Offer.SENT) {
        throw new IllegalStateException("the lane is full");
      }
      replies.acquire();
      times.recordValue(System.nanoTime() - start);
    }
    return times;
  }

  /// Of one processor, both processes together.
  private static double idlePercent(Process sink) throws InterruptedException {
    long cpu = cpuNanos(sink);
    long start = System.nanoTime();
    Thread.sleep(3_000);
    return 100.0 * (cpuNanos(sink) - cpu) / (System.nanoTime() - start);
  }

  private static long cpuNanos(Process sink) {
    return sink.info().totalCpuDuration().orElse(Duration.ZERO).toNanos()
        + ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  @Override
  public void onMessage(NodeId peer, StreamKind stream, Received message) {
    bytes.addAndGet(message.bytes().remaining());
    Transport by = transport;
    if (stream == StreamKind.ACKS) {
      if (isSink && by != null) {
        by.offer(peer, stream, message.bytes());
      } else {
        replies.release();
      }
    }
    message.release();
  }

  @Override
  public void onSession(NodeId peer, long sessionNumber, ProcessIncarnation incarnation) {
    isUp.release();
  }

  @Override
  public void onSessionLost(NodeId peer, long sessionNumber, String cause) {
    System.err.println("session lost: " + cause);
  }
}
