package io.floe.consensus.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.ClusterId;
import io.floe.consensus.metadata.quorum.QuorumPolicy.Asked;
import io.floe.consensus.metadata.quorum.QuorumPolicy.Asker;
import io.floe.consensus.metadata.quorum.QuorumPolicy.Verdict;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class QuorumPolicyTest {
  private static final String OURS = ClusterId.of(new UUID(1, 2));
  private static final MemberId ONE = member(1, 101);
  private static final MemberId TWO = member(2, 102);
  private static final MemberId THREE = member(3, 103);
  private static final Asked ASKED =
      new Asked(ONE, "a:1", OURS, Membership.ofVoters(List.of(ONE, TWO)), 50);

  private static MemberId member(int node, long store) {
    return new MemberId(new NodeId(node), new StoreIncarnation(store));
  }

  @Test
  void aNewNodeIsToBeAdded() {
    Verdict verdict = QuorumPolicy.judge(ASKED, new Asker(THREE, "c:1", null, 0), null, false);
    assertThat(verdict).isEqualTo(new Verdict("", false, true));
  }

  @Test
  void whoWasRemovedIsNotAddedAgainButTold() {
    Verdict verdict = QuorumPolicy.judge(ASKED, new Asker(THREE, "c:1", OURS, 50), "c:1", true);
    assertThat(verdict).isEqualTo(new Verdict(QuorumPolicy.REMOVED, true, false));
    // The asked one may not know yet that it was added.
    Verdict older = QuorumPolicy.judge(ASKED, new Asker(THREE, "c:1", OURS, 51), "c:1", true);
    assertThat(older).isEqualTo(new Verdict("", false, false));
  }

  @Test
  void aMemberIsKnown() {
    Verdict verdict = QuorumPolicy.judge(ASKED, new Asker(TWO, "b:1", OURS, 0), "b:1", true);
    assertThat(verdict).isEqualTo(new Verdict("", false, false));
  }

  @Test
  void aDirectoryOfAnotherClusterIsFatal() {
    String other = ClusterId.of(new UUID(5, 6));
    Verdict verdict = QuorumPolicy.judge(ASKED, new Asker(TWO, "b:1", other, 0), "b:1", true);
    assertThat(verdict.isFatal()).isTrue();
    assertThat(verdict.isNew()).isFalse();
    assertThat(verdict.problem()).contains(OURS).contains(other);
  }

  @Test
  void theIdOfALiveNodeIsFatal() {
    Verdict verdict =
        QuorumPolicy.judge(ASKED, new Asker(member(2, 7), "x:1", null, 0), "b:1", true);
    assertThat(verdict.isFatal()).isTrue();
    assertThat(verdict.problem()).contains("node id 2").contains("b:1").contains("--node-id");
  }

  @Test
  void theIdOfTheAskedOneIsFatal() {
    Verdict verdict =
        QuorumPolicy.judge(ASKED, new Asker(member(1, 7), "x:1", null, 0), null, false);
    assertThat(verdict.isFatal()).isTrue();
    assertThat(verdict.problem()).contains("a:1");
  }

  @Test
  void anotherStoreOfANodeThatIsGoneIsForTheLeaderToJudge() {
    Verdict silent =
        QuorumPolicy.judge(ASKED, new Asker(member(2, 7), "b:2", null, 0), "b:1", false);
    assertThat(silent).isEqualTo(new Verdict("", false, false, TWO));
    // From the same address: the old process cannot be alive, whatever was heard a moment ago.
    Verdict same = QuorumPolicy.judge(ASKED, new Asker(member(2, 7), "b:1", null, 0), "b:1", true);
    assertThat(same).isEqualTo(silent);
    assertThat(QuorumPolicy.withoutLeader(TWO, ASKED.membership()))
        .contains("node 2", "no leader", "[1, 2]");
  }

  /// Or the two directories of a node would take its place from each other in turns.
  @Test
  void aStoreThatWasReplacedDoesNotReplaceItsSuccessor() {
    Verdict verdict =
        QuorumPolicy.judge(ASKED, new Asker(member(2, 7), "b:1", OURS, 50), "b:1", false);
    assertThat(verdict.isFatal()).isTrue();
    assertThat(verdict.previous()).isNull();
    assertThat(verdict.problem()).contains("another data directory");
    // The asked one may not know yet who replaced whom.
    Verdict older =
        QuorumPolicy.judge(ASKED, new Asker(member(2, 7), "b:1", OURS, 51), "b:1", false);
    assertThat(older).isEqualTo(new Verdict("", false, false));
  }

  @Test
  void anObserverThatWasHeardIsPromotedWhileVotersAreMissing() {
    Membership group = new Membership(List.of(ONE), List.of(TWO, THREE));
    assertThat(QuorumPolicy.toPromote(group, 3, THREE::equals, node -> null)).isEqualTo(THREE);
    assertThat(QuorumPolicy.toPromote(group, 3, member -> false, node -> null)).isNull();
    assertThat(QuorumPolicy.toPromote(group, 1, member -> true, node -> null)).isNull();
  }

  @Test
  void aVoterInARackWithoutOneComesFirst() {
    Membership group = new Membership(List.of(ONE), List.of(TWO, THREE));
    Map<NodeId, String> racks = Map.of(ONE.node(), "a", TWO.node(), "a", THREE.node(), "b");
    assertThat(QuorumPolicy.toPromote(group, 3, member -> true, racks::get)).isEqualTo(THREE);
    assertThat(QuorumPolicy.toPromote(group, 3, TWO::equals, racks::get)).isEqualTo(TWO);
  }

  @Test
  void theVoterThatIsFurthestInherits() {
    Membership group = Membership.ofVoters(List.of(ONE, TWO, THREE));
    Map<MemberId, Long> match = Map.of(ONE, 9L, TWO, 5L, THREE, 7L);
    assertThat(QuorumPolicy.successor(group, ONE, match::get, node -> true)).isEqualTo(THREE);
    assertThat(QuorumPolicy.successor(group, ONE, match::get, node -> node.equals(TWO.node())))
        .isEqualTo(TWO);
    assertThat(QuorumPolicy.successor(group, ONE, match::get, node -> false)).isNull();
  }

  @Test
  void aMemberIsFoundByItsNode() {
    assertThat(QuorumPolicy.member(ASKED.membership(), new NodeId(2))).isEqualTo(TWO);
    assertThat(QuorumPolicy.member(ASKED.membership(), new NodeId(4))).isNull();
  }
}
