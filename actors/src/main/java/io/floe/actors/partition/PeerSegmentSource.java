package io.floe.actors.partition;

import io.floe.actors.replication.DataPlane;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.TimestampSearch;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads segments from their replicas on other nodes, one node at a time. No thread waits for a
/// reply: each step continues on the executor when the reply or its timeout arrives.
final class PeerSegmentSource implements SegmentSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int READ_BYTES = 1 << 20;

  /// Sends a request as [DataPlane#fetch] does.
  interface Requests {
    void send(
        NodeId to, DataPlane.BulkRequest request, Duration timeout, DataPlane.BulkAnswer onReply);
  }

  private final ReplicaId self;
  private final Predicate<NodeId> isConnected;
  private final Requests requests;
  private final Executor executor;

  PeerSegmentSource(
      ReplicaId self, Predicate<NodeId> isConnected, Requests requests, Executor executor) {
    this.self = self;
    this.isConnected = isConnected;
    this.requests = requests;
    this.executor = executor;
  }

  /// @param plane null on a node that never has peers
  static PeerSegmentSource of(ReplicaId self, @Nullable DataPlane plane, Executor executor) {
    return plane == null
        ? new PeerSegmentSource(
            self, _ -> false, (_, _, _, onReply) -> onReply.onAnswer(null, null), executor)
        : new PeerSegmentSource(self, plane::isConnected, plane::fetch, executor);
  }

  /// The nodes of a segment's replicas, except `self`.
  static List<NodeId> holders(SegmentRecord segment, ReplicaId self) {
    List<ReplicaId> replicas =
        segment.state() instanceof SegmentState.Sealed sealed
            ? sealed.replicas()
            : segment.replicas();
    return replicas.stream().filter(replica -> !replica.equals(self)).map(ReplicaId::node).toList();
  }

  /// Reads an open segment only as far as the peer knows it to be committed. Fails with DAMAGED if
  /// every other replica reports damage, and otherwise with IO.
  @Override
  public CompletableFuture<LogSlice> read(
      SegmentRecord segment, long offset, long endOffset, int maxBytes) {
    return new Read(segment, offset, endOffset, Math.min(maxBytes, READ_BYTES)).askNext();
  }

  /// One read, and what the peers that refused it have reported.
  private final class Read {
    private final SegmentRecord segment;
    private final long offset;
    private final DataPlane.BulkRequest request;
    private final Iterator<NodeId> nodes;
    private String problem = "no replica is reachable";
    private boolean areAllDamaged;
    private long readableFrom;

    Read(SegmentRecord segment, long offset, long endOffset, int maxBytes) {
      this.segment = segment;
      this.offset = offset;
      // A sealed segment is committed, although a peer without its footer may not know that yet.
      request =
          id ->
              new ReplicationMessage.Fetch(
                  id, segment.id(), offset, endOffset, maxBytes, segment.isSealed());
      nodes = holders(segment, self).iterator();
      areAllDamaged = nodes.hasNext();
      readableFrom = endOffset;
    }

    CompletableFuture<LogSlice> askNext() {
      while (nodes.hasNext()) {
        NodeId node = nodes.next();
        if (isConnected.test(node)) {
          return ask(node, request).thenComposeAsync(reply -> onReply(node, reply), executor);
        }
        areAllDamaged = false;
      }
      String message = "segment " + segment.id() + " cannot be read from another node: " + problem;
      return CompletableFuture.failedFuture(
          areAllDamaged
              ? new StoreException(StoreException.Category.DAMAGED, message)
                  .readableFrom(readableFrom)
              : new StoreException(StoreException.Category.IO, message));
    }

    private CompletableFuture<LogSlice> onReply(NodeId node, Reply reply) {
      ByteBuffer bytes = reply.bytes();
      if (reply.message() instanceof ReplicationMessage.Fetched fetched && bytes != null) {
        return CompletableFuture.completedFuture(new HeapSlice(bytes, fetched.nextOffset()));
      }
      if (reply.message() instanceof ReplicationMessage.FetchRefused refused) {
        problem = "node " + node + ": " + refused.reason();
        boolean isDamaged = refused.reason() == ReplicationMessage.FetchRefused.Reason.DAMAGED;
        areAllDamaged &= isDamaged && refused.nextOffset() >= 0;
        if (isDamaged && refused.nextOffset() > offset) {
          readableFrom = Math.min(readableFrom, refused.nextOffset());
        }
      } else {
        problem = "node " + node + ": no response";
        areAllDamaged = false;
      }
      return askNext();
    }
  }

  @Override
  public CompletableFuture<Optional<Found>> firstAtOrAfter(
      SegmentRecord segment, long timestamp, long fromOffset, long endOffset) {
    return search(
        segment,
        timestamp,
        fromOffset,
        endOffset,
        TimestampSearch.firstAtOrAfter(timestamp, fromOffset, endOffset));
  }

  @Override
  public CompletableFuture<Optional<Found>> maxTimestamp(
      SegmentRecord segment, long timestampMin, long fromOffset, long endOffset) {
    return search(
        segment,
        timestampMin,
        fromOffset,
        endOffset,
        TimestampSearch.largest(fromOffset, endOffset));
  }

  /// Asks for the summary first: a partition can have thousands of segments, and a scan transfers
  /// the whole segment.
  private CompletableFuture<Optional<Found>> search(
      SegmentRecord segment,
      long timestampMin,
      long fromOffset,
      long endOffset,
      TimestampSearch search) {
    return summary(segment)
        .thenCompose(
            summary ->
                summary.isPresent() && summary.get().maxTimestamp() < timestampMin
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : scan(segment, Math.max(segment.baseOffset(), fromOffset), endOffset, search));
  }

  /// Decodes every batch, because earlier versions stored headers with wrong timestamps.
  private CompletableFuture<Optional<Found>> scan(
      SegmentRecord segment, long offset, long endOffset, TimestampSearch search) {
    if (offset >= endOffset || search.isOver()) {
      return CompletableFuture.completedFuture(
          search.isFound()
              ? Optional.of(new Found(search.offset(), search.timestamp()))
              : Optional.empty());
    }
    // Async even if the reply is already there, so that the stack does not grow with the segment.
    return read(segment, offset, endOffset, READ_BYTES)
        .thenComposeAsync(
            slice -> {
              try (slice) {
                ByteBuffer batches = slice.asBuffer();
                for (int at = batches.position();
                    at < batches.limit();
                    at += BatchHeader.sizeBytes(batches, at)) {
                  search.search(batches, at);
                }
                return scan(segment, slice.nextOffset(), endOffset, search);
              } catch (IOException | CodecUnavailableException e) {
                return CompletableFuture.failedFuture(
                    new StoreException(
                        StoreException.Category.IO,
                        "segment " + segment.id() + " from another node: " + e.getMessage(),
                        e));
              }
            },
            executor);
  }

  /// The summary of a sealed segment; empty if no replica responds.
  CompletableFuture<Optional<SegmentReads.Summary>> summary(SegmentRecord segment) {
    return summary(
        segment.id(),
        segment.isSealed() ? holders(segment, self).iterator() : Collections.emptyIterator());
  }

  private CompletableFuture<Optional<SegmentReads.Summary>> summary(
      SegmentId segment, Iterator<NodeId> nodes) {
    while (nodes.hasNext()) {
      NodeId node = nodes.next();
      if (isConnected.test(node)) {
        return ask(node, id -> new ReplicationMessage.AskSummary(id, segment))
            .thenComposeAsync(
                reply ->
                    reply.message() instanceof ReplicationMessage.Summary summary
                        ? CompletableFuture.completedFuture(
                            Optional.of(
                                new SegmentReads.Summary(
                                    summary.sizeBytes(), summary.maxTimestamp(), Long.MAX_VALUE)))
                        : summary(segment, nodes),
                executor);
      }
    }
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /// @param message null after a timeout
  private record Reply(@Nullable ReplicationMessage message, @Nullable ByteBuffer bytes) {}

  /// Completes on a thread of the data plane.
  private CompletableFuture<Reply> ask(NodeId node, DataPlane.BulkRequest request) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    requests.send(
        node,
        request,
        TIMEOUT,
        (message, received) -> {
          ByteBuffer copy = null;
          if (received != null) {
            copy = ByteBuffer.allocate(received.bytes().remaining()).put(received.bytes()).flip();
            received.release();
          }
          reply.complete(new Reply(message, copy));
        });
    return reply;
  }

  static boolean isFromPeer(LogSlice slice) {
    return slice instanceof HeapSlice;
  }

  /// Batches received from a peer.
  private record HeapSlice(ByteBuffer bytes, long nextOffset) implements LogSlice {
    @Override
    public int sizeBytes() {
      return bytes.remaining();
    }

    @Override
    public long transferTo(long from, WritableByteChannel target) throws IOException {
      ByteBuffer rest = bytes.duplicate();
      rest.position(rest.position() + Math.toIntExact(from));
      return target.write(rest);
    }

    @Override
    public ByteBuffer asBuffer() {
      return bytes.asReadOnlyBuffer();
    }

    @Override
    public void close() {}
  }
}
