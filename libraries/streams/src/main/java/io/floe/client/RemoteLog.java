package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster's log over TCP.
final class RemoteLog implements LogClient {
  private static final Duration RETRY_BACKOFF = Duration.ofMillis(50);

  /// Longer than a typical coordinator failover, and a fraction of a member's session timeout.
  private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(5);

  private final RemoteCluster cluster;
  private final Duration answerTimeout;
  private final RemoteCalls calls;
  private final RemoteGroups groups;
  private final RemoteTransactions transactions;
  private final AtomicBoolean isRefreshing = new AtomicBoolean();
  private volatile Snapshot snapshot = new Snapshot(TopicsView.EMPTY);

  /// @param answerTimeout how long to wait for any node before a new stream fails
  RemoteLog(RemoteSettings settings, Supplier<List<HostPort>> bootstrap, Duration answerTimeout) {
    this.cluster = new RemoteCluster(settings, bootstrap);
    this.answerTimeout = answerTimeout;
    this.groups = new RemoteGroups(cluster, COORDINATOR_TIMEOUT);
    this.transactions = new RemoteTransactions(cluster, COORDINATOR_TIMEOUT);
    this.calls =
        new RemoteCalls(
            cluster.connections(), this::writer, id -> cluster.view().has(id), this::refreshSoon);
  }

  /// A partition that has left the view was deleted or hidden, and any node tells which.
  private @Nullable HostPort writer(PartitionId id) {
    TopicsView view = cluster.view();
    return view.has(id) ? view.writer(id) : cluster.anyNode();
  }

  private record Snapshot(TopicsView view) implements TopicsSnapshot {
    @Override
    public @Nullable TopicInfo topic(String name) {
      return info(view.byName().get(name));
    }

    @Override
    public @Nullable TopicInfo topic(TopicId id) {
      return info(view.byId().get(id));
    }

    @Override
    public int batchBytesMax(TopicId id) {
      return Objects.requireNonNull(view.byId().get(id)).batchBytesMax();
    }

    @Override
    public Collection<String> names() {
      return view.byName().keySet();
    }

    @SuppressWarnings("ReferenceEquality") // Each version is one object.
    boolean wraps(TopicsView newest) {
      return view == newest;
    }

    private static @Nullable TopicInfo info(Reply.@Nullable Topic topic) {
      return topic == null ? null : new TopicInfo(topic.name(), topic.id(), topic.writers().size());
    }
  }

  @Override
  public TopicsSnapshot topics() {
    Snapshot known = snapshot;
    TopicsView newest = cluster.view();
    if (!known.wraps(newest)) {
      known = new Snapshot(newest);
      snapshot = known;
    }
    return known;
  }

