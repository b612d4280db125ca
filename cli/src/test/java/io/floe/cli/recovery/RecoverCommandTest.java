package io.floe.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Cause;
import io.floe.model.metadata.RecoveryReport.Quarantined;
import io.floe.model.metadata.RecoveryReport.Range;
import io.floe.model.metadata.RecoveryReport.Risk;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class RecoverCommandTest {
  @ParameterizedTest
  @CsvSource({
    "--json, name the survivors",
    "-d x --accept-loss, --accept-loss needs --reason",
    "-d x --accept-loss --reason=, --reason has 0 characters",
    "-d x --save-plan p, --save-plan needs --reason",
    "-d x --inventory i --accept-loss --reason r, add --save-plan",
    "--inventory i --accept-loss --reason r, needs a --data-dir",
    "-d x --plan p --backup b, --plan contains all decisions",
    "-d x --save-inventory i --accept-loss, --save-inventory takes one",
    "-d x -d y --node-id 1, exactly one --data-dir"
  })
  void refusesOptionsThatDoNotFit(String arguments, String problem) {
    RecoverCommand command =
        CommandLine.populateCommand(new RecoverCommand(), arguments.split(" ", -1));

    assertThatThrownBy(command::run)
        .hasMessageContaining(problem)
        .extracting(failure -> ((CommandFailure) failure).exitCode())
        .isEqualTo(ExitCodes.USAGE);
  }

  @Test
  void printsEveryRangeAndQuarantinedReplica() {
    NodeId node = new NodeId(3);
    List<Range> ranges = List.of(new Range(Risk.MISSING, 5, 9), new Range(Risk.UNKNOWN, 20, 1_000));
    PartitionId id = new PartitionId(new TopicId(new UUID(1, 1)), 2);
    RecoveryReport report =
        new RecoveryReport(
            "old",
            "new",
            "fire\u001b[2J",
            "the backup",
            7,
            FeatureLevel.INITIAL,
            node,
            List.of(node),
            List.of(),
            List.of(new RecoveryReport.Partition("orders", id, 0, 16, 1_000, ranges)),
            List.of(new Quarantined(node, new SegmentId(8), Cause.UNREADABLE, null, -1, -1, -1)),
            List.of("Mind the gap."));

    Map<String, byte[]> files = new ReportWriter(report, true).files();

    assertThat(new String(files.get("report.txt"), StandardCharsets.UTF_8))
        .contains(
            "old, from now on new",
            "5-8 missing, from 20 unknown",
            "unreadable",
            "warning: Mind the gap.")
        .doesNotContain("\u001b");
    assertThat(new String(files.get("report.json"), StandardCharsets.UTF_8))
        .contains("{\"risk\":\"missing\",\"fromOffset\":5,\"toOffset\":9}")
        .contains(
            "{\"node\":3,\"segment\":8,\"cause\":\"unreadable\",\"topic\":null,\"partition\":null,");
  }
}
