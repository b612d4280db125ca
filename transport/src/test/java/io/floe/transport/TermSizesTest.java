package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TermSizesTest {
  private static final TransportSettings DEFAULTS =
      TransportSettings.of(new NodeId(1), "c", new ProcessIncarnation(1), Station.ANY);
  private static final int MIB = 1 << 20;
  private static final long MILLI = 1_000_000;
  private static final long SECOND = TermDemand.PERIOD_NANOS;

  private static long idleBytes(int peers) {
    TermSizes sizes = TermSizes.of(DEFAULTS, peers, Long.MAX_VALUE);
    return 6L * peers * IntStream.range(0, Lane.COUNT).map(sizes::idleBytes).sum();
  }

  @Test
  void smallClustersHaveTheConfiguredTermsWhateverTheRoom() {
    TermSizes sizes = TermSizes.of(DEFAULTS, TermSizes.FULL_SIZE_PEERS, 0);

    assertThat(sizes.idleBytes(1)).isEqualTo(4 * MIB).isEqualTo(sizes.busyBytes(1, 64 << 10));
  }

  @Test
  void theRoomThatIsAskedForHoldsAllIdlePeersAndNeverFalls() {
    for (int peers = 1; peers <= 1_000; peers++) {
      assertThat(TermSizes.bytesNeeded(DEFAULTS, peers))
          .isGreaterThanOrEqualTo(idleBytes(peers))
          .isGreaterThan(TermSizes.bytesNeeded(DEFAULTS, peers - 1));
    }
    assertThat(idleBytes(99) / MIB).isEqualTo(222);
    assertThat(DriverSpace.bytesNeeded(DEFAULTS, 99) / MIB).isEqualTo(436);
  }

  @Test
  void aLaneGrowsOnlyAsFarAsBothEndsCouldForAllPeers() {
    TermSizes large = TermSizes.of(DEFAULTS, 99, 8_000L * MIB);
    TermSizes small = TermSizes.of(DEFAULTS, 99, 1_000L * MIB);

    assertThat(large.busyBytes(1, large.roomBytes())).isEqualTo(4 * MIB);
    assertThat(large.busyBytes(2, large.roomBytes())).isEqualTo(MIB);
    assertThat(large.busyBytes(1, small.roomBytes())).isEqualTo(MIB / 2);
    assertThat(small.busyBytes(1, large.roomBytes())).isEqualTo(MIB / 2);
    assertThat(large.busyBytes(1, 3 * MIB)).isEqualTo(2 * MIB);
  }

  @Test
  void demandGrowsWithThroughputAndDelay() {
    assertThat(new TermDemand(MIB, 0, 0).wantedBytes(16 * MIB, MILLI, SECOND)).isEqualTo(MIB);
    assertThat(new TermDemand(MIB, 0, 0).wantedBytes(17 * MIB, MILLI, MILLI)).isEqualTo(4 * MIB);
    assertThat(new TermDemand(MIB, 0, 0).wantedBytes(3 * MIB, 50 * MILLI, SECOND))
        .isEqualTo(4 * MIB);
    assertThat(new TermDemand(MIB, 0, 0).wantedBytes(2 * MIB, -1, MILLI)).isEqualTo(MIB);
  }

  @Test
  void demandFallsOnlyAfterAQuietTime() {
    TermDemand demand = new TermDemand(MIB, 0, 0);
    long position = 0;
    for (int second = 1; second <= 30; second++) {
      position += second <= 20 ? 3 * MIB : MIB;
      assertThat(demand.wantedBytes(position, MILLI, second * SECOND))
          .isEqualTo(second < 30 ? MIB : MIB / 4);
    }
  }

  @Test
  void aHeartbeatKeepsItsBytesAndAnOlderOneAllowsNoMove() {
    Alive alive = new Alive(1, 2, 3, 4, true, MIB, List.of(5, 6, -1));
    byte[] bytes = new byte[alive.encode().remaining()];
    alive.encode().get(bytes);

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "0100000000000000020000000000000003000000000000000400000000000000"
                + "01000010000500000006000000ffffffff");
    assertThat(Alive.decode(bytes, bytes.length)).isEqualTo(alive);
    assertThat(Alive.decode(bytes, 32)).isEqualTo(new Alive(1, 2, 3, 4, false, 0, List.of()));
    assertThat(Alive.decode(bytes, 32).followsMoves()).isFalse();
    assertThat(Alive.decode(bytes, 31)).isNull();
  }
}
