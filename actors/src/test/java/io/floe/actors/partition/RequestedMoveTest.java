package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.api.log.AppendResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.SegmentId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An operator asks for a move once, so it must survive a moment at which it cannot start.
class RequestedMoveTest {
  private static final ActorTestKit kit = TestKits.withManualTime();

  private final PartitionRig rig = new PartitionRig(kit, 0);

  @BeforeEach
  void startWriter() throws Exception {
    rig.store.automatic();
    rig.hasLivenessView = true;
    awaitWriter();
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void waitsUntilThisNodeHasAppliedItsSegment() throws Exception {
    move(open());
    MetadataProtocol.Submit first = rig.proposal();
    MetadataProtocol.Outcome outcome = rig.applyOnly(first);
    move(open());
    rig.tellChain();
    first.replyTo().tell(outcome);
    assertRollsAfterAPause();
  }

  @Test
  void waitsForTheWriterOfItsSegment() throws Exception {
    move(open());
    MetadataProtocol.Submit first = rig.proposal();
    MetadataProtocol.Outcome outcome = rig.applyOnly(first);
    rig.tellChain();
    move(open());
    awaitRouter();
    first.replyTo().tell(outcome);
    assertRollsAfterAPause();
  }

  @Test
  void waitsForTheEndOfAMetadataOutage() throws Exception {
    rig.isMetadataAnswering = false;
    move(open());
    awaitWriter();
    rig.isMetadataAnswering = true;
    assertRollsAfterAPause();
  }

  @Test
  void isGivenUpAfterHalfAMinute() throws Exception {
    rig.isMetadataAnswering = false;
    move(open());
    for (int i = 0; i < 60; i++) {
      pause();
    }
    awaitWriter();
    rig.isMetadataAnswering = true;
    assertNoRollAfterAPause();
  }

  @Test
  void doesNotRollTheNextSegment() throws Exception {
    move(open());
    rig.applyAndAnswer(rig.proposal());
    assertNoRollAfterAPause();
  }

  private SegmentId open() {
    return rig.record().last().id();
  }

  private void move(SegmentId segment) {
    rig.router.tell(new PartitionCommand.Roll(segment, "test", rig.self.node(), null));
  }

  private void assertRollsAfterAPause() throws Exception {
    pause();
    MetadataCommand.SealAndOpen roll = (MetadataCommand.SealAndOpen) rig.proposal().command();
    assertThat(roll.items().getFirst().segment()).isEqualTo(open());
  }

  private void assertNoRollAfterAPause() throws Exception {
    pause();
    awaitWriter();
    rig.metadataLog.expectNoMessage(Duration.ZERO);
  }

  private void pause() throws Exception {
    awaitWriter();
    ManualTime.get(kit.system()).timePasses(Duration.ofMillis(500));
  }

  /// Returns when the open segment's writer has handled every message that was sent before.
  private void awaitWriter() throws Exception {
    assertThat(rig.append("x").get(60, TimeUnit.SECONDS)).isInstanceOf(AppendResult.Acked.class);
  }

  private void awaitRouter() throws Exception {
    CompletableFuture<Boolean> handled = new CompletableFuture<>();
    rig.router.tell(new PartitionCommand.StopWriter(new SegmentId(Integer.MAX_VALUE), handled));
    handled.get(60, TimeUnit.SECONDS);
  }
}
