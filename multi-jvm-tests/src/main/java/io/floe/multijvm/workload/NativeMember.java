package io.floe.multijvm.workload;

import io.floe.client.ClientLog;
import io.floe.client.Consumer;
import io.floe.client.ConsumerMessage.CommittableMessage;
import io.floe.client.ConsumerMessage.CommittableOffset;
import io.floe.client.ConsumerMessage.CommittableOffsetBatch;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.RebalanceHandler;
import io.floe.client.Subscriptions;
import io.floe.client.TopicPartition;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.GroupCheck;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/// A stream of Floe's own client as a member of a group, over TCP.
final class NativeMember implements Member {
  private static final int COMMIT_RECORDS_MAX = 200;
  private static final Duration COMMIT_PAUSE = Duration.ofMillis(200);

  /// Faults may follow each other for longer than a stream is patient by default.
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final int STAY_MIN_SECONDS = 10;
  private static final int STAY_MAX_SECONDS = 40;

  private final String process;
  private final String group;
  private final Set<String> topics;
  private final History history;
  private final Random random;
  private final ActorSystem<?> system;
  private final ClientLog log;
  private final Thread thread;
  private final AtomicLong commits = new AtomicLong();
  private final Set<Finding> findings = new HashSet<>();
  private volatile boolean isStopped;

  NativeMember(
      String process,
      ActorSystem<?> system,
      ClientLog log,
      String group,
      Set<String> topics,
      History history,
      long seed) {
    this.process = process;
    this.system = system;
    this.group = group;
    this.topics = Set.copyOf(topics);
    this.history = history;
    random = new Random(seed);
    this.log = log;
    thread = Thread.ofPlatform().daemon().name(process).unstarted(this::run);
  }

  @Override
  public void start() {
    thread.start();
  }

