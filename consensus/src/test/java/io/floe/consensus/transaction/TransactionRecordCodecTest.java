package io.floe.consensus.transaction;

import static io.floe.consensus.transaction.CoordinatorRig.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionState;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

class TransactionRecordCodecTest {
  private static final TransactionEntry ENTRY =
      new TransactionEntry(
          "té",
          new ProducerIdentity(0x11, (short) 0),
          new ProducerIdentity(0x10, (short) 0x7ffe),
          0x10,
          TransactionState.PREPARE_ABORT,
          0x21,
          0x22,
          0x23,
          0x24,
          true,
          new ProducerIdentity(0x10, (short) 0x7fff),
          0x25,
          TreePSet.of(partition(1, 0), partition(1, 3), partition(2, 4)));

  private static final String ENTRY_BYTES =
      """
      01 01 0003 74c3a9
      0000000000000011 0000  0000000000000010 7ffe  0000000000000010
      03 00000021 00000022 0000000000000023 0000000000000024 01
      0000000000000010 7fff  0000000000000025 00000002
      00000000000000000000000000000001 00000002 00000000 00000003
      00000000000000000000000000000002 00000001 00000004
      """;

  @Test
  void recordsHaveTheseBytes() {
    assertBytes(ENTRY, ENTRY_BYTES);
    assertBytes(
        TransactionEntry.created(
            new TransactionRequest.Init("t", 0x22, null),
            new ProducerIdentity(0x11, (short) 0),
            0x24),
        """
        01 01 0001 74
        0000000000000011 0000  ffffffffffffffff ffff  ffffffffffffffff
        00 00000000 00000022 ffffffffffffffff 0000000000000024 00
        ffffffffffffffff ffff  0000000000000000 00000000
        """);
    assertBytes(new TransactionRecord.Expired("t"), "01 02 0001 74");
    assertBytes(new TransactionRecord.NextProducer(0x4001), "01 03 0000000000004001");
  }

  @Test
  void laterVersionAndUnknownKindAreRefused() {
    assertThatThrownBy(() -> decode(bytes("02 03 0000000000004001")))
        .hasMessageContaining("has format version 2");
    assertThatThrownBy(() -> decode(bytes("01 04")))
        .hasMessageContaining("unknown type 4 of TransactionRecord");
    assertThatThrownBy(() -> decode(bytes(ENTRY_BYTES.replace("03 00000021", "06 00000021"))))
        .hasMessageContaining("unknown code 6 of TransactionState");
  }

  @Test
  void truncatedRecordIsRefused() {
    byte[] whole = bytes(ENTRY_BYTES);
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> decode(part)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  private static void assertBytes(TransactionRecord record, String hex) {
    assertThat(TransactionRecordCodec.encode(record)).isEqualTo(bytes(hex));
    assertThat(decode(bytes(hex))).isEqualTo(record);
  }

  private static TransactionRecord decode(byte[] bytes) {
    return TransactionRecordCodec.decode(ByteBuffer.wrap(bytes));
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
  }
}
