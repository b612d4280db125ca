package io.floe.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.KeyHash;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyHashTest {
  /// From `vectors_sip128` of the reference implementation, by the length of the message 00 01 02….
  private static final Map<Integer, String> VECTORS =
      Map.of(
          0, "a3817f04ba25a8e66df67214c7550293",
          1, "da87c1d86b99af44347659119b22fc45",
          7, "a1f1ebbed8dbc153c0b84aa61ff08239",
          8, "3b62a9ba6258f5610f83e264f31497b4",
          15, "5493e99933b0a8117e08ec0f97cfc3d9",
          16, "6ee2a4ca67b054bbfd3315bf85230577",
          63, "5150d1772f50834a503e069a973fbd7c");

  @Test
  void matchesThePublishedVectors() {
    ByteBuffer bytes = ByteBuffer.allocate(70);
    for (int i = 0; i < bytes.capacity(); i++) {
      bytes.put(i, (byte) (i - 3));
    }
    KeyHash hash = new KeyHash(0x0706050403020100L, 0x0f0e0d0c0b0a0908L);
    VECTORS.forEach(
        (length, expected) -> {
          hash.hash(bytes, 3, length);
          assertThat(hex(hash.low()) + hex(hash.high())).as("%d bytes", length).isEqualTo(expected);
        });
  }

  @Test
  void eachPassHasItsOwnKey() {
    KeyHash first = KeyHash.random();
    KeyHash second = KeyHash.random();
    first.hash(ByteBuffer.allocate(4), 0, 4);
    second.hash(ByteBuffer.allocate(4), 0, 4);
    assertThat(first.low()).isNotEqualTo(second.low());
  }

  private static String hex(long littleEndian) {
    return HexFormat.of().toHexDigits(Long.reverseBytes(littleEndian));
  }
}
