package io.floe.multijvm.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.QueueCheck;
import io.floe.multijvm.check.QueueCheck.Delivery;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import io.floe.multijvm.net.RunRegistry;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.jspecify.annotations.Nullable;

/// A member of the share group of a [QueueWorkload]. Its consumer runs in a process of its own, a
/// [ShareConsumerMain], so that SIGKILL can end it without ending the history.
///
/// Now and then it crashes with records in hand and starts again, or stalls until it has lost their
/// locks and then acknowledges them anyway.
///
/// Thread-safety: one thread starts and ends it.
final class QueueWorker {

  /// 128 + SIGKILL.
  private static final int KILLED = 137;

  private static final Duration STALL = QueueWorkload.LOCK.plusSeconds(2);
  private static final int INCIDENT_MILLIS_MAX = 60_000;

  /// So that the first worker that stalls has a working peer to lose its records to. The time
  /// counts from the first records, because a slow start would make all first incidents due at
  /// once.
  private static final int FIRST_INCIDENTS_APART_MILLIS = 4_000;

  private static final Pattern LIBRARIES =
      Pattern.compile("/(kafka-clients|lz4-java|slf4j-api|logback)-[^/]*$");

  /// What the workers of a run share.
  ///
  /// @param directory for their settings and logs
  /// @param holders the worker that last got each record
  /// @param crashes kills of a process that held records
  /// @param takeovers stalls in which another worker got a record
  record Shared(
      Endpoint bootstrap,
      History history,
      Path directory,
      Map<Place, String> holders,
      AtomicLong accepted,
      AtomicLong crashes,
      AtomicLong takeovers) {

    Shared(Endpoint bootstrap, History history, Path directory) {
      this(
          bootstrap,
          history,
          directory,
          new ConcurrentHashMap<>(),
          new AtomicLong(),
          new AtomicLong(),
          new AtomicLong());
    }
  }

  record Place(int partition, long offset) {

    String partitionName() {
      return QueueWorkload.PARTITIONS.get(partition).toString();
    }
  }

  private record Sent(long operation, AcknowledgeType type) {}

  private final String name;
  private final Shared shared;
  private final History history;
  private final boolean commitsEachBatch;
  private final Path settings;
  private final Class<?> consumerMain;
  private final Random random;
  private final Thread thread;
  private final List<Finding> findings = new CopyOnWriteArrayList<>();
  private volatile @Nullable Process process;
  private volatile boolean isCalm;
  private volatile boolean isStopped;
  private boolean crashesNext;

  /// How long it works before its next incident.
  private long calmMillis;

  /// When that time began; null before its first records.
  private @Nullable Long calmSinceNanos;

  /// Starts to work. The number selects how it acquires and acknowledges records.
  QueueWorker(int number, Shared shared, long seed) throws IOException {
    this(number, shared, seed, ShareConsumerMain.class);
  }

  /// @param consumerMain takes the commands of [ShareConsumerMain]
  QueueWorker(int number, Shared shared, long seed, Class<?> consumerMain) throws IOException {
    this.shared = shared;
    this.consumerMain = consumerMain;
    name = "worker-" + number;
    history = shared.history();
    commitsEachBatch = number % 2 == 0;
    crashesNext = number / 2 % 2 == 0;
    random = new Random(seed);
    calmMillis = FIRST_INCIDENTS_APART_MILLIS * (number - 1L);
    settings = writeSettings(number % 3 == 0 ? "record_limit" : "batch_optimized");
    thread = Thread.ofPlatform().daemon().name(name).start(this::run);
  }

