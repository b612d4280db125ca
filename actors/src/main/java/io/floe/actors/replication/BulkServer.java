package io.floe.actors.replication;

import io.floe.actors.metrics.TrafficMetrics;
import io.floe.api.log.RackTraffic;
import io.floe.consensus.replication.core.repair.SourcePacer;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.FetchRefused;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.transport.StreamKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Gives other nodes ranges of this node's copies: to complete theirs, or to read for a client
/// where they hold no copy.
///
/// A node that dies makes the copies of a thousand segments ask within a second. What is read at
/// once is bounded; the others wait for their turn, since who is refused asks again later, and
/// would take turns with all the rest.
///
/// Thread-safety: any thread.
final class BulkServer {
  static final int READS_MAX = 8;

  /// Beside those: until a follower of a new segment has its producer table it acknowledges
  /// nothing, so that must not wait until copies are made and readers have caught up.
  private static final int TABLES_MAX = 4;

  /// Requests that wait of either kind; beyond that the answer is BUSY.
  private static final int WAITING_MAX = 20_000;

  /// A request that has waited this long is dropped, which bounds the delay of the others.
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  private final SegmentStore store;
  private final DataPlane plane;
  private final BulkSender sender;
  private final ReadableEnds readable;
  private final Executor mayBlock;
  private final Consumer<SegmentId> onDamaged;
  private final Supplier<MetadataState> metadata;
  private final NodeId self;
  private final TrafficMetrics traffic;

  /// Guarded by itself.
  private final SourcePacer pacer;

  private final Line reads = new Line(READS_MAX);
  private final Line tables = new Line(TABLES_MAX);

  private record Asked(NodeId from, ReplicationMessage.OfSegment request, long atNanos) {}

  /// Requests of one kind, in the order they came.
  private static final class Line {
    final Semaphore turns;
    final Queue<Asked> waiting = new LinkedBlockingQueue<>(WAITING_MAX);

    Line(int atOnce) {
      turns = new Semaphore(atOnce);
    }
  }

  /// @param onDamaged called when a read met damage; any thread
  BulkServer(
      SegmentStore store,
      DataPlane plane,
      ReadableEnds readable,
      Executor mayBlock,
      Consumer<SegmentId> onDamaged,
      NodeId self,
      Supplier<MetadataState> metadata,
      TrafficMetrics traffic) {
    this.self = self;
    this.traffic = traffic;
    this.metadata = metadata;
    this.pacer = new SourcePacer(self, System.nanoTime());
    this.onDamaged = onDamaged;
    this.store = store;
    this.plane = plane;
    this.sender =
        new BulkSender((to, message, bytes) -> plane.offer(to, StreamKind.BULK, message, bytes));
    this.readable = readable;
    this.mayBlock = mayBlock;
  }

  void serve(NodeId from, ReplicationMessage.OfSegment request) {
    Line line = request instanceof ReplicationMessage.FetchTable ? tables : reads;
    if (!line.waiting.offer(new Asked(from, request, System.nanoTime()))) {
      refuse(from, request, FetchRefused.Reason.BUSY, 0);
      return;
    }
    if (line.turns.tryAcquire()) {
      mayBlock.execute(() -> answer(line));
    }
  }

  /// One request for each turn on a thread, so that others that may block get theirs.
  private void answer(Line line) {
    try {
      Asked asked = line.waiting.poll();
      if (asked != null && System.nanoTime() - asked.atNanos() < TIMEOUT_NANOS) {
        answer(asked.from(), asked.request());
      }
    } finally {
      line.turns.release();
      // After the release: who came before it found no turn, and counts on this look.
      if (!line.waiting.isEmpty() && line.turns.tryAcquire()) {
        mayBlock.execute(() -> answer(line));
      }
    }
  }

  private void answer(NodeId from, ReplicationMessage.OfSegment request) {
    switch (request) {
      case ReplicationMessage.Fetch fetch -> range(from, fetch);
      case ReplicationMessage.FetchTable fetch -> table(from, fetch);
      case ReplicationMessage.AskSummary ask -> summary(from, ask);
      default -> {}
    }
  }

  private void range(NodeId from, ReplicationMessage.Fetch fetch) {
    long end = Math.min(fetch.toOffset(), endOf(fetch));
    if (fetch.fromOffset() >= end) {
      refuse(from, fetch, FetchRefused.Reason.BEYOND_END, 0);
      return;
    }
    int allowedBytes = allowedBytes(fetch);
    if (allowedBytes == 0) {
      refuse(from, fetch, FetchRefused.Reason.BUSY, 0);
      return;
    }
    int maxBytes =
        Math.min(
            Math.min(fetch.maxBytes(), allowedBytes), plane.messageBytesMax(from) - HEADER_ROOM);
    try (LogSlice slice = store.reads().read(fetch.segment(), fetch.fromOffset(), end, maxBytes)) {
      if (slice.nextOffset() <= fetch.fromOffset()) {
        refuse(from, fetch, FetchRefused.Reason.NO_COPY, 0);
        return;
      }
      charge(fetch, slice.sizeBytes());
      countCrossing(from, fetch.segment(), slice.sizeBytes());
      sender.range(
          from,
          new ReplicationMessage.Fetched(
              fetch.requestId(),
              fetch.segment(),
              fetch.fromOffset(),
              slice.nextOffset(),
              readable.of(fetch.segment(), end),
              0),
          slice.asBuffers());
    } catch (StoreException e) {
      boolean isDamaged = e.category() == StoreException.Category.DAMAGED;
      if (isDamaged) {
        onDamaged.accept(fetch.segment());
      }
      refuse(
          from,
          fetch,
          isDamaged ? FetchRefused.Reason.DAMAGED : FetchRefused.Reason.NO_COPY,
          isDamaged ? e.readableFrom().orElse(0) : 0);
    } catch (IOException e) {
      refuse(from, fetch, FetchRefused.Reason.NO_COPY, 0);
    }
  }

