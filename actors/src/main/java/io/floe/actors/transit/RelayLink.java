package io.floe.actors.transit;

import io.floe.api.log.AppendResult;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.Peers;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.RelayCore;
import io.floe.consensus.transit.Route;
import io.floe.consensus.transit.TransitRules;
import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The shell of the [RelayCore] for one writer.
///
/// Thread-safety: belongs to the relay's thread, on which `peers` also completes its calls.
final class RelayLink implements RelayCore.Effects<RelayLink.Append, AppendResult> {
  /// Half of the transport's limit for a message. It also bounds a link's rate, to this much for
  /// each download time.
  private static final int CALL_BYTES_MAX = 8 << 20;

  /// Covers the fields of a batch in a call.
  private static final int BATCH_OVERHEAD_BYTES = 256;

  /// A batch that has left its parcel.
  static final class Append {
    final RelayedAppend request;
    final Passage passage;
    private ByteBuffer batch;
    private Runnable onTaken;

    Append(RelayedAppend request, ByteBuffer batch, Passage passage, Runnable onTaken) {
      this.request = request;
      this.batch = batch;
      this.passage = passage;
      this.onTaken = onTaken;
    }
  }

  private final NodeId writer;
  private final long session;
  private final Peers peers;
  private final RelayCore<Append, AppendResult> core;

  RelayLink(NodeId writer, long session, Peers peers) {
    this.writer = writer;
    this.session = session;
    this.peers = peers;
    core = new RelayCore<>(session, CALL_BYTES_MAX, TransitRules.SAFE, this);
  }

  void add(Append append, int epoch) {
    TransactionalWrite write = append.request.write();
    int idBytes = write == null ? 0 : 3 * write.transactionalId().length();
    int sizeBytes = append.batch.remaining() + idBytes + BATCH_OVERHEAD_BYTES;
    core.add(append, sizeBytes, append.request.connection(), epoch, System.nanoTime());
  }

  @Override
  public void send(long call, List<RelayCore.Sent<Append>> batches, boolean needsBodies) {
    List<BlockRef> blocks = new ArrayList<>();
    List<RelayCalls.Batch> encoded = new ArrayList<>(batches.size());
    for (RelayCore.Sent<Append> sent : batches) {
      RelayedAppend request = sent.batch().request;
      encoded.add(
          new RelayCalls.Batch(
              sent.ticket(),
              sent.connection(),
              request.partition(),
              request.write(),
              content(sent.batch(), needsBodies, blocks)));
    }
    var _ =
        CompletableFuture.completedFuture(new RelayCalls.Send(session, call, blocks, encoded))
            .thenCompose(request -> peers.call(writer, RelayCalls.SEND, request))
            .exceptionally(RelayLink::receiptAfter)
            .thenAcceptAsync(receipt -> core.received(receipt, System.nanoTime()), peers.threads());
  }

  private static RelayCalls.Content content(
      Append append, boolean needsBodies, List<BlockRef> blocks) {
    BlockRef block = append.passage.block();
    if (!append.batch.hasRemaining()) {
      return new RelayCalls.Absent(append.request.info(), append.request.isNotice());
    }
    if (block == null || needsBodies) {
      return new RelayCalls.Whole(
          block == null ? append.passage.route() : Route.RESENT, append.batch);
    }
    if (!blocks.contains(block)) {
      blocks.add(block);
    }
    return new RelayCalls.Stub(
        blocks.indexOf(block), Stubs.of(append.batch, 0, 0, append.passage.position()));
  }

  private static RelayCore.Receipt receiptAfter(Throwable failure) {
    return failure.getCause() instanceof PeerRpcException known && known.isUndone()
        ? RelayCore.Receipt.REFUSED
        : RelayCore.Receipt.UNKNOWN;
  }

  @Override
  public void poll() {
    var _ =
        peers
            .call(writer, RelayCalls.POLL, session)
            .whenCompleteAsync(
                (results, failure) -> {
                  if (failure == null) {
                    core.polled(results, System.nanoTime());
                  } else {
                    core.pollFailed();
                  }
                },
                peers.threads());
  }

  @Override
  public void taken(Append append) {
    append.onTaken.run();
    append.onTaken = () -> {};
    append.batch = Relays.EMPTY;
  }

  @Override
  public void answer(Append append, AppendResult result) {
    append.request.onResult().accept(result);
  }

  @Override
  public void refuse(Append append) {
    answer(
        append,
        new AppendResult.Refused(
            AppendResult.Reason.NOT_WRITER, "node " + writer + " takes no relayed batches now"));
  }

  @Override
  public void giveUp(Append append) {
    answer(append, new AppendResult.Unknown("the relay has no result from node " + writer));
  }
}
