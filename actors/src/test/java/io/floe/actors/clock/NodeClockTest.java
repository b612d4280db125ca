package io.floe.actors.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.consensus.clock.ClockAgreement;
import io.floe.consensus.clock.ClockReading;
import io.floe.model.NodeId;
import io.floe.model.TimeBounds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The clocks of several nodes that call each other in memory, and what they report.
final class NodeClockTest {
  private static final long MONTH = Duration.ofDays(30).toMillis();
  private static final long EPOCH = 1_800_000_000_000L;

  private final Map<NodeId, Map<PeerService, PeerRpc.Handler>> handlers = new HashMap<>();
  private final Map<Integer, Long> offsets = new HashMap<>();
  private long steady;

  private final class Calls implements PeerRpc {
    private final NodeId self;

    Calls(int self) {
      this.self = new NodeId(self);
    }

    @Override
    public CompletionStage<ByteBuffer> call(
        NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
      CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
      Handler handler = handlers.getOrDefault(node, Map.of()).get(service);
      if (handler == null) {
        answer.completeExceptionally(new PeerRpcException("refused", true));
      } else {
        handler.onCall(self, request, answer::complete);
      }
      return answer;
    }

    @Override
    public void serve(PeerService service, Handler handler) {
      handlers.computeIfAbsent(self, _ -> new EnumMap<>(PeerService.class)).put(service, handler);
    }
  }

  private NodeClock start(int id, int count, long offset) {
    offsets.put(id, offset);
    return new NodeClock(
        new NodeId(id),
        IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList(),
        new Calls(id),
        () -> true,
        () -> EPOCH + steady + offsets.getOrDefault(id, 0L),
        () -> steady);
  }

  private static List<String> findings(NodeClock clock) {
    clock.compare();
    return new ClockHealth(clock)
        .findings().stream().map(each -> each.kind() + ": " + each.what()).toList();
  }

  @Test
  void onlyTheNodeThatIsOffReportsIt() {
    NodeClock right = start(1, 3, 0);
    NodeClock behind = start(2, 3, -50_400_000);
    NodeClock ahead = start(3, 3, MONTH);
    assertThat(findings(right)).isEmpty();
    assertThat(findings(behind))
        .containsExactly("CLOCK_OFF: the clock is 14 hours behind the cluster's time");
    assertThat(findings(ahead))
        .containsExactly("CLOCK_OFF: the clock is 30 days ahead of the cluster's time");
    assertThat(ahead.now().earliestMillis()).isCloseTo(EPOCH, within(1L));
    offsets.put(3, 0L);
    assertThat(findings(ahead)).as("once it is corrected").isEmpty();
  }

  @Test
  void bothNodesOfTwoReportTheSameDisagreement() {
    NodeClock one = start(1, 2, 0);
    NodeClock two = start(2, 2, -5_000);
    assertThat(findings(one))
        .isEqualTo(findings(two))
        .containsExactly(
            "CLOCKS_DISAGREE: no majority of the clocks agrees: node 1 is 5 seconds ahead of node 2,"
                + " as measured");
  }

  @Test
  void onlyAnErrorOfOverAMinuteMakesTheClusterUnhealthy() {
    NodeClock one = start(1, 2, 0);
    var _ = start(2, 2, -59_000);
    assertThat(severities(one)).containsExactly(Severity.INFO);
    var _ = start(2, 2, -61_000);
    assertThat(severities(start(1, 2, 0))).containsExactly(Severity.WARN);

    var _ = start(1, 3, 0);
    var _ = start(2, 3, 0);
    assertThat(severities(start(3, 3, -59_000))).containsExactly(Severity.INFO);
    assertThat(severities(start(3, 3, -61_000))).containsExactly(Severity.WARN);
  }

  private static List<Severity> severities(NodeClock clock) {
    clock.compare();
    return new ClockHealth(clock).findings().stream().map(each -> each.severity()).toList();
  }

  @Test
  void aNodeThatIsStartingIsNotTakenForAnOlderOne() {
    NodeClock clock = start(1, 2, MONTH);
    clock.reachable(Set.of(new NodeId(2)));
    assertThat(findings(clock)).isEmpty();
    assertThat(clock.now().isKnown()).isFalse();
    steady += ClockHealth.UNKNOWN_MILLIS_MAX;
    assertThat(findings(clock)).singleElement().asString().startsWith("CLOCK_UNCONFIRMED");
  }

  @Test
  void aNodeThatServesItsStatusBetweenTwoCallsIsNotTakenForAnOlderOne() {
    NodeClock clock = start(1, 2, MONTH);
    new Calls(2)
        .serve(
            PeerService.STATUS,
            (_, request, reply) -> {
              var _ = start(2, 2, 0);
              reply.send(request);
            });
    assertThat(findings(clock)).singleElement().asString().startsWith("CLOCKS_DISAGREE");
  }

  @Test
  void anOlderPeerHoldsNothingBackAndIsReported() {
    NodeClock clock = start(1, 2, 0);
    new Calls(2).serve(PeerService.STATUS, (_, request, reply) -> reply.send(request));
    assertThat(findings(clock)).singleElement().asString().startsWith("CLOCK_UNCHECKED");
    assertThat(clock.now()).isEqualTo(TimeBounds.exactly(EPOCH));
  }

  @Test
  void theFirstReadingAfterAJumpShowsIt() {
    NodeClock clock = start(1, 1, 0);
    offsets.put(1, MONTH);
    assertThat(clock.now()).isEqualTo(new TimeBounds(EPOCH, EPOCH + MONTH));
    assertThat(findings(clock))
        .containsExactly("CLOCK_JUMPED: the clock has jumped forward by 30 days");
    steady += ClockAgreement.PATIENCE_MILLIS;
    assertThat(findings(clock)).isEmpty();
  }

  @Test
  void aReadingKeepsItsBytes() {
    assertThat(HexFormat.of().formatHex(NodeClock.READING.encode(new ClockReading(1, 2))))
        .isEqualTo("0000000000000001" + "0000000000000002");
  }
}
