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
import io.floe.api.log.KeyReadException;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.ShareError;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.keys.VersionConflict;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.AcquiredRange;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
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

  private static final List<Request> SHARE_REQUESTS =
      List.of(
          new Request.ShareHeartbeat(GroupHeartbeat.leave("g", "m")),
          new Request.ShareOpen("g", "m"),
          new Request.ShareFetch(2, PARTITION, 100, 1 << 20),
          new Request.ShareAwait(2, PARTITION),
          new Request.ShareAcknowledge(
              2,
              PARTITION,
              List.of(
                  new Acknowledgement(1, 2, Acknowledgement.Type.ACCEPT),
                  new Acknowledgement(3, 3, Acknowledgement.Type.RELEASE),
                  new Acknowledgement(4, 4, Acknowledgement.Type.REJECT),
                  new Acknowledgement(5, 5, Acknowledgement.Type.RENEW))),
          new Request.ShareAcknowledge(
              2, PARTITION, List.of(new Acknowledgement(6, 6, Acknowledgement.Type.RETURN))),
          new Request.ShareClose(2));

  private static final List<Reply> SHARE_REPLIES =
      List.of(
          new Reply.ShareOpened(2),
          acquired(7, 8),
          new Reply.Acknowledged(30_000),
          new Reply.ShareRefused(ShareError.NOT_LEADER, "no"));

  private static final List<Request> KEY_REQUESTS =
      List.of(
          new Request.DescribeKeys(PARTITION),
          new Request.ReadKey(PARTITION, KeyQuery.history(new byte[] {'a', 'b', 'c'}, 1, 2, 3)));

  private static final List<Reply> KEY_REPLIES =
      List.of(
          new Reply.Conflict(new VersionConflict(1, 2, 3)),
          new Reply.KeysDescribed(new KeyLayout(true, true, false, true, 4)),
          new Reply.KeyRead(new KeyPage(7, true, ByteBuffer.wrap(new byte[] {4, 5}))),
          new Reply.KeyNotRead(KeyReadException.Kind.DAMAGED, "no"));

  private static Reply acquired(long firstOffset, long lastOffset) {
    return new Reply.Acquired(
        30_000,
        new AcquiredRecords(
            List.of(new AcquiredRange(firstOffset, lastOffset, 3)),
            ByteBuffer.wrap(new byte[] {4, 5})));
  }

  private static List<Request> allRequests() {
    return Stream.of(REQUESTS, SHARE_REQUESTS, KEY_REQUESTS).flatMap(List::stream).toList();
  }

  private static List<Reply> allReplies() {
    return Stream.of(REPLIES, SHARE_REPLIES, KEY_REPLIES).flatMap(List::stream).toList();
  }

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
    for (Request request : allRequests()) {
      assertThat(RequestCodec.decode(body(bytes(RequestCodec.encode(++correlation, request)))))
          .isEqualTo(new RequestCodec.Received(correlation, request));
    }
    for (Reply reply : allReplies()) {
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
  void hasTheBytesOfVersionEight() {
    HexFormat hex = HexFormat.of();
    String partition = "0102030405060708090a0b0c0d0e0f1000000003";
    assertThat(KEY_REQUESTS)
        .allMatch(Request::needsKeys)
        .map(request -> hex.formatHex(bytes(RequestCodec.encode(8, request))))
        .containsExactly(
            "000000195000000008" + partition,
            "0000003e5100000008"
                + partition
                + "ba7816bf8f01cfea414140de5dae2223"
                + "01"
                + "0000000000000001"
                + "0000000000000002"
                + "00000003");
    assertThat(KEY_REPLIES)
        .map(reply -> hex.formatHex(bytes(ReplyCodec.encode(8, reply))))
        .containsExactly(
            "00000019d000000008" + "00000001" + "0000000000000002" + "0000000000000003",
            "0000000dd100000008" + "01010001" + "00000004",
            "00000010d200000008" + "0000000000000007" + "01" + "0405",
            "0000000ad300000008" + "03" + "00026e6f");
  }

  @Test
  void hasTheBytesOfVersionSix() {
    HexFormat hex = HexFormat.of();
    String place = "00000002" + "0102030405060708090a0b0c0d0e0f1000000003";
    assertThat(SHARE_REQUESTS)
        .allMatch(Request::needsShareGroups)
        .map(request -> hex.formatHex(bytes(RequestCodec.encode(6, request))))
        .containsExactly(
            "000000184000000006" + "00016700016d" + "ffffffff" + "0000" + "ffffffff" + "000000",
            "0000000b4100000006" + "00016700016d",
            "000000254200000006" + place + "00000064" + "00100000",
            "0000001d4300000006" + place,
            "000000654400000006"
                + place
                + "00000004"
                + "0000000000000001000000000000000200"
                + "0000000000000003000000000000000301"
                + "0000000000000004000000000000000402"
                + "0000000000000005000000000000000503",
            "000000324400000006" + place + "00000001" + "0000000000000006000000000000000604",
            "000000094500000006" + "00000002");
    assertThat(SHARE_REPLIES)
        .map(reply -> hex.formatHex(bytes(ReplyCodec.encode(6, reply))))
        .containsExactly(
            "00000009c000000006" + "00000002",
            "00000023c100000006"
                + "00007530"
                + "00000001"
                + "0000000000000007000000000000000800000003"
                + "0405",
            "00000009c200000006" + "00007530",
            "00000015c300000006" + "000a4e4f545f4c4541444552" + "00026e6f");
  }

  @Test
  void refusesShareFramesBeyondTheirLimits() {
    int tooMany = Wire.SHARE_RECORDS_MAX + 1;
    Acknowledgement accept = new Acknowledgement(1, 1, Acknowledgement.Type.ACCEPT);
    for (Request request :
        List.of(
            new Request.ShareFetch(1, PARTITION, 0, 1),
            new Request.ShareFetch(1, PARTITION, tooMany, 1),
            new Request.ShareAcknowledge(1, PARTITION, List.of()),
            new Request.ShareAcknowledge(1, PARTITION, Collections.nCopies(tooMany, accept)))) {
      assertThatThrownBy(() -> RequestCodec.decode(body(bytes(RequestCodec.encode(1, request)))))
          .hasMessageEndingWith("must be from 1 to 10000");
    }
    for (Reply reply : List.of(acquired(2, 1), acquired(1, tooMany), acquired(0, Long.MAX_VALUE))) {
      assertThatThrownBy(() -> ReplyCodec.decode(body(bytes(ReplyCodec.encode(1, reply)))))
          .hasMessageStartingWith("no fetch acquires");
    }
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
    for (Request request : allRequests()) {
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
    for (Reply reply : allReplies()) {
      byte[] frame = bytes(ReplyCodec.encode(1, reply));
      int end =
          reply instanceof Reply.Batches
                  || reply instanceof Reply.Acquired
                  || reply instanceof Reply.KeyRead
              ? frame.length - 2
              : frame.length;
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
