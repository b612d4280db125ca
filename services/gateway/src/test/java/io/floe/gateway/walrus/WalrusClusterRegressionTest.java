package io.floe.gateway.walrus;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.admin.NodeAdmin;
import io.floe.api.Caller;
import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a Walrus cluster gets wrong, by the numbers of `docs/internals/corner-cases.md`, on three
/// whole nodes with segments of ten entries.
@Tag("full")
class WalrusClusterRegressionTest {
  private static final int ENTRIES = 10;
  private static final Pattern SEALED = Pattern.compile("\"sealed_segments\":\\{([^}]*)}");
  private static final Pattern LEADERS = Pattern.compile("\"segment_leaders\":\\{([^}]*)}");

  @TempDir static Path dir;
  private static WalrusCluster cluster;
  private static final List<String> FIRST_REPLIES = new ArrayList<>();
  private static final List<String> REPLIES_OF_THE_ONLY_LISTENER = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    cluster = new WalrusCluster(dir, "floe.walrus.segment-records = " + ENTRIES);
    cluster.start();
    // For b12: in the first moment of a fresh cluster.
    try (WalrusClient client = cluster.client(2)) {
      FIRST_REPLIES.add(client.ask("REGISTER logs"));
      FIRST_REPLIES.add(client.ask("PUT logs first"));
      // For nodesWithoutAListenerWriteTopics...: nobody has asked another node yet.
      REPLIES_OF_THE_ONLY_LISTENER.add(client.ask("REGISTER only"));
      for (int i = 0; i < 3 * ENTRIES; i++) {
        REPLIES_OF_THE_ONLY_LISTENER.add(client.ask("PUT only r" + i));
      }
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void register(String topic) throws IOException {
    try (WalrusClient client = cluster.client(1)) {
      assertThat(client.ask("REGISTER " + topic)).isEqualTo("OK");
    }
  }

  private static void put(int node, String topic, String payload) throws IOException {
    try (WalrusClient client = cluster.client(node)) {
      assertThat(client.ask("PUT " + topic + " " + payload)).isEqualTo("OK");
    }
  }

  /// Every record until EMPTY, through one node.
  private static List<String> drain(int node, String topic) throws IOException {
    List<String> got = new ArrayList<>();
    try (WalrusClient client = cluster.client(node)) {
      for (String reply = client.ask("GET " + topic);
          !reply.equals("EMPTY");
          reply = client.ask("GET " + topic)) {
        assertThat(reply).startsWith("OK ");
        got.add(reply.substring(3));
      }
    }
    return got;
  }

  /// The first reply that is no error: after a start copies may still be on their way.
  private static String answer(int node, String command) throws IOException {
    long deadlineNanos = System.nanoTime() + Duration.ofSeconds(90).toNanos();
    try (WalrusClient client = cluster.client(node)) {
      String reply = client.ask(command);
      while (reply.startsWith("ERR RPC") && System.nanoTime() - deadlineNanos < 0) {
        System.out.println(command + " → " + reply);
        reply = client.ask(command);
      }
      return reply;
    }
  }

  private static List<String> names(String prefix, int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> prefix + i).toList();
  }

  private static List<Integer> numbers(Pattern pattern, String state) {
    Matcher matcher = pattern.matcher(state);
    assertThat(matcher.find()).as(state).isTrue();
    List<Integer> numbers = new ArrayList<>();
    for (String pair : matcher.group(1).split(",", -1)) {
      if (!pair.isEmpty()) {
        numbers.add(Integer.parseInt(pair.substring(pair.indexOf(':') + 1)));
      }
    }
    return numbers;
  }

  /// A consumer that reads to EMPTY gets the block again after a restart; the gateways' own cursors
  /// are forgotten.
  @Test
  void b01_readingToEmptyAndRestartingRedeliversNothing() throws Exception {
    register("b01");
    for (int i = 0; i < 25; i++) {
      put(1 + i % 3, "b01", "r" + i);
    }
    assertThat(drain(1, "b01")).isEqualTo(names("r", 0, 25));
    cluster.restart();
    for (int node = 1; node <= 3; node++) {
      assertThat(drain(node, "b01")).isEmpty();
    }
    put(3, "b01", "r25");
    assertThat(drain(2, "b01")).containsExactly("r25");
  }

