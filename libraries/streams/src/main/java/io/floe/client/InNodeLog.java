package io.floe.client;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.log.AppendResult;
import io.floe.api.log.IsolatedPartition;
import io.floe.api.log.KeyReadException;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.transaction.Transactions;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The log of a node in this process: its own partitions without a hop, the others through their
/// writers' native listeners. What others have written is read from the replica here as far as that
/// reaches, and beyond it when their writer has no such listener.
final class InNodeLog implements LogClient {
  private static final CompletionStage<Void> NOW = CompletableFuture.completedStage(null);

  private final LogService node;
  private final Log log;
  private final InNodeAppends appends;
  private final PartitionReader reader;
  private volatile Shapes shapes;
  private @Nullable RemoteCalls others;
  private @Nullable Connections connections;

  InNodeLog(LogService node) {
    this.node = node;
    this.log = node.log();
    this.appends = new InNodeAppends(node);
    this.reader = new PartitionReader(log);
    this.shapes = new Shapes(log.metadata());
  }

  private record Shapes(MetadataState metadata) implements TopicsSnapshot {
    @Override
    public @Nullable TopicInfo topic(String name) {
      return shape(metadata.topic(name));
    }

    @Override
    public @Nullable TopicInfo topic(TopicId id) {
      return shape(metadata.topic(id));
    }

    @Override
    public int batchBytesMax(TopicId id) {
      return Objects.requireNonNull(metadata.topic(id)).batchBytesMax();
    }

    @Override
    public Collection<String> names() {
      return metadata.topics().stream().map(TopicRecord::name).toList();
    }

    @SuppressWarnings("ReferenceEquality") // Each version is one object.
    boolean shows(MetadataState newest) {
      return metadata == newest;
    }

    private static @Nullable TopicInfo shape(@Nullable TopicRecord topic) {
      return topic == null
          ? null
          : new TopicInfo(topic.name(), topic.id(), topic.partitions().size());
    }
  }

  @Override
  public TopicsSnapshot topics() {
    Shapes known = shapes;
    MetadataState newest = log.metadata();
    if (!known.shows(newest)) {
      known = new Shapes(newest);
      shapes = known;
    }
    return known;
  }

  @Override
  public CompletionStage<Void> refreshed() {
    return NOW;
  }

  @Override
  public CompletionStage<Long> nextProducerId() {
    return log.nextProducerId(CALLER);
  }

  @Override
  public void append(
      PartitionId id,
      @Nullable String transactionalId,
      ByteBuffer batch,
      Consumer<AppendOutcome> onAnswer) {
    TopicRecord topic = log.metadata().topic(id.topic());
    PartitionLog partition = log.partition(CALLER, id);
    if (partition != null && topic != null) {
      appends.append(topic, partition, transactionalId, batch, onAnswer);
      return;
    }
    RemoteCalls elsewhere = elsewhere(id);
    if (elsewhere != null) {
      elsewhere.append(id, transactionalId, batch, onAnswer);
      return;
    }
    AppendResult.Reason reason =
        log.metadata().partition(id) == null
            ? AppendResult.Reason.UNKNOWN_PARTITION
            : AppendResult.Reason.NOT_WRITER;
    onAnswer.accept(new AppendOutcome.Of(new AppendResult.Refused(reason, whyNotServed(id))));
  }

  /// Of a partition that neither this node serves nor a listener of another one.
  private String whyNotServed(PartitionId id) {
    PartitionRecord partition = log.metadata().partition(id);
    NodeId writer = partition == null ? log.nodeId() : partition.last().writer().node();
    return writer.equals(log.nodeId())
        ? "this node does not serve the partition now"
        : "node "
            + writer
            + " writes the partition and has no native listener that is known here: it is down, or"
            + " it was started with --native off, which keeps other nodes' streams out";
  }

  @Override
  public CompletionStage<StartAt> pinned(PartitionId id, StartAt start, Isolation isolation) {
    if (!(start instanceof StartAt.Latest)) {
      return CompletableFuture.completedStage(start);
    }
    PartitionLog here = log.partition(CALLER, id);
    if (here == null) {
      RemoteCalls elsewhere = elsewhere(id);
      if (elsewhere != null) {
        return elsewhere.pinned(id, start, isolation);
      }
      here = replica(id);
    }
    return here == null
        ? CompletableFuture.completedStage(start)
        : PartitionReader.latest(new IsolatedPartition(here, isolation))
            .handle((end, failure) -> end == null ? start : end);
  }

  @Override
  public CompletionStage<PartitionReader.Outcome> read(
      AssignedPartition assigned,
      StartAt from,
      Isolation isolation,
      int bytesMax,
      Executor blocking) {
    PartitionLog own = log.partition(CALLER, assigned.id());
    if (own != null) {
      return read(own, assigned, from, isolation, bytesMax, blocking);
    }
    PartitionLog replica = replica(assigned.id());
    RemoteCalls elsewhere = elsewhere(assigned.id());
    if (elsewhere == null) {
      return read(replica, assigned, from, isolation, bytesMax, blocking)
          .thenApply(
              outcome -> replica == null ? explained(outcome, assigned) : notBeyond(outcome));
    }
    if (replica == null
        || !(from instanceof StartAt.Offset at)
        || at.value() >= new IsolatedPartition(replica, isolation).endOffset()) {
      return elsewhere.read(assigned, from, isolation, bytesMax, blocking);
    }
    return read(replica, assigned, from, isolation, bytesMax, blocking)
        .thenCompose(
            outcome ->
                outcome instanceof PartitionReader.Data data && data.failure() == null
                    ? CompletableFuture.completedStage(outcome)
                    : elsewhere.read(assigned, from, isolation, bytesMax, blocking));
  }

