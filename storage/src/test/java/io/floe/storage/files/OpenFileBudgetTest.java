package io.floe.storage.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenFileBudgetTest {
  private static final OpenFileBudget DEFAULT = new OpenFileBudget(4096);

  @Test
  void keepsABudgetThatFits() {
    assertThat(DEFAULT.within(65_536, 170)).isEqualTo(DEFAULT);
    assertThat(DEFAULT.within(Long.MAX_VALUE, 170)).isEqualTo(DEFAULT);
    assertThat(new OpenFileBudget(200).within(1024, 170).writtenMax()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(ints = {512, 1024, 4096, 8192})
  void leavesAQuarterOfTheLimitForConnections(int limit) {
    long free = limit - 170 - DEFAULT.within(limit, 170).descriptors();
    assertThat(free).isBetween(limit / 4L, limit / 4L + 4);
  }

  @Test
  void keepsAFewFilesUnderAnyLimitAndNeverRaisesTheSetting() {
    assertThat(DEFAULT.within(100, 170).writtenMax()).isEqualTo(8);
    assertThat(new OpenFileBudget(2).within(100, 170).writtenMax()).isEqualTo(2);
  }
}
