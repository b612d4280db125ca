package io.floe.consensus.metadata.quorum;

import io.floe.consensus.raft.core.DurableEvent;
import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How a node with an empty log comes to its cluster.
///
/// - Somebody among the seeds has a cluster: join it, with an empty log. Whoever is named in that
///   cluster's founding membership may vote at once, since it never voted before; anybody else is
///   admitted by the leader.
/// - Nobody has one, and this is the first seed: found it, when **every** seed has said that it has
///   none. A seed that cannot be reached may be one of a cluster's, which this one then would be a
///   second of; only an operator can know better (`mayFoundAlone`), and even then those that can be
///   reached are asked first.
/// - Otherwise: wait.
///
/// One node alone writes the founding entry; the others get it by replication. So two nodes must
/// never both think that they are the first seed: that is refused.
///
/// Thread-safety: none. Time: the host calls [#asked] each time that it asked all seeds.
public final class Bootstrap {
  /// How often the seeds are asked before their silence is believed, when one may found alone.
  static final int ROUNDS_ALONE = 6;

  /// Never `--found-cluster`: a misspelt seed is as silent as a stopped one, and may have a
  /// cluster.
  private static final String SEED_ADVICE =
      " (start the seeds, and check that --seeds spells each exactly as its own --cluster does)";

  private final Setup setup;
  private final @Nullable String ownClusterId;
  private final String drawnClusterId;
  private final Map<String, Answer> answers = new TreeMap<>();
  private int rounds;

  /// What a node knows at its start. Addresses are `host:port`.
  ///
  /// @param seeds the same ones in the same order on every node; empty: a cluster of one
  /// @param mayFoundAlone whether an operator says that silent seeds have no cluster
  /// @param votersMax founders at most
  public record Setup(
      MemberId self, String address, List<String> seeds, boolean mayFoundAlone, int votersMax) {
    public Setup {
      seeds = List.copyOf(seeds);
      if (votersMax < 1) {
        throw new IllegalArgumentException(votersMax + " voters");
      }
    }

    /// Whether nobody else is to be asked.
    public boolean isAlone() {
      return seeds.stream().allMatch(address::equals);
    }

    /// Whether this node founds the cluster when there is none.
    public boolean wouldFound() {
      return isAlone() || mayFoundAlone || seeds.getFirst().equals(address);
    }
  }

  /// What a node says that was asked.
  ///
  /// @param clusterId null while it has no cluster
  /// @param wouldFound it founds one itself if there is none
  /// @param problem why it cannot admit the asker as it is; empty if nothing is in the way
  /// @param isFatal whether waiting will not help
  public record Answer(
      String from,
      MemberId self,
      @Nullable String clusterId,
      boolean wouldFound,
      String problem,
      boolean isFatal) {}

  /// What is to be done.
  public sealed interface Decision {
    /// Ask the seeds, and come back.
    ///
    /// @param reason for people
    record Wait(String reason) implements Decision {}

    /// Begin the log with these.
    record Begin(String clusterId, List<DurableEvent> events) implements Decision {
      public Begin {
        events = List.copyOf(events);
      }
    }

    record Refuse(String reason) implements Decision {}
  }

  /// The beginning.
  ///
  /// @param ownClusterId of a node that was about to begin its log before
  /// @param drawnClusterId for a cluster that it founds
  public Bootstrap(Setup setup, @Nullable String ownClusterId, String drawnClusterId) {
    this.setup = setup;
    this.ownClusterId = ownClusterId;
    this.drawnClusterId = drawnClusterId;
  }

  /// All seeds were asked once more.
  public void asked() {
    rounds++;
  }

  public void answered(Answer answer) {
    answers.put(answer.from(), answer);
  }

  public Decision decide() {
    for (Answer answer : answers.values()) {
      Decision decision = because(answer);
      if (decision != null) {
        return decision;
      }
    }
    if (!setup.wouldFound()) {
      return new Decision.Wait(
          "waiting for a cluster: the first seed "
              + setup.seeds().getFirst()
              + " founds it"
              + SEED_ADVICE);
    }
    List<String> silent =
        setup.seeds().stream()
            .filter(seed -> !seed.equals(setup.address()) && !answers.containsKey(seed))
            .toList();
    if (!silent.isEmpty() && !(setup.mayFoundAlone() && rounds >= ROUNDS_ALONE)) {
      return new Decision.Wait(
          "waiting for seeds "
              + silent
              + " before a new cluster is founded: one that cannot be reached may have a cluster"
              + " already"
              + SEED_ADVICE);
    }
    return new Decision.Begin(
        ownClusterId == null ? drawnClusterId : ownClusterId, DurableState.founding(founders()));
  }

  private @Nullable Decision because(Answer answer) {
    if (answer.isFatal()) {
      return new Decision.Refuse(answer.problem());
    }
    String found = answer.clusterId();
    if (found != null) {
      return ownClusterId == null || ownClusterId.equals(found)
          ? new Decision.Begin(found, List.of(new DurableEvent.HardState(1, null)))
          : new Decision.Refuse(QuorumPolicy.otherCluster(answer.from(), found, ownClusterId));
    }
    if (answer.self().node().equals(setup.self().node())) {
      return new Decision.Refuse(
          "node at " + answer.from() + " has node id " + answer.self().node() + ", too");
    }
    if (answer.wouldFound() && setup.wouldFound()) {
      return new Decision.Refuse(
          "node at "
              + answer.from()
              + " would found a cluster, too: give all nodes the same seeds in the same order, and"
              + " --found-cluster to one at most");
    }
    return null;
  }

  private Membership founders() {
    List<MemberId> founders = new ArrayList<>();
    founders.add(setup.self());
    for (String seed : setup.seeds()) {
      Answer answer = answers.get(seed);
      if (answer != null && founders.size() < setup.votersMax()) {
        founders.add(answer.self());
      }
    }
    return Membership.ofVoters(founders);
  }
}
