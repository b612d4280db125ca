package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.Fault;
import io.floe.multijvm.fault.Faults;
import io.floe.multijvm.fault.Proof;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real partitions: packets between the nodes are lost, clients reach all of them.
@Tag("full")
final class PartitionMultiJvmTest {
  private static final Duration CALL = Duration.ofSeconds(6);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /// Longer than the failure detector and the split-brain resolver take together.
  private static final Duration PEKKO_DECIDES = Duration.ofSeconds(25);

  private static final Pattern UP =
      Pattern.compile("member of the Pekko cluster is up member=(\\d+)");
  private static final Pattern REMOVED =
      Pattern.compile("member of the Pekko cluster is removed member=(\\d+)");

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void aMinorityCommitsNothingAndServesWhatItKnowsTheMajorityGoesOn() throws Exception {
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    cluster.form(3);
    Faults faults = new Faults(cluster);
    // The hardest case: the one that is cut off leads and does not know yet that it does no more.
    int minority = faults.leader();
    int other = minority % 3 + 1;
    int third = other % 3 + 1;
    try (NodeView inMinority = new NodeView(cluster.kafka(minority), CALL);
        NodeView inMajority = new NodeView(cluster.kafka(other), CALL);
        NodeView alsoThere = new NodeView(cluster.kafka(third), CALL)) {
      assertThat(inMinority.create("before", 1, 1, "1000001")).isEqualTo(Errors.NONE);
      // A topic is answered for when every reachable node shows it.
      assertThat(inMajority.value("before")).isEqualTo("1000001");
      assertThat(alsoThere.value("before")).isEqualTo("1000001");

      Fault isolation = faults.isolate(Set.of(minority));
      isolation.inject();
      assertThat(inMinority.create("by-minority", 1, 1, "1000002"))
          .as("nobody knows what will come of it")
          .isEqualTo(Errors.REQUEST_TIMED_OUT);
      await(() -> inMajority.alter("before", "1000003") == Errors.NONE);
      await(() -> inMajority.create("by-majority", 1, 1, "1000004") == Errors.NONE);
      assertThat(alsoThere.value("before")).isEqualTo("1000003");
      assertThat(inMinority.value("before")).as("what it knew").isEqualTo("1000001");
      assertThat(inMinority.value("by-majority")).isNull();
      assertThat(faults.leader()).isNotEqualTo(minority);
      assertThat(alsoThere.topics()).doesNotContainKey("by-minority");

      Proof proof = isolation.end();
      assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
      System.out.println("RESULT partition of node " + minority + ": " + proof.evidence());
      await(() -> "1000003".equals(inMinority.value("before")));
      // What the minority took is tried again, once; all agree about it.
      await(() -> agreed(cluster).containsKey("by-majority"));
      await(() -> inMinority.create("after", 1, 1, "1000005") == Errors.NONE);
      assertThat(inMajority.value("after")).isEqualTo("1000005");
      await(() -> agreed(cluster).containsKey("after"));
      assertThat(agreed(cluster)).containsKeys("before", "by-majority", "after");
    }
    assertThat(cluster.deaths()).isNull();
  }

  @Test
  void goesOnWhenTheLeaderIsOnlyHeardOrOnlyHears() throws Exception {
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    cluster.form(3);
    Faults faults = new Faults(cluster);
    for (boolean isDeaf : new boolean[] {true, false}) {
      int leader = faults.leader();
      int other = leader % 3 + 1;
      String topic = isDeaf ? "deaf" : "mute";
      try (NodeView view = new NodeView(cluster.kafka(other), CALL)) {
        Fault fault = faults.oneWay(leader, isDeaf);
        fault.inject();
        long beganNanos = System.nanoTime();
        await(
            () -> {
              Errors error = view.create(topic, 1, 1, null);
              // An attempt of unknown fate may have been the one that did it.
              return error == Errors.NONE || error == Errors.TOPIC_ALREADY_EXISTS;
            });
        long millis = Duration.ofNanos(System.nanoTime() - beganNanos).toMillis();
        Proof proof = fault.end();
        assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
        System.out.printf(
            "RESULT leader %s: next topic after %d ms, %s%n", topic, millis, proof.evidence());
      }
      await(() -> agreed(cluster).containsKey(topic));
    }
    assertThat(cluster.deaths()).isNull();
  }

