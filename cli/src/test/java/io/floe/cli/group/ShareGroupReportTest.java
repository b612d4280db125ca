package io.floe.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.output.CommandFailure;
import io.floe.http.v1.groups.GroupJson;
import io.floe.http.v1.groups.QueueJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ShareGroupReportTest {
  private static final GroupJson.Group GROUP =
      new GroupJson.Group(
          "workers", "share", "Stable", 1, null, 5L, 2.0, List.of(), List.of(), List.of());

  private static QueueJson without(String state) {
    return new QueueJson(state, null, null, null, null, null, false, null, List.of());
  }

  @Test
  void printsCountsProblemsBlockersAndConfigs() {
    List<QueueJson.Blocker> blockers =
        List.of(
            new QueueJson.Blocker(4, "a\u001b[2J\n\"", "text", false, "delayed", 3, null, 7.5, 2),
            new QueueJson.Blocker(5, "/wA=", "base64", true, "acquired", 1, "m", 29.0, 1),
            new QueueJson.Blocker(6, null, null, false, "archiving", 5, null, null, 1));
    QueueJson queue = new QueueJson("active", 0, 1, 1, 4, 1, true, "no dlq.jobs", blockers);
    ShareGroupReport report =
        new ShareGroupReport(
            GROUP,
            List.of(
                new GroupJson.Offset("jobs", 0, 4L, 0L, 12L, 7L, 2.0, null, queue),
                new GroupJson.Offset("jobs", 1, null, 0L, 3L, 0L, 0.0, null, without("idle")),
                new GroupJson.Offset(
                    "jobs", 2, 1L, null, null, null, null, null, without("unknown"))),
            Map.of("floe.share.order", "key"));

    assertThat(String.join("\n", report.lines()) + "\n")
        .isEqualTo(
            """
            topic  partition  start  end  lag    age  available  acquired  delayed  blocked  archiving
             jobs          0      4   12    7  2.0 s          0         1        1        4          1
             jobs          1      -    3    0  0.0 s          -         -        -        -          -
             jobs          2      1    ?    ?      ?          ?         ?        ?        ?          ?

            problems:
              jobs-0: no dlq.jobs
              jobs-0: the window is full, so later records wait until one is finished

            records that block their key:
            partition  offset      state  deliveries  member  remaining  blocks               key
               jobs-0       4    delayed           3       -      7.5 s       2  "a\\u001b[2J\\n\\""
               jobs-0       5   acquired           1       m       29 s       1         0xff00...
               jobs-0       6  archiving           5       -          -       1                 -

            configs:
              floe.share.order=key
            """);
  }

  @Test
  void alterConvertsDurationsAndRefusesContradictions() {
    assertThat(
            GroupAlterCommand.updates(
                Map.of("a.ms", "1m30s", "b.ms", "5", "c", "1s"), List.of("d")))
        .containsOnlyKeys("a.ms", "b.ms", "c", "d")
        .containsAllEntriesOf(Map.of("a.ms", "90000", "b.ms", "5", "c", "1s"))
        .containsEntry("d", null);
    assertThatThrownBy(() -> GroupAlterCommand.updates(Map.of("a", "1"), List.of("a")))
        .isInstanceOf(CommandFailure.class)
        .hasMessage("a is both set and deleted");
    assertThatThrownBy(() -> GroupAlterCommand.updates(Map.of("a.ms", "soon"), List.of()))
        .hasMessageContaining("expected milliseconds");
    assertThatThrownBy(() -> GroupAlterCommand.updates(Map.of(), List.of()))
        .hasMessageStartingWith("say what to change");
  }
}
