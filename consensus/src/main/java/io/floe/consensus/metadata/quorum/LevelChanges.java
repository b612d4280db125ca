package io.floe.consensus.metadata.quorum;

import io.floe.consensus.metadata.quorum.QuorumMessage.RaiseAsked;
import io.floe.consensus.metadata.quorum.QuorumMessage.RaiseRefused;
import io.floe.consensus.raft.core.MemberId;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Takes an operator's request to raise the feature level to the leader, and reports how it ends.
///
/// Thread-safety: none.
public final class LevelChanges {
  /// How long a request waits for the level to rise.
  public static final long TIMEOUT_NANOS = 10_000_000_000L;

  /// How a request ended.
  public sealed interface Result {
    /// This node has applied the level.
    record Raised() implements Result {}

    /// The request wrote nothing that an older release cannot read.
    record Refused(String reason) implements Result {}

    /// The level may still rise.
    record Unknown() implements Result {}
  }

  private final QuorumSettings settings;
  private final QuorumHost host;
  private final RaftDriver raft;
  private final PeerDirectory peers;
  private final LevelSurveys surveys;
  private final LevelRaiser raiser;
  private final TreeMap<Long, Request> open = new TreeMap<>();
  private long nextNonce;

  private record Request(int level, Consumer<Result> onDone, long sinceNanos) {}

  LevelChanges(
      QuorumSettings settings,
      QuorumRules rules,
      QuorumHost host,
      RaftDriver raft,
      PeerDirectory peers,
      LevelSurveys surveys,
      long firstNonce) {
    this.settings = settings;
    this.host = host;
    this.raft = raft;
    this.peers = peers;
    this.surveys = surveys;
    this.raiser = new LevelRaiser(rules, host, raft, surveys);
    this.nextNonce = firstNonce;
  }

  /// Raises the level if every node supports it. A cluster that has the level stays as it is.
  public void raise(int level, Consumer<Result> onDone, long nowNanos) {
    if (hasReached(level)) {
      onDone.accept(new Result.Raised());
      return;
    }
    long nonce = nextNonce++;
    open.put(nonce, new Request(level, onDone, nowNanos));
    if (raft.coreIfLeader() != null) {
      raiser.raise(level, reason -> refuse(nonce, reason), nowNanos);
    } else {
      // A leader of release f4bb073f would drop the request, so this node looks for obstacles too.
      surveys.survey(nodes -> forward(nonce, level, nodes), nowNanos);
    }
  }

  /// Why these nodes keep the cluster from a level, or empty.
  public static String obstacles(List<NodeSupport> nodes, int level) {
    return nodes.stream()
        .map(node -> node.obstacle(level))
        .filter(obstacle -> !obstacle.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private void forward(long nonce, int level, List<NodeSupport> nodes) {
    String obstacles = obstacles(nodes, level);
    MemberId leader = raft.leader();
    if (!obstacles.isEmpty()) {
      refuse(nonce, obstacles);
    } else if (leader == null || leader.equals(settings.self())) {
      refuse(nonce, "the metadata quorum is electing a leader: try again");
    } else {
      peers.send(leader.node(), new RaiseAsked(settings.address(), nonce, level));
    }
  }

  void asked(RaiseAsked request, long nowNanos) {
    raiser.raise(
        request.level(),
        reason -> host.send(request.from(), new RaiseRefused(request.nonce(), reason)),
        nowNanos);
  }

  void refuse(long nonce, String reason) {
    Request request = open.remove(nonce);
    if (request != null) {
      request.onDone.accept(
          hasReached(request.level) ? new Result.Raised() : new Result.Refused(reason));
    }
  }

  /// Called after a Raft step that left no event queued.
  void advance(long nowNanos) {
    raiser.advance(nowNanos);
    open.values().removeIf(request -> isFinished(request, nowNanos));
  }

  private boolean isFinished(Request request, long nowNanos) {
    if (hasReached(request.level)) {
      request.onDone.accept(new Result.Raised());
    } else if (nowNanos - request.sinceNanos > TIMEOUT_NANOS) {
      request.onDone.accept(new Result.Unknown());
    } else {
      return false;
    }
    return true;
  }

  private boolean hasReached(int level) {
    return host.metadata().featureLevel().number() >= level;
  }
}
