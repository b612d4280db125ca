package io.floe.consensus.replication.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriterAuthorityTest {
  private static final WriterId SELF = new WriterId(new NodeId(1), new ProcessIncarnation(1));
  private static final WriterId OTHER = new WriterId(new NodeId(2), new ProcessIncarnation(1));
  private static final SegmentRecord WRITTEN = open(1, 1, SELF);

  private final WriterAuthority authority = new WriterAuthority(SELF, WriterRules.SAFE);

  private static SegmentRecord open(long id, int epoch, WriterId writer) {
    List<ReplicaId> replicas = List.of(new ReplicaId(writer.node(), new StoreIncarnation(1)));
    return new SegmentRecord(
        new SegmentId(id), epoch, 0, writer, replicas, 1, new SegmentState.Open());
  }

  @Test
  void startsOnlyItsOwnUntouchedSegment() {
    assertThat(authority.mayStart(WRITTEN, false)).isTrue();
    assertThat(authority.mayStart(WRITTEN, true)).isFalse();
    assertThat(authority.mayStart(open(1, 1, OTHER), false)).isFalse();
    authority.revoke(WRITTEN.id());
    assertThat(authority.mayStart(WRITTEN, false)).isFalse();
  }

  @Test
  void stopsAWriterAtANewEpochButNotAtItsOwnRoll() {
    authority.writerStarted(WRITTEN);
    assertThat(authority.lastSegmentChanged(WRITTEN)).isFalse();
    assertThat(authority.lastSegmentChanged(open(2, 1, SELF))).isFalse();
    assertThat(authority.lastSegmentChanged(open(2, 2, SELF))).isTrue();
    assertThat(authority.mayStart(WRITTEN, false)).isFalse();
  }

  @Test
  void keepsAWriterOnlyForTheHandoverThatItAnnounced() {
    authority.writerStarted(WRITTEN);
    authority.handingOver(OTHER.node());
    assertThat(authority.lastSegmentChanged(open(2, 2, OTHER))).isFalse();
    authority.handingOver(null);
    assertThat(authority.lastSegmentChanged(open(2, 2, OTHER))).isTrue();
  }
}
