package io.floe.actors.tiering;

import io.floe.actors.log.LogService;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.PointFlush;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Both ends of [PeerService#TIERING], by which the writer of a restore point asks the leaders.
///
/// ```
///   request                                     response
///   u8 1, i32 n, n × {partition, i64 offset}    i32 n, n × {partition, i64 high watermark, i64 LSO}
///   u8 2, i32 partition of the offsets topic    an OffsetsExport, or nothing
///   u8 3, i32 partition of the share topic      the same; from feature level 11
///
///   partition  i64 high, i64 low, i32 index
/// ```
final class LeaderRequests implements PartitionLeaders, PeerRpc.Handler {
  private static final int FLUSH = 1;
  private static final int OFFSETS = 2;
  private static final int SHARE_STATES = 3;
  private static final int PARTITIONS_MAX = 2_000;
  private static final int ITEM_BYTES = 28;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final NodeTiering.Parts parts;
  private final LogService node;
  private final NodeHost host;

  LeaderRequests(NodeTiering.Parts parts, LogService node, NodeHost host) {
    this.parts = parts;
    this.node = node;
    this.host = host;
  }

  @Override
  public Map<PartitionId, PartitionLeaders.Ends> flush(SortedMap<PartitionId, Long> sealBelow) {
    LeaderRequest<PartitionLeaders.Ends> request =
        new LeaderRequest<>() {
          @Override
          public CompletionStage<Map<PartitionId, LeaderOutcome<PartitionLeaders.Ends>>> send(
              NodeId leader, List<PartitionId> partitions) {
            ByteWriter out = new ByteWriter().u8(FLUSH).i32(partitions.size());
            partitions.forEach(id -> write(out, id).i64(Objects.requireNonNull(sealBelow.get(id))));
            return call(leader, out).thenApply(LeaderRequests::readEnds);
          }

          @Override
          public int partitionsMax(NodeId leader) {
            return PARTITIONS_MAX;
          }
        };
    Map<PartitionId, PartitionLeaders.Ends> ends = new TreeMap<>();
    LeaderCalls.toLeaders(node.log())
        .ask(sealBelow.keySet(), request)
        .toCompletableFuture()
        .join()
        .forEach(
            (id, outcome) -> {
              if (outcome instanceof LeaderOutcome.Answered<PartitionLeaders.Ends> answered) {
                ends.put(id, answered.value());
              }
            });
    return ends;
  }

  private static Map<PartitionId, LeaderOutcome<PartitionLeaders.Ends>> readEnds(byte[] response) {
    ByteReader in = new ByteReader(response);
    Map<PartitionId, LeaderOutcome<PartitionLeaders.Ends>> ends = new HashMap<>();
    for (int left = in.count(ITEM_BYTES); left > 0; left--) {
      ends.put(
          readPartition(in),
          new LeaderOutcome.Answered<>(new PartitionLeaders.Ends(in.i64(), in.i64())));
    }
    return ends;
  }

  @Override
  public byte @Nullable [] groupOffsets(PartitionId partition) {
    NodeId leader = LeaderCalls.leader(node.log(), partition);
    byte[] response =
        leader == null
            ? new byte[0]
            : call(leader, exportRequest(partition)).exceptionally(_ -> new byte[0]).join();
    return response.length == 0 ? null : response;
  }

  static ByteWriter exportRequest(PartitionId partition) {
    return new ByteWriter()
        .u8(partition.topic().equals(TopicId.SHARE_GROUP_STATE) ? SHARE_STATES : OFFSETS)
        .i32(partition.index());
  }

  @Override
  public void pause() throws TieringException {
    if (!host.pause(PointFlush.POLL_MILLIS)) {
      throw new TieringException("the node is stopping");
    }
  }

  private CompletableFuture<byte[]> call(NodeId leader, ByteWriter request) {
    return node.peers()
        .call(leader, PeerService.TIERING, ByteBuffer.wrap(request.toBytes()), TIMEOUT)
        .thenApply(LeaderRequests::bytesOf)
        .toCompletableFuture();
  }

  @Override
  public void onCall(NodeId from, ByteBuffer request, PeerRpc.Reply reply) {
    ByteReader in = new ByteReader(bytesOf(request));
    var _ =
        CompletableFuture.supplyAsync(in::u8, parts.shared().mayBlock())
            .thenCompose(
                type ->
                    type == FLUSH
                        ? CompletableFuture.completedFuture(serveFlush(in))
                        : serveExport(type, in.i32()))
            .whenComplete(
                (response, _) ->
                    reply.send(ByteBuffer.wrap(response == null ? new byte[0] : response)));
  }

  private CompletionStage<byte[]> serveExport(int type, int index) {
    MetadataState state = host.metadata();
    TopicRecord topic =
        switch (type) {
          case OFFSETS -> state.topic(TopicNames.GROUP_OFFSETS);
          case SHARE_STATES -> state.topic(TopicId.SHARE_GROUP_STATE);
          default -> null;
        };
    return topic == null
        ? CompletableFuture.completedStage(new byte[0])
        : node.groups().exportOffsets(new PartitionId(topic.id(), index));
  }

  private byte[] serveFlush(ByteReader in) {
    MetadataState state = host.metadata();
    Map<PartitionId, PartitionLog> led = new LinkedHashMap<>();
    for (int left = in.count(ITEM_BYTES); left > 0; left--) {
      PartitionId id = readPartition(in);
      long sealBelow = in.i64();
      PartitionRecord partition = state.partition(id);
      PartitionLog log = parts.directory().get(id);
      if (partition != null && log != null) {
        led.put(id, log);
        if (partition.last().baseOffset() < sealBelow) {
          parts.rolls().roll(id, partition.last().id(), "restore point");
        }
      }
    }
    ByteWriter out = new ByteWriter().i32(led.size());
    led.forEach(
        (id, log) -> {
          // In this order, so that the markers below the stable offset lie below the watermark.
          long stable = log.lastStableOffset();
          write(out, id).i64(log.highWatermark()).i64(stable);
        });
    return out.toBytes();
  }

  private static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  private static ByteWriter write(ByteWriter out, PartitionId id) {
    UUID topic = id.topic().value();
    return out.i64(topic.getMostSignificantBits())
        .i64(topic.getLeastSignificantBits())
        .i32(id.index());
  }

  private static PartitionId readPartition(ByteReader in) {
    return new PartitionId(new TopicId(new UUID(in.i64(), in.i64())), in.i32());
  }
}
