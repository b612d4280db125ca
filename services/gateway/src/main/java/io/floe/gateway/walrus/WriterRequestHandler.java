package io.floe.gateway.walrus;

import io.floe.api.Caller;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.schema.SubjectNames;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the requests of Walrus clients, connected to any node, for the topics that this node
/// writes. Every node has a handler, even without a Walrus listener, because any node may become
/// the writer of any topic.
///
/// Thread-safety: any thread that may block.
public final class WriterRequestHandler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WriterRequestHandler.class);
  private static final long LIST_TIMEOUT_SECONDS = 30;
  private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LEADERSHIP_TIMEOUT = Duration.ofSeconds(5);
  private static final Pace SWEEPS = Pace.every(Duration.ofSeconds(1));

  /// A small part of the week after which a group's offsets are forgotten.
  private static final Pace REFRESHES = Pace.every(Duration.ofHours(6)).delayed();

  /// For the log. The client itself may be connected to another node.
  private static final Caller WALRUS_CLIENT = new Caller("a Walrus client");

  private final Log log;
  private final Admission admission;
  private final CursorStore store;
  private final Connections connections;
  private final WriterRoute route;
  private final Map<PartitionId, Slot> slots = new ConcurrentHashMap<>();
  private final Jobs jobs;
  private final Job refresher;

  /// Null until the first cursor is loaded. Guarded by `this`.
  private @Nullable Job sweeper;

  private volatile boolean isClosed;

  private WriterRequestHandler(Log log, PeerRpc peers, Jobs jobs, CursorStore store) {
    this.log = log;
    this.admission = Admission.of(log);
    this.jobs = jobs;
    this.store = store;
    this.connections = new Connections(log, peers);
    this.route = new WriterRoute(log, peers, jobs, this);
    this.refresher = jobs.repeat("walrus-refresh", REFRESHES, this::refresh);
  }

  /// From now on this node answers the others.
  public static WriterRequestHandler start(Log log, PeerRpc peers, Jobs jobs, CursorStore store) {
    WriterRequestHandler handler = new WriterRequestHandler(log, peers, jobs, store);
    peers.serve(PeerService.WALRUS, handler::onCall);
    return handler;
  }

  /// The connections of clients to this node; none without a listener.
  Connections connections() {
    return connections;
  }

  /// The way to the writers of all topics.
  WriterRoute route() {
    return route;
  }

  private void onCall(NodeId from, ByteBuffer request, PeerRpc.Reply reply) {
    if (Connections.isRequest(request)) {
      reply.send(connections.answer(request));
      return;
    }
    // At most PeerCalls.OPEN_MAX at a time.
    try {
      jobs.run("walrus-call").execute(() -> reply.send(answer(request).encode()));
    } catch (RejectedExecutionException _) {
      reply.send(new WriterReply.NotNow("the node is stopping").encode());
    }
  }

  private WriterReply answer(ByteBuffer request) {
    try {
      return handle(WriterRequest.decode(request));
    } catch (RuntimeException | Error e) {
      return new WriterReply.Unknown(e.toString());
    }
  }

  private synchronized void startSweeping() {
    if (sweeper == null && !isClosed) {
      sweeper = jobs.repeat("walrus-cursors", SWEEPS, this::sweep);
    }
  }

  /// Looks after nothing any more. What was handed out without a receipt goes out again later.
  @Override
  public synchronized void close() {
    isClosed = true;
    refresher.close();
    if (sweeper != null) {
      sweeper.close();
    }
  }

  /// The cursor of a topic, once somebody asked for it.
  private static final class Slot {
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable TopicCursor cursor;
  }

  /// Does what is asked, or says why not. Blocks. The node that received the command has authorized
  /// it.
  WriterReply handle(WriterRequest request) {
    TopicRecord topic = log.metadata().topic(request.topic());
    if (topic == null) {
      return new WriterReply.NotNow("the topic is not here (yet, or any more)");
    }
    PartitionLog partition = log.partition(Caller.MEMBER, partitionOf(topic.id()));
    if (partition == null) {
      return new WriterReply.NotNow(notLeader(topic));
    }
    try {
      return switch (request) {
        case WriterRequest.Append append -> append(topic, partition, append.batch());
        case WriterRequest.Get get -> cursor(topic, partition).get(get);
        case WriterRequest.Settle settle -> {
          cursor(topic, partition).settle(settle);
          yield new WriterReply.Done();
        }
        case WriterRequest.Fetch fetch -> fetch(topic, partition, fetch);
        case WriterRequest.Move move -> move(topic, partition, move.offset());
      };
    } catch (CursorException e) {
      return new WriterReply.NotNow(String.valueOf(e.getMessage()));
    }
  }

  static PartitionId partitionOf(TopicId topic) {
    return new PartitionId(topic, 0);
  }

  /// Walrus's own words for it.
  static String notLeader(TopicRecord topic) {
    return "NotLeaderForPartition: t_"
        + topic.name()
        + "_s_"
        + topic.partitions().getFirst().chain().size();
  }

  private WriterReply append(TopicRecord topic, PartitionLog partition, ByteBuffer batch) {
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    // All that is known of the client here is that it may write this topic.
    Admission.Request entry =
        admission.request(subject -> SubjectNames.topic(subject).equals(topic.name()));
    switch (entry.admit(
        topic, partition.id().index(), Admission.copyIfMarked(topic, batch), null)) {
      case Admission.Unconfirmed unconfirmed -> result.complete(unconfirmed.result());
      case Admission.Refused refused -> {
        partition.countInvalid();
        admission.report(refused, topic, log.refusals(), WALRUS_CLIENT);
        return new WriterReply.Failed(refused.message());
      }
      case Admission.Admitted admitted -> admitted.appendTo(partition, result::complete);
    }
    try {
      return switch (result.get(APPEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        case AppendResult.Acked _ -> new WriterReply.Done();
        case AppendResult.Unknown unknown -> new WriterReply.Unknown(unknown.message());
        case AppendResult.Refused refused -> refusal(topic, refused);
      };
    } catch (TimeoutException e) {
      return new WriterReply.Unknown("not acknowledged in time");
    } catch (ExecutionException e) {
      return new WriterReply.Unknown(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new WriterReply.Unknown("interrupted");
    }
  }

  private static WriterReply refusal(TopicRecord topic, AppendResult.Refused refused) {
    return switch (refused.reason()) {
      case NOT_WRITER, UNKNOWN_PARTITION -> new WriterReply.NotNow(notLeader(topic));
      case OVERLOADED, STORE_FAILED -> new WriterReply.NotNow(refused.message());
      case NO_SPACE -> new WriterReply.Failed("batch write failed, rolled back");
      case OUT_OF_ORDER_SEQUENCE,
          PRODUCER_FENCED,
          NOT_AUTHORIZED,
          NOT_VERIFIED,
          MIRRORED,
          VERSION_CONFLICT ->
          new WriterReply.Failed(refused.message());
    };
  }

  private TopicCursor cursor(TopicRecord topic, PartitionLog partition) throws CursorException {
    Slot slot = slots.computeIfAbsent(partition.id(), id -> new Slot());
    slot.lock.lock();
    try {
      TopicCursor cursor = slot.cursor;
      if (cursor == null || !cursor.isOf(partition)) {
        cursor = TopicCursor.load(topic.name(), partition, partition.epoch(), store, jobs);
        slot.cursor = cursor;
        startSweeping();
      }
      return cursor;
    } finally {
      slot.lock.unlock();
    }
  }

  private WriterReply move(TopicRecord topic, PartitionLog partition, long offset)
      throws CursorException {
    if (!cursor(topic, partition).move(offset)) {
      return new WriterReply.NotNow("the cursor of " + topic.name() + " cannot be saved now");
    }
    // Another node that writes the topic by now may have read the cursor's place before that.
    return isStillWriter(partition)
        ? new WriterReply.Done()
        : new WriterReply.NotNow(notLeader(topic));
  }

  private static boolean isStillWriter(PartitionLog partition) {
    try {
      return partition
          .confirmLeadership()
          .toCompletableFuture()
          .get(LEADERSHIP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Puts the cursor of a topic somewhere, whichever node writes the topic. From there on
  /// everything goes out again, also what clients are working on. Blocks, at most until the
  /// deadline and the end of the attempt that is under way then.
  ///
  /// @return whether it is there for good; if not, it may get there later
  public boolean move(TopicId topic, long offset, long deadlineNanos) {
    return route.ask(topic, () -> new WriterRequest.Move(topic, offset), deadlineNanos)
        instanceof WriterReply.Done;
  }

  private static WriterReply fetch(
      TopicRecord topic, PartitionLog partition, WriterRequest.Fetch fetch) {
    var chain = topic.partitions().getFirst().chain();
    if (fetch.segment() < 1 || fetch.segment() > chain.size()) {
      return new WriterReply.Failed("unknown segment " + Long.toUnsignedString(fetch.segment()));
    }
    SegmentRecord segment = chain.get((int) fetch.segment() - 1);
    long end =
        segment.state() instanceof SegmentState.Sealed sealed
            ? sealed.endOffset()
            : partition.highWatermark();
    long base = segment.baseOffset();
    if (fetch.offset() < 0 || fetch.offset() >= end - base) {
      return new WriterReply.Nothing();
    }
    WriterReply found = new RecordAhead(Long.MAX_VALUE).at(partition, base + fetch.offset(), end);
    if (found instanceof WriterReply.Found record) {
      return new WriterReply.Found(record.offset() - base, 0, record.payload());
    }
    return found == null ? new WriterReply.Failed("retention deleted that record") : found;
  }

  /// Gives up the cursors of topics that this node writes no more, and takes back what connections
  /// hold that are gone, or whose node is.
  void sweep() {
    MetadataState state = log.metadata();
    Map<NodeId, Set<Holder>> holders = new HashMap<>();
    slots.forEach(
        (id, slot) -> {
          TopicCursor cursor = slot.cursor;
          if (log.partition(Caller.NODE, id) == null) {
            slots.remove(id, slot);
          } else if (cursor != null) {
            cursor.release(holder -> isGone(state, holder));
            for (Holder holder : cursor.holders()) {
              holders.computeIfAbsent(holder.node(), _ -> new HashSet<>()).add(holder);
            }
          }
        });
    holders.forEach(
        (node, asked) -> {
          // Not on the data plane's thread: a cursor is locked while it reads.
          var _ =
              connections
                  .gone(node, asked)
                  .thenAcceptAsync(this::release, jobs.run("walrus-release"));
        });
  }

  private void release(Set<Holder> gone) {
    for (Slot slot : slots.values()) {
      TopicCursor cursor = slot.cursor;
      if (cursor != null && !gone.isEmpty()) {
        cursor.release(gone::contains);
      }
    }
  }

  /// Saves the cursors of all topics that this node writes, so that no store forgets them for want
  /// of use. Blocks.
  void refresh() {
    try {
      for (String name :
          store.topics().toCompletableFuture().get(LIST_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        TopicRecord topic = log.metadata().topic(name);
        PartitionLog partition =
            topic == null ? null : log.partition(Caller.NODE, partitionOf(topic.id()));
        if (topic != null && partition != null && !isClosed) {
          cursor(topic, partition).refresh();
        }
      }
    } catch (ExecutionException | TimeoutException | CursorException e) {
      LOG.atWarn().addKeyValue("cause", e.toString()).log("Walrus cursors were not refreshed");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isGone(MetadataState state, Holder holder) {
    NodeId node = holder.node();
    NodeRecord record = state.node(node);
    return record == null || !record.process().equals(holder.process()) || !log.isLive(node);
  }
}
