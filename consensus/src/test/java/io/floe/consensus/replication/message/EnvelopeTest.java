package io.floe.consensus.replication.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.replication.message.ReplicationMessage.Acks;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.AskStatus;
import io.floe.consensus.replication.message.ReplicationMessage.DurableEnd;
import io.floe.consensus.replication.message.ReplicationMessage.HighWatermark;
import io.floe.consensus.replication.message.ReplicationMessage.HighWatermarks;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EnvelopeTest {
  private static final long SEED = 20_261_228;
  private static final Append APPEND = new Append(new SegmentId(4), 5, 6, 7, 8, 9, 10);
  private static final AskStatus ASK = new AskStatus(new SegmentId(1), 2);
  private static final String ASK_HEX = "0106" + "0100000000000000" + "02000000";

  private static final String GOLDEN =
      "0118"
          + ("39000000" + "0101" + "0400000000000000" + "05000000" + "0600000000000000")
          + ("0700000000000000" + "0800000000000000" + "0900000000000000" + "0a00000000000000")
          + "aabbcc"
          + ("24000000" + "0102" + "0200")
          + ("0100000000000000" + "0b00000000000000" + "0200000000000000" + "0c00000000000000")
          + ("0e000000" + ASK_HEX);

  private final EnvelopeBuilder builder = new EnvelopeBuilder(256 << 10);

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }

  private static String hex(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static Acks acks(long store, long life, int... segments) {
    return new Acks(
        new StoreIncarnation(store),
        life,
        IntStream.of(segments).mapToObj(id -> new DurableEnd(new SegmentId(id), id + 10)).toList());
  }

  private static HighWatermarks marks(int... segments) {
    return new HighWatermarks(
        IntStream.of(segments)
            .mapToObj(id -> new HighWatermark(new SegmentId(id), id + 10))
            .toList());
  }

  private boolean add(boolean mayUseEnvelope, ReplicationMessage message, ByteBuffer... bytes) {
    return builder.tryAdd(message, bytes, mayUseEnvelope);
  }

  private List<ReplicationMessage> messages() {
    return Envelope.decode(builder.bytes()).stream().map(Envelope.Part::message).toList();
  }

  @Test
  void writesTheGoldenBytes() {
    ByteBuffer first = bytes("00aa").position(1);
    add(true, APPEND, first, bytes("bbcc"));
    add(true, marks(1));
    add(true, marks(2));
    add(true, ASK);

    assertThat(hex(builder.bytes())).isEqualTo(GOLDEN);
    assertThat(first.position()).isEqualTo(1);
  }

  @Test
  void readsTheGoldenBytes() {
    List<Envelope.Part> parts = Envelope.decode(bytes("ff" + GOLDEN).position(1));

    assertThat(parts).extracting(Envelope.Part::message).containsExactly(APPEND, marks(1, 2), ASK);
    assertThat(parts).extracting(part -> hex(part.bytes())).containsExactly("aabbcc", "", "");
  }

  @Test
  void aSingleMessageNeedsNoEnvelope() {
    add(true, acks(1, 1, 1));
    builder.clear();
    add(true, ASK);

    assertThat(hex(builder.bytes())).isEqualTo(ASK_HEX);
  }

  @Test
  void withoutEnvelopesOnlyOneListGrows() {
    assertThat(add(false, acks(1, 1, 1))).isTrue();
    assertThat(add(false, acks(1, 1, 2, 3))).isTrue();
    assertThat(add(false, acks(2, 1, 4))).as("another store").isFalse();
    assertThat(add(false, acks(1, 2, 4))).as("another incarnation").isFalse();
    assertThat(add(false, marks(4))).isFalse();
    assertThat(add(false, ASK)).isFalse();

    assertThat(ReplicationCodec.decode(builder.bytes())).isEqualTo(acks(1, 1, 1, 2, 3));
  }

  @Test
  void anAcknowledgementDoesNotOvertakeAnotherMessage() {
    add(true, acks(1, 1, 1));
    add(true, ASK);
    add(true, acks(1, 1, 2));
    add(true, acks(1, 1, 3));

    assertThat(messages()).containsExactly(acks(1, 1, 1), ASK, acks(1, 1, 2, 3));
  }

  @Test
  void aFullListIsFollowedByAnother() {
    int max = ReplicationCodec.SEGMENTS_MAX;
    IntStream.rangeClosed(1, max + 1).forEach(id -> add(true, marks(id)));

    assertThat(messages())
        .containsExactly(marks(IntStream.rangeClosed(1, max).toArray()), marks(max + 1));
  }

  @Test
  void refusesWhatExceedsItsLimitAndKeepsTheRest() {
    int appends = 0;
    while (appends < 1_000 && add(true, APPEND, ByteBuffer.allocate(10_000))) {
      appends++;
    }
    int merged = 0;
    while (merged < 1_000 && add(true, marks(1))) {
      merged++;
    }

    assertThat(builder.bytes().remaining()).isBetween((256 << 10) - 16, 256 << 10);
    assertThat(messages()).hasSize(appends + 1);
  }

  @Test
  void namesWhatIsWrongWithAMalformedEnvelope() {
    String good = "0118" + "0e000000" + ASK_HEX;
    refuses("0118", "message 1 of an envelope of 2 bytes, at byte 2: the length is missing");
    refuses(
        good + "0100", "message 2 of an envelope of 22 bytes, at byte 20: the length is missing");
    refuses(good + "0f000000" + ASK_HEX, "length 15 is not 1 to 14");
    refuses(good + "00000000" + ASK_HEX, "length 0 is not 1 to 14");
    refuses(good + "ffffffff" + ASK_HEX, "length -1 is not 1 to 14");
    refuses(good + "0f000000" + ASK_HEX + "00", "1 bytes too many");
    refuses(good + "02000000" + "0163", "unknown type 99");
    refuses(good + "14000000" + good, "an envelope where a single message must be");
    refuses(ASK_HEX, "not an envelope");
  }

  private static void refuses(String hex, String reason) {
    assertThatThrownBy(() -> Envelope.decode(bytes(hex)))
        .isInstanceOf(MalformedMessage.class)
        .hasMessageContaining(reason);
  }

  @Test
  void readsOrRefusesAnyDamagedEnvelope() {
    Random draws = new Random(SEED);
    int refused = 0;
    for (int round = 0; round < 3_000; round++) {
      ByteBuffer damaged = bytes(GOLDEN);
      damaged.put(draws.nextInt(damaged.limit()), (byte) draws.nextInt());
      try {
        assertThat(Envelope.decode(damaged)).isNotEmpty();
      } catch (MalformedMessage expected) {
        refused++;
      }
    }
    assertThat(refused).as("seed %s", SEED).isBetween(300, 2_700);
  }
}
