package io.floe.actors.partition;

import io.floe.actors.replication.DataPlane;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Reads of sealed segments that this node holds no whole copy of, from nodes that do: after a
/// leader moved to a node that joined later, or before a lost copy is made again.
///
/// Thread-safety: any thread; every method waits for the network, so callers may block.
public final class PeerSegmentSource implements OtherReplicas {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int READ_BYTES = 1 << 20;

  private final DataPlane plane;
  private final ReplicaId self;

  public PeerSegmentSource(DataPlane plane, ReplicaId self) {
    this.plane = plane;
    this.self = self;
  }

  /// Whether somebody else is to be asked for a segment.
  public boolean isElsewhere(SegmentRecord segment) {
    return segment.state() instanceof SegmentState.Sealed sealed
        && sealed.replicas().stream().anyMatch(replica -> !replica.equals(self));
  }

  /// Whole batches of a segment from the one that holds `offset`; of one that is not sealed as far
  /// as its other copies know that they are committed.
  ///
  /// @throws StoreException when no copy could be read: DAMAGED if there are others and each of
  ///   them said so, else IO with the last refusal
  @Override
  public LogSlice read(SegmentRecord segment, long offset, long endOffset, int maxBytes)
      throws StoreException {
    String problem = "no node has a copy";
    boolean areAllDamaged = hasOthers(segment);
    long readableFrom = endOffset;
    for (ReplicaId replica : replicas(segment)) {
      if (replica.equals(self)) {
        continue;
      }
      if (!plane.isConnected(replica.node())) {
        areAllDamaged = false;
        continue;
      }
      Fetched fetched = fetch(replica.node(), segment, offset, endOffset, maxBytes);
      if (fetched.slice() != null) {
        return fetched.slice();
      }
      problem = "node " + replica.node() + ": " + fetched.problem();
      areAllDamaged &= fetched.damagedTo() >= 0;
      if (fetched.damagedTo() > offset) {
        readableFrom = Math.min(readableFrom, fetched.damagedTo());
      }
    }
    StoreException failure =
        new StoreException(
            areAllDamaged ? StoreException.Category.DAMAGED : StoreException.Category.IO,
            "segment " + segment.id() + " cannot be read from another node: " + problem);
    throw areAllDamaged ? failure.readableFrom(readableFrom) : failure;
  }

  /// Whether other nodes have, or had, a copy.
  public boolean hasOthers(SegmentRecord segment) {
    return replicas(segment).stream().anyMatch(replica -> !replica.equals(self));
  }

  private static List<ReplicaId> replicas(SegmentRecord segment) {
    return segment.state() instanceof SegmentState.Sealed sealed
        ? sealed.replicas()
        : segment.replicas();
  }

  /// What a node answered.
  ///
  /// @param damagedTo where its copy can be read again, 0 when it does not know; -1 when it did not
  ///   say that its copy is damaged
  private record Fetched(@Nullable Slice slice, String problem, long damagedTo) {}

  private Fetched fetch(
      NodeId from, SegmentRecord segment, long offset, long endOffset, int maxBytes) {
    CompletableFuture<Fetched> answer = new CompletableFuture<>();
    plane.fetch(
        from,
        id ->
            new ReplicationMessage.Fetch(
                id,
                segment.id(),
                offset,
                endOffset,
                Math.min(maxBytes, READ_BYTES),
                // All of it is committed, though a node that has no footer yet may not know.
                segment.isSealed()),
        TIMEOUT,
        (message, bytes) -> {
          if (message instanceof ReplicationMessage.Fetched fetched && bytes != null) {
            ByteBuffer copy = ByteBuffer.allocate(bytes.bytes().remaining());
            copy.put(bytes.bytes()).flip();
            bytes.release();
            answer.complete(new Fetched(new Slice(copy, fetched.nextOffset()), "", -1));
          } else if (message instanceof ReplicationMessage.FetchRefused refused) {
            boolean isDamaged = refused.reason() == ReplicationMessage.FetchRefused.Reason.DAMAGED;
            answer.complete(
                new Fetched(
                    null, refused.reason().toString(), isDamaged ? refused.nextOffset() : -1));
          } else {
            answer.complete(new Fetched(null, "no answer", -1));
          }
        });
    try {
      return answer.join();
    } catch (CompletionException e) {
      return new Fetched(null, String.valueOf(e.getMessage()), -1);
    }
  }

