package io.floe.actors.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.metadata.MetadataProtocol.Notice;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.actors.node.HostPort;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.metadata.quorum.Bootstrap;
import io.floe.consensus.metadata.quorum.LevelRange;
import io.floe.consensus.metadata.quorum.QuorumMessage;
import io.floe.consensus.raft.core.DurableEvent;
import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.testsupport.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster of one, with the real journal.
class RaftActorTest {
  private static final String SMALL_WRITES =
      "floe.journal { file-bytes = 1 MiB, write-bytes-max = 64 KiB }";

  private static final HostPort STRANGER = new HostPort("127.0.0.1", 2);

  @TempDir Path dir;
  private final MetadataRig.Identity identity = new MetadataRig.Identity();

  private MetadataRig life() {
    return MetadataRig.alone(dir, identity, "");
  }

  @Test
  void confirmsAChangeToOtherNodesOnlyThroughTheNodeAndAfterTheChange() {
    try (MetadataRig life = life()) {
      life.recovered();
      long version = life.applied(new MetadataCommand.FoundCluster("c")).state().version();

      life.metadata.tell(new MetadataProtocol.AskApplied(life.address.toString(), 1, version + 1));
      life.applied(MetadataRig.register(1, 1));

      life.node.expectMessageClass(
          MetadataProtocol.Notice.ConfirmationDue.class, MetadataRig.TIMEOUT);
    }
  }

  @Test
  void findsItsEntriesAndSnapshotsAgain() {
    long version;
    try (MetadataRig life = life()) {
      assertThat(life.recovered().isFounded()).isFalse();
      life.applied(new MetadataCommand.FoundCluster("c"));
      life.applied(MetadataRig.register(1, 1));
      // More than one snapshot's worth.
      for (int i = 0; i < 1_100; i++) {
        life.applied(new MetadataCommand.AllocateProducerIds(new NodeId(1), 1));
      }
      version = life.applied(MetadataRig.createTopic("t")).state().version();
    }
    for (int i = 1; i <= 3; i++) {
      try (MetadataRig life = life()) {
        MetadataState recovered = life.recovered();
        assertThat(recovered.version()).isEqualTo(version);
        assertThat(recovered.topic("t")).isNotNull();
        assertThat(recovered.nextProducerId()).isEqualTo(1_100);
        version = life.applied(MetadataRig.createTopic("u" + i)).state().version();
        assertThat(version).isEqualTo(recovered.version() + 1);
      }
    }
  }

  @Test
  void tellsTheNodeAndLeavesTheAnswerToIt() {
    try (MetadataRig life = life()) {
      life.recovered();
      AppliedEntry applied = life.applied(new MetadataCommand.FoundCluster("c"));
      assertThat(applied.outcome().events()).hasSize(1);
      assertThat(applied.state().isFounded()).isTrue();
      assertThat(applied.replyTo()).isEqualTo(life.proposer.getRef());
      life.proposer.expectNoMessage(Duration.ZERO);
    }
  }

