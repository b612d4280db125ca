package io.floe.actors.partition;

import io.floe.actors.replication.DataPlane;
import io.floe.actors.transit.Stubs;
import io.floe.consensus.replication.core.FollowerEffects;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.FollowerSender;
import io.floe.consensus.replication.core.FollowerSettings;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.transit.Route;
import io.floe.consensus.transit.StubLog;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import io.floe.storage.TailSlice;
import io.floe.transport.Offer;
import io.floe.transport.StreamKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The link from a segment writer to one follower: a shell around [FollowerSender]. Frames come
/// from the segment's memory without a copy while the follower keeps up, and otherwise from the
/// file, on a thread that may block.
///
/// Thread-safety: belongs to the writer's actor. Other threads report through its mailbox.
final class FollowerLink implements FollowerEffects {
  private final DataPlane plane;
  private final SegmentRecord record;
  private final int index;
  private final ReplicaId follower;
  private final OpenSegment segment;
  private final SegmentReads reads;
  private final Executor mayBlock;
  private final Consumer<SegmentWriterCommand.OfFollower> mailbox;
  private final Consumer<WriterEvent> toWriter;
  private final Consumer<SegmentId> onDamaged;
  private final FollowerSettings settings;
  private final FollowerSender sender;

  /// Null for a follower in the writer's rack.
  private final @Nullable SegmentStubs stubs;

  /// The end of everything that was ever sent.
  private long sentEnd;

  /// Of the frame that is being sent; null for a topic that does not use the store.
  private @Nullable Route route;

  /// What an effect found out: the sender hears it after its step.
  private final Queue<FollowerEvent> echoes = new ArrayDeque<>();

  private long highWatermark;

  /// As of the last tick.
  private long nowNanos;

  /// The file could not be read: not again before this.
  private long readAgainNanos;

  private boolean mustReadAgain;

  /// Of the latest leadership check, or 0 once the follower has answered it.
  private long unansweredNonce;

  /// @param index of the follower in the segment's replicas
  /// @param mailbox passes a message to [#receive] in the writer's actor; any thread may call it
  /// @param toWriter gives an event to the writer's core, after its present step
  /// @param onDamaged called when a read met damage in the writer's own replica; any thread
  FollowerLink(
      DataPlane plane,
      SegmentRecord record,
      int index,
      FollowerSettings settings,
      OpenSegment segment,
      @Nullable SegmentStubs stubs,
      SegmentReads reads,
      Executor mayBlock,
      Consumer<SegmentWriterCommand.OfFollower> mailbox,
      Consumer<WriterEvent> toWriter,
      Consumer<SegmentId> onDamaged) {
    this.plane = plane;
    this.record = record;
    this.index = index;
    this.settings = settings;
    this.follower = record.replicas().get(index);
    this.segment = segment;
    this.stubs = stubs;
    this.reads = reads;
    this.mayBlock = mayBlock;
    this.mailbox = mailbox;
    this.toWriter = toWriter;
    this.onDamaged = onDamaged;
    this.highWatermark = record.baseOffset();
    this.sender = new FollowerSender(record.id(), record.baseOffset(), follower, settings);
  }

  NodeId node() {
    return follower.node();
  }

  /// The offset below which the follower needs no stubs.
  long stubsNeededFrom() {
    return stubs == null ? Long.MAX_VALUE : sender.ackedEnd();
  }

  boolean hasUntoldHighWatermark() {
    return sender.hasUntoldHighWatermark();
  }

  /// Whether a tick may have to repeat a request to the follower, or a read of the file.
  boolean isWaiting() {
    return mustReadAgain || sender.isWaiting();
  }

  void receive(SegmentWriterCommand.OfFollower message) {
    switch (message) {
      case SegmentWriterCommand.Followed followed -> followed(followed.event());
      case SegmentWriterCommand.FrameOffered offered -> offered(this::step, offered.outcome());
      case SegmentWriterCommand.FrameUnreadable _ -> notRead();
      case SegmentWriterCommand.LeadershipAnswered answered -> leadershipAnswered(answered.reply());
    }
  }

  private void followed(FollowerEvent event) {
    // A follower drops a check until it has applied the roll, and then reports its status. Waiting
    // for the writer to repeat the check could take longer than the segment lasts.
    if (event instanceof FollowerEvent.StatusTold && unansweredNonce != 0) {
      checkLeadership(unansweredNonce);
    }
    step(event);
  }

  void checkLeadership(long nonce) {
    unansweredNonce = nonce;
    plane.send(node(), new ReplicationMessage.LeadershipCheck(record.id(), record.epoch(), nonce));
  }

  private void leadershipAnswered(ReplicationMessage.LeadershipReply reply) {
    if (reply.nonce() == unansweredNonce) {
      unansweredNonce = 0;
    }
    if (follower.incarnation().equals(reply.store())) {
      toWriter.accept(
          new WriterEvent.LeadershipAnswered(
              reply.segment(), index, reply.nonce(), reply.fencedAttempt()));
    }
  }

  void tick(long now) {
    nowNanos = now;
    if (mustReadAgain && now - readAgainNanos >= 0) {
      mustReadAgain = false;
      echoes.add(new FollowerEvent.Writable());
    }
    step(new FollowerEvent.Tick(now, sender.isWaiting() ? plane.inTransitNanos(node()) : 0));
  }

  void step(FollowerEvent event) {
    if (event instanceof FollowerEvent.HighWatermarkAdvanced advanced) {
      highWatermark = advanced.highWatermark();
    }
    sender.step(event, this);
    FollowerEvent echo;
    while ((echo = echoes.poll()) != null) {
      sender.step(echo, this);
    }
  }