  /// First record with a timestamp ≥ `timestamp` and an offset in [`fromOffset`, `endOffset`), or
  /// null. Reads the segment only if it has one.
  public @Nullable Found firstAtOrAfter(
      SegmentRecord segment, long timestamp, long fromOffset, long endOffset)
      throws StoreException {
    return mayHave(segment, timestamp)
        ? scan(
            segment,
            fromOffset,
            endOffset,
            TimestampSearch.firstAtOrAfter(timestamp, fromOffset, endOffset))
        : null;
  }

  /// Record with the largest timestamp in [`fromOffset`, `endOffset`), the first of equals, or
  /// null. Null, too, and without reading the segment, when that is below `least`.
  public @Nullable Found maxTimestamp(
      SegmentRecord segment, long fromOffset, long endOffset, long least) throws StoreException {
    return mayHave(segment, least)
        ? scan(segment, fromOffset, endOffset, TimestampSearch.largest(fromOffset, endOffset))
        : null;
  }

  /// Whether a segment may hold a record at or after a time. There may be thousands of segments,
  /// and reading one over the network takes as long as a copy of it.
  private boolean mayHave(SegmentRecord segment, long timestamp) {
    SegmentReads.Summary summary = summary(segment);
    return summary == null || summary.maxTimestamp() >= timestamp;
  }

  /// What a sealed segment is, as a whole, as one of its copies says; null when none answers.
  @Override
  public SegmentReads.@Nullable Summary summary(SegmentRecord segment) {
    if (segment.state() instanceof SegmentState.Sealed sealed) {
      for (ReplicaId replica : sealed.replicas()) {
        if (!replica.equals(self) && plane.isConnected(replica.node())) {
          SegmentReads.Summary summary = summary(replica.node(), segment);
          if (summary != null) {
            return summary;
          }
        }
      }
    }
    return null;
  }

  private SegmentReads.@Nullable Summary summary(NodeId from, SegmentRecord segment) {
    CompletableFuture<SegmentReads.@Nullable Summary> answer = new CompletableFuture<>();
    plane.fetch(
        from,
        id -> new ReplicationMessage.AskSummary(id, segment.id()),
        TIMEOUT,
        (message, bytes) -> {
          if (bytes != null) {
            bytes.release();
          }
          answer.complete(
              message instanceof ReplicationMessage.Summary told
                  ? new SegmentReads.Summary(told.sizeBytes(), told.maxTimestamp(), Long.MAX_VALUE)
                  : null);
        });
    try {
      return answer.join();
    } catch (CompletionException e) {
      return null;
    }
  }

  /// Decodes every batch, because earlier versions stored headers with wrong timestamps.
  private @Nullable Found scan(
      SegmentRecord segment, long fromOffset, long endOffset, TimestampSearch search)
      throws StoreException {
    long offset = Math.max(segment.baseOffset(), fromOffset);
    while (offset < endOffset && !search.isOver()) {
      try (LogSlice slice = read(segment, offset, endOffset, READ_BYTES)) {
        ByteBuffer batches = slice.asBuffer();
        for (int at = batches.position();
            at < batches.limit();
            at += BatchHeader.sizeBytes(batches, at)) {
          search.search(batches, at);
        }
        offset = slice.nextOffset();
      } catch (IOException | CodecUnavailableException e) {
        throw new StoreException(
            StoreException.Category.IO,
            "segment " + segment.id() + " from another node: " + e.getMessage(),
            e);
      }
    }
    return search.isFound() ? new Found(search.offset(), search.timestamp()) : null;
  }

  /// Batches that came from another node, in memory of their own.
  private record Slice(ByteBuffer bytes, long nextOffset) implements LogSlice {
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
