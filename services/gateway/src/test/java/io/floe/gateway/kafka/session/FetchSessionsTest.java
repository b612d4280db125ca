package io.floe.gateway.kafka.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// One case after the other; [FetchSessionsPropertyTest] has the many.
final class FetchSessionsTest {
  private static final String USER = "User:a";
  private static final short VERSION = 17;
  private static final long AGE = 1_000;
  private static final Uuid TOPIC = new Uuid(1, 1);

  private final FetchSessions sessions = sessions(3, 100);

  private static FetchSessions sessions(int slots, int partitionsMax) {
    return new FetchSessions(
        new FetchSessionSettings(slots, partitionsMax, Duration.ofMillis(AGE)),
        new SplittableRandom(7));
  }

  private static FetchRequestData request(int id, int epoch, int... partitions) {
    FetchRequestData data = new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
    FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic().setTopicId(TOPIC);
    for (int partition : partitions) {
      topic
          .partitions()
          .add(
              new FetchRequestData.FetchPartition()
                  .setPartition(partition)
                  .setFetchOffset(5)
                  .setPartitionMaxBytes(-3));
    }
    data.topics().add(topic);
    return data;
  }

  private static FetchRequestData forgetting(FetchRequestData data, Integer... partitions) {
    data.forgottenTopicsData()
        .add(
            new FetchRequestData.ForgottenTopic()
                .setTopicId(TOPIC)
                .setPartitions(List.of(partitions)));
    return data;
  }

  private static PartitionData at(long highWatermark) {
    return new PartitionData().setHighWatermark(highWatermark).setLogStartOffset(0);
  }

  private static PartitionData failed(Errors error) {
    return new PartitionData()
        .setErrorCode(error.code())
        .setHighWatermark(-1)
        .setLogStartOffset(-1);
  }

  /// Answers every part the same; says of which partitions the client hears.
  private static List<Integer> told(SessionFetch fetch, PartitionData answer) {
    List<Integer> told = new ArrayList<>();
    for (FetchPart part : fetch.parts()) {
      if (fetch.isWanted(part, answer.duplicate(), false)) {
        told.add(part.index());
      }
    }
    return told;
  }

  private int open(FetchSessions in, long now, int... partitions) {
    SessionFetch full = in.begin(USER, request(0, 0, partitions), VERSION, now);
    told(full, at(5));
    SessionFetch.Head head = full.finish();
    assertThat(head.error()).isEqualTo(Errors.NONE);
    return head.sessionId();
  }

  private static Errors error(SessionFetch fetch) {
    return fetch.finish().error();
  }

  @Test
  void tellsAllAtFirstAndThenOnlyWhatIsNew() {
    SessionFetch full = sessions.begin(USER, request(0, 0, 1, 2, 3), VERSION, 0);
    assertThat(told(full, at(5))).containsExactly(1, 2, 3);
    int id = full.finish().sessionId();
    assertThat(id).isPositive();

    SessionFetch idle = sessions.begin(USER, request(id, 1), VERSION, 0);
    assertThat(idle.parts()).hasSize(3).allMatch(part -> part.bytesMax() == 0);
    assertThat(told(idle, at(5))).isEmpty();
    assertThat(idle.finish()).isEqualTo(new SessionFetch.Head(Errors.NONE, id));

    SessionFetch news = sessions.begin(USER, request(id, 2), VERSION, 0);
    List<FetchPart> parts = news.parts();
    assertThat(news.isWanted(parts.get(0), at(6), false)).as("high watermark moved").isTrue();
    assertThat(news.isWanted(parts.get(1), at(5).setLogStartOffset(1), false)).isTrue();
    assertThat(news.isWanted(parts.get(2), at(5), true)).as("has records").isTrue();
    SessionFetch more = sessions.begin(USER, request(id, 3), VERSION, 0);
    assertThat(more.isWanted(parts.get(0), at(6).setPreferredReadReplica(2), false)).isTrue();
  }

