package io.floe.consensus.replication.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.core.replica.ReplicaEvent.Disposition;
import io.floe.consensus.replication.message.ReplicationMessage.AskStatus;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.FenceRefused;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipCheck;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipReply;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.consensus.replication.message.ReplicationMessage.RecoverFailed;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaDispositionTest {
  private static final ReplicaId SELF = replica(1);
  private static final StoreIncarnation STORE = SELF.incarnation();
  private static final SegmentId SEGMENT = new SegmentId(4);
  private static final SegmentDescription DESCRIBED =
      new SegmentDescription(
          new PartitionId(new TopicId(new UUID(1, 1)), 0),
          SEGMENT,
          9,
          10,
          new WriterId(new NodeId(2), new ProcessIncarnation(1)),
          List.of(SELF, replica(2), replica(3)),
          2);

  private static ReplicaId replica(int node) {
    return new ReplicaId(new NodeId(node), new StoreIncarnation(node * 11L));
  }

  private static SegmentState.Sealed sealed(ReplicaId... replicas) {
    return new SegmentState.Sealed(20, 7, List.of(replicas), false);
  }

  @Test
  void aListedCopyIsFinalAndTheOthersStayWhileTheyAreWanted() {
    assertThat(ReplicaDisposition.disposition(sealed(SELF, replica(2)), SELF, 3))
        .isEqualTo(Disposition.FINAL);
    assertThat(ReplicaDisposition.disposition(sealed(replica(2), replica(3)), SELF, 3))
        .isEqualTo(Disposition.COMPLETE);
    assertThat(ReplicaDisposition.disposition(sealed(replica(2), replica(3)), SELF, 2))
        .isEqualTo(Disposition.DROP);
    assertThat(ReplicaDisposition.disposition(sealed(replica(2)), SELF, 0))
        .as("topic is gone")
        .isEqualTo(Disposition.DROP);
  }

  @Test
  void aListedCopyIsNeverSuperfluousAndAnotherStoreOfTheNodeIsNotThisOne() {
    assertThat(ReplicaDisposition.isSuperfluous(sealed(SELF, replica(2), replica(3)), SELF, 1))
        .isFalse();
    ReplicaId wiped = new ReplicaId(SELF.node(), new StoreIncarnation(99));
    assertThat(ReplicaDisposition.isSuperfluous(sealed(SELF, replica(2)), wiped, 2)).isTrue();
  }

  @Test
  void tellsWhoeverAsksThatTheSegmentIsOver() {
    assertThat(ReplicaDisposition.answerForPast(new AskStatus(SEGMENT, 9), STORE))
        .isEqualTo(new Fenced(SEGMENT, STORE, Fenced.SEALED));
    assertThat(ReplicaDisposition.answerForPast(new LeadershipCheck(SEGMENT, 9, 5), STORE))
        .isEqualTo(new LeadershipReply(SEGMENT, STORE, 5, Fenced.SEALED));
    assertThat(ReplicaDisposition.answerForPast(new Fence(DESCRIBED, 3, 10), STORE))
        .isEqualTo(new FenceRefused(SEGMENT, STORE, 3, FenceRefused.Reason.SEALED, 0));
    assertThat(
            ReplicaDisposition.answerForPast(
                new Recover(DESCRIBED, 3, 20, 7, new NodeId(2)), STORE))
        .isEqualTo(
            new RecoverFailed(SEGMENT, STORE, 3, new NodeId(2), RecoverFailed.Reason.SEALED));
  }

  @Test
  void anAnswerIsNotAnswered() {
    assertThat(ReplicaDisposition.answerForPast(new Fenced(SEGMENT, STORE, 3), STORE)).isNull();
  }
}
