package io.floe.actors.admin;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.TrimResult;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.OpenFact;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Deletes the oldest records of partitions, with one metadata entry for all partitions of a
/// request.
///
/// Only the writer of a partition knows its high watermark. It confirms its leadership with the
/// replicas first; a deposed writer would refuse offsets that are valid.
///
/// Thread-safety: any thread.
final class RecordDeletions {
  /// A concurrent roll makes an attempt fail; several in a row are rare.
  private static final int TRIES = 4;

  private static final String NO_ANSWER = "the metadata did not answer; it may still happen";

  private final Supplier<MetadataState> metadata;
  private final Function<PartitionId, @Nullable PartitionLog> partitions;
  private final Function<MetadataCommand, CompletionStage<CommandResult>> submit;

  RecordDeletions(
      Supplier<MetadataState> metadata,
      Function<PartitionId, @Nullable PartitionLog> partitions,
      Function<MetadataCommand, CompletionStage<CommandResult>> submit) {
    this.metadata = metadata;
    this.partitions = partitions;
    this.submit = submit;
  }

  CompletionStage<Map<PartitionId, TrimResult>> delete(
      Caller caller, Map<PartitionId, Long> below) {
    SortedMap<PartitionId, TrimResult> results = new TreeMap<>();
    SortedMap<PartitionId, Long> wanted = new TreeMap<>(below);
    List<CompletableFuture<Boolean>> leaderships = new ArrayList<>();
    List<PartitionId> asked = new ArrayList<>();
    for (PartitionId id : wanted.keySet()) {
      PartitionLog log = partitions.apply(id);
      leaderships.add(
          log == null
              ? CompletableFuture.completedFuture(false)
              : log.confirmLeadership().toCompletableFuture());
      asked.add(id);
    }
    return CompletableFuture.allOf(leaderships.toArray(CompletableFuture[]::new))
        .handle(
            (done, failure) -> {
              for (int i = 0; i < asked.size(); i++) {
                CompletableFuture<Boolean> leadership = leaderships.get(i);
                if (leadership.isCompletedExceptionally() || !leadership.join()) {
                  results.put(asked.get(i), new TrimResult.NotWriter());
                }
              }
              return results;
            })
        .thenCompose(known -> resolve(caller, wanted, known));
  }

  /// Resolves the requested offsets, and refuses invalid ones.
  private CompletionStage<Map<PartitionId, TrimResult>> resolve(
      Caller caller,
      SortedMap<PartitionId, Long> wanted,
      SortedMap<PartitionId, TrimResult> results) {
    SortedMap<PartitionId, Long> targets = new TreeMap<>();
    wanted.forEach(
        (id, offset) -> {
          PartitionLog log = partitions.apply(id);
          TopicRecord topic = metadata.get().topic(id.topic());
          if (results.containsKey(id)) {
            return;
          }
          if (log == null || topic == null) {
            results.put(id, new TrimResult.NotWriter());
            return;
          }
          TrimResult.NotAllowed refusal =
              TrimResult.NotAllowed.check(caller, metadata.get(), topic);
          if (refusal != null) {
            results.put(id, refusal);
          } else {
            long highWatermark = log.highWatermark();
            if (offset > highWatermark || offset < Admin.HIGH_WATERMARK) {
              results.put(id, new TrimResult.OutOfRange(highWatermark));
            } else {
              targets.put(id, offset == Admin.HIGH_WATERMARK ? highWatermark : offset);
            }
          }
        });
    return trim(targets, results, TRIES, "");
  }

  private CompletionStage<Map<PartitionId, TrimResult>> trim(
      SortedMap<PartitionId, Long> targets,
      SortedMap<PartitionId, TrimResult> results,
      int tries,
      String refusal) {
    List<TrimItem> items = new ArrayList<>();
    for (Map.Entry<PartitionId, Long> target : List.copyOf(targets.entrySet())) {
      PartitionId id = target.getKey();
      PartitionRecord partition = metadata.get().partition(id);
      if (partition == null) {
        results.put(id, new TrimResult.NotWriter());
        targets.remove(id);
      } else if (partition.logStartOffset() >= target.getValue()) {
        results.put(id, new TrimResult.Trimmed(partition.logStartOffset()));
        targets.remove(id);
      } else if (tries == 0) {
        results.put(id, new TrimResult.Failed("not done, ask again: " + refusal));
        targets.remove(id);
      } else if (items.size() < MetadataLimits.TRIM_ITEMS_MAX) {
        items.add(item(id, partition, target.getValue()));
      }
    }
    if (targets.isEmpty()) {
      return CompletableFuture.completedFuture(results);
    }
    boolean isAll = items.size() == targets.size();
    return submit
        .apply(new MetadataCommand.TrimPartitions(items))
        .handle(
            (result, failure) ->
                switch (result) {
                  case null -> NO_ANSWER;
                  case CommandResult.Applied _ -> "the partition changed meanwhile";
                  case CommandResult.Refused refused -> refused.refusal().message();
                })
        .thenCompose(
            outcome -> {
              if (outcome.equals(NO_ANSWER)) {
                targets.keySet().forEach(id -> results.put(id, new TrimResult.Failed(NO_ANSWER)));
                return CompletableFuture.completedFuture(results);
              }
              return trim(targets, results, isAll ? tries - 1 : tries, outcome);
            });
  }

  /// The offset is at most the high watermark, so the records below it in an open segment are
  /// committed.
  private static TrimItem item(PartitionId id, PartitionRecord partition, long offset) {
    SegmentRecord last = partition.last();
    return new TrimItem(
        id, -1, offset, offset > last.baseOffset() ? new OpenFact(last.id(), true, null) : null);
  }
}
