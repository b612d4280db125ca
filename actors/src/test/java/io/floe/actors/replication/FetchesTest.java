package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.message.ReplicationMessage.FetchRefused;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FetchesTest {
  private static final NodeId SOURCE = new NodeId(2);
  private static final NodeId OTHER = new NodeId(3);
  private static final long TIMEOUT = 5;

  private final Fetches fetches = new Fetches();
  private final List<String> ends = new ArrayList<>();

  private long ask(NodeId node, String name) {
    return fetches.begin(
        node, TIMEOUT, 0, (message, _) -> ends.add(name + (message == null ? " failed" : "")));
  }

  private void answer(NodeId node, long id, long now) {
    fetches.tick(now);
    arrive(node, id, now);
  }

  private void arrive(NodeId node, long id, long now) {
    var refusal = new FetchRefused(id, new SegmentId(1), FetchRefused.Reason.NO_COPY, 0);
    fetches.answered(node, id, refusal, null, now);
  }

  @Test
  void aRequestWaitsWhileTheAnswersBeforeItsOwnKeepArriving() {
    long first = ask(SOURCE, "first");
    long second = ask(SOURCE, "second");
    long third = ask(SOURCE, "third");
    var _ = ask(SOURCE, "fourth");
    answer(SOURCE, first, 4);
    answer(SOURCE, second, 8);
    answer(SOURCE, third, 12);
    fetches.tick(17);
    assertThat(ends).containsExactly("first", "second", "third");
    fetches.tick(18);
    assertThat(ends).endsWith("fourth failed");
  }

  @Test
  void anAnswerThatOvertakesDoesNotEndTheWait() {
    long first = ask(SOURCE, "first");
    long second = ask(SOURCE, "second");
    var _ = ask(SOURCE, "third");
    long overtaking = ask(SOURCE, "overtaking");
    answer(SOURCE, first, 4);
    answer(SOURCE, overtaking, 6);
    answer(SOURCE, second, 8);
    fetches.tick(13);
    assertThat(ends).containsExactly("first", "overtaking", "second");
    fetches.tick(14);
    assertThat(ends).endsWith("third failed");
  }

  @Test
  void theEarliestRequestThatIsAnsweredBetweenTwoTicksCounts() {
    long first = ask(SOURCE, "first");
    var _ = ask(SOURCE, "second");
    long overtaking = ask(SOURCE, "overtaking");
    arrive(SOURCE, first, 4);
    arrive(SOURCE, overtaking, 4);
    fetches.tick(9);
    assertThat(ends).containsExactly("first", "overtaking");
  }

  @Test
  void laterAnswersAndThoseOfOtherNodesDoNotKeepALostRequestWaiting() {
    long elsewhere = ask(OTHER, "elsewhere");
    var _ = ask(SOURCE, "lost");
    long later = ask(SOURCE, "later");
    answer(SOURCE, later, 3);
    answer(OTHER, elsewhere, 4);
    fetches.tick(6);
    assertThat(ends).containsExactly("later", "elsewhere", "lost failed");
  }
}
