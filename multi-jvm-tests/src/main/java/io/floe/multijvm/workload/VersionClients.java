package io.floe.multijvm.workload;

import io.floe.client.ClientLog;
import io.floe.client.Deserializer;
import io.floe.client.KeyAppend;
import io.floe.client.KeyedRecord;
import io.floe.client.Keys;
import io.floe.client.KeysException;
import io.floe.client.Serializer;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.VersionCheck;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/// The clients of a [VersionWorkload]. One topic keeps histories, and the other is compacted.
///
/// Thread-safety: one thread starts and ends it.
final class VersionClients implements Workload.Running {
  private static final List<String> TOPICS = List.of("ledgers", "registers");
  private static final int CLIENTS = 3;
  private static final int KEYS = 3;
  private static final Duration END_LIMIT = Duration.ofSeconds(90);

  private final History history;
  private final ClientLog log;
  private final List<Keys<String, String>> topics;
  private final List<FutureTask<Boolean>> clients = new ArrayList<>();
  private final AtomicLong stored = new AtomicLong();
  private volatile boolean isRunning = true;

  VersionClients(TestCluster cluster, History history, long pauseMillis, long seed)
      throws IOException, InterruptedException {
    this.history = history;
    for (String topic : TOPICS) {
      LogClients.create(
          cluster.endpoint(),
          new LogWorkload.Topic(
              topic,
              2,
              Map.of(
                  "floe.keys",
                  "versioned",
                  "segment.bytes",
                  "16384",
                  "cleanup.policy",
                  topic.equals(TOPICS.getFirst()) ? "delete" : "compact")));
    }
    log = cluster.nativeLog();
    topics =
        TOPICS.stream()
            .map(
                topic ->
                    Keys.of(log, topic, Serializer.string(), Deserializer.string())
                        .withTimeout(Duration.ofSeconds(15)))
            .toList();
    for (int client = 0; client < CLIENTS; client++) {
      String process = "racer-" + client;
      Random random = new Random(seed + client);
      clients.add(new FutureTask<>(() -> race(process, pauseMillis, random)));
      Thread.ofPlatform().daemon().name(process).start(clients.getLast());
    }
  }

  private boolean race(String process, long pauseMillis, Random random)
      throws InterruptedException {
    for (int number = 0; isRunning; number++) {
      int topic = random.nextInt(TOPICS.size());
      String key = TOPICS.get(topic) + random.nextInt(KEYS);
      String read = read(process, topics.get(topic), key);
      Thread.sleep(random.nextLong(2 * pauseMillis));
      if (read != null) {
        append(
            process,
            topics.get(topic),
            key,
            Long.parseLong(read.split(" ", 2)[0]),
            process + "/" + number);
      }
    }
    return true;
  }

  private @Nullable String read(String process, Keys<String, String> topic, String key) {
    return call(
        history.invoke(process, 0, VersionCheck.READ, key, ""),
        topic
            .latest(key)
            .thenApply(
                found -> found.map(record -> record.version() + " " + record.value()).orElse("0")));
  }

  private void append(
      String process, Keys<String, String> topic, String key, long expected, String value) {
    call(
        history.invoke(process, 0, VersionCheck.APPEND, key, expected + " " + value),
        topic
            .append(key, expected, value)
            .thenApply(
                result -> {
                  if (result instanceof KeyAppend.Conflict conflict) {
                    return Long.toString(conflict.lastVersion());
                  }
                  stored.incrementAndGet();
                  return (expected + 1) + " " + value;
                }));
  }

  /// Records the result, which is null if the cluster was unavailable.
  private @Nullable String call(long operation, CompletionStage<String> answer) {
    try {
      String result = answer.toCompletableFuture().join();
      history.ok(operation, result);
      return result;
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof KeysException failure)
          || failure.reason() == KeysException.Reason.INVALID) {
        throw e;
      }
      if (failure.reason() == KeysException.Reason.OUTCOME_UNKNOWN) {
        history.info(operation, failure.toString());
      } else {
        history.fail(operation, failure.toString());
      }
      return null;
    }
  }

  @Override
  public long acknowledged() {
    return stored.get();
  }

  @Override
  public List<Finding> finish() throws InterruptedException {
    isRunning = false;
    org.apache.pekko.actor.ActorSystem system =
        org.apache.pekko.actor.ActorSystem.create("histories");
    try {
      for (FutureTask<Boolean> client : clients) {
        client.get();
      }
      for (int key = 0; key < KEYS; key++) {
        String ledger = TOPICS.getFirst() + key;
        String all =
            call(
                history.invoke("end", 0, VersionCheck.HISTORY, ledger, ""),
                topics
                    .getFirst()
                    .withTimeout(END_LIMIT)
                    .history(ledger)
                    .map(KeyedRecord::value)
                    .runWith(Sink.seq(), system)
                    .thenApply(values -> String.join(" ", values)));
        if (all == null
            || read("end", topics.getLast().withTimeout(END_LIMIT), TOPICS.getLast() + key)
                == null) {
          return List.of(new Finding("unreadable", ledger, "a last read has failed"));
        }
      }
      return List.of();
    } catch (ExecutionException e) {
      return List.of(new Finding("client failed", TOPICS.toString(), String.valueOf(e.getCause())));
    } finally {
      system.terminate();
      log.close();
    }
  }
}
