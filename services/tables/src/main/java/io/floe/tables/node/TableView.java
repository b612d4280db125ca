package io.floe.tables.node;

import static java.util.Objects.requireNonNull;

import io.floe.api.table.TableStatus;
import io.floe.api.table.TableStatus.State;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.table.TableRecord;
import io.floe.tables.host.TableHost;
import io.floe.tables.work.TableWorker;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What the metadata says about a table: it has a record, a topic that enables it, or both.
///
/// @param topic the present one of this name, which may not be the record's
record TableView(String name, @Nullable TopicRecord topic, @Nullable TableRecord record) {
  /// Null if there is no such table.
  static @Nullable TableView of(MetadataState state, String name) {
    TableView view = new TableView(name, state.topic(name), state.tables().byName().get(name));
    return view.record != null || view.isEnabled() ? view : null;
  }

  /// In name order.
  static List<TableView> all(MetadataState state) {
    SortedSet<String> names = new TreeSet<>(state.tables().byName().keySet());
    for (TopicRecord topic : state.topics()) {
      if (TableConfigs.mode(topic) != null) {
        names.add(topic.name());
      }
    }
    return names.stream().map(name -> requireNonNull(of(state, name))).toList();
  }

  boolean isDropping() {
    return record != null && record.isDropping();
  }

  boolean isEnabled() {
    return topic != null && TableConfigs.mode(topic) != null && !isDropping();
  }

  /// The topic whose records the table has.
  Optional<TopicRecord> source() {
    return Optional.ofNullable(topic)
        .filter(each -> record == null || each.id().equals(record.topic()));
  }

  /// Whether the table is only kept for its readers, after its topic was deleted.
  boolean hasOutlivedTopic() {
    return record != null && source().isEmpty() && !isEnabled() && !isDropping();
  }

  long intervalNanos() {
    return topic == null
        ? Long.MAX_VALUE
        : TimeUnit.MILLISECONDS.toNanos(topic.number(TableConfigs.INTERVAL_MS));
  }

  /// Whether no operator has changed anything since the earlier view.
  boolean hasSettingsOf(@Nullable TableView earlier) {
    return earlier != null
        && topicVersion() == earlier.topicVersion()
        && isDropping() == earlier.isDropping()
        && (record != null || earlier.record == null);
  }

  private long topicVersion() {
    return topic == null ? -1 : topic.version();
  }

  TableStatus status(@Nullable NodeId worker, TableCalls.@Nullable Report report, List<Long> ends) {
    TableWorker.Committed committed = report == null ? null : report.committed();
    if (committed != null
        && (record == null
            || record.metadataLocation().isEmpty()
            || !record.location().equals(committed.location()))) {
      committed = null;
    }
    List<TableStatus.Partition> partitions = new ArrayList<>();
    for (PartitionRecord partition :
        source().<List<PartitionRecord>>map(TopicRecord::partitions).orElse(List.of())) {
      int index = partition.index();
      long offset = record == null ? partition.logStartOffset() : record.offset(index);
      if (committed != null) {
        // Both this node's catalog and the reported contents then have the records below it.
        offset =
            Math.min(
                offset, index < committed.offsets().size() ? committed.offsets().get(index) : 0);
      }
      partitions.add(
          new TableStatus.Partition(
              index,
              partition.afterGaps(offset),
              index < ends.size() ? ends.get(index) : TableHost.UNKNOWN_END));
    }
    return new TableStatus(
        name,
        record == null ? requireNonNull(TableConfigs.mode(requireNonNull(topic))) : record.mode(),
        record == null ? requireNonNull(topic).config(TableConfigs.CATALOG) : record.catalog(),
        record == null ? "" : record.location(),
        state(report, committed != null),
        problem(report == null ? null : report.problem(), committed),
        worker,
        report == null || !isEnabled() ? 0 : report.lagMillis(),
        committed == null ? null : committed.contents(),
        partitions);
  }

  /// The ends of a deleted topic are not stored, so nobody can confirm that its table is complete.
  private @Nullable String problem(
      @Nullable String reported, TableWorker.@Nullable Committed committed) {
    if (!hasOutlivedTopic()) {
      return reported;
    }
    String commit =
        committed == null
            ? ""
            : " of "
                + Instant.ofEpochMilli(committed.contents().committedAtMillis())
                    .truncatedTo(ChronoUnit.SECONDS);
    String lack =
        requireNonNull(record).metadataLocation().isEmpty()
            ? "its topic was deleted before the table's first commit"
            : "its topic was deleted; any records that its last commit%s did not include are missing from the table"
                .formatted(commit);
    return reported == null ? lack : lack + "; " + reported;
  }

  private State state(TableCalls.@Nullable Report report, boolean isLoaded) {
    if (!isEnabled()) {
      return isDropping() ? State.DROPPING : State.OFF;
    }
    if (report != null && report.problem() != null) {
      return report.isStopped() ? State.STOPPED : State.FAILING;
    }
    return isLoaded ? State.RUNNING : State.STARTING;
  }
}