  /// TCP's backoff would keep the old connections silent for about as long again. With the long
  /// peer timeout, the links return before the failure detector has noticed their loss.
  @ParameterizedTest
  @ValueSource(strings = {"2s", "1m"})
  void nodesReconnectWhenAllLinksReturn(String peerTimeout) throws Exception {
    TestCluster cluster =
        fixture.withPartitions(
            ClusterOptions.of(3).with("floe.replication.peer-timeout", peerTimeout));
    cluster.form(3);
    await(() -> allAreUpForAll(cluster));
    Fault outage = new Faults(cluster).cutAll();
    outage.inject();
    Thread.sleep(Duration.ofSeconds(7));
    Proof proof = outage.end();
    assertThat(proof.isBitten()).as(proof.evidence()).isTrue();

    await(() -> Files.readString(cluster.log(1)).contains("a node answers again; reconnecting"));
    try (NodeView view = new NodeView(cluster.kafka(1), CALL)) {
      await(() -> view.create("after", 1, 3, null) == Errors.TOPIC_ALREADY_EXISTS);
    }
    assertThat(cluster.deaths()).isNull();
  }

  /// Whom the first seed cannot ask may have a cluster without it: it must not begin its own.
  @Test
  void theFirstSeedIsAFullMemberAgainAfterItWasCutOffForLong() throws Exception {
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    cluster.form(3);
    await(() -> allAreUpForAll(cluster));
    Fault isolation = new Faults(cluster).isolate(Set.of(1));
    isolation.inject();
    long cutOffNanos = System.nanoTime();
    await(
        () ->
            seen(cluster, 2, REMOVED).contains(1)
                && seen(cluster, 3, REMOVED).contains(1)
                && startsInItsProcess(cluster, 1) >= 2);
    // Once: a node that is alone waits for the others and does not start again and again.
    assertThat(startsInItsProcess(cluster, 1)).isEqualTo(2);
    long cutOffSeconds = Duration.ofNanos(System.nanoTime() - cutOffNanos).toSeconds();
    Proof proof = isolation.end();
    assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
    long healedNanos = System.nanoTime();
    await(() -> allShowAll(cluster));
    System.out.printf(
        "RESULT first seed cut off for %d s: all see all %d ms after it; %s%n",
        cutOffSeconds, (System.nanoTime() - healedNanos) / 1_000_000, proof.evidence());
    try (NodeView view = new NodeView(cluster.kafka(1), CALL)) {
      assertThat(view.create("after", 1, 3, null)).isEqualTo(Errors.NONE);
    }
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.kafka(1), "acks", "all"),
            new StringSerializer(),
            new StringSerializer())) {
      assertThat(producer.send(new ProducerRecord<>("after", "v")).get().offset()).isZero();
    }
    assertThat(cluster.deaths()).isNull();
  }

  /// Two nodes that lost each other and reach the third: neither of them is to blame.
  @Test
  void aBrokenLinkBetweenTwoNodesEndsNeither() throws Exception {
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    cluster.form(3);
    await(() -> allAreUpForAll(cluster));
    try (NodeView view = new NodeView(cluster.kafka(3), CALL)) {
      assertThat(view.create("written", 3, 3, null)).isEqualTo(Errors.NONE);
    }
    Fault cut = new Faults(cluster).cutPair(1, 2);
    cut.inject();
    long cutNanos = System.nanoTime();
    long longestNanos = 0;
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.kafka(3), "acks", "all"),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; System.nanoTime() - cutNanos < PEKKO_DECIDES.toNanos(); i++) {
        long sentNanos = System.nanoTime();
        producer.send(new ProducerRecord<>("written", i % 3, "", "v")).get();
        longestNanos = Math.max(longestNanos, System.nanoTime() - sentNanos);
        Thread.sleep(50);
      }
    }
    Proof proof = cut.end();
    assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
    System.out.printf(
        "RESULT one link of three cut for %d s: longest wait for an ack %d ms; %s%n",
        PEKKO_DECIDES.toSeconds(), longestNanos / 1_000_000, proof.evidence());
    assertThat(Files.readString(cluster.log(1))).contains("Marking node as UNREACHABLE");
    for (int node : cluster.ids()) {
      assertThat(seen(cluster, node, REMOVED)).as("gone for node %d", node).isEmpty();
      assertThat(startsInItsProcess(cluster, node)).isEqualTo(1);
    }
    assertThat(cluster.deaths()).isNull();
  }

  /// Each side is sure of itself and removes the other. Pekko comes to that by itself when links
  /// are cut one way in the wrong moment; here the first node is told to count on its age.
  @Test
  void twoPekkoClustersBecomeOneAgain() throws Exception {
    TestCluster cluster =
        fixture.withPartitions(
            ClusterOptions.of(3)
                .with("pekko.cluster.configuration-compatibility-check.enforce-on-join", "off"));
    String resolver = "pekko.cluster.split-brain-resolver.";
    cluster.launch(
        1,
        "--set",
        "pekko.cluster.downing-provider-class="
            + "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider",
        "--set",
        resolver + "active-strategy=keep-oldest",
        "--set",
        resolver + "keep-oldest.down-if-alone=off");
    cluster.launch(2);
    cluster.launch(3);
    cluster.awaitAllReady();
    await(() -> allShowAll(cluster) && allAreUpForAll(cluster));
    Fault isolation = new Faults(cluster).isolate(Set.of(1));
    isolation.inject();
    // Unreachable is not removed yet: before that, links that are back make all well again.
    await(
        () ->
            seen(cluster, 1, REMOVED).containsAll(Set.of(2, 3))
                && seen(cluster, 2, REMOVED).contains(1)
                && seen(cluster, 3, REMOVED).contains(1));
    Proof proof = isolation.end();
    assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
    long healedNanos = System.nanoTime();
    await(() -> allShowAll(cluster));
    System.out.printf(
        "RESULT two Pekko clusters are one %d ms after the links were back%n",
        (System.nanoTime() - healedNanos) / 1_000_000);
    assertThat(Files.readString(cluster.log(1))).contains("belong to another Pekko cluster");
    assertThat(cluster.deaths()).isNull();
  }

  private static long startsInItsProcess(TestCluster cluster, int node) throws IOException {
    return Files.readString(cluster.log(node))
        .lines()
        .filter(line -> line.contains("FileSegmentStore: store is open"))
        .count();
  }

  /// Whether every node is in one Pekko cluster with all. Clients see all nodes before that.
  private static boolean allAreUpForAll(TestCluster cluster) throws IOException {
    for (int id : cluster.ids()) {
      if (!seen(cluster, id, UP).equals(cluster.ids())) {
        return false;
      }
    }
    return true;
  }

  /// The nodes of which a node's log ever said that.
  private static Set<Integer> seen(TestCluster cluster, int node, Pattern what) throws IOException {
    return what.matcher(Files.readString(cluster.log(node)))
        .results()
        .map(line -> Integer.valueOf(line.group(1)))
        .collect(Collectors.toSet());
  }

  private static List<Integer> brokers(TestCluster cluster, int node) throws IOException {
    try (NodeView view = new NodeView(cluster.kafka(node), CALL)) {
      return view.brokers();
    }
  }

  /// Whether every node shows every node to clients.
  private static boolean allShowAll(TestCluster cluster) throws IOException {
    for (int id : cluster.ids()) {
      if (!brokers(cluster, id).equals(List.copyOf(cluster.ids()))) {
        return false;
      }
    }
    return true;
  }

  /// What all nodes show; empty as long as they show different things.
  private static Map<String, String> agreed(TestCluster cluster) throws IOException {
    Map<Integer, Map<String, String>> shown = new TreeMap<>();
    for (int id : cluster.ids()) {
      try (NodeView view = new NodeView(cluster.kafka(id), CALL)) {
        shown.put(id, view.topics());
      }
    }
    return Set.copyOf(shown.values()).size() == 1 ? shown.values().iterator().next() : Map.of();
  }

  @FunctionalInterface
  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  /// A node that was cut off for long starts anew in its process, and does not answer meanwhile.
  private static void await(Condition condition) {
    Waits.awaitSlowly(LIMIT).ignoreExceptionsInstanceOf(IOException.class).until(condition::holds);
  }
}
