package io.floe.consensus.compaction;

import io.floe.model.metadata.RecordAges;
import java.util.ArrayList;
import java.util.List;

/// Groups scanned segments from left to right into the steps of a pass.
///
/// A group takes neighbours while their surviving bytes fit `segment.bytes`, so any two
/// neighbouring outputs together exceed it and the chain stays proportional to the data. No group
/// crosses a gap. With `compact,delete` its ages span at most `segment.ms`, or repeated merges
/// would keep old records for ever.
public final class CompactionPlan {
  private CompactionPlan() {}

  /// Neighbouring segments that one metadata entry makes clean.
  ///
  /// @param isRewrite whether one new segment replaces them; otherwise they stay as they are
  public record Step(List<ScannedSegment> segments, boolean isRewrite) {
    public Step {
      segments = List.copyOf(segments);
    }

    public PassInput first() {
      return segments.getFirst().input();
    }

    public PassInput last() {
      return segments.getLast().input();
    }

    long sizeBytes() {
      return segments.stream().mapToLong(each -> each.input().sizeBytes()).sum();
    }

    long survivingBytes() {
      return segments.stream().mapToLong(ScannedSegment::survivingBytes).sum();
    }

    long firstTombstone() {
      return segments.stream().mapToLong(ScannedSegment::firstTombstone).min().orElseThrow();
    }

    RecordAges ages() {
      return segments.stream().map(ScannedSegment::ages).reduce(RecordAges::with).orElseThrow();
    }
  }

  public static List<Step> of(List<ScannedSegment> segments, CompactionPolicy policy) {
    List<Step> steps = new ArrayList<>();
    int keptFrom = 0;
    for (int from = 0; from < segments.size(); ) {
      int to = groupEnd(segments, from, policy);
      if (to - from > 1 || segments.get(from).needsRewrite()) {
        if (keptFrom < from) {
          steps.add(new Step(segments.subList(keptFrom, from), false));
        }
        steps.add(new Step(segments.subList(from, to), true));
        keptFrom = to;
      }
      from = to;
    }
    if (keptFrom < segments.size()) {
      steps.add(new Step(segments.subList(keptFrom, segments.size()), false));
    }
    return steps;
  }

  /// By how many segments a pass shortens the chain even if it drops no record.
  static int mergeable(List<PassInput> inputs, CompactionPolicy policy) {
    return of(inputs.stream().map(ScannedSegment::unchanged).toList(), policy).stream()
        .filter(Step::isRewrite)
        .mapToInt(step -> step.segments().size() - 1)
        .sum();
  }

  private static int groupEnd(List<ScannedSegment> segments, int from, CompactionPolicy policy) {
    long sizeBytes = segments.get(from).survivingBytes();
    RecordAges ages = segments.get(from).ages();
    for (int to = from + 1; to < segments.size(); to++) {
      ScannedSegment next = segments.get(to);
      sizeBytes += next.survivingBytes();
      ages = ages.with(next.ages());
      if (segments.get(to - 1).input().endOffset() != next.input().baseOffset()
          || sizeBytes > policy.segmentBytes()
          || (policy.isDeleting()
              && ages.newestMillis() - ages.oldestMillis() > policy.segmentMillis())) {
        return to;
      }
    }
    return segments.size();
  }
}
