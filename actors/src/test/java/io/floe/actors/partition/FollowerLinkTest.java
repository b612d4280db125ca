package io.floe.actors.partition;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.fake;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.ReplicationRig;
import io.floe.actors.replication.ScriptedPeer;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.FollowerSettings;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import io.floe.testsupport.Waits;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowerLinkTest {
  private static final SegmentId SEGMENT = new SegmentId(1);

  private final Deque<SegmentWriterCommand.OfFollower> later = new ArrayDeque<>();
  private final List<SegmentId> damaged = new ArrayList<>();
  private int reads;

  /// Runs what was left for the writer's actor, as far as it comes to an end.
  private void settle(FollowerLink link) {
    for (int i = 0; i < 100 && !later.isEmpty(); i++) {
      link.receive(later.remove());
    }
  }

  private FollowerLink link(DataPlane plane, OpenSegment segment, SegmentReads file) {
    return new FollowerLink(
        plane,
        new SegmentRecord(
            SEGMENT,
            1,
            0,
            SELF.writer(),
            List.of(SELF.replica(), OTHER.replica()),
            2,
            new SegmentState.Open()),
        1,
        FollowerSettings.DEFAULT,
        segment,
        null,
        file,
        Runnable::run,
        later::add,
        event -> {},
        damaged::add);
  }

  @Test
  void repeatsAnUnansweredLeadershipCheckWhenTheFollowerStarts(@TempDir Path dir) throws Exception {
    StoreIncarnation store = OTHER.replica().incarnation();
    var started =
        new SegmentWriterCommand.Followed(
            OTHER.id(),
            new FollowerEvent.StatusTold(
                new ReplicationMessage.Status(SEGMENT, store, 1, 0, 0, 0, true)));
    try (ScriptedPeer peer = new ScriptedPeer(dir)) {
      peer.watch(SEGMENT);
      FollowerLink link =
          link(
              peer.testedPlane(),
              fake(OpenSegment.class, (_, _) -> 0L),
              fake(SegmentReads.class, (_, _) -> null));

      link.checkLeadership(1);
      link.receive(started);
      link.receive(
          new SegmentWriterCommand.LeadershipAnswered(
              OTHER.id(), new ReplicationMessage.LeadershipReply(SEGMENT, store, 1, 0)));
      link.receive(started);
      link.checkLeadership(2);

      for (long nonce : new long[] {1, 1, 2}) {
        assertThat(peer.next(ReplicationMessage.LeadershipCheck.class).nonce()).isEqualTo(nonce);
      }
    }
  }

  @Test
  void asksForNoStatusWhileTheTransportStillHoldsAFrame(@TempDir Path dir) throws Exception {
    long resendNanos = FollowerSettings.DEFAULT.resendNanos();
    try (ScriptedPeer peer = new ScriptedPeer(dir)) {
      DataPlane plane = peer.testedPlane();
      peer.watch(SEGMENT);
      FollowerLink link =
          link(
              plane,
              fake(OpenSegment.class, (_, _) -> 0L),
              fake(SegmentReads.class, (_, _) -> null));
      link.tick(System.nanoTime() - resendNanos);
      link.step(new FollowerEvent.SessionOpened());
      var _ = peer.next(ReplicationMessage.AskStatus.class);
      link.step(
          new FollowerEvent.StatusTold(
              new ReplicationMessage.Status(
                  SEGMENT, OTHER.replica().incarnation(), 1, 0, 0, 0, true)));

      Runnable release = peer.blockData();
      link.receive(
          new SegmentWriterCommand.FrameOffered(OTHER.id(), new FollowerEvent.Sent(0, 10, 1_000)));
      Waits.await().until(() -> plane.inTransitNanos(OTHER.id()) >= resendNanos / 2);
      long offeredNanos = System.nanoTime();
      link.tick(offeredNanos);
      link.checkLeadership(1);
      release.run();
      assertThat(peer.next(ReplicationMessage.OfSegment.class))
          .isInstanceOf(ReplicationMessage.LeadershipCheck.class);

      Waits.await()
          .until(() -> System.nanoTime() - plane.inTransitNanos(OTHER.id()) > offeredNanos);
      link.tick(System.nanoTime() + resendNanos);
      assertThat(peer.next(ReplicationMessage.AskStatus.class).segment()).isEqualTo(SEGMENT);
    }
  }

  @Test
  void readsADamagedFileAgainOnlyAfterAPause(@TempDir Path dir) throws Exception {
    OpenSegment segment =
        fake(OpenSegment.class, (method, _) -> method.equals("durableEnd") ? 10L : null);
    SegmentReads file =
        fake(
            SegmentReads.class,
            (_, _) -> {
              reads++;
              throw new StoreException(StoreException.Category.DAMAGED, "for the test");
            });
    try (DataPlane plane = ReplicationRig.plane(dir)) {
      FollowerLink link = link(plane, segment, file);
      link.tick(0);
      link.step(new FollowerEvent.SessionOpened());
      link.step(
          new FollowerEvent.StatusTold(
              new ReplicationMessage.Status(
                  SEGMENT, OTHER.replica().incarnation(), 1, 0, 0, 0, true)));
      link.step(new FollowerEvent.Appended(10, 1_000));
      settle(link);
      assertThat(reads).isEqualTo(1);
      assertThat(damaged).containsExactly(SEGMENT);
      link.tick(FollowerSettings.DEFAULT.resendNanos() - 1);
      settle(link);
      assertThat(reads).isEqualTo(1);
      link.tick(FollowerSettings.DEFAULT.resendNanos());
      settle(link);
      assertThat(reads).isEqualTo(2);
    }
  }
}