  /// Fetches for clients are not throttled.
  private int allowedBytes(ReplicationMessage.Fetch fetch) {
    if (!fetch.isRecovery()) {
      return Integer.MAX_VALUE;
    }
    synchronized (pacer) {
      return pacer.allowedBytes(metadata.get(), fetch.segment(), System.nanoTime());
    }
  }

  private void charge(ReplicationMessage.Fetch fetch, long sizeBytes) {
    if (fetch.isRecovery()) {
      synchronized (pacer) {
        pacer.sent(metadata.get(), fetch.segment(), sizeBytes, System.nanoTime());
      }
    }
  }

  private void countCrossing(NodeId to, SegmentId segment, int sizeBytes) {
    NodeRecord own = metadata.get().node(self);
    NodeRecord other = metadata.get().node(to);
    ReplicaStatus status = store.status(segment);
    if (own != null && other != null && status != null && own.isOutsideRack(other.rack())) {
      traffic
          .of(status.spec().partition().topic())
          .countByRack(RackTraffic.REPAIR, true, sizeBytes);
    }
  }

  private static final int HEADER_ROOM = 1_024;

  /// How far the asker may read: all that is durable for a copy, what is committed for a reader. A
  /// sealed copy ends where it ends.
  private long endOf(ReplicationMessage.Fetch fetch) {
    ReplicaStatus status = store.status(fetch.segment());
    if (status == null) {
      return Long.MAX_VALUE;
    }
    return fetch.isRecovery()
        ? status.durableEnd()
        : Math.min(status.durableEnd(), readable.of(fetch.segment(), status.spec().baseOffset()));
  }

  private void table(NodeId from, ReplicationMessage.FetchTable fetch) {
    byte[] table;
    try {
      table = tableOf(fetch.segment());
    } catch (CompletionException | IllegalArgumentException e) {
      refuse(from, fetch, FetchRefused.Reason.NO_COPY, 0);
      return;
    }
    if (table.length == 0) {
      refuse(from, fetch, FetchRefused.Reason.NO_COPY, 0); // It was fenced before it was opened.
      return;
    }
    int pieceBytes = Math.min(1 << 20, plane.messageBytesMax(from) - HEADER_ROOM);
    for (int at = 0; at < table.length; at += pieceBytes) {
      ByteBuffer piece = ByteBuffer.wrap(table, at, Math.min(pieceBytes, table.length - at));
      if (!sender.table(
          from,
          new ReplicationMessage.FetchedTable(fetch.requestId(), fetch.segment(), at, table.length),
          piece)) {
        return;
      }
    }
  }

  /// Of a sealed segment there is the table at its end, also while its footer waits: the next
  /// writer may need it. Each table says where it belongs.
  private byte[] tableOf(SegmentId segment) {
    byte[] pending = store.producerStateOfPendingSeal(segment);
    if (pending != null) {
      return pending;
    }
    return (store.status(segment) == null
            ? store.producerState(segment)
            : store.producerStateAtBase(segment))
        .toCompletableFuture()
        .join();
  }

  private void summary(NodeId from, ReplicationMessage.AskSummary ask) {
    try {
      SegmentReads.Summary summary = store.reads().summary(ask.segment());
      // The message has one time, which the other node takes as an upper bound of the timestamps.
      long maxTimestamp =
          summary.maxTimestamp() < 0 ? summary.writtenMillis() : summary.maxTimestamp();
      plane.send(
          from,
          new ReplicationMessage.Summary(
              ask.requestId(), ask.segment(), summary.sizeBytes(), maxTimestamp));
    } catch (StoreException e) {
      refuse(from, ask, FetchRefused.Reason.NO_COPY, 0);
    }
  }

  private void refuse(
      NodeId to,
      ReplicationMessage.OfSegment request,
      FetchRefused.Reason reason,
      long nextOffset) {
    SegmentId segment = request.segment();
    long id =
        switch (request) {
          case ReplicationMessage.Fetch fetch -> fetch.requestId();
          case ReplicationMessage.FetchTable fetch -> fetch.requestId();
          case ReplicationMessage.AskSummary ask -> ask.requestId();
          default -> 0;
        };
    plane.send(to, new FetchRefused(id, segment, reason, nextOffset));
  }
}
