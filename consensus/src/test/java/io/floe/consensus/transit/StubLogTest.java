package io.floe.consensus.transit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StubLogTest {
  private static final long KEPT = 2_000;
  private static final BlockRef FIRST = new BlockRef(new NodeId(1), 1, 0, 7, 0, 500, 0);
  private static final BlockRef SECOND = new BlockRef(new NodeId(1), 2, 0, 8, 0, 500, 0);

  private final StubLog<String> log = new StubLog<>(KEPT, TransitRules.SAFE);

  /// Of one record and 100 bytes, at the time of its offset.
  private void append(long offset, Route route, BlockRef block) {
    log.appended(
        new StubLog.Batch<>(
            offset, offset + 1, 100, -offset, -offset - 1, offset, route, block, "stub"));
  }

  private String plan(long from, int maxBytes, long sentEnd) {
    StubLog.Frame<String> frame = log.plan(from, maxBytes, sentEnd);
    return frame.route() + " " + frame.sizeBytes() + " " + frame.stubs().size();
  }

  @BeforeEach
  void fill() {
    append(0, Route.STORE, FIRST);
    append(1, Route.STORE, FIRST);
    append(2, Route.STORE, SECOND);
    append(3, Route.SMALL, null);
    append(4, Route.STORE, SECOND);
    append(6, Route.STORE, SECOND);
  }

  @Test
  void endsAFrameWithItsBlockItsRouteOrTheKnownBatches() {
    assertThat(plan(0, 1_000, 0)).isEqualTo("STORE 200 2");
    assertThat(plan(2, 1_000, 2)).isEqualTo("STORE 100 1");
    assertThat(plan(3, 1_000, 3)).isEqualTo("SMALL 100 0");
    assertThat(plan(4, 1_000, 4)).isEqualTo("STORE 100 1");
    assertThat(log.plan(0, 1_000, 0).header(new SegmentId(3), 9, 0))
        .isEqualTo(
            new ReplicationMessage.AppendStubs(
                new ReplicationMessage.Append(new SegmentId(3), 9, 0, 2, 0, -2, 0), FIRST));
  }

  @Test
  void countsWholeBatchesAgainstTheLimitAndSendsOneInAnyCase() {
    assertThat(plan(0, 199, 0)).isEqualTo("STORE 100 1");
    assertThat(plan(0, 1, 0)).isEqualTo("STORE 100 1");
  }

  @Test
  void repeatsWithBodiesOnlyWhatWasSentBefore() {
    assertThat(plan(0, 1_000, 4)).isEqualTo("RESENT 400 0");
  }

  @Test
  void aFollowerThatIsFarBehindCatchesUpDirectly() {
    log.trim(0, KEPT + 1);

    assertThat(plan(1, 1_000, 1)).isEqualTo("RESENT 1000 0");
    assertThat(plan(2, 1_000, 2)).isEqualTo("STORE 100 1");
    log.trim(7, 0);
    assertThat(log.isEmpty()).isTrue();
  }
}
