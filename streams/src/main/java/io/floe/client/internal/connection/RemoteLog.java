package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
import io.floe.api.group.Groups;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.client.StartAt;
import io.floe.client.internal.ClientThreads;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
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

/// A cluster over TCP.
public final class RemoteLog implements LogClient {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  /// Longer than a coordinator is mostly replaced in, and a fraction of a member's session timeout.
  private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(5);

  private final RemoteCluster cluster;
  private final Duration answerTimeout;
  private final RemoteCalls calls;
  private final Groups groups;
  private final AtomicBoolean isRefreshing = new AtomicBoolean();
  private volatile Shapes shapes = new Shapes(TopicsView.NOTHING);

  /// @param answerTimeout how long to look for a node that answers before a stream hears of it
  public RemoteLog(
      RemoteSettings settings, Supplier<List<HostPort>> bootstrap, Duration answerTimeout) {
    this.cluster = new RemoteCluster(settings, bootstrap);
    this.answerTimeout = answerTimeout;
    this.groups = new RemoteGroups(cluster, COORDINATOR_TIMEOUT);
    this.calls =
        new RemoteCalls(
            cluster.connections(),
            id -> cluster.view().writer(id),
            id -> cluster.view().has(id),
            this::refreshSoon);
  }

  private record Shapes(TopicsView view) implements TopicsSnapshot {
    @Override
    public @Nullable TopicInfo topic(String name) {
      return shape(view.byName().get(name));
    }

    @Override
    public @Nullable TopicInfo topic(TopicId id) {
      return shape(view.byId().get(id));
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
    boolean shows(TopicsView newest) {
      return view == newest;
    }

    private static @Nullable TopicInfo shape(Reply.@Nullable Topic topic) {
      return topic == null ? null : new TopicInfo(topic.name(), topic.id(), topic.writers().size());
    }
  }

  @Override
  public TopicsSnapshot topics() {
    Shapes known = shapes;
    TopicsView newest = cluster.view();
    if (!known.shows(newest)) {
      known = new Shapes(newest);
      shapes = known;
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
                    new IllegalStateException(
                        "no node answered within " + answerTimeout + ": " + cluster.lastProblem(),
                        failure)));
  }

  /// Changes of writers are told anyway; this helps when an address is missing.
  private void refreshSoon() {
    if (isRefreshing.compareAndSet(false, true)) {
      cluster.wentAstray();
      var unused =
          cluster
              .refreshed()
              .orTimeout(1, TimeUnit.SECONDS)
              .whenComplete((done, failure) -> isRefreshing.set(false));
    }
  }

  @Override
  public CompletionStage<Long> nextProducerId() {
    CompletableFuture<Long> given = new CompletableFuture<>();
    nextProducerId(given, System.nanoTime() + answerTimeout.toNanos());
    return given;
  }

  private void nextProducerId(CompletableFuture<Long> given, long deadlineNanos) {
    HostPort node = cluster.anyNode();
    CompletableFuture<Reply> asked =
        node == null
            ? CompletableFuture.failedFuture(new IllegalStateException(cluster.lastProblem()))
            : cluster.connections().ask(node, new Request.ProducerId());
    var unused =
        asked.whenComplete(
            (reply, failure) -> {
              if (reply instanceof Reply.ProducerId id) {
                given.complete(id.id());
              } else if (System.nanoTime() - deadlineNanos < 0) {
                ClientThreads.runAfter(RETRY_PAUSE, () -> nextProducerId(given, deadlineNanos));
              } else {
                given.completeExceptionally(
                    new IllegalStateException(
                        "no node gave a producer id within "
                            + answerTimeout
                            + ": "
                            + (failure == null ? reply : failure.getMessage())));
              }
            });
  }

  @Override
  public void append(PartitionId id, ByteBuffer batch, Consumer<AppendOutcome> onAnswer) {
    calls.append(id, batch, onAnswer);
  }

  @Override
  public CompletionStage<StartAt> pinned(PartitionId id, StartAt start) {
    return start instanceof StartAt.Latest
        ? calls.pinned(id, start)
        : CompletableFuture.completedStage(start);
  }

  @Override
  public CompletionStage<PartitionReader.Outcome> read(
      AssignedPartition assigned, StartAt from, int bytesMax, Executor blocking) {
    return calls.read(assigned, from, bytesMax, blocking);
  }

  @Override
  public Await awaitBeyond(PartitionId id, long offset, Runnable wake) {
    return calls.awaitBeyond(id, offset, wake);
  }

  @Override
  public Groups groups() {
    return groups;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