  private Path writeSettings(String acquireMode) throws IOException {
    Map<String, Object> all = shared.bootstrap().settingsForFaults();
    all.put(ConsumerConfig.CLIENT_ID_CONFIG, name);
    all.put(ConsumerConfig.GROUP_ID_CONFIG, QueueWorkload.GROUP);
    all.put(ConsumerConfig.SHARE_ACKNOWLEDGEMENT_MODE_CONFIG, "explicit");
    all.put(ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG, acquireMode);
    all.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 10);
    all.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, 4_000);
    all.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 5_000);
    all.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
    all.put(ConsumerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    Properties properties = new Properties();
    all.forEach((key, value) -> properties.setProperty(key, value.toString()));
    Path file = shared.directory().resolve(name + ".properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      properties.store(out, null);
    }
    return file;
  }

  /// Ends the crashes and stalls.
  void calm() {
    isCalm = true;
  }

  void stop() {
    isStopped = true;
  }

  List<Finding> awaitEnd(Duration limit) throws InterruptedException {
    Process last = process;
    if (!thread.join(limit) && last != null) {
      findings.add(new Finding("stuck", name, "its consumer did not close in " + limit));
      last.destroyForcibly();
      thread.join();
    }
    return List.copyOf(findings);
  }

  private void run() {
    for (int instance = 0; !isStopped; instance++) {
      try {
        new Instance(name + "." + instance).run();
      } catch (IOException | InterruptedException | RuntimeException e) {
        findings.add(new Finding("worker failed", name, e + "; see " + log()));
        return;
      }
    }
  }

  /// Only what the consumer needs: with the whole class path, restarts starve the nodes of CPU.
  private String classPath() {
    URL location = consumerMain.getProtectionDomain().getCodeSource().getLocation();
    Path own = Path.of(URI.create(location.toString()));
    return own
        + File.pathSeparator
        + Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> LIBRARIES.matcher(entry).find())
            .collect(Collectors.joining(File.pathSeparator));
  }

  private Path log() {
    return shared.directory().resolve(name + ".log");
  }

  /// One in a hundred records is rejected, one always fails, and five fail twice.
  private static AcknowledgeType fate(Delivery delivery) {
    if (delivery.id().equals(UniqueJobs.FAILING)) {
      return AcknowledgeType.RELEASE;
    }
    return switch (new SplittableRandom(delivery.id().hashCode()).nextInt(100)) {
      case 0 -> AcknowledgeType.REJECT;
      case 1 -> AcknowledgeType.RELEASE;
      case 2, 3, 4, 5, 6 -> delivery.count() > 2 ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE;
      default -> AcknowledgeType.ACCEPT;
    };
  }

  /// One process, from its start to its end.
  private final class Instance {

    private final String id;
    private final Process consumer;
    private final BufferedReader output;
    private final BufferedWriter input;
    private final Map<Place, Delivery> held = new LinkedHashMap<>();
    private final Map<Place, Sent> sent = new HashMap<>();

    /// Records with two open acknowledgements, whose outcomes cannot be told apart.
    private final Set<Place> ambiguous = new HashSet<>();

    private boolean isFirstHolderOfStallingJob;

    /// Whether one poll returned a record twice, because its lock expired before that poll. The
    /// consumer of Kafka 4.4.0 applies every acknowledgement to the first copy, and then refuses to
    /// poll because of the second.
    private boolean holdsDuplicate;

    Instance(String id) throws IOException {
      this.id = id;
      consumer =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx128m",
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "--enable-native-access=ALL-UNNAMED",
                  "-cp",
                  classPath(),
                  consumerMain.getName(),
                  settings.toString())
              .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
              .start();
      process = consumer;
      RunRegistry.current().started(consumer.pid());
      output = consumer.inputReader(US_ASCII);
      input = consumer.outputWriter(US_ASCII);
    }

    /// Returns after a crash, or when the worker is stopped.
    void run() throws IOException, InterruptedException {
      try {
        while (!isStopped) {
          call(ShareConsumerMain.POLL);
          if (held.isEmpty()) {
            continue;
          }
          if (isFirstHolderOfStallingJob) {
            stall();
          } else if (isIncidentDue()) {
            crashesNext = !crashesNext;
            if (!crashesNext) {
              crash(random.nextBoolean());
              return;
            }
            stall();
          }
          if (holdsDuplicate) {
            crash(false);
            return;
          }
          Thread.sleep(random.nextInt(20));
          acknowledge();
          if (commitsEachBatch) {
            call(ShareConsumerMain.COMMIT);
          }
        }
        call(ShareConsumerMain.COMMIT);
        input.close();
        if (consumer.waitFor() != 0) {
          throw new IOException("its consumer ended with exit code " + consumer.exitValue());
        }
      } finally {
        consumer.destroyForcibly();
        sent.values().forEach(open -> history.info(open.operation(), "the process ended"));
      }
    }

    private boolean isIncidentDue() {
      long nowNanos = System.nanoTime();
      if (calmSinceNanos == null) {
        calmSinceNanos = nowNanos;
      }
      if (isCalm || nowNanos - calmSinceNanos < TimeUnit.MILLISECONDS.toNanos(calmMillis)) {
        return false;
      }
      calmSinceNanos = nowNanos;
      calmMillis = STALL.toMillis() + random.nextInt(INCIDENT_MILLIS_MAX);
      return true;
    }

    /// Dies before it acknowledges, or while the acknowledgements are on their way.
    private void crash(boolean acknowledges) throws IOException, InterruptedException {
      long operation = history.invoke(id, 0, "crash", "", "");
      if (acknowledges) {
        acknowledge();
        send(ShareConsumerMain.COMMIT);
        Thread.sleep(random.nextInt(5));
      }
      int exitCode = consumer.destroyForcibly().waitFor();
      if (exitCode != KILLED) {
        throw new IOException("its consumer ended with exit code " + exitCode);
      }
      history.ok(operation, "");
      shared.crashes().incrementAndGet();
    }

    /// The consumer's heartbeats and connections go on meanwhile.
    private void stall() throws InterruptedException {
      long operation = history.invoke(id, 0, "stall", "", "");
      Thread.sleep(STALL);
      while (isFirstHolderOfStallingJob && !hasLostRecord() && !isCalm) {
        Thread.sleep(100);
      }
      isFirstHolderOfStallingJob = false;
      history.ok(operation, "");
      if (hasLostRecord()) {
        shared.takeovers().incrementAndGet();
      }
    }

    private boolean hasLostRecord() {
      return held.keySet().stream().anyMatch(place -> !id.equals(shared.holders().get(place)));
    }

    private void acknowledge() throws IOException {
      for (Map.Entry<Place, Delivery> each : held.entrySet()) {
        Place place = each.getKey();
        AcknowledgeType type = fate(each.getValue());
        String function =
            switch (type) {
              case ACCEPT -> QueueCheck.ACCEPT;
              case REJECT -> QueueCheck.REJECT;
              default -> QueueCheck.RELEASE;
            };
        long operation =
            history.invoke(id, 0, function, place.partitionName(), Long.toString(place.offset()));
        Sent earlier = sent.put(place, new Sent(operation, type));
        if (earlier != null) {
          ambiguous.add(place);
          history.info(earlier.operation(), "no outcome before the next delivery");
        }
        send(
            "%s %d %d %s"
                .formatted(
                    ShareConsumerMain.ACKNOWLEDGE, place.partition(), place.offset(), type.name()));
      }
      held.clear();
    }

    private void send(String command) throws IOException {
      input.write(command + "\n");
      input.flush();
    }

    private void call(String command) throws IOException {
      send(command);
      for (String line = read(); !line.equals(ShareConsumerMain.DONE); line = read()) {
        String[] words = line.split(" ", 4);
        switch (words[0]) {
          case ShareConsumerMain.RECORD -> onRecord(place(words), words[3].split(" ", -1));
          case ShareConsumerMain.OUTCOME -> onOutcome(place(words), words[3].split(" ", 2));
          default -> throw new IOException("its consumer printed " + line);
        }
      }
    }

    private static Place place(String[] words) {
      return new Place(Integer.parseInt(words[1]), Long.parseLong(words[2]));
    }

    private String read() throws IOException {
      String line = output.readLine();
      if (line == null) {
        throw new IOException("its consumer ended by itself");
      }
      return line;
    }

    private void onRecord(Place place, String[] fields) {
      Delivery delivery =
          new Delivery(
              place.offset(),
              fields[0],
              Integer.parseInt(fields[1]),
              history.timeOf(Long.parseLong(fields[2])));
      history.ok(
          history.invoke(id, 0, QueueCheck.DELIVER, place.partitionName(), ""),
          delivery.toString());
      holdsDuplicate |= held.put(place, delivery) != null;
      String previous = shared.holders().put(place, id);
      isFirstHolderOfStallingJob |= previous == null && delivery.id().equals(UniqueJobs.STALLING);
    }

    private void onOutcome(Place place, String[] fields) {
      Sent acknowledgement = sent.remove(place);
      if (acknowledgement == null) {
        return;
      }
      switch (ambiguous.contains(place) ? Event.Type.INFO : Event.Type.valueOf(fields[0])) {
        case OK -> {
          history.ok(acknowledgement.operation(), "");
          if (acknowledgement.type() == AcknowledgeType.ACCEPT) {
            shared.accepted().incrementAndGet();
          }
        }
        case FAIL -> history.fail(acknowledgement.operation(), fields[1]);
        case INFO, INVOKE -> history.info(acknowledgement.operation(), fields[1]);
      }
    }
  }
}
