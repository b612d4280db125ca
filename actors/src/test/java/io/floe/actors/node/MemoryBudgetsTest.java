package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MemoryBudgetsTest {
  private static final long MIB = 1 << 20;

  private final List<String> warnings = new ArrayList<>();

  private MemoryBudgets jvm(long limitMib) {
    return new MemoryBudgets(limitMib * MIB, limitMib * MIB, warnings::add);
  }

  private static Config given(String text) {
    return NodeConfig.of(ConfigFactory.parseString(text));
  }

  /// The tail cache and the unsynced bytes.
  private static List<Long> storeMib(Config config) {
    return Stream.of("floe.store.tail-cache-bytes", "floe.store.inflight-bytes-max")
        .map(key -> config.getBytes(key) / MIB)
        .toList();
  }

  @Test
  void leavesBudgetsThatFit() {
    Config config = given("floe.store.tail-cache-bytes = 512MiB");

    assertThat(jvm(1024).fitDirect(config, false)).isSameAs(config);
    assertThat(warnings).isEmpty();
  }

  @Test
  void lowersTheDefaultsOnceAndNamesTheFlagThatKeepsThem() {
    Config fitted = jvm(128).fitDirect(given(""), false);

    assertThat(storeMib(fitted)).containsExactly(34L, 17L);
    assertThat(fitted.getBytes("floe.store.write-back-bytes")).isEqualTo(34 * MIB);
    assertThat(jvm(128).fitDirect(fitted, false)).isSameAs(fitted);
    assertThat(storeMib(jvm(544).fitDirect(given(""), false))).containsExactly(128L, 64L);
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("floe.store.tail-cache-bytes to 34 MiB", "-XX:MaxDirectMemorySize=544m");
  }

  @Test
  void keepsAGivenBudgetWhileTheDefaultsCanMakeRoom() {
    Config fitted = jvm(256).fitDirect(given("floe.store.tail-cache-bytes = 64MiB"), false);

    assertThat(storeMib(fitted)).containsExactly(64L, 22L);
  }

  @Test
  void countsTheBudgetsOfTheKafkaListenerOnlyIfThereIsOne() {
    Config config = given("floe.gateway { request-memory = 128MiB, response-memory = 256MiB }");

    assertThat(storeMib(jvm(560).fitDirect(config, false))).containsExactly(128L, 64L);
    assertThat(storeMib(jvm(560).fitDirect(config, true))).containsExactly(29L, 14L);
  }

  @Test
  void lowersAllBudgetsWhenTheGivenOnesLeaveNoRoom() {
    assertThat(storeMib(jvm(1024).fitDirect(given("floe.store.tail-cache-bytes = 1000MiB"), false)))
        .containsExactly(611L, 39L);
    Config unlimited = given("floe.store.inflight-bytes-max = " + Long.MAX_VALUE);
    assertThat(storeMib(jvm(1024).fitDirect(unlimited, false))).containsExactly(85L, 682L);
  }

  @Test
  void refusesATailCacheAsLargeAsTheLimit() {
    assertThatThrownBy(
            () -> jvm(1024).fitDirect(given("floe.store.tail-cache-bytes = 1GiB"), false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(
            "floe.store.tail-cache-bytes is 1024 MiB", "-XX:MaxDirectMemorySize=1664m");
  }

  @Test
  void refusesALimitThatNoNodeCanRunIn() {
    assertThatThrownBy(() -> jvm(24).fitDirect(given(""), false))
        .hasMessageContainingAll("limited to 24 MiB", "at least 32 MiB");
  }

  @Test
  void givesNativeRequestsAtMostAThirdOfTheHeap() {
    Config config = given("floe.native.request-memory = 128MiB");

    assertThat(jvm(384).fitHeap(config)).isSameAs(config);
    assertThat(jvm(128).fitHeap(config).getBytes("floe.native.request-memory")).isEqualTo(42 * MIB);
    assertThat(warnings).singleElement().asString().contains("floe.native.request-memory", "-Xmx");
  }
}
