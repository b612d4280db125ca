package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.adminclient.ClusterConnection;
import io.floe.api.Caller;
import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerMessage.TransactionalOffset;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Producer;
import io.floe.client.ProducerMessage;
import io.floe.client.ProducerMessage.Results;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.Subscriptions;
import io.floe.client.TransactionSettings;
import io.floe.client.Transactional;
import io.floe.client.TransactionalException;
import io.floe.model.NodeId;
import io.floe.testcluster.InProcessCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Transactional streams on three nodes copy each record exactly once, through failures of
/// instances and of a node.
@Tag("full")
final class TransactionalClusterTest {
  private static final int PARTITIONS = 6;
  private static final Duration BACKOFF = Duration.ofMillis(100);
  private static final String END = "end";
  private static final String SMALL =
      """
      floe.store { tail-cache-bytes = 16MiB, hot-file-bytes = 1MiB, pool-files-max = 0 }
      floe.groups.partitions = 1
      floe.transactions.partitions = 1
      """;

  private final InProcessCluster nodes = InProcessCluster.start(3, SMALL);
  private final ActorSystem<Void> system =
      ActorSystem.create(Behaviors.empty(), "application", ConfigFactory.load());
  private final List<String> output = new CopyOnWriteArrayList<>();
  private ClientLog tcp;
  private int written;

  @BeforeEach
  void start() {
    try (ClusterConnection admin = ClusterConnection.connect(nodes.bootstrap())) {
      admin.topics().create("in", PARTITIONS, 3, Map.of());
      admin.topics().create("out", PARTITIONS, 3, Map.of());
    }
    tcp = ClientSettings.connect(nodes.nativeBootstrap());
  }

  @AfterEach
  void stop() {
    system.terminate();
    tcp.close();
    nodes.close();
  }

  @Test
  void copiesExactlyOnceThroughAbortsARebalanceAZombieAndAStoppedNode() throws Exception {
    Consumer.plainSource(consumer(tcp), Subscriptions.topics("out"))
        .runForeach(record -> output.add(record.value()), system);

    // Nothing of this run commits: it fails with a transaction open in every partition.
    write(300);
    Instance failing = new Instance(tcp, "a", Duration.ofMinutes(5));
    eventually(() -> failing.results.get() == written);
    failing.kill.abort(new ArithmeticException());
    assertThat(failing.failure()).isInstanceOf(ArithmeticException.class);
    assertThat(output).isEmpty();

    // A zombie holds an open transaction when its successor starts.
    Instance zombie = new Instance(tcp, "a", Duration.ofMinutes(5));
    eventually(() -> zombie.results.get() == written);
    AtomicInteger crashes = new AtomicInteger();
    UniqueKillSwitch a = restarting(tcp, "a", crashes);
    assertThat(zombie.failure())
        .isInstanceOfSatisfying(
            TransactionalException.class,
            fenced -> assertThat(fenced.reason()).isEqualTo(TransactionalException.Reason.FENCED));
    writeUntil(() -> crashes.get() >= 3);

    // An instance inside a node joins, and stays through the failover without a restart.
    int coordinator = coordinator();
    ClientLog inNode = ClientLog.of(nodes.node(coordinator == 3 ? 1 : 3));
    Instance b = new Instance(inNode, "b", Duration.ofMillis(20));
    writeUntil(() -> b.results.get() > 100);
    CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> nodes.stop(coordinator));
    writeUntil(stopped::isDone);
    int before = b.results.get();
    writeUntil(() -> b.results.get() > before + 100);
    b.control.drainAndShutdown(Runnable::run).toCompletableFuture().get();
    inNode.close();

    // A duplicate would come before its partition's last record.
    produce(
        IntStream.range(0, PARTITIONS)
            .mapToObj(i -> ProducerRecord.<String, String>of("in", END).withPartition(i))
            .toList());
    eventually(() -> output.stream().filter(END::equals).count() >= PARTITIONS);
    a.shutdown();
    assertThat(
            output.stream()
                .filter(value -> !value.equals(END))
                .map(Integer::valueOf)
                .sorted()
                .toList())
        .isEqualTo(IntStream.range(0, written).boxed().toList());
  }

  /// One run that is not restarted.
  private final class Instance {
    final AtomicInteger results = new AtomicInteger();
    final UniqueKillSwitch kill;
    final Consumer.DrainingControl<Done> control;

    Instance(ClientLog log, String id, Duration commitInterval) {
      var running =
          copier(log, id, commitInterval)
              .viaMat(KillSwitches.single(), Keep.both())
              .toMat(Sink.foreach(_ -> results.incrementAndGet()), Keep.both())
              .run(system);
      kill = running.first().second();
      control = Consumer.createDrainingControl(running.first().first(), running.second());
    }

    Throwable failure() throws Exception {
      return control
          .streamCompletion()
          .handle(
              (_, failure) -> failure instanceof CompletionException ? failure.getCause() : failure)
          .toCompletableFuture()
          .get();
    }
  }

  /// Crashes after every 150th result, five times.
  private UniqueKillSwitch restarting(ClientLog log, String id, AtomicInteger crashes) {
    AtomicInteger results = new AtomicInteger();
    return RestartSource.onFailuresWithBackoff(
            RestartSettings.create(BACKOFF, BACKOFF, 0),
            () ->
                copier(log, id, Duration.ofMillis(20))
                    .map(
                        result -> {
                          if (results.incrementAndGet() % 150 == 0
                              && crashes.incrementAndGet() <= 5) {
                            throw new ArithmeticException("planned");
                          }
                          return result;
                        }))
        .viaMat(KillSwitches.single(), Keep.right())
        .to(Sink.ignore())
        .run(system);
  }

  private Source<Results<String, String, TransactionalOffset>, Consumer.Control> copier(
      ClientLog log, String id, Duration commitInterval) {
    return Transactional.source(consumer(log).withGroupId("copiers"), Subscriptions.topics("in"))
        .map(
            message ->
                ProducerMessage.single(
                    ProducerRecord.<String, String>of("out", message.record().value())
                        .withPartition(message.record().partition()),
                    message.partitionOffset()))
        .via(
            Transactional.flow(
                producer(log),
                id,
                new TransactionSettings(commitInterval, Duration.ofMinutes(10))));
  }

  private int coordinator() throws Exception {
    NodeId id =
        nodes.node(1).transactions().findCoordinator(Caller.NODE, "b").toCompletableFuture().get();
    return id.value();
  }

  private ConsumerSettings<String, String> consumer(ClientLog log) {
    return ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string());
  }

  private ProducerSettings<String, String> producer(ClientLog log) {
    return ProducerSettings.create(system, log, Serializer.string(), Serializer.string());
  }

  private void write(int count) throws Exception {
    produce(
        IntStream.range(written, written + count)
            .mapToObj(
                i ->
                    ProducerRecord.<String, String>of("in", Integer.toString(i))
                        .withPartition(i % PARTITIONS))
            .toList());
    written += count;
  }

  private void produce(List<ProducerRecord<String, String>> records) throws Exception {
    Source.from(records)
        .runWith(Producer.plainSink(producer(tcp)), system)
        .toCompletableFuture()
        .get();
  }

  private void writeUntil(BooleanSupplier condition) throws Exception {
    while (!condition.getAsBoolean()) {
      write(30);
      Thread.sleep(20);
    }
  }

  private static void eventually(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(20);
    }
  }
}