  private CompletionStage<PartitionReader.Outcome> read(
      @Nullable PartitionLog here,
      AssignedPartition assigned,
      StartAt from,
      Isolation isolation,
      int bytesMax,
      Executor blocking) {
    IsolatedPartition partition = here == null ? null : new IsolatedPartition(here, isolation);
    return NOW.thenComposeAsync(
        now -> reader.read(partition, assigned, from, bytesMax, blocking), blocking);
  }

  private PartitionReader.Outcome explained(
      PartitionReader.Outcome outcome, AssignedPartition assigned) {
    return outcome instanceof PartitionReader.TryAgain
        ? new PartitionReader.TryAgain(whyNotServed(assigned.id()))
        : outcome;
  }

  /// A replica may be behind what a reader has seen elsewhere: its position is not lost.
  private static PartitionReader.Outcome notBeyond(PartitionReader.Outcome outcome) {
    return outcome instanceof PartitionReader.OutOfRange out && out.offset() > out.endOffset()
        ? new PartitionReader.TryAgain("the replica here does not reach offset " + out.offset())
        : outcome;
  }

  private @Nullable PartitionLog replica(PartitionId id) {
    PartitionReplica replica = log.replica(CALLER, id);
    return replica == null ? null : replica.log();
  }

  @Override
  public Await awaitBeyond(PartitionId id, long offset, Isolation isolation, Runnable wake) {
    PartitionLog partition = log.partition(CALLER, id);
    if (partition != null) {
      return new IsolatedPartition(partition, isolation).awaitBeyond(offset, wake)::close;
    }
    RemoteCalls elsewhere = elsewhere(id);
    if (elsewhere != null) {
      return elsewhere.awaitBeyond(id, offset, isolation, wake);
    }
    PartitionLog replica = replica(id);
    if (replica != null) {
      return new IsolatedPartition(replica, isolation).awaitBeyond(offset, wake)::close;
    }
    wake.run();
    return () -> {};
  }

  // ---- other nodes

  /// How to reach a partition that another node writes; null when it has no native listener.
  private @Nullable RemoteCalls elsewhere(PartitionId id) {
    if (writer(id) == null) {
      return null;
    }
    synchronized (reader) {
      if (others == null) {
        others =
            new RemoteCalls(
                connections(),
                this::writer,
                partition -> log.metadata().partition(partition) != null,
                () -> {});
      }
      return others;
    }
  }

  private Connections connections() {
    synchronized (reader) {
      if (connections == null) {
        connections =
            new Connections(
                RemoteSettings.defaults("node " + log.nodeId()).asMember(node.clusterTls()),
                clusterId());
      }
      return connections;
    }
  }

  private String clusterId() {
    return log.metadata().clusterId();
  }

  private @Nullable HostPort writer(PartitionId id) {
    PartitionRecord partition = log.metadata().partition(id);
    if (partition == null) {
      return null;
    }
    NodeId node = partition.last().writer().node();
    String address = node.equals(log.nodeId()) ? null : log.nativeAddress(node);
    return address == null ? null : HostPort.parse(address);
  }

  @Override
  public CompletionStage<KeyLayout> describeKeys(TopicId id) {
    TopicRecord topic = log.metadata().topic(id);
    return topic == null
        ? CompletableFuture.failedStage(KeyReadException.unavailable("there is no such topic"))
        : CompletableFuture.completedStage(KeyLayout.of(topic));
  }

  @Override
  public CompletionStage<KeyPage> readKey(PartitionId id, KeyQuery query) {
    RemoteCalls elsewhere = log.partition(CALLER, id) == null ? elsewhere(id) : null;
    return elsewhere == null ? log.readKey(CALLER, id, query) : elsewhere.readKey(id, query);
  }

  @Override
  public Groups groups() {
    return node.groups();
  }

  @Override
  public CompletionStage<Membership> shareHeartbeat(GroupHeartbeat heartbeat) {
    return node.groups().shareGroups().heartbeat(CALLER, heartbeat);
  }

  @Override
  public @Nullable ShareLeader shareLeader(PartitionId id) {
    if (log.partition(CALLER, id) != null) {
      return new ShareLeader.Local(node);
    }
    HostPort writer = writer(id);
    return writer == null ? null : new ShareLeader.Remote(connections(), writer);
  }

  @Override
  public CompletionStage<ProducerIdentity> initTransactions(
      String transactionalId, int timeoutMillis) {
    return node.transactions().initProducer(CALLER, transactionalId, timeoutMillis, null);
  }

  @Override
  public CompletionStage<ProducerIdentity> endTransaction(
      String transactionalId, ProducerIdentity producer, boolean isCommit) {
    return node.transactions()
        .end(
            CALLER,
            transactionalId,
            producer,
            Transactions.NO_CONNECTION,
            isCommit,
            /* bumpsEpoch= */ true);
  }

  @Override
  public void close() {
    synchronized (reader) {
      if (connections != null) {
        connections.close();
      }
    }
  }
}
