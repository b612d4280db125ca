package io.floe.cli.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.table.TableStatus.Contents;
import io.floe.api.table.TableStatus.Partition;
import io.floe.cli.table.FlushWatch.Step;
import io.floe.http.v1.admin.TableView;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FlushWatchTest {
  @Test
  void laterRecordsDoNotProlongTheWait() {
    FlushWatch watch = new FlushWatch(table("running", 1, 0, 5));
    assertThat(watch.next(table("running", 1, 4, 9))).isEqualTo(Step.WAIT);
    assertThat(watch.next(table("running", 1, 5, 20))).isEqualTo(Step.DONE);
  }

  @Test
  void anUnknownEndIsNotReached() {
    FlushWatch watch = new FlushWatch(table("running", 1, 3, -1));
    assertThat(watch.next(table("running", 1, 3, -1))).isEqualTo(Step.WAIT);
    assertThat(watch.describe()).isEqualTo("the leader of partition 0 does not answer");
    assertThat(watch.next(table("running", 1, 3, 7))).isEqualTo(Step.FLUSH_AGAIN);
    assertThat(watch.next(table("running", 1, 7, -1))).isEqualTo(Step.DONE);
  }

  @Test
  void anEmptyTopicsTableNeedsACommit() {
    FlushWatch watch = new FlushWatch(table("starting", 1, 0, 0));
    assertThat(watch.next(table("starting", 1, 0, 0))).isEqualTo(Step.WAIT);
    assertThat(watch.next(table("running", 1, 0, 0))).isEqualTo(Step.DONE);
  }

  @Test
  void flushesAgainWhenTheWorkerChangesOrRestarts() {
    FlushWatch watch = new FlushWatch(table("running", 1, 0, 5));
    assertThat(watch.next(table("running", 2, 0, 5))).isEqualTo(Step.FLUSH_AGAIN);
    assertThat(watch.next(table("running", 2, 0, 5))).isEqualTo(Step.WAIT);
    assertThat(watch.next(table("starting", 2, 0, 5))).isEqualTo(Step.FLUSH_AGAIN);
  }

  @Test
  void waitsForAFailingTableButNotForAStoppedOne() {
    FlushWatch watch = new FlushWatch(table("failing", 1, 0, 5));
    assertThat(watch.next(table("failing", 1, 0, 5))).isEqualTo(Step.WAIT);
    assertThat(watch.describe()).isEqualTo("it lacks 5 offsets; the store is down");
    for (String state : List.of("stopped", "off", "dropping")) {
      assertThat(watch.next(table(state, 1, 9, 5))).isEqualTo(Step.FAIL);
    }
  }

  private static TableView table(String state, int worker, long offset, long end) {
    String problem = state.equals("failing") ? "the store is down" : null;
    Contents contents =
        state.equals("starting") ? null : new Contents(1, offset, 0, 0, 1, 1, List.of());
    return new TableView(
        "t",
        "append",
        null,
        null,
        state,
        problem,
        worker,
        0,
        0,
        contents,
        List.of(new Partition(0, offset, end)));
  }
}
