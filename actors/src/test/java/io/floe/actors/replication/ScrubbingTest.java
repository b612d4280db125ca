package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.after;
import static io.floe.actors.replication.ReplicationRig.fake;
import static io.floe.actors.replication.ReplicationRig.sealedOn;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.transit.Transit;
import io.floe.api.admin.VerificationReport;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubbingTest {
  private final ActorTestKit kit = TestKits.withManualTime();
  private final TestProbe<Scrubbing.ReportsAnswer> reports = kit.createTestProbe();
  private final BlockingQueue<Look> looks = new LinkedBlockingQueue<>();
  private final Queue<SegmentId> reported = new ConcurrentLinkedQueue<>();
  private volatile MetadataState metadata = MetadataState.EMPTY;
  private final TopicId topic = new TopicId(UUID.randomUUID());
  private final PartitionId partition = new PartitionId(topic, 0);
  @TempDir Path dir;

  /// A copy that the store is to verify.
  private record Look(SegmentId segment, CompletableFuture<ScrubResult> result) {
    void end() {
      result.completeExceptionally(new IllegalStateException("not read"));
    }
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @SuppressWarnings("NullAway") // Other nodes and the metadata log are not asked.
  private ActorRef<Scrubbing.Command> scrubbing() {
    SegmentStore store =
        fake(
            SegmentStore.class,
            (method, arguments) ->
                method.equals("verify")
                    ? look((SegmentId) arguments[0])
                    : method.equals("segments") ? List.of() : null);
    Replication.Parts parts =
        new Replication.Parts(
            store,
            null,
            SELF.replica(),
            SELF.writer(),
            null,
            null,
            new ReadableEnds(),
            Runnable::run,
            Duration.ofHours(1),
            1 << 20,
            new ScrubSettings(Duration.ZERO, 1, 1, dir.resolve("scrubbed")),
            cause -> {},
            new ReplicationMetrics(),
            new TrafficMetrics(),
            new Transit(new NodeId(1), MetadataState.EMPTY));
    ActorRef<Scrubbing.Command> scrubbing =
        kit.spawn(
            Scrubbing.create(parts, () -> metadata, reported::add, (id, segment, reason) -> {}));
    settle(scrubbing); // It has read by now what an earlier life verified.
    return scrubbing;
  }

  private CompletableFuture<ScrubResult> look(SegmentId segment) {
    Look look = new Look(segment, new CompletableFuture<>());
    looks.add(look);
    return look.result();
  }

  private void sees(MetadataState state) {
    metadata = state;
  }

  private Look next() throws InterruptedException {
    return Objects.requireNonNull(looks.poll(60, TimeUnit.SECONDS));
  }

  /// Waits until it has taken all that it was told.
  private void settle(ActorRef<Scrubbing.Command> scrubbing) {
    scrubbing.tell(new Scrubbing.Reports(reports.getRef()));
    reports.receiveMessage();
  }

  private MetadataState withLastSealed(MetadataState state) {
    PartitionRecord record = Objects.requireNonNull(state.partition(partition));
    List<ReplicaId> alone = List.of(SELF.replica());
    return after(
        state,
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    partition,
                    record.last().id(),
                    0,
                    9,
                    0,
                    false,
                    alone,
                    true,
                    SELF.writer(),
                    alone,
                    1))));
  }

  /// With 300,000 copies and a cluster that changes all the time, each look would wait for a list
  /// of all of them.
  @Test
  void listsAllCopiesAtATickAndNotAfterEachLook() throws Exception {
    MetadataState state = sealedOn(SELF, topic, 1, 1);
    PartitionRecord record = Objects.requireNonNull(state.partition(partition));
    SegmentId sealed = record.chain().getFirst().id();
    SegmentId open = record.last().id();
    sees(state);
    ActorRef<Scrubbing.Command> scrubbing = scrubbing();
    scrubbing.tell(new Scrubbing.Suspect(open));
    scrubbing.tell(new Scrubbing.Suspect(sealed));
    Look first = next();
    assertThat(first.segment()).isEqualTo(sealed);
    sees(withLastSealed(state));
    first.end();
    settle(scrubbing);
    assertThat(looks).isEmpty();
    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(10));
    assertThat(next().segment()).isEqualTo(open);
  }

  @Test
  void aCopyThatWentAwayIsNotLookedAtAgain() throws Exception {
    MetadataState state = sealedOn(SELF, topic, 1, 1);
    sees(state);
    ActorRef<Scrubbing.Command> scrubbing = scrubbing();
    scrubbing.tell(
        new Scrubbing.Suspect(
            Objects.requireNonNull(state.partition(partition)).chain().getFirst().id()));
    Look look = next();
    sees(after(state, new MetadataCommand.DeleteTopic(topic)));
    look.end();
    settle(scrubbing);
    assertThat(looks).isEmpty();
  }

  @Test
  void theScrubOfAReplacedInputReportsNothing() throws Exception {
    MetadataState state = sealedOn(SELF, topic, 1, 1);
    sees(state);
    ActorRef<Scrubbing.Command> scrubbing = scrubbing();
    scrubbing.tell(
        new Scrubbing.Verify("run", topic, kit.<VerificationReport>createTestProbe().getRef()));
    Look look = next();
    sees(ReplicationRig.rewriteFirst(state, partition).state());
    look.end();
    VerificationReport report;
    do {
      scrubbing.tell(new Scrubbing.Reports(reports.getRef()));
      report = reports.receiveMessage(Duration.ofSeconds(30)).reports().getFirst();
    } while (!report.isDone());
    assertThat(report.found()).isEmpty();
    assertThat(reported).isEmpty();
  }
}