  /// Two GETs through two nodes return the same entry.
  @Test
  void b02_concurrentGetsThroughThreeNodesNeverReturnTheSameRecord() throws Exception {
    register("b02");
    for (int i = 0; i < 60; i++) {
      put(1 + i % 3, "b02", "r" + i);
    }
    // The roll of the last full segment gives the cursor to another node, and what is out goes
    // again.
    awaitSealed("b02", 60 / ENTRIES);
    ConcurrentLinkedQueue<String> got = new ConcurrentLinkedQueue<>();
    List<Thread> readers = new ArrayList<>();
    for (int i = 0; i < 32; i++) {
      int node = 1 + i % 3;
      readers.add(Thread.ofVirtual().start(() -> collect(node, "b02", got)));
    }
    for (Thread reader : readers) {
      reader.join();
    }
    assertThat(got).containsExactlyInAnyOrderElementsOf(names("r", 0, 60));
  }

  private static void awaitSealed(String topic, int segments) throws IOException {
    Waits.awaitSlowly(Duration.ofMinutes(1))
        .alias("rolled")
        .until(() -> numbers(SEALED, answer(1, "STATE " + topic)).size() >= segments);
  }

  private static void collect(int node, String topic, ConcurrentLinkedQueue<String> got) {
    try {
      got.addAll(drain(node, topic));
    } catch (IOException e) {
      got.add(e.toString());
    }
  }

