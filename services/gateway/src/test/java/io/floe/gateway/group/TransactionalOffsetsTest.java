package io.floe.gateway.group;

import static io.floe.gateway.group.GroupNode.UNSTABLE;
import static io.floe.gateway.group.GroupNode.join;
import static io.floe.gateway.group.GroupNode.offset;
import static io.floe.gateway.group.GroupNode.producer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.walrus.GroupCursorStore;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Offsets in transactions, with Kafka's real group coordinator.
final class TransactionalOffsetsTest {
  private static final GroupPartition FIRST = new GroupPartition("t", 0);

  private GroupNode node;

  @BeforeEach
  void start() throws InterruptedException {
    node = new GroupNode(2);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static void assertRefused(ThrowingCallable call, GroupError error) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            GroupException.class, refusal -> assertThat(refusal.error()).isEqualTo(error));
  }

  private Map<GroupPartition, CommittedOffset> committed() {
    return join(node.log.groups().committed(Caller.NODE, OffsetQuery.of("g", List.of(FIRST))));
  }

  @Test
  void anOffsetCountsOnlyOnceItsTransactionCommitsAndNobodyStartsBeforeThat() {
    node.commit(offset(0, 10));
    node.commit(1, offset(0, 11));
    assertThat(node.fetch(false)).containsExactly(10L, -1L);
    assertThat(node.fetch(true)).containsExactly(UNSTABLE, -1L);
    assertRefused(this::committed, GroupError.COORDINATOR_UNAVAILABLE);
    node.end(1, false);
    assertThat(committed()).containsEntry(FIRST, CommittedOffset.of(10));

    node.commit(1, offset(0, 12));
    node.end(1, true);
    node.end(1, true);
    assertThat(committed()).containsEntry(FIRST, CommittedOffset.of(12));
  }

  @Test
  void anOffsetDoesNotApplyToAnotherTopicOfTheSameName() {
    node.commit(1, offset(0, 11));
    node.end(1, true);
    assertThat(offsetOfTopic(MetadataImages.uuid(node.log.topic("t").id()))).isEqualTo(11);
    assertThat(offsetOfTopic(new Uuid(1, 2))).isEqualTo(-1);
  }

  private long offsetOfTopic(Uuid id) {
    var topic =
        new OffsetFetchRequestTopics().setName("t").setTopicId(id).setPartitionIndexes(List.of(0));
    var query = new OffsetFetchRequestGroup().setGroupId("g").setTopics(List.of(topic));
    var context = GroupRpc.context(ApiKeys.OFFSET_FETCH, (short) 9);
    var found = join(node.groups.service().fetchOffsets(context, query, true));
    return found.topics().getFirst().partitions().getFirst().committedOffset();
  }

  @Test
  void aMemberThatWasFencedCannotCommit() {
    Membership joined =
        join(
            node.log
                .groups()
                .heartbeat(Caller.NODE, GroupHeartbeat.join("g", "m", List.of("t"), 10_000)));
    OffsetCommit commit =
        OffsetCommit.by(
            new GroupMember("m", joined.memberEpoch()), "g", Map.of(FIRST, CommittedOffset.of(1)));
    assertThat(node.commit(1, commit).isComplete()).isTrue();
    node.end(1, false);
    join(node.log.groups().heartbeat(Caller.NODE, GroupHeartbeat.leave("g", "m")));
    assertRefused(() -> node.commit(1, commit), GroupError.UNKNOWN_MEMBER);
    assertThat(node.fetch(true)).containsExactly(-1L, -1L);
  }

  private Errors commitAs(int version) {
    var topic = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic().setName("t");
    topic.partitions().add(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition());
    var request =
        new TxnOffsetCommitRequestData()
            .setTransactionalId("tx")
            .setProducerId(1)
            .setGroupId("g")
            .setTopics(List.of(topic));
    var context = GroupRpc.context(ApiKeys.TXN_OFFSET_COMMIT, (short) version);
    var answer = join(node.groups.transactional().commit(context, request));
    return Errors.forCode(answer.topics().getFirst().partitions().getFirst().errorCode());
  }

  @Test
  void onlyVersionFiveAddsThePartitionAndEachVersionGetsErrorsThatItKnows() {
    node.log.transactions.error = TransactionError.INVALID_TXN_STATE;
    assertThat(List.of(commitAs(3), commitAs(4), commitAs(5)))
        .containsExactly(
            Errors.INVALID_TXN_STATE, Errors.TRANSACTION_ABORTABLE, Errors.INVALID_TXN_STATE);
    assertThat(node.log.transactions.calls)
        .extracting(call -> ((TransactionalWrite) call.get(1)).addsPartition())
        .containsExactly(false, false, true);
    node.log.transactions.error = TransactionError.NOT_COORDINATOR;
    assertThat(commitAs(5)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    node.log.transactions.error = TransactionError.PRODUCER_FENCED;
    assertThat(commitAs(5)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    assertThatThrownBy(() -> node.commit(1, offset(0, 1)))
        .isInstanceOfSatisfying(
            TransactionException.class,
            refusal -> assertThat(refusal.error()).isEqualTo(TransactionError.PRODUCER_FENCED));
    assertThat(node.offsets.logEndOffset()).isZero();
  }

  @Test
  void refusesUnknownPartitionsAndTheCursorsOfWalrus() {
    assertThat(node.commit(1, offset(2, 1)).refused()).containsValue(GroupError.UNKNOWN_PARTITION);
    assertRefused(
        () ->
            node.commit(
                1,
                OffsetCommit.plain(GroupCursorStore.GROUP, Map.of(FIRST, CommittedOffset.of(1)))),
        GroupError.INVALID_REQUEST);
    assertThat(node.offsets.logEndOffset()).isZero();
  }

  @Test
  void theRuntimeRevertsWhatTheGateRefuses() {
    node.commit(1, offset(0, 11));
    node.log.transactions.number = () -> CompletableFuture.completedStage(1);
    assertRefused(() -> node.commit(1, offset(1, 21)), GroupError.COORDINATOR_UNAVAILABLE);
    // Past the check in writeMarker, as if the transaction had opened just after it.
    var name = new TopicPartition("__consumer_offsets", 0);
    assertThatThrownBy(
            () ->
                join(
                    node.groups
                        .service()
                        .completeTransaction(
                            name, 1, (short) 0, 1, TransactionResult.ABORT, (short) -1)))
        .isInstanceOf(InvalidTxnStateException.class);

    assertThat(node.fetch(true)).containsExactly(UNSTABLE, -1L);
    node.end(1, true);
    assertThat(node.fetch(true)).containsExactly(11L, -1L);
  }

  @Test
  void aMarkerIsAcknowledgedAndAStableFetchAnsweredOnlyOnceItIsCommitted() throws Exception {
    node.commit(1, offset(0, 11));
    node.offsets.holdCommits();
    var marker = node.marker(1, 0, true).toCompletableFuture();
    while (node.offsets.heldCommits() == 0) {
      Thread.sleep(1);
    }
    var fetch = node.log.groups().committed(Caller.NODE, OffsetQuery.of("g", List.of(FIRST)));
    assertThat(marker).isNotDone();
    node.offsets.commitHeld();
    join(marker);
    assertThat(join(fetch)).containsEntry(FIRST, CommittedOffset.of(11));
  }

  @Test
  void deletingAnOffsetAGroupOrATopicDeletesPendingOffsets() throws Exception {
    var context = GroupRpc.context(ApiKeys.OFFSET_DELETE, (short) 0);
    node.commit(1, offset(0, 11));
    node.commit(1, offset(1, 21));
    var topic = new OffsetDeleteRequestData.OffsetDeleteRequestTopic().setName("t");
    topic.partitions().add(new OffsetDeleteRequestData.OffsetDeleteRequestPartition());
    var request = new OffsetDeleteRequestData().setGroupId("g");
    request.topics().add(topic);
    join(node.groups.service().deleteOffsets(context, request, BufferSupplier.NO_CACHING));
    node.end(1, true);
    assertThat(node.fetch(true)).containsExactly(-1L, 21L);

    node.commit(1, offset(0, 12));
    join(node.groups.service().deleteGroups(context, List.of("g"), BufferSupplier.NO_CACHING));
    node.end(1, true);
    assertThat(node.fetch(true)).containsExactly(-1L, -1L);

    node.commit(1, offset(0, 13));
    node.log.apply(new MetadataCommand.DeleteTopic(node.log.topic("t").id()));
    while (node.fetch(true).contains(UNSTABLE)) {
      Thread.sleep(1);
    }
    node.end(1, true);
    try (GroupNode next = new GroupNode(2, node.offsets.stored(), new Resolution.Ongoing(0))) {
      assertThat(next.fetch(true)).isEqualTo(node.fetch(true)).containsExactly(-1L, -1L);
    }
  }

  @Test
  void aNewCoordinatorEndsInheritedTransactionsWithoutBeingSentAMarker() throws Exception {
    node.commit(offset(0, 10));
    node.commit(1, offset(0, 11));
    Resolution decided = new Resolution.Decided(new Marker(producer(1), 0, true, 0));
    try (GroupNode committing = new GroupNode(2, node.offsets.stored(), decided);
        GroupNode aborting = new GroupNode(2, node.offsets.stored(), new Resolution.Unknown())) {
      while (committing.fetch(true).contains(UNSTABLE) || aborting.fetch(true).contains(UNSTABLE)) {
        Thread.sleep(5);
      }
      assertThat(committing.fetch(true)).containsExactly(11L, -1L);
      assertThat(aborting.fetch(true)).containsExactly(10L, -1L);
    }
  }

  @Test
  @Tag("full")
  void boundsThePendingValuesOfOneOffset() {
    OffsetCommit large =
        OffsetCommit.plain("g", Map.of(FIRST, new CommittedOffset(1, -1, "m".repeat(4_096))));
    assertRefused(
        () -> {
          for (int id = 0; id < 300; id++) {
            node.commit(id, large);
          }
        },
        GroupError.COORDINATOR_UNAVAILABLE);
    node.end(0, false);
    node.end(1, false);
    assertThat(node.commit(300, large).isComplete()).isTrue();
  }

  private static Record only(ByteBuffer batch) {
    return MemoryRecords.readableRecords(batch).records().iterator().next();
  }

  @Test
  void storesRecordsThatKafkasDeserializerReadsOrSkips() {
    node.commit(0x0102, offset(0, 11));
    node.end(0x0102, true);
    List<ByteBuffer> stored = node.offsets.stored();
    Record pending = only(stored.getFirst());
    Record marker = only(stored.getLast());
    HexFormat hex = HexFormat.of();
    assertThat(pending.headers())
        .extracting(header -> header.key() + " " + hex.formatHex(header.value()))
        .containsExactly("floe.transaction 0100000000000001020000");
    assertThat(hex.formatHex(Utils.toArray(marker.key()))).isEqualTo("7f010000000000000102");
    assertThat(hex.formatHex(Utils.toArray(marker.value()))).isEqualTo("01000001");

    GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    assertThat(serde.deserialize(pending.key(), pending.value()).value()).isNotNull();
    assertThatThrownBy(() -> serde.deserialize(marker.key(), marker.value()))
        .isInstanceOf(Deserializer.UnknownRecordTypeException.class);
  }

  @Test
  void refusesAMarkerOfALaterVersionOrAnotherSize() {
    byte[] key = HexFormat.of().parseHex("7f010000000000000102");
    Map.of("02000001", "version 2", "0100", "2 bytes, not 4")
        .forEach(
            (value, message) -> {
              SimpleRecord marker = new SimpleRecord(key, HexFormat.of().parseHex(value));
              Record record = only(MemoryRecords.withRecords(Compression.NONE, marker).buffer());
              assertThatThrownBy(() -> TransactionRecords.outcomeOf(record))
                  .hasMessageContaining(message);
            });
  }
}
