package io.floe.actors.replication;

import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.EMPTY;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static io.floe.model.metadata.IdFormats.SEGMENT;

import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.bytes.MessageFormats.Empty;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// Asks the writers to roll the open segments whose replica here is on a disk that is full or is
/// being emptied. The store places the successors on other disks.
///
/// A request is repeated until the segment is sealed.
final class StrandedSegments {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Each roll is a change of the metadata and a seal on every replica.
  private static final int ROLLS_MAX = 64;

  record Roll(PartitionId partition, SegmentId segment) {}

  static final PeerCall<Roll, Empty> ROLL =
      PeerCall.of(PeerService.ROLL, record(Roll.class, PARTITION, SEGMENT), EMPTY, INTERVAL);

  enum Tick {
    TICK
  }

  private StrandedSegments() {}

  /// Rolls what other nodes, or this one, ask for.
  static void serve(PeerRpc calls, Replication.Writers writers) {
    Peers.inline(calls)
        .serve(
            ROLL.asyncHandler(
                (from, roll) -> {
                  String reason = "its replica on node " + from + " must leave a disk";
                  writers.roll(roll.partition(), roll.segment(), reason, null);
                  return CompletableFuture.completedFuture(new Empty());
                }));
  }

  static Behavior<Tick> create(
      SegmentStore store, PeerRpc calls, Supplier<MetadataState> metadata) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Tick.TICK, INTERVAL);
          return Behaviors.receiveMessage(
              _ -> {
                requestRolls(store.stranded(), Peers.inline(calls), metadata.get());
                return Behaviors.same();
              });
        });
  }

  private static void requestRolls(List<SegmentSpec> stranded, Peers peers, MetadataState state) {
    List<SegmentSpec> shuffled = new ArrayList<>(stranded);
    // Segments that cannot be rolled must not keep the others waiting.
    Collections.shuffle(shuffled);
    int requests = 0;
    for (SegmentSpec spec : shuffled) {
      PartitionRecord partition = state.partition(spec.partition());
      if (partition != null
          && partition.last().id().equals(spec.id())
          && partition.last().state() instanceof SegmentState.Open) {
        Roll roll = new Roll(spec.partition(), spec.id());
        var _ = peers.call(partition.last().writer().node(), ROLL, roll);
        if (++requests == ROLLS_MAX) {
          return;
        }
      }
    }
  }
}
