package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyBuffersTest {
  @Test
  void whatWasGivenBackIsUsedAgainWithTheNewLimit() {
    // Other tests may have left some of this size.
    List<ByteBuffer> taken = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      taken.add(CopyBuffers.take(700_000));
    }
    ByteBuffer last = taken.getLast();
    assertThat(last.isDirect()).isTrue();
    last.put(new byte[100]);
    CopyBuffers.give(last);
    ByteBuffer again = CopyBuffers.take(600_000);
    assertThat(again).isSameAs(last);
    assertThat(again.position()).isZero();
    assertThat(again.remaining()).isEqualTo(600_000);
    for (int i = 0; i < 8; i++) {
      CopyBuffers.give(taken.get(i));
    }
  }

  @Test
  void smallAndHugeOnesAreLeftToTheCollector() {
    for (int sizeBytes : new int[] {0, 1, 65_536, 5 << 20}) {
      ByteBuffer first = CopyBuffers.take(sizeBytes);
      assertThat(first.remaining()).isEqualTo(sizeBytes);
      assertThat(first.isDirect()).isEqualTo(sizeBytes > 65_536);
      CopyBuffers.give(first);
      assertThat(CopyBuffers.take(sizeBytes)).isNotSameAs(first);
    }
  }
}
