package io.floe.actors.replication;

import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// Asks the writers to roll the open segments whose replica here is on a disk that is full or is
/// being emptied. The store places the successors on other disks.
///
/// A request is `topic id 16 | partition 4 | segment 8`, and has an empty response. It is repeated
/// until the segment is sealed.
final class StrandedSegments {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Each roll is a change of the metadata and a seal on every replica.
  private static final int ROLLS_MAX = 64;

  private static final int REQUEST_BYTES = 28;

  enum Tick {
    TICK
  }

  private StrandedSegments() {}

  /// Rolls what other nodes, or this one, ask for.
  static void serve(PeerRpc calls, Replication.Writers writers) {
    calls.serve(
        PeerService.ROLL,
        (from, request, reply) -> {
          TopicId topic = new TopicId(new UUID(request.getLong(), request.getLong()));
          writers.roll(
              new PartitionId(topic, request.getInt()),
              new SegmentId(request.getLong()),
              "its replica on node " + from + " must leave a disk",
              null);
          reply.send(ByteBuffer.allocate(0));
        });
  }

  static Behavior<Tick> create(
      SegmentStore store, PeerRpc calls, Supplier<MetadataState> metadata) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Tick.TICK, INTERVAL);
          return Behaviors.receiveMessage(
              _ -> {
                requestRolls(store.stranded(), calls, metadata.get());
                return Behaviors.same();
              });
        });
  }

  private static void requestRolls(List<SegmentSpec> stranded, PeerRpc calls, MetadataState state) {
    List<SegmentSpec> shuffled = new ArrayList<>(stranded);
    // Segments that cannot be rolled must not keep the others waiting.
    Collections.shuffle(shuffled);
    int requests = 0;
    for (SegmentSpec spec : shuffled) {
      PartitionRecord partition = state.partition(spec.partition());
      if (partition != null
          && partition.last().id().equals(spec.id())
          && partition.last().state() instanceof SegmentState.Open) {
        var _ =
            calls.call(partition.last().writer().node(), PeerService.ROLL, request(spec), INTERVAL);
        if (++requests == ROLLS_MAX) {
          return;
        }
      }
    }
  }

  private static ByteBuffer request(SegmentSpec spec) {
    UUID topic = spec.partition().topic().value();
    return ByteBuffer.allocate(REQUEST_BYTES)
        .putLong(topic.getMostSignificantBits())
        .putLong(topic.getLeastSignificantBits())
        .putInt(spec.partition().index())
        .putLong(spec.id().value())
        .flip();
  }
}
