package io.floe.multijvm.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.floe.multijvm.history.Event;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// The process of a [QueueWorker]: a `KafkaShareConsumer` that takes commands from standard input,
/// and closes when that ends. Its argument is a file of consumer settings.
///
/// | Command | Output, which ends with `done` |
/// |---|---|
/// | `poll` | `record PARTITION OFFSET ID DELIVERY_COUNT FETCH_NANOS` for each record |
/// | `acknowledge PARTITION OFFSET TYPE` | none, not even `done` |
/// | `commit` | |
///
/// Both `poll` and `commit` may print `outcome PARTITION OFFSET OK|FAIL|INFO NOTE` for earlier
/// acknowledgements.
public final class ShareConsumerMain {

  static final String POLL = "poll";
  static final String ACKNOWLEDGE = "acknowledge";
  static final String COMMIT = "commit";
  static final String RECORD = "record";
  static final String OUTCOME = "outcome";
  static final String DONE = "done";

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

  /// A short `default.api.timeout.ms` would also limit the consumer's start, which on a busy
  /// machine takes longer than this.
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

  private static final PrintStream OUTPUT = System.out;

  private final ShareRequestLog requests = ShareRequestLog.install();
  private final KafkaShareConsumer<byte[], byte[]> consumer;

  /// The records of the last poll, by `PARTITION OFFSET`.
  private final Map<String, ConsumerRecord<byte[], byte[]>> held = new HashMap<>();

  /// The count of ShareAcknowledge requests when a record was acknowledged.
  private final Map<String, Long> requestsBefore = new HashMap<>();

  private ShareConsumerMain(Properties settings) {
    consumer =
        new KafkaShareConsumer<>(
            settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  public static void main(String[] arguments) throws IOException {
    // Logback writes to standard output by default.
    System.setOut(System.err);
    Properties settings = new Properties();
    try (InputStream file = Files.newInputStream(Path.of(arguments[0]))) {
      settings.load(file);
    }
    new ShareConsumerMain(settings).run();
  }

  private void run() throws IOException {
    try (consumer;
        var commands = new BufferedReader(new InputStreamReader(System.in, US_ASCII))) {
      consumer.setAcknowledgementCommitCallback(this::printOutcomes);
      consumer.subscribe(List.of(QueueWorkload.TOPIC));
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
          case POLL -> poll();
          case COMMIT -> commit();
          case ACKNOWLEDGE ->
              acknowledge(words[1] + " " + words[2], AcknowledgeType.valueOf(words[3]));
          default -> throw new IllegalArgumentException("no such command: " + line);
        }
      }
    }
  }

  private void poll() {
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT)) {
      held.put(record.partition() + " " + record.offset(), record);
      int count = record.deliveryCount().orElseThrow();
      print(
          RECORD,
          record.partition(),
          record.offset(),
          new String(record.headers().lastHeader(KeyedProducer.ID_HEADER).value(), US_ASCII),
          count,
          requests.fetchNanos(record.partition(), record.offset(), count));
    }
    print(DONE);
  }

  private void acknowledge(String place, AcknowledgeType type) {
    requestsBefore.put(place, requests.acknowledgeRequests());
    consumer.acknowledge(Objects.requireNonNull(held.remove(place)), type);
  }

  private void commit() {
    try {
      var _ = consumer.commitSync(COMMIT_TIMEOUT);
    } catch (TimeoutException e) {
      // The callback reports the outcomes, if they ever come.
    }
    print(DONE);
  }

  private void printOutcomes(
      Map<TopicIdPartition, Set<Long>> acknowledged, @Nullable Exception error) {
    String note = error == null ? "" : error.toString().replace('\n', ' ');
    acknowledged.forEach(
        (partition, offsets) -> {
          for (long offset : offsets) {
            String place = partition.partition() + " " + offset;
            // The client itself acknowledges offsets that have no record.
            Long before = requestsBefore.remove(place);
            if (before != null) {
              print(OUTCOME, place, outcome(error, before), note);
            }
          }
        });
  }

  /// A retry is refused if the first request took effect, so only a first refusal is certain.
  private Event.Type outcome(@Nullable Exception error, long requestsBefore) {
    if (error == null) {
      return Event.Type.OK;
    }
    boolean mayBeRetry = requests.acknowledgeRequests() > requestsBefore + 1;
    return error instanceof InvalidRecordStateException && !mayBeRetry
        ? Event.Type.FAIL
        : Event.Type.INFO;
  }

  private static void print(Object... words) {
    OUTPUT.println(Arrays.stream(words).map(String::valueOf).collect(Collectors.joining(" ")));
  }
}
