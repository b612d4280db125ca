package io.floe.api.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The bytes of the protocol.
final class WireCodecTest {
  private static final TopicId TOPIC =
      new TopicId(new UUID(0x0102030405060708L, 0x090a0b0c0d0e0f10L));
  private static final PartitionId PARTITION = new PartitionId(TOPIC, 3);
  private static final GroupPartition IN_GROUP = new GroupPartition("t", 3);

  private static final ProducerIdentity PRODUCER = new ProducerIdentity(9, (short) 2);

  private static final List<Request> REQUESTS =
      List.of(
          new Request.Hello(1, 1, "me"),
          new Request.Topics(true),
          new Request.ProducerId(),
          new Request.Produce(PARTITION, ByteBuffer.wrap(new byte[] {1, 2, 3})),
          new Request.Locate(PARTITION, Request.Position.TIMESTAMP, 99),
          new Request.Fetch(PARTITION, 7, 4, 1 << 20),
          new Request.Await(PARTITION, 7),
          new Request.Cancel(),
          new Request.Ping(),
          new Request.Commit(
              new OffsetCommit(
                  "g",
                  new GroupMember("m", 4, "i"),
                  new TreeMap<>(Map.of(IN_GROUP, new CommittedOffset(9, 2, "x"))))),
          new Request.Commit(OffsetCommit.plain("g", Map.of(IN_GROUP, CommittedOffset.of(9)))),
          new Request.Committed(OffsetQuery.all("g")),
          new Request.Committed(OffsetQuery.of("g", List.of(IN_GROUP))),
          new Request.Heartbeat(
              GroupHeartbeat.join("g", "m", Set.of("t"), 60_000).as("i").with("range")),
          new Request.Heartbeat(GroupHeartbeat.beat("g", "m", 5, null)),
          new Request.Heartbeat(GroupHeartbeat.leave("g", "m")),
          new Request.Authenticate("SCRAM-SHA-512", "n,,n=me,r=x"),
          new Request.CheckTopic("t"),
          new Request.Locate(PARTITION, Request.Position.LATEST, 0, Isolation.READ_COMMITTED),
          new Request.Fetch(PARTITION, 7, 4, 1 << 20, Isolation.READ_COMMITTED),
          new Request.Await(PARTITION, 7, Isolation.READ_UNCOMMITTED),
          new Request.InitTransactions("x", 60_000),
          new Request.Produce(PARTITION, "x", ByteBuffer.wrap(new byte[] {1, 2, 3})),
          new Request.CommitInTransaction(
              "x", PRODUCER, OffsetCommit.plain("g", Map.of(IN_GROUP, CommittedOffset.of(9)))),
          new Request.EndTransaction("x", PRODUCER, true));

  private static final List<Reply> REPLIES =
      List.of(
          new Reply.Welcome(1, "cluster", new NodeId(2), 1 << 24),
          new Reply.Topics(
              12,
              true,
              List.of(new Reply.Node(new NodeId(2), "host", 9094)),
              List.of(new Reply.Topic(TOPIC, "t", 1 << 20, List.of(2, -1))),
              List.of(TOPIC)),
          new Reply.ProducerId(77),
          new Reply.Appended(5, 1, true),
          new Reply.AppendRefused(Reply.Refusal.NOT_WRITER, "no"),
          new Reply.AppendUnknown("who knows"),
          new Reply.Located(8, 4),
          new Reply.Batches(9, 8, ByteBuffer.wrap(new byte[] {4, 5})),
          new Reply.AtEnd(9),
          new Reply.NotRead(Reply.ReadError.OUT_OF_RANGE, 1, 2, 3, "out"),
          new Reply.Woken(),
          new Reply.Pong(),
          new Reply.CommitDone(new CommitResult(Map.of(IN_GROUP, GroupError.UNKNOWN_PARTITION))),
          new Reply.Committed(new TreeMap<>(Map.of(IN_GROUP, CommittedOffset.of(9)))),
          new Reply.Member(
              new Membership("m", 3, 5_000, new java.util.TreeSet<>(Set.of(IN_GROUP)))),
          new Reply.Member(new Membership("m", 3, 5_000, null)),
          new Reply.GroupRefused(GroupError.FENCED_EPOCH, "out"),
          new Reply.Failed(true, "why"),
          new Reply.Mechanisms(List.of("SCRAM-SHA-512", "OAUTHBEARER")),
          new Reply.Challenge("r=xy"),
          new Reply.Authenticated("v=z", 60_000),
          new Reply.Denied(Reply.Denial.ACCESS, "no"),
          new Reply.Batches(
              9, 8, List.of(new AbortedTransaction(1, 2, 3)), ByteBuffer.wrap(new byte[] {4, 5})),
          new Reply.NextProducer(PRODUCER),
          new Reply.TransactionRefused(TransactionError.INVALID_TXN_STATE, "no"));

