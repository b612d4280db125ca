package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.Commands.Result;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// kcat, and with it librdkafka: a client that shares no code with Kafka's own.
@Tag("full")
final class KcatMultiJvmTest {
  @RegisterExtension static final SharedNode NODE = new SharedNode();
  @TempDir static Path sharedDir;

  @BeforeAll
  static void requireKcatAndStartNode() throws Exception {
    String reason = Commands.missingKcat();
    if (reason != null) {
      System.out.println("SKIPPED KcatMultiJvmTest: " + reason);
      Assumptions.abort(reason);
    }
    NODE.start(sharedDir);
  }

  @BeforeEach
  void createTopic() throws Exception {
    Commands.floe("", "topic", "create", "t", "-p", "3", "-b", NODE.bootstrap()).ok();
  }

  private Result kcat(String input, String... arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("kcat", "-b", NODE.bootstrap()));
    command.addAll(List.of(arguments));
    return Commands.run(input, command);
  }

  @Test
  void listsMetadata() throws Exception {
    assertThat(kcat("", "-L").ok().out())
        .contains("1 brokers", "broker 1 at " + NODE.bootstrap(), "topic \"t\" with 3 partitions");
    assertThat(kcat("", "-L", "-J", "-t", "t").ok().out()).contains("\"topic\":\"t\"");
  }

  @Test
  void consumesWhatItProducedWithEachCompression() throws Exception {
    List<String> expected = new ArrayList<>();
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      List<String> lines = IntStream.range(0, 200).mapToObj(i -> codec + "-" + i).toList();
      kcat(String.join("\n", lines) + "\n", "-P", "-t", "t", "-p", "1", "-z", codec).ok();
      expected.addAll(lines);
    }

    assertThat(kcat("", "-C", "-t", "t", "-p", "1", "-o", "beginning", "-e", "-q").ok().lines())
        .isEqualTo(expected);
    assertThat(kcat("", "-C", "-t", "t", "-p", "1", "-o", "990", "-c", "3", "-q").ok().lines())
        .isEqualTo(expected.subList(990, 993));
    assertThat(kcat("", "-C", "-t", "t", "-p", "1", "-o", "-2", "-e", "-q").ok().lines())
        .isEqualTo(expected.subList(998, 1000));
  }

  @Test
  void keepsKeysHeadersAndTimestamps() throws Exception {
    kcat(
            "alice:1\n",
            "-P",
            "-t",
            "t",
            "-p",
            "0",
            "-K",
            ":",
            "-H",
            "a=b",
            "-X",
            "enable.idempotence=true")
        .ok();

    assertThat(
            kcat(
                    "",
                    "-C",
                    "-t",
                    "t",
                    "-p",
                    "0",
                    "-o",
                    "beginning",
                    "-e",
                    "-q",
                    "-f",
                    "%k|%s|%h|%o\n")
                .ok()
                .out())
        .isEqualTo("alice|1|a=b|0\n");
    String timestamp =
        kcat("", "-C", "-t", "t", "-p", "0", "-o", "beginning", "-e", "-q", "-f", "%T").ok().out();
    assertThat(
            kcat("", "-C", "-t", "t", "-p", "0", "-o", "s@" + timestamp, "-e", "-q").ok().lines())
        .containsExactly("1");
    assertThat(kcat("", "-Q", "-t", "t:0:" + (Long.parseLong(timestamp) + 1)).ok().out())
        .contains("offset -1");
  }

  @Test
  void aGroupGoesOnWhereItWasAlsoAfterAKill() throws Exception {
    kcat("a\nb\nc\n", "-P", "-t", "t").ok();
    assertThat(group(3)).containsExactlyInAnyOrder("a", "b", "c");

    NODE.killAndRestart();
    kcat("d\n", "-P", "-t", "t").ok();
    assertThat(group(1)).containsExactly("d");
    assertThat(Commands.floe("", "group", "list", "-b", NODE.bootstrap()).ok().out())
        .contains("readers");
  }

  /// What a member of a group reads before it has so many.
  private List<String> group(int count) throws Exception {
    return kcat(
            "",
            "-G",
            "readers",
            "-X",
            "auto.offset.reset=earliest",
            "-c",
            Integer.toString(count),
            "-q",
            "t")
        .ok()
        .lines();
  }

  @Test
  void readsWhatTheFloeCommandWroteAndTheOtherWayRound() throws Exception {
    Commands.floe("from floe\n", "produce", "t", "--partition", "2", "-b", NODE.bootstrap()).ok();
    kcat("from kcat\n", "-P", "-t", "t", "-p", "2").ok();

    List<String> both = List.of("from floe", "from kcat");
    assertThat(kcat("", "-C", "-t", "t", "-p", "2", "-o", "beginning", "-e", "-q").ok().lines())
        .isEqualTo(both);
    assertThat(
            Commands.floe("", "consume", "t", "--until-end", "-b", NODE.bootstrap()).ok().lines())
        .isEqualTo(both);
  }
}