  @Override
  public CompletionStage<Void> refreshed() {
    return cluster
        .refreshed()
        .orTimeout(answerTimeout.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    ClientErrors.refusal(failure) != null
                        ? failure
                        : new IllegalStateException(
                            "no node answered within " + answerTimeout + ": " + cluster.lastError(),
                            failure)));
  }

  @Override
  public CompletionStage<Void> refreshed(Collection<String> topics) {
    return refreshed()
        .thenCompose(
            done ->
                CompletableFuture.allOf(
                    topics.stream()
                        .filter(name -> topics().topic(name) == null)
                        .map(this::checkVisible)
                        .toArray(CompletableFuture<?>[]::new)));
  }

  private CompletableFuture<?> checkVisible(String topic) {
    HostPort node = cluster.anyNode();
    if (node == null) {
      return CompletableFuture.completedFuture(null);
    }
    return cluster
        .connections()
        .ask(node, new Request.CheckTopic(topic))
        .handle(
            (reply, failure) -> {
              ClientSecurityException refusal = ClientErrors.refusal(failure);
              if (refusal != null) {
                throw ClientErrors.about(topic, refusal);
              }
              return reply;
            });
  }

  /// Writer changes are pushed anyway; a refresh finds a missing address.
  private void refreshSoon() {
    if (isRefreshing.compareAndSet(false, true)) {
      cluster.misrouted();
      var unused =
          cluster
              .refreshed()
              .orTimeout(1, TimeUnit.SECONDS)
              .whenComplete((done, failure) -> isRefreshing.set(false));
    }
  }

  @Override
  public CompletionStage<Long> nextProducerId() {
    CompletableFuture<Long> result = new CompletableFuture<>();
    if (cluster.refusal() != null) {
      // The refusal was another stream's, and its cause may have been removed since.
      var unused = cluster.refreshed();
    }
    nextProducerId(result, System.nanoTime() + answerTimeout.toNanos());
    return result;
  }

  private void nextProducerId(CompletableFuture<Long> result, long deadlineNanos) {
    HostPort node = cluster.anyNode();
    CompletableFuture<Reply> response =
        node == null
            ? CompletableFuture.failedFuture(
                Objects.<RuntimeException>requireNonNullElseGet(
                    cluster.refusal(), () -> new IllegalStateException(cluster.lastError())))
            : cluster.connections().ask(node, new Request.ProducerId());
    var unused =
        response.whenComplete(
            (reply, failure) -> {
              if (reply instanceof Reply.ProducerId id) {
                result.complete(id.id());
              } else if (ClientErrors.refusal(failure) != null) {
                result.completeExceptionally(failure);
              } else if (System.nanoTime() - deadlineNanos < 0) {
                ClientThreads.runAfter(RETRY_BACKOFF, () -> nextProducerId(result, deadlineNanos));
              } else {
                result.completeExceptionally(
                    new IllegalStateException(
                        "no node allocated a producer id within "
                            + answerTimeout
                            + ": "
                            + (failure == null ? reply : failure.getMessage())));
              }
            });
  }

  @Override
  public void append(
      PartitionId id,
      @Nullable String transactionalId,
      ByteBuffer batch,
      Consumer<AppendOutcome> onAnswer) {
    calls.append(id, transactionalId, batch, onAnswer);
  }

  @Override
  public CompletionStage<StartAt> pinned(PartitionId id, StartAt start, Isolation isolation) {
    return start instanceof StartAt.Latest
        ? calls.pinned(id, start, isolation)
        : CompletableFuture.completedStage(start);
  }

  @Override
  public CompletionStage<PartitionReader.Outcome> read(
      AssignedPartition assigned,
      StartAt from,
      Isolation isolation,
      int bytesMax,
      Executor blocking) {
    return calls.read(assigned, from, isolation, bytesMax, blocking);
  }

  @Override
  public Await awaitBeyond(PartitionId id, long offset, Isolation isolation, Runnable wake) {
    return calls.awaitBeyond(id, offset, isolation, wake);
  }

  @Override
  public CompletionStage<KeyLayout> describeKeys(TopicId topic) {
    PartitionId first = new PartitionId(topic, 0);
    HostPort leader = writer(first);
    return calls
        .askKeys(
            leader == null ? cluster.anyNode() : leader,
            new Request.DescribeKeys(first),
            Reply.KeysDescribed.class)
        .thenApply(Reply.KeysDescribed::layout);
  }

  @Override
  public CompletionStage<KeyPage> readKey(PartitionId id, KeyQuery query) {
    return calls.readKey(id, query);
  }

  @Override
  public Groups groups() {
    return groups;
  }

  @Override
  public CompletionStage<Membership> shareHeartbeat(GroupHeartbeat heartbeat) {
    return groups.shareHeartbeat(heartbeat);
  }

  @Override
  public @Nullable ShareLeader shareLeader(PartitionId id) {
    HostPort writer = cluster.view().writer(id);
    return writer == null ? null : new ShareLeader.Remote(cluster.connections(), writer);
  }

  @Override
  public void misrouted() {
    refreshSoon();
  }

  @Override
  public CompletionStage<ProducerIdentity> initTransactions(
      String transactionalId, int timeoutMillis) {
    return transactions.ask(
        transactionalId, new Request.InitTransactions(transactionalId, timeoutMillis));
  }

  @Override
  public CompletionStage<ProducerIdentity> endTransaction(
      String transactionalId, ProducerIdentity producer, boolean isCommit) {
    return transactions.ask(
        transactionalId, new Request.EndTransaction(transactionalId, producer, isCommit));
  }

  @Override
  public void close() {
    cluster.close();
  }
}