  @Test
  void tellsErrorsEachTimeAndTheirEnd() {
    int id = open(sessions, 0, 1);
    assertThat(
            told(sessions.begin(USER, request(id, 1), VERSION, 0), failed(Errors.UNKNOWN_TOPIC_ID)))
        .containsExactly(1);
    assertThat(
            told(sessions.begin(USER, request(id, 2), VERSION, 0), failed(Errors.UNKNOWN_TOPIC_ID)))
        .containsExactly(1);
    assertThat(told(sessions.begin(USER, request(id, 3), VERSION, 0), at(5))).containsExactly(1);
    assertThat(told(sessions.begin(USER, request(id, 4), VERSION, 0), at(5))).isEmpty();
  }

  @Test
  void partitionsWithRecordsGoToTheEndOfTheLine() {
    int id = open(sessions, 0, 1, 2, 3);
    SessionFetch fetch = sessions.begin(USER, request(id, 1), VERSION, 0);
    fetch.isWanted(fetch.parts().get(0), at(5), true);
    assertThat(sessions.begin(USER, request(id, 2), VERSION, 0).parts())
        .extracting(FetchPart::index)
        .containsExactly(2, 3, 1);
  }

  @Test
  void addsChangesAndForgetsPartitions() {
    int id = open(sessions, 0, 1, 2);
    FetchRequestData changes = forgetting(request(id, 1, 3, 2), 1, 9);
    changes.topics().get(0).partitions().get(1).setFetchOffset(77);
    SessionFetch fetch = sessions.begin(USER, changes, VERSION, 0);
    assertThat(fetch.parts()).extracting(FetchPart::index).containsExactly(2, 3);
    assertThat(fetch.parts().get(0).offset()).isEqualTo(77);
    assertThat(told(fetch, at(5))).as("only 3 is new").containsExactly(3);
    assertThat(sessions.counts().partitions()).isEqualTo(2);
  }

  @Test
  void endsASessionThatHasNothingLeft() {
    int id = open(sessions, 0, 1);
    SessionFetch last = sessions.begin(USER, forgetting(request(id, 1), 1), VERSION, 0);
    assertThat(last.finish()).isEqualTo(new SessionFetch.Head(Errors.NONE, 0));
    assertThat(sessions.counts().sessions()).isZero();
    assertThat(sessions.counts().partitions()).isZero();
  }

  @Test
  void refusesUnknownSessionsWrongEpochsAndChangedNaming() {
    int id = open(sessions, 0, 1);
    assertThat(error(sessions.begin(USER, request(id + 1, 1), VERSION, 0)))
        .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(error(sessions.begin(USER, request(id, 2), VERSION, 0)))
        .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    assertThat(error(sessions.begin(USER, request(id, -7), VERSION, 0)))
        .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    assertThat(error(sessions.begin(USER, request(id, 1), (short) 12, 0)))
        .isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    // None of them harmed it.
    assertThat(error(sessions.begin(USER, request(id, 1), VERSION, 0))).isEqualTo(Errors.NONE);
    assertThat(error(sessions.begin(USER, request(id, 1), VERSION, 0)))
        .as("an epoch counts once")
        .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
  }

  @Test
  void refusesAnAnswerThatALaterRequestOvertook() {
    int id = open(sessions, 0, 1);
    SessionFetch first = sessions.begin(USER, request(id, 1), VERSION, 0);
    SessionFetch second = sessions.begin(USER, request(id, 2), VERSION, 0);
    assertThat(error(first)).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    assertThat(error(second)).isEqualTo(Errors.NONE);
  }

