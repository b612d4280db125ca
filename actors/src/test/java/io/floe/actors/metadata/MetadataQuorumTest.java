package io.floe.actors.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.metadata.MetadataProtocol.Notice;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Several metadata nodes in one process, each with its actor system, network and journal.
@Execution(ExecutionMode.CONCURRENT)
class MetadataQuorumTest {
  @TempDir Path dir;
  private final TreeMap<Integer, MetadataRig> running = new TreeMap<>();
  private final TreeMap<Integer, MetadataRig.Identity> identities = new TreeMap<>();
  private final List<HostPort> seeds = new ArrayList<>();

  @AfterEach
  void stop() {
    try (var closing = Executors.newVirtualThreadPerTaskExecutor()) {
      running.values().forEach(rig -> closing.execute(rig::close));
    }
  }

  private void chooseSeeds(int count) throws IOException {
    seeds.addAll(FreePorts.addresses(count));
  }

  private MetadataRig start(int id) {
    return start(id, id, "n" + id);
  }

  private MetadataRig start(int id, long store, String directory) {
    int port = id <= seeds.size() ? seeds.get(id - 1).port() : 0;
    MetadataRig rig =
        MetadataRig.among(
            dir.resolve(directory),
            identities.computeIfAbsent((int) store, any -> new MetadataRig.Identity()),
            id,
            store,
            port,
            own -> seeds,
            false);
    running.put(id, rig);
    return rig;
  }

  private MetadataRig rig(int id) {
    return Objects.requireNonNull(running.get(id));
  }

  private void kill(int id) {
    MetadataRig rig = running.remove(id);
    if (rig != null) {
      rig.close();
    }
  }

  private void formThree() throws IOException {
    chooseSeeds(3);
    for (int id = 1; id <= 3; id++) {
      start(id);
    }
    running.values().forEach(MetadataRig::recovered);
    MetadataRig first = running.firstEntry().getValue();
    first.applied(new MetadataCommand.FoundCluster("c"));
    for (int id = 1; id <= 3; id++) {
      rig(id).applied(MetadataRig.register(id, id));
    }
  }

  private static <T> T eventually(Supplier<T> value, Predicate<T> isReached) {
    return Waits.await().pollInterval(Duration.ofMillis(20)).until(value::get, isReached);
  }

  private int leader() {
    return eventually(
        () -> {
          for (Map.Entry<Integer, MetadataRig> entry : running.entrySet()) {
            if (new NodeId(entry.getKey()).equals(entry.getValue().status().leader())) {
              return entry.getKey();
            }
          }
          return 0;
        },
        id -> id > 0);
  }

  private void awaitTopics(String... names) {
    for (MetadataRig rig : running.values()) {
      eventually(
          rig::newestState,
          state -> Arrays.stream(names).allMatch(name -> state.topic(name) != null));
    }
  }

  @Test
  void threeNodesAgreeAndGoOnWithoutTheirLeader() throws IOException {
    formThree();
    for (int id = 1; id <= 3; id++) {
      rig(id).submit(MetadataRig.createTopic("t" + id));
    }
    awaitTopics("t1", "t2", "t3");
    int leader = leader();
    kill(leader);
    MetadataRig survivor = running.firstEntry().getValue();
    survivor.submit(MetadataRig.createTopic("after"));
    awaitTopics("t1", "t2", "t3", "after");
    MetadataRig back = start(leader);
    MetadataState recovered = back.recovered();
    assertThat(recovered.topic("after")).isNotNull();
    assertThat(recovered.nodes()).hasSize(3);
  }

  @Test
  void aNodeThatComesBackEmptyCountsOnlyAfterTheOldOneWasRemoved() throws IOException {
    formThree();
    int leader = leader();
    int wiped = leader == 3 ? 2 : 3;
    kill(wiped);
    MetadataRig returned = start(wiped, 100 + wiped, "wiped");
    LockSupport.parkNanos(3_000_000_000L);
    assertThat(rig(leader).status().members())
        .hasSize(3)
        .noneMatch(member -> member.store().value() == 100 + wiped);
    MetadataRig asked = rig(leader);
    TestProbe<ClusterReply> operator = asked.kit.createTestProbe();
    asked.metadata.tell(
        new MetadataProtocol.ChangeMembership(
            ClusterChange.REMOVE_NODE, new NodeId(wiped), operator.getRef()));
    // As the node does: it acts on the entry first, then the proposer hears of it.
    AppliedEntry unregistered = asked.nextAnswered();
    Objects.requireNonNull(unregistered.replyTo()).tell(unregistered.outcome());
    ClusterReply removed = operator.receiveMessage(MetadataRig.TIMEOUT);
    assertThat(removed.isDone()).as(removed.message()).isTrue();
    eventually(
        () -> asked.status().members(),
        members ->
            members.stream()
                .anyMatch(member -> member.isVoter() && member.store().value() == 100 + wiped));
    assertThat(returned.recovered().isFounded()).isTrue();
    // Of one whose former self was removed, and that never came back, only the record is left.
    asked.applied(MetadataRig.register(9, 9));
    asked.metadata.tell(
        new MetadataProtocol.ChangeMembership(
            ClusterChange.REMOVE_NODE, new NodeId(9), operator.getRef()));
    AppliedEntry forgotten = asked.nextAnswered();
    assertThat(forgotten.state().node(new NodeId(9))).isNull();
    Objects.requireNonNull(forgotten.replyTo()).tell(forgotten.outcome());
    assertThat(operator.receiveMessage(MetadataRig.TIMEOUT).isDone()).isTrue();
  }

