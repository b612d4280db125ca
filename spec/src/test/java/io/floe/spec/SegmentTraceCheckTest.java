package io.floe.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class SegmentTraceCheckTest {
  private static final int HEAP_MEGABYTES = 1024;

  /// What is done to the valid trace, and the line that must be refused. Line numbers count from 1,
  /// as in an editor, the header first.
  static Stream<Arguments> doctored() {
    return Stream.of(
        arguments("ack without a second disk", without(9), "ADVANCE_HW"),
        arguments("HW too high", replacing(11, "\"end\": 10", "\"end\": 25"), "ADVANCE_HW"),
        arguments("read above HW", replacing(14, "\"end\": 10", "\"end\": 25"), "READ"),
        arguments("crash forgets a sync", replacing(15, "{\"41\": 10}", "{\"41\": 0}"), "CRASH"),
        arguments("append before OPEN is applied", replacing(17, "FENCE", "ACCEPT"), "ACCEPT"),
        arguments("fence hides a tail", replacing(18, "\"end\": 25", "\"end\": 10"), "FENCE"),
        arguments("fence of no attempt", without(16), "FENCE"),
        arguments("seal without Qa copies", without(20), "SEAL_AND_OPEN"),
        arguments(
            "copy that is not complete is final",
            replacing(21, "[\"2\", \"3\"]", "[\"1\", \"2\"]"),
            "SEAL_AND_OPEN"),
        arguments("duplicate", replacing(26, "\"sequence\": 25", "\"sequence\": 10"), "APPEND"),
        arguments("two writers", replacing(26, "\"node\": \"2\"", "\"node\": \"1\""), "APPEND"),
        arguments(
            "append after the proposal",
            replacing(
                36,
                "{\"action\": \"WIPE\", \"node\": \"3\"}",
                "{\"action\": \"APPEND\", \"node\": \"2\", \"segment\": \"42\","
                    + " \"producer\": \"77\", \"sequence\": 30, \"end\": 31}"),
            "APPEND"));
  }

  private static UnaryOperator<List<String>> without(int lineNumber) {
    return lines -> {
      lines.set(lineNumber - 1, "");
      return lines;
    };
  }

  private static UnaryOperator<List<String>> replacing(int lineNumber, String old, String changed) {
    return lines -> {
      String line = lines.get(lineNumber - 1);
      assertThat(line).contains(old);
      lines.set(lineNumber - 1, line.replace(old, changed));
      return lines;
    };
  }

  @Test
  void acceptsABehaviour() throws IOException {
    List<String> lines = validTrace();
    assertThat(SegmentTraceCheck.check(lines, HEAP_MEGABYTES))
        .isEqualTo(new RaftTraceCheck.Accepted(lines.size() - 1));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("doctored")
  @Tag("full")
  void refusesWhatIsNoBehaviourAndNamesTheLine(
      String name, UnaryOperator<List<String>> change, String refused) throws IOException {
    List<String> lines = change.apply(validTrace());
    assertThat(SegmentTraceCheck.check(lines, HEAP_MEGABYTES))
        .isInstanceOfSatisfying(
            RaftTraceCheck.Rejected.class,
            rejected -> {
              assertThat(rejected.line()).contains("\"" + refused + "\"");
              assertThat(rejected.line()).isEqualTo(lines.get(rejected.lineNumber() - 1));
            });
  }

  @Test
  void namesTheLineAndTheFieldOfAMalformedTrace() throws IOException {
    List<String> lines = validTrace();
    lines.set(4, lines.get(4).replace("producer", "lost"));
    assertThatExceptionOfType(MalformedTrace.class)
        .isThrownBy(() -> SegmentTraceCheck.check(lines, HEAP_MEGABYTES))
        .withMessageContaining("line 5")
        .withMessageContaining("producer");
  }

  @Test
  void refusesASegmentThatNobodyOpened() throws IOException {
    List<String> lines = validTrace();
    lines.set(5, lines.get(5).replace("\"41\"", "\"99\""));
    assertThatExceptionOfType(MalformedTrace.class)
        .isThrownBy(() -> SegmentTraceCheck.check(lines, HEAP_MEGABYTES))
        .withMessageContaining("99");
  }

  private static List<String> validTrace() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            SegmentTraceCheckTest.class.getResourceAsStream("/traces/one-partition.ndjson"))) {
      return new ArrayList<>(
          new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
    }
  }
}
