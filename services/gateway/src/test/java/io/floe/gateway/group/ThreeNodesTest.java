package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.actors.node.NodeStartException;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.Transactions;
import io.floe.model.TopicId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.ProducerIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Groups as native clients use them, on three whole nodes in one process: through any node,
/// whichever is the coordinator, and when it ends.
final class ThreeNodesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String CONFIG =
      "floe.groups { partitions = 4, checkpoint-bytes = 16 KiB,"
          + " kafka.group.consumer.heartbeat.interval.ms = 1000,"
          + " kafka.group.consumer.min.heartbeat.interval.ms = 200 }";

  @TempDir Path dir;
  private final TreeMap<Integer, FloeNode> nodes = new TreeMap<>();
  private final TreeMap<Integer, ConsumerGroups> groups = new TreeMap<>();
  private final List<HostPort> seeds = new ArrayList<>();

  @AfterEach
  void stop() {
    groups.values().forEach(ConsumerGroups::close);
    // Not in the common pool: Pekko answers the questions that a node asks while it stops there.
    try (var closing = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.values().forEach(node -> closing.execute(node::close));
    }
  }

  private void startThree() throws IOException {
    seeds.addAll(FreePorts.addresses(3));
    List<CompletableFuture<FloeNode>> starting = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      starting.add(startLater(id));
    }
    GroupSettings settings =
        GroupSettings.of(
            ConfigFactory.parseString(CONFIG)
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    for (int id = 1; id <= 3; id++) {
      FloeNode node = starting.get(id - 1).join();
      nodes.put(id, node);
      groups.put(id, ConsumerGroups.start(node.log(), settings));
    }
  }

  private CompletableFuture<FloeNode> startLater(int id) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return FloeNode.start(
                new NodeSettings(
                    dir.resolve("n" + id),
                    id,
                    seeds.get(id - 1),
                    seeds,
                    false,
                    new HostPort("127.0.0.1", 9_000 + id),
                    ConfigFactory.parseString("")));
          } catch (NodeStartException e) {
            throw new CompletionException(e);
          }
        },
        task -> Thread.ofPlatform().start(task));
  }

  private LogService log(int id) {
    return Objects.requireNonNull(nodes.get(id)).log();
  }

  private Groups via(int id) {
    return log(id).groups();
  }

  private static <T> T ask(CompletionStage<T> answer) throws Exception {
    return answer.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /// Asks until the coordinator is there.
  private static <T> T askUntil(Supplier<CompletionStage<T>> question) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return ask(question.get());
      } catch (java.util.concurrent.ExecutionException e) {
        boolean isRetriable =
            e.getCause() instanceof GroupException refused && refused.error().isRetriable();
        if (!isRetriable || System.nanoTime() > deadline) {
          throw e;
        }
        Thread.sleep(50);
      }
    }
  }

  private void createTopic(String name, int partitions) throws Exception {
    assertThat(
            ask(
                log(1)
                    .admin()
                    .createTopic(
                        Caller.ANONYMOUS,
                        new TopicSpec(
                            new TopicId(UUID.randomUUID()), name, partitions, 3, false, Map.of()),
                        false)))
        .isInstanceOf(AdminResult.Done.class);
  }

  private static GroupPartition partition(int index) {
    return new GroupPartition("t", index);
  }

  private static OffsetCommit plain(String group, long offset) {
    return OffsetCommit.plain(
        group, Map.of(partition(0), new CommittedOffset(offset, 3, "m" + offset)));
  }

  private int coordinator(String group) {
    NodeRecord node = Objects.requireNonNull(groups.firstEntry().getValue()).coordinatorOf(group);
    return node == null ? -1 : node.id().value();
  }

  /// Asks until the transaction coordinator is there.
  private static <T> T askTransactions(Supplier<CompletionStage<T>> question) throws Exception {
    while (true) {
      try {
        return GroupNode.join(question.get());
      } catch (TransactionException e) {
        if (!e.error().isRetriable()) {
          throw e;
        }
        Thread.sleep(50);
      }
    }
  }

  @Test
  @Tag("full")
  void offsetsOfOpenTransactionsOutliveTheCoordinatorAndFollowTheirDecisions() throws Exception {
    startThree();
    createTopic("t", 1);
    askUntil(() -> via(1).commit(Caller.ANONYMOUS, plain("g", 1)));
    int ended = coordinator("g");
    int via = ended % 3 + 1;
    Transactions transactions = log(via).transactions();
    Map<String, ProducerIdentity> producers = new TreeMap<>();
    for (String id : List.of("commits", "aborts")) {
      ProducerIdentity producer =
          askTransactions(() -> transactions.initProducer(Caller.ANONYMOUS, id, 600_000, null));
      producers.put(id, producer);
      OffsetCommit commit = plain("g", 1 + producers.size());
      askUntil(() -> via(via).commitInTransaction(Caller.ANONYMOUS, id, producer, commit));
    }
    OffsetQuery query = OffsetQuery.of("g", List.of(partition(0)));
    assertThat(via(via).committed(Caller.ANONYMOUS, query))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("an open transaction holds an offset");

    Objects.requireNonNull(groups.remove(ended)).close();
    Objects.requireNonNull(nodes.remove(ended)).close();
    for (var each : producers.entrySet()) {
      String id = each.getKey();
      askTransactions(
          () ->
              transactions.end(
                  Caller.ANONYMOUS,
                  id,
                  each.getValue(),
                  Transactions.NO_CONNECTION,
                  id.equals("commits"),
                  true));
    }
    assertThat(askUntil(() -> via(via).committed(Caller.ANONYMOUS, query)))
        .isEqualTo(plain("g", 2).offsets());
  }

  @Test
  void commitsThroughAnyNodeAreSeenThroughEveryNodeAndOutliveTheCoordinator() throws Exception {
    startThree();
    createTopic("t", 3);
    List<String> names = List.of("a", "b", "c", "d", "e", "f");
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      int via = 1 + i % 3;
      long offset = 100L + i;
      assertThat(
              askUntil(() -> via(via).commit(Caller.ANONYMOUS, plain(name, offset))).isComplete())
          .isTrue();
    }
    for (int id = 1; id <= 3; id++) {
      for (int i = 0; i < names.size(); i++) {
        int via = id;
        String name = names.get(i);
        assertThat(askUntil(() -> via(via).committed(Caller.ANONYMOUS, OffsetQuery.all(name))))
            .isEqualTo(Map.of(partition(0), new CommittedOffset(100 + i, 3, "m" + (100 + i))));
      }
    }
    Set<Integer> coordinators = new TreeSet<>();
    names.forEach(name -> coordinators.add(coordinator(name)));
    assertThat(coordinators).as("the groups lie on several nodes").hasSizeGreaterThan(1);

    int ended = coordinator("a");
    Objects.requireNonNull(groups.remove(ended)).close();
    Objects.requireNonNull(nodes.remove(ended)).close();
    long began = System.nanoTime();
    for (int id : nodes.keySet()) {
      for (int i = 0; i < names.size(); i++) {
        String name = names.get(i);
        assertThat(
                askUntil(
                    () ->
                        via(id)
                            .committed(
                                Caller.ANONYMOUS, OffsetQuery.of(name, List.of(partition(0))))))
            .isEqualTo(Map.of(partition(0), new CommittedOffset(100 + i, 3, "m" + (100 + i))));
      }
    }
    System.out.printf(
        "RESULT all groups answered %d ms after the end of a coordinator%n",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    int left = nodes.firstKey();
    assertThat(askUntil(() -> via(left).commit(Caller.ANONYMOUS, plain("a", 500))).isComplete())
        .isTrue();
    assertThat(
            askUntil(() -> via(nodes.lastKey()).committed(Caller.ANONYMOUS, OffsetQuery.all("a"))))
        .containsEntry(partition(0), new CommittedOffset(500, 3, "m500"));
  }

  @Test
  void whatIsBelowACheckpointGoesAndTheNextCoordinatorMissesNothing() throws Exception {
    startThree();
    createTopic("t", 3);
    askUntil(() -> via(1).commit(Caller.ANONYMOUS, plain("quiet", 1)));
    TopicRecord internal =
        Objects.requireNonNull(log(1).log().metadata().topic(TopicNames.GROUP_OFFSETS));
    assertThat(
            ask(
                log(1)
                    .admin()
                    .alterTopic(
                        Caller.ANONYMOUS,
                        new TopicChange(
                            internal.id(),
                            TopicChange.ANY_VERSION,
                            List.of(new ConfigUpdate("segment.bytes", "16384")),
                            null),
                        false)))
        .isInstanceOf(AdminResult.Done.class);
    // Some group shares its partition with the quiet one.
    int index = ConsumerGroups.partitionOf("quiet", internal);
    String busy =
        IntStream.range(0, 100)
            .mapToObj(i -> "busy-" + i)
            .filter(name -> ConsumerGroups.partitionOf(name, internal) == index)
            .findFirst()
            .orElseThrow();
    long offset = 0;
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (offsets(1, index).chain().get(0).baseOffset() == 0) {
      assertThat(System.nanoTime()).as("waited too long").isLessThan(deadline);
      long next = ++offset;
      askUntil(() -> via(1).commit(Caller.ANONYMOUS, plain(busy, next)));
    }
    assertThat(offsets(1, index).logStartOffset()).isGreaterThan(50);

    int ended = coordinator("quiet");
    Objects.requireNonNull(groups.remove(ended)).close();
    Objects.requireNonNull(nodes.remove(ended)).close();
    int left = nodes.firstKey();
    assertThat(askUntil(() -> via(left).committed(Caller.ANONYMOUS, OffsetQuery.all("quiet"))))
        .isEqualTo(Map.of(partition(0), new CommittedOffset(1, 3, "m1")));
    assertThat(askUntil(() -> via(left).committed(Caller.ANONYMOUS, OffsetQuery.all(busy))))
        .isEqualTo(Map.of(partition(0), new CommittedOffset(offset, 3, "m" + offset)));
  }

  private PartitionRecord offsets(int node, int index) {
    return Objects.requireNonNull(log(node).log().metadata().topic(TopicNames.GROUP_OFFSETS))
        .partitions()
        .get(index);
  }

  @Test
  void membersOnDifferentNodesShareATopicAndFenceEachOther() throws Exception {
    startThree();
    createTopic("t", 2);
    String one = UUID.randomUUID().toString();
    String two = UUID.randomUUID().toString();
    Membership first =
        askUntil(
            () ->
                via(1)
                    .heartbeat(
                        Caller.ANONYMOUS, GroupHeartbeat.join("g", one, List.of("t"), 60_000)));
    assertThat(first.memberEpoch()).isPositive();
    Membership all = beatUntil(1, one, first, 2);
    Membership second =
        askUntil(
            () ->
                via(2)
                    .heartbeat(
                        Caller.ANONYMOUS, GroupHeartbeat.join("g", two, List.of("t"), 60_000)));
    Membership half = beatUntil(1, one, all, 1);
    Membership other = beatUntil(2, two, second, 1);
    Set<GroupPartition> together = new TreeSet<>(Objects.requireNonNull(half.assignment()));
    together.addAll(Objects.requireNonNull(other.assignment()));
    assertThat(together).containsExactly(partition(0), partition(1));

    assertThat(
            askUntil(
                    () ->
                        via(3)
                            .commit(
                                Caller.ANONYMOUS,
                                OffsetCommit.by(
                                    new GroupMember(two, other.memberEpoch()),
                                    "g",
                                    Map.of(partition(1), CommittedOffset.of(7)))))
                .isComplete())
        .isTrue();
    refused(
        GroupError.UNKNOWN_MEMBER,
        via(3)
            .commit(
                Caller.ANONYMOUS,
                OffsetCommit.by(
                    new GroupMember("nobody", 1),
                    "g",
                    Map.of(partition(1), CommittedOffset.of(1)))));
    refused(GroupError.UNKNOWN_MEMBER, via(3).commit(Caller.ANONYMOUS, plain("g", 1)));
    GroupPartition lost = Objects.requireNonNull(other.assignment()).iterator().next();
    refused(
        GroupError.STALE_EPOCH,
        via(1)
            .commit(
                Caller.ANONYMOUS,
                OffsetCommit.by(
                    new GroupMember(one, half.memberEpoch() - 1),
                    "g",
                    Map.of(lost, CommittedOffset.of(1)))));
    assertThat(
            askUntil(
                    () ->
                        via(1)
                            .commit(
                                Caller.ANONYMOUS,
                                OffsetCommit.by(
                                    new GroupMember(two, other.memberEpoch()),
                                    "g",
                                    Map.of(new GroupPartition("none", 0), CommittedOffset.of(1)))))
                .refused())
        .containsEntry(new GroupPartition("none", 0), GroupError.UNKNOWN_PARTITION);
    ask(via(3).heartbeat(Caller.ANONYMOUS, GroupHeartbeat.leave("g", two)));
    refused(
        GroupError.UNKNOWN_MEMBER,
        via(2)
            .heartbeat(Caller.ANONYMOUS, GroupHeartbeat.beat("g", two, other.memberEpoch(), null)));
    beatUntil(1, one, half, 2);
  }

  private static void refused(GroupError error, CompletionStage<?> answer) {
    assertThatThrownBy(() -> ask(answer))
        .hasCauseInstanceOf(GroupException.class)
        .satisfies(
            e ->
                assertThat(e.getCause())
                    .isInstanceOfSatisfying(
                        GroupException.class, told -> assertThat(told.error()).isEqualTo(error)));
  }

  /// Beats, owning what is assigned, until so many partitions are.
  private Membership beatUntil(int via, String member, Membership from, int count)
      throws Exception {
    Membership now = from;
    TreeSet<GroupPartition> owned =
        from.assignment() == null ? new TreeSet<>() : new TreeSet<>(from.assignment());
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (owned.size() != count) {
      assertThat(System.nanoTime()).as("waited too long").isLessThan(deadline);
      Thread.sleep(100);
      int epoch = now.memberEpoch();
      List<GroupPartition> holds = List.copyOf(owned);
      now =
          askUntil(
              () ->
                  via(via)
                      .heartbeat(Caller.ANONYMOUS, GroupHeartbeat.beat("g", member, epoch, holds)));
      if (now.assignment() != null) {
        owned = new TreeSet<>(now.assignment());
      }
    }
    int epoch = now.memberEpoch();
    List<GroupPartition> holds = List.copyOf(owned);
    Membership last =
        askUntil(
            () ->
                via(via)
                    .heartbeat(Caller.ANONYMOUS, GroupHeartbeat.beat("g", member, epoch, holds)));
    return new Membership(member, last.memberEpoch(), last.heartbeatIntervalMillis(), owned);
  }
}
