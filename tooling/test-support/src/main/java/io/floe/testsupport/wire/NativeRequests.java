package io.floe.testsupport.wire;

import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.wire.Request;
import io.floe.api.wire.Wire;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.keys.KeyQuery;
import io.floe.model.share.Acknowledgement;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Valid requests.
public final class NativeRequests {
  public static final String TOPIC = "orders";
  public static final String GROUP = "billing";
  public static final String TRANSACTIONAL_ID = "copier";

  /// What the log in memory gives to its first transactional id.
  private static final ProducerIdentity PRODUCER = new ProducerIdentity(5_000, (short) 1);

  private NativeRequests() {}

  /// One of each type, for a partition of [#TOPIC] that has a record.
  public static List<Request> all(PartitionId partition) {
    GroupPartition inGroup = new GroupPartition(TOPIC, 0);
    return List.of(
        new Request.Hello(Wire.VERSION_MIN, Wire.VERSION_MAX, "raw"),
        new Request.Authenticate("SCRAM-SHA-256", "n,,n=alice,r=nonce"),
        new Request.Ping(),
        new Request.Cancel(),
        new Request.Topics(false),
        new Request.CheckTopic(TOPIC),
        new Request.ProducerId(),
        produce(partition, 1),
        new Request.Locate(partition, Request.Position.EARLIEST, 0),
        new Request.Locate(partition, Request.Position.LATEST, 0),
        new Request.Fetch(partition, 0, -1, 1 << 10),
        new Request.Await(partition, 0),
        new Request.Commit(OffsetCommit.plain(GROUP, Map.of(inGroup, CommittedOffset.of(1)))),
        new Request.Committed(OffsetQuery.of(GROUP, List.of(inGroup))),
        new Request.Heartbeat(GroupHeartbeat.join(GROUP, "member", Set.of(TOPIC), 60_000)),
        new Request.Locate(partition, Request.Position.LATEST, 0, Isolation.READ_COMMITTED),
        new Request.Fetch(partition, 0, -1, 1 << 10, Isolation.READ_COMMITTED),
        new Request.Await(partition, 0, Isolation.READ_UNCOMMITTED),
        new Request.InitTransactions(TRANSACTIONAL_ID, 60_000),
        new Request.Produce(
            partition,
            TRANSACTIONAL_ID,
            new BatchBuilder(Compression.NONE, 1 << 20)
                .begin(0)
                .producer(PRODUCER.id(), PRODUCER.epoch(), 0)
                .transactional()
                .append(1, null, null)
                .build()),
        new Request.CommitInTransaction(
            TRANSACTIONAL_ID,
            PRODUCER,
            OffsetCommit.by(
                new GroupMember("member", 1, null), GROUP, Map.of(inGroup, CommittedOffset.of(1)))),
        new Request.EndTransaction(TRANSACTIONAL_ID, PRODUCER, true),
        new Request.ShareHeartbeat(GroupHeartbeat.join(GROUP, "member", Set.of(TOPIC), 60_000)),
        new Request.ShareOpen(GROUP, "member"),
        new Request.ShareFetch(1, partition, 10, 1 << 10),
        new Request.ShareAcknowledge(
            1, partition, List.of(new Acknowledgement(0, 0, Acknowledgement.Type.ACCEPT))),
        new Request.ShareAwait(1, partition),
        new Request.ShareClose(1),
        new Request.DescribeKeys(partition),
        new Request.ReadKey(partition, KeyQuery.latest(new byte[1])));
  }

  public static Request.Produce produce(PartitionId partition, int valueBytes) {
    return new Request.Produce(
        partition,
        new BatchBuilder(Compression.NONE, 1 << 20)
            .begin(0)
            .append(1, null, ByteBuffer.allocate(valueBytes))
            .build());
  }
}
