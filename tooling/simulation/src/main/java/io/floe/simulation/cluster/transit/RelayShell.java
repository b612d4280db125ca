package io.floe.simulation.cluster.transit;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.RelayCore;
import io.floe.consensus.transit.RelayCore.Receipt;
import io.floe.consensus.transit.RelayInbox;
import io.floe.consensus.transit.Route;
import io.floe.model.PartitionId;
import io.floe.simulation.World;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.Answer;
import io.floe.simulation.cluster.host.SimulatedHost.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of one [RelayCore], with the writer's [RelayInbox] and the calls between
/// them. Calls and their answers keep their order, and are lost or late.
public final class RelayShell implements RelayCore.Effects<RelayShell.Batch, Answer> {
  private static final long CALL_TIMEOUT_NANOS = 15 * World.MILLISECOND;
  private static final long POLL_WAIT_NANOS = 8 * World.MILLISECOND;
  private static final int CALL_BYTES_MAX = 800;

  /// A batch, with what the checks know of it.
  static final class Batch {
    final PartitionId partition;
    final Request request;
    final ParcelShell.Passage passage;

    /// The one before it of the same producer and connection.
    final @Nullable Batch previous;

    /// The connection number with which it reached the writer, or 0.
    long deliveredAs;

    boolean isRefused;

    Batch(
        PartitionId partition,
        Request request,
        ParcelShell.Passage passage,
        @Nullable Batch previous) {
      this.partition = partition;
      this.request = request;
      this.passage = passage;
      this.previous = previous;
    }
  }

  private record Source(PartitionId partition, long producer, long connection) {}

  /// What one process of the writer knows of the relay.
  private final class Inbox {
    final long life = writer.life();
    final RelayInbox<Answer> core = new RelayInbox<>(transit.rules);
    @Nullable Consumer<List<RelayCore.Result<Answer>>> poll;

    void endPoll() {
      if (poll != null) {
        poll.accept(core.takeResults());
        poll = null;
      }
    }
  }

  private final SimulatedHost relay;
  private final SimulatedHost writer;
  private final long life;
  private final World<?> world;
  private final SimulatedTransit transit;
  private final RelayCore<Batch, Answer> core;
  private final Map<Source, Batch> latest = new HashMap<>();
  private Inbox inbox;
  private long lastArrivalNanos;
  private long lastTicket;

  public RelayShell(SimulatedHost relay, SimulatedHost writer, SimulatedTransit transit) {
    this.relay = relay;
    this.writer = writer;
    this.transit = transit;
    life = relay.life();
    world = relay.world;
    core = new RelayCore<>(relay.id + 100 * life, CALL_BYTES_MAX, transit.rules, this);
    inbox = new Inbox();
  }

  public void add(PartitionId partition, Request request, ParcelShell.Passage passage, int epoch) {
    Source source = new Source(partition, request.batch().producerId(), request.connection());
    Batch batch = new Batch(partition, request, passage, latest.get(source));
    latest.put(source, batch);
    core.add(batch, request.batch().sizeBytes(), request.connection(), epoch, world.nowNanos());
  }

