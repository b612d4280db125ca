package io.floe.cli.topic;

import static io.floe.api.admin.PartitionCompaction.RequestState.ENDED;
import static io.floe.api.admin.PartitionCompaction.RequestState.FAILED;
import static io.floe.api.admin.PartitionCompaction.RequestState.PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.CompactionReport;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.admin.PartitionCompaction.Request;
import io.floe.api.admin.PartitionCompaction.RequestState;
import io.floe.api.admin.PartitionCompaction.State;
import io.floe.api.admin.tunnel.CompactionFormats;
import io.floe.cli.topic.CompactionWatch.Outcome;
import io.floe.cli.topic.CompactionWatch.Result;
import io.floe.model.NodeId;
import io.floe.model.metadata.CompactionState.Pass;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompactionWatchTest {
  private static final long REQUEST = 7;
  private static final long WAIT = CompactionWatch.LEADER_WAIT.toNanos();
  private static final Pass OLD = new Pass(1, 1, 500, 100);

  private final CompactionWatch watch = new CompactionWatch(REQUEST, report(State.IDLE, OLD), 0);

  /// Of one partition, as it arrives from a node.
  private static List<PartitionCompaction> report(State state, Pass last, RequestState... known) {
    PartitionCompaction status =
        new PartitionCompaction(
            0,
            new NodeId(1),
            state,
            40,
            100,
            300,
            0.5,
            last,
            state == State.BLOCKED ? "no\tspace" : null,
            Stream.of(known).map(each -> new Request(REQUEST, each)).toList());
    String text = CompactionFormats.encode(new CompactionReport(List.of(status), Set.of()));
    return CompactionFormats.decode(text).partitions();
  }

  @Test
  void aNewLeaderIsAskedAgainAndEachPassCountsOnce() {
    Pass first = new Pass(2, 1, 4096, 2048);
    watch.update(report(State.SCANNING, first, PENDING), WAIT);
    assertThat(watch.progress()).isEqualTo("50%, 0 of 1 partition done; partition 0 is scanning");
    watch.update(report(State.UNKNOWN, OLD), WAIT);
    assertThat(watch.lost()).isEmpty();
    watch.update(report(State.IDLE, first), WAIT);
    assertThat(watch.lost()).containsExactly(0);
    assertThat(watch.expire(2 * WAIT - 1)).isEmpty();

    watch.update(report(State.IDLE, new Pass(3, 1, 2048, 512), ENDED), 2 * WAIT);

    assertThat(watch.isDone()).isTrue();
    assertThat(TopicCompactCommand.line(watch.results().getFirst(), Map.of(0, 40L)))
        .isEqualTo("partition 0: 4.0 KiB -> 512 B");
  }

  @Test
  void aPartitionWithoutALeaderIsGivenUp() {
    watch.update(report(State.UNKNOWN, OLD), WAIT);

    assertThat(watch.expire(WAIT)).extracting(Result::outcome).containsExactly(Outcome.FAILED);
    assertThat(watch.isDone()).isTrue();
  }

  @Test
  void aFailureNamesItsCause() {
    Result result = watch.update(report(State.BLOCKED, OLD, FAILED), 0).getFirst();

    assertThat(TopicCompactCommand.line(result, Map.of()))
        .isEqualTo("partition 0: FAILED: no space");
  }

  @Test
  void anEarlierPassIsNotTheResultAndRecordsThatWereHeldBackAreMentioned() {
    Result result = watch.update(report(State.IDLE, OLD, ENDED), 0).getFirst();

    assertThat(TopicCompactCommand.line(result, Map.of(0, 41L)))
        .startsWith("partition 0: nothing to compact; offsets from 40 on wait for");
  }
}
