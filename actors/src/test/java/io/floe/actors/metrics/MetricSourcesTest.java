package io.floe.actors.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.PartitionName;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metrics.DurationHistogram;
import io.floe.transport.StreamKind;
import io.floe.transport.TransportStatistics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class MetricSourcesTest {
  /// The values by metric and labels; of a histogram, its sum.
  private static Map<String, Double> values(MetricSource source) {
    Map<String, Double> values = new HashMap<>();
    source.collect(
        new MetricSink() {
          @Override
          public void value(Metric metric, double value, String... labels) {
            values.put(metric.name() + List.of(labels), value);
          }

          @Override
          public void histogram(Metric metric, DurationHistogram histogram, String... labels) {
            value(metric, histogram.sumSeconds(), labels);
          }
        });
    return values;
  }

  @Test
  void onlyTheLastSealerCountsASeal() {
    PartitionId partition = new PartitionId(new TopicId(UUID.randomUUID()), 0);
    SegmentId segment = new SegmentId(1);
    List<MetadataEvent> events =
        List.of(
            new MetadataEvent.SegmentSealingBegun(partition, segment, 1, new NodeId(1)),
            new MetadataEvent.SegmentSealsBegun(
                new NodeId(2),
                List.of(new MetadataEvent.SealBegun(partition, segment, 2)),
                List.of()),
            new MetadataEvent.SegmentsSealedAndOpened(
                List.of(new MetadataEvent.SealedAndOpened(partition, segment, null, null)),
                List.of()));

    for (int node = 1; node <= 2; node++) {
      ReplicationMetrics metrics = new ReplicationMetrics();
      FailoverSeals seals = new FailoverSeals(new NodeId(node), metrics);
      for (int i = 0; i < events.size(); i++) {
        seals.applied(events.get(i), i * 3_000_000_000L);
      }
      assertThat(values(metrics))
          .containsEntry("SEALS_TOTAL[failure]", node == 2 ? 1.0 : 0.0)
          .containsEntry("SEAL_DURATION_SECONDS[]", node == 2 ? 3.0 : 0.0);
    }
  }

  @Test
  void findingsReturnToZeroAndUnknownHealthIsAbsent() throws Exception {
    ClusterHealth.Finding down =
        new ClusterHealth.Finding(
            ClusterHealth.Severity.WARN,
            "NODE_DOWN",
            List.of(),
            1,
            List.of(new PartitionName("t", 0)),
            "",
            "");
    Queue<CompletableFuture<ClusterHealth>> answers = new ArrayDeque<>();
    answers.add(
        CompletableFuture.completedFuture(new ClusterHealth(List.of(down, down), List.of())));
    answers.add(CompletableFuture.completedFuture(new ClusterHealth(List.of(), List.of())));
    answers.add(CompletableFuture.failedFuture(new IllegalStateException("planted")));
    HealthMetrics health = new HealthMetrics(answers::remove);

    health.refresh();
    assertThat(values(health))
        .containsEntry("DOCTOR_FINDINGS[NODE_DOWN, WARN]", 2.0)
        .containsEntry("DOCTOR_PARTITIONS[NODE_DOWN]", 1.0);
    health.refresh();
    assertThat(values(health)).containsEntry("DOCTOR_FINDINGS[NODE_DOWN, WARN]", 0.0);
    assertThatThrownBy(health::refresh).hasRootCauseMessage("planted");
    assertThat(values(health)).isEmpty();
  }

  @Test
  void aStopEndsTheWaitForTheHealth() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    HealthMetrics health =
        new HealthMetrics(
            () -> {
              asked.countDown();
              return new CompletableFuture<>();
            });
    Jobs jobs = new Jobs(Thread::new);
    jobs.onClose(health::stop);
    var _ = jobs.repeat("health", Pace.every(Duration.ofHours(1)), health::refresh);
    asked.await();

    assertThat(jobs.close(Duration.ofSeconds(30))).isEmpty();
  }

  /// `NetworkFaultsTest` shows that the transport counts retransmissions.
  @Test
  void reportsTheTransport() {
    TransportStatistics.Network network =
        new TransportStatistics.Network(8, 9, "no", null, true, 1, 1);
    TransportStatistics statistics =
        new TransportStatistics(Map.of(), 1, 2, 3, 4, 5, 6, 7, network, 10);
    assertThat(values(new TransportMetrics(() -> statistics)))
        .isEqualTo(
            Map.of(
                "TRANSPORT_RETRANSMITS_TOTAL[]",
                3.0,
                "TRANSPORT_SENT_DATAGRAMS_TOTAL[]",
                8.0,
                "TRANSPORT_SEND_CALLS_TOTAL[]",
                9.0,
                "TRANSPORT_UDP_OFFLOAD[send]",
                0.0,
                "TRANSPORT_UDP_OFFLOAD[receive]",
                1.0,
                "TRANSPORT_SHARED_MEMORY_BYTES[]",
                10.0));
  }

  @Test
  void reportsTheCongestionOfAPeer() {
    var congestion = new TransportStatistics.Congestion(4096, 1_500_000_000);
    var peers =
        Map.of(new NodeId(2), new TransportStatistics.Peer(1, 1, 0, Map.of(), null, congestion));
    var network = new TransportStatistics.Network(0, 0, null, null, true, 1, 1);
    var statistics = new TransportStatistics(peers, 0, 0, 0, 0, 0, 0, 0, network, 0);
    assertThat(values(new TransportMetrics(() -> statistics)))
        .containsEntry("PEER_CONGESTION_WINDOW_BYTES[2]", 4096.0)
        .containsEntry("PEER_CONGESTION_WAIT_SECONDS_TOTAL[2]", 1.5);
  }

  @Test
  void bytesToOtherRacksStayCountedWhenAPeerIsRemovedOrAddedAgain() {
    MetadataState state = after(MetadataState.EMPTY, new MetadataCommand.FoundCluster("c"));
    String[] racks = {"a", "a", null, "b"};
    for (int id = 1; id <= racks.length; id++) {
      var node =
          new NodeRecord(
              new NodeId(id),
              new StoreIncarnation(id),
              new ProcessIncarnation(1),
              "h",
              id,
              racks[id - 1]);
      state = after(state, new MetadataCommand.RegisterNode(node));
    }
    MetadataState registered = state;
    Map<NodeId, TransportStatistics.Peer> peers = new HashMap<>();
    var network = new TransportStatistics.Network(0, 0, null, null, true, 1, 1);
    var metrics =
        new CrossRackMetrics(
            new NodeId(1),
            () -> new TransportStatistics(peers, 0, 0, 0, 0, 0, 0, 0, network, 0),
            () -> registered);
    List.of(2, 3, 4).forEach(id -> peers.put(new NodeId(id), peerThatGot(100)));
    assertThat(values(metrics)).containsValue(100.0);
    peers.put(new NodeId(4), peerThatGot(130));
    assertThat(values(metrics)).containsValue(130.0);
    peers.put(new NodeId(4), peerThatGot(5));
    assertThat(values(metrics)).containsValue(135.0);
    peers.clear();
    assertThat(values(metrics)).containsValue(135.0);
  }

  private static TransportStatistics.Peer peerThatGot(long bytes) {
    var stream = new TransportStatistics.Stream(1, bytes, 0, 0, 0, 0, 0, 0);
    return new TransportStatistics.Peer(1, 1, 0, Map.of(StreamKind.DATA, stream), null, null);
  }

  private static MetadataState after(MetadataState state, MetadataCommand command) {
    for (MetadataEvent event :
        ((Decision.Accepted) MetadataMachine.decide(state, command)).events()) {
      state = MetadataMachine.apply(state, event);
    }
    return state;
  }
}
