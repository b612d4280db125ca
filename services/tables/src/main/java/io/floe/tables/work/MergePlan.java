package io.floe.tables.work;

import io.floe.tables.files.LiveFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.iceberg.FileFormat;

/// Decides which files one commit rewrites.
///
/// Only files of similar size are merged, so a row is rewritten about four times on its way to a
/// full file. A day that no longer gets rows is merged once more, whatever the sizes.
final class MergePlan {
  private static final int CLASSES = 4;
  private static final int FILES_MAX = 1_000;
  private static final double DELETED_SHARE_MAX = 0.3;

  /// Files that may be merged with each other.
  private record Kin(Optional<Integer> day, int sizeClass) {}

  private MergePlan() {}

  /// The groups that each become one file.
  ///
  /// @param settledSequenceNumber a day without a later file counts as finished
  static List<List<LiveFile>> groups(
      List<LiveFile> files, TableContext.Limits limits, long settledSequenceNumber) {
    Set<Optional<Integer>> activeDays =
        files.stream()
            .filter(
                file ->
                    file.day() == null || file.data().dataSequenceNumber() > settledSequenceNumber)
            .map(file -> Optional.ofNullable(file.day()))
            .collect(Collectors.toSet());
    List<List<LiveFile>> candidates = new ArrayList<>();
    Map<Kin, List<LiveFile>> small = new LinkedHashMap<>();
    for (LiveFile file : files) {
      if (!isReadable(file)) {
        continue;
      }
      Optional<Integer> day = Optional.ofNullable(file.day());
      if (file.deletedRows() >= DELETED_SHARE_MAX * file.data().recordCount()) {
        candidates.add(List.of(file));
      } else if (file.sizeBytes() < limits.fileBytes() / 2) {
        int sizeClass = (int) Math.log10(limits.fileBytes() / 2.0 / file.sizeBytes());
        small
            .computeIfAbsent(
                new Kin(day, activeDays.contains(day) ? Math.min(sizeClass, CLASSES - 1) : 0),
                _ -> new ArrayList<>())
            .add(file);
      }
    }
    small.forEach(
        (kin, similar) -> {
          if (similar.size() >= (activeDays.contains(kin.day()) ? limits.mergeFiles() : 2)) {
            // Oldest first, so that a file covers a short range of offsets and times.
            similar.sort(Comparator.comparingLong(file -> file.data().dataSequenceNumber()));
            candidates.add(first(similar, List::of, limits));
          }
        });
    return first(candidates, group -> group, limits);
  }

  /// The first files that can be rewritten, each in a group of its own.
  static List<List<LiveFile>> singly(List<LiveFile> files, TableContext.Limits limits) {
    return first(
        files.stream().filter(MergePlan::isReadable).map(List::of).toList(),
        group -> group,
        limits);
  }

  private static boolean isReadable(LiveFile file) {
    return !file.hasForeignDeletes() && file.data().format() == FileFormat.PARQUET;
  }

  /// As many as fit the limits, and at least one.
  private static <T> List<T> first(
      List<T> all, Function<T, List<LiveFile>> filesOf, TableContext.Limits limits) {
    long bytes = 0;
    int files = 0;
    for (int count = 0; count < all.size(); count++) {
      for (LiveFile file : filesOf.apply(all.get(count))) {
        bytes += file.sizeBytes();
        files++;
      }
      if (count > 0 && (bytes > limits.fileBytes() || files > FILES_MAX)) {
        return all.subList(0, count);
      }
    }
    return all;
  }
}
