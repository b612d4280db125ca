package io.floe.consensus.metadata.quorum;

import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel.Supporter;
import io.floe.consensus.metadata.quorum.QuorumMessage.SupportAsked;
import io.floe.consensus.metadata.quorum.QuorumMessage.SupportTold;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Asks every node which feature levels it supports, and answers such questions. Answers are not
/// kept after their survey, because a node can be rolled back at any time.
///
/// Thread-safety: none.
public final class LevelSurveys {
  /// How long a survey waits for silent nodes.
  static final long TIMEOUT_NANOS = 2_000_000_000L;

  private static final long REPEAT_NANOS = 300_000_000L;

  private final QuorumSettings settings;
  private final QuorumHost host;
  private final RaftDriver raft;
  private final PeerDirectory peers;
  private final TreeMap<Long, Survey> open = new TreeMap<>();
  private long nextNonce;

  private static final class Survey {
    final Map<NodeId, SupportTold> answers = new TreeMap<>();
    final Consumer<Map<NodeId, SupportTold>> onDone;
    final long sinceNanos;
    long askedNanos;

    Survey(Consumer<Map<NodeId, SupportTold>> onDone, long sinceNanos) {
      this.onDone = onDone;
      this.sinceNanos = sinceNanos;
      this.askedNanos = sinceNanos - REPEAT_NANOS;
    }
  }

  LevelSurveys(
      QuorumSettings settings,
      QuorumHost host,
      RaftDriver raft,
      PeerDirectory peers,
      long firstNonce) {
    this.settings = settings;
    this.host = host;
    this.raft = raft;
    this.peers = peers;
    this.nextNonce = firstNonce;
  }

  /// Reports on every registered node and every member of the quorum, in id order.
  public void survey(Consumer<List<NodeSupport>> onDone, long nowNanos) {
    collect(answers -> onDone.accept(match(answers)), nowNanos);
  }

  /// Collects answers until all nodes have answered or the time is up.
  void collect(Consumer<Map<NodeId, SupportTold>> onDone, long nowNanos) {
    long nonce = nextNonce++ | Long.MIN_VALUE;
    Survey survey = new Survey(onDone, nowNanos);
    survey.answers.put(settings.self().node(), ownAnswer(nonce));
    open.put(nonce, survey);
    advance(nonce, survey, nowNanos);
  }

  List<NodeSupport> match(Map<NodeId, SupportTold> answers) {
    return NodeSupport.of(answers, host.metadata(), membership());
  }

  private Membership membership() {
    RaftCore core = raft.core();
    return core == null ? Membership.NONE : core.membership();
  }

  void asked(SupportAsked question) {
    host.send(question.from(), ownAnswer(question.nonce()));
  }

  private SupportTold ownAnswer(long nonce) {
    NodeId self = settings.self().node();
    NodeRecord registered = host.metadata().node(self);
    return new SupportTold(
        nonce,
        self,
        settings.setup().levels(),
        registered != null && registered.store().equals(settings.self().incarnation())
            ? Supporter.of(registered)
            : null);
  }

  void told(SupportTold answer, long nowNanos) {
    Survey survey = open.get(answer.nonce());
    if (survey != null) {
      survey.answers.putIfAbsent(answer.node(), answer);
      advance(answer.nonce(), survey, nowNanos);
    }
  }

  void tick(long nowNanos) {
    if (!open.isEmpty()) {
      new TreeMap<>(open).forEach((nonce, survey) -> advance(nonce, survey, nowNanos));
    }
  }

  private void advance(long nonce, Survey survey, long nowNanos) {
    var silent = NodeSupport.readers(host.metadata(), membership());
    silent.removeAll(survey.answers.keySet());
    if (silent.isEmpty() || nowNanos - survey.sinceNanos > TIMEOUT_NANOS) {
      open.remove(nonce);
      survey.onDone.accept(survey.answers);
    } else if (nowNanos - survey.askedNanos >= REPEAT_NANOS) {
      survey.askedNanos = nowNanos;
      silent.forEach(node -> peers.send(node, new SupportAsked(settings.address(), nonce)));
    }
  }
}
