package io.floe.consensus.metadata.quorum;

import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides how a node enters the Pekko cluster.
///
/// Pekko admits a node of any cluster, and never merges two Pekko clusters. So a node asks only
/// those that have just answered a probe with its own cluster id, and founds a Pekko cluster only
/// if each of them is in none. The members take turns, so that two do not found one each. First are
/// those that would found a new cluster, because earlier releases let the first seed found at once.
/// Voters and then observers follow, by id.
///
/// | Who has answered | Who may found |
/// |---|---|
/// | all members | the first |
/// | all other seeds, if there are any, and a majority of the voters | the first |
/// | all voters | the first, after [#OBSERVERS_NANOS] |
/// | fewer | the first after [#FIRST_NANOS], and each other [#NEXT_NANOS] after the one before |
///
/// Time counts only while the quorum has a leader, because a node that is cut off hears as little
/// as one whose peers are down.
///
/// Thread-safety: none.
public final class PekkoJoin {
  /// Connections that were cut take 6 s at most to come back.
  static final long OBSERVERS_NANOS = 6_000_000_000L;

  static final long FIRST_NANOS = 12_000_000_000L;
  static final long NEXT_NANOS = 10_000_000_000L;

  /// An older answer says too little about who has the address now.
  private static final long FRESH_NANOS = 2_000_000_000L;

  /// A repetition aborts the attempt before it, and a node that is short of CPU time needs seconds
  /// for one. The pause therefore grows between these bounds, as a third of the request's age.
  private static final long REPEAT_NANOS_MIN = 1_000_000_000L;

  private static final long REPEAT_NANOS_MAX = 5_000_000_000L;

  private final Bootstrap.Setup setup;
  private final TreeMap<String, Contact> contacts = new TreeMap<>();
  private Step.@Nullable Ask asked;
  private long firstAskedNanos;
  private long askedNanos;
  private long leaderSinceNanos;

  /// What a node that is in no Pekko cluster does next.
  public sealed interface Step {
    record Wait() implements Step {}

    record Found() implements Step {}

    /// Join the Pekko cluster of one of these nodes. This replaces the previous request.
    ///
    /// @param mayFound whether to found one if all of them say that they are in none
    record Ask(List<String> addresses, boolean mayFound) implements Step {
      public Ask {
        addresses = List.copyOf(addresses);
      }
    }
  }

  private record Contact(MemberId member, boolean wouldFound, long nanos) {}

  PekkoJoin(Bootstrap.Setup setup, long nowNanos) {
    this.setup = setup;
    leaderSinceNanos = nowNanos;
  }

  /// @param isOwn whether the sender is of this node's cluster, and has not refused it
  void answered(Bootstrap.Answer answer, boolean isOwn, long nowNanos) {
    if (isOwn) {
      contacts.put(answer.from(), new Contact(answer.self(), answer.wouldFound(), nowNanos));
    } else {
      contacts.remove(answer.from());
    }
  }

  /// @param hasLeader whether this node has caught up, and the quorum has a live leader
  Step next(Membership membership, boolean hasLeader, long nowNanos) {
    contacts.values().removeIf(contact -> nowNanos - contact.nanos > FRESH_NANOS);
    if (!hasLeader) {
      leaderSinceNanos = nowNanos;
    }
    boolean mayFound = mayFound(membership, nowNanos - leaderSinceNanos);
    if (contacts.isEmpty()) {
      if (mayFound && QuorumPolicy.isOnlyVoter(membership, setup.self())) {
        return new Step.Found();
      }
      // A request that may found goes on asking until it is replaced.
      return asked != null && asked.mayFound()
          ? ask(new Step.Ask(asked.addresses(), false), nowNanos)
          : new Step.Wait();
    }
    return ask(new Step.Ask(List.copyOf(contacts.keySet()), mayFound), nowNanos);
  }

  private Step ask(Step.Ask request, long nowNanos) {
    long pauseNanos =
        Math.clamp((askedNanos - firstAskedNanos) / 3, REPEAT_NANOS_MIN, REPEAT_NANOS_MAX);
    if (!request.equals(asked)) {
      firstAskedNanos = nowNanos;
    } else if (nowNanos - askedNanos < pauseNanos) {
      return new Step.Wait();
    }
    asked = request;
    askedNanos = nowNanos;
    return request;
  }

  private boolean mayFound(Membership membership, long withLeaderNanos) {
    int turn =
        membership.members().stream()
            .sorted(Comparator.comparing(member -> !wouldFound(member)))
            .toList()
            .indexOf(setup.self());
    if (turn == 0 && haveSeedsAndQuorumAnswered(membership)) {
      return true;
    }
    if (turn == 0 && haveAnswered(membership.voters())) {
      return haveAnswered(membership.observers()) || withLeaderNanos >= OBSERVERS_NANOS;
    }
    return turn >= 0 && withLeaderNanos >= FIRST_NANOS + turn * NEXT_NANOS;
  }

  private boolean haveSeedsAndQuorumAnswered(Membership membership) {
    List<String> seeds = setup.otherSeeds();
    return !seeds.isEmpty()
        && contacts.keySet().containsAll(seeds)
        && membership.voters().stream().filter(this::hasAnswered).count() >= membership.quorum();
  }

  private boolean wouldFound(MemberId member) {
    Contact contact = contact(member);
    return member.equals(setup.self()) ? setup.wouldFound() : contact != null && contact.wouldFound;
  }

  private boolean haveAnswered(List<MemberId> members) {
    return members.stream().allMatch(this::hasAnswered);
  }

  private boolean hasAnswered(MemberId member) {
    return member.equals(setup.self()) || contact(member) != null;
  }

  private @Nullable Contact contact(MemberId member) {
    return contacts.values().stream()
        .filter(contact -> contact.member.equals(member))
        .findFirst()
        .orElse(null);
  }
}