  @Test
  void aFirstSeedThatReachesNobodyFoundsNothing() throws IOException {
    chooseSeeds(3);
    MetadataRig first = start(1);
    first.node.expectNoMessage(Duration.ofSeconds(4));
    start(2);
    start(3);
    first.recovered();
  }

  @Test
  void wipedSeedsFoundNoSecondCluster() throws IOException {
    formThree();
    kill(1);
    MetadataRig back = start(1, 101, "again");
    MetadataRig.Identity wiped = Objects.requireNonNull(identities.get(101));
    eventually(wiped::isJoined, isJoined -> isJoined);
    String clusterId = Objects.requireNonNull(identities.get(3)).clusterId();
    assertThat(wiped.clusterId()).isEqualTo(clusterId);
    back.node.expectNoMessage(Duration.ofSeconds(2));
    // With two of three wiped the third one can change nothing, and its word is enough.
    kill(2);
    MetadataRig second = start(2, 102, "too");
    MetadataRig.Identity wipedToo = Objects.requireNonNull(identities.get(102));
    eventually(wipedToo::isJoined, isJoined -> isJoined);
    assertThat(wipedToo.clusterId()).isEqualTo(clusterId);
    second.node.expectNoMessage(Duration.ofSeconds(2));
    assertThat(rig(3).status().members())
        .extracting(member -> member.store().value())
        .containsExactlyInAnyOrder(1L, 2L, 3L);
  }

  @Test
  void aLiveIdIsNotGivenTwice() throws IOException {
    formThree();
    MetadataRig intruder =
        MetadataRig.among(
            dir.resolve("intruder"), new MetadataRig.Identity(), 2, 77, 0, own -> seeds, false);
    running.put(9, intruder);
    Notice.Failed refused =
        intruder.node.expectMessageClass(Notice.Failed.class, MetadataRig.TIMEOUT);
    assertThat(refused.message()).contains("node id 2").contains("--node-id");
  }

  /// It could vote twice, and would end what the living node writes.
  @Test
  @Tag("full")
  void aCopyOfALiveNodesDirectoryIsRefused() throws IOException {
    formThree();
    kill(2);
    copy("n2", "copy");
    MetadataRig original = start(2);
    original.recovered();
    MetadataRig.Identity same = Objects.requireNonNull(identities.get(2));
    MetadataRig copy = MetadataRig.among(dir.resolve("copy"), same, 2, 2, 0, own -> seeds, false);
    running.put(9, copy);
    Notice first = copy.node.expectMessageClass(Notice.class, MetadataRig.TIMEOUT);
    assertThat(first)
        .isInstanceOfSatisfying(
            Notice.Failed.class,
            refused ->
                assertThat(refused.message())
                    .contains("node 2 is alive at " + original.address)
                    .contains("copy"));
    running.remove(9);
    copy.close();
    original.submit(MetadataRig.createTopic("after"));
    awaitTopics("after");
  }

  private void copy(String from, String to) throws IOException {
    Path source = dir.resolve(from);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, dir.resolve(to).resolve(source.relativize(file)));
      }
    }
  }

  @Test
  void aNodeOfAnotherClusterIsRefused() throws IOException {
    formThree();
    MetadataRig.Identity other = new MetadataRig.Identity();
    other.joining("AAAAAAAAAAAAAAAAAAAAAA");
    MetadataRig stranger =
        MetadataRig.among(dir.resolve("stranger"), other, 4, 78, 0, own -> seeds, false);
    running.put(9, stranger);
    Notice.Failed refused =
        stranger.node.expectMessageClass(Notice.Failed.class, MetadataRig.TIMEOUT);
    assertThat(refused.message()).contains("belongs to cluster");
  }

  @Test
  void aFourthNodeObserves() throws IOException {
    formThree();
    start(4).recovered();
    MetadataRig leader = rig(leader());
    assertThat(leader.status().members())
        .filteredOn(member -> !member.isVoter())
        .extracting(ClusterView.Member::node)
        .containsExactly(new NodeId(4));
  }

  @Test
  void whoWasRemovedHearsItAndIsNotAddedAgain() throws IOException {
    formThree();
    MetadataRig fourth = start(4);
    fourth.recovered();
    eventually(Objects.requireNonNull(identities.get(4))::memberAt, index -> index > 0);
    MetadataRig asked = rig(leader());
    TestProbe<ClusterReply> operator = asked.kit.createTestProbe();
    asked.metadata.tell(
        new MetadataProtocol.ChangeMembership(
            ClusterChange.REMOVE_NODE, new NodeId(4), operator.getRef()));
    assertThat(operator.receiveMessage(MetadataRig.TIMEOUT).isDone()).isTrue();
    Notice.Failed removed =
        fourth.node.expectMessageClass(Notice.Failed.class, MetadataRig.TIMEOUT);
    assertThat(removed.message()).contains("removed from the cluster");
    kill(4);
    // Its log does not have its removal.
    Notice.Failed again =
        start(4).node.expectMessageClass(Notice.Failed.class, MetadataRig.TIMEOUT);
    assertThat(again.message()).contains("removed from the cluster");
    assertThat(asked.status().members()).hasSize(3);
  }

  @Test
  void anyNodeTellsWhatTheLeaderKnows() throws IOException {
    formThree();
    int follower = leader() == 1 ? 2 : 1;
    ClusterView view =
        eventually(
            () -> rig(follower).status(),
            told -> told.members().stream().allMatch(member -> member.lastIndex() > 0));
    assertThat(view.members()).hasSize(3);
    assertThat(view.leader()).isNotEqualTo(new NodeId(follower));
  }
}
