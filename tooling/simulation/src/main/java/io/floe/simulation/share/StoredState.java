package io.floe.simulation.share;

import io.floe.model.share.RecordState;
import io.floe.model.share.ShareState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// A share partition's state in the coordinator, and the value of one of its records.
///
/// @param stateEpoch rises with each reset
record StoredState(int leaderEpoch, int stateEpoch, ShareState state) {
  private static final List<RecordState> STATES =
      List.of(RecordState.AVAILABLE, RecordState.ARCHIVING, RecordState.FINISHED);

  /// Kafka prefers the higher delivery count, then the later state. Floe stores finished ranges
  /// with the highest count.
  private static final Comparator<ShareState.Range> PRIORITY =
      Comparator.<ShareState.Range>comparingInt(
              range ->
                  range.state() == RecordState.FINISHED ? Short.MAX_VALUE : range.deliveryCount())
          .thenComparingInt(range -> STATES.indexOf(range.state()));

  /// Merges as Kafka's share coordinator does: the higher start offset, and for each offset the
  /// range with the higher priority.
  StoredState merge(int newLeaderEpoch, ShareState written) {
    long start = Math.max(state.startOffset(), written.startOffset());
    List<ShareState.Range> all = new ArrayList<>(state.ranges());
    all.addAll(written.ranges());
    NavigableSet<Long> bounds = new TreeSet<>(List.of(start));
    for (ShareState.Range range : all) {
      bounds.add(Math.max(start, range.firstOffset()));
      bounds.add(Math.max(start, range.lastOffset() + 1));
    }
    List<ShareState.Range> merged = new ArrayList<>();
    long from = start;
    for (long end : bounds.tailSet(start, false)) {
      ShareState.Range winner = null;
      for (ShareState.Range range : all) {
        if (covers(range, from) && (winner == null || PRIORITY.compare(range, winner) > 0)) {
          winner = range;
        }
      }
      if (winner != null) {
        boolean continues =
            !merged.isEmpty()
                && merged.getLast().lastOffset() + 1 == from
                && PRIORITY.compare(merged.getLast(), winner) == 0;
        long first = continues ? merged.removeLast().firstOffset() : from;
        merged.add(new ShareState.Range(first, end - 1, winner.state(), winner.deliveryCount()));
      }
      from = end;
    }
    return new StoredState(newLeaderEpoch, stateEpoch, new ShareState(start, merged));
  }

  private static boolean covers(ShareState.Range range, long offset) {
    return range.firstOffset() <= offset && offset <= range.lastOffset();
  }

  boolean isFinished(long offset) {
    for (ShareState.Range range : state.ranges()) {
      if (covers(range, offset)) {
        return range.state() == RecordState.FINISHED;
      }
    }
    return offset < state.startOffset();
  }

  /// The offset from which the state says nothing.
  long endOffset() {
    return state.ranges().isEmpty()
        ? state.startOffset()
        : state.ranges().getLast().lastOffset() + 1;
  }

  byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(16 + 19 * state.ranges().size());
    bytes.putInt(leaderEpoch).putInt(stateEpoch).putLong(state.startOffset());
    for (ShareState.Range range : state.ranges()) {
      bytes.putLong(range.firstOffset()).putLong(range.lastOffset());
      bytes.put((byte) STATES.indexOf(range.state())).putShort((short) range.deliveryCount());
    }
    return bytes.array();
  }

  static StoredState decode(byte[] value) {
    ByteBuffer bytes = ByteBuffer.wrap(value);
    int leaderEpoch = bytes.getInt();
    int stateEpoch = bytes.getInt();
    long startOffset = bytes.getLong();
    List<ShareState.Range> ranges = new ArrayList<>();
    while (bytes.hasRemaining()) {
      ranges.add(
          new ShareState.Range(
              bytes.getLong(), bytes.getLong(), STATES.get(bytes.get()), bytes.getShort()));
    }
    return new StoredState(leaderEpoch, stateEpoch, new ShareState(startOffset, ranges));
  }
}
