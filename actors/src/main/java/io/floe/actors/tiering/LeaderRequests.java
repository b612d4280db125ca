package io.floe.actors.tiering;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.REST;
import static io.floe.model.bytes.MessageFormats.entry;
import static io.floe.model.bytes.MessageFormats.map;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.actors.log.LogService;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.PointFlush;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Both ends of [PeerService#TIERING], by which the writer of a restore point asks the leaders.
final class LeaderRequests implements PartitionLeaders {
  private static final int PARTITIONS_MAX = 2_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// See [PartitionLeaders#flush].
  static final PeerCall<Map<PartitionId, Long>, Map<PartitionId, Ends>> FLUSH =
      PeerCall.of(
          PeerService.TIERING,
          1,
          map(list(I32, entry(PARTITION, I64))),
          map(list(I32, entry(PARTITION, record(Ends.class, I64, I64)))),
          TIMEOUT);

  /// From the index of a partition of the offsets topic to an `OffsetsExport`, or to nothing.
  private static final PeerCall<Integer, byte[]> OFFSETS =
      PeerCall.of(PeerService.TIERING, 2, I32, REST, TIMEOUT);

  /// The same for the share groups' topic. Since feature level 11.
  private static final PeerCall<Integer, byte[]> SHARE_STATES =
      PeerCall.of(PeerService.TIERING, 3, I32, REST, TIMEOUT);

  private final NodeTiering.Parts parts;
  private final LogService node;
  private final NodeHost host;
  private final Peers peers;

  LeaderRequests(NodeTiering.Parts parts, LogService node, NodeHost host) {
    this.parts = parts;
    this.node = node;
    this.host = host;
    peers = new Peers(node.peers(), node.jobs().run("tiering-call"));
  }

  @Override
  public Map<PartitionId, Ends> flush(SortedMap<PartitionId, Long> sealBelow) {
    Function<List<PartitionId>, Map<PartitionId, Long>> request =
        led -> {
          Map<PartitionId, Long> share = new LinkedHashMap<>();
          led.forEach(id -> share.put(id, Objects.requireNonNull(sealBelow.get(id))));
          return share;
        };
    return new TreeMap<>(
        LeaderCalls.toLeaders(node.log())
            .ask(sealBelow.keySet(), peers, FLUSH, PARTITIONS_MAX, request)
            .join());
  }

  @Override
  public byte @Nullable [] groupOffsets(PartitionId partition) {
    NodeId leader = LeaderCalls.leader(node.log(), partition);
    byte[] response =
        leader == null
            ? new byte[0]
            : peers
                .call(leader, export(partition.topic()), partition.index())
                .exceptionally(_ -> new byte[0])
                .join();
    return response.length == 0 ? null : response;
  }

  static PeerCall<Integer, byte[]> export(TopicId topic) {
    return topic.equals(TopicId.SHARE_GROUP_STATE) ? SHARE_STATES : OFFSETS;
  }

  @Override
  public void pause() throws TieringException {
    if (!host.pause(PointFlush.POLL_MILLIS)) {
      throw new TieringException("the node is stopping");
    }
  }

  /// Answers the other nodes from now on.
  void serve() {
    peers.serve(
        FLUSH.handler(this::flushHere),
        OFFSETS.asyncHandler(
            (_, index) -> exportHere(host.metadata().topic(TopicNames.GROUP_OFFSETS), index)),
        SHARE_STATES.asyncHandler(
            (_, index) -> exportHere(host.metadata().topic(TopicId.SHARE_GROUP_STATE), index)));
  }

  private CompletionStage<byte[]> exportHere(@Nullable TopicRecord topic, int index) {
    return topic == null
        ? CompletableFuture.completedStage(new byte[0])
        : node.groups().exportOffsets(new PartitionId(topic.id(), index));
  }

  private Map<PartitionId, Ends> flushHere(Map<PartitionId, Long> sealBelow) {
    MetadataState state = host.metadata();
    Map<PartitionId, PartitionLog> led = new LinkedHashMap<>();
    sealBelow.forEach(
        (id, offset) -> {
          PartitionRecord partition = state.partition(id);
          PartitionLog log = parts.directory().get(id);
          if (partition != null && log != null) {
            led.put(id, log);
            if (partition.last().baseOffset() < offset) {
              parts.rolls().roll(id, partition.last().id(), "restore point");
            }
          }
        });
    Map<PartitionId, Ends> ends = new LinkedHashMap<>();
    led.forEach(
        (id, log) -> {
          // In this order, so that the markers below the stable offset lie below the watermark.
          long stable = log.lastStableOffset();
          ends.put(id, new Ends(log.highWatermark(), stable));
        });
    return ends;
  }
}
