package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static io.floe.testsupport.Waits.pause;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicSpec;
import io.floe.api.group.GroupException;
import io.floe.client.ShareAcknowledgement.Outcome;
import io.floe.model.metadata.TopicRecord;
import io.floe.testcluster.InProcessCluster;
import io.floe.testsupport.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Share sources against a cluster of three nodes, over TCP and inside a node.
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
final class ShareConsumerTest {
  private static final String LOCK = "share.record.lock.duration.ms";

  enum Route {
    REMOTE,
    IN_NODE
  }

  private InProcessCluster cluster;
  private ActorSystem<Void> system;
  private final List<ClientLog> logs = new ArrayList<>();
  private final List<Consumer.Control> controls = new ArrayList<>();
  private int tests;

  /// Of both the topic and the group.
  private String name = "";

  @BeforeAll
  void startCluster() {
    cluster =
        InProcessCluster.start(
            3,
            """
            floe.groups.partitions = 1
            floe.groups.kafka {
              "group.share.min.record.lock.duration.ms" = 1000
            }
            """);
    system = ActorSystem.create(Behaviors.empty(), "shares", ConfigFactory.load());
  }

  @AfterEach
  void stopSources() {
    for (Consumer.Control control : controls) {
      get(control.drainAndShutdown(CompletableFuture.completedStage(true), Runnable::run));
    }
    controls.clear();
    logs.forEach(ClientLog::close);
    logs.clear();
  }

  @AfterAll
  void stopCluster() {
    system.terminate();
    cluster.close();
  }

  /// @param configs names and values of the group's configs
  private void queue(int partitions, String... configs) {
    name = "jobs-" + ++tests;
    List<ConfigUpdate> updates = new ArrayList<>();
    updates.add(new ConfigUpdate("share.auto.offset.reset", "earliest"));
    for (int i = 0; i < configs.length; i += 2) {
      updates.add(new ConfigUpdate(configs[i], configs[i + 1]));
    }
    Admin admin = cluster.node(1).admin();
    get(admin.alterGroupConfigs(Caller.NODE, name, updates, false));
    get(admin.createTopic(Caller.NODE, TopicSpec.of(name, partitions, 3, Map.of()), false));
    for (int id : cluster.running()) {
      eventually(() -> cluster.node(id).log().metadata().topic(name) != null);
    }
  }

  private ClientLog log(Route route) {
    logs.add(
        route == Route.REMOTE
            ? Remote.client().connectTo(cluster.nativeBootstrap())
            : ClientLog.of(cluster.node(1)));
    return logs.getLast();
  }

