package io.floe.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.v1.admin.MovingPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReassignmentsCommandTest {
  @Test
  void showsTheNodesThatEachPartitionGainsAndLoses() {
    List<MovingPartition> moving =
        List.of(
            new MovingPartition("orders", 0, List.of(3, 4), List.of(1)),
            new MovingPartition("orders", 12, List.of(2), List.of()));

    assertThat(ReassignmentsCommand.text(moving))
        .containsExactly(
            " topic  partition  adding  removing",
            "orders          0     3,4         1",
            "orders         12       2         -");
  }
}