  private static byte[] bytes(Frame frame) {
    byte[] all = new byte[frame.sizeBytes()];
    ByteBuffer into = ByteBuffer.wrap(all);
    into.put(frame.head().duplicate()).put(frame.payload().duplicate());
    return all;
  }

  private static ByteBuffer body(byte[] frame) {
    ByteBuffer whole = ByteBuffer.wrap(frame);
    assertThat(whole.getInt()).isEqualTo(frame.length - Wire.LENGTH_BYTES);
    return whole.slice();
  }

  @Test
  void readsBackWhatItWrites() {
    int correlation = 1_000;
    for (Request request : REQUESTS) {
      assertThat(RequestCodec.decode(body(bytes(RequestCodec.encode(++correlation, request)))))
          .isEqualTo(new RequestCodec.Received(correlation, request));
    }
    for (Reply reply : REPLIES) {
      assertThat(ReplyCodec.decode(body(bytes(ReplyCodec.encode(++correlation, reply)))))
          .isEqualTo(new ReplyCodec.Received(correlation, reply));
    }
  }

  @Test
  void keepsTheBytesOfALogin() {
    assertThat(
            List.of(
                RequestCodec.encode(7, new Request.Authenticate("M", "a")),
                RequestCodec.encode(7, new Request.CheckTopic("t")),
                ReplyCodec.encode(7, new Reply.Mechanisms(List.of("M"))),
                ReplyCodec.encode(7, new Reply.Challenge("b")),
                ReplyCodec.encode(7, new Reply.Authenticated("c", 9)),
                ReplyCodec.encode(7, new Reply.Denied(Reply.Denial.ACCESS, "d"))))
        .map(frame -> HexFormat.of().formatHex(bytes(frame)))
        .containsExactly(
            "0000000b0a0000000700014d000161",
            "000000080b00000007000174",
            "0000000ca0000000070000000100014d",
            "00000008a100000007000162",
            "00000010a2000000070001630000000000000009",
            "00000009a30000000702000164");
  }

  @Test
  void carriesALogAppendTimeInAReplyTypeOfItsOwn() {
    Reply stamped = new Reply.Appended(5, 1, false, 0x63);
    byte[] frame = bytes(ReplyCodec.encode(7, stamped));
    assertThat(HexFormat.of().formatHex(frame))
        .isEqualTo(
            "0000001e"
                + "8d"
                + "00000007"
                + "0000000000000005"
                + "0000000000000001"
                + "00"
                + "0000000000000063");
    assertThat(ReplyCodec.decode(body(frame)).reply()).isEqualTo(stamped);
  }

  @Test
  void hasTheBytesOfVersionFive() {
    HexFormat hex = HexFormat.of();
    String partition = "0102030405060708090a0b0c0d0e0f1000000003";
    String producer = "0000000000000009" + "0002";
    assertThat(REQUESTS.stream().filter(Request::needsTransactions))
        .map(request -> hex.formatHex(bytes(RequestCodec.encode(5, request))))
        .containsExactly(
            "000000230c00000005" + partition + "01" + "0000000000000000" + "01",
            "0000002a0d00000005" + partition + "0000000000000007" + "00000004" + "00100000" + "01",
            "000000220e00000005" + partition + "0000000000000007" + "00",
            "0000000c3000000005" + "000178" + "0000ea60",
            "0000001f3100000005" + partition + "000178" + "010203",
            "0000002f3200000005"
                + "000178"
                + producer
                + "000167"
                + "00"
                + "00000001"
                + "00017400000003"
                + "0000000000000009ffffffff0000",
            "000000133300000005" + "000178" + producer + "01");
    assertThat(REPLIES.subList(REPLIES.size() - 3, REPLIES.size()))
        .map(reply -> hex.formatHex(bytes(ReplyCodec.encode(5, reply))))
        .containsExactly(
            "000000338e00000005"
                + "00000000000000090000000000000008"
                + "00000001"
                + "000000000000000100000000000000020000000000000003"
                + "0405",
            "0000000fb000000005" + producer,
            "0000001cb100000005" + "0011494e56414c49445f54584e5f5354415445" + "00026e6f");
  }

  @Test
  void refusesAnEmptyTransactionalIdAndANegativeEpoch() {
    ByteBuffer noId = body(bytes(RequestCodec.encode(1, new Request.InitTransactions("", 1))));
    assertThatThrownBy(() -> RequestCodec.decode(noId)).hasMessage("transactional id is empty");
    Request end = new Request.EndTransaction("x", new ProducerIdentity(1, (short) -1), true);
    assertThatThrownBy(() -> RequestCodec.decode(body(bytes(RequestCodec.encode(1, end)))))
        .hasMessage("producer epoch is 65535, the limit is 32767");
  }

