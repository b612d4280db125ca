package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.multijvm.Commands.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `floe perf` counts what a real consumer finds.
@Tag("full")
final class PerfCommandMultiJvmTest {
  @RegisterExtension static final SharedNode NODE = new SharedNode();
  private static final String PRODUCE = "perf produce t --duration 1 --warm-up 0 --record-size 10 ";

  @TempDir static Path directory;

  @BeforeAll
  static void startNode() throws Exception {
    NODE.start(directory.resolve("node"));
  }

  private static Result floe(String line) throws InterruptedException {
    return Commands.floe("", (line + " --bootstrap " + NODE.bootstrap()).split(" +", -1));
  }

  private static JsonNode json(String line) throws Exception {
    return new ObjectMapper().readTree(floe(line + " --json").ok().out());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--idempotent --compression lz4 --request-partitions 2"})
  void everyAcknowledgedRecordIsInTheTopicOnce(String options) throws Exception {
    floe("topic create t --partitions 3").ok();
    Path histogram = directory.resolve("latency.hgrm");

    JsonNode produced =
        json(PRODUCE + "--rate 1000 --batch-records 5 --histogram " + histogram + " " + options);

    int records = produced.path("records").asInt();
    assertThat(records).isBetween(5, 1_020);
    assertThat(produced.path("errors")).isEmpty();
    assertThat(histogram).content().contains("Percentile", "Total count");
    assertThat(floe("consume t --until-end --print offset").ok().lines()).hasSize(records);
    assertThat(json("perf consume t --fetch-size 1").path("records").asInt()).isEqualTo(records);
  }

  @Test
  void saysWhyNothingWasAcknowledged() throws Exception {
    Result unknown = floe(PRODUCE);
    assertThat(unknown.exitCode()).isEqualTo(1);
    assertThat(unknown.err()).contains("topic").doesNotContain("\tat ");

    floe("topic create t --config max.message.bytes=1000").ok();
    Result refused = floe(PRODUCE);
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("the limit is 1000 bytes");
    assertThat(floe("perf consume t").ok().err()).contains("is empty");
  }
}
