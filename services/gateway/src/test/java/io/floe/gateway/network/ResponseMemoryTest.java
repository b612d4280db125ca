package io.floe.gateway.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResponseMemoryTest {
  private static final long MIB = 1 << 20;

  private final List<String> granted = new ArrayList<>();

  private Runnable grant(String name) {
    return () -> granted.add(name);
  }

  @Test
  void grantsInOrderAndAtOnceOnlyWhenNobodyWaits() {
    ResponseMemory memory = new ResponseMemory(100 * MIB);
    memory.reserve(100 * MIB, grant("a"));
    memory.reserve(1_000 * MIB, grant("b"));
    memory.reserve(1 * MIB, grant("c"));
    assertThat(granted).containsExactly("a");
    assertThat(memory.isShort()).isTrue();
    memory.release(60 * MIB);
    // b is larger than what is left and is served all the same; c must wait for it.
    assertThat(granted).containsExactly("a", "b");
    memory.release(1_000 * MIB);
    assertThat(granted).containsExactly("a", "b", "c");
    memory.release(41 * MIB);
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void whoNeedsNothingWaitsForNobody() {
    ResponseMemory memory = new ResponseMemory(100 * MIB);
    memory.reserve(100 * MIB, grant("a"));
    memory.reserve(1 * MIB, grant("b"));
    memory.reserve(0, grant("c"));
    assertThat(granted).containsExactly("a", "c");
  }

  @Test
  void forgetsWhoGivesUp() {
    ResponseMemory memory = new ResponseMemory(100 * MIB);
    memory.reserve(100 * MIB, grant("a"));
    Runnable b = grant("b");
    memory.reserve(5 * MIB, b);
    assertThat(memory.cancel(b)).isTrue();
    assertThat(memory.cancel(b)).isFalse();
    memory.release(100 * MIB);
    assertThat(granted).containsExactly("a");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void smallAnswersPassThoseThatWaitUntilAQuarterIsUsedOnTop() {
    ResponseMemory memory = new ResponseMemory(MIB);
    memory.reserve(MIB, grant("slow"));
    memory.reserve(MIB, grant("large"));
    for (int i = 0; i < 5; i++) {
      memory.reserve(64 << 10, grant("small"));
    }
    assertThat(granted).containsExactly("slow", "small", "small", "small", "small");
    memory.release(MIB);
    assertThat(granted).hasSize(6).endsWith("large");
  }
}
