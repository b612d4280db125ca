package io.floe.storage.keys;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses runs to merge, and combines their entries.
final class RunMerge {
  private static final int FAN_IN = 4;

  /// Smaller runs count as equal.
  private static final long ENTRIES_MIN = 1_024;

  private RunMerge() {}

  /// The newest four neighbours of similar size, or else a run that retention has halved; empty if
  /// there are none. Without such neighbours, sizes double every three runs, which bounds their
  /// number.
  static List<RunFile> choose(List<RunFile> runs, Set<RunFile> busy, long logStart) {
    for (int end = runs.size(); end >= FAN_IN; end--) {
      List<RunFile> group = runs.subList(end - FAN_IN, end);
      if (Collections.disjoint(group, busy)
          && group.getFirst().entries <= 2 * Math.max(ENTRIES_MIN, group.getLast().entries)) {
        return group;
      }
    }
    return runs.stream()
        .limit(1)
        .filter(
            run ->
                !busy.contains(run) && logStart < run.to && logStart - run.from > run.to - logStart)
        .toList();
  }

  /// The entries of all runs that follow a bound.
  static Entries union(List<RunFile> runs, IndexEntry bound) throws IOException {
    Entries[] sources = new Entries[runs.size()];
    @Nullable IndexEntry[] heads = new IndexEntry[sources.length];
    for (int i = 0; i < sources.length; i++) {
      sources[i] = runs.get(i).from(bound);
      heads[i] = sources[i].next();
    }
    return () -> {
      IndexEntry least = null;
      int source = 0;
      for (int i = 0; i < heads.length; i++) {
        IndexEntry head = heads[i];
        if (head != null && (least == null || head.compareTo(least) < 0)) {
          least = head;
          source = i;
        }
      }
      if (least != null) {
        heads[source] = sources[source].next();
      }
      return least;
    };
  }

  /// The entries that a new run needs.
  ///
  /// @param isOldest whether no older run may have their keys. Only then can a tombstone go, and
  ///   never one that has a version
  static Entries needed(Entries all, IndexScope scope, long logStart, boolean isOldest)
      throws IOException {
    @Nullable IndexEntry[] ahead = {all.next()};
    return () -> {
      for (IndexEntry entry; (entry = ahead[0]) != null; ) {
        IndexEntry next = all.next();
        ahead[0] = next;
        boolean isReplaced = next != null && next.hasKeyOf(entry);
        boolean isDeletion = entry.isTombstone() && isOldest && !scope.isVersioned();
        if (entry.offset() >= logStart
            && !(scope.keepsLatestOnly() && (isReplaced || isDeletion))) {
          return entry;
        }
      }
      return null;
    };
  }
}
