package io.floe.actors.transit;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.AppendResult;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.Peers;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.RelayCore;
import io.floe.consensus.transit.RelayCore.Receipt;
import io.floe.consensus.transit.RelayInbox;
import io.floe.consensus.transit.Route;
import io.floe.consensus.transit.TransitRules;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchValidation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A writer's end of the relays: it loads their blocks, appends their batches, and keeps the
/// results for their polls.
///
/// Thread-safety: calls are handled on one thread, which keeps the order of appends.
final class RelayServer {
  /// Of batches that no partition has taken yet. It stands for a listener's memory.
  private static final long UNTAKEN_BYTES_MAX = 64 << 20;

  private static final Duration SESSION_IDLE_MAX = Duration.ofMinutes(1);

  private final Transit transit;
  private final RelayedAppend.Writers writers;
  private final Executor thread;
  private final Map<Long, Session> sessions = new ConcurrentHashMap<>();
  private final AtomicLong untakenBytes = new AtomicLong();

  /// Thread-safety: any thread.
  private static final class Session {
    private final RelayInbox<AppendResult> inbox = new RelayInbox<>(TransitRules.SAFE);
    private @Nullable CompletableFuture<Boolean> poll;
    volatile long usedNanos;

    synchronized boolean admit(long call) {
      return inbox.admit(call);
    }

    synchronized void answered(long ticket, AppendResult result) {
      inbox.answered(ticket, result);
      if (poll != null) {
        poll.complete(true);
      }
    }

    /// Completes when there are results, or after a while.
    synchronized CompletableFuture<Boolean> beginPoll() {
      CompletableFuture<Boolean> next = new CompletableFuture<>();
      poll = next;
      if (inbox.hasResults()) {
        next.complete(true);
      }
      return next.completeOnTimeout(false, RelayCalls.POLL_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// A poll that another has replaced has failed at the relay, and would lose them.
    @SuppressWarnings("ReferenceEquality")
    synchronized List<RelayCore.Result<AppendResult>> endPoll(CompletableFuture<Boolean> ended) {
      return ended == poll ? inbox.takeResults() : List.of();
    }
  }

  private RelayServer(Transit transit, RelayedAppend.Writers writers, Executor thread) {
    this.transit = transit;
    this.writers = writers;
    this.thread = thread;
  }

  static void start(Transit transit, RelayedAppend.Writers writers, PeerRpc rpc, Jobs jobs) {
    // Each relay has two calls in flight.
    Executor thread = jobs.pool("transit-relayed", 1, PeerRpc.OPEN_MAX);
    RelayServer server = new RelayServer(transit, writers, thread);
    new Peers(rpc, thread)
        .serve(
            RelayCalls.SEND.asyncHandler((_, send) -> server.receive(send)),
            RelayCalls.POLL.asyncHandler((_, session) -> server.poll(session)));
  }

  private Session session(long id) {
    long now = System.nanoTime();
    if (!sessions.containsKey(id)) {
      sessions.values().removeIf(each -> now - each.usedNanos > SESSION_IDLE_MAX.toNanos());
    }
    Session session = sessions.computeIfAbsent(id, _ -> new Session());
    session.usedNanos = now;
    return session;
  }

  private CompletionStage<List<RelayCore.Result<AppendResult>>> poll(long id) {
    Session session = session(id);
    CompletableFuture<Boolean> poll = session.beginPoll();
    return poll.thenApplyAsync(_ -> session.endPoll(poll), thread);
  }

  private CompletionStage<Receipt> receive(RelayCalls.Send send) {
    Session session = session(send.session());
    List<BlockLoader.Load> loads = new ArrayList<>();
    for (BlockRef block : send.blocks()) {
      BlockLoader.Load load = transit.load(block);
      if (load == null) {
        loads.forEach(each -> each.block().release());
        return CompletableFuture.completedFuture(Receipt.BODIES_NEEDED);
      }
      loads.add(load);
    }
    return CompletableFuture.allOf(
            loads.stream().map(BlockLoader.Load::outcome).toArray(CompletableFuture[]::new))
        .thenApplyAsync(_ -> append(session, send, loads), thread)
        .whenComplete((_, _) -> loads.forEach(each -> each.block().release()));
  }

  private Receipt append(Session session, RelayCalls.Send send, List<BlockLoader.Load> loads) {
    if (loads.stream().anyMatch(each -> each.outcome().join() != Route.STORE)) {
      return Receipt.BODIES_NEEDED;
    }
    List<ByteBuffer> batches = new ArrayList<>(send.batches().size());
    for (RelayCalls.Batch batch : send.batches()) {
      ByteBuffer bytes =
          switch (batch.content()) {
            case RelayCalls.Whole whole -> whole.batch();
            case RelayCalls.Stub stub ->
                Stubs.rebuild(stub.stub(), loads.get(stub.block()).block());
            case RelayCalls.Absent _ -> Relays.EMPTY;
          };
      // Before the writer sets a log append time, and with it a new checksum.
      if (!(batch.content() instanceof RelayCalls.Absent) && !isIntact(bytes)) {
        return loads.isEmpty() ? Receipt.REFUSED : Receipt.BODIES_NEEDED;
      }
      batches.add(bytes);
    }
    if (untakenBytes.get() > UNTAKEN_BYTES_MAX || !session.admit(send.call())) {
      return Receipt.REFUSED;
    }
    for (int i = 0; i < batches.size(); i++) {
      append(session, send.batches().get(i), batches.get(i), send.blocks());
    }
    return Receipt.ACCEPTED;
  }

  private static boolean isIntact(ByteBuffer batch) {
    return BatchValidation.check(batch, 0, batch.limit(), BatchValidation.Origin.INTERNAL)
            instanceof BatchValidation.Valid valid
        && valid.info().sizeBytes() == batch.limit();
  }

  private void append(
      Session session, RelayCalls.Batch batch, ByteBuffer bytes, List<BlockRef> blocks) {
    Passage passage =
        switch (batch.content()) {
          case RelayCalls.Whole whole -> new Passage(whole.route(), null, 0);
          case RelayCalls.Stub stub ->
              new Passage(Route.STORE, blocks.get(stub.block()), Stubs.position(stub.stub()));
          case RelayCalls.Absent _ -> Passage.DIRECT;
        };
    RelayCalls.Absent absent = batch.content() instanceof RelayCalls.Absent known ? known : null;
    long ticket = batch.ticket();
    int sizeBytes = bytes.remaining();
    untakenBytes.addAndGet(sizeBytes);
    writers.append(
        new RelayedAppend(
            batch.partition(),
            absent == null ? BatchInfo.of(bytes, 0) : absent.info(),
            batch.write(),
            batch.connection(),
            absent != null && absent.isCounted(),
            result -> session.answered(ticket, result)),
        bytes,
        passage,
        () -> untakenBytes.addAndGet(-sizeBytes));
  }
}
