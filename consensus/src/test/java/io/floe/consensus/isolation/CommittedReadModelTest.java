package io.floe.consensus.isolation;

import static io.floe.model.batch.BatchKind.ABORT;
import static io.floe.model.batch.BatchKind.COMMIT;
import static io.floe.model.batch.BatchKind.TRANSACTIONAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.AbortedTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// [StableOffset] and [AbortSearch] against a model that looks at the whole log.
class CommittedReadModelTest {
  private static final int SEGMENT = 12;
  private static final int LENGTH = 8 * SEGMENT;

  /// `last` is the marker's offset, or the largest offset while the transaction is open.
  private record Transaction(long producer, long first, long last, boolean isAborted) {}

  private static BatchInfo batch(long producer, BatchKind kind) {
    return new BatchInfo(100, 1, 0, producer, (short) 0, 0, kind);
  }

  private static List<BatchInfo> randomLog(Random random) {
    List<BatchInfo> log = new ArrayList<>();
    int markerOdds = 2 + random.nextInt(8);
    while (log.size() < LENGTH) {
      BatchKind marker = random.nextBoolean() ? COMMIT : ABORT;
      log.add(batch(random.nextInt(4), random.nextInt(markerOdds) == 0 ? marker : TRANSACTIONAL));
    }
    return log;
  }

  /// In the order of their first offsets.
  private static List<Transaction> transactions(List<BatchInfo> log) {
    List<Transaction> all = new ArrayList<>();
    Map<Long, Integer> open = new HashMap<>();
    for (int offset = 0; offset < log.size(); offset++) {
      long producer = log.get(offset).producerId();
      BatchKind kind = log.get(offset).kind();
      if (kind == TRANSACTIONAL && open.putIfAbsent(producer, all.size()) == null) {
        all.add(new Transaction(producer, offset, Long.MAX_VALUE, false));
      } else if (kind.isMarker() && open.containsKey(producer)) {
        int index = open.remove(producer);
        all.set(index, new Transaction(producer, all.get(index).first(), offset, kind == ABORT));
      }
    }
    return all;
  }

  private static long stableAt(List<Transaction> all, long highWatermark) {
    return all.stream()
        .filter(one -> one.last() >= highWatermark)
        .mapToLong(Transaction::first)
        .reduce(highWatermark, Math::min);
  }

  @Test
  void theLastStableOffsetWaitsForCommittedMarkers() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      List<BatchInfo> log = randomLog(random);
      List<Transaction> all = transactions(log);
      StableOffset stable = new StableOffset(new OutcomeList(0));
      long highWatermark = 0;
      for (int offset = 0; offset < LENGTH; offset++) {
        stable.replay(log.get(offset), offset);
        if (random.nextInt(6) == 0) {
          highWatermark = random.nextLong(highWatermark, offset + 2);
        }
        assertThat(stable.advance(highWatermark))
            .as("seed %d, offset %d", seed, offset)
            .isEqualTo(stableAt(all, highWatermark));
      }
    }
  }

  @Test
  void aSearchFindsExactlyTheAbortsThatOverlapARead() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      List<BatchInfo> log = randomLog(random);
      List<Transaction> all = transactions(log);
      List<OutcomeList> lists = new ArrayList<>();
      for (int offset = 0; offset < LENGTH; offset++) {
        if (offset % SEGMENT == 0) {
          lists.add(offset == 0 ? new OutcomeList(0) : lists.getLast().next(offset));
        }
        lists.getLast().replay(log.get(offset), offset);
      }
      long stable = stableAt(all, LENGTH);
      Map<Long, Outcome> resolved = new HashMap<>();
      for (long from = 0; from < stable; from++) {
        int segment = (int) (from / SEGMENT);
        long end = (segment + 1L) * SEGMENT;
        if (from % SEGMENT == 0) {
          resolved.clear();
        }
        long to = random.nextLong(from, Math.min(end, stable)) + 1;
        AbortSearch search = new AbortSearch(from, to, end, resolved, IsolationRules.SAFE);
        while (!search.isDone()) {
          search.accept(lists.get(segment++));
        }
        assertThat(search.aborts())
            .as("seed %d, [%d, %d)", seed, from, to)
            .isEqualTo(overlapping(all, from, to));
      }
    }
  }

  private static List<AbortedTransaction> overlapping(List<Transaction> all, long from, long to) {
    return all.stream()
        .filter(one -> one.isAborted() && one.first() < to && one.last() >= from)
        .map(one -> new AbortedTransaction(one.producer(), one.first(), one.last()))
        .toList();
  }

  /// A search of [0, 10), at whose end producer 1 has a transaction open since offset 4.
  private static AbortSearch pending(Map<Long, Outcome> resolved) {
    OutcomeList own = new OutcomeList(0);
    own.replay(batch(1, TRANSACTIONAL), 4);
    AbortSearch search = new AbortSearch(0, 10, 10, resolved, IsolationRules.SAFE);
    search.accept(own);
    return search;
  }

  /// The list of a segment from 20 on that commits a transaction of producer 1.
  private static OutcomeList committing(long firstOffset) {
    OutcomeList before = new OutcomeList(0);
    before.replay(batch(1, TRANSACTIONAL), firstOffset);
    OutcomeList later = before.next(20);
    later.replay(batch(1, COMMIT), 25);
    return later;
  }

  @Test
  void aResolvedTransactionNeedsNoLaterListAgain() {
    Map<Long, Outcome> resolved = new HashMap<>();
    AbortSearch first = pending(resolved);
    assertThat(first.isDone()).isFalse();
    first.accept(committing(4));
    assertThat(pending(resolved).aborts()).isEmpty();
  }

  @Test
  void aTransactionWhoseMarkerWentWithASegmentIsNotCommittedByTheNextOne() {
    AbortSearch search = pending(new HashMap<>());
    search.accept(committing(15));
    assertThat(search.aborts()).containsExactly(new AbortedTransaction(1, 4, 9));
    assertThat(search.lost()).hasSize(1);
  }

  @Test
  void aMissingListFailsTheSearch() {
    AbortSearch search = pending(new HashMap<>());
    search.listMissing();
    assertThat(search.isFailed()).isTrue();
    assertThatThrownBy(search::aborts).isInstanceOf(IllegalStateException.class);
  }
}