  @Override
  public void send(long fromOffset, int maxBytes) {
    StubLog.Frame<ByteBuffer> frame =
        stubs == null ? null : stubs.plan(fromOffset, maxBytes, sentEnd);
    route = frame == null ? null : frame.route();
    if (frame != null && frame.route() == Route.STORE) {
      sendStubs(frame);
    } else {
      sendBatches(fromOffset, frame == null ? maxBytes : frame.sizeBytes());
    }
  }

  /// The window counts the whole batches, which the follower will have to hold.
  private void sendStubs(StubLog.Frame<ByteBuffer> frame) {
    ReplicationMessage.AppendStubs message =
        frame.header(record.id(), record.epoch(), highWatermark);
    Offer offer = plane.offer(node(), StreamKind.DATA, message, Stubs.join(frame.stubs()));
    offered(echoes::add, outcome(offer, message.frame(), frame.sizeBytes()));
  }

  private void sendBatches(long fromOffset, int maxBytes) {
    TailSlice slice = segment.unsyncedSlice(fromOffset, maxBytes);
    if (slice == null) {
      sendFromFile(fromOffset, maxBytes);
      return;
    }
    try (slice) {
      offered(
          echoes::add,
          offer(
              fromOffset,
              slice.endOffset(),
              slice.digestBefore(),
              slice.digest(),
              slice.bytes().sizeBytes(),
              slice.bytes().asBuffers()));
    } catch (IOException e) {
      offered(echoes::add, new FollowerEvent.NotSent());
    }
  }

  /// Tells the sender what became of a frame. *Writable* is asked for after that, in this actor: if
  /// it came first the sender would wait for it for ever.
  private void offered(Consumer<FollowerEvent> sender, FollowerEvent event) {
    if (event instanceof FollowerEvent.Sent sent) {
      sentEnd = Math.max(sentEnd, sent.nextOffset());
      if (stubs != null) {
        stubs.sent(route, sent.sizeBytes());
      }
    }
    sender.accept(event);
    if (event instanceof FollowerEvent.NotSent) {
      plane.whenWritable(
          node(),
          StreamKind.DATA,
          () ->
              mailbox.accept(
                  new SegmentWriterCommand.Followed(node(), new FollowerEvent.Writable())));
    }
  }

  private FollowerEvent offer(
      long fromOffset,
      long endOffset,
      long digestBefore,
      long digest,
      int sizeBytes,
      ByteBuffer... bytes) {
    ReplicationMessage.Append frame =
        new ReplicationMessage.Append(
            record.id(),
            record.epoch(),
            fromOffset,
            endOffset,
            digestBefore,
            digest,
            highWatermark);
    return outcome(plane.offer(node(), StreamKind.DATA, frame, bytes), frame, sizeBytes);
  }

  private static FollowerEvent outcome(
      Offer offer, ReplicationMessage.Append frame, int sizeBytes) {
    return offer == Offer.SENT
        ? new FollowerEvent.Sent(frame.baseOffset(), frame.endOffset(), sizeBytes)
        : new FollowerEvent.NotSent();
  }

  private void sendFromFile(long fromOffset, int maxBytes) {
    SegmentId id = record.id();
    mayBlock.execute(
        () -> {
          FollowerEvent event;
          try (LogSlice slice = reads.read(id, fromOffset, segment.durableEnd(), maxBytes)) {
            if (slice.nextOffset() <= fromOffset) {
              mailbox.accept(
                  new SegmentWriterCommand.FrameUnreadable(node())); // Not durable here yet.
              return;
            }
            event =
                offer(
                    fromOffset,
                    slice.nextOffset(),
                    reads.digestAt(id, fromOffset),
                    reads.digestAt(id, slice.nextOffset()),
                    slice.sizeBytes(),
                    slice.asBuffers());
          } catch (StoreException | IOException e) {
            if (e instanceof StoreException known
                && known.category() == StoreException.Category.DAMAGED) {
              onDamaged.accept(id);
            }
            mailbox.accept(new SegmentWriterCommand.FrameUnreadable(node()));
            return;
          }
          mailbox.accept(new SegmentWriterCommand.FrameOffered(node(), event));
        });
  }

  /// The channel has room: without a pause the same read would follow at once, for ever.
  private void notRead() {
    mustReadAgain = true;
    readAgainNanos = nowNanos + settings.resendNanos();
    step(new FollowerEvent.NotSent());
  }

  @Override
  public void askStatus() {
    plane.send(node(), new ReplicationMessage.AskStatus(record.id(), record.epoch()));
  }

  @Override
  public void sendHighWatermark(long highWatermark) {
    plane.send(
        node(),
        new ReplicationMessage.HighWatermarks(
            List.of(new ReplicationMessage.HighWatermark(record.id(), highWatermark))));
  }

  @Override
  public void durableEnd(long endOffset) {
    toWriter.accept(new WriterEvent.DurableEnd(record.id(), index, endOffset));
  }

  @Override
  public void rejoined(long endOffset, long doubtEnd) {
    toWriter.accept(new WriterEvent.ReplicaRejoined(record.id(), index, endOffset, doubtEnd));
  }

  @Override
  public void fenced(long attempt) {
    toWriter.accept(new WriterEvent.FencedBy(record.id(), index, attempt));
  }

  @Override
  public void lagging(boolean isLagging) {
    toWriter.accept(new WriterEvent.Lagging(record.id(), index, isLagging));
  }
}