  @Test
  void passesRefusalsOnWithoutChange() {
    try (MetadataRig life = life()) {
      life.recovered();
      AppliedEntry applied = life.applied(MetadataRig.createTopic("t"));
      assertThat(applied.outcome().reply())
          .isInstanceOfSatisfying(
              CommandResult.Refused.class,
              refused -> assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.CONFLICT));
      assertThat(applied.outcome().events()).isEmpty();
    }
  }

  /// One step, one write and one word to the node for all that waits: it is what makes many changes
  /// cheap.
  @Test
  void commandsThatComeTogetherAreAppliedTogether() throws Exception {
    try (SimulatedDisk disk = SimulatedDisk.mount(dir.resolve("journal"));
        MetadataRig life = life();
        AutoCloseable _ = disk.syncs()::release) {
      life.recovered();
      life.applied(new MetadataCommand.FoundCluster("c"));
      int commands = 50;
      disk.syncs().hold();
      for (int i = 0; i < commands; i++) {
        life.submit(new MetadataCommand.FoundCluster("d" + i));
      }
      life.status();
      disk.syncs().release();
      int applied = 0;
      int notices = 0;
      while (applied < commands) {
        applied +=
            life.node
                .expectMessageClass(Notice.Applied.class, MetadataRig.TIMEOUT)
                .entries()
                .size();
        notices++;
      }
      assertThat(applied).isEqualTo(commands);
      assertThat(notices).isLessThan(commands / 5);
    }
  }

  @Test
  void refusesACommandThatIsTooLargeForAMessage() {
    try (MetadataRig life = life()) {
      life.recovered();
      life.submit(new MetadataCommand.FoundCluster("c".repeat(60_000)));
      // A text of 60,000 bytes fits; the state machine refuses it.
      assertThat(life.nextAnswered().state()).isSameAs(MetadataState.EMPTY);
      var configs = new java.util.TreeMap<String, String>();
      for (int i = 0; i < 4; i++) {
        configs.put("c" + i, "x".repeat(60_000));
      }
      life.submit(
          new MetadataCommand.CreateTopic(new TopicId(UUID.randomUUID()), "t", 1, 1, configs));
      Outcome outcome = life.proposer.expectMessageClass(Outcome.class, MetadataRig.TIMEOUT);
      assertThat(outcome.reply())
          .isInstanceOfSatisfying(
              CommandResult.Refused.class,
              refused ->
                  assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.LIMIT_REACHED));
    }
  }

  /// What a node says to a stranger that asks until it hears something. Nobody is there to get the
  /// answer.
  private static Bootstrap.Answer answerOf(MetadataRig life) {
    TestProbe<DeadLetter> answers = life.kit.createDeadLetterProbe();
    QuorumMessage.Probe probe =
        new QuorumMessage.Probe(
            STRANGER.toString(),
            STRANGER.host(),
            new MemberId(new NodeId(2), new StoreIncarnation(2)),
            "another",
            0,
            LevelRange.THIS_RELEASE);
    while (true) {
      life.metadata.tell(new MetadataProtocol.Remote(probe));
      try {
        if (answers.receiveMessage(Duration.ofMillis(20)).message()
            instanceof MetadataProtocol.Remote(QuorumMessage.ProbeAnswered answered)) {
          return answered.answer();
        }
      } catch (AssertionError nothingYet) {
        // Ask again.
      }
    }
  }

  /// The asker, with an empty directory, would found a second cluster.
  @Test
  void neverSaysThatItHasNoClusterWhileItReadsItsLog() {
    try (MetadataRig life = life()) {
      life.recovered();
    }
    try (MetadataRig life = life()) {
      assertThat(answerOf(life).clusterId()).isNotNull().isEqualTo(identity.clusterId());
    }
  }

  /// The write of the beginning is reported as failed, then the log is read again and has it.
  @Test
  void beginsItsLogOnce() {
    List<HostPort> seeds = List.of(new HostPort("127.0.0.1", 1), STRANGER);
    try (MetadataRig life = MetadataRig.alone(dir, identity, "", seeds)) {
      assertThat(answerOf(life).clusterId()).isNull();
      identity.joining("AAAAAAAAAAAAAAAAAAAAAA");
      DurableState stored = new DurableState();
      stored.apply(new DurableEvent.HardState(1, null));
      life.metadata.tell(new MetadataProtocol.LogRead(stored));
      // Who still wants to begin a log refuses to do it beside a node with the same id.
      MemberId same = new MemberId(new NodeId(1), new StoreIncarnation(2));
      life.metadata.tell(
          new MetadataProtocol.Remote(
              new QuorumMessage.ProbeAnswered(
                  new Bootstrap.Answer(
                      STRANGER.toString(),
                      same,
                      null,
                      false,
                      "",
                      false,
                      LevelRange.THIS_RELEASE,
                      0),
                  null)));
      life.status();
      life.node.expectNoMessage(Duration.ofMillis(100));
    }
  }

  @Test
  void aWipedLogIsNotANewOne() {
    try (MetadataRig life = life()) {
      life.recovered();
    }
    dir = dir.resolve("elsewhere");
    try (MetadataRig life = life()) {
      Notice.Failed failed = life.node.expectMessageClass(Notice.Failed.class, MetadataRig.TIMEOUT);
      assertThat(failed.message()).contains("wiped");
    }
  }

  /// The reply to an entry of the log would go through the node.
  @Test
  void keepsACommandOfAHigherFeatureLevelOutOfTheLog() {
    try (MetadataRig life = life()) {
      life.recovered();
      life.applied(new MetadataCommand.FoundCluster("c"));
      life.submit(new MetadataCommand.CancelReassignments(new TopicId(new UUID(1, 1)), List.of()));
      assertThat(life.proposer.receiveMessage(MetadataRig.TIMEOUT).reply().toString())
          .contains("floe cluster upgrade finalize");
      life.node.expectNoMessage(Duration.ZERO);
    }
  }

  @Test
  void refusesToRunOnALogOfAFutureFeatureLevel() {
    long session = 3; // After the founding entry and the first entry of the term.
    Payload raise = Payload.of(new byte[] {7, 22, 0, 99, 0, 0, 0, 0});
    for (int start = 0; start < 2; start++) {
      try (MetadataRig life = life()) {
        if (start == 0) {
          life.recovered();
          for (SessionCommand command :
              List.of(
                  new SessionCommand.Open(), new SessionCommand.Execute(session, 0, 0, raise))) {
            life.metadata.tell(
                new MetadataProtocol.Remote(new QuorumMessage.Forwarded(command.encode())));
          }
        }
        assertThat(life.node.expectMessageClass(Notice.Failed.class, MetadataRig.TIMEOUT).message())
            .startsWith("the cluster is at feature level 99, but this release of Floe supports");
      }
    }
  }

  @Test
  void endsWhenItsJournalCannotBeOpened() throws IOException {
    Files.createDirectories(dir);
    Files.writeString(dir.resolve("journal"), "a file where a directory has to be");
    try (MetadataRig life = life()) {
      life.node.expectTerminated(life.metadata, MetadataRig.TIMEOUT);
      life.node.expectNoMessage(Duration.ZERO);
    }
  }

  @Test
  void endsWhenAnEntryCannotBeStored() {
    try (MetadataRig life = MetadataRig.alone(dir, identity, SMALL_WRITES)) {
      life.recovered();
      life.applied(new MetadataCommand.FoundCluster("c"));
      var configs = new java.util.TreeMap<String, String>();
      configs.put("a", "x".repeat(60_000));
      configs.put("b", "x".repeat(60_000));
      life.submit(
          new MetadataCommand.CreateTopic(
              new io.floe.model.TopicId(java.util.UUID.randomUUID()), "t", 1, 1, configs));
      life.node.expectTerminated(life.metadata, MetadataRig.TIMEOUT);
      life.proposer.expectNoMessage(Duration.ZERO);
    }
    try (MetadataRig life = life()) {
      assertThat(life.recovered().topicCount()).isZero();
    }
  }

  /// The journal refuses it: the node would end, and again after every start.
  @Test
  void goesOnWhenASnapshotIsTooLargeToBeWritten() {
    Random random = new Random(1);
    try (MetadataRig life = MetadataRig.alone(dir, identity, SMALL_WRITES)) {
      life.recovered();
      life.applied(new MetadataCommand.FoundCluster("c"));
      for (int i = 0; i < 250; i++) {
        byte[] noise = new byte[750];
        random.nextBytes(noise);
        life.applied(
            new MetadataCommand.AlterGroupConfigs(
                "group" + i,
                List.of(
                    new MetadataCommand.ConfigChange(
                        "a", Base64.getEncoder().encodeToString(noise)))));
      }
    }
    try (MetadataRig life = MetadataRig.alone(dir, identity, SMALL_WRITES)) {
      assertThat(life.recovered().configuredGroups()).hasSize(250);
    }
  }
}
