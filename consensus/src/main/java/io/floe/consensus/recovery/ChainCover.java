package io.floe.consensus.recovery;

import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses among the surviving segments of a compacted partition, which may overlap: the stores can
/// hold replaced inputs, committed outputs and outputs that were never committed.
///
/// Every finished output is a correct compaction of its offsets, so the choice need not know which
/// were committed. It keeps as many readable offsets as possible without an overlap, and among such
/// choices prefers the newest rewrites, because a later compaction may rely on what they removed.
final class ChainCover {
  /// A sealed segment that survives.
  ///
  /// @param damagedOffsets how many of its offsets no survivor can read
  /// @param isRetired whether the metadata shows that it was replaced or cancelled
  record Candidate(SegmentRecord segment, long damagedOffsets, boolean isRetired) {
    long endOffset() {
      return ((SegmentState.Sealed) segment.state()).endOffset();
    }
  }

  /// Segments without an overlap, as a list from the last one back.
  ///
  /// @param preference the sum over all their offsets of the segment's rank
  private record Choice(
      @Nullable Choice before,
      @Nullable SegmentRecord last,
      long readable,
      long covered,
      double preference) {
    static final Choice NOTHING = new Choice(null, null, 0, 0, 0);

    static final Comparator<Choice> WORST_FIRST =
        Comparator.comparingLong(Choice::readable)
            .thenComparingLong(Choice::covered)
            .thenComparingDouble(Choice::preference);

    Choice plus(Ranked next) {
      long offsets = next.candidate.endOffset() - next.candidate.segment.baseOffset();
      return new Choice(
          this,
          next.candidate.segment,
          readable + offsets - next.candidate.damagedOffsets,
          covered + offsets,
          preference + (double) offsets * next.rank);
    }
  }

  private record Ranked(Candidate candidate, int rank) {}

  private static final Comparator<Candidate> LEAST_PREFERRED_FIRST =
      Comparator.<Candidate, Boolean>comparing(each -> !each.isRetired)
          .thenComparing(each -> each.segment.isRewritten())
          .thenComparing(each -> each.segment.id());

  private ChainCover() {}

  /// The segments to keep, in offset order. This is weighted interval scheduling, in O(n log n).
  static List<SegmentRecord> choose(List<Candidate> candidates) {
    List<Ranked> ranked = new ArrayList<>();
    for (Candidate candidate : candidates.stream().sorted(LEAST_PREFERRED_FIRST).toList()) {
      ranked.add(new Ranked(candidate, ranked.size()));
    }
    ranked.sort(Comparator.comparingLong(each -> each.candidate.endOffset()));
    NavigableMap<Long, Choice> bestUpTo = new TreeMap<>();
    Choice best = Choice.NOTHING;
    for (Ranked next : ranked) {
      var before = bestUpTo.floorEntry(next.candidate.segment.baseOffset());
      Choice with = (before == null ? Choice.NOTHING : before.getValue()).plus(next);
      if (Choice.WORST_FIRST.compare(with, best) > 0) {
        best = with;
        bestUpTo.put(next.candidate.endOffset(), best);
      }
    }
    List<SegmentRecord> chosen = new ArrayList<>();
    for (Choice each = best; each != null && each.last != null; each = each.before) {
      chosen.add(each.last);
    }
    return chosen.reversed();
  }

  /// The kept segments that may be from before a rewrite that is kept further on.
  ///
  /// A pass removes a tombstone or a marker only after it has rewritten everything before it. Those
  /// rewrites are certain to be kept only where the metadata lists both segments, or where the
  /// earlier segment is the later rewrite.
  static List<SegmentRecord> possiblyStale(
      List<SegmentRecord> kept, Predicate<SegmentRecord> isListed) {
    List<SegmentRecord> stale = new ArrayList<>();
    long newestOutput = 0;
    long newestUnlistedOutput = 0;
    for (SegmentRecord segment : kept.reversed()) {
      long rewrite = segment.isRewritten() ? segment.id().value() : 0;
      boolean listed = isListed.test(segment);
      if (rewrite < (listed ? newestUnlistedOutput : newestOutput)) {
        stale.add(segment);
      }
      newestOutput = Math.max(newestOutput, rewrite);
      if (!listed) {
        newestUnlistedOutput = Math.max(newestUnlistedOutput, rewrite);
      }
    }
    return stale.reversed();
  }
}
