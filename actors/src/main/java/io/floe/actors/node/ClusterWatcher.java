package io.floe.actors.node;

import io.floe.actors.metadata.MetadataProtocol;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.metadata.quorum.PekkoJoin;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.apache.pekko.cluster.typed.Subscribe;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/// A node's view of Pekko Cluster, which reports where nodes are and which of them are reachable,
/// and decides nothing about data. The watcher also joins or founds the Pekko cluster as
/// [PekkoJoin] decides, leaves the smaller of two Pekko clusters ([Island]), and watches the other
/// members for crashes ([CrashWatches]).
///
/// Thread-safety: confined to the [NodeGuardian].
final class ClusterWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWatcher.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration JOIN_INTERVAL = Duration.ofMillis(50);

  record Changed(ClusterEvent.ClusterDomainEvent event) implements NodeGuardian.Command {}

  /// The process of another node seems to have ended.
  record CrashSignal(NodeId node) implements NodeGuardian.Command {}

  /// The metadata actor's answer to [Check#JOIN].
  record JoinStep(PekkoJoin.Step step) implements NodeGuardian.Command {}

  /// The periodic checks.
  enum Check implements NodeGuardian.Command {
    JOIN,
    ISLAND
  }

  private final ActorContext<NodeGuardian.Command> context;
  private final NodeId self;
  private final Cluster cluster;
  private final ClusterMembers members;
  private final MemberAddresses addresses;
  private final CrashWatches crashes;
  private @Nullable Island island;

  ClusterWatcher(ActorContext<NodeGuardian.Command> context, IdentityFile identity, Jobs jobs) {
    this.context = context;
    self = identity.nodeId();
    addresses = new MemberAddresses(identity.knownPeers());
    cluster = Cluster.get(context.getSystem());
    MovedPeers.watch(context.getSystem());
    RestoredLinks.watch(context.getSystem(), jobs);
    members = new ClusterMembers(cluster.selfMember().uniqueAddress());
    ActorRef<NodeGuardian.Command> guardian = context.getSelf();
    crashes = new CrashWatches(jobs, node -> guardian.tell(new CrashSignal(node)));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(ClusterEvent.ClusterDomainEvent.class, Changed::new),
                ClusterEvent.ClusterDomainEvent.class));
  }

  HostPort address() {
    return addressOf(cluster.selfMember());
  }

  MemberAddresses addresses() {
    return addresses;
  }

  Set<NodeId> reachableNodes() {
    return members.reachableNodes();
  }

  /// Applies a membership event, and tells the metadata log any address that it reveals.
  void onChanged(Changed changed, ActorRef<MetadataProtocol> metadataLog) {
    if (changed.event() instanceof ClusterEvent.MemberEvent event) {
      Member member = event.member();
      NodeId id = ClusterMembers.nodeOf(member);
      if (event instanceof ClusterEvent.MemberRemoved) {
        logMember(id, member, "member of the Pekko cluster is removed");
      } else if (id != null) {
        metadataLog.tell(new MetadataProtocol.AddressLearned(id, addressOf(member).toString()));
      }
      if (event instanceof ClusterEvent.MemberUp) {
        logMember(id, member, "member of the Pekko cluster is up");
      }
      if (id != null && !id.equals(self)) {
        watchForCrash(id, member);
      }
    }
    members.on(changed.event());
    addresses.update(members);
  }

  /// A member that is exiting has stopped in an orderly way, and the other nodes know that.
  private void watchForCrash(NodeId id, Member member) {
    var peer = new CrashWatches.Peer(id, addressOf(member), member.uniqueAddress().longUid());
    MemberStatus status = member.status();
    if (status.equals(MemberStatus.exiting()) || status.equals(MemberStatus.removed())) {
      crashes.forget(peer);
    } else {
      crashes.watch(peer);
    }
  }

  void stop() {
    crashes.close();
  }

  /// Asks how to join. With [#onJoinStep], it repeats until this node is in a Pekko cluster.
  void checkJoin(ActorRef<MetadataProtocol> metadataLog) {
    if (members.all().isEmpty()) {
      metadataLog.tell(
          new MetadataProtocol.GetPekkoStep(
              context.messageAdapter(PekkoJoin.Step.class, JoinStep::new)));
    }
  }

  void onJoinStep(PekkoJoin.Step step) {
    Address own = cluster.selfMember().address();
    switch (step) {
      case PekkoJoin.Step.Wait() -> {}
      case PekkoJoin.Step.Found() -> {
        cluster.manager().tell(Join.create(own));
        return;
      }
      case PekkoJoin.Step.Ask(List<String> addresses, boolean mayFound) -> {
        // Pekko lets the first of the list found a cluster.
        List<Address> seeds = new ArrayList<>(mayFound ? List.of(own) : List.of());
        for (String address : addresses) {
          HostPort peer = HostPort.parse(address);
          seeds.add(Address.apply(own.protocol(), own.system(), peer.uriHost(), peer.port()));
        }
        cluster.manager().tell(new JoinSeedNodes(CollectionConverters.asScala(seeds).toSeq()));
      }
    }
    context.scheduleOnce(JOIN_INTERVAL, context.getSelf(), Check.JOIN);
  }

  /// Starts the island check.
  void startServing(long nowNanos) {
    island = new Island(self, nowNanos);
    schedule(Check.ISLAND);
  }

  /// Stops the node if it is in the smaller of two Pekko clusters, so that it joins the other.
  ///
  /// @param isConnected whether the data plane has a session with a node
  void checkIsland(MetadataState metadata, Predicate<NodeId> isConnected, long nowNanos) {
    Set<NodeId> connected =
        metadata.nodes().stream()
            .map(NodeRecord::id)
            .filter(isConnected)
            .collect(Collectors.toSet());
    if (Objects.requireNonNull(island).mustBeLeft(reachableNodes(), connected, nowNanos)) {
      String reason = "nodes " + connected + " are connected but belong to another Pekko cluster";
      context.getSelf().tell(new NodeGuardian.Fatal(new NodeRejoinException(reason)));
    } else {
      schedule(Check.ISLAND);
    }
  }

  private void schedule(Check check) {
    context.scheduleOnce(CHECK_INTERVAL, context.getSelf(), check);
  }

  private static void logMember(@Nullable NodeId id, Member member, String message) {
    LOG.atInfo().addKeyValue("member", id).addKeyValue("address", addressOf(member)).log(message);
  }

  static HostPort addressOf(Member member) {
    return new HostPort(member.address().getHost().get(), member.address().getPort().get());
  }
}
