package io.floe.adminclient;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/// One run of a [LoadPlan], on the caller's thread. After a retriable error or a lost connection it
/// waits for the requests in flight, looks the leaders up and connects again.
///
/// Thread-safety: none.
final class LoadLoop implements AutoCloseable {
  private static final long RECONNECT_NANOS = 200_000_000L;
  private static final long SILENCE_SECONDS_MAX = 60;
  private static final long SELECT_MILLIS = 50;

  private final String action;
  private final Supplier<List<TopicPartitionInfo>> partitions;
  private final ChannelBuilder builder;
  private final String clientId;
  private final LoadPlan plan;
  private final Selector selector = Selector.open();
  private final Thread alarm = Thread.ofPlatform().daemon().name("alarm").start(this::wakeWhenDue);
  private final List<LoadChannel> channels = new ArrayList<>();
  private final List<LoadClient> clients = new ArrayList<>();
  private final Consumer<SelectionKey> onReady = this::onReady;
  private LoadMeter meter = new LoadMeter(System.nanoTime(), _ -> {});

  /// Whether a partition may have another leader than the one that is connected.
  private boolean isStale;

  private boolean isSending;
  private long connectedNanos;
  private long answeredNanos;
  private String lastProblem = "the requests are not answered";
  private volatile long alarmNanos = System.nanoTime();

  /// @param action for messages, such as `produce to orders`
  LoadLoop(
      String action,
      Supplier<List<TopicPartitionInfo>> partitions,
      ChannelBuilder builder,
      String clientId,
      LoadPlan plan)
      throws IOException {
    this.action = action;
    this.partitions = partitions;
    this.builder = builder;
    this.clientId = clientId;
    this.plan = plan;
  }

  /// The time to make the first connections is not counted.
  LoadResult run(Duration duration, BooleanSupplier isStopped, Consumer<LoadResult> eachSecond)
      throws IOException {
    connect();
    long beganNanos = connectedNanos;
    answeredNanos = beganNanos;
    meter = new LoadMeter(beganNanos, eachSecond);
    while (true) {
      long now = System.nanoTime();
      meter.tick(now);
      boolean isOver =
          now - beganNanos >= duration.toNanos() || isStopped.getAsBoolean() || plan.isDone();
      isSending = !isOver && !(isStale && now - connectedNanos >= RECONNECT_NANOS);
      if (!isSending && clients.stream().allMatch(client -> client.inFlight() == 0)) {
        if (isOver) {
          return meter.finish(now);
        }
        connect();
        continue;
      }
      long waitNanos = isSending ? sendDue(now) : Long.MAX_VALUE;
      requireProgress(now);
      if (waitNanos < SELECT_MILLIS * 1_000_000 && now + waitNanos != alarmNanos) {
        alarmNanos = now + waitNanos;
        LockSupport.unpark(alarm);
      }
      selector.select(onReady, SELECT_MILLIS);
    }
  }

  private long sendDue(long now) {
    long waitNanos = Long.MAX_VALUE;
    for (int i = clients.size() - 1; i >= 0; i--) {
      LoadClient client = clients.get(i);
      try {
        waitNanos = Math.min(waitNanos, client.send(now));
      } catch (IOException e) {
        lost(client, e);
      }
    }
    return waitNanos;
  }

  private void requireProgress(long now) {
    if (!isStale && clients.stream().allMatch(client -> client.inFlight() == 0)) {
      // A low rate is no fault.
      answeredNanos = now;
    } else if (now - answeredNanos > SILENCE_SECONDS_MAX * 1_000_000_000L) {
      throw new RemoteException(
          "%s: no progress for %d s: %s".formatted(action, SILENCE_SECONDS_MAX, lastProblem),
          RemoteException.Kind.TIMEOUT);
    }
  }

  /// A selector's timeout is in milliseconds, which is too coarse for a fixed rate.
  private void wakeWhenDue() {
    long rungNanos = 0;
    while (!Thread.currentThread().isInterrupted()) {
      long dueNanos = alarmNanos;
      long leftNanos = dueNanos - System.nanoTime();
      if (dueNanos == rungNanos) {
        LockSupport.park();
      } else if (leftNanos > 0) {
        LockSupport.parkNanos(leftNanos);
      } else {
        rungNanos = dueNanos;
        selector.wakeup();
      }
    }
  }

  private void onReady(SelectionKey key) {
    if (!(key.attachment() instanceof LoadClient client)) {
      // The connection of a leader whose other connections failed.
      key.cancel();
      return;
    }
    LoadChannel channel = client.channel();
    try {
      channel.flush();
      if (key.isReadable()) {
        Readable response;
        do {
          response = channel.receive();
          if (response != null) {
            client.received(response, System.nanoTime());
          }
        } while (response != null && channel.hasBytesBuffered());
      }
      if (isSending) {
        var _ = client.send(System.nanoTime());
      }
    } catch (IOException e) {
      lost(client, e);
    }
  }

  private void lost(LoadClient client, IOException cause) {
    clients.remove(client);
    client.channel().close();
    disconnected(cause);
  }

  private void disconnected(IOException cause) {
    meter.failed(Errors.NETWORK_EXCEPTION.name());
    lastProblem = "a connection to a leader failed: " + cause;
    isStale = true;
  }

  private void connect() {
    disconnect();
    isStale = false;
    Map<Node, List<Integer>> byLeader = new LinkedHashMap<>();
    for (TopicPartitionInfo each : partitions.get()) {
      Node leader = each.leader();
      if (!plan.isWanted(each.partition())) {
        continue;
      }
      if (leader == null || leader.isEmpty()) {
        lastProblem = "partition " + each.partition() + " has no leader";
        isStale = true;
      } else {
        byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(each.partition());
      }
    }
    byLeader.forEach(
        (leader, led) -> {
          try {
            clients.addAll(plan.connect(led, new Leader(leader)));
          } catch (IOException e) {
            disconnected(e);
          } catch (KafkaException e) {
            throw RemoteFailures.of(action, e);
          }
        });
    clients.forEach(client -> client.channel().attach(client));
    connectedNanos = System.nanoTime();
    plan.begin(List.copyOf(clients), connectedNanos);
  }

  private void disconnect() {
    channels.forEach(LoadChannel::close);
    channels.clear();
    clients.clear();
  }

  @Override
  public void close() throws IOException {
    alarm.interrupt();
    disconnect();
    selector.close();
  }

  private final class Leader implements LoadLeader {
    private final Node node;

    Leader(Node node) {
      this.node = node;
    }

    @Override
    public LoadChannel open() throws IOException {
      LoadChannel channel = LoadChannel.open(node, selector, builder, clientId);
      channels.add(channel);
      return channel;
    }

    @Override
    public void answered(long records, long bytes, long latencyNanos) {
      meter.answered(records, bytes, latencyNanos);
      if (records > 0) {
        answeredNanos = System.nanoTime();
      }
    }

    @Override
    public void failed(Errors error, @Nullable String message) {
      // Idempotent batches that were sent behind a failed one fail too, and retention may overtake
      // a reader. New connections start over.
      boolean isRetriable =
          error.exception() instanceof RetriableException
              || error == Errors.OFFSET_OUT_OF_RANGE
              || (isStale
                  && (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                      || error == Errors.UNKNOWN_PRODUCER_ID));
      if (!isRetriable) {
        throw RemoteFailures.of(action, error.exception(message));
      }
      meter.failed(error.name());
      lastProblem = Objects.requireNonNullElse(message, error.message());
      isStale = true;
    }
  }
}
