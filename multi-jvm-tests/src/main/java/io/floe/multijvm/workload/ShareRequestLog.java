package io.floe.multijvm.workload;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.NetworkClient;
import org.slf4j.LoggerFactory;

/// What the only `KafkaShareConsumer` of this JVM has sent, taken from its debug log.
///
/// The consumer fetches in the background, so `poll` does not tell when the request for a record
/// was sent. `NetworkClient` logs each request just before it sends it, and each response before
/// the consumer sees it. If the log's format changes, [#fetchNanos] fails.
///
/// Thread-safety: any thread.
final class ShareRequestLog extends AppenderBase<ILoggingEvent> {

  private static final Pattern CORRELATION_ID = Pattern.compile("correlationId=(\\d+)");
  private static final Pattern PARTITION_OR_RANGE =
      Pattern.compile(
          "partitionIndex=(\\d+)"
              + "|AcquiredRecords\\(firstOffset=(\\d+), lastOffset=(\\d+), deliveryCount=(\\d+)");

  private record Acquired(int partition, long offset, int deliveryCount) {}

  private final Map<String, Long> fetchesInFlight = new HashMap<>();
  private final Map<Acquired, Deque<Long>> fetches = new HashMap<>();
  private long acknowledgeRequests;

  private ShareRequestLog() {}

  static ShareRequestLog install() {
    Logger logger = (Logger) LoggerFactory.getLogger(NetworkClient.class);
    ShareRequestLog log = new ShareRequestLog();
    log.setContext(logger.getLoggerContext());
    log.start();
    logger.getLoggerContext().getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
    logger.addAppender(log);
    logger.setAdditive(false);
    logger.setLevel(Level.DEBUG);
    return log;
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    String message = event.getFormattedMessage();
    if (message.contains("Sending SHARE_ACKNOWLEDGE request")) {
      acknowledgeRequests++;
    } else if (message.contains("Sending SHARE_FETCH request")) {
      fetchesInFlight.put(correlationId(message), System.nanoTime());
    } else if (message.contains("Received SHARE_FETCH response")) {
      addAcquired(message, Objects.requireNonNull(fetchesInFlight.remove(correlationId(message))));
    }
  }

  private static String correlationId(String message) {
    return CORRELATION_ID.matcher(message).results().findFirst().orElseThrow().group(1);
  }

  private void addAcquired(String response, long sentNanos) {
    int partition = -1;
    for (Matcher found = PARTITION_OR_RANGE.matcher(response); found.find(); ) {
      if (found.group(1) != null) {
        partition = Integer.parseInt(found.group(1));
        continue;
      }
      long lastOffset = Long.parseLong(found.group(3));
      int count = Integer.parseInt(found.group(4));
      for (long offset = Long.parseLong(found.group(2)); offset <= lastOffset; offset++) {
        fetches
            .computeIfAbsent(new Acquired(partition, offset, count), _ -> new ArrayDeque<>())
            .add(sentNanos);
      }
    }
  }

  /// When the fetch that acquired a record was sent, by `System.nanoTime()`. Delivery counts can
  /// repeat after a failover; then this is the earliest fetch that was not reported yet.
  synchronized long fetchNanos(int partition, long offset, int deliveryCount) {
    Acquired record = new Acquired(partition, offset, deliveryCount);
    Deque<Long> times = fetches.get(record);
    if (times == null || times.isEmpty()) {
      throw new IllegalStateException("the client's log has no response with " + record);
    }
    return times.remove();
  }

  /// The ShareAcknowledge requests so far, retries included.
  synchronized long acknowledgeRequests() {
    return acknowledgeRequests;
  }
}
