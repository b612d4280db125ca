package io.floe.gateway.kafka;

import static io.floe.gateway.ScriptedTransactions.PRODUCER;

import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Requests about the transactional id `tx` and its producer.
final class TransactionBodies {
  private TransactionBodies() {}

  static FindCoordinatorRequestData findCoordinator(int version, String... ids) {
    var data = new FindCoordinatorRequestData().setKeyType(CoordinatorType.TRANSACTION.id());
    return version >= 4 ? data.setCoordinatorKeys(List.of(ids)) : data.setKey(ids[0]);
  }

  static InitProducerIdRequestData init() {
    return Requests.initProducerId().setTransactionalId("tx");
  }

  static AddPartitionsToTxnRequestData addPartitions(String topic, Integer... indexes) {
    var data =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId("tx")
            .setV3AndBelowProducerId(PRODUCER.id());
    data.v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(indexes)));
    return data;
  }

  static AddOffsetsToTxnRequestData addOffsets() {
    return new AddOffsetsToTxnRequestData()
        .setTransactionalId("tx")
        .setProducerId(PRODUCER.id())
        .setGroupId("g");
  }

  static TxnOffsetCommitRequestData commitOffset(String group, String topic) {
    var partition = new TxnOffsetCommitRequestPartition().setCommittedOffset(2);
    return new TxnOffsetCommitRequestData()
        .setTransactionalId("tx")
        .setProducerId(PRODUCER.id())
        .setGroupId(group)
        .setTopics(
            List.of(
                new TxnOffsetCommitRequestTopic()
                    .setName(topic)
                    .setPartitions(List.of(partition))));
  }

  static EndTxnRequestData commit() {
    return new EndTxnRequestData()
        .setTransactionalId("tx")
        .setProducerId(PRODUCER.id())
        .setCommitted(true);
  }

  static WriteTxnMarkersRequestData abortMarker(String topic) {
    var partition = new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(List.of(0));
    return new WriteTxnMarkersRequestData()
        .setMarkers(
            List.of(
                new WritableTxnMarker()
                    .setProducerId(PRODUCER.id())
                    .setTopics(List.of(partition))));
  }

  static DescribeTransactionsRequestData describe(String... ids) {
    return new DescribeTransactionsRequestData().setTransactionalIds(List.of(ids));
  }

  static DescribeProducersRequestData describeProducers(String topic, Integer... indexes) {
    return new DescribeProducersRequestData()
        .setTopics(
            new DescribeProducersRequestData.TopicRequestCollection(
                List.of(new TopicRequest().setName(topic).setPartitionIndexes(List.of(indexes)))));
  }

  static MemoryRecords batch(int sequence) {
    return MemoryRecords.withTransactionalRecords(
        Compression.NONE,
        PRODUCER.id(),
        PRODUCER.epoch(),
        sequence,
        new SimpleRecord(500, null, new byte[1]));
  }
}