  /// Version 2 as it is on the wire: a change here is another version.
  @Test
  void hasTheBytesOfVersionTwo() {
    HexFormat hex = HexFormat.of();
    String partition = "0102030405060708090a0b0c0d0e0f1000000003";
    assertThat(hex.formatHex(bytes(RequestCodec.encode(5, REQUESTS.get(0)))))
        .isEqualTo("00000011" + "01" + "00000005" + "464c4f45" + "0001" + "0001" + "00026d65");
    assertThat(hex.formatHex(bytes(RequestCodec.encode(5, REQUESTS.get(3)))))
        .isEqualTo("0000001c" + "04" + "00000005" + partition + "010203");
    assertThat(hex.formatHex(bytes(RequestCodec.encode(5, REQUESTS.get(4)))))
        .isEqualTo("00000022" + "05" + "00000005" + partition + "02" + "0000000000000063");
    assertThat(hex.formatHex(bytes(RequestCodec.encode(5, REQUESTS.get(5)))))
        .isEqualTo(
            "00000029"
                + "06"
                + "00000005"
                + partition
                + "0000000000000007"
                + "00000004"
                + "00100000");
    assertThat(hex.formatHex(bytes(ReplyCodec.encode(5, REPLIES.get(7)))))
        .isEqualTo(
            "00000017" + "88" + "00000005" + "0000000000000009" + "0000000000000008" + "0405");
    assertThat(hex.formatHex(bytes(ReplyCodec.encode(5, REPLIES.get(4)))))
        .isEqualTo("0000000a" + "85" + "00000005" + "02" + "00026e6f");
  }

  @Test
  void refusesEveryPrefixAndEverySurplus() {
    for (Request request : REQUESTS) {
      byte[] frame = bytes(RequestCodec.encode(1, request));
      boolean hasPayload = request instanceof Request.Produce;
      int end = hasPayload ? frame.length - 3 : frame.length;
      for (int length = Wire.LENGTH_BYTES; length < end; length++) {
        ByteBuffer cut = ByteBuffer.wrap(frame, 4, length - 4).slice();
        assertThatThrownBy(() -> RequestCodec.decode(cut)).isInstanceOf(WireException.class);
      }
      if (!hasPayload) {
        ByteBuffer more =
            ByteBuffer.allocate(frame.length - 3).put(frame, 4, frame.length - 4).put((byte) 0);
        assertThatThrownBy(() -> RequestCodec.decode(more.flip()))
            .isInstanceOf(WireException.class);
      }
    }
    for (Reply reply : REPLIES) {
      byte[] frame = bytes(ReplyCodec.encode(1, reply));
      int end = reply instanceof Reply.Batches ? frame.length - 2 : frame.length;
      for (int length = Wire.LENGTH_BYTES; length < end; length++) {
        ByteBuffer cut = ByteBuffer.wrap(frame, 4, length - 4).slice();
        assertThatThrownBy(() -> ReplyCodec.decode(cut)).isInstanceOf(WireException.class);
      }
    }
  }

  @Test
  void cutsAStreamIntoFramesAtEveryBoundaryAndTellsAnEndFromACut() throws Exception {
    byte[] one = bytes(RequestCodec.encode(1, REQUESTS.get(3)));
    byte[] two = new byte[2 * one.length];
    System.arraycopy(one, 0, two, 0, one.length);
    System.arraycopy(one, 0, two, one.length, one.length);
    for (int length = 0; length <= two.length; length++) {
      var channel = Channels.newChannel(new ByteArrayInputStream(two, 0, length));
      FrameReader reader = new FrameReader(channel::read, 1_000, bytes -> {});
      for (int whole = 0; whole < length / one.length; whole++) {
        assertThat(reader.next()).isEqualTo(body(one));
      }
      if (length % one.length == 0) {
        assertThat(reader.next()).isNull();
      } else {
        assertThatThrownBy(reader::next).isInstanceOf(EOFException.class);
      }
    }
  }

  @Test
  void refusesALengthThatCannotBeBeforeItTakesMemory() {
    for (int bad : new int[] {0, 4, 1_001, -1, Integer.MAX_VALUE}) {
      byte[] frame = ByteBuffer.allocate(4).putInt(bad).array();
      var channel = Channels.newChannel(new ByteArrayInputStream(frame));
      FrameReader reader =
          new FrameReader(
              channel::read,
              1_000,
              bytes -> {
                throw new AssertionError("memory was taken for " + bytes);
              });
      assertThatThrownBy(reader::next).isInstanceOf(WireException.class);
    }
  }
}
