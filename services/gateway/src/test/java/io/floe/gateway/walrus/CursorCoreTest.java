package io.floe.gateway.walrus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CursorCoreTest {
  private static final Holder A = holder(1);
  private static final Holder B = holder(2);

  private final CursorCore core = new CursorCore(10);

  private static Holder holder(long connection) {
    return new Holder(new NodeId(1), new ProcessIncarnation(1), connection);
  }

  private long handOut(Holder holder) {
    long offset = core.wanted();
    assertThat(core.handOut(holder, offset)).isTrue();
    return offset;
  }

  @Test
  void handsOutOneAfterTheOther() {
    assertThat(handOut(A)).isEqualTo(10);
    assertThat(handOut(B)).isEqualTo(11);
    assertThat(core.wanted()).isEqualTo(12);
  }

  @Test
  void commitsNothingWithoutAReceipt() {
    handOut(A);
    assertThat(core.safe()).isEqualTo(10);
    assertThat(core.beginCommit()).isEmpty();
  }

  @Test
  void neverCommitsPastARecordThatIsOnItsWay() {
    handOut(A);
    handOut(B);
    core.received(11);
    assertThat(core.beginCommit()).isEmpty();
    core.received(10);
    assertThat(core.beginCommit()).hasValue(12);
  }

  @Test
  void whatComesBackGoesOutBeforeAnythingNew() {
    handOut(A);
    handOut(B);
    core.release(A::equals);
    assertThat(core.safe()).isEqualTo(10);
    assertThat(handOut(B)).isEqualTo(10);
    assertThat(core.wanted()).isEqualTo(12);
  }

  @Test
  void releasesOnlyWhatThatHolderHolds() {
    handOut(A);
    core.release(B, 10);
    assertThat(core.wanted()).isEqualTo(11);
    core.release(A, 10);
    assertThat(core.wanted()).isEqualTo(10);
  }

  @Test
  void aReceiptAfterTheReleaseStopsTheRedelivery() {
    handOut(A);
    core.release(A::equals);
    core.received(10);
    assertThat(core.wanted()).isEqualTo(11);
    assertThat(core.beginCommit()).hasValue(11);
  }

  @Test
  void aReceiptFromBeforeThisCursorKeepsTheRecordFromGoingOutAgain() {
    core.received(11);
    assertThat(handOut(A)).isEqualTo(10);
    assertThat(core.handOut(A, 11)).isFalse();
    assertThat(handOut(B)).isEqualTo(12);
    core.received(10);
    assertThat(core.beginCommit()).hasValue(12);
  }

  @Test
  void oneCommitAtATime() {
    handOut(A);
    core.received(10);
    assertThat(core.beginCommit()).hasValue(11);
    handOut(A);
    core.received(11);
    assertThat(core.beginCommit()).isEmpty();
    core.commitEnded(11, true);
    assertThat(core.committed()).isEqualTo(11);
    assertThat(core.beginCommit()).hasValue(12);
  }

  @Test
  void aFailedCommitIsTriedAgain() {
    handOut(A);
    core.received(10);
    assertThat(core.beginCommit()).hasValue(11);
    core.commitEnded(11, false);
    assertThat(core.committed()).isEqualTo(10);
    assertThat(core.beginCommit()).hasValue(11);
  }

  @Test
  void aRefreshSavesWhereItStandsAndNothingBeyond() {
    handOut(A);
    assertThat(core.beginRefresh()).hasValue(10);
    core.received(10);
    assertThat(core.beginCommit()).isEmpty();
    assertThat(core.beginRefresh()).isEmpty();
    core.commitEnded(10, true);
    assertThat(core.beginCommit()).hasValue(11);
  }

  @Test
  void aMoveIsCommittedThoughNothingHasArrivedSince() {
    CursorCore moved = CursorCore.movedTo(3);
    assertThat(moved.wanted()).isEqualTo(3);
    assertThat(moved.beginCommit()).hasValue(3);
    moved.commitEnded(3, false);
    assertThat(moved.beginCommit()).hasValue(3);
    moved.commitEnded(3, true);
    assertThat(moved.beginCommit()).isEmpty();
  }

  @Test
  void passesOverWhatRetentionDeleted() {
    handOut(A);
    core.release(A::equals);
    core.startsAt(20);
    assertThat(core.wanted()).isEqualTo(20);
    assertThat(core.safe()).isEqualTo(20);
  }

  @Test
  void gapsInTheOffsetsAreNoRecords() {
    assertThat(core.handOut(A, 15)).isTrue();
    assertThat(core.wanted()).isEqualTo(16);
    assertThat(core.safe()).isEqualTo(15);
  }

  @Test
  void refusesARecordFromBeforeTheWantedOne() {
    assertThatThrownBy(() -> core.handOut(A, 9)).isInstanceOf(IllegalArgumentException.class);
  }

  /// Random holders, losses, late receipts and cursors that start again elsewhere. Rerun with the
  /// seed that failed.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
  void skipsNothingWhateverHappens(long seed) {
    Random random = new Random(seed);
    int records = 200;
    List<Holder> holders = List.of(holder(1), holder(2), holder(3), holder(4));
    Map<Holder, Long> held = new HashMap<>();
    TreeSet<Long> arrived = new TreeSet<>();
    long durable = 0;
    // What has arrived stays so: each offset is looked at once.
    long checked = 0;
    CursorCore cursor = new CursorCore(0);
    for (int step = 0; step < 5_000; step++) {
      Holder holder = holders.get(random.nextInt(holders.size()));
      switch (random.nextInt(6)) {
        case 0, 1 -> {
          Long before = held.remove(holder);
          if (before != null) {
            arrived.add(before);
            cursor.received(before);
          }
          cursor.release(holder::equals);
          while (cursor.wanted() < records) {
            long offset = cursor.wanted();
            if (cursor.handOut(holder, offset)) {
              held.put(holder, offset);
              break;
            }
            assertThat(arrived).as("passed over, seed %d", seed).contains(offset);
          }
        }
        case 2 -> {
          if (held.remove(holder) != null) {
            cursor.release(holder::equals);
          }
        }
        case 3 -> {
          Long last = held.remove(holder);
          if (last != null) {
            cursor.release(holder::equals);
            arrived.add(last);
            cursor.received(last);
          }
        }
        case 4 -> {
          OptionalLong offset = cursor.beginCommit();
          if (offset.isPresent()) {
            boolean isDone = random.nextInt(4) > 0;
            cursor.commitEnded(offset.getAsLong(), isDone);
            durable = isDone ? Math.max(durable, offset.getAsLong()) : durable;
          }
        }
        default -> {
          if (random.nextInt(40) == 0) {
            cursor = new CursorCore(durable);
          }
        }
      }
      for (; checked < cursor.committed(); checked++) {
        assertThat(arrived).as("committed before it arrived, seed %d", seed).contains(checked);
      }
    }
    // Everybody settles down: what is missing still goes out.
    for (Holder holder : holders) {
      cursor.release(holder::equals);
    }
    List<Long> rest = new ArrayList<>();
    while (cursor.wanted() < records) {
      long offset = cursor.wanted();
      if (cursor.handOut(A, offset)) {
        rest.add(offset);
        arrived.add(offset);
        cursor.received(offset);
      }
    }
    assertThat(arrived).as("seed %d", seed).hasSize(records);
    assertThat(cursor.safe()).isEqualTo(records);
    assertThat(rest).isSorted();
  }
}