  private ConsumerSettings<String, String> settings(ClientLog log) {
    return ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string())
        .withGroupId(name);
  }

  private Source<ShareMessage<String, String>, Consumer.Control> source(Route route) {
    return ShareConsumer.source(settings(log(route)), Subscriptions.topics(name));
  }

  /// Writes the numbers from 0, with the remainder by `keys` as the key.
  private void write(int count, int keys) {
    get(
        Source.range(0, count - 1)
            .map(i -> ProducerRecord.of(name, "key-" + i % keys, i.toString()))
            .runWith(
                Producer.plainSink(
                    ProducerSettings.create(
                        system, log(Route.REMOTE), Serializer.string(), Serializer.string())),
                system));
  }

  private static int number(ShareMessage<String, String> message) {
    return Integer.parseInt(Objects.requireNonNull(message.record().value()));
  }

  private static <T> CompletionStage<T> later(long millis, T value) {
    return CompletableFuture.supplyAsync(
        () -> value, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
  }

  /// Runs a source whose messages the test acknowledges.
  private List<ShareMessage<String, String>> hold(
      Source<ShareMessage<String, String>, Consumer.Control> source) {
    List<ShareMessage<String, String>> held = new CopyOnWriteArrayList<>();
    controls.add(source.to(Sink.foreach(held::add)).run(system));
    return held;
  }

  private List<Acknowledger.Result> acknowledge(
      Source<ShareAcknowledgement, Consumer.Control> source) {
    List<Acknowledger.Result> results = new CopyOnWriteArrayList<>();
    controls.add(source.via(Acknowledger.flow()).to(Sink.foreach(results::add)).run(system));
    return results;
  }

  @ParameterizedTest
  @EnumSource
  void moreWorkersThanPartitionsEachGetRecordsOfTheirOwn(Route route) {
    queue(3);
    write(1_200, 100);
    Queue<Integer> seen = new ConcurrentLinkedQueue<>();
    Set<Integer> busy = ConcurrentHashMap.newKeySet();
    CompletableFuture<Boolean> allBusy = new CompletableFuture<>();
    List<List<Acknowledger.Result>> results = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      int worker = i;
      results.add(
          acknowledge(
              source(route)
                  .mapAsyncUnordered(
                      16,
                      message -> {
                        seen.add(number(message));
                        if (busy.add(worker) && busy.size() == 6) {
                          allBusy.complete(true);
                        }
                        return allBusy.thenApply(_ -> message.accept());
                      })));
    }

    eventually(() -> results.stream().mapToInt(List::size).sum() >= 1_200);

    assertThat(seen).hasSize(1_200).doesNotHaveDuplicates();
    assertThat(results.stream().flatMap(List::stream))
        .allMatch(result -> result.outcome() == Outcome.CONFIRMED);
  }

  @ParameterizedTest
  @EnumSource
  void eachKeyStaysInOrderThroughReleases(Route route) {
    queue(1, "floe.share.order", "key");
    write(300, 10);
    Map<String, List<Integer>> deliveries = new ConcurrentHashMap<>();
    AtomicInteger accepted = new AtomicInteger();
    for (int worker = 0; worker < 3; worker++) {
      acknowledge(
          source(route)
              .mapAsyncUnordered(
                  8,
                  message -> {
                    deliveries
                        .computeIfAbsent(message.record().key(), _ -> new CopyOnWriteArrayList<>())
                        .add(number(message));
                    if (number(message) % 7 == 0 && message.deliveryCount() == 1) {
                      return later(2, message.release());
                    }
                    accepted.incrementAndGet();
                    return later(1, message.accept());
                  }));
    }

    eventually(() -> accepted.get() >= 300);

    for (int key = 0; key < 10; key++) {
      List<Integer> expected = new ArrayList<>();
      for (int i = key; i < 300; i += 10) {
        expected.addAll(Collections.nCopies(i % 7 == 0 ? 2 : 1, i));
      }
      assertThat(deliveries.get("key-" + key)).isEqualTo(expected);
    }
  }

  @Test
  void holdsNoMoreThanItsLimitAndNothingWithoutDemand() {
    queue(1);
    write(150, 1);
    controls.add(source(Route.REMOTE).to(Sink.never()).run(system));
    List<ShareMessage<String, String>> held = hold(source(Route.REMOTE));
    eventually(() -> held.size() == 100);
    List<ShareMessage<String, String>> rest = hold(source(Route.IN_NODE));

    eventually(() -> rest.size() == 50);

    assertThat(held).hasSize(100);
    assertThat(rest).allMatch(message -> message.deliveryCount() == 1);
  }

  @Test
  void renewsALockUntilTheProcessingTimeIsUp() {
    queue(1, LOCK, "1500");
    write(2, 1);
    List<ShareMessage<String, String>> held =
        hold(
            ShareConsumer.source(
                    settings(log(Route.REMOTE)),
                    ShareSettings.create(system).withProcessingTimeMax(Duration.ofSeconds(4)),
                    Subscriptions.topics(name))
                .take(2));
    eventually(() -> held.size() == 2);
    List<ShareMessage<String, String>> other = hold(source(Route.REMOTE));

    pause(3_000);
    assertThat(other).isEmpty();
    assertThat(get(held.get(0).accept().send())).isEqualTo(Outcome.CONFIRMED);

    eventually(() -> other.size() == 1);
    assertThat(other.getFirst().deliveryCount()).isEqualTo(2);
    assertThat(get(other.getFirst().accept().send())).isEqualTo(Outcome.CONFIRMED);
    // The source ends when it has noticed the expiry. The node would confirm the accept by now.
    get(controls.getFirst().isShutdown());
    assertThat(get(held.get(1).accept().send())).isEqualTo(Outcome.LOCK_LOST);
  }

  @ParameterizedTest
  @EnumSource
  void releasesWhatItHoldsWhenItShutsDown(Route route) {
    queue(3, LOCK, "60000");
    write(20, 20);
    ConsumerSettings<String, String> settings = settings(log(route));
    List<ShareMessage<String, String>> held =
        hold(
            ShareConsumer.source(
                settings.withGroup(settings.group().withStopTimeout(Duration.ZERO)),
                Subscriptions.topics(name)));
    eventually(() -> held.size() == 20);
    ShareMessage<String, String> done = held.getFirst();
    CompletionStage<Outcome> accepted = done.accept().send();

    get(controls.getFirst().shutdown());

    assertThat(get(accepted)).isEqualTo(Outcome.CONFIRMED);
    assertThat(get(done.accept().send())).isEqualTo(Outcome.CONFIRMED);
    assertThat(failureOf(done.release().send(), IllegalStateException.class))
        .hasMessageEndingWith("cannot send RELEASE after ACCEPT");
    assertThat(get(held.getLast().accept().send())).isEqualTo(Outcome.LOCK_LOST);
    List<ShareMessage<String, String>> next = hold(source(route));
    Waits.await().atMost(Duration.ofSeconds(30)).until(() -> next.size() == 19);
    assertThat(next).noneMatch(message -> number(message) == number(done));
  }

  @ParameterizedTest
  @EnumSource
  void recordsThatWereNeverEmittedKeepTheirDeliveries(Route route) {
    queue(1);
    write(20, 20);
    // The second fetch brings two records, of which one stays in the buffer.
    Consumer.DrainingControl<Done> first =
        source(route)
            .take(2)
            .map(ShareMessage::accept)
            .toMat(Acknowledger.sink(), Consumer::createDrainingControl)
            .run(system);
    get(first.isShutdown());

    List<ShareMessage<String, String>> next = hold(source(route));
    eventually(() -> next.size() == 18);
    assertThat(next).map(ShareMessage::deliveryCount).containsOnly(1);
  }

  @ParameterizedTest
  @EnumSource
  void aDrainAcknowledgesWhatWasEmittedAndReleasesTheRest(Route route) {
    queue(1, LOCK, "60000");
    write(200, 1);
    Queue<Integer> seen = new ConcurrentLinkedQueue<>();
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    Consumer.DrainingControl<Done> first =
        source(route)
            .mapAsyncUnordered(
                16,
                message -> {
                  seen.add(number(message));
                  return gate.thenApply(_ -> message.accept());
                })
            .toMat(Acknowledger.sink(), Consumer::createDrainingControl)
            .run(system);
    eventually(() -> seen.size() == 16);

    CompletionStage<Done> drained = first.drainAndShutdown(Runnable::run);
    get(first.stop());
    List<Acknowledger.Result> results =
        acknowledge(
            source(route)
                .map(
                    message -> {
                      seen.add(number(message));
                      return message.accept();
                    }));
    Waits.await().atMost(Duration.ofSeconds(30)).until(() -> results.size() == 184);
    assertThat(drained.toCompletableFuture()).isNotDone();
    gate.complete(true);
    get(drained);

    pause(200);
    assertThat(seen).hasSize(200).doesNotHaveDuplicates();
  }

  @Test
  void anUndecodableRecordFailsTheStreamUnlessSupervisionResumes() {
    queue(1);
    write(5, 1);
    Deserializer<String> picky =
        (topic, bytes) -> {
          if (bytes[0] == '2') {
            throw new IllegalArgumentException("not this one");
          }
          return Deserializer.string().deserialize(topic, bytes);
        };
    Source<ShareMessage<String, String>, Consumer.Control> source =
        ShareConsumer.source(
            ConsumerSettings.create(system, log(Route.REMOTE), Deserializer.string(), picky)
                .withGroupId(name),
            Subscriptions.topics(name));
    Consumer.DrainingControl<Done> failing =
        source
            .map(ShareMessage::accept)
            .toMat(Acknowledger.sink(), Consumer::createDrainingControl)
            .run(system);
    assertThat(failureOf(failing.streamCompletion(), ConsumerException.Undecodable.class).offset())
        .isEqualTo(2);
    get(failing.isShutdown());

    Pair<Consumer.Control, CompletionStage<List<Acknowledger.Result>>> resuming =
        source
            .withAttributes(
                ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
            .take(2)
            .map(ShareMessage::accept)
            .via(Acknowledger.flow())
            .toMat(Sink.seq(), Keep.both())
            .run(system);

    assertThat(get(resuming.second()))
        .map(result -> result.acknowledgement().partitionOffset().offset())
        .containsExactly(3L, 4L);
    get(resuming.first().isShutdown());
    write(1, 1);
    List<ShareMessage<String, String>> next = hold(source(Route.REMOTE));
    eventually(() -> !next.isEmpty());
    assertThat(next).map(message -> message.record().offset()).containsExactly(5L);
  }

  @Test
  void followsTheLeadersWhenANodeStops() {
    queue(3);
    write(30, 30);
    List<ShareMessage<String, String>> held = hold(source(Route.REMOTE));
    eventually(() -> held.size() == 30);
    List<ShareMessage<String, String>> before = List.copyOf(held);
    int leader = leader(0);
    List<ShareMessage<String, String>> lost =
        before.stream().filter(each -> leader(each.record().partition()) == leader).toList();

    cluster.stop(leader);
    try {
      eventually(() -> held.size() >= 30 + lost.size());

      assertThat(lost)
          .isNotEmpty()
          .allMatch(each -> get(each.accept().send()) == Outcome.LOCK_LOST);
      Set<Integer> confirmed = new HashSet<>();
      for (ShareMessage<String, String> message : held) {
        if (get(message.accept().send()) == Outcome.CONFIRMED) {
          assertThat(confirmed.add(number(message))).isTrue();
        }
      }
      assertThat(confirmed).hasSize(30);
    } finally {
      cluster.start(leader);
    }
  }

  @Test
  void explainsAClusterBelowTheFeatureLevel() {
    try (InProcessCluster old =
            InProcessCluster.startAlone("floe.metadata.initial-feature-level = 7");
        ClientLog log = Remote.client().connectTo(old.nativeBootstrap())) {
      CompletionStage<Done> end =
          ShareConsumer.source(settings(log).withGroupId("g"), Subscriptions.topics("t"))
              .runWith(Sink.ignore(), system);
      assertThat(failureOf(end, GroupException.class)).hasMessageContaining("feature level 8");
    }
  }

  @Test
  void aPatternWaitsForItsFirstTopic() {
    ConsumerSettings<String, String> settings =
        settings(log(Route.REMOTE)).withGroupId("jobs-" + (tests + 1));
    List<ShareMessage<String, String>> held =
        hold(
            ShareConsumer.source(
                settings, Subscriptions.topicPattern(settings.group().groupId() + "$")));
    pause(500);

    queue(1);
    write(1, 1);

    eventually(() -> held.size() == 1);
  }

  private int leader(int partition) {
    TopicRecord topic = Objects.requireNonNull(cluster.node(1).log().metadata().topic(name));
    return topic.partitions().get(partition).last().writer().node().value();
  }
}
