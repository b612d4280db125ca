package io.floe.actors.node;

import static io.floe.actors.node.CompactedTopics.ON_REQUEST;
import static io.floe.actors.node.CompactedTopics.await;
import static io.floe.actors.node.CompactedTopics.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.log.PartitionReplica;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compaction on three nodes, which the tests share.
@Tag("full")
class CompactionClusterTest {
  private static final String CONFIG =
      CompactedTopics.QUICK + "floe.transactions.partitions = 1, floe.store.tail-cache-bytes = 0";
  private static final long PRODUCER = 1_000_000;

  @TempDir static Path dir;
  private static ThreeNodes cluster;

  private PartitionId partition;
  private int sequence;

  @BeforeAll
  static void start() throws IOException {
    cluster = ThreeNodes.start(dir, CONFIG);
    cluster.awaitFormed();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private void create(String name, Map<String, String> configs) throws Exception {
    partition = cluster.create(name, 3, configs);
  }

  private void write(String... records) {
    for (String record : records) {
      CompactedTopics.append(() -> cluster.leader(partition), PRODUCER, sequence++, record);
    }
  }

  private List<String> records() {
    return CompactedTopics.records(() -> cluster.leader(partition));
  }

  private PartitionCompaction compact() {
    PartitionCompaction after = CompactedTopics.compact(cluster.any(), partition);
    await(() -> cluster.record(partition).compaction().cleanOffset() >= after.cleanOffset());
    return after;
  }

  private void awaitIdenticalReplicas() {
    await(
        () -> {
          SegmentRecord first = cluster.record(partition).chain().getFirst();
          return first.isRewritten()
              && first.holders().size() == 3
              && cluster.areEqual(1, 2, first.id())
              && cluster.areEqual(1, 3, first.id());
        });
  }

  private static void awaitDeleted(Collection<SegmentRecord> segments) {
    for (int node = 1; node <= 3; node++) {
      int holder = node;
      segments.forEach(segment -> await(() -> cluster.copy(holder, segment.id()) == null));
    }
  }

  @Test
  void everyReplicaGetsTheSameBytesAndGivesTheSpaceBack() throws Exception {
    create("identical", with(ON_REQUEST, "floe.segment.records", "10"));
    for (int i = 0; i < 45; i++) {
      write("k" + i % 3 + "=" + i);
    }
    List<SegmentRecord> inputs = cluster.record(partition).chain();

    PartitionCompaction after = compact();

    assertThat(records()).containsExactly("42:k0=42", "43:k1=43", "44:k2=44");
    assertThat(after.cleanOffset()).isEqualTo(45);
    assertThat(after.dirtyBytes()).isZero();
    assertThat(after.lastPass().bytesAfter())
        .isEqualTo(after.cleanBytes())
        .isLessThan(after.lastPass().bytesBefore() / 10);
    awaitIdenticalReplicas();
    assertThat(cluster.record(partition).chain()).hasSize(2);
    awaitDeleted(inputs);
  }

  @Test
  void aQuietTopicIsCompactedAndLosesItsTombstones() throws Exception {
    create("quiet", with(with(ON_REQUEST, "segment.ms", "1000"), "delete.retention.ms", "200"));
    write("a=1", "b=1", "a", "b=2");

    await(() -> records().equals(List.of("3:b=2")));
  }

  @Test
  void theMaximumLagRollsAnIdleSegment() throws Exception {
    create("lag", with(ON_REQUEST, "max.compaction.lag.ms", "1000"));
    write("a=1", "a=2");

    await(() -> records().equals(List.of("1:a=2")));
  }

  @Test
  void aReplicaThatWasAwayResurrectsNothing() throws Exception {
    create("away", with(ON_REQUEST, "delete.retention.ms", "0"));
    write("secret=1", "kept=1");
    compact();
    List<SegmentRecord> old = List.of(cluster.firstSealed(partition, 3));
    int away = ThreeNodes.othersThan(cluster.last(partition).writer().node().value()).getFirst();
    cluster.stop(away);
    write("secret", "kept=2");
    compact();
    await(() -> records().equals(List.of("3:kept=2")));

    cluster.restart(away, CONFIG);

    awaitIdenticalReplicas();
    awaitDeleted(old);
    PartitionReplica replica =
        ThreeNodes.eventually(
            () -> cluster.node(away).log().log().replica(Caller.ANONYMOUS, partition));
    assertThat(CompactedTopics.records(replica::log)).containsExactly("3:kept=2");
  }

  @Test
  void aNewLeaderKnowsTheProducersOfRemovedBatchesAndGoesOnCompacting() throws Exception {
    create("idempotent", ON_REQUEST);
    write("a=1", "a=2");
    CompactedTopics.append(() -> cluster.leader(partition), PRODUCER + 1, 0, "a=3");
    compact();
    assertThat(records()).containsExactly("2:a=3");
    int leader = cluster.last(partition).writer().node().value();
    cluster.stop(leader);

    assertThat(CompactedTopics.append(() -> cluster.leader(partition), PRODUCER, 1, "a=2"))
        .as("a retry gets its first offset")
        .isEqualTo(1);
    write("a=4");
    compact();

    assertThat(records()).containsExactly("3:a=4");
    cluster.restart(leader, CONFIG);
    awaitIdenticalReplicas();
  }

  @Test
  void abortedRecordsGoAndAnOpenTransactionHoldsThePassBack() throws Exception {
    create("transactions", ON_REQUEST);
    TransactionalProducer producer = new TransactionalProducer(cluster, partition);
    producer.send("a", "committed");
    producer.commit();
    producer.send("a", "aborted");
    producer.abort();
    compact();
    assertThat(records()).containsExactly("0:a=committed");

    producer.send("a", "open");
    assertThat(compact().cleanOffset()).isEqualTo(4);
    assertThat(records()).containsExactly("0:a=committed", "4:a=open");

    producer.send("b", "later");
    producer.commit();
    compact();
    assertThat(records()).containsExactly("4:a=open", "5:b=later");
    awaitIdenticalReplicas();
  }

  @Test
  void aLeaderReadsInputsThatOnlyItsPeersHold() throws Exception {
    partition = cluster.create("remote", 2, with(ON_REQUEST, "floe.segment.records", "2"));
    write("a=1", "a=2", "a=3", "b=1");
    SegmentRecord first = cluster.firstSealed(partition, 2);
    List<NodeId> holders = first.holders().stream().map(ReplicaId::node).toList();
    NodeId other = new NodeId(6 - holders.getFirst().value() - holders.getLast().value());
    await(() -> movesTo(other));
    assertThat(cluster.copy(other.value(), first.id())).isNull();

    compact();

    assertThat(records()).containsExactly("2:a=3", "3:b=1");
  }

  /// Takes the next step that makes a node the leader, and returns whether it is.
  private boolean movesTo(NodeId to) {
    SegmentRecord open = cluster.last(partition);
    NodeId leader = open.writer().node();
    List<NodeId> followers =
        open.replicas().stream().map(ReplicaId::node).filter(node -> !node.equals(leader)).toList();
    Admin admin = cluster.node(leader.value()).log().admin();
    if (followers.contains(to)) {
      var _ = admin.moveLeader(Caller.ANONYMOUS, partition, open.id(), to, false);
    } else if (!leader.equals(to)) {
      var _ =
          admin.moveReplica(
              Caller.ANONYMOUS, partition, open.id(), followers.getFirst(), to, false);
    }
    return leader.equals(to);
  }

  @Test
  void aDamagedReplicaOnTheLeaderOnlyDelaysThePass() throws Exception {
    create("damaged", with(ON_REQUEST, "floe.segment.records", "2"));
    write("a=" + "x".repeat(100), "a=2", "b=1");
    SegmentRecord first = cluster.firstSealed(partition, 2);
    await(() -> cluster.areEqual(1, 2, first.id()) && cluster.areEqual(1, 3, first.id()));
    cluster.flip(cluster.last(partition).writer().node().value(), first.id());

    CompactedTopics.request(cluster.any(), partition);

    await(() -> records().equals(List.of("1:a=2", "2:b=1")));
    awaitIdenticalReplicas();
  }
}