  @Test
  void endsASessionOnAFullFetch() {
    for (int epoch : new int[] {-1, 0}) {
      int id = open(sessions, 0, 1);
      SessionFetch full = sessions.begin(USER, request(id, epoch, 1), VERSION, 0);
      assertThat(told(full, at(5))).containsExactly(1);
      int next = full.finish().sessionId();
      assertThat(next == 0).isEqualTo(epoch == -1);
      assertThat(error(sessions.begin(USER, request(id, 1), VERSION, 0)))
          .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
  }

  @Test
  void countsAPartitionThatIsNamedTwiceOnce() {
    FetchRequestData twice = request(0, 0, 1, 2, 1);
    twice.topics().get(0).partitions().get(2).setFetchOffset(9);
    SessionFetch fetch = sessions.begin(USER, twice, VERSION, 0);
    assertThat(fetch.parts()).extracting(FetchPart::index).containsExactly(1, 2);
    assertThat(fetch.parts().get(0).offset()).as("as it was named last").isEqualTo(9);
  }

  // Room

  @Test
  void keepsNoMoreThanItsSlots() {
    for (int i = 0; i < 3; i++) {
      assertThat(open(sessions, 0, 1, 2)).isPositive();
    }
    assertThat(open(sessions, AGE, 1, 2, 3)).as("none is old enough to go").isZero();
    assertThat(sessions.counts().sessions()).isEqualTo(3);
    assertThat(sessions.counts().refused()).isEqualTo(1);
  }

  @Test
  void evictsTheOneThatWasNotUsedForLongest() {
    int first = open(sessions, 0, 1, 2, 3);
    int second = open(sessions, 1, 1, 2, 3);
    int third = open(sessions, 2, 1, 2, 3);
    assertThat(error(sessions.begin(USER, request(first, 1), VERSION, AGE))).isEqualTo(Errors.NONE);
    assertThat(open(sessions, AGE + 2, 1)).as("smaller, but the second is stale").isPositive();
    assertThat(error(sessions.begin(USER, request(second, 1), VERSION, AGE + 2)))
        .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(error(sessions.begin(USER, request(first, 2), VERSION, AGE + 2)))
        .isEqualTo(Errors.NONE);
    assertThat(error(sessions.begin(USER, request(third, 1), VERSION, AGE + 2)))
        .isEqualTo(Errors.NONE);
  }

  @Test
  void evictsASmallerOneThatIsOldForALargerOne() {
    int[] ids = {open(sessions, 0, 1, 2), open(sessions, 0, 1), open(sessions, 0, 1, 2, 3)};
    long now = AGE + 1;
    for (int id : ids) {
      assertThat(error(sessions.begin(USER, request(id, 1), VERSION, now))).isEqualTo(Errors.NONE);
    }
    assertThat(open(sessions, now, 9)).as("no smaller one is there").isZero();
    assertThat(open(sessions, now, 8, 9)).isPositive();
    assertThat(error(sessions.begin(USER, request(ids[1], 2), VERSION, now)))
        .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(sessions.counts().evicted()).isEqualTo(1);
  }

  @Test
  void keepsToItsPartitionsInSum() {
    FetchSessions small = sessions(10, 4);
    int id = open(small, 0, 1, 2, 3);
    assertThat(open(small, 0, 1, 2)).isZero();
    assertThat(open(small, 0, 1)).isPositive();
    assertThat(small.counts().partitions()).isEqualTo(4);
    // One that grows too large ends; its client begins anew.
    assertThat(error(small.begin(USER, request(id, 1, 4, 5), VERSION, 0)))
        .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(small.counts().partitions()).isEqualTo(1);
  }

  @Test
  void givesNoneWhenTurnedOff() {
    FetchSessions off = sessions(0, 100);
    SessionFetch full = off.begin(USER, request(0, 0, 1), VERSION, 0);
    assertThat(told(full, at(1))).containsExactly(1);
    assertThat(full.finish().sessionId()).isZero();
  }

  @Test
  void takesNoRoomForAFetchThatIsNeverAnswered() {
    sessions.begin(USER, request(0, 0, 1), VERSION, 0);
    assertThat(sessions.counts().sessions()).isZero();
  }
}