  @Override
  public long commits() {
    return commits.get();
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  @Override
  public List<Finding> close() throws InterruptedException {
    thread.join();
    log.close();
    synchronized (findings) {
      return List.copyOf(findings);
    }
  }

  private void failed(@Nullable Throwable failure) {
    synchronized (findings) {
      findings.add(new Finding("member failed", group, process + ": " + failure));
    }
  }

  private void run() {
    try {
      while (!isStopped) {
        stay();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void stay() throws InterruptedException {
    ConsumerSettings<byte[], byte[]> settings =
        ConsumerSettings.create(system, log, Deserializer.bytes(), Deserializer.bytes())
            .withUnavailableTimeout(TIMEOUT)
            .withGroupId(group);
    Stay stay = new Stay();
    Consumer.DrainingControl<Done> control =
        Consumer.committableSource(
                settings.withGroup(
                    settings.group().withCommitTimeout(TIMEOUT).withStopTimeout(Duration.ZERO)),
                Subscriptions.topics(topics).withRebalanceHandler(stay))
            .map(stay::given)
            .groupedWithin(COMMIT_RECORDS_MAX, COMMIT_PAUSE)
            .mapAsync(1, stay::commit)
            .map(stay::answered)
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(system);
    CompletableFuture<Done> end = control.streamCompletion().toCompletableFuture();
    Duration limit = Duration.ofSeconds(random.nextInt(STAY_MIN_SECONDS, STAY_MAX_SECONDS));
    long endNanos = System.nanoTime() + limit.toNanos();
    while (!isStopped && !end.isDone() && System.nanoTime() < endNanos) {
      Thread.sleep(50);
    }
    stay.isLeavingAtOnce = random.nextBoolean();
    CompletionStage<Done> left =
        stay.isLeavingAtOnce
            ? control.shutdown().thenCompose(done -> end)
            : control.drainAndShutdown(system.executionContext());
    try {
      left.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      failed(e.getCause());
      Thread.sleep(200);
    } catch (TimeoutException e) {
      failed(new TimeoutException("did not leave within " + TIMEOUT));
    }
  }

  /// A partition for the time for which it is this member's.
  private static final class Leadership {
    /// What was given and is not in the history yet.
    final StringBuilder given = new StringBuilder();

    boolean isOver;

    /// Over without having been asked for: commits that were under way may have been left out.
    boolean isLost;
  }

  private record Taken(Leadership leadership, TopicPartition partition, CommittableOffset offset) {
    long next() {
      return offset.partitionOffset().offset() + 1;
    }
  }

  private record Tried(Leadership leadership, long operation, String offset) {}

  private record Answer(List<Tried> commits, @Nullable Throwable failure) {}

  /// From a join to its end. All of it runs where the stream does, one call at a time, in the order
  /// in which the source did it.
  private final class Stay implements RebalanceHandler {
    private final Map<TopicPartition, Leadership> leaderships = new HashMap<>();
    private volatile boolean isLeavingAtOnce;

    private String key(TopicPartition partition) {
      return group + "/" + partition;
    }

    @Override
    public void onAssign(Set<TopicPartition> partitions) {
      for (TopicPartition partition : partitions) {
        leaderships.put(partition, new Leadership());
        history.ok(history.invoke(process, 0, GroupCheck.ASSIGNED, key(partition), ""), "");
      }
    }

    @Override
    public void onRevoke(Set<TopicPartition> partitions) {
      end(partitions, false);
    }

    @Override
    public void onLost(Set<TopicPartition> partitions) {
      end(partitions, true);
    }

    private void end(Set<TopicPartition> partitions, boolean isLost) {
      tellGiven();
      for (TopicPartition partition : partitions) {
        Leadership leadership = leaderships.remove(partition);
        if (leadership != null) {
          leadership.isOver = true;
          leadership.isLost = isLost;
        }
      }
    }

    Taken given(CommittableMessage<byte[], byte[]> message) {
      ConsumerRecord<byte[], byte[]> record = message.record();
      TopicPartition partition = new TopicPartition(record.topic(), record.partition());
      Leadership leadership =
          Objects.requireNonNull(leaderships.get(partition), "given before assigned");
      LogReader.append(
          leadership.given,
          record.offset(),
          record.key(),
          Objects.requireNonNullElse(record.value(), new byte[0]));
      return new Taken(leadership, partition, message.committableOffset());
    }

    private void tellGiven() {
      leaderships.forEach(
          (partition, leadership) -> {
            if (!leadership.given.isEmpty()) {
              history.ok(
                  history.invoke(process, 0, GroupCheck.GIVEN, key(partition), ""),
                  leadership.given.toString());
              leadership.given.setLength(0);
            }
          });
    }

    CompletionStage<Answer> commit(List<Taken> records) {
      tellGiven();
      Map<Leadership, Taken> last = new LinkedHashMap<>();
      if (!isLeavingAtOnce) {
        records.stream()
            .filter(record -> !record.leadership().isOver)
            .forEach(record -> last.put(record.leadership(), record));
      }
      List<Tried> tried =
          last.values().stream()
              .map(
                  record -> {
                    String offset = Long.toString(record.next());
                    String key = key(record.partition());
                    return new Tried(
                        record.leadership(),
                        history.invoke(process, 0, GroupCheck.COMMIT, key, offset),
                        offset);
                  })
              .toList();
      return CommittableOffsetBatch.of(last.values().stream().map(Taken::offset).toList())
          .commit()
          .handle((done, failure) -> new Answer(tried, failure));
    }

    /// The source has told of a loss before it answers a commit that came too late for it.
    Done answered(Answer answer) {
      Throwable failure = answer.failure();
      for (Tried commit : answer.commits()) {
        if (failure == null && !commit.leadership().isLost) {
          history.ok(commit.operation(), commit.offset());
        } else {
          history.info(commit.operation(), failure == null ? "lost" : failure.toString());
        }
      }
      if (failure != null) {
        throw new CompletionException(failure);
      }
      commits.incrementAndGet();
      return Done.getInstance();
    }
  }
}
