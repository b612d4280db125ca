package io.floe.consensus.metadata.quorum;

import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.FeatureLevelDecision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.quorum.QuorumMessage.SupportTold;
import io.floe.consensus.raft.core.Entry;
import io.floe.consensus.raft.core.Outcome;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.core.RaftEvent;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.model.NodeId;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReservedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The leader's part in raising the feature level.
///
/// An older release stops at a [RaiseFeatureLevel] entry even if the state machine refuses it, so a
/// refused entry would end the right to roll back without raising the level. The command therefore
/// does not go through [ProposalClient], which sends commands again to whoever leads. The leader
/// appends it once, and only at a position where the state machine will accept it:
///
/// ```
/// surveying ──all support it──▶ opening a session ──▶ waiting ──▶ appended ──▶ applied
/// ```
///
/// It waits until its log has no registration, and no creation of a topic with a reserved name,
/// that is still to be applied. It then compares the answers with the registrations and the members
/// once more, checks the topics, and appends in the same step.
///
/// Thread-safety: none. Source: `docs/adr/0018-feature-levels.md`.
final class LevelRaiser {
  /// The age of a survey up to which the leader acts on it. A node that is rolled back within this
  /// time may not have registered yet, and then stops at the entry.
  static final long FRESH_NANOS = 2 * LevelSurveys.TIMEOUT_NANOS;

  private static final long NO_SESSION = -1;

  private final QuorumRules rules;
  private final QuorumHost host;
  private final RaftDriver raft;
  private final LevelSurveys surveys;
  private final List<Attempt> attempts = new ArrayList<>();

  private static final class Attempt {
    final int level;
    final Consumer<String> onRefused;
    final long sinceNanos;
    @Nullable Map<NodeId, SupportTold> answers;
    boolean isOpening;
    long session = NO_SESSION;

    Attempt(int level, Consumer<String> onRefused, long sinceNanos) {
      this.level = level;
      this.onRefused = onRefused;
      this.sinceNanos = sinceNanos;
    }
  }

  LevelRaiser(QuorumRules rules, QuorumHost host, RaftDriver raft, LevelSurveys surveys) {
    this.rules = rules;
    this.host = host;
    this.raft = raft;
    this.surveys = surveys;
  }

  /// Tries to raise the level. Success shows in the metadata.
  ///
  /// @param onRefused receives the reason if this attempt has ended without appending the command
  void raise(int level, Consumer<String> onRefused, long nowNanos) {
    Attempt attempt = new Attempt(level, onRefused, nowNanos);
    attempts.add(attempt);
    surveys.collect(
        answers -> {
          attempt.answers = answers;
          raft.scheduleFlush();
        },
        nowNanos);
  }

  /// Requires that no Raft event is queued: it could be appended before the command.
  void advance(long nowNanos) {
    attempts.removeIf(attempt -> isFinished(attempt, nowNanos));
  }

  private boolean isFinished(Attempt attempt, long nowNanos) {
    if (host.metadata().featureLevel().number() >= attempt.level) {
      return true;
    }
    RaftCore core = raft.coreIfLeader();
    if (core == null) {
      return refuse(attempt, "the leader of the metadata quorum changed: try again");
    }
    if (nowNanos - attempt.sinceNanos > FRESH_NANOS) {
      return refuse(attempt, "the leader of the metadata quorum is busy: try again");
    }
    Map<NodeId, SupportTold> answers = attempt.answers;
    if (answers == null) {
      return false;
    }
    String obstacles =
        surveys.match(answers).stream()
            .filter(node -> rules.blocks(node, attempt.level))
            .map(node -> node.obstacle(attempt.level))
            .collect(Collectors.joining("; "));
    if (!obstacles.isEmpty()) {
      return refuse(attempt, obstacles);
    }
    String taken =
        FeatureLevelDecision.topicObstacle(host.metadata(), FeatureLevel.of(attempt.level));
    if (!taken.isEmpty()) {
      return refuse(attempt, taken);
    }
    if (attempt.session == NO_SESSION) {
      openSession(attempt);
      return false;
    }
    if (!rules.mayAppendRaise(
        isPending(core, MetadataCommand.RegisterNode.class),
        isPending(core, LevelRaiser::createsReservedTopic))) {
      return false;
    }
    append(attempt, answers);
    return true;
  }

  private static boolean createsReservedTopic(@Nullable MetadataCommand command) {
    return command instanceof MetadataCommand.CreateTopic create
        && ReservedTopic.blockedBy(create.name()) != null;
  }

  private static boolean refuse(Attempt attempt, String reason) {
    attempt.onRefused.accept(reason);
    return true;
  }

  /// A session of its own, because the node's session may have to send commands again.
  private void openSession(Attempt attempt) {
    if (attempt.isOpening) {
      return;
    }
    attempt.isOpening = true;
    raft.request(
        token -> new RaftEvent.Propose(token, new SessionCommand.Open().encode()),
        outcome -> {
          if (outcome instanceof Outcome.Committed committed) {
            attempt.session = committed.index();
          }
        });
  }

  private void append(Attempt attempt, Map<NodeId, SupportTold> answers) {
    var command =
        new RaiseFeatureLevel(
            FeatureLevel.of(attempt.level),
            answers.values().stream()
                .map(SupportTold::registration)
                .filter(Objects::nonNull)
                .toList());
    Payload entry =
        new SessionCommand.Execute(attempt.session, 0, 0, Payload.of(CommandCodec.encode(command)))
            .encode();
    raft.request(
        token -> new RaftEvent.Propose(token, entry),
        outcome -> {
          if (outcome instanceof Outcome.Refused) {
            refuse(attempt, "the leader of the metadata quorum is busy or changing: try again");
          }
        });
  }

  /// Whether the log has a command of this type that is not applied yet.
  static boolean isPending(RaftCore core, Class<? extends MetadataCommand> type) {
    return isPending(core, type::isInstance);
  }

  private static boolean isPending(RaftCore core, Predicate<@Nullable MetadataCommand> isSought) {
    for (long index = core.appliedIndex() + 1; index <= core.lastIndex(); index++) {
      Entry entry = core.entry(index);
      if (entry.kind() == Entry.Kind.COMMAND && isSought.test(commandOf(entry))) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable MetadataCommand commandOf(Entry entry) {
    try {
      return SessionCommand.decode(entry.payload()) instanceof SessionCommand.Execute execute
          ? CommandCodec.decode(execute.command().bytes())
          : null;
    } catch (MalformedBytes unreadable) {
      return null; // The node stops when it applies the entry.
    }
  }
}