  /// Writes that land after the count of a sealed segment was taken are acked and never delivered.
  @Test
  void b09_everythingAckedWhileSegmentsRollIsDeliveredOnceAndInOrder() throws Exception {
    register("b09");
    AtomicInteger failed = new AtomicInteger();
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      int writer = i;
      writers.add(Thread.ofVirtual().start(() -> write(writer, failed)));
    }
    for (Thread writer : writers) {
      writer.join();
    }
    assertThat(failed).hasValue(0);
    List<String> got = drain(2, "b09");
    List<String> wanted = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      wanted.addAll(names("w" + i + "-", 0, 8));
      String prefix = "w" + i + "-";
      assertThat(got.stream().filter(text -> text.startsWith(prefix)))
          .isEqualTo(names(prefix, 0, 8));
    }
    assertThat(got).containsExactlyInAnyOrderElementsOf(wanted);
  }

  private static void write(int writer, AtomicInteger failed) {
    try (WalrusClient client = cluster.client(1 + writer % 3)) {
      for (int i = 0; i < 8; i++) {
        if (!client.ask("PUT b09 w" + writer + "-" + i).equals("OK")) {
          failed.incrementAndGet();
        }
      }
    } catch (IOException e) {
      failed.incrementAndGet();
    }
  }

  /// Rollovers that are proposed twice seal the next segment with the count of the last.
  @Test
  void b10_eachRollSealsOneSegmentAtItsOwnEnd() throws Exception {
    register("b10");
    for (int i = 0; i < 45; i++) {
      put(1 + i % 3, "b10", "r" + i);
    }
    try (WalrusClient client = cluster.client(3)) {
      String state = client.ask("STATE b10");
      assertThat(numbers(SEALED, state)).as(state).containsExactly(10, 10, 10, 10);
      assertThat(state)
          .startsWith("{\"current_segment\":5,")
          .contains(",\"last_sealed_entry_offset\":40,");
      List<Integer> leaders = numbers(LEADERS, state);
      assertThat(leaders).hasSize(5);
      for (int i = 1; i < leaders.size(); i++) {
        assertThat(leaders.get(i)).as(state).isEqualTo(1 + leaders.get(i - 1) % 3);
      }
      assertThat(new TreeSet<>(leaders)).containsExactly(1, 2, 3);
    }
    assertThat(drain(1, "b10")).isEqualTo(names("r", 0, 45));
  }

  /// Entry counts are forgotten by a restart: with a limit of ten, the last five of fifteen are
  /// never delivered.
  @Test
  void b11_aRestartInTheMiddleOfASegmentLosesNoEntry() throws Exception {
    register("b11");
    for (int i = 0; i < 5; i++) {
      put(1, "b11", "r" + i);
    }
    cluster.restart();
    for (int i = 5; i < 15; i++) {
      put(1, "b11", "r" + i);
    }
    assertThat(drain(3, "b11")).isEqualTo(names("r", 0, 15));
  }

  /// What is written in the first seconds of a fresh cluster is rolled over with a count of 0.
  @Test
  void b12_whatAFreshClusterTookInItsFirstMomentIsThere() throws Exception {
    assertThat(FIRST_REPLIES).containsExactly("OK", "OK");
    try (WalrusClient client = cluster.client(1)) {
      assertThat(client.ask("FETCH logs 1 0")).isEqualTo("OK 1 first");
      assertThat(client.ask("STATE logs")).startsWith("{\"current_segment\":");
    }
    assertThat(drain(3, "logs")).containsExactly("first");
  }

  /// A node cannot start for the third time.
  @Test
  void b13_everyNodeStartsAgainAndAgainWithTheSameState() throws Exception {
    register("b13");
    for (int i = 0; i < 12; i++) {
      put(1 + i % 3, "b13", "r" + i);
    }
    for (int round = 0; round < 2; round++) {
      cluster.restart();
      TreeSet<String> sealed = new TreeSet<>();
      for (int node = 1; node <= 3; node++) {
        sealed.add(answer(node, "FETCH b13 1 9") + answer(node, "FETCH b13 1 10"));
      }
      assertThat(sealed).containsExactly("OK 10 r9EMPTY");
    }
    assertThat(drain(2, "b13")).isEqualTo(names("r", 0, 12));
  }

  /// Snapshots of the metadata are empty: a node that is sent one fails, and so does each start
  /// after the entries before it were dropped.
  @Test
  void b14_whoStartsFromASnapshotKnowsEveryTopic() throws Exception {
    int topics = 60;
    try (WalrusCluster fresh =
        new WalrusCluster(
            dir.resolve("b14"), "floe.metadata { snapshot-entries = 10, tail-entries = 5 }")) {
      fresh.start();
      fresh.stop(3);
      try (WalrusClient client = fresh.client(1)) {
        for (int i = 0; i < topics; i++) {
          assertThat(client.ask("REGISTER t" + i)).isEqualTo("OK");
        }
      }
      fresh.start(3);
      knowsAll(fresh, 3, topics);
      fresh.restart();
      for (int node = 1; node <= 3; node++) {
        knowsAll(fresh, node, topics);
      }
    }
  }

  private static void knowsAll(WalrusCluster cluster, int node, int topics) throws IOException {
    try (WalrusClient client = cluster.client(node)) {
      for (int i = 0; i < topics; i++) {
        assertThat(client.ask("STATE t" + i)).startsWith("{\"current_segment\":1,");
      }
    }
  }

  /// A rollover of a topic that nobody knows is an error of the storage to the metadata group: it
  /// stops on every node, and again at each start. (Votes and entries that are acked before their
  /// sync are the other half of the number; `consensus` has the tests.)
  @Test
  void b15_aCommandThatCannotBeCarriedOutStopsNobody() throws Exception {
    register("b15");
    for (int node = 1; node <= 3; node++) {
      PartitionId nowhere = new PartitionId(new TopicId(UUID.randomUUID()), 0);
      assertThat(
              ((NodeAdmin) cluster.log(node).admin())
                  .submit(
                      new MetadataCommand.BeginSeal(nowhere, new SegmentId(1), new NodeId(node)))
                  .toCompletableFuture()
                  .get(60, TimeUnit.SECONDS))
          .isInstanceOf(CommandResult.Refused.class);
      put(node, "b15", "r" + node);
    }
    cluster.restart();
    register("b15-later");
    put(1, "b15", "r4");
    assertThat(drain(2, "b15")).isEqualTo(names("r", 1, 5));
  }

  /// Each full segment makes another node the topic's writer, whether it has a listener or not.
  @Test
  void nodesWithoutAListenerWriteTopicsForClientsOfOthers() throws Exception {
    assertThat(REPLIES_OF_THE_ONLY_LISTENER).hasSize(1 + 3 * ENTRIES).containsOnly("OK");
    try (WalrusClient client = cluster.client(2)) {
      assertThat(new TreeSet<>(numbers(LEADERS, client.ask("STATE only")))).hasSize(3);
    }
  }

  /// What tools do that reset a group, through any node.
  @Test
  void aResetOfTheCursorsGroupMovesThem() throws Exception {
    register("reset");
    for (int i = 0; i < 15; i++) {
      put(1, "reset", "r" + i);
    }
    assertThat(drain(1, "reset")).isEqualTo(names("r", 0, 15));
    for (int node = 1; node <= 3; node++) {
      CommitResult result =
          cluster
              .log(node)
              .groups()
              .commit(
                  Caller.ANONYMOUS,
                  OffsetCommit.plain(
                      GroupCursorStore.GROUP,
                      Map.of(new GroupPartition("reset", 0), CommittedOffset.of(4 + node))))
              .toCompletableFuture()
              .get(60, TimeUnit.SECONDS);
      assertThat(result.isComplete()).isTrue();
      assertThat(drain(1 + node % 3, "reset")).isEqualTo(names("r", 4 + node, 15));
    }
  }

  /// A node that does not know yet that it lost the topic.
  @Test
  void aFormerWriterSetsNoCursorBack() throws Exception {
    register("former");
    for (int i = 0; i < 15; i++) {
      put(1, "former", "r" + i);
    }
    assertThat(drain(1, "former")).isEqualTo(names("r", 0, 15));
    int former =
        Objects.requireNonNull(cluster.log(1).log().metadata().topic("former"))
            .partitions()
            .getFirst()
            .chain()
            .getFirst()
            .epoch();
    // The coordinator knows of the newer one from its log alone.
    cluster.restart();
    for (int node = 1; node <= 3; node++) {
      GroupCursorStore store =
          new GroupCursorStore(cluster.log(node).log(), cluster.log(node).groups());
      assertThat(save(store, "former", former, 9)).isFalse();
      assertThat(saved(store, "former")).isEqualTo(15);
    }
  }

  /// The coordinator shows none of two commits that come together to the other.
  @Test
  void theNewerOfTwoWritersThatSaveTogetherWins() throws Exception {
    register("together");
    GroupCursorStore one = new GroupCursorStore(cluster.log(1).log(), cluster.log(1).groups());
    GroupCursorStore two = new GroupCursorStore(cluster.log(2).log(), cluster.log(2).groups());
    for (int epoch = 1_000; epoch < 1_100; epoch += 2) {
      int newer = epoch + 1;
      CompletableFuture<Boolean> saving =
          CompletableFuture.supplyAsync(
              () -> save(one, "together", newer, newer), Thread::startVirtualThread);
      save(two, "together", epoch, 0);
      assertThat(saving.get(60, TimeUnit.SECONDS)).isTrue();
      assertThat(saved(two, "together")).isEqualTo(newer);
    }
  }

  private static boolean save(GroupCursorStore store, String topic, int epoch, long offset) {
    return settled(() -> store.save(topic, epoch, new CursorStore.Place(offset, 0)))
        .handle((_, failure) -> failure == null)
        .join();
  }

  private static long saved(GroupCursorStore store, String topic) {
    return settled(() -> store.load(topic)).join().orElseThrow().offset();
  }

  /// Asks until the coordinator is there.
  private static <T> CompletableFuture<T> settled(Supplier<CompletionStage<T>> question) {
    while (true) {
      CompletableFuture<T> answer = question.get().toCompletableFuture();
      Throwable failure = answer.handle((_, thrown) -> thrown).join();
      while (failure instanceof CompletionException && failure.getCause() != null) {
        failure = failure.getCause();
      }
      if (!(failure instanceof GroupException refused && refused.error().isRetriable())) {
        return answer;
      }
      LockSupport.parkNanos(50_000_000);
    }
  }

  /// A dead node: its topics cannot be written or read until it comes back. (Statement 2.)
  @Test
  void anyNodeMayEndAndTheOthersGoOn() throws Exception {
    register("away");
    for (int i = 0; i < 12; i++) {
      put(1 + i % 3, "away", "r" + i);
    }
    cluster.stop(3);
    try {
      for (int i = 12; i < 30; i++) {
        put(1 + i % 2, "away", "r" + i);
      }
      assertThat(drain(2, "away")).isEqualTo(names("r", 0, 30));
    } finally {
      cluster.start(3);
    }
    assertThat(drain(3, "away")).isEmpty();
  }
}
