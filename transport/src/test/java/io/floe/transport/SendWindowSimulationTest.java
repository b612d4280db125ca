package io.floe.transport;

import static io.floe.transport.LinkModel.MILLI;
import static io.floe.transport.LinkModel.SECOND;
import static io.floe.transport.StreamKind.BULK;
import static io.floe.transport.StreamKind.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Senders that always have data, on a modelled link in simulated time.
class SendWindowSimulationTest {
  private static final int QUEUE_BYTES = 256 << 10;

  /// Runs the link, and returns the part of its rate by which a count has grown.
  private static double share(LinkModel link, long nanos, LongSupplier bytes) {
    long before = bytes.getAsLong();
    link.run(nanos);
    return (double) (bytes.getAsLong() - before)
        / (link.bytesPerSecond() * (double) nanos / SECOND);
  }

  private static List<ModelledPeer> peers(LinkModel link, int count) {
    return Stream.generate(() -> new ModelledPeer(link, DATA, BULK)).limit(count).toList();
  }

  private static long delivered(List<ModelledPeer> peers) {
    return peers.stream().mapToLong(ModelledPeer::deliveredBytes).sum();
  }

  @ParameterizedTest
  @CsvSource({
    "8, 256, 1, 2, 10000",
    "80, 256, 1, 2, 3000",
    "80, 32, 1, 2, 3000",
    "200, 1024, 50, 1, 10000",
    "1000, 256, 1, 10, 1000",
    "10000, 256, 1, 1, 1000",
    "10000, 4096, 1, 1, 100"
  })
  void fillsALinkAndCarriesLittleElse(
      int megabits, int queueKib, int roundTripMillis, int count, int millis) {
    LinkModel link = new LinkModel(megabits, queueKib << 10, roundTripMillis * MILLI);
    List<ModelledPeer> peers = peers(link, count);
    link.run(millis * MILLI);
    long dropped = link.droppedBytes;
    long carried = link.carriedBytes;
    assertThat(share(link, millis * MILLI, () -> delivered(peers))).isGreaterThan(0.88);
    assertThat(link.droppedBytes - dropped).isLessThan((link.carriedBytes - carried) / 20);
    assertThat((double) link.carriedBytes).isLessThan(1.1 * (double) delivered(peers));
  }

  @Test
  void peersAndLanesGetEqualShares() {
    LinkModel link = new LinkModel(80, QUEUE_BYTES, MILLI);
    ModelledPeer first = new ModelledPeer(link, DATA, BULK);
    link.run(2 * SECOND);
    ModelledPeer second = new ModelledPeer(link, DATA, BULK);
    link.run(2 * SECOND);
    for (ModelledPeer peer : List.of(first, second)) {
      for (ModelledPeer.Stream lane : peer.streams) {
        assertThat(share(link, 2 * SECOND, () -> lane.delivered)).isBetween(0.19, 0.29);
      }
    }
  }

  /// The TCP either fills the queue or keeps 30 KB in it, and comes first or second.
  @ParameterizedTest
  @CsvSource({"1000000, true", "1000000, false", "30000, true", "30000, false"})
  void sharesALinkWithTcp(int tcpBytesMax, boolean isTcpFirst) {
    LinkModel link = new LinkModel(80, QUEUE_BYTES, MILLI);
    ModelledPeer early = isTcpFirst ? null : new ModelledPeer(link, DATA, BULK);
    link.run(2 * SECOND);
    LinkModel.Tcp tcp = link.new Tcp(tcpBytesMax);
    link.run(2 * SECOND);
    ModelledPeer peer = early == null ? new ModelledPeer(link, DATA, BULK) : early;
    link.run(3 * SECOND);
    assertThat(share(link, 10 * SECOND, peer::deliveredBytes)).isGreaterThan(0.28);
    assertThat(share(link, 10 * SECOND, () -> tcp.deliveredBytes)).isGreaterThan(0.28);
  }

  @ParameterizedTest
  @CsvSource({"80", "1000"})
  void followsARateThatFallsToATenthAndReturns(int megabits) {
    LinkModel link = new LinkModel(megabits, QUEUE_BYTES, MILLI);
    List<ModelledPeer> peers = peers(link, 2);
    link.run(2 * SECOND);
    link.megabits(megabits / 10.0);
    link.run(2 * SECOND);
    long dropped = link.droppedBytes;
    assertThat(share(link, 3 * SECOND, () -> delivered(peers))).isGreaterThan(0.88);
    assertThat(link.droppedBytes - dropped).isLessThan(QUEUE_BYTES);
    link.megabits(megabits);
    link.run(SECOND);
    assertThat(share(link, SECOND, () -> delivered(peers))).isGreaterThan(0.9);
  }

  @Test
  void keepsADeepQueueShortEnoughForHeartbeats() {
    LinkModel link = new LinkModel(8, 16 << 20, MILLI);
    ModelledPeer peer = new ModelledPeer(link, DATA, BULK);
    link.run(20 * SECOND);
    assertThat(link.queueNanosMax).isLessThan(SECOND);
    link.queueNanosMax = 0;
    assertThat(share(link, 10 * SECOND, peer::deliveredBytes)).isGreaterThan(0.9);
    assertThat(link.queueNanosMax).isLessThan(300 * MILLI);
  }

  @ParameterizedTest
  @CsvSource({
    "10000, 0, 1",
    "10000, 0.001, 1",
    "1000, 0.001, 1",
    "1000, 0.001, 10",
    "1000, 0.01, 1"
  })
  void isAsFastAsAFixedWindowWhereNoQueueOverflows(int megabits, double loss, int roundTripMillis) {
    double[] shares = new double[2];
    for (int i = 0; i < shares.length; i++) {
      LinkModel link = new LinkModel(megabits, 16 << 20, roundTripMillis * MILLI);
      link.lossRate = loss;
      ModelledPeer peer = new ModelledPeer(link, DATA);
      peer.isUnlimited = i == 0;
      shares[i] = share(link, 5_000 * SECOND / megabits, peer::deliveredBytes);
    }
    assertThat(shares[1]).isGreaterThan(0.95 * shares[0]);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "50, 20"})
  void recoversFromHeavyLoss(int roundTripMillis, int seconds) {
    LinkModel link = new LinkModel(100, 1 << 20, roundTripMillis * MILLI);
    ModelledPeer peer = new ModelledPeer(link, DATA);
    link.lossRate = 0.2;
    link.run(5 * SECOND);
    assertThat(share(link, SECOND, peer::deliveredBytes)).isLessThan(0.5);
    link.lossRate = 0;
    link.run(seconds * SECOND);
    assertThat(share(link, 2 * SECOND, peer::deliveredBytes)).isGreaterThan(0.85);
  }

  @Test
  void recoversFromAnOutageThatLosesAllMarkers() {
    LinkModel link = new LinkModel(1000, 4 << 20, MILLI);
    ModelledPeer peer = new ModelledPeer(link, DATA, BULK);
    link.run(SECOND / 2);
    link.lossRate = 1;
    link.run(SECOND);
    link.lossRate = 0;
    link.run(SECOND / 2);
    assertThat(share(link, SECOND / 2, peer::deliveredBytes)).isGreaterThan(0.9);
  }
}
