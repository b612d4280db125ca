package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.Commands.Result;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The shell commands as a person types them, against a node in another process.
@Tag("full")
final class FloeCommandMultiJvmTest {
  @RegisterExtension static final SharedNode NODE = new SharedNode();
  @TempDir static Path sharedDir;

  @BeforeAll
  static void startNode() throws Exception {
    NODE.start(sharedDir);
  }

  private Result floe(String input, String... arguments) throws InterruptedException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--bootstrap", NODE.bootstrap()));
    return Commands.floe(input, all.toArray(new String[0]));
  }

  @Test
  void createsListsDescribesAndDeletesTopics() throws Exception {
    assertThat(floe("", "topic", "create", "b", "--partitions", "3").ok().out())
        .isEqualTo("created b with 3 partitions, 1 replica each\n");
    floe("", "topic", "create", "a", "--config", "retention.ms=3600000").ok();

    assertThat(floe("", "topic", "list").ok().out()).isEqualTo("a\nb\n");
    assertThat(floe("", "topic", "describe", "b").ok().lines()).hasSize(8);
    assertThat(floe("", "topic", "describe", "a", "--json").ok().lines())
        .singleElement()
        .asString()
        .startsWith("{\"topic\":\"a\",\"id\":\"")
        .contains("\"configs\":{\"retention.ms\":\"3600000\"}")
        .contains("\"partition\":0");

    Result twice = floe("", "topic", "create", "a");
    assertThat(twice.exitCode()).isEqualTo(1);
    assertThat(twice.err().lines()).singleElement().asString().startsWith("floe: ").contains("a");

    floe("", "topic", "delete", "a").ok();
    assertThat(floe("", "topic", "list").ok().out()).isEqualTo("b\n");
    assertThat(floe("", "topic", "delete", "a").exitCode()).isEqualTo(1);
    assertThat(floe("", "topic", "create", "no spaces").exitCode()).isEqualTo(2);
  }

  @Test
  void givesBackWhatWasProduced() throws Exception {
    floe("", "topic", "create", "t").ok();
    floe("alice:1\nbob:grüße\n:3\n", "produce", "t", "--key-separator", ":", "-H", "h=x").ok();

    assertThat(floe("", "consume", "t", "--until-end", "--print", "key,offset,headers").ok().out())
        .isEqualTo("alice\t0\th=x\t1\nbob\t1\th=x\tgrüße\n\t2\th=x\t3\n");
    assertThat(floe("", "consume", "t", "--from", "1", "--count", "1", "--json").ok().out())
        .startsWith("{\"topic\":\"t\",\"partition\":0,\"offset\":1,\"timestamp\":")
        .endsWith(
            "\"key\":\"bob\",\"value\":\"grüße\",\"headers\":[{\"name\":\"h\",\"value\":\"x\"}]}\n");
    assertThat(floe("", "consume", "t", "--until-end", "--from", "@1").ok().lines()).hasSize(3);
    assertThat(floe("", "consume", "t", "--until-end", "--from", "latest").ok().out()).isEmpty();
    assertThat(floe("", "consume", "t", "--from", "2100-01-01", "--until-end").ok().out())
        .isEmpty();

    Result outside = floe("", "consume", "t", "--from", "77");
    assertThat(outside.exitCode()).isEqualTo(1);
    assertThat(outside.err()).contains("77").doesNotContain("\tat ");
    Result noKey = floe("a:1\nb\n", "produce", "t", "--key-separator", ":");
    assertThat(noKey.exitCode()).isEqualTo(1);
    assertThat(noKey.err()).contains("line 2");
    assertThat(floe("x\n", "produce", "nowhere").exitCode()).isEqualTo(1);
    assertThat(floe("", "consume", "t", "--partition", "5").exitCode()).isEqualTo(1);
  }

  @Test
  void consumesInAGroupAndTellsMovesAndForgetsIt() throws Exception {
    floe("", "topic", "create", "t").ok();
    floe("a\nb\nc\n", "produce", "t").ok();
    assertThat(floe("", "consume", "t", "--group", "g", "--count", "2").ok().out())
        .isEqualTo("a\nb\n");
    assertThat(floe("", "group", "list").ok().lines()).last().asString().contains("g", "Empty");
    assertThat(floe("", "group", "describe", "g", "--json").ok().out())
        .startsWith("{\"group\":\"g\",\"type\":\"")
        .contains("\"state\":\"Empty\"", "\"members\":[]")
        .contains(
            "\"partitions\":[{\"topic\":\"t\",\"partition\":0,"
                + "\"committed\":2,\"start\":0,\"end\":3,\"lag\":1,")
        .contains("\"lagMillis\":");
    assertThat(floe("", "consume", "t", "--group", "g", "--until-end").ok().out()).isEqualTo("c\n");
    floe("", "group", "reset", "g", "--topic", "t", "--to", "1", "--dry-run").ok();
    assertThat(floe("", "group", "describe", "g").ok().out()).contains("0.0 s");
    floe("", "group", "reset", "g", "--topic", "t", "--to", "1").ok();
    assertThat(floe("", "consume", "t", "--group", "g", "--until-end").ok().out())
        .isEqualTo("b\nc\n");
    assertThat(floe("", "consume", "t", "--group", "g", "--partition", "0").exitCode())
        .isEqualTo(2);
    floe("", "group", "delete", "g").ok();
    Result gone = floe("", "group", "describe", "g");
    assertThat(gone.exitCode()).isEqualTo(1);
    assertThat(gone.err()).contains("g").doesNotContain("\tat ");
    // The topic that keeps the groups is not one of the user's.
    assertThat(floe("", "topic", "list").ok().out()).isEqualTo("t\n");
  }

  @Test
  void commitsOnlyWhatItCouldPrintAndLeavesTheGroupWhenInterrupted() throws Exception {
    floe("", "topic", "create", "t").ok();
    floe("a\nb\nc\n", "produce", "t").ok();
    String consume = "\"$FLOE\" consume t --group g -b " + NODE.bootstrap();
    Result full = Commands.shell(consume + " --until-end >/dev/full");
    assertThat(full.exitCode()).isEqualTo(1);
    assertThat(full.err()).contains("No space left");
    Result interrupted =
        Commands.shell(
            "d=$(mktemp -d); "
                + consume
                + " >$d/out & until [ \"$(wc -l <$d/out)\" = 3 ]; do sleep 0.1; done;"
                + " kill $!; wait $!; echo $?; cat $d/out; rm -r $d");
    assertThat(interrupted.out()).isEqualTo("143\na\nb\nc\n");
    // Refused as long as the group has a member.
    floe("", "group", "reset", "g", "--topic", "t", "--to", "earliest").ok();
  }

  @Test
  void configuresResetsDescribesAndDeletesAShareGroup() throws Exception {
    floe("", "topic", "create", "jobs", "--partitions", "2").ok();
    floe("1\n2\n3\n", "produce", "jobs", "-p", "0").ok();

    Result result =
        Commands.shell(
            """
            set -e
            group() { "$FLOE" group "$@" -b %s; }
            group alter 'a&b/c' -c floe.share.order=key -c floe.share.retry.backoff.ms=1s
            group alter 'a&b/c' --delete-config floe.share.order
            group describe 'a&b/c' --configs | grep -E 'order|backoff.ms'
            group reset 'a&b/c' --topic jobs --to earliest --share
            group reset 'a&b/c' --topic jobs --to 1 -p 0 --json
            group list
            group describe 'a&b/c'
            group describe 'a&b/c' --json
            group delete 'a&b/c' --topic jobs
            group delete 'a&b/c'
            group alter 'a&b/c' --delete-config floe.share.ordre
            """
                .formatted(NODE.bootstrap()));

    assertThat(result.out().replaceAll(" +", " "))
        .as(result.err())
        .containsSubsequence(
            "floe.share.order none default\n",
            "floe.share.retry.backoff.ms 1000 group\n",
            "\"partition\":0,\"before\":0,\"after\":1,",
            "a&b/c share Empty\n",
            "group a&b/c: share, Empty, 0 members, coordinator 1\n",
            " jobs 0 1 3 2 ",
            "configs:\n floe.share.retry.backoff.ms=1000\n",
            "\"committed\":1,\"start\":0,\"end\":3,\"lag\":2,",
            "\"queue\":{\"state\":\"idle\",",
            "\"configs\":{\"floe.share.retry.backoff.ms\":\"1000\"}}\n",
            "deleted the offsets of group a&b/c for topic jobs\n",
            "deleted group a&b/c\n");
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("'floe.share.ordre' is not a group config");
  }

  @Test
  void saysHowManyRecordsWereAcknowledgedWhenInterrupted() throws Exception {
    floe("", "topic", "create", "t").ok();
    String node = " t -b " + NODE.bootstrap();
    // The input stays open, so produce waits for more when it is told to end.
    Result interrupted =
        Commands.shell(
            "d=$(mktemp -d); mkfifo $d/in; \"$FLOE\" produce"
                + node
                + " <$d/in & exec 3>$d/in; printf 'a\\nb\\nunfinished' >&3; \"$FLOE\" consume"
                + node
                + " --count 2; kill $!; wait $!; echo $?; rm -r $d");
    assertThat(interrupted.out()).isEqualTo("a\nb\n143\n");
    assertThat(interrupted.err()).isEqualTo("floe: interrupted; 2 records acknowledged\n");
    assertThat(floe("", "consume", "t", "--until-end").ok().out()).isEqualTo("a\nb\n");
  }

  @Test
  void streamsABigInputInOrder() throws Exception {
    floe("", "topic", "create", "big").ok();
    List<String> lines = IntStream.range(0, 200_000).mapToObj(i -> "line " + i).toList();
    floe(String.join("\n", lines), "produce", "big").ok();

    assertThat(floe("", "consume", "big", "--until-end").ok().lines()).isEqualTo(lines);
  }

  @Test
  void endsQuietlyWhenItsReaderGoesAway() throws Exception {
    floe("", "topic", "create", "t").ok();
    floe("x\n".repeat(100_000), "produce", "t").ok();

    Result first = Commands.shell("\"$FLOE\" consume t -b " + NODE.bootstrap() + " | head -1");

    assertThat(first.out()).isEqualTo("x\n");
    assertThat(first.err()).isEmpty();
  }

  @Test
  void runsFromAnyDirectoryAndThroughALink() throws Exception {
    Result result =
        Commands.shell(
            "d=$(mktemp -d) && cd \"$d\" && ln -s \"$FLOE\" 'my floe' && './my floe' topic list -b "
                + NODE.bootstrap()
                + "; s=$?; rm -r \"$d\"; exit $s");

    assertThat(result.ok().out()).isEmpty();
  }
}
