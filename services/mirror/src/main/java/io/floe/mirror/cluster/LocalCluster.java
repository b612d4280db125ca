package io.floe.mirror.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.group.GroupAdmin;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.mirror.MirrorException;
import io.floe.api.mirror.MirrorMetadata;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.PeerService;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.security.SecurityRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This cluster, for the parts of a mirror that may block.
///
/// ```
///   request   u8 1, text mirror                    response  a [NodeReport] as JSON
///             u8 2, uuid, i32 index, i64 offset              i64 log start, batches; nothing if it
///                                                            cannot be read here now
///             u8 3, [ShareStarts] as JSON                    its response as JSON; since level 11
/// ```
///
/// Thread-safety: any thread. Errors: [MirrorException].
public final class LocalCluster {
  private static final int REPORT = 1;
  private static final int READ = 2;
  private static final int SHARE_STARTS = 3;
  private static final int READ_BYTES = 1 << 20;
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(LocalCluster.class);

  private final LogService node;
  private final MirrorMetadata changes;

  /// Held from the check of a mirror's version to the end of the write, so that a copy from before
  /// a promotion's fence cannot follow the promotion's own.
  private final Object shareStartsLock = new Object();

  /// Loaded on first use, since most nodes have no mirror.
  private static final class Json {
    static final JsonMapper MAPPER =
        JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
  }

  /// What a partition's leader has read.
  ///
  /// @param batches empty at the end of the log, and below its start
  public record Read(long logStartOffset, ByteBuffer batches) {}

  public LocalCluster(LogService node) {
    this.node = node;
    changes = Objects.requireNonNull(node.mirrorMetadata());
  }

  public LogService node() {
    return node;
  }

  public MetadataState metadata() {
    return node.log().metadata();
  }

  public Mirror mirror(String name) {
    Mirror mirror = metadata().mirrors().mirrors().get(name);
    if (mirror == null) {
      throw new MirrorException(
          MirrorException.Reason.UNKNOWN_MIRROR,
          "there is no mirror " + SecurityRules.quoted(name));
    }
    return mirror;
  }

  public boolean leadsMetadata() {
    return node.log().nodeId().equals(await(node.admin().cluster(Caller.NODE)).leader());
  }

  /// Does not block.
  public CompletionStage<AdminResult> propose(MirrorChange change, boolean validateOnly) {
    return changes.change(change, validateOnly);
  }

  /// Returns why the change was refused, or null.
  public @Nullable String change(MirrorChange change) {
    return await(propose(change, false)) instanceof AdminResult.Refused refused
        ? refused.message()
        : null;
  }