  /// Runs `serve` on the writer, and then `onAnswer` on the relay: with null after a timeout.
  private <A> void call(Consumer<Consumer<A>> serve, Consumer<@Nullable A> onAnswer) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    Consumer<@Nullable A> end =
        answer -> {
          if (!hasEnded.getAndSet(true)) {
            onAnswer.accept(answer);
          }
        };
    world.after(CALL_TIMEOUT_NANOS, relay.inLife(life, () -> end.accept(null)));
    Consumer<A> reply =
        answer -> {
          if (!world.strikes(30)) {
            world.soon(World.MILLISECOND, relay.inLife(life, () -> end.accept(answer)));
          }
        };
    if (world.strikes(30)) {
      return;
    }
    int delayMax = (int) World.MILLISECOND * (world.strikes(20) ? 25 : 1);
    lastArrivalNanos = Math.max(lastArrivalNanos, world.nowNanos() + world.below(delayMax)) + 1;
    world.after(
        lastArrivalNanos - world.nowNanos(),
        writer.inThisLife(
            () -> {
              inbox = inbox.life == writer.life() ? inbox : new Inbox();
              serve.accept(reply);
            }));
  }

  @Override
  public void send(long call, List<RelayCore.Sent<Batch>> batches, boolean needsBodies) {
    if (!writer.isUp() || world.strikes(30)) {
      world.soon(
          World.MILLISECOND,
          relay.inLife(life, () -> core.received(Receipt.REFUSED, world.nowNanos())));
      return;
    }
    List<BlockRef> blocks =
        batches.stream()
            .flatMap(each -> Stream.ofNullable(needsBodies ? null : each.batch().passage.block()))
            .distinct()
            .toList();
    this.<Receipt>call(
        reply -> load(blocks, reply, () -> reply.accept(append(call, batches, needsBodies))),
        receipt -> core.received(receipt == null ? Receipt.UNKNOWN : receipt, world.nowNanos()));
  }

  private void load(List<BlockRef> blocks, Consumer<Receipt> reply, Runnable onLoaded) {
    if (blocks.isEmpty()) {
      onLoaded.run();
      return;
    }
    writer
        .writing
        .parcels()
        .load(
            blocks.getFirst(),
            isLoaded -> {
              if (isLoaded) {
                load(blocks.subList(1, blocks.size()), reply, onLoaded);
              } else {
                transit.count(TransitCase.RELAYED_AGAIN_WITH_BODIES);
                reply.accept(Receipt.BODIES_NEEDED);
              }
            });
  }

  private Receipt append(long call, List<RelayCore.Sent<Batch>> batches, boolean hasBodies) {
    Inbox current = inbox;
    if (!current.core.admit(call)) {
      return Receipt.REFUSED;
    }
    for (RelayCore.Sent<Batch> sent : batches) {
      Batch batch = sent.batch();
      check(sent);
      transit.count(TransitCase.RELAYED);
      Request request = batch.request;
      writer.writing.appendRelayed(
          batch.partition,
          new Request(
              request.content(),
              request.batch(),
              sent.connection(),
              request.role(),
              answer -> {
                current.core.answered(sent.ticket(), answer);
                current.endPoll();
              }),
          hasBodies ? new ParcelShell.Passage(Route.RESENT, null) : batch.passage);
    }
    return Receipt.ACCEPTED;
  }

  private void check(RelayCore.Sent<Batch> sent) {
    Batch batch = sent.batch();
    if (sent.ticket() <= lastTicket) {
      throw new BrokenInvariant("P3 RelayKeepsOrder", sent.ticket() + " follows " + lastTicket);
    }
    lastTicket = sent.ticket();
    batch.deliveredAs = sent.connection();
    checkRefusal(batch);
    Batch earlier = batch.previous;
    while (earlier != null && earlier.deliveredAs == 0) {
      earlier = earlier.previous;
    }
    if (earlier != null
        && !earlier.equals(batch.previous)
        && earlier.deliveredAs == batch.deliveredAs) {
      throw new BrokenInvariant("P5 LossRenumbers", "a batch was lost before " + sent.ticket());
    }
  }

  private static void checkRefusal(Batch batch) {
    if (batch.isRefused && batch.deliveredAs != 0) {
      throw new BrokenInvariant("P6 RefusalIsFinal", "batch " + batch.request.content());
    }
  }

  @Override
  public void poll() {
    this.<List<RelayCore.Result<Answer>>>call(
        reply -> {
          Inbox current = inbox;
          current.poll = reply;
          long waitNanos = current.core.hasResults() ? 1 : POLL_WAIT_NANOS;
          world.after(
              waitNanos,
              writer.inThisLife(
                  () -> {
                    if (reply.equals(current.poll)) {
                      current.endPoll();
                    }
                  }));
        },
        results -> {
          if (results == null) {
            core.pollFailed();
          } else {
            core.polled(results, world.nowNanos());
          }
        });
  }

  @Override
  public void taken(Batch batch) {}

  @Override
  public void answer(Batch batch, Answer result) {
    batch.request.onAnswer().accept(result);
  }

  @Override
  public void refuse(Batch batch) {
    batch.isRefused = true;
    checkRefusal(batch);
    answer(batch, new Answer.Refused(AppendRefusal.NOT_WRITER));
  }

  @Override
  public void giveUp(Batch batch) {
    transit.count(TransitCase.RELAY_GAVE_UP);
    answer(batch, new Answer.Unknown());
  }
}
