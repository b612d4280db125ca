package io.floe.api.admin.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AdminConfigsTest {
  /// Releases have offered these names, so none may go either.
  @Test
  void noOperationOrReportIsAdded() throws IllegalAccessException {
    List<Object> names = new ArrayList<>();
    for (Field field : AdminConfigs.class.getDeclaredFields()) {
      if (field.getType() == String.class && field.trySetAccessible()) {
        names.add(field.get(null));
      }
    }

    assertThat(names)
        .as("a new admin operation is a route and a command; see CONTRIBUTING.md")
        .containsExactlyInAnyOrder(
            // Reports.
            "floe:",
            "floe:doctor",
            "floe:rebalance",
            "floe:backup",
            "floe:segments:",
            "floe:chain:",
            "floe:compaction:",
            "floe:assignment:",
            "+",
            "floe.verify.report",
            // Operations.
            "start",
            "floe.draining.nodes",
            "floe.verify",
            "floe.moves",
            "floe.force.seal",
            "floe.give.up",
            "floe.unassign",
            "floe.finalize.upgrade",
            // Configs of a topic.
            "floe.replication.factor",
            "floe.replicas.wished",
            "floe.damaged.segments");
  }
}
