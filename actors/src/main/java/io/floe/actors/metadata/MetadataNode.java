package io.floe.actors.metadata;

import io.floe.actors.metadata.MetadataProtocol.LogCommand;
import io.floe.actors.metadata.MetadataProtocol.Notice;
import io.floe.actors.node.HostPort;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.ClusterView;
import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.metadata.quorum.Bootstrap;
import io.floe.consensus.metadata.quorum.ClusterId;
import io.floe.consensus.metadata.quorum.QuorumPolicy;
import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.WipedNodes;
import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.Entry;
import io.floe.consensus.raft.core.MalformedRaft;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.MembershipChange;
import io.floe.consensus.raft.core.Outcome;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCodec;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.core.RaftEffect;
import io.floe.consensus.raft.core.RaftEvent;
import io.floe.consensus.raft.core.RaftMessage;
import io.floe.consensus.raft.core.RaftRole;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.consensus.raft.sessions.SessionResult;
import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/// A node's part in the group that keeps the metadata: the shell of [RaftCore], with its time, its
/// messages and its log.
///
/// ```
///   reading ──log is empty──▶ bootstrapping ──log begun──▶ running ──read index──▶ announced
///      └───────────────────log is there──────────────────────▲
/// ```
///
/// - Commands of this node are sent to the leader until this node has applied them ([Proposals]).
/// - What is applied is told to the node once, in order.
/// - Pekko's cluster only says where nodes are. Who leads and who counts is the core's matter.
///
/// Errors: a broken journal, or a command of the log that cannot be applied, ends the actor, and
/// the node with it.
public final class MetadataNode extends AbstractMatchingBehavior<MetadataProtocol> {
  private static final long PROBE_NANOS = 500_000_000L;
  private static final long SAY_NANOS = 5_000_000_000L;
  private static final int COMMAND_OVERHEAD_BYTES = 64;
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);
  private static final long CHANGE_NANOS = CHANGE_TIMEOUT.toNanos();
  private static final long VIEW_NANOS = 1_000_000_000L;

  private static final String UNKNOWN =
      "no answer in time; it may still happen: look at the status, then try again";

  private static final Refusal NOT_STORED =
      new Refusal(
          Refusal.Reason.NOT_STORED,
          "the metadata log could not store the change, so nothing changed; most often the disk of"
              + " the data directory is full: make room and try again, the node's log has the"
              + " cause");

  private final MetadataSettings settings;
  private final ClusterIdentity identity;
  private final ActorRef<Notice> node;
  private final Consumer<Boolean> isAnswering;
  private final Supplier<@Nullable LivenessView> livenessView;
  private final WipedNodes wiped;
  private final ActorRef<LogCommand> log;
  private final Peers peers;
  private final AppliedEverywhere everywhere;
  private final SecureRandom random = new SecureRandom();
  private final ReplicatedMetadata metadata = new ReplicatedMetadata();
  private final Proposals proposals = new Proposals();
  private final MemberTrace trace;

  /// What to do with the answers of the core, by token.
  private final Map<Long, Consumer<Outcome>> tokens = new HashMap<>();

  /// Changes of the group that the leader carries out for this node, and its views of it.
  private final RemoteAsks<ClusterReply> changes = new RemoteAsks<>(CHANGE_NANOS);

  private final RemoteAsks<ClusterView> views = new RemoteAsks<>(VIEW_NANOS);

  /// Events of the core that wait for what else is in the mailbox: one step for all of them sends
  /// fewer messages and writes fewer batches.
  private final List<RaftEvent> gathered = new ArrayList<>();

  /// Entries that the present step has applied.
  private final List<AppliedEntry> applied = new ArrayList<>();

  private boolean isStepDue;
  private long nextToken;
  private @Nullable RaftCore core;
  private @Nullable Bootstrap bootstrap;

  /// What is being written as the beginning of the log.
  private @Nullable DurableState beginning;

  private boolean isReading;
  private boolean isAnnounced;
  private boolean isSnapshotting;
  private boolean isLeaderNew;
  private boolean isChanging;

  /// Of the session that is asked for, until it is there: on a slow disk the answer comes after the
  /// next question.
  private long sessionNonce = random.nextLong();

  private long sessionAskedNanos;
  private long probedNanos;
  private long saidNanos = System.nanoTime();

  /// What keeps this node out of the group, in the words of a member; empty when nothing does.
  private String obstacle = "";

  private long toldIndex;
  private long snapshotIndex;

  /// Leaves room for the entries in the same write of the journal.
  private final long snapshotBytesMax;

  private MetadataNode(
      ActorContext<MetadataProtocol> context,
      TimerScheduler<MetadataProtocol> timers,
      MetadataSettings settings,
      ClusterIdentity identity,
      ActorRef<Notice> node,
      Consumer<Boolean> isAnswering,
      Supplier<@Nullable LivenessView> livenessView) {
    super(context);
    this.isAnswering = isAnswering;
    this.livenessView = livenessView;
    this.wiped = new WipedNodes(settings.replaceWipedAfter().toNanos());
    this.settings = settings;
    this.identity = identity;
    this.node = node;
    this.trace = MemberTrace.of(settings.self());
    this.snapshotBytesMax =
        context.getSystem().settings().config().getBytes("floe.journal.write-bytes-max") / 4 * 3;
    this.peers = new Peers(Adapter.toClassic(context.getSystem()));
    this.everywhere = new AppliedEverywhere(peers, settings.self().node(), settings.address());
    this.probedNanos = System.nanoTime() - PROBE_NANOS;
    this.sessionAskedNanos = probedNanos;
    context.setLoggerName(MetadataNode.class);
    log = context.spawn(new RaftLogActor(context.getSelf()), "log");
    context.watch(log);
    timers.startTimerWithFixedDelay(MetadataProtocol.Tick.TICK, settings.tick());
  }

  /// The behavior; its actor must have the name [Peers#ACTOR] under the root.
  ///
  /// @param node hears of the state at the start, and of every entry after it
  /// @param isAnswering told when a leader is heard, and when none is any more
  /// @param livenessView who is there, as this node believes; null as long as it does not serve
  public static Behavior<MetadataProtocol> create(
      MetadataSettings settings,
      ClusterIdentity identity,
      ActorRef<Notice> node,
      Consumer<Boolean> isAnswering,
      Supplier<@Nullable LivenessView> livenessView) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new MetadataNode(
                        context, timers, settings, identity, node, isAnswering, livenessView)));
  }

  /// The name under which other nodes look for it.
  public static String actorName() {
    return Peers.ACTOR;
  }

  @Override
  public Behavior<MetadataProtocol> onMessage(MetadataProtocol message) {
    switch (message) {
      case MetadataProtocol.Submit submit -> submit(submit);
      case MetadataProtocol.ChangeMembership change -> changeMembership(change);
      case MetadataProtocol.GetStatus get -> view(get.replyTo());
      case MetadataProtocol.ViewAsked asked ->
          peers.send(asked.from(), new MetadataProtocol.ViewTold(asked.nonce(), view()));
      case MetadataProtocol.ViewTold told -> views.answered(told.nonce(), told.view());
      case MetadataProtocol.HandOver handOver -> handOver(handOver.replyTo());
      case MetadataProtocol.AwaitEverywhere await -> everywhere.await(await, System.nanoTime());
      case MetadataProtocol.AskApplied ask -> everywhere.asked(ask, metadata.state().version());
      case MetadataProtocol.AppliedReached reached -> everywhere.reached(reached);
      case MetadataProtocol.Peer peer -> received(peer);
      case MetadataProtocol.Forwarded forwarded -> proposeForwarded(forwarded.command());
      case MetadataProtocol.OpenSession open -> openSession(open);
      case MetadataProtocol.SessionOpened opened -> sessionOpened(opened.nonce(), opened.session());
      case MetadataProtocol.ForwardedChange change -> forwardedChange(change);
      case MetadataProtocol.ChangeAnswered answered ->
          changes.answered(answered.nonce(), answered.reply());
      case MetadataProtocol.Probe probe -> probed(probe);
      case MetadataProtocol.ProbeAnswered answered -> probeAnswered(answered.answer());
      case MetadataProtocol.LogRead read -> logRead(read.state());
      case MetadataProtocol.LogWritten written -> logWritten(written.batchId());
      case MetadataProtocol.LogBroken broken ->
          throw new IllegalStateException(
              "the journal of the metadata log failed: " + broken.cause().getMessage(),
              broken.cause());
      case MetadataProtocol.SnapshotEncoded encoded -> snapshotEncoded(encoded);
      case MetadataProtocol.AddressLearned learned ->
          peers.learn(learned.node(), learned.address(), System.nanoTime());
      case MetadataProtocol.Run run -> run.action().run();
      case MetadataProtocol.Gathered end -> stepGathered();
      case MetadataProtocol.Tick tick -> tick();
    }
    return this;
  }

  @Override
  public Behavior<MetadataProtocol> onSignal(Signal signal) {
    if (signal instanceof Terminated ended) {
      Throwable cause = ended instanceof ChildFailed failed ? failed.getCause() : null;
      throw new IllegalStateException("the metadata log ended: " + cause, cause);
    }
    return this;
  }

  // ---- the log

  private void logRead(DurableState durable) {
    RaftCore before = core;
    if (before != null) {
      stepGathered();
      getContext()
          .getLog()
          .atWarn()
          .addKeyValue("log", durable)
          .log("a write of the metadata log failed; it was read again");
      carryOut(before.step(new RaftEvent.Stop()));
      core = null;
      tokens.clear();
      isReading = false;
      isChanging = false;
      if (isAlone(before.membership())) {
        proposals
            .lost(durable.entries())
            .forEach(
                asker ->
                    asker.tell(
                        new MetadataProtocol.Outcome(
                            new CommandResult.Refused(NOT_STORED), List.of())));
      }
    }
    beginning = null;
    if (durable.term() > 0) {
      begin(durable);
    } else if (identity.isJoined()) {
      node.tell(
          new Notice.Failed(
              "the metadata log is empty though this node belongs to cluster "
                  + identity.clusterId()
                  + ": it was wiped or replaced; put it back, or start with an empty data"
                  + " directory as a new node"));
    } else {
      bootstrap =
          new Bootstrap(settings.setup(), identity.clusterId(), ClusterId.of(UUID.randomUUID()));
      tryBootstrap();
    }
  }

  private boolean isAlone(Membership membership) {
    return membership.voters().equals(List.of(settings.self()));
  }

  private void tryBootstrap() {
    if (bootstrap == null || beginning != null) {
      return;
    }
    switch (bootstrap.decide()) {
      case Bootstrap.Decision.Wait(String reason) -> sayAtTimes(reason);
      case Bootstrap.Decision.Refuse(String reason) -> node.tell(new Notice.Failed(reason));
      case Bootstrap.Decision.Begin(String clusterId, var events) -> {
        identity.joining(clusterId);
        DurableState begun = new DurableState();
        events.forEach(begun::apply);
        beginning = begun;
        log.tell(new LogCommand.Write(0, events));
      }
    }
  }

  private void logWritten(long batchId) {
    DurableState begun = beginning;
    if (begun != null) {
      beginning = null;
      begin(begun);
    } else {
      RaftCore current = core;
      if (current != null) {
        trace.written(current, batchId);
      }
      gather(new RaftEvent.Persisted(batchId));
    }
  }

  private void begin(DurableState durable) {
    bootstrap = null;
    String clusterId = identity.clusterId();
    if (clusterId == null) {
      throw new IllegalStateException("the metadata log has no cluster id beside it");
    }
    if (!identity.isJoined()) {
      identity.joined();
    }
    snapshotIndex = durable.snapshot().lastIndex();
    RaftCore begun =
        new RaftCore(
            ClusterId.group(clusterId),
            settings.self(),
            settings.raft(),
            durable,
            random.nextLong(),
            trace);
    trace.restarted(begun);
    core = begun;
    carryOut(begun.start());
    if (isAlone(begun.membership())) {
      // Nobody else could be elected: no need to wait for their silence.
      for (int i = 0;
          i < 2 * settings.raft().electionTicks() && begun.role() == RaftRole.FOLLOWER;
          i++) {
        step(new RaftEvent.Tick());
      }
    }
  }

  // ---- the core

  /// Leaves an event for the step that comes when the mailbox was looked through.
  private void gather(RaftEvent event) {
    gathered.add(event);
    stepSoon();
  }

  private void stepSoon() {
    if (!isStepDue) {
      isStepDue = true;
      getContext().getSelf().tell(MetadataProtocol.Gathered.GATHERED);
    }
  }

  private void stepGathered() {
    sendProposals(System.nanoTime());
    isStepDue = false;
    stepAll();
  }

  /// Takes an event now, behind those that were left.
  private void step(RaftEvent event) {
    gathered.add(event);
    stepAll();
  }

  private void stepAll() {
    List<RaftEvent> events = List.copyOf(gathered);
    gathered.clear();
    RaftCore current = core;
    if (current != null && !events.isEmpty()) {
      carryOut(current.step(events));
    }
  }

  private void carryOut(List<RaftEffect> effects) {
    for (RaftEffect effect : effects) {
      switch (effect) {
        case RaftEffect.Persist persist -> {
          trace.writing(persist.batchId());
          log.tell(new LogCommand.Write(persist.batchId(), persist.events()));
        }
        case RaftEffect.Send send -> send(send.message());
        case RaftEffect.Restore restore -> restore(restore);
        case RaftEffect.Apply apply -> apply(apply.entries());
        case RaftEffect.Answered answered -> {
          var asker = tokens.remove(answered.token());
          if (asker != null) {
            asker.accept(answered.outcome());
          }
        }
        case RaftEffect.LeadershipChanged changed -> leadershipChanged(changed);
        case RaftEffect.MembershipChanged changed ->
            getContext()
                .getLog()
                .atInfo()
                .addKeyValue("voters", changed.membership().voters())
                .addKeyValue("observers", changed.membership().observers())
                .addKeyValue("index", changed.index())
                .log("metadata group");
      }
    }
  }

  private void send(RaftMessage message) {
    peers.send(
        message.header().to().node(),
        new MetadataProtocol.Peer(
            settings.address(), Payload.of(RaftCodec.encodeMessage(message))));
  }

  private void received(MetadataProtocol.Peer peer) {
    RaftMessage message;
    try {
      message = RaftCodec.decodeMessage(peer.message().bytes());
    } catch (MalformedRaft malformed) {
      getContext()
          .getLog()
          .atWarn()
          .addKeyValue("from", peer.from())
          .addKeyValue("cause", malformed.getMessage())
          .log("a message of the metadata group cannot be read");
      return;
    }
    if (isOnlyOne(message.header().from(), peer.from())) {
      NodeId member = message.header().from().node();
      peers.heard(member, peer.from(), System.nanoTime());
      wiped.heard(member);
      gather(new RaftEvent.Received(message));
    }
  }

  /// Turns away a second live process with a member's identity.
  private boolean isOnlyOne(MemberId member, HostPort address) {
    long now = System.nanoTime();
    HostPort other =
        member.equals(settings.self())
            ? settings.address()
            : peers.aliveElsewhere(member.node(), address, now);
    if (other == null || other.equals(address)) {
      return true;
    }
    answerProbe(
        address,
        identity.clusterId(),
        new QuorumPolicy.Verdict(
            QuorumPolicy.twice(member.node(), other.toString()),
            peers.isDouble(member.node(), address, now),
            false));
    return false;
  }

  private void leadershipChanged(RaftEffect.LeadershipChanged changed) {
    getContext()
        .getLog()
        .atInfo()
        .addKeyValue("role", changed.role())
        .addKeyValue("term", changed.term())
        .addKeyValue("leader", changed.leader())
        .log("metadata leader");
    if (changed.leader() != null) {
      isLeaderNew = true;
      getContext().getSelf().tell(MetadataProtocol.Tick.TICK);
    }
  }

  private void restore(RaftEffect.Restore restore) {
    metadata.restore(restore.snapshot());
    snapshotIndex = Math.max(snapshotIndex, metadata.appliedIndex());
    if (metadata.appliedIndex() > toldIndex) {
      toldIndex = metadata.appliedIndex();
      if (isAnnounced) {
        node.tell(new Notice.Replaced(metadata.state()));
      }
    }
  }

  private void apply(List<Entry> entries) {
    entries.forEach(this::apply);
    if (!applied.isEmpty()) {
      node.tell(new Notice.Applied(applied));
      applied.clear();
    }
  }

  private void apply(Entry entry) {
    ReplicatedMetadata.Applied result = metadata.apply(entry);
    ActorRef<MetadataProtocol.Outcome> asker = null;
    CommandResult reply = null;
    if (result.command() instanceof SessionCommand.Execute execute
        && result.result() != null
        && execute.session() == proposals.session()) {
      switch (result.result()) {
        case SessionResult.Done done -> {
          asker = proposals.executed(execute);
          reply = CommandCodec.decodeResult(done.result().bytes());
        }
        case SessionResult.Expired expired -> proposals.expired();
        case SessionResult.Stale stale -> {}
        case SessionResult.Full full -> {}
        case SessionResult.Opened opened -> {}
      }
    }
    if (result.index() <= toldIndex) {
      return; // Read again after a write that failed: the node knows it already.
    }
    toldIndex = result.index();
    everywhere.applied(metadata.state().version());
    MetadataProtocol.Outcome outcome =
        new MetadataProtocol.Outcome(
            reply == null ? new CommandResult.Applied(metadata.state().version()) : reply,
            result.events());
    if (isAnnounced && (asker != null || !result.events().isEmpty())) {
      applied.add(new AppliedEntry(metadata.state(), outcome, asker));
    } else if (asker != null) {
      asker.tell(outcome);
    }
    maySnapshot();
  }

  private void maySnapshot() {
    if (isSnapshotting || metadata.appliedIndex() - snapshotIndex < settings.snapshotEntries()) {
      return;
    }
    isSnapshotting = true;
    ReplicatedMetadata.Frozen frozen = metadata.freeze();
    // Of a large cluster this takes as long as several heartbeats.
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(
                frozen::encode,
                getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking())),
            (data, failure) ->
                data == null
                    ? new MetadataProtocol.LogBroken(failure)
                    : new MetadataProtocol.SnapshotEncoded(frozen.index(), data));
  }

  private void snapshotEncoded(MetadataProtocol.SnapshotEncoded encoded) {
    isSnapshotting = false;
    if (encoded.index() > metadata.appliedIndex()) {
      return; // A write failed and the entries are applied anew: there will be another one.
    }
    snapshotIndex = encoded.index();
    if (encoded.data().sizeBytes() > snapshotBytesMax) {
      // The journal would refuse it, on every node alike, and again after every start.
      getContext()
          .getLog()
          .error(
              "a snapshot of the metadata has {}, more than the journal takes: the metadata log"
                  + " grows until all nodes are restarted with more floe.journal.write-bytes-max",
              encoded.data());
    } else {
      step(new RaftEvent.SnapshotTaken(encoded.index(), encoded.data()));
    }
  }

  // ---- time

  private void tick() {
    long now = System.nanoTime();
    step(new RaftEvent.Tick());
    RaftCore current = core;
    if (current == null) {
      probeSeeds(now);
      tryBootstrap();
      return;
    }
    sendProposals(now);
    everywhere.tick(now);
    views.tick(now, this::view);
    changes.tick(now, () -> new ClusterReply(false, UNKNOWN));
    if (!isAnnounced) {
      readFirst(current);
    }
    if (identity.memberAt() == 0 && memberAt() > 0) {
      identity.memberAt(memberAt());
    }
    boolean isMember = current.membership().isMember(settings.self());
    isAnswering.accept(hearsLeader(current));
    if (isAnnounced && !isMember && current.isMembershipCommitted()) {
      node.tell(new Notice.Failed(QuorumPolicy.REMOVED));
    } else if (!isMember || knowsNotEverybody(current) || !hearsLeader(current)) {
      probeSeeds(now);
    }
    if (current.role() == RaftRole.LEADER) {
      promote(current);
    }
  }

  private boolean knowsNotEverybody(RaftCore current) {
    return current.membership().members().stream()
        .anyMatch(
            member -> !member.equals(settings.self()) && peers.address(member.node()) == null);
  }

  /// A node that was removed is told nothing more: it has to ask.
  private boolean hearsLeader(RaftCore current) {
    MemberId leader = current.leader();
    return leader != null && (leader.equals(settings.self()) || isHeard(leader.node()));
  }

  private void probeSeeds(long now) {
    if (now - probedNanos < PROBE_NANOS) {
      return;
    }
    probedNanos = now;
    MetadataProtocol.Probe probe =
        new MetadataProtocol.Probe(
            settings.address(),
            settings.dataHost(),
            settings.self(),
            identity.clusterId(),
            memberAt());
    Set<HostPort> asked = new LinkedHashSet<>(settings.seeds());
    RaftCore current = core;
    if (current != null) {
      for (MemberId member : current.membership().members()) {
        HostPort address = peers.address(member.node());
        if (address != null) {
          asked.add(address);
        }
      }
    }
    asked.remove(settings.address());
    asked.forEach(address -> peers.send(address, probe));
    if (bootstrap != null) {
      bootstrap.asked();
    }
  }

  /// After a restart the log alone does not tell what of it is committed.
  private long memberAt() {
    RaftCore current = core;
    return current != null
            && current.isMembershipCommitted()
            && current.membership().isMember(settings.self())
        ? current.commitIndex()
        : identity.memberAt();
  }

  /// What was applied before this moment by anybody is in what the node begins with.
  private void readFirst(RaftCore current) {
    if (isReading || current.leader() == null) {
      sayAtTimes(
          current.leader() == null && !obstacle.isEmpty()
              ? obstacle
              : "waiting for a leader of the metadata group " + current.membership());
      return;
    }
    isReading = true;
    long token =
        token(
            outcome -> {
              isReading = false;
              if (outcome instanceof Outcome.ReadAt && !isAnnounced) {
                isAnnounced = true;
                toldIndex = Math.max(toldIndex, metadata.appliedIndex());
                node.tell(new Notice.Recovered(metadata.state()));
              }
            });
    step(new RaftEvent.Read(token));
  }

  private void sayAtTimes(String what) {
    long now = System.nanoTime();
    if (now - saidNanos > SAY_NANOS) {
      saidNanos = now;
      getContext().getLog().info(what);
    }
  }

  private long token(Consumer<Outcome> asker) {
    long token = nextToken++;
    tokens.put(token, asker);
    return token;
  }

  // ---- commands

  private void submit(MetadataProtocol.Submit submit) {
    Payload command = Payload.of(CommandCodec.encode(submit.command()));
    int bytesMax = settings.raft().commandBytesMax() - COMMAND_OVERHEAD_BYTES;
    String problem = null;
    if (command.sizeBytes() > bytesMax) {
      problem = "the command has " + command.sizeBytes() + " bytes, at most " + bytesMax;
    } else if (proposals.isFull()) {
      problem = Proposals.OPEN_MAX + " metadata commands of this node are under way: try later";
    }
    if (problem != null) {
      Refusal refusal = new Refusal(Refusal.Reason.LIMIT_REACHED, problem);
      submit
          .replyTo()
          .tell(new MetadataProtocol.Outcome(new CommandResult.Refused(refusal), List.of()));
      return;
    }
    proposals.add(command, submit.replyTo(), System.nanoTime());
    stepSoon();
  }

  private void sendProposals(long now) {
    RaftCore current = core;
    if (current == null || current.leader() == null || proposals.isEmpty()) {
      return;
    }
    if (!proposals.hasSession()) {
      askForSession(current, now);
      return;
    }
    List<Payload> due = proposals.due(now, isLeaderNew);
    isLeaderNew = false;
    if (due.isEmpty()) {
      return;
    }
    if (current.role() == RaftRole.LEADER) {
      due.forEach(payload -> gather(new RaftEvent.Propose(nextToken++, payload)));
    } else {
      NodeId leader = current.leader().node();
      due.forEach(payload -> peers.send(leader, new MetadataProtocol.Forwarded(payload)));
    }
  }

  private void proposeForwarded(Payload command) {
    RaftCore current = core;
    if (current != null && current.role() == RaftRole.LEADER) {
      gather(new RaftEvent.Propose(nextToken++, command));
    }
  }

  private void askForSession(RaftCore current, long now) {
    if (now - sessionAskedNanos < PROBE_NANOS && !isLeaderNew) {
      return;
    }
    sessionAskedNanos = now;
    isLeaderNew = false;
    MetadataProtocol.OpenSession ask =
        new MetadataProtocol.OpenSession(settings.address(), sessionNonce);
    MemberId leader = current.leader();
    if (current.role() == RaftRole.LEADER) {
      openSession(ask);
    } else if (leader != null) {
      peers.send(leader.node(), ask);
    }
  }

  private void openSession(MetadataProtocol.OpenSession ask) {
    RaftCore current = core;
    if (current == null || current.role() != RaftRole.LEADER) {
      return;
    }
    long token =
        token(
            outcome -> {
              if (outcome instanceof Outcome.Committed committed) {
                if (ask.from().equals(settings.address())) {
                  sessionOpened(ask.nonce(), committed.index());
                } else {
                  peers.send(
                      ask.from(),
                      new MetadataProtocol.SessionOpened(ask.nonce(), committed.index()));
                }
              }
            });
    step(new RaftEvent.Propose(token, new SessionCommand.Open().encode()));
  }

  private void sessionOpened(long nonce, long session) {
    if (nonce == sessionNonce && !proposals.hasSession()) {
      sessionNonce = random.nextLong();
      proposals.opened(session);
      // Not at once: this may be in the middle of the effects of a step.
      getContext().getSelf().tell(MetadataProtocol.Tick.TICK);
    }
  }

  // ---- the group

  private void probed(MetadataProtocol.Probe probe) {
    RaftCore current = core;
    if (current == null && bootstrap == null) {
      return; // The log is being read: "no cluster" would let the asker found a second one.
    }
    if (probe.self().equals(settings.self()) && probe.from().equals(settings.address())) {
      return; // Its own, passed on by one who takes its former self for the leader.
    }
    String clusterId = identity.clusterId();
    QuorumPolicy.Verdict verdict = null;
    if (current != null
        && current.membership().isMember(probe.self())
        && !isOnlyOne(probe.self(), probe.from())) {
      return;
    }
    if (current != null && clusterId != null) {
      NodeId asker = probe.self().node();
      HostPort knownAt = peers.address(asker);
      verdict =
          QuorumPolicy.judge(
              new QuorumPolicy.Asked(
                  settings.self(),
                  settings.address().toString(),
                  clusterId,
                  current.membership(),
                  current.isMembershipCommitted() ? current.commitIndex() : 0),
              new QuorumPolicy.Asker(
                  probe.self(), probe.from().toString(), probe.clusterId(), probe.memberAt()),
              knownAt == null ? null : knownAt.toString(),
              isHeard(asker));
      if (verdict.problem().isEmpty() && verdict.former() == null) {
        peers.learn(asker, probe.from(), System.nanoTime());
      }
      if (verdict.isNew() || verdict.former() != null) {
        verdict = admit(current, probe, verdict);
      }
    }
    answerProbe(probe.from(), clusterId, verdict);
  }

  /// A node is to become a member: the leader's matter.
  private QuorumPolicy.Verdict admit(
      RaftCore current, MetadataProtocol.Probe probe, QuorumPolicy.Verdict verdict) {
    MemberId former = verdict.former();
    MemberId leader = current.leader();
    if (current.role() == RaftRole.LEADER) {
      if (former != null) {
        return replace(former, probe);
      }
      step(
          new RaftEvent.ChangeMembership(
              nextToken++, new MembershipChange.AddObserver(probe.self())));
    } else if (leader != null) {
      // Spares the prober the search for the leader.
      peers.send(leader.node(), probe);
    } else if (former != null) {
      return new QuorumPolicy.Verdict(
          QuorumPolicy.withoutLeader(former, current.membership()), false, false);
    }
    return verdict;
  }

  /// A node came back without its store. Once its former self is removed it is a new node, which
  /// its next probe adds; it registers over the former store, whose copies are then made anew.
  private QuorumPolicy.Verdict replace(MemberId former, MetadataProtocol.Probe probe) {
    String waitsFor =
        wiped.asked(
            new ReplicaId(probe.self().node(), probe.self().incarnation()),
            probe.dataHost(),
            livenessView.get(),
            System.nanoTime());
    if (waitsFor.isEmpty()) {
      long token =
          token(
              outcome -> {
                if (outcome instanceof Outcome.Committed) {
                  getContext()
                      .getLog()
                      .atWarn()
                      .addKeyValue("former", former)
                      .addKeyValue("member", probe.self())
                      .log("a node lost its store and takes its former place with an empty one");
                }
              });
      step(new RaftEvent.ChangeMembership(token, new MembershipChange.Remove(former)));
    }
    return new QuorumPolicy.Verdict(waitsFor, false, false);
  }

  private void answerProbe(
      HostPort asker, @Nullable String clusterId, QuorumPolicy.@Nullable Verdict verdict) {
    peers.send(
        asker,
        new MetadataProtocol.ProbeAnswered(
            new Bootstrap.Answer(
                settings.address().toString(),
                settings.self(),
                verdict == null ? null : clusterId,
                settings.setup().wouldFound(),
                verdict == null ? "" : verdict.problem(),
                verdict != null && verdict.isFatal())));
  }

  private boolean isHeard(NodeId node) {
    return peers.isHeard(node, System.nanoTime());
  }

  private void probeAnswered(Bootstrap.Answer answer) {
    if (bootstrap != null) {
      bootstrap.answered(answer);
      tryBootstrap();
    } else if (answer.isFatal()) {
      node.tell(new Notice.Failed(answer.problem()));
    }
    if (answer.problem().isEmpty()) {
      peers.learn(answer.self().node(), HostPort.parse(answer.from()), System.nanoTime());
    } else {
      obstacle = answer.problem();
      sayAtTimes(obstacle);
    }
  }

  private @Nullable String rackOf(NodeId id) {
    NodeRecord record = metadata.state().node(id);
    return record == null ? null : record.rack();
  }

  private void promote(RaftCore current) {
    long wanted = current.commitIndex() - settings.raft().promotionLagEntriesMax();
    MemberId next =
        QuorumPolicy.toPromote(
            current.membership(),
            settings.votersMax(),
            member -> isHeard(member.node()) && current.matchIndexOf(member) >= wanted,
            this::rackOf);
    if (next != null && !isChanging) {
      isChanging = true;
      long token = token(outcome -> isChanging = false);
      step(new RaftEvent.ChangeMembership(token, new MembershipChange.Promote(next)));
    }
  }

  private void changeMembership(MetadataProtocol.ChangeMembership change) {
    RaftCore current = core;
    MemberId leader = current == null ? null : current.leader();
    if (current == null || leader == null) {
      change.replyTo().tell(new ClusterReply(false, "the metadata group has no leader now"));
    } else if (current.role() == RaftRole.LEADER) {
      carryOutChange(current, change.change(), change.node(), change.replyTo()::tell);
    } else {
      long nonce = random.nextLong();
      changes.asked(nonce, change.replyTo(), System.nanoTime());
      peers.send(
          leader.node(),
          new MetadataProtocol.ForwardedChange(
              settings.address(), nonce, change.change(), change.node()));
    }
  }

  private void forwardedChange(MetadataProtocol.ForwardedChange change) {
    RaftCore current = core;
    Consumer<ClusterReply> answer =
        reply ->
            peers.send(change.from(), new MetadataProtocol.ChangeAnswered(change.nonce(), reply));
    if (current == null || current.role() != RaftRole.LEADER) {
      answer.accept(new ClusterReply(false, "the leader changed: try again"));
    } else {
      carryOutChange(current, change.change(), change.node(), answer);
    }
  }

  private void carryOutChange(
      RaftCore current, ClusterChange change, NodeId target, Consumer<ClusterReply> answer) {
    MemberId member = QuorumPolicy.member(current.membership(), target);
    if (member == null
        && change == ClusterChange.REMOVE_NODE
        && metadata.state().node(target) != null) {
      // It lost its store, was removed for that, and never came back.
      unregister(
          target,
          answer,
          () -> answer.accept(new ClusterReply(true, "node " + target + " is removed")));
      return;
    }
    if (member == null) {
      answer.accept(
          new ClusterReply(
              false, "node " + target + " is no member of the metadata group " + nodes(current)));
      return;
    }
    Consumer<Outcome> onOutcome = outcome -> answer.accept(replyTo(change, target, outcome));
    switch (change) {
      case ADD_VOTER ->
          step(
              new RaftEvent.ChangeMembership(
                  token(onOutcome), new MembershipChange.Promote(member)));
      case TRANSFER_LEADERSHIP -> {
        if (member.equals(settings.self())) {
          answer.accept(new ClusterReply(true, "node " + target + " leads already"));
        } else {
          step(new RaftEvent.TransferLeadership(token(onOutcome), member));
        }
      }
      case REMOVE_NODE ->
          unregister(
              target,
              answer,
              () ->
                  step(
                      new RaftEvent.ChangeMembership(
                          token(onOutcome), new MembershipChange.Remove(member))));
    }
  }

  /// Before a node leaves the group: the metadata may refuse, as a node that holds segments must be
  /// drained before.
  private void unregister(NodeId target, Consumer<ClusterReply> answer, Runnable onDone) {
    if (metadata.state().node(target) == null) {
      onDone.run();
      return;
    }
    getContext()
        .ask(
            MetadataProtocol.Outcome.class,
            getContext().getSelf(),
            CHANGE_TIMEOUT,
            replyTo ->
                new MetadataProtocol.Submit(new MetadataCommand.UnregisterNode(target), replyTo),
            (outcome, failure) ->
                new MetadataProtocol.Run(
                    () -> {
                      if (outcome == null) {
                        answer.accept(new ClusterReply(false, UNKNOWN));
                      } else if (outcome.reply() instanceof CommandResult.Refused refused) {
                        answer.accept(new ClusterReply(false, refused.refusal().message()));
                      } else {
                        onDone.run();
                      }
                    }));
  }

  private void handOver(ActorRef<ClusterReply> replyTo) {
    RaftCore current = core;
    MemberId heir =
        current == null || current.role() != RaftRole.LEADER
            ? null
            : QuorumPolicy.heir(
                current.membership(), settings.self(), current::matchIndexOf, this::isHeard);
    if (heir == null) {
      replyTo.tell(new ClusterReply(true, "nothing to hand over"));
    } else {
      NodeId target = heir.node();
      long token =
          token(
              outcome -> replyTo.tell(replyTo(ClusterChange.TRANSFER_LEADERSHIP, target, outcome)));
      step(new RaftEvent.TransferLeadership(token, heir));
    }
  }

  private static ClusterReply replyTo(ClusterChange change, NodeId target, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Committed committed ->
          new ClusterReply(
              true,
              change == ClusterChange.ADD_VOTER
                  ? "node " + target + " is a voter"
                  : "node " + target + " is removed");
      case Outcome.Transferred transferred ->
          new ClusterReply(true, "node " + transferred.leader().node() + " leads");
      case Outcome.Refused refused -> new ClusterReply(false, explain(refused.reason(), target));
      case Outcome.Unknown unknown ->
          new ClusterReply(
              false, "the leader changed meanwhile: look at the status, then try again");
      case Outcome.ReadAt readAt ->
          throw new BrokenInvariant("metadata node", "a change was answered as a read");
    };
  }

  private static String explain(Outcome.Reason reason, NodeId target) {
    return switch (reason) {
      case NOT_LEADER, TRANSFERRING -> "the leader is changing: try again";
      case BUSY -> "the leader is overloaded: try again";
      case TOO_LARGE -> "the command is too large";
      case CHANGE_PENDING -> "another change of the group is not committed yet: try again";
      case NOT_CAUGHT_UP -> "node " + target + " has not caught up yet: try again";
      case NOT_A_MEMBER -> "node " + target + " is no voter of the group";
      case ALREADY_MEMBER -> "node " + target + " is that already";
      case OTHER_INCARNATION -> "node " + target + " belongs to the group with another store";
      case LAST_VOTER -> "node " + target + " is the only voter";
      case TIMED_OUT -> "it did not happen in time";
      case STOPPED -> "the node that was asked is restarting its log: try again";
    };
  }

  /// Only the leader knows how far everybody is.
  private void view(ActorRef<ClusterView> replyTo) {
    RaftCore current = core;
    MemberId leader = current == null ? null : current.leader();
    if (current == null || leader == null || current.role() == RaftRole.LEADER) {
      replyTo.tell(view());
    } else {
      long nonce = random.nextLong();
      views.asked(nonce, replyTo, System.nanoTime());
      peers.send(leader.node(), new MetadataProtocol.ViewAsked(settings.address(), nonce));
    }
  }

  private ClusterView view() {
    RaftCore current = core;
    if (current == null) {
      return new ClusterView(null, 0, 0, List.of());
    }
    List<ClusterView.Member> members = new ArrayList<>();
    for (MemberId member : current.membership().members()) {
      long lastIndex =
          member.equals(settings.self())
              ? current.durableIndex()
              : current.role() == RaftRole.LEADER ? current.matchIndexOf(member) : -1;
      members.add(
          new ClusterView.Member(
              member.node(),
              member.incarnation(),
              current.membership().isVoter(member),
              lastIndex));
    }
    MemberId leader = current.leader();
    return new ClusterView(
        leader == null ? null : leader.node(), current.term(), current.commitIndex(), members);
  }

  private static List<NodeId> nodes(RaftCore current) {
    return current.membership().members().stream().map(MemberId::node).sorted().toList();
  }
}