  /// Errors: `CompletionException` if the outcome is unknown.
  public static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    }
  }

  public static void sleep(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new MirrorException(MirrorException.Reason.UNAVAILABLE, "the node is stopping");
    }
  }

  /// A deposed leader's end may be too low, so only the leader that the metadata names counts.
  public MirrorProgress progress(String mirror) {
    MetadataState state = metadata();
    byte[] request = new ByteWriter().u8(REPORT).text(mirror).toBytes();
    Map<NodeId, CompletionStage<ByteBuffer>> calls = new TreeMap<>();
    state.nodes().stream()
        .map(NodeRecord::id)
        .filter(node.log()::isLive)
        .forEach(
            id ->
                calls.put(
                    id,
                    node.peers()
                        .call(id, PeerService.MIRRORS, ByteBuffer.wrap(request), REPORT_TIMEOUT)));
    Map<PartitionId, PartitionProgress> partitions = new HashMap<>();
    Map<String, List<NodeId>> problems = new TreeMap<>();
    SyncReport sync = null;
    for (var call : calls.entrySet()) {
      NodeReport report = report(call.getValue());
      for (PartitionProgress each : report.partitions()) {
        PartitionId id = new PartitionId(new TopicId(each.topic()), each.index());
        PartitionRecord record = state.partition(id);
        if (record != null && record.last().epoch() <= each.leaderEpoch()) {
          partitions.put(id, each);
        }
      }
      if (report.problem() != null) {
        problems.computeIfAbsent(report.problem(), _ -> new ArrayList<>()).add(call.getKey());
      }
      sync = report.sync() == null ? sync : report.sync();
    }
    List<String> texts = new ArrayList<>();
    problems.forEach(
        (problem, nodes) ->
            texts.add(
                "node "
                    + nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "))
                    + ": "
                    + problem));
    return new MirrorProgress(partitions, texts, sync == null ? SyncReport.UNKNOWN : sync);
  }

  private static NodeReport report(CompletionStage<ByteBuffer> call) {
    try {
      return Json.MAPPER.readValue(bytes(await(call)), NodeReport.class);
    } catch (CompletionException | IOException _) {
      return new NodeReport("its mirror service did not answer", List.of(), null);
    }
  }

  /// Reads from the partition's leader; null if none does so now.
  public @Nullable Read read(PartitionId id, long offset) {
    NodeId leader = LeaderCalls.leader(node.log(), id);
    if (leader == null) {
      return null;
    }
    UUID topic = id.topic().value();
    ByteWriter request = new ByteWriter().u8(READ).i64(topic.getMostSignificantBits());
    request.i64(topic.getLeastSignificantBits()).i32(id.index()).i64(offset);
    try {
      ByteBuffer response =
          await(
              node.peers()
                  .call(
                      leader,
                      PeerService.MIRRORS,
                      ByteBuffer.wrap(request.toBytes()),
                      READ_TIMEOUT));
      return response.hasRemaining() ? new Read(response.getLong(), response.slice()) : null;
    } catch (CompletionException _) {
      return null;
    }
  }

  /// Sends the request to the group's coordinator.
  public ShareStarts.Response send(ShareStarts request) {
    String tooEarly =
        metadata().featureLevel().problem(FeatureLevel.RELEASE_0_4, "a copy of its start offsets");
    GroupAdmin groups = node.groups().admin();
    if (tooEarly != null || groups == null) {
      return new ShareStarts.Response(
          ShareStarts.Outcome.REFUSED,
          Objects.toString(tooEarly, "this node has no groups"),
          List.of());
    }
    NodeId coordinator = groups.coordinator(request.group());
    if (coordinator == null) {
      return ShareStarts.Response.failed("it has no coordinator here now");
    }
    try {
      CompletionStage<ByteBuffer> call =
          node.peers().call(coordinator, PeerService.MIRRORS, encode(request), READ_TIMEOUT);
      return Json.MAPPER.readValue(bytes(await(call)), ShareStarts.Response.class);
    } catch (CompletionException | IOException _) {
      return ShareStarts.Response.failed("its coordinator here did not answer");
    }
  }

  static ByteBuffer encode(ShareStarts request) throws IOException {
    byte[] json = Json.MAPPER.writeValueAsBytes(request);
    return ByteBuffer.allocate(1 + json.length).put((byte) SHARE_STARTS).put(json).flip();
  }

  static ByteBuffer encode(ShareStarts.Response response) throws IOException {
    return ByteBuffer.wrap(Json.MAPPER.writeValueAsBytes(response));
  }

  private ShareStarts.Response applyHere(ShareStarts request) {
    synchronized (shareStartsLock) {
      return request.apply(metadata(), Objects.requireNonNull(node.groups().admin()));
    }
  }

  /// Answers the other nodes from now on.
  public void serve(Function<String, NodeReport> reports) {
    node.peers()
        .serve(
            PeerService.MIRRORS,
            (_, request, reply) -> {
              byte[] own = bytes(request);
              Thread.startVirtualThread(() -> reply.send(answer(own, reports)));
            });
  }

  private ByteBuffer answer(byte[] request, Function<String, NodeReport> reports) {
    ByteReader in = new ByteReader(request);
    try {
      return switch (in.u8()) {
        case REPORT -> ByteBuffer.wrap(Json.MAPPER.writeValueAsBytes(reports.apply(in.text())));
        case READ ->
            readHere(
                new PartitionId(new TopicId(new UUID(in.i64(), in.i64())), in.i32()), in.i64());
        case SHARE_STARTS ->
            encode(
                applyHere(
                    Json.MAPPER.readValue(request, 1, request.length - 1, ShareStarts.class)));
        default -> ByteBuffer.allocate(0);
      };
    } catch (IOException | RuntimeException e) {
      LOG.atWarn().setCause(e).log("a request about a mirror failed");
      return ByteBuffer.allocate(0);
    }
  }

  private ByteBuffer readHere(PartitionId id, long offset) throws IOException {
    PartitionLog log = node.log().partition(Caller.NODE, id);
    if (log == null) {
      return ByteBuffer.allocate(0);
    }
    return switch (log.read(offset, READ_BYTES).join()) {
      case LogRead.Batches batches -> {
        try (LogSlice slice = batches.slice()) {
          yield ByteBuffer.allocate(Long.BYTES + slice.sizeBytes())
              .putLong(log.logStartOffset())
              .put(slice.asBuffer())
              .flip();
        }
      }
      case LogRead.AtEnd _, LogRead.OutOfRange _ ->
          ByteBuffer.allocate(Long.BYTES).putLong(0, log.logStartOffset());
      case LogRead.Damaged _, LogRead.Failed _ -> ByteBuffer.allocate(0);
    };
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
