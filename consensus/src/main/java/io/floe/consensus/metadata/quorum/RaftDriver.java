package io.floe.consensus.metadata.quorum;

import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Outcome;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.core.RaftEffect;
import io.floe.consensus.raft.core.RaftEvent;
import io.floe.consensus.raft.core.RaftRole;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Feeds events to the current [RaftCore] and matches its answers to requests. Queued events are
/// handled in one step, which sends fewer messages and writes fewer batches.
///
/// A callback runs while the host executes effects, so it must not cause another step.
///
/// Thread-safety: none.
public final class RaftDriver {
  private final QuorumHost host;
  private final TreeMap<Long, Consumer<Outcome>> callbacks = new TreeMap<>();
  private final List<RaftEvent> queued = new ArrayList<>();
  private @Nullable RaftCore core;
  private long nextToken;
  private boolean isFlushScheduled;

  RaftDriver(QuorumHost host) {
    this.host = host;
  }

  /// The core, or null until the log has been read or started.
  public @Nullable RaftCore core() {
    return core;
  }

  /// The core if this node is the leader, or null.
  @Nullable RaftCore coreIfLeader() {
    return core != null && core.role() == RaftRole.LEADER ? core : null;
  }

  /// The known leader, or null.
  @Nullable MemberId leader() {
    return core == null ? null : core.leader();
  }

  void start(RaftCore started) {
    core = started;
    host.execute(started, started.start());
  }

  /// Discards the core, which answers every open request.
  void stop() {
    step(new RaftEvent.Stop());
    core = null;
  }

  /// Steps with the queued events, followed by this one.
  public void step(RaftEvent event) {
    queued.add(event);
    stepQueued();
  }

  /// Steps with the request that `event` builds from a token. Requires a core.
  public void request(LongFunction<RaftEvent> event, Consumer<Outcome> callback) {
    step(event.apply(token(callback)));
  }

  /// Queues a command whose result the proposer learns from the log.
  void propose(Payload command) {
    queue(new RaftEvent.Propose(token(ignored -> {}), command));
  }

  private long token(Consumer<Outcome> callback) {
    callbacks.put(nextToken, callback);
    return nextToken++;
  }

  /// Completes a request. Returns false if no such request is open.
  public boolean answered(RaftEffect.Answered answered) {
    Consumer<Outcome> callback = callbacks.remove(answered.token());
    if (callback != null) {
      callback.accept(answered.outcome());
    }
    return callback != null;
  }

  void queue(RaftEvent event) {
    queued.add(event);
    scheduleFlush();
  }

  void scheduleFlush() {
    if (!isFlushScheduled) {
      isFlushScheduled = true;
      host.scheduleFlush();
    }
  }

  void flush() {
    isFlushScheduled = false;
    stepQueued();
  }

  /// The number of events that wait for the next step.
  public int queuedEvents() {
    return queued.size();
  }

  private void stepQueued() {
    List<RaftEvent> events = List.copyOf(queued);
    queued.clear();
    RaftCore current = core;
    if (current != null && !events.isEmpty()) {
      host.execute(current, current.step(events));
    }
  }
}
